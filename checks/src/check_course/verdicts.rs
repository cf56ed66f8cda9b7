//! Judges the results of a tree's tests. The tests of finished parts must pass, and those of open
//! parts must fail with a message that names an open task.

use course::{CauseId, Part, PartKey, Result, Run, RunVerdict, Test, edition};
use staff::results::Results;

/// The expected result of every run of a test.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Expected {
    Passes,
    /// The test fails soon, with a message that names an open task. It may also pass, if the
    /// course's table allows that (`may_pass_early`).
    FailsByName,
}

/// The time within which a test must fail, in seconds. An open task fails immediately, but the test
/// may have to elect a leader first.
const SOON_SECONDS: f64 = 15.0;

/// Checks that every run of a test went as expected. `open` lists the parts that are still open.
pub fn judge(
    results: &Results,
    part: &Part,
    test: &Test,
    expected: Expected,
    open: &[String],
) -> Result<()> {
    let runs = results.runs(&test.name);
    if runs.is_empty() {
        return Err(format!("{} was not run", test.name).into());
    }
    let must = match expected {
        Expected::Passes => "must pass",
        Expected::FailsByName => "must fail quickly with a message that names a task",
    };
    match runs.iter().find(|run| !is_as(run, expected, part, test, open)) {
        None => Ok(()),
        Some(run) => Err(format!("{} {must}, but: {}", test.name, run.summary()).into()),
    }
}

fn is_as(run: &Run, expected: Expected, part: &Part, test: &Test, open: &[String]) -> bool {
    match (run.verdict, expected) {
        (RunVerdict::Pass, Expected::Passes) => true,
        (RunVerdict::Pass, Expected::FailsByName) => test.may_pass_early,
        (RunVerdict::Fail, Expected::FailsByName) => {
            run.seconds() <= SOON_SECONDS && names_a_task(run, part, open)
        }
        _ => false,
    }
}

/// Whether the failure names an open task of the test's part or of an earlier one.
fn names_a_task(run: &Run, part: &Part, open: &[String]) -> bool {
    let cause = run.failure_cause();
    // A solution without 2C reaches no `todo!`, but saves nothing.
    let saves_nothing = cause.is(CauseId::SavedBeforeReply) || cause.is(CauseId::Persistence);
    let persistence = edition().course.part(&PartKey::PERSISTENCE).map(|part| part.name.as_str());
    let missing = if saves_nothing { persistence } else { cause.value("part") };
    let named = |open: &String| missing == Some(open);
    let until = open.iter().position(|open| open == part.in_course());
    open.iter().take(until.map_or(0, |last| last + 1)).any(named)
}

#[cfg(test)]
mod tests;
