//! The rows about a failed step test, in a report and in the advice after a pass.

use super::failure::Lines;
use crate::run::unit_tests::FailedStep;
use course::{MAKE, edition};

/// Names the step. It names no function, because the test also calls the code of other steps.
pub fn heading(step: &FailedStep, width: usize) -> Lines {
    let FailedStep { part, number, title, later, .. } = step;
    let mut text = format!("a unit test of {part}, step {number} fails ({title})");
    if let Some(later) = later {
        text += &format!(", and so does one of {}, step {}", later.part, later.number);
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
    let message = failure.message(lines.text_width());
    for (position, line) in message.iter().enumerate() {
        lines.command(if position == 0 { "what" } else { "" }, line);
    }
    lines.command("again", &command(step));
    let setting = edition().setting();
    lines.command("hint", &format!("{MAKE} hint TEST={part} STEP={number}{setting}"));
    lines.add("note", "if your design differs on purpose, change or delete this test");
    lines
}
