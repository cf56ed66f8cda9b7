//! What a test harness can observe about the habits of threads: where they spend their scheduling
//! points, and where they wait while they hold their server's lock. Observing changes no run.
//!
//! # Which lock is a server's lock
//!
//! Waiting with a lock held is legal if the server keeps answering. A lock may guard only a
//! receiver, a clerk, or the calls to one peer. So a lock counts only from the moment when a test
//! has taken it to ask for the server's state, or when the handler of an RPC has had to wait for
//! it.

use std::panic::Location;
use std::ptr;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};

use crate::output::is_unobserved;
use crate::record::off_the_record;
use crate::sim::guard::bypass;
use crate::thread_info::ThreadInfo;
use crate::wait::{LastSite, Site, WaitKind};

/// The observer sees one in this many scheduling points. It is a prime, so that the samples fall on
/// all lines of a loop.
pub const POINTS_PER_SAMPLE: u64 = 1009;

static OBSERVER: OnceLock<Observer> = OnceLock::new();

/// The functions that observe all worlds of the process. They run on the observed thread, and must
/// neither block nor be scheduling points.
#[derive(Debug, Clone, Copy)]
pub struct Observer {
    /// Gets a sampled scheduling point of a graded test. It may fail the world.
    pub point: fn(&'static Location<'static>),
    /// Gets each wait that begins with a server's lock held.
    pub wait: fn(LockedWait),
    /// Runs at the end of a failed simulation, on the stack of each thread whose long wait the
    /// failure lists. Gets the index of its row in the failure's table.
    pub listed: fn(usize),
}

/// A wait of a thread that holds its server's lock.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct LockedWait {
    /// Where the thread took the lock.
    pub locked_at: &'static Location<'static>,
    /// Where the thread waits.
    pub waits_at: &'static Location<'static>,
    /// What the thread waits for.
    pub kind: LockedWaitKind,
}

/// What a thread waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum LockedWaitKind {
    /// The end of a sleep.
    Sleep,
    /// The reply to a call.
    Call,
    /// The receiver of a channel that was created at this line.
    Send(&'static Location<'static>),
    /// A message from another thread, or the end of another thread.
    Thread,
}

/// Sets the observer of this process, unless it has one.
pub fn install(observer: Observer) {
    let _ = OBSERVER.set(observer);
}

/// The source line of the calling thread's current operation of the kit, such as a call.
#[must_use]
pub fn operation_site() -> Option<&'static Location<'static>> {
    Some(ThreadInfo::try_current()?.wait_slot.lock().operation.as_ref()?.site)
}

pub(crate) fn sample_point(site: Site) {
    OBSERVER.get().inspect(|observer| (observer.point)(site));
}

/// Called when the calling thread is about to unwind, because its simulated world has ended.
pub(crate) fn on_unwind() {
    let Some(info) = ThreadInfo::try_current() else { return };
    if let (Some(observer), Some(world)) = (OBSERVER.get(), &info.world)
        && let Some(row) = world.row_with_long_wait_of(info.id)
    {
        bypass(|| (observer.listed)(row));
    }
}

/// The part of a lock that knows whether it is a server's lock. Relaxed: it guards no data.
pub(crate) struct ServerLock(AtomicBool);

/// The first server's lock that a thread holds. Only the thread itself uses this.
#[derive(Default)]
pub(crate) struct HeldServerLock {
    /// The address of the [`ServerLock`], or 0.
    address: AtomicUsize,
    site: LastSite,
}

impl ServerLock {
    pub(crate) const fn unknown() -> ServerLock {
        ServerLock(AtomicBool::new(false))
    }

    /// Called when the calling thread has to wait for the lock.
    pub(crate) fn on_contention(&self) {
        if ThreadInfo::try_current().is_some_and(|info| info.is_internal) && !is_unobserved() {
            self.0.store(true, Relaxed);
        }
    }

    #[inline]
    pub(crate) fn on_acquire(&self, site: Site) {
        let Some(info) = ThreadInfo::try_current() else { return };
        let held = &info.server_lock;
        if info.is_observer {
            if !is_unobserved() {
                self.0.store(true, Relaxed);
            }
        } else if self.0.load(Relaxed) && held.address.load(Relaxed) == 0 {
            held.address.store(ptr::from_ref(self).addr(), Relaxed);
            held.site.set(site);
        }
    }

    #[inline]
    pub(crate) fn on_release(&self) {
        if self.0.load(Relaxed)
            && let Some(info) = ThreadInfo::try_current()
            && info.server_lock.address.load(Relaxed) == ptr::from_ref(self).addr()
        {
            info.server_lock.address.store(0, Relaxed);
        }
    }
}

/// Called when this thread, which is the calling one, begins to wait.
#[inline]
pub(crate) fn on_wait(info: &ThreadInfo, what: &WaitKind, site: Site) {
    if info.server_lock.address.load(Relaxed) != 0 {
        report_wait(info, what, site);
    }
}

#[cold]
fn report_wait(info: &ThreadInfo, what: &WaitKind, site: Site) {
    // Handlers and tests may take turns to ask an actor, under a lock that the actor never takes.
    let is_servers_own = info.server.is_some() && !info.is_internal && !info.is_test_thread();
    let (kind, waits_at) = match (operation_site(), what) {
        (Some(call), _) => (LockedWaitKind::Call, call),
        (None, WaitKind::Sleep) => (LockedWaitKind::Sleep, site),
        (None, WaitKind::Send(to)) => (LockedWaitKind::Send(to.created_at), site),
        (None, WaitKind::Lock(_) | WaitKind::Condvar(_)) => return,
        (None, _) if is_servers_own => (LockedWaitKind::Thread, site),
        (None, _) => return,
    };
    if let (Some(observer), Some(locked_at)) = (OBSERVER.get(), info.server_lock.site.get()) {
        // Whether a lock is known as a server's depends on contention, which no record has.
        off_the_record(|| (observer.wait)(LockedWait { locked_at, waits_at, kind }));
    }
}
