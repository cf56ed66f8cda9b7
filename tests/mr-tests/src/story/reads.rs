//! Which files an attempt has read, and which file nobody has.

use super::{Focus, Journal};
use crate::journal::Act;
use crate::output::is_output;

/// So many reads in a row share a row of the story.
const MIN_FOLDED: usize = 4;

impl Journal<'_> {
    /// If this entry is one of many whole files that an attempt reads in a row, returns them all.
    pub(super) fn reads_around(&self, at: usize) -> Vec<usize> {
        let Some(attempt) = self.attempts.iter().find(|attempt| attempt.work.contains(&at)) else {
            return Vec::new();
        };
        let is_read = |own: &usize| self.entries[*own].act == Act::Reads;
        let mut runs = attempt.work.split(|own| !is_read(own));
        let run = runs.find(|run| run.contains(&at) && run.len() >= MIN_FOLDED);
        run.unwrap_or_default().to_vec()
    }

    /// If values or lines are missing after all tasks, finds a map task's file that nobody read.
    pub(super) fn unread_file(&self, focus: &Focus) -> Option<usize> {
        let Focus::Output(wrong) = focus else { return None };
        let reads = self.entries.iter().filter(|entry| entry.act.is_read());
        let is_read = |file: &str| reads.clone().any(|entry| entry.file == file);
        let (reduces, maps): (Vec<_>, Vec<_>) = self.attempts.iter().partition(|it| it.is_reduce());
        // A solution may pass its data in messages, and a task that still runs may yet read a file.
        let uses_files =
            reduces.iter().flat_map(|it| &it.work).any(|at| self.entries[*at].act.is_read());
        if wrong.is_misnamed || !uses_files || self.workers_at_work().is_some() {
            return None;
        }
        let is_last_change = |at: &usize| {
            let entry = &self.entries[*at];
            let is_complete = matches!(entry.act, Act::Writes { .. } | Act::Renames { .. });
            is_complete && !self.entries[at + 1..].iter().any(|later| later.changes(&entry.file))
        };
        let reported = maps.iter().filter(|attempt| attempt.report.is_some());
        let mut files =
            reported.flat_map(|attempt| attempt.work.iter().copied()).filter(is_last_change);
        files.find(|at| !is_read(&self.entries[*at].file) && !is_output(&self.entries[*at].file))
    }
}
