//! The reports of all failures of an invocation. If several tests fail for the same reason, one
//! report names them all.

use crate::report::color::Colors;
use crate::report::failure::Failure;
use crate::run::results::{Results, TestResults, group_by_cause};
use crate::select::SelectedTest;
use course::Run;
use std::fmt::Write;

/// At most this many failures are printed in full, each of a different kind.
const PRINTED_IN_FULL: usize = 3;

type Reported<'r> = (&'r SelectedTest<'r>, &'r Run);

/// Returns the failed runs of these tests, grouped by cause.
fn kinds<'r>(tests: &'r [TestResults<'r>]) -> Vec<Vec<Reported<'r>>> {
    let runs = |test: &'r TestResults<'r>| test.decisive_runs().map(|run| (test.selected(), run));
    group_by_cause(tests.iter().flat_map(runs).filter(|(_, run)| run.is_reported()), |(_, run)| run)
}

/// Returns the failure of these tests that is reported first.
pub fn first<'r>(tests: &'r [TestResults<'r>]) -> Option<&'r Run> {
    kinds(tests).first().map(|kind| shown(kind).1)
}

pub fn reports(results: &Results, colors: Colors, width: usize) -> String {
    let kinds = kinds(&results.tests);
    let mut text = String::new();
    for kind in kinds.iter().take(PRINTED_IN_FULL) {
        let (selected, run) = shown(kind);
        let mut also: Vec<&str> = kind.iter().map(|(it, _)| it.test.name.as_str()).collect();
        also.dedup();
        also.retain(|name| *name != selected.test.name);
        let failure = Failure { selected, run, also: &also };
        let _ = writeln!(text, "{}", failure.report(colors, width));
    }
    if kinds.len() > PRINTED_IN_FULL {
        let more = kinds.len() - PRINTED_IN_FULL;
        let _ = writeln!(text, "... and {more} more kinds of failures: see the lines above\n");
    }
    text
}

/// Returns the run to report: one of the first test with kept files, if there is one. Among
/// several, this is the run with the lowest seed.
fn shown<'r>(kind: &[Reported<'r>]) -> Reported<'r> {
    let group = |(test, run): &Reported| (test.test.name.clone(), run.files.is_some());
    let first = group(kind.iter().find(|(_, run)| run.files.is_some()).unwrap_or(&kind[0]));
    let group = kind.iter().filter(|it| group(it) == first);
    let shown = group.min_by_key(|(_, run)| run.simulated.as_ref().map(|_| run.seed));
    *shown.expect("the first one is in the group")
}
