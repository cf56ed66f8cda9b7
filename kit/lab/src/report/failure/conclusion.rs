//! The end of a report, which must fit on the screen. If it is too long, its less important parts
//! move above the line `what`, so that they scroll away first.

use super::Lines;
use super::lines::LABEL_WIDTH;
use super::story::Story;
use super::threads::Row;
use crate::findings;
use crate::language::language_of_user;
use crate::report::screen::Screen;
use explain::{Finding, Kind};

/// The maximum number of lines in each part of the table of threads.
const MAX_THREAD_LINES: usize = 14;

/// Even the smallest screen gets this many lines of `what`.
const MIN_WHAT_LINES: usize = 2;

/// The parts of a conclusion, in the order in which they are printed if all of them fit.
pub struct Conclusion {
    width: usize,
    pub what: Option<String>,
    /// The wrong step, with one element per label.
    wrong: Vec<Lines>,
    /// Whether Raft was slow, stuck or repeating, with one element per row.
    progress: Vec<Lines>,
    pub evidence: Lines,
    /// The most helpful clue, with one element per label. It is empty beside a wrong step.
    clue: Vec<Lines>,
    story: Option<Story>,
    /// Other findings.
    remarks: Vec<Lines>,
    /// The table of waiting threads. It begins with the most suspicious ones.
    pub threads: Vec<Row>,
    /// Whether the threads are certainly the problem.
    pub hangs: bool,
    /// The student's line and the commands.
    pub next: Lines,
}

impl Conclusion {
    pub fn new(width: usize) -> Self {
        Conclusion {
            width,
            what: None,
            wrong: Vec::new(),
            progress: Vec::new(),
            evidence: Lines::new(width),
            clue: Vec::new(),
            story: None,
            remarks: Vec::new(),
            threads: Vec::new(),
            hangs: false,
            next: Lines::new(width),
        }
    }

    pub fn add_remark(&mut self, label: &str, text: &str) {
        self.remarks.push(self.labelled(label, &[text]));
    }

    /// Adds findings, of which the first is the most helpful.
    pub fn add_findings(&mut self, findings: &[Finding]) {
        let language = language_of_user();
        for finding in findings {
            let Some(label) = findings::label(finding, language) else { continue };
            if finding.kind == Kind::Story {
                self.story = Some(Story::new(label, finding, self.width));
                continue;
            }
            // A clue infers from messages what the view has shown, so it could only repeat a wrong
            // step, or contradict it.
            if self.has_wrong_step() && matches!(finding.kind, Kind::Clue | Kind::Hunch) {
                continue;
            }
            let text = findings::seen(finding, language);
            let mut parts = vec![self.labelled(label, &[text])];
            let room = self.width.saturating_sub(LABEL_WIDTH);
            // The details of a note are for `make hint`.
            let details = findings::details(finding, language, room);
            if finding.kind.is_about_progress() {
                parts.extend(details.iter().flat_map(|(label, rows)| self.apart(label, rows)));
            } else if finding.kind != Kind::Note {
                parts.extend(details.iter().map(|(label, rows)| self.labelled(label, rows)));
            }
            let is_first_clue = self.clue.is_empty() && self.story.is_none();
            match finding.kind {
                Kind::Wrong if self.wrong.is_empty() => self.wrong = parts,
                Kind::Slow | Kind::Stuck | Kind::Repeating => self.progress = parts,
                Kind::Clue | Kind::Hunch if is_first_clue => self.clue = parts,
                _ => self.remarks.extend(parts.into_iter().reduce(Lines::followed_by)),
            }
        }
    }

    pub fn has_wrong_step(&self) -> bool {
        !self.wrong.is_empty()
    }

    fn labelled(&self, label: &str, rows: &[impl AsRef<str>]) -> Lines {
        let mut lines = Lines::new(self.width);
        for (number, row) in rows.iter().enumerate() {
            lines.add(if number == 0 { label } else { "" }, row.as_ref());
        }
        lines
    }

    /// Returns each row by itself, so that a small screen can show the first ones.
    fn apart(&self, label: &str, rows: &[String]) -> Vec<Lines> {
        let labels = std::iter::once(label).chain(std::iter::repeat(""));
        labels.zip(rows).map(|(label, row)| self.labelled(label, &[row])).collect()
    }

    /// Returns the text. Everything from `what` on fits on the screen, unless the screen lacks even
    /// the room for the commands and one line per label.
    pub fn fitted(self, screen: Screen) -> String {
        let next = self.next.text();
        let mut left = screen.above(&next);
        let mut what = self.labelled("what", self.what.as_slice());
        let kind_of_wait = self.progress.first().map(Lines::text).unwrap_or_default();
        let room = left.above(&what.text()).above(&kind_of_wait).height;
        let (wrong, whole_wrong) = shortened(&self.wrong, room, screen);
        let (clue, whole_clue) = shortened(&self.clue, room, screen);
        left = left.above(&wrong).above(&clue);
        let mut moved = String::new();
        if screen.rows(&what.text()) > left.height.max(MIN_WHAT_LINES) {
            moved = self.labelled("in full", self.what.as_slice()).text();
            what.truncate(left.height.max(MIN_WHAT_LINES));
        }
        let what = what.text();
        left = left.above(&what);
        let (progress, whole_progress) = beginning(&self.progress, left);
        left = left.above(&progress);
        // A story has the operations of the evidence, too.
        let (story, whole_story) =
            self.story.as_ref().map(|it| it.fitted(left)).unwrap_or_default();
        left = left.above(&story);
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
        let above = [
            &moved_remarks,
            &moved_threads,
            &whole_wrong,
            &whole_progress,
            &whole_clue,
            &whole_story,
            &moved,
            label,
            &moved_evidence,
        ];
        above.concat()
            + &[what, wrong, progress, evidence, clue, story, remarks, threads, next].concat()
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
        // Beside a wrong step, threads that may be waiting normally are no news.
        let shown = if self.has_wrong_step() && !self.hangs { 0 } else { rows.len() };
        let end = (1..=shown).rev().find(fits).unwrap_or(0);
        let other = if end == 0 { heading } else { "besides those below, these are waiting:" };
        (table(heading, &rows[..end]), table(other, &rows[end..]))
    }
}

/// Returns as many of the first parts as fit. If any is missing, also returns their whole text.
fn beginning(parts: &[Lines], screen: Screen) -> (String, String) {
    let text = |count: usize| parts[..count].iter().map(Lines::text).collect::<String>();
    let fits = |count: &usize| screen.rows(&text(*count)) <= screen.height;
    let count = (1..=parts.len()).rfind(fits).unwrap_or(0);
    (text(count), if count < parts.len() { text(parts.len()) } else { String::new() })
}

/// Returns the parts in at most `room` rows, by cutting the longest ones. If any is cut, also
/// returns their whole text.
fn shortened(parts: &[Lines], room: usize, screen: Screen) -> (String, String) {
    let cut_to = |most: usize| {
        let cut = parts.iter().cloned().map(|mut part| {
            part.truncate(most);
            part.text()
        });
        cut.collect::<String>()
    };
    let longest = parts.iter().map(Lines::len).max().unwrap_or(0);
    let most = (1..=longest).rev().find(|most| screen.rows(&cut_to(*most)) <= room).unwrap_or(1);
    (cut_to(most), if most < longest { cut_to(longest) } else { String::new() })
}
