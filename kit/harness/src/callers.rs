//! Adds the student's callers to the long waits that a simulated failure lists. The waiting line
//! alone says little if it is in a helper.

use crate::panics::students_frames;
use labrt::time::Duration;
use labrt::world::{Failure, FailureKind};
use std::backtrace::Backtrace;

/// A row shows at most this many callers.
const MAX_CALLERS: usize = 3;

/// How the test's own row and the line with the callers begin.
const TEST_ROW: &str = "  test ";
const CALLERS: &str = "    called from ";

/// Runs on the stack of the thread that `line` of the failure's table describes.
pub(crate) fn add(failure: &mut Failure, line: &str, waited: Duration) {
    if !failure.threads.contains(line) {
        return;
    }
    let backtrace = Backtrace::force_capture().to_string();
    // A coroutine's backtrace continues with the frames that resumed it.
    let own = backtrace.split("corosensei").next().unwrap_or_default();
    explain(failure, line, waited, students_frames(own));
}

/// `frames` are places and functions, the innermost first.
fn explain(failure: &mut Failure, line: &str, waited: Duration, mut frames: Vec<(String, String)>) {
    // The closure that a thread begins with is in the thread's name or role.
    frames.pop_if(|(_, function)| function.starts_with("a closure"));
    let Some((place, called)) = frames.last() else { return };
    if line.starts_with(TEST_ROW) && failure.kind == FailureKind::TimeLimit {
        let seconds = waited.as_secs_f64();
        failure.message +=
            &format!("\nthe test's call of `{called}` has waited at {place} for {seconds:.1} s");
    }
    let callers = frames.iter().skip(1).take(MAX_CALLERS);
    let callers: Vec<_> =
        callers.map(|(place, function)| format!("{place} ({function})")).collect();
    if !callers.is_empty() {
        let longer = format!("{line}{CALLERS}{}\n", callers.join(", from "));
        failure.threads = with_idle_rows_last(&failure.threads.replacen(line, &longer, 1));
    }
}

/// A thread that waits in its main loop is probably idle. The rows that say more come first.
fn with_idle_rows_last(table: &str) -> String {
    let mut rows: Vec<String> = Vec::new();
    for line in table.split_inclusive('\n') {
        match rows.last_mut() {
            Some(row) if line.starts_with("    ") => *row += line,
            _ => rows.push(line.to_owned()),
        }
    }
    rows.sort_by_key(|row| !row.starts_with(TEST_ROW) && row.lines().count() == 1);
    rows.concat()
}

#[test]
fn a_wait_in_a_helper_gets_its_callers_and_comes_before_idle_threads() {
    let mut failure = Failure {
        kind: FailureKind::TimeLimit,
        message: "too long".into(),
        thread: "test".into(),
        server: None,
        place: None,
        elapsed: Duration::ZERO,
        threads: "  test waits\n  applier waits\n  node waits\n".into(),
        backtrace: None,
    };
    let mut explain = |line, frames: &[(&str, &str)]| {
        let frames = frames.iter().map(|&(at, name)| (at.into(), name.into())).collect();
        explain(&mut failure, line, Duration::from_secs(9), frames);
    };
    explain("  applier waits\n", &[("a.rs:1", "run"), ("a.rs:2", "a closure in new")]);
    explain("  node waits\n", &[("m.rs:1", "ask"), ("n.rs:2", "compact")]);
    explain("  test waits\n", &[("l.rs:3", "start")]);
    let table = "  test waits\n  node waits\n    called from n.rs:2 (compact)\n  applier waits\n";
    assert_eq!(failure.threads, table);
    let message = "too long\nthe test's call of `start` has waited at l.rs:3 for 9.0 s";
    assert_eq!(failure.message, message);
}
