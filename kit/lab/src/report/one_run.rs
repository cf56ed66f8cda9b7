//! The lines that the runner prints as a run ends: the course's lines for a pass, one line for a
//! failure.

use crate::report::color::Colors;
use crate::report::diagnosis::{Section, draw_sections};
use crate::report::terminal;
use crate::report::text::{labelled, printable, printable_up_to, short};
use crate::run::select::SelectedTest;
use course::{CauseId, PassedLine, Run, RunVerdict, Statement};
use labos::files::with_slashes;
use std::fmt::Write;
use std::mem;

/// Returns the course's lines for a run that passed. The notes of the test come before its figures.
pub(crate) fn passed_lines(run: &Run) -> String {
    let mut notes: String = run.notes.iter().map(|note| labelled("note", note)).collect();
    let mut lines = String::new();
    for line in &run.figures {
        let heading = PassedLine::heading(&line.title);
        let _ = writeln!(lines, "{heading}\n{}{line}", mem::take(&mut notes));
    }
    lines
}

pub(crate) fn failure_line(selected: &SelectedTest, run: &Run, colors: Colors) -> String {
    let (verdict, name) = (colors.word(run), &selected.test.name);
    if run.open_task().is_some() {
        // Many tests reach the same task, and their report states it once.
        return format!("{verdict}  {name}\n");
    }
    let what = observation(run);
    // The output of a stopped test ends with a list of what each thread was waiting for.
    let file = if run.verdict == RunVerdict::Stopped { "output.txt" } else { "" };
    let files = run.files.as_deref().map(|directory| short(directory).join(file));
    let files =
        files.map(|files| format!("  {}", with_slashes(&files).display())).unwrap_or_default();
    let which = match run.simulated {
        Some(_) => format!("seed {}", run.seed),
        None => format!("run {}", run.number),
    };
    format!("{verdict}  {name}  {which}  {what}{files}\n")
}

/// Returns what a failed run has observed, in a few words. A claim alone would read as a fact, so
/// the beginning of its evidence takes its place.
pub(crate) fn observation(run: &Run) -> String {
    const MAX_CHARS: usize = 80;
    let cause = run.failure_cause();
    let has_claim = CauseId::from_id(&cause.id).is_some_and(|id| id.claim() == cause.headline);
    match Statement::of(run).filter(|_| has_claim) {
        Some(statement) => printable_up_to(&statement.observed, MAX_CHARS).into_owned(),
        None => printable(&run.in_brief()).into_owned(),
    }
}

/// Names the command that shows a failure which a busy machine has excused.
pub(crate) fn excused_lines(command: Option<&str>) -> String {
    let Some(command) = command else { return String::new() };
    format!("      that failure may still be a bug; this shows its report:\n      {command}\n")
}

/// Says why the diagnosis of a long run will take a while.
pub(crate) fn replay_lines(run: &Run) -> String {
    let text = format!("replaying seed {} for its diagnosis; Ctrl-C skips that", run.seed);
    draw_sections(&[Section::new(text)], terminal::width())
}
