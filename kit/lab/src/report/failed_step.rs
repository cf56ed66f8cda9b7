//! The rows about a failed step test, in a report and in the advice after a pass.

use super::failure::Lines;
use crate::run::unit_tests::FailedStep;
use course::{MAKE, edition};

/// Returns the rows of a report. They name neither a function nor the step's subject, because the
/// test may also run the code of other steps.
pub fn in_report(step: &FailedStep, width: usize) -> Lines {
    let mut lines = Lines::new(width);
    let steps = if step.later.is_some() { "these steps" } else { "that step" };
    lines.add("step", &format!("{}; the cause may be outside {steps}", failed_tests(step, "")));
    lines.command("", &command(step));
    lines
}

/// Says which steps have a failed test. `remark` follows the first of them.
fn failed_tests(step: &FailedStep, remark: &str) -> String {
    let FailedStep { part, number, later, .. } = step;
    let mut text = format!("a unit test of {part}, step {number} fails{remark}");
    if let Some(later) = later {
        text += &format!(", and so does one of {}, step {}", later.part, later.number);
    }
    text
}

/// Returns the command that runs the tests of the step.
fn command(step: &FailedStep) -> String {
    let number = format!("step_{}_", step.number);
    let name = step.failure.test.trim_start_matches("steps::");
    let module = name.split(&number).next().unwrap_or_default();
    format!("cargo test -p {} --lib {module}{number}", step.failure.package)
}

/// Returns all rows about the step, for a screen that has no report.
pub fn in_full(step: &FailedStep, width: usize) -> Lines {
    let FailedStep { part, number, title, failure, .. } = step;
    let mut lines = Lines::new(width);
    lines.add("step", &failed_tests(step, &format!(" ({title})")));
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

#[test]
fn a_report_does_not_name_the_step_as_the_cause() {
    let step = |part: &str, number, later| FailedStep {
        part: part.to_owned(),
        number,
        title: String::from("Votes and terms"),
        failure: Default::default(),
        later,
    };
    let one = in_report(&step("2A", 6, None), 80).text();
    let row = "  step     a unit test of 2A, step 6 fails; the cause may be outside that step";
    assert_eq!(one.lines().next(), Some(row));
    assert_eq!(one.lines().count(), 2, "{one}");
    let two = in_report(&step("2A", 6, Some(Box::new(step("2B", 3, None)))), 200).text();
    assert!(two.contains("one of 2B, step 3; the cause may be outside these steps"), "{two}");
}
