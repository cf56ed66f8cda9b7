//! Describes the progress through the steps of a part, and the step that needs work.

use super::{INDENT, paragraph};
use crate::guide::{Page, language_of_user};
use crate::position::{Position, Steps};
use crate::steps::{UnitFailure, Verdict};
use crate::tasks::Task;
use crate::text::{counted, printable, short};

/// The most lines of a unit test's failure that are shown.
const FAILURE_LINES: usize = 6;

/// Returns a bar, and the verdicts on the current step and the one before it.
pub fn progress(position: &Position) -> String {
    let Steps { part, all, verdicts } = &position.steps;
    let mut text = format!("{}  {}", part.name, part.title);
    if all.is_empty() {
        return text + "\n";
    }
    let done = verdicts.iter().filter(|verdict| !verdict.needs_work()).count();
    let bar = "#".repeat(done) + &"-".repeat(all.len() - done);
    text += &format!("  [{bar}]  {done} of {} steps\n", all.len());
    for (step, verdict) in all.iter().zip(verdicts).skip(done.saturating_sub(1)) {
        let verdict = match verdict {
            Verdict::Passes(tests) => format!("ok, {}", counted(tests, "test")),
            Verdict::Untested => String::from("no unit test"),
            Verdict::WaitsFor(later) => format!("needs step {later}"),
            Verdict::Open => String::from("open"),
            Verdict::Fails(_) => String::from("FAILS"),
        };
        text += &format!("  {verdict:<12}  {:>2}. {}\n", step.number, step.title());
    }
    text
}

pub fn describe(steps: &Steps, number: usize) -> String {
    let Steps { part, all, verdicts } = steps;
    let Some(page) = Page::translated(part, language_of_user()) else { return String::new() };
    let headline = format!("{}, step {number} of {} in {}", part.name, all.len(), page.path);
    let mut text = paragraph("next  ", &headline);
    let step = &all[number - 1];
    // A first step without a task is never the current one.
    let is_first = matches!(verdicts[..], [Verdict::Open] | [Verdict::Untested, Verdict::Open]);
    if is_first && let Some(introduction) = page.introduction("steps") {
        text += &(paragraph(INDENT, &introduction) + "\n");
    }
    text += &paragraph(INDENT, page.points("steps").get(number - 1).unwrap_or(&step.text));
    text + &match &verdicts[number - 1] {
        Verdict::Fails(failure) => describe_failure(failure),
        _ => tasks(&step.tasks),
    }
}

/// Lists the places of tasks. If only comments are left, it quotes them, because the compiler does
/// not miss anything there.
pub fn tasks(tasks: &[Task]) -> String {
    let has_only_comments = tasks.iter().all(|task| task.is_comment);
    let mut text = String::new();
    for task in tasks {
        let what = match task.is_comment {
            true if has_only_comments => format!("// TODO {}: {}", task.part, task.what),
            true => String::from("a TODO comment"),
            false => task.names.first().cloned().unwrap_or_default(),
        };
        let place = format!("{}:{}", short(&task.file).display(), task.line);
        text += &paragraph("edit  ", &format!("{place}  {}", printable(&what)));
    }
    if tasks.iter().any(|task| task.is_comment) {
        text += &paragraph(INDENT, "Delete each TODO comment when you have done what it says.");
    }
    text
}

fn describe_failure(failure: &UnitFailure) -> String {
    let name = failure.test.trim_start_matches("steps::");
    let mut text = paragraph("test  ", &format!("{name} fails:"));
    for line in failure.output.lines().take(FAILURE_LINES) {
        text += &paragraph(INDENT, &printable(line));
    }
    let note = "The cause may also be in an earlier step. Change the test only if you have changed \
        the given design.";
    text + &paragraph("note  ", note)
}
