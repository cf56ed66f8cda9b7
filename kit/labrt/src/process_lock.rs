//! A lock for data that all worlds of a process share.
//!
//! A contended lock of `parking_lot` waits in the kernel, and reads the real clock when it is
//! released. In a simulated thread, the guard would report both, and its report needs such locks.

use parking_lot::Mutex;

use crate::sim::guard::bypass;

pub(crate) struct ProcessLock<T>(Mutex<T>);

impl<T> ProcessLock<T> {
    pub(crate) const fn new(data: T) -> ProcessLock<T> {
        ProcessLock(Mutex::new(data))
    }

    /// Runs `look` with the lock held. It must not reach a scheduling point.
    pub(crate) fn with<R>(&self, look: impl FnOnce(&mut T) -> R) -> R {
        bypass(|| look(&mut self.0.lock()))
    }
}
