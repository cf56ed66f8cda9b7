//! Aborts the process after one report, when a simulated world cannot be ended in any other way.
//!
//! The thread that finds the failure, or another one, may be in the middle of anything, even an
//! allocation. So a dedicated thread writes the report. If that takes too long, the thread that
//! found the failure aborts the process.

use std::backtrace::Backtrace;
use std::fmt;
use std::io::{self, Cursor, Write};
use std::process;
use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::Duration;

use super::culprit_frame::{Culprit, culprit_frame};
use super::{WorldMonitor, bypass};
use crate::thread_info::ThreadInfo;
use crate::world::{Failure, FailureKind};

/// The time limit for reporting a failure: finding source lines in a large binary takes a second.
const REPORT_TIME_LIMIT: Duration = Duration::from_secs(5);

/// The failure that ends the process.
pub(super) struct FatalFailure {
    pub(super) world: Arc<WorldMonitor>,
    /// What the thread is doing.
    pub(super) cause: FatalCause,
    pub(super) info: Option<Arc<ThreadInfo>>,
    /// The backtrace, if the thread itself has raised the alarm.
    pub(super) backtrace: Option<Backtrace>,
}

/// This contains no message, because it is created where allocating may block forever.
pub(super) enum FatalCause {
    /// For this many seconds, without reaching a scheduling point. The backtrace is the probe's.
    Runs { seconds: f64, backtrace: Option<String> },
    #[cfg_attr(not(std_guards), expect(dead_code, reason = "std's locks are not intercepted"))]
    Blocks,
}

type Handler = Box<dyn Fn(&Failure) + Send + Sync>;

static HANDLER: OnceLock<Handler> = OnceLock::new();
static FATAL_FAILURE: OnceLock<FatalFailure> = OnceLock::new();

/// Sets the handler that is called when a simulated world has to abort the process, because a
/// thread never reaches a scheduling point or blocks forever in an OS lock. The process aborts when
/// `handler` returns. Called at most once, from a thread outside all worlds. Without a handler, the
/// failure goes to stderr.
///
/// # Panics
/// If a handler is already set.
pub fn on_fatal(handler: impl Fn(&Failure) + Send + Sync + 'static) {
    assert!(HANDLER.set(Box::new(handler)).is_ok(), "on_fatal was called twice");
}

/// Starts the thread that writes the report. Called once.
pub(super) fn start_reporter() {
    let builder = thread::Builder::new().name("labrt-fatal".into());
    let reporter = builder.spawn(|| report(FATAL_FAILURE.wait()));
    reporter.expect("cannot spawn the thread that reports fatal failures");
}

/// Has the failure reported, then aborts the process. If there are several failures, only the first
/// is reported.
pub(super) fn report_and_abort(alarm: FatalFailure) -> ! {
    bypass(|| {
        // A second failure is not freed, because the allocator may be locked.
        if let Err(second) = FATAL_FAILURE.set(alarm) {
            std::mem::forget(second);
        }
        thread::sleep(REPORT_TIME_LIMIT);
        if let Some(FatalFailure { world, cause: what, info, .. }) = FATAL_FAILURE.get() {
            let name = thread_name(info.as_deref());
            write_to_stderr(format_args!(
                "{}, seed {}: thread {name} {what}\n",
                world.test_name, world.seed
            ));
        }
        process::abort()
    })
}

/// Writes `text` to stderr, truncated to a few lines. It neither allocates nor locks, because
/// signal handlers call it, and because other threads may hold any lock forever, even stderr's.
pub(crate) fn write_to_stderr(text: fmt::Arguments<'_>) {
    let mut words = Cursor::new([0; 512]);
    let _ = words.write_fmt(text);
    let words = &words.get_ref()[..words.position() as usize];
    #[cfg(unix)]
    // SAFETY: the buffer has this many bytes.
    unsafe {
        libc::write(libc::STDERR_FILENO, words.as_ptr().cast(), words.len());
    }
    // On this platform, writing takes stderr's lock.
    #[cfg(not(unix))]
    let _ = io::stderr().write_all(words);
}

/// Prints `text`, and aborts the process.
pub(crate) fn abort(text: fmt::Arguments<'_>) -> ! {
    write_to_stderr(text);
    process::abort()
}

fn report(alarm: &FatalFailure) -> ! {
    let failure = alarm.failure();
    #[cfg(unix)]
    crate::simulate::exit_if_stuck_in_own_process(&failure);
    match HANDLER.get() {
        Some(handler) => handler(&failure),
        None => {
            let WorldMonitor { test_name: name, seed, .. } = &*alarm.world;
            // Not `eprintln`, because the test framework would capture the output.
            let _ = writeln!(io::stderr(), "{failure}{name}, seed {seed}: {}", failure.message);
        }
    }
    process::abort()
}

impl FatalFailure {
    fn failure(&self) -> Failure {
        let info = self.info.as_deref();
        let culprit = match &self.cause {
            FatalCause::Runs { backtrace, .. } => backtrace.as_ref().map(culprit_frame),
            FatalCause::Blocks => self.backtrace.as_ref().map(culprit_frame),
        };
        let culprit = culprit.unwrap_or_default();
        let (kind, advice) = match self.cause {
            FatalCause::Runs { .. } => (FailureKind::Stuck, String::new()),
            FatalCause::Blocks => (FailureKind::Misuse, format!("; {}", culprit.advice())),
        };
        let message = format!("thread {} {}{advice}", thread_name(info), self.cause);
        failure(&self.world, kind, message, info, culprit)
    }
}

/// What the thread is doing. Printed after the thread's name.
impl fmt::Display for FatalCause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            FatalCause::Runs { seconds, .. } => {
                write!(f, "has run for {seconds} s without reaching a scheduling point")
            }
            FatalCause::Blocks => f.write_str(
                "blocks in a real lock, channel or wait inside the simulation, which stops all its \
                 threads",
            ),
        }
    }
}

/// A thread's name. Without a `ThreadInfo`, the engine is running, or the thread is unknown.
pub(super) fn thread_name(info: Option<&ThreadInfo>) -> &dyn fmt::Display {
    match info {
        Some(info) => info,
        None => &"(unknown)",
    }
}

/// A failure in the thread `info` of `world`.
pub(super) fn failure(
    world: &WorldMonitor,
    kind: FailureKind,
    message: String,
    info: Option<&ThreadInfo>,
    culprit: Culprit,
) -> Failure {
    let backtrace = (!culprit.backtrace.is_empty()).then_some(culprit.backtrace);
    let elapsed = Duration::from_nanos(world.now.load(Ordering::Relaxed));
    let failure = Failure::new(kind, message, info, elapsed);
    Failure { place: culprit.place, backtrace, ..failure }
}
