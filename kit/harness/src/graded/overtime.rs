//! Ends a simulated seed that is still running at its time limit on the real clock. It is within
//! its budgets of work, so its steps are slow or the machine is. The runner would kill the process
//! a little later, without a report.

use super::child::RunReporter;
use course::{CauseId, FailedAt, Run, TestRequest};
use labrt::thread;
use labrt::time::Duration;
use std::env;

const TICK: Duration = Duration::from_secs(1);

/// A process may start a seed late, and the runner waits this much longer than the limit at least.
const PROCESS_GRACE: Duration = Duration::from_secs(8);

/// Whether the real clock may end a seed. A person may run it under a debugger for any time. Then
/// no runner waits for a result file, or the watchdog is off.
pub(super) fn applies_to(request: &TestRequest) -> bool {
    request.result.is_some() && env::var_os("LAB_WATCHDOG").is_none_or(|limit| limit != "0")
}

/// Calls `end` when the same seed has been `running` for longer than `limit`. Time is measured in
/// ticks, so that it stands still while the process is suspended.
pub(super) fn watch(
    limit: Duration,
    running: impl Fn() -> Option<u64> + Send + 'static,
    end: impl FnOnce() + Send + 'static,
) {
    let watch = move || {
        let (mut seed, mut of_seed, mut of_process) = (None, Duration::ZERO, Duration::ZERO);
        while of_seed < limit || of_process < limit.saturating_add(PROCESS_GRACE) {
            thread::sleep(TICK);
            let before = std::mem::replace(&mut seed, running());
            of_seed =
                if seed.is_some() && seed == before { of_seed + TICK } else { Duration::ZERO };
            of_process += TICK;
        }
        end();
    };
    // Without this thread, the runner still ends the process.
    let _ = thread::Builder::new().name("overtime").spawn(watch);
}

impl RunReporter {
    /// Prints and returns the record of a seed that is over its time, perhaps after its story.
    pub(super) fn report_overtime(&self, limit: Duration) -> Run {
        let what = format!("the simulation did not end within {} s of real time", limit.as_secs());
        if let Some(held) = self.context.excuse_limit(&what) {
            return self.report_result(&held);
        }
        let (shown_by, your_line) = self.context.describe_work();
        let run = self.aborted(CauseId::TimeLimit, &what, &format!("{what}\n{shown_by}"));
        Run { failed_at: Some(FailedAt { shown_by, your_line, ..FailedAt::default() }), ..run }
    }
}
