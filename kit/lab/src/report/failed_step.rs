//! The rows about a failed step test, in a report and in the advice after a pass.

use super::failure::Lines;
use crate::steps::FailedStep;
use course::{MAKE, edition};

/// The most lines of the test's message that are shown.
const MESSAGE_LINES: usize = 4;

/// Names the step, and the code that the learner has written for it.
pub fn heading(step: &FailedStep, width: usize) -> Lines {
    let FailedStep { part, number, places, .. } = step;
    let mut text = format!("a unit test of {part}, step {number} fails");
    if !places.is_empty() {
        text += &format!("; check {}, then the other code that it runs", places.join(", "));
    }
    let mut lines = Lines::new(width);
    lines.add("step", &text);
    lines
}

/// Returns the command that runs the tests of the step.
pub fn command(step: &FailedStep) -> String {
    let number = format!("step_{}_", step.number);
    let name = step.failure.test.trim_start_matches("steps::");
    let module = name.split(&number).next().unwrap_or_default();
    format!("cargo test -p {} --lib {module}{number}", step.failure.package)
}

/// Returns all rows about the step, for a screen that has no report.
pub fn in_full(step: &FailedStep, width: usize) -> Lines {
    let FailedStep { part, number, failure, .. } = step;
    let mut lines = heading(step, width);
    lines.command("test", failure.test.rsplit("::").next().unwrap_or_default());
    for (position, line) in failure.output.lines().take(MESSAGE_LINES).enumerate() {
        lines.add(if position == 0 { "what" } else { "" }, line);
    }
    lines.command("again", &command(step));
    let setting = edition().setting();
    lines.command("hint", &format!("{MAKE} hint TEST={part} STEP={number}{setting}"));
    lines
}
