//! The traits through which `lock_api`'s guards use the lock.

use std::panic::Location;
use std::sync::atomic::Ordering;
use std::time::Duration;

use parking_lot::lock_api::{self, GuardNoSend};

use super::RawMutex;
use crate::record;
use crate::sim::trace::Op;
use crate::thread_info::ThreadInfo;
use crate::time::Instant;
use crate::wait::{Site, WaitKind, with_recorded_wait};

/// The source line for a guard that takes its lock again. `lock_api` does not pass on the caller's
/// line, so this is the line where the thread last took a lock.
fn site_of_guard(caller: Site) -> Site {
    if caller.file().contains("lock_api") {
        ThreadInfo::current().last_lock.get().unwrap_or(caller)
    } else {
        caller
    }
}

// SAFETY: on the OS, the real lock provides all guarantees. Under simulation, no other thread runs
// between reading and setting the flag.
unsafe impl lock_api::RawMutex for RawMutex {
    const INIT: RawMutex = RawMutex::new(|| "_");
    type GuardMarker = GuardNoSend;

    /// Called by guards that have released their lock temporarily.
    /// [`Mutex::lock`](crate::sync::Mutex::lock) does not use it.
    #[track_caller]
    fn lock(&self) {
        self.reacquire(site_of_guard(Location::caller()));
    }

    #[inline]
    #[track_caller]
    fn try_lock(&self) -> bool {
        let site = Location::caller();
        let sim = self.poll(Op::TryLock, site);
        let taken = match record::replayer() {
            Some(replayer) => replayer.lock(site, &|| self.try_os_lock(), None),
            None => record::locked(self.try_lock_in(sim), site),
        };
        if taken {
            self.record_acquire_after_attempt(sim, site);
        }
        taken
    }

    #[inline]
    unsafe fn unlock(&self) {
        self.server_lock.on_release();
        self.owner.clear();
        if !self.release_simulated() {
            // SAFETY: the caller guarantees that the thread has the lock.
            unsafe { self.os_lock.force_unlock() };
            self.tell_released();
        } else if let Some(sim) = self.binding.sim() {
            self.on_release(sim);
        }
    }

    #[track_caller]
    fn is_locked(&self) -> bool {
        self.poll(Op::TryLock, Location::caller());
        let is_locked = || self.is_held.load(Ordering::Relaxed) || self.os_lock.is_locked();
        record::value(|| is_locked().into()) == 1
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawMutexFair for RawMutex {
    unsafe fn unlock_fair(&self) {
        self.server_lock.on_release();
        self.owner.clear();
        if !self.release_simulated() {
            // SAFETY: the caller guarantees that the thread has the lock.
            unsafe { self.os_lock.force_unlock_fair() };
            self.tell_released();
        } else if let Some(sim) = self.binding.sim()
            && self.on_release(sim)
        {
            // Waits until another thread has the lock, or has had it.
            let is_free = || !self.is_held.load(Ordering::Relaxed);
            sim.back_off_while(|| is_free() && self.own_release_time().is_some());
        }
    }

    #[track_caller]
    unsafe fn bump(&self) {
        // SAFETY: the caller guarantees that the thread has the lock.
        unsafe { self.unlock_fair() };
        self.reacquire(Location::caller());
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawMutexTimed for RawMutex {
    type Duration = Duration;
    type Instant = Instant;

    #[track_caller]
    fn try_lock_for(&self, limit: Duration) -> bool {
        let site = site_of_guard(Location::caller());
        if limit == Duration::MAX {
            self.acquire(site);
            return true;
        }
        let sim = self.poll(Op::Lock, site);
        let wait = || match sim {
            None => self.os_lock.try_lock_for(limit).map(std::mem::forget).is_some(),
            Some(sim) => self.wait_simulated(sim, sim.deadline(limit)),
        };
        let wait = || with_recorded_wait(WaitKind::Lock(self.lock_info()), Some(limit), site, wait);
        let taken = match record::replayer() {
            Some(replayer) => self.replay_wait(replayer, Some(limit), site),
            None => record::locked(self.try_lock_in(sim) || wait(), site),
        };
        if taken {
            self.record_acquire_after_attempt(sim, site);
        }
        taken
    }

    #[track_caller]
    fn try_lock_until(&self, deadline: Instant) -> bool {
        self.try_lock_for(deadline.duration_since(Instant::now()))
    }
}
