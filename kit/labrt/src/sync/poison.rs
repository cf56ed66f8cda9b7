//! Poisoning: the mark that a thread leaves on a lock if it panics while holding it.
//! `parking_lot`'s locks have no such mark.

use std::sync::atomic::{AtomicBool, Ordering};

use super::atomic::scheduling_point;
use crate::sim::trace::Op;
use crate::thread::panicking;
use crate::thread_info::ThreadInfo;

/// Is the calling thread unwinding from a panic after which its world goes on? If the panic ends
/// the test, a half-finished change affects neither the other threads, which unwind too, nor the
/// next world, even if it shares a `static`.
#[inline]
pub(super) fn poisons() -> bool {
    std::thread::panicking() && panicking_among_others()
}

#[cold]
fn panicking_among_others() -> bool {
    let info = ThreadInfo::current();
    panicking() && info.world.as_ref().is_none_or(|world| world.goes_on_after_panics())
}

/// Whether a thread has panicked while holding a lock. The lab's versions of `std::sync`'s locks
/// combine this with the locks here.
#[derive(Default)]
pub struct Poison(AtomicBool);

impl Poison {
    /// Creates a mark that is not set.
    #[must_use]
    pub const fn new() -> Poison {
        Poison(AtomicBool::new(false))
    }

    /// Has a thread panicked so far?
    #[must_use]
    #[track_caller]
    pub fn is_set(&self) -> bool {
        let _ordered = scheduling_point(Op::Load, self);
        self.0.load(Ordering::Relaxed)
    }

    /// Clears the mark.
    #[track_caller]
    pub fn clear(&self) {
        let _ordered = scheduling_point(Op::Atomic, self);
        self.0.store(false, Ordering::Relaxed);
    }

    /// Sets the mark if the calling thread panics before it drops the returned value. Drop that
    /// value before you release the lock.
    #[inline]
    #[must_use]
    pub fn watch(&self) -> PoisonWatch<'_> {
        PoisonWatch { poison: self, panicked_before: poisons() }
    }
}

/// See [`Poison::watch`].
pub struct PoisonWatch<'a> {
    poison: &'a Poison,
    panicked_before: bool,
}

impl PoisonWatch<'_> {
    /// Has a thread panicked while holding this lock, which the calling thread now holds?
    #[inline]
    #[must_use]
    pub fn is_set(&self) -> bool {
        self.poison.0.load(Ordering::Relaxed)
    }
}

impl Drop for PoisonWatch<'_> {
    #[inline]
    fn drop(&mut self) {
        if !self.panicked_before && poisons() {
            self.poison.0.store(true, Ordering::Relaxed);
        }
    }
}
