//! The report of a failure: at most 40 lines, always in the same order. It says what is wrong, what
//! state the servers were in, what happened last, which thread saw the failure, and what to type
//! next. Events that led to the failure are marked. The steps of a hunt's scenario add more lines.

use crate::picture;
use crate::report::color::Colors;
use crate::report::steps::add_steps;
use crate::run::reproduce::{command_to_reproduce, command_to_shrink};
use crate::select::SelectedTest;
use crate::text::{after, counted, is_backtrace_line, printable, printable_up_to, short, wrapped};
use course::{CauseKind, Run, RunVerdict, seed_with_version};
use std::fs;
use std::path::Path;
use trace::file;

mod scene;

/// The width of the column of labels.
const LABEL_WIDTH: usize = 11;

/// The maximum number of lines in a report, even if the solution or the test printed much more.
const MAX_LINES: usize = 40;

/// A report shows at most `MAX_EVENTS` of the last events. Even if the rest of the report is long,
/// it shows at least `MIN_EVENTS`.
const MAX_EVENTS: usize = 14;
const MIN_EVENTS: usize = 5;

/// The maximum number of lines that show the evidence for the message.
const MAX_DETAIL_LINES: usize = 12;

/// If threads hang, at least `MIN_THREAD_LINES` lines say what they are waiting for. Otherwise, at
/// most `MAX_THREAD_LINES` lines do.
const MIN_THREAD_LINES: usize = 6;
const MAX_THREAD_LINES: usize = 10;

/// The maximum number of lines that describe the servers if there are no events.
const MAX_SERVER_LINES: usize = 8;

/// The maximum number of lines from a process that died without a report of its own.
const MAX_OUTPUT_LINES: usize = 24;

/// The maximum width of the heading. On a wider line, the seed at its end would be easy to miss.
const MAX_HEADING_WIDTH: usize = 100;

/// The maximum number of characters in a sentence.
const MAX_SENTENCE_CHARS: usize = 900;

/// A run that did not pass, with the other tests that failed for the same reason.
#[derive(Debug, Clone, Copy)]
pub struct Failure<'f> {
    pub selected: &'f SelectedTest<'f>,
    pub run: &'f Run,
    /// The names of the other tests that failed for the same reason.
    pub also: &'f [&'f str],
}

impl Failure<'_> {
    /// Returns the report, in lines of at most `width` characters. Only commands and long words
    /// exceed the width.
    pub fn report(&self, colors: Colors, width: usize) -> String {
        let mut before = Lines::new(width);
        before.lines.push(self.heading(colors, width));
        self.add_reason(&mut before);
        // The task says what is missing. Nothing else about the run would help.
        if self.run.open_task().is_some() {
            self.add_hint(&mut before);
            return before.text();
        }
        let (mut seen, mut next) = (Lines::new(width), Lines::new(width));
        if let Some(failed_at) = &self.run.failed_at {
            seen.add("seen by", &failed_at.thread);
        }
        self.next(&mut next);
        let left = |parts: [&Lines; 3]| {
            MAX_LINES.saturating_sub(parts.iter().map(|part| part.lines.len()).sum())
        };
        match self.threads() {
            // If the test hangs, the threads explain more than the events before it.
            Some(threads) if self.hangs() => {
                self.add_scene(&mut before, 0);
                seen.add("threads", "what each thread is waiting for:");
                let room = left([&before, &seen, &next]).max(MIN_THREAD_LINES);
                seen.add_preformatted(threads.lines(), room);
            }
            threads => {
                if let Some(threads) = threads {
                    seen.add("threads", "these are waiting, which may be normal or the cause:");
                    seen.add_preformatted(threads.lines(), MAX_THREAD_LINES);
                }
                let room = left([&before, &seen, &next]);
                self.add_scene(&mut before, room);
            }
        }
        add_steps(self.run, &mut seen);
        [before.lines, seen.lines, next.lines].concat().concat()
    }

    fn hangs(&self) -> bool {
        self.run.failure_cause().kind == CauseKind::Hang || self.run.verdict == RunVerdict::Timeout
    }

    /// Returns the line `FAIL  rejoin_2b  Test (2B): ...`, with the seed or `real threads` at its
    /// end.
    fn heading(&self, colors: Colors, width: usize) -> String {
        let SelectedTest { part, test } = self.selected;
        let (word, title) = (self.run.word(), part.full_title(test));
        let line = format!("  {}  {title}", test.name);
        let which = match &self.run.simulated {
            Some(_) => format!("seed {}, simulated", self.run.seed),
            None => String::from("real threads"),
        };
        let used = word.len() + line.chars().count() + which.len();
        // If there is no room for the seed here, it is only at the end of the report.
        let which = match width.min(MAX_HEADING_WIDTH).checked_sub(used) {
            Some(space @ 2..) => format!("{:space$}{which}", ""),
            _ => String::new(),
        };
        format!("{}{line}{which}\n", colors.word(self.run))
    }

    fn add_reason(&self, lines: &mut Lines) {
        let run = self.run;
        if run.what.is_some() {
            lines.add("what", &run.in_full());
        }
        if let Some(failed_at) = &run.failed_at {
            lines.add_preformatted(failed_at.shown_by.lines(), MAX_DETAIL_LINES);
        } else {
            let report = run.report.lines().filter(|line| !is_backtrace_line(line));
            let is_new = |line: &&str| run.what.as_deref() != Some(line.trim());
            lines.add_preformatted(report.filter(is_new), MAX_OUTPUT_LINES);
        }
        if !self.also.is_empty() {
            lines.add("also in", &self.also.join(", "));
        }
        if let Some(lateness) = run.lateness {
            lines.add("late", &lateness.to_string());
        }
        run.notes.iter().for_each(|note| lines.add("note", note));
    }

    /// Adds the state of the servers and the last events. They come from the file of events, if
    /// there is one.
    fn add_scene(&self, lines: &mut Lines, room: usize) {
        let Some(failed_at) = &self.run.failed_at else { return };
        let trace = self.run.files.as_deref().map(|files| files.join(file::NAME));
        let trace = trace.and_then(|path| file::read_annotated(&path).ok());
        match trace.filter(|trace| !trace.events.is_empty()) {
            Some(trace) => {
                scene::describe(&trace, &self.run.failure_cause(), failed_at, lines, room)
            }
            None => lines.add_preformatted(failed_at.servers.lines(), MAX_SERVER_LINES),
        }
    }

    /// Returns what each thread is waiting for, if this may be the reason and the message does not
    /// show it.
    fn threads(&self) -> Option<&str> {
        let failed_at = self.run.failed_at.as_ref()?;
        let first = failed_at.threads.lines().next()?;
        (!failed_at.shown_by.contains(first.trim())).then_some(&failed_at.threads)
    }

    /// Adds the commands to try next, the location of the files, and the last line of the student's
    /// code.
    fn next(&self, lines: &mut Lines) {
        let run = self.run;
        let after = run.simulated.as_ref().and_then(after);
        let after = after.map_or(String::new(), |after| format!(", after {after}"));
        lines.add("seed", &format!("{}{after}", seed_with_version(run.seed)));
        lines.command("again", &command_to_reproduce(self.selected, run));
        if let Some(command) = command_to_shrink(self.selected, run) {
            lines.command("shrink", &command);
        }
        match &run.files {
            Some(kept) => add_files(kept, lines),
            None => lines.add("files", "not kept"),
        }
        if run.verdict.is_failure() {
            self.add_hint(lines);
        }
        if let Some(line) = run.failed_at.as_ref().and_then(|it| it.your_line.as_ref()) {
            lines.add("code", &format!("your code was last at {line}"));
        }
    }

    fn add_hint(&self, lines: &mut Lines) {
        lines.command("hint", &format!("make hint TEST={}", self.selected.test.name));
    }
}

/// Names the files of a run, and the commands that show them.
fn add_files(kept: &Path, lines: &mut Lines) {
    let files = short(kept);
    if kept.join(file::NAME).exists() {
        let latest = kept.with_file_name("../latest").canonicalize().ok();
        let is_latest = latest.is_some() && latest == kept.canonicalize().ok();
        let file = if is_latest { String::new() } else { format!(" FILE={}", files.display()) };
        lines.command("log", &format!("make log{file}"));
    }
    // Drawing a long run takes seconds, and most kept failures are never reported, so the
    // picture is drawn only here. A run without events has no picture, and `lab picture` says
    // why.
    if let Ok(page) = picture::draw(kept) {
        lines.command("picture", &short(&page).display().to_string());
    }
    let files = format!("{}/", files.display());
    lines.add(
        "files",
        &match count_printed_lines(kept) {
            0 => files,
            count => format!("{files} (output.txt has {})", counted(count, "printed line")),
        },
    );
}

/// Counts the lines that the solution printed. They are between the test's heading and its failure.
fn count_printed_lines(kept: &Path) -> usize {
    let output = fs::read(kept.join("output.txt")).unwrap_or_default();
    let output = String::from_utf8_lossy(&output);
    let lines = output.lines().skip_while(|line| !line.ends_with(" ...")).skip(1);
    lines.take_while(|line| !line.contains(" FAILED: ")).filter(|line| !line.is_empty()).count()
}

/// The lines of a report, wrapped as they are added.
#[derive(Debug)]
pub struct Lines {
    width: usize,
    lines: Vec<String>,
}

impl Lines {
    pub fn new(width: usize) -> Lines {
        Lines { width, lines: Vec::new() }
    }

    /// Adds text after a label, such as `  what     one vote a term: ...`. Long text is wrapped.
    pub fn add(&mut self, label: &str, text: &str) {
        self.add_after(&format!("  {label}"), text);
    }

    pub fn text(&self) -> String {
        self.lines.concat()
    }

    /// Adds text that the user may copy. It stays on one line, however long it is.
    pub fn command(&mut self, label: &str, text: &str) {
        self.lines.push(format!("{:<LABEL_WIDTH$}{}\n", format!("  {label}"), printable(text)));
    }

    /// Adds text after `before`, which need not be a label.
    fn add_after(&mut self, before: &str, text: &str) {
        let indents = [before, ""].map(|before| format!("{before:<LABEL_WIDTH$}"));
        self.wrap(&printable_up_to(text, MAX_SENTENCE_CHARS), indents);
    }

    /// Adds lines that keep their layout. If they take more than `most` lines, the last line says
    /// how many are left out.
    fn add_preformatted<'l>(&mut self, lines: impl Iterator<Item = &'l str>, most: usize) {
        let mut left: Vec<&str> = lines.collect();
        left.reverse();
        let end = self.lines.len() + most;
        while let Some(line) = left.pop() {
            let before = self.lines.len();
            let line = printable(line);
            let text = line.trim_start();
            // A line keeps its own indentation.
            let indent = 4 + line.len() - text.len();
            self.wrap(text, [indent, indent + 4].map(|indent| " ".repeat(indent)));
            if self.lines.len() + usize::from(!left.is_empty()) > end {
                self.lines.truncate(before);
                let more = left.len() + 1;
                self.lines.push(format!("    ... and {more} more lines in report.txt\n"));
                return;
            }
        }
    }

    /// Adds wrapped text. `first` begins the first line, and `others` begins all other lines.
    fn wrap(&mut self, text: &str, [first, others]: [String; 2]) {
        let lines = wrapped(text, self.width, [&first, &others]).into_iter();
        self.lines.extend(lines.map(|line| line + "\n"));
    }
}

#[test]
fn whatever_is_told_a_report_has_forty_lines_and_no_control_characters() {
    let long = |line: &str| format!("{line}\n").repeat(500);
    let threads = "  S1/ticker     waits for a lock that somebody else took long ago, in a.rs:7";
    let failed_at = course::FailedAt {
        shown_by: long("    \x1b[2J1.5 ms  append"),
        servers: long("  S0       leads term 4"),
        threads: long(threads),
        thread: String::from("test"),
        ..course::FailedAt::default()
    };
    let (what, failed_at) = (Some("deadlock ".repeat(40)), Some(failed_at));
    let cause = Some(course::Cause::new(CauseKind::Hang, course::CauseId::Deadlock, "deadlock"));
    let run = Run { what, cause, failed_at, ..crate::sample::run(RunVerdict::Fail, 1, 3) };
    let course = crate::sample::course();
    let failure = Failure { selected: &crate::sample::all(&course)[0], run: &run, also: &[] };
    let text = failure.report(Colors::plain(), 100);
    assert!(text.starts_with("HANG  initial_2a  "));
    assert!(!text.contains('\x1b'));
    assert!(text.contains("    ... and 4"), "the report does not count the missing lines: {text}");
    let lines = text.lines().count();
    assert!(lines <= 40, "{lines} lines: {text}");
}
