//! Ends a simulated seed that has used up its CPU time. It is within its budgets of work, so its
//! steps are slow. The runner would kill the process later, without a report.

use super::child::RunReporter;
use course::{CauseId, FailedAt, MAX_SLOWDOWN, Run, TestRequest};
use labos::usage::cpu_time;
use labrt::thread;
use labrt::time::Duration;
use std::env;

const TICK: Duration = Duration::from_secs(1);

/// A user may set a short limit for the virtual time, which takes longer than that to simulate.
const GRACE: Duration = Duration::from_secs(8);

/// Whether this limit may end a seed. A person may run it under a debugger for any time. Then
/// no runner waits for a result file, or the watchdog is off.
pub(super) fn applies_to(request: &TestRequest) -> bool {
    request.result.is_some() && env::var_os("LAB_WATCHDOG").is_none_or(|limit| limit != "0")
}

/// Calls `end` when the same seed has been `running` for `limit`.
pub(super) fn watch(
    limit: Duration,
    running: impl Fn() -> Option<u64> + Send + 'static,
    end: impl FnOnce() + Send + 'static,
) {
    let watch = move || {
        let mut seed = None;
        let mut used = Duration::ZERO;
        while used < limit.saturating_add(GRACE) {
            let began = cpu_time();
            thread::sleep(TICK);
            let before = std::mem::replace(&mut seed, running());
            let is_same = seed.is_some() && seed == before;
            used = if is_same { used + charge(began, cpu_time()) } else { Duration::ZERO };
        }
        end();
    };
    // Without this thread, the runner still ends the process.
    let _ = thread::Builder::new().name("overtime").spawn(watch);
}

/// How much a tick counts, given the CPU time before and after it.
fn charge(before: Option<Duration>, after: Option<Duration>) -> Duration {
    let computed = after.zip(before).map(|(after, before)| after.saturating_sub(before));
    computed.unwrap_or(TICK).clamp(TICK / MAX_SLOWDOWN, TICK)
}

impl RunReporter {
    /// Prints and returns the record of a seed that is over its time, perhaps after its story.
    pub(super) fn report_overtime(&self, limit: Duration) -> Run {
        let what = format!("the simulation did not end within {} s of CPU time", limit.as_secs());
        if let Some(held) = self.context.excuse_limit(&what) {
            return self.report_result(&held);
        }
        let (shown_by, your_line) = self.context.describe_work();
        let run = self.aborted(CauseId::TimeLimit, &what, &format!("{what}\n{shown_by}"));
        Run { failed_at: Some(FailedAt { shown_by, your_line, ..FailedAt::default() }), ..run }
    }
}

#[test]
fn a_busy_machine_stretches_the_limit_and_a_blocked_run_still_reaches_it() {
    let after = |millis| charge(Some(Duration::ZERO), Some(Duration::from_millis(millis)));
    assert_eq!([0, 250, 2000].map(after), [100, 250, 1000].map(Duration::from_millis));
    assert_eq!(charge(None, None), TICK);
}
