//! The checker's verdict as that of a test.

use harness::{CheckFailure, failure};
use linear::{Checked, Verdict, Violation};

/// Puts the result of a check into words. `events` lists the event at which each operation
/// returned, and `unexplained` names the operations that no order explains. If the check ran out of
/// steps, returns a text that says so.
///
/// # Errors
/// If the operations are not linearizable. The error shows the operations that prove it.
pub fn check_verdict(
    checked: &Checked,
    operations: usize,
    events: &[u64],
    unexplained: impl FnOnce(&Violation) -> String,
) -> Result<Option<String>, CheckFailure> {
    match &checked.verdict {
        Verdict::Ok => Ok(None),
        Verdict::Illegal(violation) => {
            // The first line of the violation's own text repeats the sentence below.
            let report = violation.to_string();
            let (_, report) = report.trim_end().split_once('\n').unwrap_or_default();
            let what =
                failure!(Linearizable, "no order explains {}\n{report}", unexplained(violation));
            let shown = violation.witness.iter().chain([&violation.stuck]);
            let evidence = shown.filter_map(|number| events.get(*number)).copied();
            Err(what.with_evidence(evidence))
        }
        Verdict::Unknown => Ok(Some(format!(
            "could not decide whether the {operations} operations are linearizable: {} steps were \
             not enough",
            checked.steps
        ))),
    }
}
