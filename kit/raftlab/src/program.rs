//! The parts that all programs have in common.

use labrt::channel::{RecvTimeoutError, bounded};
use labrt::thread;
use labrt::time::Duration;
use lexopt::prelude::*;
use signal_hook::iterator::Signals;
use std::process::exit;

/// The default time limit for a client's command.
pub const TIME_LIMIT: Duration = Duration::from_secs(8);

/// The most bytes of key and value that a clerk accepts in one write.
pub const MAX_WRITE_BYTES: usize = 1 << 20;

/// Returns the result of `work`, or `None` if it takes longer than `limit`. A clerk retries
/// without end and cannot be cancelled, so the work continues in its own thread.
///
/// # Panics
/// If `work` panics.
pub fn within<T: Send + 'static>(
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

/// Checks that a clerk accepts this write.
///
/// # Errors
/// If the key and the value are too long.
pub fn check_write(key: &str, value: &str) -> Result<(), String> {
    match key.len() + value.len() {
        0..=MAX_WRITE_BYTES => Ok(()),
        bytes => Err(format!("key and value have {bytes} bytes: the limit is {MAX_WRITE_BYTES}")),
    }
}

/// Handles `--help` and `--version`, which end the process. Returns an error for other arguments.
pub fn unexpected(argument: lexopt::Arg<'_>, program: &str, help: &str) -> lexopt::Error {
    match argument {
        Short('V') | Long("version") => {
            let (major, minor) = (env!("CARGO_PKG_VERSION_MAJOR"), env!("CARGO_PKG_VERSION_MINOR"));
            println!("{program} {major}.{minor}");
        }
        Short('h') | Long("help") => print!("{help}"),
        other => return other.unexpected(),
    }
    exit(0)
}

/// Ends the process, because its command line is wrong.
pub fn refuse(problem: &lexopt::Error, help: &str) -> ! {
    eprintln!("error: {problem}\n\n{help}");
    exit(2)
}

/// Ends the process at the first of these signals, with the exit code that `end` returns.
pub fn end_at(signals: &[i32], end: impl FnOnce(i32) -> i32 + Send + 'static) {
    let mut signals = Signals::new(signals).unwrap_or_else(|error| {
        eprintln!("error: cannot wait for signals: {error}");
        exit(2)
    });
    thread::spawn(move || {
        if let Some(signal) = signals.forever().next() {
            exit(end(signal))
        }
    });
}
