//! The lock of an [`RwLock`](super::RwLock), without the data.

use std::panic::Location;
use std::time::Duration;

use parking_lot::lock_api::{
    self, GuardNoSend, RawRwLock as _, RawRwLockRecursive as _, RawRwLockRecursiveTimed as _,
    RawRwLockTimed as _,
};

use crate::runtime::{Sim, WorldBinding};
use crate::sim::engine::Woken;
use crate::sim::trace::Op;
use crate::wait::{Lock, Owner, Readers, Site, WaitKind, waiting};

/// A lock that knows its readers and its writer. It works with all features of `lock_api`'s guards.
pub struct RawRwLock {
    pub(super) binding: WorldBinding,
    writer: Owner,
    readers: Readers,
    /// The type name of the data, for reports.
    data: fn() -> &'static str,
    real: parking_lot::RawRwLock,
}

/// How a thread wants to take the lock.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Access {
    Read,
    /// Reads even if writers are waiting, as long as another thread is reading.
    ReadRecursively,
    Write,
}

/// Longer than any process runs.
const EVER: Duration = Duration::from_secs(100 * 365 * 24 * 3600);

impl RawRwLock {
    pub(super) const fn new(data: fn() -> &'static str) -> RawRwLock {
        RawRwLock {
            binding: WorldBinding::unbound(),
            writer: Owner::none(),
            readers: Readers::none(),
            data,
            real: parking_lot::RawRwLock::INIT,
        }
    }

    /// Waits for the lock and takes it; returns false on timeout. Unwinds if the world ends in the
    /// meantime.
    #[inline]
    #[track_caller]
    pub(super) fn take(&self, access: Access, limit: Option<Duration>) -> bool {
        self.wait_and_take(access, limit, true)
    }

    /// Like [`take`](RawRwLock::take). If `unwinds` is false, it does not unwind before it has the
    /// lock, because a guard for the lock still exists.
    #[inline]
    #[track_caller]
    fn wait_and_take(&self, access: Access, limit: Option<Duration>, unwinds: bool) -> bool {
        let site = Location::caller();
        let taken = match self.binding.enter() {
            None => self.try_real(access) || self.wait(access, limit, site),
            Some(sim) => {
                match unwinds {
                    true => sim.scheduling_point(access.op(), self.binding.number(), site),
                    false => sim.scheduling_point_in_drop(access.op(), self.binding.number(), site),
                }
                self.take_simulated(sim, access, limit, site, unwinds)
            }
        };
        if taken {
            self.is_taken(access, site);
        }
        taken
    }

    /// Takes the lock if it is free, without waiting.
    #[track_caller]
    pub(super) fn try_take(&self, access: Access) -> bool {
        let site = Location::caller();
        let taken = match self.binding.pass(Op::TryLock, site) {
            None => self.try_real(access),
            Some(_) => self.try_simulated(access),
        };
        if taken {
            self.is_taken(access, site);
        }
        taken
    }

    #[inline]
    fn try_real(&self, access: Access) -> bool {
        match access {
            Access::Read => self.real.try_lock_shared(),
            Access::ReadRecursively => self.real.try_lock_shared_recursive(),
            Access::Write => self.real.try_lock_exclusive(),
        }
    }

    #[cold]
    fn wait(&self, access: Access, limit: Option<Duration>, site: Site) -> bool {
        let _holds_off = (access == Access::Write).then(|| self.readers.hold_off(site));
        let time = limit.unwrap_or(EVER);
        waiting(self.wanted(access), limit, site, || match access {
            Access::Read => self.real.try_lock_shared_for(time),
            Access::ReadRecursively => self.real.try_lock_shared_recursive_for(time),
            Access::Write => self.real.try_lock_exclusive_for(time),
        })
    }

    /// One thread runs at a time, so no thread ever waits for the real lock. The real lock
    /// therefore does not know about waiting writers.
    fn try_simulated(&self, access: Access) -> bool {
        let passes = access == Access::ReadRecursively && self.real.is_locked();
        match access {
            Access::Write => self.real.try_lock_exclusive(),
            _ => (passes || !self.readers.are_held_off()) && self.real.try_lock_shared(),
        }
    }

    /// Like parking_lot: a writer waits for other writers, then holds off new readers and waits for
    /// the current ones.
    fn take_simulated(
        &self,
        sim: Sim,
        access: Access,
        limit: Option<Duration>,
        site: Site,
        unwinds: bool,
    ) -> bool {
        let (key, deadline) = ([self.binding.key()], limit.map(|limit| sim.deadline(limit)));
        let mut holds_off = None;
        loop {
            let waits_for_writers = access == Access::Write
                && (self.real.is_locked_exclusive()
                    || holds_off.is_none() && self.readers.are_held_off());
            if !waits_for_writers {
                if self.try_simulated(access) {
                    return true;
                }
                if access == Access::Write {
                    holds_off.get_or_insert_with(|| self.readers.hold_off(site));
                }
            }
            let woken = waiting(self.wanted(access), limit, site, || match unwinds {
                true => sim.wait(&key, deadline),
                false => sim.wait_masked(&key, deadline),
            });
            if woken == Woken::TimedOut {
                let taken = self.try_simulated(access);
                if holds_off.take().is_some() && !taken {
                    // The readers that this writer held off can read now.
                    sim.wake_all(key[0]);
                }
                return taken;
            }
        }
    }

    fn wanted(&self, access: Access) -> WaitKind {
        let writes = access == Access::Write;
        WaitKind::Lock(Lock::new((self.data)(), &self.writer, Some(&self.readers), writes))
    }

    fn is_taken(&self, access: Access, site: Site) {
        match access {
            Access::Write => self.writer.set(site),
            _ => self.readers.enter(site),
        }
        self.binding.done(site);
    }

    /// Under simulation, wakes the waiting threads. Those that cannot take the lock wait again.
    fn is_given_back(&self, taken: Option<Site>) {
        if let Some(sim) = self.binding.sim() {
            sim.wake_all(self.binding.key());
            let site = taken.unwrap_or(Location::caller());
            sim.scheduling_point_in_drop(Op::Unlock, self.binding.number(), site);
        }
    }
}

impl Access {
    fn op(self) -> Op {
        if self == Access::Write { Op::Write } else { Op::Read }
    }
}

// SAFETY: the real lock provides all guarantees. Only guards that have released their lock
// temporarily call the methods that wait here; `RwLock` calls `take` instead.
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
        self.is_given_back(taken);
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
        self.is_given_back(taken);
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
unsafe impl lock_api::RawRwLockDowngrade for RawRwLock {
    unsafe fn downgrade(&self) {
        let taken = self.writer.site.get();
        self.readers.enter(taken.unwrap_or(Location::caller()));
        self.writer.clear();
        // SAFETY: the caller guarantees that the thread has the write lock.
        unsafe { self.real.downgrade() };
        self.is_given_back(taken);
    }
}
