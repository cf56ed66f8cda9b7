//! The end of a report, which must fit on the screen. If it is too long, its less important parts
//! move above the line `what`, so that they scroll away first.

use super::Lines;
use super::threads::Row;
use crate::report::screen::Screen;

/// The maximum number of lines in each part of the table of threads.
const MAX_THREAD_LINES: usize = 14;

/// Even the smallest screen gets this many lines of `what`.
const MIN_WHAT_LINES: usize = 2;

/// The parts of a conclusion, in the order in which they are printed if all of them fit.
pub struct Conclusion {
    pub what: Lines,
    pub evidence: Lines,
    /// The most helpful clue.
    pub clue: Lines,
    /// Other clues, and notes.
    pub remarks: Vec<Lines>,
    /// The table of waiting threads. It begins with the most suspicious ones.
    pub threads: Vec<Row>,
    /// Whether the threads are certainly the problem.
    pub hangs: bool,
    /// The student's line and the commands.
    pub next: Lines,
}

impl Conclusion {
    pub fn new(width: usize) -> Self {
        let [what, evidence, clue, next] = [width; 4].map(Lines::new);
        Conclusion {
            what,
            evidence,
            clue,
            remarks: Vec::new(),
            threads: Vec::new(),
            hangs: false,
            next,
        }
    }

    /// Returns the text. Everything from `what` on fits on the screen, unless the clue and the
    /// commands alone fill it.
    pub fn fitted(mut self, screen: Screen) -> String {
        let (clue, next) = (self.clue.text(), self.next.text());
        let mut left = screen.above(&clue).above(&next);
        let mut moved = String::new();
        if screen.rows(&self.what.text()) > left.height.max(MIN_WHAT_LINES) {
            moved = self.what.relabeled("in full").text();
            self.what.truncate(left.height.max(MIN_WHAT_LINES));
        }
        let what = self.what.text();
        left = left.above(&what);
        let mut take = |text: String| {
            let fits = screen.rows(&text) <= left.height;
            left = if fits { left.above(&text) } else { left };
            if fits { (text, String::new()) } else { (String::new(), text) }
        };
        let (evidence, moved_evidence) = take(self.evidence.text());
        let (remarks, moved_remarks): (String, String) =
            self.remarks.iter().map(|remark| take(remark.text())).unzip();
        let (threads, moved_threads) = self.split_threads(left);
        let label = if moved_evidence.is_empty() { "" } else { "  details\n" };
        let above = [&moved_remarks, &moved_threads, &moved, label, &moved_evidence].concat();
        above + &[what, evidence, clue, remarks, threads, next].concat()
    }

    /// Returns as much of the table of threads as fits on the screen, and the rest.
    fn split_threads(&self, screen: Screen) -> (String, String) {
        let rows = &self.threads;
        let table = |heading: &str, rows: &[Row]| {
            let mut lines = Lines::new(screen.width);
            if !rows.is_empty() {
                lines.add("threads", heading);
                lines.add_preformatted(rows.iter().flatten().map(String::as_str), MAX_THREAD_LINES);
            }
            lines.text()
        };
        let heading = match self.hangs {
            true => "what each thread is waiting for:",
            false => "these are waiting, which may be normal or the cause:",
        };
        let fits = |end: &usize| screen.rows(&table(heading, &rows[..*end])) <= screen.height;
        let end = (1..=rows.len()).rev().find(fits).unwrap_or(0);
        let other = if end == 0 { heading } else { "besides those below, these are waiting:" };
        (table(heading, &rows[..end]), table(other, &rows[end..]))
    }
}
