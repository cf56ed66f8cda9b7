//! Names the thread whose stack has overflowed.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub(super) use unix::{install, own_guard_page};
#[cfg(windows)]
pub(super) use windows::{install, own_guard_page};

use super::WorldMonitor;
use super::fatal::write_to_stderr;
use crate::limits::{STACK_BYTES, stack_size};
use crate::thread_info::ThreadInfo;

/// The words of std's own message. The runner recognizes a stack overflow by them.
const STD_OVERFLOW_MESSAGE: &str = "has overflowed its stack";

/// Prints that the calling thread's stack has overflowed. Returns `false` for an unknown thread.
fn report() -> bool {
    match (ThreadInfo::try_current(), WorldMonitor::current()) {
        (Some(info), Some(world)) => write_to_stderr(format_args!(
            "simulated thread {info} {STD_OVERFLOW_MESSAGE} of {} KiB (seed {}): does a function \
             call itself endlessly?\n",
            STACK_BYTES.max(info.stack_size) / 1024,
            world.seed
        )),
        (Some(info), None) => write_to_stderr(format_args!(
            "thread {info} {STD_OVERFLOW_MESSAGE} of {} KiB: does a function call itself \
             endlessly? (RUST_MIN_STACK=1048576 would make it 1024 KiB)\n",
            stack_size().max(info.stack_size) / 1024,
        )),
        _ => return false,
    }
    true
}

#[cfg(all(test, target_os = "linux"))]
mod tests;
