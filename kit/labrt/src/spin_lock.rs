//! A lock for data that is almost never contended.
//!
//! Releasing it is a plain store, so it costs half as much as parking_lot's mutex. A thread that
//! finds it taken yields until it is free, so it must be held only briefly.

use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::lock_api::{self, GuardNoSend, RawMutex};

pub(crate) type SpinLock<T> = lock_api::Mutex<RawSpinLock, T>;

pub(crate) struct RawSpinLock(AtomicBool);

impl RawSpinLock {
    #[cold]
    fn wait(&self) {
        while !self.try_lock() {
            std::thread::yield_now();
        }
    }
}

// SAFETY: only the thread that changes the flag from false to true has the lock, and it sees
// everything that the previous holder wrote before it reset the flag.
unsafe impl RawMutex for RawSpinLock {
    const INIT: RawSpinLock = RawSpinLock(AtomicBool::new(false));
    type GuardMarker = GuardNoSend;

    #[inline]
    fn lock(&self) {
        if !self.try_lock() {
            self.wait();
        }
    }

    #[inline]
    fn try_lock(&self) -> bool {
        !self.0.swap(true, Ordering::Acquire)
    }

    #[inline]
    unsafe fn unlock(&self) {
        self.0.store(false, Ordering::Release);
    }
}

#[cfg(test)]
mod tests {
    use super::SpinLock;

    #[test]
    fn contending_threads_lose_no_update() {
        let count = SpinLock::new(0);
        let add = || {
            for _ in 0..1000 {
                let mut count = count.lock();
                let before = *count;
                std::thread::yield_now();
                *count = before + 1;
            }
        };
        std::thread::scope(|scope| (0..3).for_each(|_| drop(scope.spawn(add))));
        assert_eq!(count.into_inner(), 3000);
    }
}
