//! Divides a journal into the workers' attempts at tasks, without knowing their messages.
//!
//! An attempt is the work between two calls of a worker. The reply before it is its *order*, and
//! the request after it is its *report*. All numbers here are positions in the journal.

use crate::journal::{Act, Entry, Who};
use crate::output::is_output;
use std::collections::BTreeSet;

#[derive(Default, PartialEq)]
pub struct Attempt<'e> {
    pub order: Option<usize>,
    pub work: Vec<usize>,
    /// What has interrupted the work or its report.
    pub faults: Vec<usize>,
    pub report: Option<usize>,
    pub marks: BTreeSet<Mark<'e>>,
    order_text: Option<&'e Act>,
    /// The first file that the worker turned to.
    first_file: Option<&'e str>,
}

/// Something that belongs to only one task. The first one names the task best.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub enum Mark<'e> {
    Input(&'e str),
    Output(&'e str),
    Key(&'e str),
}

/// Returns the attempts in the order in which they began.
pub fn attempts(entries: &[Entry]) -> Vec<Attempt<'_>> {
    let mut workers = BTreeSet::from_iter(entries.iter().map(|entry| entry.who));
    workers.remove(&Who::Coordinator);
    let mut all = Vec::from_iter(workers.into_iter().flat_map(|who| of_worker(entries, who)));
    all.sort_by_key(Attempt::start);
    all
}

/// Returns a worker's entries. If working threads make calls, the calls from all other lines are
/// left out, because they are heartbeats.
pub(crate) fn main_entries(entries: &[Entry], who: Who) -> Vec<usize> {
    let mut working = Vec::new();
    for entry in entries.iter().filter(|entry| entry.act.is_work()) {
        if !working.contains(&entry.thread) {
            working.push(entry.thread);
        }
    }
    let messages = entries.iter().filter(|entry| entry.act.is_message());
    let of_working = messages.filter(|message| working.contains(&message.thread));
    let sites = BTreeSet::from_iter(of_working.map(|message| message.site));
    let is_main =
        |entry: &Entry| !entry.act.is_message() || sites.is_empty() || sites.contains(&entry.site);
    (0..entries.len()).filter(|&at| entries[at].who == who && is_main(&entries[at])).collect()
}

fn of_worker(entries: &[Entry], who: Who) -> Vec<Attempt<'_>> {
    let mut all: Vec<Attempt> = Vec::new();
    let mut order = None;
    for at in main_entries(entries, who) {
        let entry = &entries[at];
        if entry.act.is_work() || !entry.file.is_empty() {
            // Each task begins by reading. A worker may still write after its report.
            if all.is_empty() || order.is_some() && !entry.act.is_change() {
                let order_text = order.map(|at: usize| &entries[at].act);
                all.push(Attempt { order, order_text, ..Attempt::default() });
            }
            order = None;
            all.last_mut().expect("an attempt has begun").add(at, entry);
            continue;
        }
        let open = all.last_mut().filter(|attempt| attempt.report.is_none());
        match (&entry.act, open) {
            (Act::StillRuns { .. }, _) => {}
            (Act::Gets { .. }, _) => order = Some(at),
            (Act::Sends { .. }, Some(attempt)) => attempt.report = Some(at),
            (_, Some(attempt)) => attempt.faults.push(at),
            (_, None) => {}
        }
    }
    all
}

impl<'e> Attempt<'e> {
    fn add(&mut self, at: usize, entry: &'e Entry) {
        if entry.act.is_work() {
            self.work.push(at);
        } else {
            self.faults.push(at);
        }
        if !entry.file.is_empty() {
            self.first_file.get_or_insert(&entry.file);
        }
        self.marks.extend(match &entry.act {
            Act::Maps { input } => Some(Mark::Input(input)),
            Act::Reduces { key, .. } => Some(Mark::Key(key)),
            _ => is_output(&entry.file).then_some(Mark::Output(&entry.file)),
        });
    }

    pub fn start(&self) -> usize {
        self.work.iter().chain(&self.faults).copied().min().unwrap_or_default()
    }

    pub fn contains(&self, at: usize) -> bool {
        self.work.contains(&at) || self.faults.contains(&at) || self.report == Some(at)
    }

    pub(crate) fn is_reduce(&self) -> bool {
        matches!(self.marks.first(), Some(Mark::Output(_) | Mark::Key(_)))
    }

    pub(crate) fn is_of_input(&self, input: &str) -> bool {
        self.marks.contains(&Mark::Input(input)) || self.first_file == Some(input)
    }

    pub(crate) fn has_same_task(&self, other: &Attempt<'e>) -> bool {
        if self.marks.is_empty() || other.marks.is_empty() {
            let has_same_file = self.first_file.is_some() && self.first_file == other.first_file;
            return has_same_file || self.order_text == other.order_text;
        }
        match self.output().zip(other.output()) {
            Some((own, others)) => own == others,
            None => !self.marks.is_disjoint(&other.marks),
        }
    }

    pub fn output(&self) -> Option<&'e str> {
        self.marks
            .iter()
            .find_map(|mark| if let Mark::Output(name) = mark { Some(*name) } else { None })
    }
}
