//! Groups the failures of an invocation by their cause. If several tests fail for the same reason,
//! one diagnosis names them all.

use crate::report::color::Colors;
use crate::report::diagnosis::command_line;
use crate::report::failure::Failure;
use crate::report::language::say;
use crate::report::one_run::observation;
use crate::report::screen::Screen;
use crate::report::text::counted;
use crate::run::reproduce::command_to_reproduce;
use crate::run::results::{TestResults, group_by_cause};
use crate::run::select::SelectedTest;
use course::{Run, sorted};

/// Besides the first kind of failure, this many kinds get a diagnosis. The others get one line.
const MAX_BRIEF_DIAGNOSES: usize = 2;

/// The number of rows of such a diagnosis.
const BRIEF_ROWS: usize = 12;

type Reported<'r, 'c> = (&'r SelectedTest<'c>, &'r Run);

/// Returns the failed runs of these tests, grouped by cause. They are in course order, even if a
/// stress run lists each test once per mode.
fn kinds<'r, 'c>(tests: &'r [TestResults<'c>]) -> Vec<Vec<Reported<'r, 'c>>> {
    let mut in_order = Vec::from_iter(tests);
    sorted::sort_by_key(&mut in_order, |test| tests.iter().position(|it| it.name == test.name));
    let runs = |test: &'r TestResults<'c>| test.decisive_runs().map(|run| (test.selected(), run));
    let reported = in_order.into_iter().flat_map(runs).filter(|(_, run)| run.is_reported());
    group_by_cause(reported, |(_, run)| run)
}

/// Returns the failure of these tests that is reported in full.
pub(crate) fn first<'r>(tests: &'r [TestResults]) -> Option<&'r Run> {
    first_with_test(tests).map(|(_, run)| run)
}

pub(crate) fn first_with_test<'r, 'c>(tests: &'r [TestResults<'c>]) -> Option<Reported<'r, 'c>> {
    kinds(tests).first().map(|kind| shown(kind))
}

/// Returns the other tests that have failed like the first failure.
pub(crate) fn tests_like_first<'r>(tests: &'r [TestResults]) -> Vec<&'r str> {
    kinds(tests).first().map(|kind| other_tests(kind)).unwrap_or_default()
}

/// Describes every kind of failure but the first, from the last one on.
pub(crate) fn others(tests: &[TestResults], colors: Colors, screen: Screen) -> String {
    let mut text = String::new();
    for (place, kind) in kinds(tests).iter().enumerate().skip(1).rev() {
        let (selected, run) = shown(kind);
        if place <= MAX_BRIEF_DIAGNOSES {
            let failure = Failure { selected, run, also: &other_tests(kind), step: None };
            let mut diagnosis = failure.report(screen.width).diagnosis;
            // Commands without arguments will take the first failure.
            let again = diagnosis.again.map(|_| command_to_reproduce(selected, run));
            diagnosis.again = again.filter(|it| screen.rows(&command_line("", it)) == 1);
            diagnosis.next = None;
            text += &failure.screen(&diagnosis, colors, Screen { height: BRIEF_ROWS, ..screen });
        } else {
            let word = colors.word(run);
            text += &format!("{word}  {}  {}\n", selected.test.name, observation(run));
        }
        if place <= MAX_BRIEF_DIAGNOSES + 1 {
            text += "\n";
        }
    }
    text
}

pub(crate) fn note_on_others(tests: &[TestResults]) -> Option<String> {
    let count = kinds(tests).len().checked_sub(1).filter(|count| *count > 0)?;
    let kinds = counted(count, "other kind");
    Some(say!("scroll up for {kinds} of failure", "向上滚动可以看到另外 {count} 类失败"))
}

/// Returns the names of the tests that failed in this way, except the one that is reported.
fn other_tests<'r>(kind: &[Reported<'r, '_>]) -> Vec<&'r str> {
    let mut names: Vec<&str> = kind.iter().map(|(it, _)| it.test.name.as_str()).collect();
    names.dedup();
    names.retain(|name| *name != shown(kind).0.test.name);
    names
}

/// Returns the run to report: one of the first test with kept files, if there is one. Among
/// several, this is the run with the lowest seed.
fn shown<'r, 'c>(kind: &[Reported<'r, 'c>]) -> Reported<'r, 'c> {
    let group = |(test, run): &Reported| (test.test.name.clone(), run.files.is_some());
    let first = group(kind.iter().find(|(_, run)| run.files.is_some()).unwrap_or(&kind[0]));
    let group = kind.iter().filter(|it| group(it) == first);
    let shown = group.min_by_key(|(_, run)| run.simulated.as_ref().map(|_| run.seed));
    *shown.expect("the first one is in the group")
}
