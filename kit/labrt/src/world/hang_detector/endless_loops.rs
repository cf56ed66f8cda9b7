//! Finds threads that are in an endless loop. Only Linux also finds the line.
//!
//! # Why this never accuses a correct solution
//!
//! This module measures a thread's CPU time, not the time on the clock, because a busy machine
//! makes threads late but does not make them compute. During all that time, the thread has begun no
//! labrt operation: it has taken no lock, read no clock, and sent and received nothing. The
//! messages and logs in the labs are small, and the watchdog of simulated threads has the same
//! limit, which is a thousand times what correct code takes. The kit's own long computations are
//! marked as operations, so they do not count.
//!
//! Even so, the test ends only if other threads are waiting for this one, for a lock that it holds
//! or for its end: then a server has stopped, and so has everyone who is waiting for its replies.
//! (The simulation is stricter: it ends a test after five seconds by the clock.) If no thread is
//! waiting, the thread may go on; reports mention it, and so does the end of a passing test.
//!
//! A thread that spins, polling the clock or a condvar, does begin operations, and many of them.
//! Reports mention it in the same way if it has used as much CPU time without resting once, but it
//! does not end the test. Once the time limit has passed, less time is enough: the test has failed,
//! and the line may say why.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use crate::sim::guard::os_thread::cpu_time;
use crate::sim::guard::watchdog_limit;
use crate::thread_info::{ThreadInfo, ThreadNumber};
use crate::wait::count_awaiting;
use crate::world::{Failure, FailureKind, World};

/// If a thread has computed for this long since its last wait, its operations are counted.
const SUSPICIOUS_CPU_TIME: Duration = Duration::from_secs(1);

/// A thread that begins this many operations per second of CPU time is spinning.
const SPINNING_OPERATIONS_PER_SECOND: f64 = 10_000.0;

pub(super) struct EndlessLoopDetector {
    /// How long a thread may compute; `None` if there is no limit.
    limit: Option<Duration>,
    busy: BTreeMap<ThreadNumber, BusySample>,
}

/// What was known about a thread when it was last seen not to rest.
#[derive(Clone, Copy)]
struct BusySample {
    /// How often the thread had rested.
    rest_count: u64,
    /// The number of its labrt operations, once they are counted.
    operations: Option<u64>,
    /// The CPU time that it had used by then.
    cpu_time: Duration,
}

impl Default for EndlessLoopDetector {
    fn default() -> EndlessLoopDetector {
        #[cfg(target_os = "linux")]
        crate::sim::guard::backtrace_probe::install();
        EndlessLoopDetector { limit: watchdog_limit(), busy: BTreeMap::new() }
    }
}

impl EndlessLoopDetector {
    /// Applies lower limits, because the time limit has passed.
    pub(super) fn lower_limit(&mut self) {
        self.limit = self.limit.map(|limit| limit.min(SUSPICIOUS_CPU_TIME / 4));
    }

    pub(super) fn check(&mut self, world: &Arc<World>, threads: &[Arc<ThreadInfo>]) {
        let Some(limit) = self.limit else { return };
        let mut busy = BTreeMap::new();
        for info in threads {
            let Some(now) = BusySample::now(info) else { continue };
            let before = self.busy.get(&info.number).copied();
            let before = before.filter(|before| before.rest_count == now.rest_count).unwrap_or(now);
            let since = now.cpu_time.saturating_sub(before.cpu_time);
            let operations = info.operation_count.load(Ordering::Relaxed);
            match before.operations {
                Some(counted) if since >= limit => {
                    report_busy_thread(world, info, since, operations - counted)
                }
                None if since >= SUSPICIOUS_CPU_TIME => {}
                _ => {
                    busy.insert(info.number, before);
                    continue;
                }
            }
            busy.insert(info.number, BusySample { operations: Some(operations), ..now });
        }
        self.busy = busy;
    }
}

impl BusySample {
    /// `None` if the thread is resting, or has ended.
    fn now(info: &ThreadInfo) -> Option<BusySample> {
        let (rests, computed) = (info.rests_before_running()?, cpu_time(info.os_thread())?);
        Some(BusySample { rest_count: rests, operations: None, cpu_time: computed })
    }
}

/// Reports that a thread is computing endlessly or spinning. Ends the test if the thread is
/// computing and others are waiting for it.
fn report_busy_thread(
    world: &Arc<World>,
    info: &Arc<ThreadInfo>,
    computed: Duration,
    operations: u64,
) {
    let seconds = computed.as_secs_f64();
    let spins = operations as f64 > SPINNING_OPERATIONS_PER_SECOND * seconds;
    if info.endless_loop.get().is_some() || operations > 0 && !spins {
        return;
    }
    let place = place_of(info);
    let at = place.as_ref().map(|place| format!(", in {place}")).unwrap_or_default();
    let without = if spins { "waiting once" } else { "waiting, locking or reading the clock" };
    let what = format!("has computed for {seconds:.1} s without {without}{at}");
    info.endless_loop.get_or_init(|| what.clone());
    let waiting = count_awaiting(world, info);
    if waiting == 0 || spins {
        return;
    }
    let threads = if waiting == 1 { "a thread waits" } else { "threads wait" };
    let message = format!("{info} {what}, and {threads} for it: an endless loop?");
    let failure = Failure::new(FailureKind::Stuck, message, Some(info), world.elapsed());
    world.fail(Failure { place, ..failure });
}

/// The line that a thread is running.
#[cfg(target_os = "linux")]
fn place_of(info: &ThreadInfo) -> Option<String> {
    use crate::sim::guard::{backtrace_probe::probe, culprit_frame};
    use std::backtrace::Backtrace;
    // Makes std read the debug information in this process. Otherwise, the probe's copy would read
    // it again for each thread.
    if !crate::memory_reserve::is_released() {
        drop(Backtrace::force_capture().to_string());
    }
    culprit_frame(&probe(info.os_thread()).backtrace?).place
}

#[cfg(not(target_os = "linux"))]
fn place_of(_: &ThreadInfo) -> Option<String> {
    None
}
