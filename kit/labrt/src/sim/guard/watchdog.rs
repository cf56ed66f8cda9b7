//! The watchdog finds a simulated thread that no longer reaches scheduling points.
//!
//! The watchdog measures time by counting its own checks, not by the clock, so time during which
//! the process was stopped (in a debugger, or because the machine was asleep) does not count.

use std::env;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread;
use std::time::Duration;

use parking_lot::Mutex;

use super::WorldMonitor;
#[cfg(target_os = "linux")]
use super::backtrace_probe::{ProbeResult, probe};
use super::fatal::{self, FatalCause, FatalFailure, report_and_abort};

/// The time between two checks.
const CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// How long a thread may run between two scheduling points, unless `LAB_WATCHDOG` is set. This is a
/// thousand times what correct code takes, even in a debug build on a busy machine.
const DEFAULT_LIMIT: Duration = Duration::from_secs(5);

static MONITORS: Mutex<Vec<Arc<WorldMonitor>>> = Mutex::new(Vec::new());

/// Do the watchdog's threads exist? A copy of a process has lost them.
static IS_STARTED: Mutex<bool> = Mutex::new(false);

/// Starts the watchdog for all worlds in the process.
pub(super) fn start() {
    let mut is_started = IS_STARTED.lock();
    if *is_started {
        return;
    }
    let limit = configured_limit();
    #[cfg(target_os = "linux")]
    super::backtrace_probe::install();
    #[cfg(unix)]
    super::overflow::install();
    fatal::start_reporter();
    *is_started = true;
    let Some(limit) = limit else { return };
    let builder = thread::Builder::new().name("labrt-watchdog".into());
    builder.spawn(move || run_watchdog(limit)).expect("cannot spawn the watchdog's thread");
}

#[cfg(unix)]
pub(super) fn reset_after_fork() {
    *IS_STARTED.lock() = false;
    MONITORS.lock().clear();
}

/// How long a thread may go without a scheduling point; `None` if the watchdog is off, for instance
/// under a debugger.
pub(crate) fn configured_limit() -> Option<Duration> {
    let Ok(asked) = env::var("LAB_WATCHDOG") else { return Some(DEFAULT_LIMIT) };
    let limit = asked.parse().ok().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
    let limit = limit.unwrap_or_else(|| {
        panic!("LAB_WATCHDOG={asked}: expected a number of seconds (0 turns the watchdog off)")
    });
    (limit != Duration::ZERO).then_some(limit)
}

pub(super) fn watch(world: &Arc<WorldMonitor>) {
    let mut monitors = MONITORS.lock();
    if world.os_thread_count.fetch_add(1, Ordering::Relaxed) == 0 {
        monitors.push(world.clone());
    }
}

pub(super) fn unwatch(world: &Arc<WorldMonitor>) {
    let mut monitors = MONITORS.lock();
    if world.os_thread_count.fetch_sub(1, Ordering::Relaxed) == 1 {
        monitors.retain(|other| !Arc::ptr_eq(world, other));
    }
}

fn run_watchdog(limit: Duration) -> ! {
    loop {
        thread::sleep(CHECK_INTERVAL);
        let limit = |world: &WorldMonitor| world.watchdog_limit.unwrap_or(limit);
        let late = MONITORS.lock().iter().find(|world| world.check_if_stuck(limit(world))).cloned();
        if let Some(world) = late {
            let limit = limit(&world);
            report_and_abort(probe_stuck_world(world, limit));
        }
    }
}

impl WorldMonitor {
    /// Has the heartbeat not changed for this long?
    pub(super) fn check_if_stuck(&self, limit: Duration) -> bool {
        // Relaxed throughout: seeing a heartbeat one check late does no harm.
        let heartbeat = self.heartbeat.load(Ordering::Relaxed);
        if self.last_seen_heartbeat.swap(heartbeat, Ordering::Relaxed) != heartbeat
            || self.is_idle.load(Ordering::Relaxed)
        {
            self.checks_without_heartbeat.store(0, Ordering::Relaxed);
            return false;
        }
        let looks = self.checks_without_heartbeat.fetch_add(1, Ordering::Relaxed) + 1;
        CHECK_INTERVAL * looks >= limit
    }
}

fn probe_stuck_world(world: Arc<WorldMonitor>, limit: Duration) -> FatalFailure {
    #[cfg(target_os = "linux")]
    let ProbeResult { info, backtrace } = probe(world.os_thread.load(Ordering::Relaxed));
    // This system has no way to ask the thread itself, so only its number is known.
    #[cfg(not(target_os = "linux"))]
    let (info, backtrace) =
        (crate::thread_info::ThreadInfo::find(world.thread.load(Ordering::Relaxed)), None);
    let what = FatalCause::Runs { seconds: limit.as_secs_f64(), backtrace };
    FatalFailure { world, cause: what, info, backtrace: None }
}
