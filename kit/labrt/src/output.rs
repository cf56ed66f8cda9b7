//! What a test harness needs to collect the lines that the code under test prints and logs.

use std::fmt;
use std::sync::OnceLock;
use std::sync::atomic::Ordering;

use crate::scope_guard::ScopeGuard;
use crate::thread_info::ThreadInfo;

static LISTENER: OnceLock<fn(&str)> = OnceLock::new();

/// From now on, `listener` gets a copy of each text that a thread of a world prints with the macros
/// of the lab's `std`. It runs on the printing thread. A process has only one listener.
pub fn listen(listener: fn(&str)) {
    LISTENER.get_or_init(|| listener);
}

/// Prints the text with `write`, and passes it to the listener.
pub fn print(text: fmt::Arguments<'_>, write: fn(fmt::Arguments<'_>)) {
    let is_in_world = || ThreadInfo::try_current().is_some_and(|info| info.world.is_some());
    let Some(listener) = LISTENER.get().filter(|_| is_in_world()) else { return write(text) };
    // Formatting may wait for a lock, so it must be over before std locks the stream.
    let text = text.to_string();
    listener(&text);
    write(format_args!("{text}"));
}

/// Formats a text that only some runs of a seed format, without changing a simulated run. Taking a
/// free lock, using an atomic and reading the clock are not scheduling points here, and take no
/// time. If the thread has to wait, the run changes, and its operations count again.
#[must_use]
pub fn format_unobserved(text: fmt::Arguments<'_>) -> String {
    let info = ThreadInfo::current();
    let before = info.is_unobserved.swap(true, Ordering::Relaxed);
    let _restores = ScopeGuard(|| {
        info.is_unobserved.fetch_and(before, Ordering::Relaxed);
    });
    text.to_string()
}

/// Is the calling thread in [`format_unobserved`]?
#[inline(always)]
pub(crate) fn is_unobserved() -> bool {
    ThreadInfo::try_current().is_some_and(|info| info.is_unobserved.load(Ordering::Relaxed))
}

/// Called before the calling thread lets others run. Its operations count from now on.
#[inline]
pub(crate) fn observe() {
    if let Some(info) = ThreadInfo::try_current() {
        info.is_unobserved.store(false, Ordering::Relaxed);
    }
}
