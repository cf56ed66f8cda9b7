//! The lock of a [`Mutex`](super::Mutex), without the data.

use std::panic::{Location, RefUnwindSafe};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::lock_api::{self, GuardNoSend};

use crate::runtime::{Sim, WorldBinding};
use crate::sim::engine::{Key, Woken};
use crate::sim::trace::Op;
use crate::thread_info::ThreadInfo;
use crate::time::Instant;
use crate::wait::{LastSite, Lock, Owner, Site, WaitKind, waiting};

/// A lock that knows its holder. It works with all features of `lock_api`'s guards.
///
/// Under simulation one thread runs at a time, so a flag replaces the real lock, whose atomic
/// operations would take much longer.
pub struct RawMutex {
    pub(super) binding: WorldBinding,
    pub(super) owner: Owner,
    /// Under simulation: where the current holder took the lock.
    pub(super) taken: LastSite,
    /// Under simulation: which thread last released the lock, and when, in nanoseconds since the
    /// world began. (Relaxed ordering is enough, because these guard no data.)
    given_back_by: AtomicU64,
    given_back: AtomicU64,
    /// The type name of the data, for reports.
    data: fn() -> &'static str,
    /// Is the lock held by a simulated thread? Only the lock's world uses the flag, and another
    /// world can take over only after that one has ended.
    is_held: AtomicBool,
    /// See [`Mutex::internal`](super::Mutex::internal).
    is_internal: bool,
    pub(super) real: parking_lot::Mutex<()>,
}

// The real lock guards no data.
impl RefUnwindSafe for RawMutex {}

impl RawMutex {
    pub(super) const fn new(data: fn() -> &'static str) -> RawMutex {
        RawMutex {
            binding: WorldBinding::unbound(),
            owner: Owner::none(),
            taken: LastSite::none(),
            given_back_by: AtomicU64::new(0),
            given_back: AtomicU64::new(0),
            data,
            is_held: AtomicBool::new(false),
            is_internal: false,
            real: parking_lot::Mutex::new(()),
        }
    }

    pub(super) const fn internal(data: fn() -> &'static str) -> RawMutex {
        RawMutex { is_internal: true, ..RawMutex::new(data) }
    }

    /// May the calling thread use the lock?
    pub(super) fn is_here(&self) -> bool {
        self.binding.is_here()
    }

    /// Describes the lock in reports about threads that wait for it.
    pub(super) fn wanted(&self) -> Lock {
        Lock::new((self.data)(), &self.owner, None, true)
    }

    #[inline]
    fn try_real(&self) -> bool {
        // `unlock` releases the real lock. If a world ended without releasing the simulated one,
        // the real one takes its place, and stays locked.
        self.real.try_lock().map(std::mem::forget).is_some() && !self.release_simulated()
    }

    #[inline]
    fn try_simulated(&self) -> bool {
        // In a copy of a process, a thread that was not copied may have the real lock.
        let is_free = !self.is_held.load(Ordering::Relaxed) && !self.real.is_locked();
        if is_free {
            self.is_held.store(true, Ordering::Relaxed);
        }
        is_free
    }

    #[inline]
    fn try_in(&self, sim: Option<Sim>) -> bool {
        if sim.is_some() { self.try_simulated() } else { self.try_real() }
    }

    /// Releases the simulated lock. Returns false if no simulated thread held it.
    #[inline]
    fn release_simulated(&self) -> bool {
        let was_held = self.is_held.load(Ordering::Relaxed);
        if was_held {
            self.is_held.store(false, Ordering::Relaxed);
        }
        was_held
    }

    /// Waits for the lock and takes it. Unwinds if the world ends in the meantime.
    #[inline]
    #[track_caller]
    pub(super) fn take(&self, site: Site) {
        match self.binding.enter() {
            None => {
                if !self.try_real() {
                    self.refuse_holder();
                    self.wait(site);
                }
            }
            Some(sim) => {
                if self.is_internal {
                    ThreadInfo::add_internal_locks(1);
                } else {
                    if let Some(at) = self.given_back_here() {
                        sim.relock(at);
                    }
                    sim.scheduling_point(Op::Lock, self.binding.number(), site);
                }
                self.take_simulated(site, |unlocked| sim.wait(unlocked, None));
                self.taken.set(site);
            }
        }
        self.record_acquire(site);
    }

    #[inline]
    pub(super) fn take_simulated(&self, site: Site, wait: impl Fn(&[Key]) -> Woken) {
        while !self.try_simulated() {
            let unlocked = [self.binding.key()];
            waiting(WaitKind::Lock(self.wanted()), None, site, || wait(&unlocked));
        }
    }

    /// Outside a world, panics if the calling thread has the lock already, as std's mutex may.
    #[cold]
    #[track_caller]
    fn refuse_holder(&self) {
        let me = ThreadInfo::current();
        if me.world.is_none() && self.wanted().is_held_by(me.number) {
            panic!("deadlock: {me} waits for a lock that it already holds");
        }
    }

    #[cold]
    fn wait(&self, site: Site) {
        let lock = WaitKind::Lock(self.wanted());
        waiting(lock, None, site, || std::mem::forget(self.real.lock()));
    }

    #[inline]
    fn record_acquire(&self, site: Site) {
        self.owner.set(site);
        if !self.is_internal {
            ThreadInfo::record_last_lock(site);
            self.binding.done(site);
        }
    }

    /// Records that an attempt to lock succeeded. Until then, the lock was not counted.
    #[inline]
    fn record_acquire_after_attempt(&self, sim: Option<Sim>, site: Site) {
        if sim.is_some() {
            ThreadInfo::add_internal_locks(self.is_internal.into());
            self.taken.set(site);
        }
        self.record_acquire(site);
    }

    /// Takes the lock again for a guard that still exists. Does not unwind before it has the lock.
    fn retake(&self, site: Site) {
        let sim = self.binding.enter();
        match sim {
            None if self.try_real() => {}
            None => self.wait(site),
            Some(sim) => {
                sim.scheduling_point_in_drop(Op::Lock, self.binding.number(), site);
                self.take_simulated(site, |unlocked| sim.wait_masked(unlocked, None));
            }
        }
        self.record_acquire_after_attempt(sim, site);
    }

    /// Waits until the lock is free, or until the deadline.
    fn wait_simulated(&self, sim: Sim, deadline: u64) -> bool {
        loop {
            let woken = sim.wait(&[self.binding.key()], Some(deadline));
            let taken = self.try_simulated();
            if taken || woken == Woken::TimedOut {
                return taken;
            }
        }
    }

    /// Wakes a thread that is waiting for the lock, which the running thread has released. Returns
    /// whether there was one.
    #[inline]
    fn on_release(&self, sim: Sim) -> bool {
        // If another thread takes the lock first, the woken thread waits again.
        let woken = sim.wake_one(self.binding.key()).is_some();
        if self.is_internal {
            ThreadInfo::add_internal_locks(-1);
        } else {
            let site = self.taken.get().expect("the thread that releases a lock has taken it");
            self.given_back_by.store(ThreadInfo::current_number(), Ordering::Relaxed);
            self.given_back.store(sim.now(), Ordering::Relaxed);
            sim.scheduling_point_in_drop(Op::Unlock, self.binding.number(), site);
        }
        woken
    }

    /// Releases the simulated lock for a wait on a condvar.
    pub(super) fn release_to_wait(&self) {
        self.release_simulated();
        // Forget the previous holder, because the calling thread has had the lock since.
        self.given_back_by.store(0, Ordering::Relaxed);
    }

    /// When the calling thread released the lock, if no other thread has done so since.
    #[inline]
    fn given_back_here(&self) -> Option<u64> {
        let by = self.given_back_by.load(Ordering::Relaxed);
        (by == ThreadInfo::current_number()).then(|| self.given_back.load(Ordering::Relaxed))
    }

    /// Waits until another thread has the lock, or has had it.
    fn pass_on(&self, sim: Sim) {
        let mut pause = Duration::from_micros(1);
        let is_free = || !self.is_held.load(Ordering::Relaxed) && self.given_back_here().is_some();
        while is_free() && !sim.is_ending() {
            sim.wait_masked(&[], Some(sim.deadline(pause)));
            pause *= 2;
        }
    }
}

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
    /// [`Mutex::lock`](super::Mutex::lock) does not use it.
    #[track_caller]
    fn lock(&self) {
        self.retake(site_of_guard(Location::caller()));
    }

    #[inline]
    #[track_caller]
    fn try_lock(&self) -> bool {
        let site = Location::caller();
        let sim = self.binding.pass(Op::TryLock, site);
        let taken = self.try_in(sim);
        if taken {
            self.record_acquire_after_attempt(sim, site);
        }
        taken
    }

    #[inline]
    unsafe fn unlock(&self) {
        self.owner.clear();
        if !self.release_simulated() {
            // SAFETY: the caller guarantees that the thread has the lock.
            unsafe { self.real.force_unlock() };
        } else if let Some(sim) = self.binding.sim() {
            self.on_release(sim);
        }
    }

    #[track_caller]
    fn is_locked(&self) -> bool {
        self.binding.pass(Op::TryLock, Location::caller());
        self.is_held.load(Ordering::Relaxed) || self.real.is_locked()
    }
}

// SAFETY: as above.
unsafe impl lock_api::RawMutexFair for RawMutex {
    unsafe fn unlock_fair(&self) {
        self.owner.clear();
        if !self.release_simulated() {
            // SAFETY: the caller guarantees that the thread has the lock.
            unsafe { self.real.force_unlock_fair() };
        } else if let Some(sim) = self.binding.sim()
            && self.on_release(sim)
        {
            self.pass_on(sim);
        }
    }

    #[track_caller]
    unsafe fn bump(&self) {
        // SAFETY: the caller guarantees that the thread has the lock.
        unsafe { self.unlock_fair() };
        self.retake(Location::caller());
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
            self.take(site);
            return true;
        }
        let sim = self.binding.pass(Op::Lock, site);
        let wait = || match sim {
            None => self.real.try_lock_for(limit).map(std::mem::forget).is_some(),
            Some(sim) => self.wait_simulated(sim, sim.deadline(limit)),
        };
        let taken =
            self.try_in(sim) || waiting(WaitKind::Lock(self.wanted()), Some(limit), site, wait);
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
