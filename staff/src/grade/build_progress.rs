//! Shows that a long build is still running. The compiler's own output stays in the sandbox.

use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

const INTERVAL: Duration = Duration::from_secs(20);

/// Runs `build`. Prints a line when it begins, and another after each interval.
pub fn announced<T>(what: &str, build: impl FnOnce() -> T) -> T {
    eprintln!("  compiling {what}");
    let began = Instant::now();
    thread::scope(|scope| {
        let (_running, ended) = channel::<()>();
        scope.spawn(move || {
            while ended.recv_timeout(INTERVAL) == Err(RecvTimeoutError::Timeout) {
                eprintln!("  still compiling {what}, after {} s", began.elapsed().as_secs());
            }
        });
        build()
    })
}
