//! The reports of all failures of an invocation. If several tests fail for the same reason, one
//! report names them all. The first failure is the one to fix, so its report gets the screen, and
//! comes last.

use crate::report::color::Colors;
use crate::report::failure::{Failure, Lines};
use crate::report::one_run::observation;
use crate::report::screen::Screen;
use crate::run::results::{Results, TestResults, group_by_cause};
use crate::run::unit_tests::FailedStep;
use crate::select::SelectedTest;
use crate::text::counted;
use course::Run;

/// Besides the first kind of failure, this many kinds get a brief report. The others get one line.
const MAX_BRIEF_REPORTS: usize = 2;

/// The number of rows of a brief report.
const BRIEF_ROWS: usize = 12;

/// A report usually needs up to this many rows.
const MIN_REPORT_ROWS: usize = 19;

type Reported<'r> = (&'r SelectedTest<'r>, &'r Run);

/// Returns the failed runs of these tests, grouped by cause.
fn kinds<'r>(tests: &'r [TestResults<'r>]) -> Vec<Vec<Reported<'r>>> {
    let runs = |test: &'r TestResults<'r>| test.decisive_runs().map(|run| (test.selected(), run));
    group_by_cause(tests.iter().flat_map(runs).filter(|(_, run)| run.is_reported()), |(_, run)| run)
}

/// Returns the failure of these tests that is reported in full.
pub fn first<'r>(tests: &'r [TestResults<'r>]) -> Option<&'r Run> {
    first_with_test(tests).map(|(_, run)| run)
}

pub fn first_with_test<'r>(tests: &'r [TestResults<'r>]) -> Option<Reported<'r>> {
    kinds(tests).first().map(|kind| shown(kind))
}

/// Returns the reports, with the `summary` of the invocation and its `last` lines. The summary
/// follows the reports, unless it would leave the last one too little of the screen.
pub fn reports(
    results: &Results,
    step: Option<&FailedStep>,
    colors: Colors,
    screen: Screen,
    summary: &str,
    last: &str,
) -> String {
    let kinds = kinds(&results.tests);
    let Some((first, others)) = kinds.split_first() else { return summary.to_owned() + last };
    let mut text = String::new();
    for (place, kind) in others.iter().enumerate().rev() {
        let ((selected, run), also) = (shown(kind), other_tests(kind));
        if place < MAX_BRIEF_REPORTS {
            let brief = Screen { height: BRIEF_ROWS, ..screen };
            text += &Failure { selected, run, also: &also, step: None }.screen(colors, brief);
        } else {
            let word = colors.word(run);
            text += &format!("{word}  {}  {}\n", selected.test.name, observation(run));
        }
        if place <= MAX_BRIEF_REPORTS {
            text += "\n";
        }
    }
    let mut end = Lines::new(screen.width);
    if !others.is_empty() {
        let kinds = counted(others.len(), "other kind");
        end.add(
            "above",
            &format!("{kinds} of failure, first in {}", shown(&others[0]).0.test.name),
        );
    }
    let mut end = end.text() + "\n";
    let screen = screen.above(last);
    if screen.above(&end).above(summary).height >= MIN_REPORT_ROWS {
        end += summary;
    } else if !summary.is_empty() {
        text += &format!("{summary}\n");
    }
    let ((selected, run), also) = (shown(first), other_tests(first));
    let failure = Failure { selected, run, also: &also, step };
    text + &failure.screen(colors, screen.above(&end)) + &end + last
}

/// Returns the names of the tests that failed in this way, except the one that is reported.
fn other_tests<'r>(kind: &[Reported<'r>]) -> Vec<&'r str> {
    let mut names: Vec<&str> = kind.iter().map(|(it, _)| it.test.name.as_str()).collect();
    names.dedup();
    names.retain(|name| *name != shown(kind).0.test.name);
    names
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
