//! The watchdog finds a simulated thread that no longer reaches scheduling points.
//!
//! The watchdog counts the thread's CPU time, so that a slow machine does not look like an endless
//! loop. For a thread that is blocked, and on systems that do not report CPU time, it counts its
//! own checks. Time during which the process was stopped never counts.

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

/// The least that a check counts, so that a loop which mostly sleeps ends too.
const MIN_TIME_PER_CHECK: Duration = Duration::from_millis(25);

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
        let is_stuck = |world: &WorldMonitor| world.check_if_stuck(limit(world), world.cpu_time());
        let late = MONITORS.lock().iter().find(|world| is_stuck(world)).cloned();
        if let Some(world) = late {
            let limit = limit(&world);
            report_and_abort(probe_stuck_world(world, limit));
        }
    }
}

/// How long a world has gone without a heartbeat.
#[derive(Debug, Default)]
pub(super) struct Silence {
    length: Duration,
    /// The CPU time of the running thread at the last check.
    cpu_time: Option<Duration>,
}

impl WorldMonitor {
    fn cpu_time(&self) -> Option<Duration> {
        super::os_thread::cpu_time(self.os_thread.load(Ordering::Relaxed))
    }

    /// Has the heartbeat not changed for this long? `cpu_time` is that of the running thread.
    pub(super) fn check_if_stuck(&self, limit: Duration, cpu_time: Option<Duration>) -> bool {
        let mut silence = self.silence.lock();
        let before = std::mem::replace(&mut silence.cpu_time, cpu_time);
        // Relaxed throughout: seeing a heartbeat one check late does no harm.
        let heartbeat = self.heartbeat.load(Ordering::Relaxed);
        if self.last_seen_heartbeat.swap(heartbeat, Ordering::Relaxed) != heartbeat
            || self.is_idle.load(Ordering::Relaxed)
        {
            silence.length = Duration::ZERO;
            return false;
        }
        let computed = cpu_time.zip(before).map(|(now, before)| now.saturating_sub(before));
        silence.length += match computed {
            None | Some(Duration::ZERO) => CHECK_INTERVAL,
            Some(computed) => computed.clamp(MIN_TIME_PER_CHECK, CHECK_INTERVAL),
        };
        silence.length >= limit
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
