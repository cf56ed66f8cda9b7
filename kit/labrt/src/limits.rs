//! Limits on threads: their stack size and their number.

use std::env;
use std::sync::OnceLock;

/// The stack size of a real or simulated thread, in bytes. Course solutions spawn a thread for each
/// message, and a call to an unreachable peer takes up to 7 s, so thousands of threads are normal.
/// With std's 2 MiB each, they would exceed a test's memory limit, which counts whole stacks,
/// including untouched pages. A solution needs about 20 KiB in a debug build, and a panic's
/// backtrace fits as well.
pub(crate) const STACK_BYTES: usize = 256 * 1024;

/// The maximum number of OS threads in a process. If there are more, threads are most likely
/// leaking. Each thread takes four memory maps (its stack, its signal stack, and a guard page below
/// each), and Linux allows 65,530 of them per process. Beyond that, allocations fail too, so the
/// failure could not be reported.
pub(crate) const MAX_OS_THREADS: usize = 12_000;

/// Like [`MAX_OS_THREADS`], for coroutines. They have no signal stack, so each takes only two
/// memory maps.
pub(crate) const MAX_COROUTINES: usize = 24_000;

/// The memory that an OS thread needs in addition to its stack: its signal stack, 8 to 16 KiB.
const SIGNAL_STACK_BYTES: usize = 16 * 1024;

/// The stack size of a real thread, in bytes: [`STACK_BYTES`], or `RUST_MIN_STACK` if that is
/// larger.
pub(crate) fn stack_size() -> usize {
    static SIZE: OnceLock<usize> = OnceLock::new();
    *SIZE.get_or_init(|| {
        let asked = env::var("RUST_MIN_STACK").ok().and_then(|asked| asked.parse().ok());
        STACK_BYTES.max(asked.unwrap_or(0))
    })
}

/// The maximum number of bytes for the stacks of all real threads: 12,000 stacks of 256 KiB each
/// (or of `RUST_MIN_STACK`, if that is larger). Use this for a memory limit that counts stacks in
/// full, like `RLIMIT_DATA`.
#[must_use]
pub fn stacks_of_os_threads() -> u64 {
    // `RUST_MIN_STACK` may be any number.
    (MAX_OS_THREADS as u64).saturating_mul(stack_size().saturating_add(SIGNAL_STACK_BYTES) as u64)
}

/// Like [`thread::max_stack_bytes`](crate::thread::max_stack_bytes), for 24,000 simulated threads.
#[must_use]
pub fn stacks_of_simulated_threads() -> u64 {
    let os_threads = MAX_OS_THREADS * (BACKEND_THREAD_STACK_BYTES + SIGNAL_STACK_BYTES);
    os_threads.max(MAX_COROUTINES * STACK_BYTES) as u64
}

/// The stack of an OS thread that carries a simulated one: twice that of a coroutine, because
/// debugger calls and the OS's own frames need extra room.
pub(crate) const BACKEND_THREAD_STACK_BYTES: usize = 2 * STACK_BYTES;

/// The runs of all simulations in a process may leave this many real threads behind.
pub(crate) const MAX_LEAKED_THREADS: usize = 10_000;
