//! The traits through which `lock_api`'s guards use the lock.
//!
//! A guard that has released its lock temporarily calls a method such as `lock_shared`, and it
//! still exists during an upgrade. These waits therefore never unwind. `RwLock` calls `take`.

use std::panic::Location;
use std::time::Duration;

use parking_lot::lock_api::{self, GuardNoSend};

use super::{Access, RawRwLock, time_to};
use crate::sim::trace::Op;
use crate::time::Instant;

// SAFETY: the real lock provides all guarantees.
unsafe impl lock_api::RawRwLock for RawRwLock {
    const INIT: RawRwLock = RawRwLock::new(|| "_");
    type GuardMarker = GuardNoSend;

    #[track_caller]
    fn lock_shared(&self) {
        self.wait_and_take(Access::Read, None, false);
    }

    #[track_caller]
    fn try_lock_shared(&self) -> bool {
        self.try_take(Access::Read)
    }

    unsafe fn unlock_shared(&self) {
        let taken = self.readers.leave();
        // SAFETY: the caller guarantees that the thread has a read lock.
        unsafe { self.real.unlock_shared() };
        self.is_given_back(taken, false);
    }

    #[track_caller]
    fn lock_exclusive(&self) {
        self.wait_and_take(Access::Write, None, false);
    }

    #[track_caller]
    fn try_lock_exclusive(&self) -> bool {
        self.try_take(Access::Write)
    }

    unsafe fn unlock_exclusive(&self) {
        let taken = self.writer.site.get();
        self.writer.clear();
        // SAFETY: the caller guarantees that the thread has the write lock.
        unsafe { self.real.unlock_exclusive() };
        self.is_given_back(taken, false);
    }

    #[track_caller]
    fn is_locked(&self) -> bool {
        self.is_locked_exclusive() || self.real.is_locked()
    }

    #[track_caller]
    fn is_locked_exclusive(&self) -> bool {
        let sim = self.binding.pass(Op::TryLock, Location::caller());
        let waits = sim.is_some() && self.readers.are_held_off();
        waits || self.real.is_locked_exclusive()
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockFair for RawRwLock {
    unsafe fn unlock_shared_fair(&self) {
        let taken = self.readers.leave();
        // SAFETY: the caller guarantees that the thread has a read lock.
        unsafe { self.real.unlock_shared_fair() };
        self.is_given_back(taken, true);
    }

    unsafe fn unlock_exclusive_fair(&self) {
        let taken = self.writer.site.get();
        self.writer.clear();
        // SAFETY: the caller guarantees that the thread has the write lock.
        unsafe { self.real.unlock_exclusive_fair() };
        self.is_given_back(taken, true);
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockDowngrade for RawRwLock {
    unsafe fn downgrade(&self) {
        let taken = self.writer.site.get();
        self.readers.enter(taken.unwrap_or(Location::caller()));
        self.writer.clear();
        // SAFETY: the caller guarantees that the thread has the write lock.
        unsafe { self.real.downgrade() };
        self.is_given_back(taken, false);
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockTimed for RawRwLock {
    type Duration = Duration;
    type Instant = Instant;

    #[track_caller]
    fn try_lock_shared_for(&self, limit: Duration) -> bool {
        self.take(Access::Read, Some(limit))
    }

    #[track_caller]
    fn try_lock_shared_until(&self, deadline: Instant) -> bool {
        self.take(Access::Read, time_to(deadline))
    }

    #[track_caller]
    fn try_lock_exclusive_for(&self, limit: Duration) -> bool {
        self.take(Access::Write, Some(limit))
    }

    #[track_caller]
    fn try_lock_exclusive_until(&self, deadline: Instant) -> bool {
        self.take(Access::Write, time_to(deadline))
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockRecursive for RawRwLock {
    #[track_caller]
    fn lock_shared_recursive(&self) {
        self.wait_and_take(Access::ReadRecursively, None, false);
    }

    #[track_caller]
    fn try_lock_shared_recursive(&self) -> bool {
        self.try_take(Access::ReadRecursively)
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockRecursiveTimed for RawRwLock {
    #[track_caller]
    fn try_lock_shared_recursive_for(&self, limit: Duration) -> bool {
        self.take(Access::ReadRecursively, Some(limit))
    }

    #[track_caller]
    fn try_lock_shared_recursive_until(&self, deadline: Instant) -> bool {
        self.take(Access::ReadRecursively, time_to(deadline))
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockUpgrade for RawRwLock {
    #[track_caller]
    fn lock_upgradable(&self) {
        self.wait_and_take(Access::ReadUpgradably, None, false);
    }

    #[track_caller]
    fn try_lock_upgradable(&self) -> bool {
        self.try_take(Access::ReadUpgradably)
    }

    unsafe fn unlock_upgradable(&self) {
        let taken = self.readers.leave();
        self.upgrader.clear();
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.real.unlock_upgradable() };
        self.is_given_back(taken, false);
    }

    #[track_caller]
    unsafe fn upgrade(&self) {
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.try_to_upgrade(None) };
    }

    #[track_caller]
    unsafe fn try_upgrade(&self) -> bool {
        let site = Location::caller();
        let is_upgraded = match self.binding.pass(Op::TryLock, site) {
            None => self.try_real(Access::Upgrade),
            Some(_) => self.try_simulated(Access::Upgrade),
        };
        if is_upgraded {
            self.readers.leave();
            self.is_taken(Access::Upgrade, site);
        }
        is_upgraded
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockUpgradeFair for RawRwLock {
    unsafe fn unlock_upgradable_fair(&self) {
        let taken = self.readers.leave();
        self.upgrader.clear();
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.real.unlock_upgradable_fair() };
        self.is_given_back(taken, true);
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockUpgradeDowngrade for RawRwLock {
    unsafe fn downgrade_upgradable(&self) {
        let taken = self.upgrader.site.get();
        self.upgrader.clear();
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.real.downgrade_upgradable() };
        self.is_given_back(taken, false);
    }

    unsafe fn downgrade_to_upgradable(&self) {
        let taken = self.writer.site.get().unwrap_or(Location::caller());
        self.readers.enter(taken);
        self.upgrader.set(taken);
        self.writer.clear();
        // SAFETY: the caller guarantees that the thread has the write lock.
        unsafe { self.real.downgrade_to_upgradable() };
        self.is_given_back(Some(taken), false);
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockUpgradeTimed for RawRwLock {
    #[track_caller]
    fn try_lock_upgradable_for(&self, limit: Duration) -> bool {
        self.take(Access::ReadUpgradably, Some(limit))
    }

    #[track_caller]
    fn try_lock_upgradable_until(&self, deadline: Instant) -> bool {
        self.take(Access::ReadUpgradably, time_to(deadline))
    }

    #[track_caller]
    unsafe fn try_upgrade_for(&self, limit: Duration) -> bool {
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.try_to_upgrade(Some(limit)) }
    }

    #[track_caller]
    unsafe fn try_upgrade_until(&self, deadline: Instant) -> bool {
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.try_to_upgrade(time_to(deadline)) }
    }
}
