//! One run in the form that the page reads: a column for each property of its rows.

use crate::picture::arrows::{self, Arrow};
use crate::picture::diagnosis::Diagnosis;
use crate::picture::film::Film;
use crate::picture::pause;
use crate::picture::rows::{self, Kind, Row};
use crate::picture::service::Service;
use crate::picture::shard_timeline::ShardTimeline;
use crate::picture::states::{self, States};
use crate::steps;
use crate::views::StepNotes;
use course::sorted;
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::Duration;
use trace::EventKind;
use trace::file::Trace;

/// The largest number of causes that a row contains. A violation keeps all of its causes.
const MAX_CAUSES: usize = 8;

/// Of the rows of a long run, one in this many is near an event of the diagnosis.
const CONTEXT_SHARE: usize = 10;

/// A run, as the page of a picture reads it.
#[derive(Serialize)]
pub(super) struct PageRun {
    test: String,
    /// JavaScript would round a long number.
    seed: String,
    servers: Vec<String>,
    /// The groups, if there are several: the name and the number of servers of each.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    groups: Vec<(String, usize)>,
    simulated: bool,
    /// A letter for each row: [`Kind::letter`].
    kinds: String,
    /// The events' times in microseconds, each as the difference from the previous one.
    times: Vec<u64>,
    /// The events' numbers in the file, each as the difference from the previous one.
    numbers: Vec<u64>,
    /// The lanes: 0 is the test's, 1 the clients', and the servers' follow.
    lanes: Vec<usize>,
    /// Positions in `names`: who each row is about.
    who: Vec<usize>,
    /// Positions in `words`: what happened.
    texts: Vec<usize>,
    /// Positions in `names`.
    #[serde(rename = "threads")]
    thread_name_indexes: Vec<usize>,
    names: Vec<String>,
    /// For each row, how many rows back its cause is, or a list if it has several.
    causes: Vec<Value>,
    words: Vec<String>,
    arrows: Vec<Arrow>,
    states: Vec<States>,
    /// States of the network: first row, last row, name.
    bars: Vec<(usize, usize, String)>,
    /// The rows that `n` and `p` go to: violations, the cause, crashes and new leaders.
    stops: Vec<usize>,
    film: Film,
    /// The shards of a sharded service.
    #[serde(skip_serializing_if = "Option::is_none")]
    shards: Option<ShardTimeline>,
    #[serde(skip_serializing_if = "Option::is_none")]
    service: Option<Service>,
}

/// A list that contains each string only once.
#[derive(Default)]
struct StringTable {
    list: Vec<String>,
    places: BTreeMap<String, usize>,
}

impl PageRun {
    /// Creates a run from at most `most_rows` rows of a trace. Adds to `notices` what the reader
    /// must know. The events of the diagnosis are never omitted.
    pub(super) fn new(
        trace: &Trace,
        notes: Option<&dyn StepNotes>,
        diagnosis: Option<&Diagnosis>,
        most_rows: usize,
        notices: &mut Vec<String>,
    ) -> PageRun {
        notices.extend(file_notice(trace));
        let mut all = rows::rows(trace, notes);
        if let Some(pause) = diagnosis.and_then(|it| it.pause.as_ref()) {
            pause::insert(pause, &mut all, &trace.header);
        }
        let story = diagnosis.map(Diagnosis::events).unwrap_or_default();
        let (kept, notice) = select_rows(&all, &story, most_rows);
        notices.extend(notice);
        let header = &trace.header;
        let states = states::states(&all, &kept, header.servers);
        let shards = ShardTimeline::of(&all, &kept, header);
        let service = Service::of(trace, &all, &kept);
        let (causes, rows) = kept_rows_with_causes(all, &kept);
        let (mut words, mut names) = (StringTable::default(), StringTable::default());
        let text = |row: &Row<'_>| {
            let (who, what) = rows::words(&row.event, trace);
            (names.intern(who), words.intern(what))
        };
        let (who, texts) = rows.iter().map(text).unzip();
        let thread = |row: &Row<'_>| names.intern(row.event.thread.clone().unwrap_or_default());
        let column = |of: &dyn Fn(&Row<'_>) -> u64| deltas(rows.iter().map(of));
        PageRun {
            test: header.test.clone(),
            seed: header.seed.to_string(),
            servers: (0..header.servers).map(|server| header.server_name(server)).collect(),
            groups: header.groups.iter().map(|it| (it.name.clone(), it.servers)).collect(),
            simulated: header.simulated,
            kinds: rows.iter().map(|row| row.kind.letter()).collect(),
            times: column(&|row| u64::try_from(row.event.at.as_micros()).unwrap_or(u64::MAX)),
            numbers: column(&|row| row.event.number),
            lanes: rows.iter().map(|row| rows::lane(&row.event, header)).collect(),
            who,
            texts,
            thread_name_indexes: rows.iter().map(thread).collect(),
            names: names.list,
            causes,
            words: words.list,
            arrows: arrows::arrows(trace, &rows),
            stops: stops(&rows, &states),
            states,
            bars: bars(&rows),
            film: Film::of(trace, &rows),
            shards,
            service,
        }
    }

    pub(super) fn has_groups(&self) -> bool {
        !self.groups.is_empty()
    }

    pub(super) fn has_service(&self) -> bool {
        self.service.is_some()
    }

    pub(super) fn violation(&self) -> Option<String> {
        let row = self.kinds.rfind(Kind::Violation.letter())?;
        Some(self.words[self.texts[row]].clone())
    }

    /// The row of a rule that was broken at this time. An assertion has no row in its film.
    pub(crate) fn row_of_broken_rule(&self, at: Duration) -> usize {
        let after = self.row_at(at + Duration::from_micros(1));
        let first = self.kinds.find(Kind::Violation.letter());
        first.filter(|row| *row <= after).unwrap_or(after)
    }

    /// Returns the row of an event, if it has one.
    pub(super) fn row_of(&self, event: u64) -> Option<usize> {
        let mut number = 0;
        self.numbers.iter().position(|further| {
            number += further;
            number == event
        })
    }

    /// Returns the first row at this time or later.
    pub(crate) fn row_at(&self, at: Duration) -> usize {
        let mut time = 0;
        let is_before = |further: &&u64| {
            time += **further;
            u128::from(time) < at.as_micros()
        };
        self.times.iter().take_while(is_before).count().min(self.times.len().saturating_sub(1))
    }
}

impl StringTable {
    fn intern(&mut self, text: String) -> usize {
        *self.places.entry(text).or_insert_with_key(|text| {
            self.list.push(text.clone());
            self.list.len() - 1
        })
    }
}

/// Returns what a reader must know about the file.
fn file_notice(trace: &Trace) -> Option<String> {
    match &trace.cut_off {
        Some(problem) => Some(format!(
            "The event file is incomplete: it ends after {} events, because {problem}",
            trace.events.len()
        )),
        None if crate::gaps::gap(trace).is_some() => {
            crate::gaps::gap(trace).map(|gap| format!("Most {gap}"))
        }
        None if trace.missing() > 0 => Some(format!(
            "The first {} events are missing, because a run on real threads keeps only the last \
             ones (EVENTS=1 keeps all). So the states show only what servers have done since",
            trace.missing()
        )),
        None => None,
    }
}

/// Selects at most `most` rows. Half of them are the last rows of the trace. The others are the
/// latest of the earlier rows that changed a server or belong to the test. Returns for each row
/// whether it is drawn, and a notice about the others.
fn select_rows(rows: &[Row<'_>], story: &[u64], most: usize) -> (Vec<bool>, Option<String>) {
    if rows.len() <= most {
        return (vec![true; rows.len()], None);
    }
    let whole = rows.len() - most / 2;
    let mut kept = vec![false; rows.len()];
    kept[whole..].fill(true);
    let mut left = most - most / 2;
    let mut first = whole;
    for (place, row) in rows.iter().enumerate().take(whole).rev() {
        if left == 0 {
            break;
        }
        first = place;
        if row.changes_state || is_scenario_row(row.kind) {
            kept[place] = true;
            left -= 1;
        }
    }
    keep_described(rows, story, most / CONTEXT_SHARE, &mut kept);
    let at = |place: usize| rows[place].event.at.as_secs_f64();
    let count = rows.len() - kept.iter().filter(|kept| **kept).count();
    let mut notice = format!(
        "{count} of {} events are omitted to keep this page small: those before {:.3} s that \
         changed no server",
        rows.len(),
        at(whole),
    );
    if first > 0 {
        notice += &format!(", and all before {:.3} s", at(first));
        if kept[..first].contains(&true) {
            notice += " but those near the events of the diagnosis";
        }
    }
    (kept, Some(notice))
}

/// Keeps the rows that the diagnosis describes with their whole calls, and `room` more rows around
/// them.
fn keep_described(rows: &[Row<'_>], story: &[u64], room: usize, kept: &mut [bool]) {
    let is_described = |place: &usize| {
        matches!(rows[*place].kind, Kind::WrongStep | Kind::Pause)
            || story.contains(&rows[*place].id)
    };
    let described = Vec::from_iter((0..rows.len()).filter(is_described));
    let call = |row: &Row<'_>| row.event.what.call().map(|call| call.number);
    let calls = Vec::from_iter(described.iter().filter_map(|place| call(&rows[*place])));
    let reach = room / 2 / described.len().max(1);
    for place in described {
        kept[place.saturating_sub(reach)..rows.len().min(place + reach + 1)].fill(true);
    }
    for (row, is_kept) in rows.iter().zip(kept.iter_mut()) {
        *is_kept |= call(row).is_some_and(|own| calls.contains(&own));
    }
}

fn is_scenario_row(kind: Kind) -> bool {
    matches!(kind, Kind::Step | Kind::Held | Kind::Fault | Kind::Mended | Kind::Violation)
}

/// Returns the rows that are kept, and the causes of each. A cause that is left out is replaced by
/// its own causes.
fn kept_rows_with_causes<'t>(all: Vec<Row<'t>>, kept: &[bool]) -> (Vec<Value>, Vec<Row<'t>>) {
    // For each event: the kept rows that stand for it.
    let mut stand_for: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    let mut columns = Vec::new();
    let mut rows = Vec::new();
    for (row, is_kept) in all.into_iter().zip(kept) {
        let of = |cause: &u64| stand_for.get(cause).into_iter().flatten().copied();
        let mut causes: Vec<usize> = row.causes.iter().flat_map(of).collect();
        sorted::sort_by(&mut causes, |one, other| other.cmp(one));
        causes.dedup();
        if row.kind != Kind::Violation {
            causes.truncate(MAX_CAUSES);
        }
        if !is_kept {
            stand_for.insert(row.id, causes);
            continue;
        }
        let place = rows.len();
        stand_for.insert(row.id, vec![place]);
        columns.push(match causes.as_slice() {
            [] => json!(0),
            [cause] => json!(place - cause),
            many => many.iter().map(|cause| place - cause).collect(),
        });
        rows.push(row);
    }
    (columns, rows)
}

fn deltas(values: impl Iterator<Item = u64>) -> Vec<u64> {
    let mut before = 0;
    let since = |value: u64| value.saturating_sub(std::mem::replace(&mut before, value));
    values.map(since).collect()
}

/// Returns what the test says about the network, with the first and last row of each state.
fn bars(rows: &[Row<'_>]) -> Vec<(usize, usize, String)> {
    let mut bars: Vec<(usize, usize, String)> = Vec::new();
    let mut open: Option<(usize, &str)> = None;
    for (place, row) in rows.iter().enumerate() {
        let state = steps::kind(&row.event).and_then(steps::network_state);
        let Some(name) = state else { continue };
        if let Some((first, name)) = open.take() {
            bars.push((first, place, name.to_owned()));
        }
        open = (!name.is_empty()).then_some((place, name));
    }
    bars.extend(open.map(|(first, name)| (first, rows.len().max(1) - 1, name.to_owned())));
    bars
}

fn stops(rows: &[Row<'_>], states: &[States]) -> Vec<usize> {
    let worth = |row: &Row<'_>| {
        matches!(row.kind, Kind::Violation | Kind::WrongStep | Kind::Pause)
            || matches!(row.event.what, EventKind::Crashed { .. })
    };
    let mut stops: Vec<usize> =
        rows.iter().enumerate().filter(|(_, row)| worth(row)).map(|(place, _)| place).collect();
    stops.extend(states.iter().flat_map(States::elections));
    sorted::sort(&mut stops);
    stops.dedup();
    stops
}
