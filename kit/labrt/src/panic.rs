//! Catching panics. Mirrors `std::panic`.

use std::any::Any;
use std::panic::UnwindSafe;

use crate::runtime::current_sim;
use crate::thread;

/// Like `std::panic::catch_unwind`.
///
/// Simulated threads share std's panic count. If another thread is paused while it unwinds, a
/// thread that catches a panic with std still counts as panicking. With this function, it does not.
///
/// # Errors
/// The payload of the panic, if `f` panicked.
pub fn catch_unwind<F: FnOnce() -> R + UnwindSafe, R>(f: F) -> thread::Result<R> {
    let panicked_before = thread::panicking();
    let result = std::panic::catch_unwind(f);
    if let (Err(_), Some(sim)) = (&result, current_sim()) {
        sim.on_panic_caught(panicked_before);
    }
    result
}

pub(crate) fn panic_message(payload: &dyn Any) -> String {
    let text = payload.downcast_ref::<&str>().map(ToString::to_string);
    text.or_else(|| payload.downcast_ref::<String>().cloned())
        .unwrap_or_else(|| "(a panic whose payload is not text)".into())
}
