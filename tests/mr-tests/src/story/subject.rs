//! Chooses the task of a story. It begins at the attempt in which the failure shows, and follows a
//! bad read or a wrong value back to the task that made the file.

use super::attempts::{Attempt, Mark};
use super::{Focus, Journal};
use crate::journal::{Act, Who};
use crate::output::{WrongOutput, is_output};

#[derive(Default)]
pub struct Subject<'j> {
    /// One attempt at the task.
    pub attempt: Option<&'j Attempt<'j>>,
    /// The attempt in which the failure shows, if it belongs to another task.
    pub victim: Option<&'j Attempt<'j>>,
    /// The files whose changes matter.
    pub files: Vec<&'j str>,
    /// The entries in which the failure shows, the most important first.
    pub evidence: Vec<usize>,
}

impl<'j> Journal<'j> {
    pub(super) fn subject(&'j self, focus: &'j Focus) -> Subject<'j> {
        let first_error = self.positions(|entry| entry.act.is_error()).next();
        match focus {
            Focus::LastActOf(who) => self.around(self.last_act_of(*who)),
            Focus::Output(wrong) => self.behind_output(wrong),
            Focus::EarlyReturn(..) if first_error.is_some() => self.around(first_error),
            Focus::EarlyReturn(_, wrong) => self.behind_output(wrong),
            Focus::NoEnd(wrong) => self.behind_no_end(wrong.as_ref()),
            Focus::Idleness => Subject { attempt: self.while_others_wait(), ..Subject::default() },
        }
    }

    /// The coordinator also acts when a request arrives.
    fn last_act_of(&self, who: Who) -> Option<usize> {
        self.entries.iter().rposition(|entry| {
            entry.who == who || who == Who::Coordinator && matches!(entry.act, Act::Sends { .. })
        })
    }

    /// The task in which this entry went wrong.
    fn around(&'j self, at: Option<usize>) -> Subject<'j> {
        let Some(at) = at else { return Subject::default() };
        let entry = &self.entries[at];
        let attempt = self.attempts.iter().find(|attempt| attempt.contains(at));
        let mut subject = Subject { attempt, evidence: vec![at], ..Subject::default() };
        if entry.act.is_change() {
            subject.files.push(&entry.file);
            subject.attempt = attempt.or_else(|| self.writer_of(&entry.file));
        }
        if entry.act.is_message() { subject } else { self.traced_back(subject, None) }
    }

    fn behind_output(&'j self, wrong: &'j WrongOutput) -> Subject<'j> {
        let key = wrong.key.as_deref();
        let latest = |fits: &dyn Fn(&Attempt) -> bool| self.attempts.iter().rfind(|it| fits(it));
        let attempt = (wrong.file.as_ref().and_then(|file| self.writer_of(file)))
            .or_else(|| key.and_then(|key| latest(&|it| it.marks.contains(&Mark::Key(key)))))
            .or_else(|| self.unfinished_at(self.entries.len()))
            .or_else(|| latest(&|attempt| self.bad_read(attempt).is_some()))
            .or_else(|| wrong.input.as_ref().and_then(|name| latest(&|it| it.is_of_input(name))));
        let files = Vec::from_iter(wrong.file.as_deref().or(attempt.and_then(Attempt::output)));
        let evidence = attempt.zip(key).and_then(|(attempt, key)| self.rival_for(key, attempt));
        let evidence = evidence.unwrap_or_default();
        self.traced_back(Subject { attempt, victim: None, files, evidence }, key)
    }

    /// If another task has reduced the same key, shows that, and a file that both have read.
    fn rival_for(&'j self, key: &str, attempt: &Attempt<'j>) -> Option<Vec<usize>> {
        let reducing = |attempt: &Attempt| {
            let mut work = attempt.work.iter().copied();
            work.find(
                |&at| matches!(&self.entries[at].act, Act::Reduces { key: own, .. } if own == key),
            )
        };
        let mut others = self.attempts.iter().filter(|other| !other.has_same_task(attempt));
        let rival = others.find(|other| reducing(other).is_some())?;
        let own_reads = self.reads_from(None, attempt);
        let is_shared = |&at: &usize| {
            own_reads.iter().any(|&own| self.entries[own].file == self.entries[at].file)
        };
        let shared = self.reads_from(None, rival).into_iter().find(is_shared);
        Some(
            [reducing(rival), rival.order, shared, reducing(attempt)]
                .into_iter()
                .flatten()
                .collect(),
        )
    }

    fn behind_no_end(&'j self, wrong: Option<&'j WrongOutput>) -> Subject<'j> {
        let unfinished = self.unfinished_at(self.entries.len());
        let mut faults = self.of_task(unfinished).flat_map(|attempt| attempt.faults.clone());
        if let Some(error) = faults.find(|&at| self.entries[at].act.is_error()) {
            return self.around(Some(error));
        }
        // A worker may also drop a task without a word.
        let ends_in_read = |attempt: &&Attempt| {
            attempt.work.last().is_some_and(|&at| self.entries[at].act.is_read())
        };
        if let Some(dropped) =
            self.attempts.last().filter(ends_in_read).filter(|_| unfinished.is_none())
        {
            return self.around(dropped.work.last().copied());
        }
        if let Some(wrong) = wrong.filter(|wrong| wrong.file.is_some()) {
            return self.behind_output(wrong);
        }
        let disturbed = || self.attempts.iter().rfind(|attempt| !attempt.faults.is_empty());
        let finished = disturbed().or(self.attempts.last());
        let attempt = unfinished.or(finished.filter(|_| self.lost_orders().is_empty()));
        let mut subject = Subject { attempt, ..Subject::default() };
        subject.evidence.extend(self.positions(|entry| entry.act.is_error()).next());
        subject
    }

    /// If the subject's attempt got bad data, returns the task that should have supplied it.
    fn traced_back(&'j self, subject: Subject<'j>, key: Option<&str>) -> Subject<'j> {
        let Some(victim) = subject.attempt else { return subject };
        let wrong_values = victim.work.iter().find_map(|&at| match &self.entries[at].act {
            Act::Reduces { key: own, wrong: Some(wrong) } if key.is_none_or(|key| key == own) => {
                Some((at, wrong.input.as_deref()))
            }
            _ => None,
        });
        let bad_read = self.bad_read(victim);
        let Some(seen) = bad_read.or(wrong_values.map(|(at, _)| at)) else { return subject };
        let input = wrong_values.and_then(|(_, input)| input);
        let is_disturbed = |other: &&Attempt| {
            !other.is_reduce() && !other.faults.is_empty() && other.start() < victim.start()
        };
        let source = (input.and_then(|name| self.attempts.iter().find(|it| it.is_of_input(name))))
            .or_else(|| self.writer_of(&self.entries[bad_read?].file))
            .or_else(|| self.unfinished_at(victim.start()).filter(|other| !other.is_reduce()))
            .or_else(|| self.attempts.iter().find(is_disturbed));
        let mut reads = Vec::from_iter(bad_read);
        if reads.is_empty() {
            reads = self.reads_from(source, victim);
        }
        let files = source.map(|_| reads.iter().map(|&at| &*self.entries[at].file).collect());
        let mut evidence = vec![seen];
        evidence.extend(subject.evidence);
        evidence.extend(wrong_values.map(|(at, _)| at));
        evidence.extend(victim.order);
        evidence.extend(victim.work.iter().find(|&&at| self.entries[at].act == Act::Lists));
        evidence.extend(reads);
        let is_of_source = |file: &str| {
            source.zip(self.writer_of(file)).is_some_and(|(one, other)| one.has_same_task(other))
        };
        let removals = self.positions(|entry| entry.act == Act::Removes);
        evidence
            .extend(removals.rev().find(|&at| at < seen && is_of_source(&self.entries[at].file)));
        Subject {
            attempt: source.or(Some(victim)),
            victim: source.filter(|source| !source.has_same_task(victim)).and(Some(victim)),
            files: files.unwrap_or_default(),
            evidence,
        }
    }

    /// The reads of files that the source's task has written, or all reads if there is no source.
    fn reads_from(&'j self, source: Option<&'j Attempt<'j>>, reader: &Attempt) -> Vec<usize> {
        let is_from_source = |file| {
            source.is_none_or(|source| {
                self.writer_of(file).is_some_and(|writer| writer.has_same_task(source))
            })
        };
        let mut reads = reader.work.clone();
        reads
            .retain(|&at| self.entries[at].act.is_read() && is_from_source(&self.entries[at].file));
        reads
    }

    /// Finds the read of a partial or missing file, or the read after which the attempt has ended.
    fn bad_read(&self, attempt: &Attempt) -> Option<usize> {
        let work = || attempt.work.iter().copied();
        let partial = work().find(|&at| self.entries[at].act == Act::ReadsPartial);
        let last = work().next_back().filter(|&at| self.entries[at].act.is_read());
        let is_interrupted =
            |&at: &usize| matches!(self.entries[at].act, Act::Crashes | Act::Stops);
        let last = last.filter(|_| !attempt.faults.last().is_some_and(is_interrupted));
        // A worker may look whether its output exists, or remove a file that it has renamed.
        let mut reading = work().take_while(|&at| !self.entries[at].act.is_change());
        let missed = reading
            .find(|&at| self.entries[at].act == Act::Misses && !is_output(&self.entries[at].file));
        partial.or(missed).or(last)
    }

    /// The last attempt that has made this file, perhaps under another name.
    fn writer_of(&'j self, file: &str) -> Option<&'j Attempt<'j>> {
        let mut name = file;
        for (at, entry) in self.entries.iter().enumerate().rev() {
            if entry.file != name || !entry.act.is_change() || entry.act == Act::Removes {
                continue;
            }
            match (&entry.act, entry.who) {
                (Act::Renames { from, .. }, Who::Coordinator) => name = from,
                _ => return self.attempts.iter().find(|attempt| attempt.contains(at)),
            }
        }
        None
    }

    /// Among the tasks that nobody had finished before this entry, the attempt that has done least.
    fn unfinished_at(&'j self, end: usize) -> Option<&'j Attempt<'j>> {
        let is_finished = |attempt: &Attempt| {
            let is_idle = attempt.work.last().is_none_or(|&at| at < end);
            is_idle && attempt.report.is_some_and(|at| at < end)
        };
        let begun = self.attempts.iter().filter(|attempt| attempt.start() < end);
        let unfinished = begun.filter(|attempt| !self.of_task(Some(attempt)).any(is_finished));
        unfinished.min_by_key(|attempt| attempt.work.len())
    }

    /// The attempt that took longest, during which another worker should have got a task.
    fn while_others_wait(&'j self) -> Option<&'j Attempt<'j>> {
        self.attempts.iter().rev().max_by_key(|attempt| {
            let end = self.entries[*attempt.work.last()?].at;
            Some(end.saturating_sub(self.entries[attempt.start()].at).as_secs())
        })
    }
}
