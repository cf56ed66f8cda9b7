//! Reserves memory for the report of a test that has run out of threads or memory.
//!
//! A process that limits its memory, as the harness does, sets the soft limit below the hard one.
//! When a thread or an allocation is refused, the soft limit is raised, so that the report can
//! allocate.
//!
//! Such a report has no backtrace. To look up source lines, std takes a lock and allocates a lot of
//! memory; if an allocation fails there, std's out-of-memory handler waits for the same lock.

use std::sync::atomic::{AtomicBool, Ordering};

/// Relaxed ordering is enough, because it guards no data.
static IS_RELEASED: AtomicBool = AtomicBool::new(false);

/// Has a thread or an allocation been refused?
pub(crate) fn is_released() -> bool {
    IS_RELEASED.load(Ordering::Relaxed)
}

/// Releases the memory reserved for reports, by raising the soft limit on the process's memory
/// (`RLIMIT_DATA`) to the hard one. Call this when an allocation has failed; labrt does so itself
/// when the OS refuses a thread. From then on, panics are reported without a backtrace, because
/// reading debug information takes a lot of memory.
///
/// This allocates nothing and takes no lock.
pub fn release() {
    IS_RELEASED.store(true, Ordering::Relaxed);
    #[cfg(unix)]
    // SAFETY: both calls access only `limit`, which is valid.
    unsafe {
        let mut limit = libc::rlimit { rlim_cur: 0, rlim_max: 0 };
        if libc::getrlimit(libc::RLIMIT_DATA, &mut limit) == 0 {
            limit.rlim_cur = limit.rlim_max;
            libc::setrlimit(libc::RLIMIT_DATA, &limit);
        }
    }
}
