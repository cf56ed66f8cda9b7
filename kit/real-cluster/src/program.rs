//! The parts that all programs have in common.

use labrt::channel::{RecvTimeoutError, bounded};
use labrt::thread;
use labrt::time::Duration;
use log::LevelFilter;
use simplelog::{ConfigBuilder, WriteLogger};
use std::fmt::Display;
use std::io;
use std::process::exit;

/// The default time limit for a client's command.
pub const DEFAULT_TIMEOUT: Duration = Duration::from_secs(8);

/// The most bytes of key and value that a clerk accepts in one write.
pub const MAX_WRITE_BYTES: usize = 1 << 20;

/// Returns the result of `work`, or `None` if it takes longer than `limit`. A clerk retries
/// without end and cannot be cancelled, so the work continues in its own thread.
///
/// # Panics
/// If `work` panics.
pub fn run_with_timeout<T: Send + 'static>(
    limit: Duration,
    work: impl FnOnce() -> T + Send + 'static,
) -> Option<T> {
    let (sender, result) = bounded(1);
    thread::spawn(move || drop(sender.send(work())));
    // The clock cannot represent every later time.
    match result.recv_timeout(limit.min(Duration::from_secs(u32::MAX.into()))) {
        Ok(result) => Some(result),
        Err(RecvTimeoutError::Timeout) => None,
        Err(RecvTimeoutError::Disconnected) => panic!("the client's thread panicked"),
    }
}

/// Ends the process with exit code 2, because it cannot do its work.
pub fn exit_with_error(problem: impl Display) -> ! {
    eprintln!("error: {problem}");
    exit(2)
}

/// Lets the process have a connection for each of many clients. On Windows, ends it.
pub fn prepare_system() {
    labos::require_unix("a real cluster").unwrap_or_else(|problem| exit_with_error(problem));
    labos::usage::lift_default_limits();
}

/// Sends the log to standard error line by line, for programs that collect logs.
///
/// # Panics
/// If a logger is already installed.
pub fn log_to_stderr(level: LevelFilter, with_time: bool) {
    let time_level = if with_time { LevelFilter::Error } else { LevelFilter::Off };
    let format = ConfigBuilder::new().set_time_format_rfc3339().set_time_level(time_level).build();
    WriteLogger::init(level, format, io::stderr()).expect("a logger is already installed");
}

/// Ends the process at the first of these signals, with the exit code that `end` returns.
/// A signal that the process ignores stays ignored.
pub fn exit_on_signal(signals: &[i32], end: impl Fn(i32) -> i32 + Send + 'static) {
    labos::signal::watch(signals, move |signal| exit(end(signal)))
        .unwrap_or_else(|error| exit_with_error(format!("cannot wait for signals: {error}")));
}
