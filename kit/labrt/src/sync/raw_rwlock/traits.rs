//! The traits through which `lock_api`'s guards use the lock.
//!
//! A guard that has released its lock temporarily calls a method such as `lock_shared`, and it
//! still exists during an upgrade. These waits therefore never unwind. `RwLock` calls `acquire`.

use std::panic::Location;
use std::time::Duration;

use parking_lot::lock_api::{self, GuardNoSend};

use super::{Access, RawRwLock, time_until};
use crate::record;
use crate::sim::trace::Op;
use crate::time::Instant;

// SAFETY: the real lock provides all guarantees.
unsafe impl lock_api::RawRwLock for RawRwLock {
    const INIT: RawRwLock = RawRwLock::new(|| "_");
    type GuardMarker = GuardNoSend;

    #[track_caller]
    fn lock_shared(&self) {
        self.wait_and_acquire(Access::Read, None, false);
    }

    #[track_caller]
    fn try_lock_shared(&self) -> bool {
        self.try_acquire(Access::Read)
    }

    unsafe fn unlock_shared(&self) {
        let taken = self.readers.remove_reader();
        // SAFETY: the caller guarantees that the thread has a read lock.
        unsafe { self.os_lock.unlock_shared() };
        self.on_release(taken, false);
    }

    #[track_caller]
    fn lock_exclusive(&self) {
        self.wait_and_acquire(Access::Write, None, false);
    }

    #[track_caller]
    fn try_lock_exclusive(&self) -> bool {
        self.try_acquire(Access::Write)
    }

    unsafe fn unlock_exclusive(&self) {
        let taken = self.writer.site.get();
        self.writer.clear();
        // SAFETY: the caller guarantees that the thread has the write lock.
        unsafe { self.os_lock.unlock_exclusive() };
        self.on_release(taken, false);
    }

    #[track_caller]
    fn is_locked(&self) -> bool {
        self.is_locked_exclusive() || record::value(|| self.os_lock.is_locked().into()) == 1
    }

    #[track_caller]
    fn is_locked_exclusive(&self) -> bool {
        let sim = self.binding.enter_with_point(Op::TryLock, Location::caller());
        let waits = sim.is_some() && self.readers.has_waiting_writer();
        waits || record::value(|| self.os_lock.is_locked_exclusive().into()) == 1
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockFair for RawRwLock {
    unsafe fn unlock_shared_fair(&self) {
        let taken = self.readers.remove_reader();
        // SAFETY: the caller guarantees that the thread has a read lock.
        unsafe { self.os_lock.unlock_shared_fair() };
        self.on_release(taken, true);
    }

    unsafe fn unlock_exclusive_fair(&self) {
        let taken = self.writer.site.get();
        self.writer.clear();
        // SAFETY: the caller guarantees that the thread has the write lock.
        unsafe { self.os_lock.unlock_exclusive_fair() };
        self.on_release(taken, true);
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockDowngrade for RawRwLock {
    unsafe fn downgrade(&self) {
        let taken = self.writer.site.get();
        self.readers.add_reader(taken.unwrap_or(Location::caller()));
        self.writer.clear();
        // SAFETY: the caller guarantees that the thread has the write lock.
        unsafe { self.os_lock.downgrade() };
        self.on_release(taken, false);
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockTimed for RawRwLock {
    type Duration = Duration;
    type Instant = Instant;

    #[track_caller]
    fn try_lock_shared_for(&self, limit: Duration) -> bool {
        self.acquire(Access::Read, Some(limit))
    }

    #[track_caller]
    fn try_lock_shared_until(&self, deadline: Instant) -> bool {
        self.acquire(Access::Read, time_until(deadline))
    }

    #[track_caller]
    fn try_lock_exclusive_for(&self, limit: Duration) -> bool {
        self.acquire(Access::Write, Some(limit))
    }

    #[track_caller]
    fn try_lock_exclusive_until(&self, deadline: Instant) -> bool {
        self.acquire(Access::Write, time_until(deadline))
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockRecursive for RawRwLock {
    #[track_caller]
    fn lock_shared_recursive(&self) {
        self.wait_and_acquire(Access::ReadRecursively, None, false);
    }

    #[track_caller]
    fn try_lock_shared_recursive(&self) -> bool {
        self.try_acquire(Access::ReadRecursively)
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockRecursiveTimed for RawRwLock {
    #[track_caller]
    fn try_lock_shared_recursive_for(&self, limit: Duration) -> bool {
        self.acquire(Access::ReadRecursively, Some(limit))
    }

    #[track_caller]
    fn try_lock_shared_recursive_until(&self, deadline: Instant) -> bool {
        self.acquire(Access::ReadRecursively, time_until(deadline))
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockUpgrade for RawRwLock {
    #[track_caller]
    fn lock_upgradable(&self) {
        self.wait_and_acquire(Access::ReadUpgradably, None, false);
    }

    #[track_caller]
    fn try_lock_upgradable(&self) -> bool {
        self.try_acquire(Access::ReadUpgradably)
    }

    unsafe fn unlock_upgradable(&self) {
        let taken = self.readers.remove_reader();
        self.upgrader.clear();
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.os_lock.unlock_upgradable() };
        self.on_release(taken, false);
    }

    #[track_caller]
    unsafe fn upgrade(&self) {
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.try_to_upgrade(None) };
    }

    #[track_caller]
    unsafe fn try_upgrade(&self) -> bool {
        let site = Location::caller();
        let is_upgraded = match self.binding.enter_with_point(Op::TryLock, site) {
            None => self.try_on_os(Access::Upgrade, site),
            Some(_) => self.try_simulated(Access::Upgrade),
        };
        if is_upgraded {
            self.readers.remove_reader();
            self.record_acquire(Access::Upgrade, site);
        }
        is_upgraded
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockUpgradeFair for RawRwLock {
    unsafe fn unlock_upgradable_fair(&self) {
        let taken = self.readers.remove_reader();
        self.upgrader.clear();
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.os_lock.unlock_upgradable_fair() };
        self.on_release(taken, true);
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockUpgradeDowngrade for RawRwLock {
    unsafe fn downgrade_upgradable(&self) {
        let taken = self.upgrader.site.get();
        self.upgrader.clear();
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.os_lock.downgrade_upgradable() };
        self.on_release(taken, false);
    }

    unsafe fn downgrade_to_upgradable(&self) {
        let taken = self.writer.site.get().unwrap_or(Location::caller());
        self.readers.add_reader(taken);
        self.upgrader.set(taken);
        self.writer.clear();
        // SAFETY: the caller guarantees that the thread has the write lock.
        unsafe { self.os_lock.downgrade_to_upgradable() };
        self.on_release(Some(taken), false);
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawRwLockUpgradeTimed for RawRwLock {
    #[track_caller]
    fn try_lock_upgradable_for(&self, limit: Duration) -> bool {
        self.acquire(Access::ReadUpgradably, Some(limit))
    }

    #[track_caller]
    fn try_lock_upgradable_until(&self, deadline: Instant) -> bool {
        self.acquire(Access::ReadUpgradably, time_until(deadline))
    }

    #[track_caller]
    unsafe fn try_upgrade_for(&self, limit: Duration) -> bool {
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.try_to_upgrade(Some(limit)) }
    }

    #[track_caller]
    unsafe fn try_upgrade_until(&self, deadline: Instant) -> bool {
        // SAFETY: the caller guarantees that the thread has the upgradable lock.
        unsafe { self.try_to_upgrade(time_until(deadline)) }
    }
}
