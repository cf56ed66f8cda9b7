//! The reports that the grader passes on to a student. They go into the results instead of onto the
//! screen, and are made after the last verdict.

use crate::report::diagnose::Inquiry;
use crate::report::failure::Failure;
use crate::report::failures;
use crate::run::results::{Results, TestResults};
use crate::run::session::{BuildOutput, Session};
use course::Run;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::slice;
use std::time::{Duration, Instant};

/// A submission may fail every test. After this time, the remaining ones are not examined.
const TIME_TO_EXAMINE: Duration = Duration::from_secs(60);

/// Returns the report of each test that has failed, and the position of the run that it describes.
pub(crate) fn reports(
    session: &Session,
    built: &BuildOutput,
    results: &Results,
) -> Vec<Option<(String, usize)>> {
    let deadline = Instant::now() + TIME_TO_EXAMINE;
    let report = |test: &TestResults| {
        let selected = test.selected();
        let failed = failures::first(slice::from_ref(test)).filter(|run| needs_report(run))?;
        let position = test.runs.iter().position(|run| run == failed)?;
        let mut run = failed.clone();
        if Instant::now() > deadline || session.interrupt.signal().is_some() {
            run.files = None;
        } else if let (_, Some(similar)) =
            (Inquiry { session, built, selected }).report(&mut run, &[])
        {
            run = similar;
        }
        Some((Failure::new(selected, &run).report_for_grade(), position))
    };
    // The points must not depend on whether a failure can be explained.
    let attempt = |test| catch_unwind(AssertUnwindSafe(|| report(test))).ok().flatten();
    results.tests.iter().map(attempt).collect()
}

/// An open task says everything in one line.
fn needs_report(run: &Run) -> bool {
    run.verdict.is_failure() && run.open_task().is_none()
}
