//! Reports long checks on standard error while they run.

use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

/// The time before the first notice. Each later pause is twice as long as the one before.
const FIRST_NOTICE_AFTER: Duration = Duration::from_secs(2);

/// Runs `check` and returns its result. Prints notices about `what` while it runs.
pub fn with_progress_notices<T>(what: &str, check: impl FnOnce() -> T) -> T {
    let (done, is_done) = channel::<()>();
    let began = Instant::now();
    let speak = move || {
        let mut patience = FIRST_NOTICE_AFTER;
        while is_done.recv_timeout(patience) == Err(RecvTimeoutError::Timeout) {
            let seconds = began.elapsed().as_secs();
            eprintln!("still checking {what} after {seconds} s (--seconds N sets a limit)");
            patience *= 2;
        }
    };
    thread::scope(|scope| {
        // If the OS cannot start a thread, the check runs without notices.
        let _ = thread::Builder::new().spawn_scoped(scope, speak);
        let result = check();
        drop(done);
        result
    })
}
