//! The engine of a simulated world: its threads, its clock, its timers, and which thread runs next.
//!
//! One thread runs at a time, so nothing else happens between two scheduling points, and "enter the
//! queue, then block" is safe. Every blocking operation is built on three methods:
//!
//! - [`scheduling_point`](Engine::scheduling_point): the running thread does something that others
//!   can see. Another thread may run now.
//! - [`wait`](Engine::wait): the running thread stops until one of some *keys* is woken, or until a
//!   deadline. A key is the address of what is waited for.
//! - [`wake_one`](Engine::wake_one), [`wake_all`](Engine::wake_all): threads that wait for a key
//!   can run again. Another thread may be faster, so a woken thread checks again and may wait
//!   again.
//!
//! A [`WaitToken`] names one wait of one thread. A thread that waits for several things leaves its
//! token with each of them; the first one to wake the thread makes the other tokens stale.
//!
//! Only the world's own threads use its state, so the state needs no lock. (A lock would take a
//! tenth of a seed's time.) The state is never borrowed across a switch. Reports from outside the
//! world use the list of threads, which has a lock.

use std::cell::{RefCell, RefMut};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::time::Duration;

use super::backend::switch;
use super::choices::ChoiceKind;
use super::guard::WorldMonitor;
use super::lateness::LateOccasion;
use super::options::{Backend, Reorder, Schedule};
use super::schedule::Operation;
use super::trace::{ObjectNumber, Op};
use super::world_rules::WorldRules;
use crate::limits::{MAX_COROUTINES, MAX_OS_THREADS};
use crate::output::is_unobserved;
use crate::runtime::is_running_in;
use crate::spin_lock::SpinLock;
use crate::thread_info::{ThreadInfo, ThreadNumber};
use crate::wait::Site;
use crate::world::Options;

mod allocator;
mod decisions;
mod gap_pauses;
mod held_timers;
mod keys;
mod late_threads;
mod points;
mod state;
mod tasks;
mod teardown;

use allocator::AllocatorAtomics;
pub(crate) use keys::{WaitKey, WaitToken, WakeReason};
use state::{EngineState, WorldFault};
pub(crate) use teardown::WorldEndedPanic;

/// A thread's slot in its world. Reused after the thread has ended.
pub(crate) type TaskId = u32;

/// More scheduling points than this without any virtual time passing count as a livelock.
const LIVELOCK_POINTS: u64 = 1_000_000;

/// In any other program, a step takes a microsecond, which is charged after this many steps. So a
/// thread may spin while another one sleeps.
const STEPS_PER_TIME_CHARGE: u64 = 1000;

/// A thread that reads the clock or yields this often without resting is spinning; this takes about
/// half a second of virtual time. (A thread rests when it waits for anything but a lock, unless the
/// wait is over immediately.)
///
/// A solution that waits by blocking or sleeping never reaches this limit. A thread that only
/// polls, for instance while its server is in a minority, would keep a core busy for seconds on
/// real threads, which the guide forbids. A busy thread gets its work from other threads, and rests
/// when it has finished. In these labs, it handles at most a few thousand log entries at a time,
/// and reads the clock as often. Polling for a short time is allowed.
const SPIN_LIMIT: u32 = 50_000;

/// The virtual time that it takes to read the clock or to yield, in nanoseconds: the minimum, and
/// the maximum random extra.
const CLOCK_READ_NANOS: (u64, usize) = (1_000, 19_000);

/// One in this many operations that may return spuriously does so.
const SPURIOUS_ONE_IN: usize = 16;

/// Where control goes next.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SwitchTarget {
    Task(TaskId),
    /// The world has ended, so control returns to the driver.
    Driver,
}

type StateBorrow<'a> = RefMut<'a, EngineState>;

pub(crate) type ThreadBody = Box<dyn FnOnce() + Send>;

pub(crate) struct Engine {
    /// Tags this world's objects.
    pub(crate) id: u32,
    pub(crate) rules: WorldRules,
    pub(super) backend: Backend,
    /// The threads with smaller numbers are not of this world.
    pub(crate) first_thread_number: ThreadNumber,
    /// After so many scheduling points in all, or without any time passing, something is done.
    max_points: (u64, u64),
    allocator_atomics: AllocatorAtomics,
    /// The test has passed, so no failure counts any more.
    has_passed: AtomicBool,
    /// The number of objects numbered so far.
    object_count: AtomicU32,
    /// The number of threads numbered so far.
    thread_count: AtomicU64,
    /// How the network of this world delivers messages.
    pub(crate) reorder: Reorder,
    /// The network is reliable, even if the test has made it unreliable.
    pub(crate) reliable_network: bool,
    /// The maximum number of simulated threads in the process.
    max_threads: usize,
    /// The world has ended, by success or failure: every thread has to unwind.
    is_ending: AtomicBool,
    /// Threads may be late at any point.
    late_at_points: bool,
    /// Threads may be late when they retake a lock that they have just released.
    late_at_relock: AtomicBool,
    /// Threads may pause in their gaps, or could earlier in the run.
    follows_gaps: AtomicBool,
    /// The part of this world that the watchdog sees.
    pub(super) monitor: Arc<WorldMonitor>,
    /// The threads that have not ended, by their slots.
    live_threads: SpinLock<Vec<Option<LiveThread>>>,
    state: WorldLocalCell,
}

/// A thread's number in spawn order, and the thread.
type LiveThread = (u64, Arc<ThreadInfo>);

/// The state of a world, which its threads use in turns.
struct WorldLocalCell(RefCell<EngineState>);

// SAFETY: only OS threads that carry this world look inside: `Engine::state` checks that. They run
// one at a time, and pass their turn on through a lock.
unsafe impl Sync for WorldLocalCell {}

impl Engine {
    pub(crate) fn new(options: &Options, schedule: Schedule, rules: WorldRules) -> Engine {
        static NEXT: AtomicU32 = AtomicU32::new(crate::runtime::FIRST_SIMULATED_WORLD);
        let seed = options.seed;
        let max_threads = match schedule.backend {
            Backend::Coroutines => MAX_COROUTINES,
            Backend::Threads => MAX_OS_THREADS,
        };
        let Schedule { backend, reorder, reliable_network, .. } = schedule;
        let state = EngineState::new(seed, nanos(options.time_limit), schedule, &rules);
        Engine {
            id: NEXT.fetch_add(1, Ordering::Relaxed),
            rules,
            backend,
            first_thread_number: ThreadInfo::next_number(),
            max_points: rules
                .max_steps
                .map_or((u64::MAX, LIVELOCK_POINTS), |all| (all, STEPS_PER_TIME_CHARGE)),
            allocator_atomics: AllocatorAtomics::default(),
            has_passed: AtomicBool::new(false),
            object_count: AtomicU32::new(0),
            thread_count: AtomicU64::new(0),
            reorder,
            reliable_network,
            max_threads,
            is_ending: AtomicBool::new(false),
            late_at_points: state.late_threads.applies_to(LateOccasion::Point),
            late_at_relock: AtomicBool::new(state.late_threads.applies_to(LateOccasion::Relock)),
            follows_gaps: AtomicBool::new(state.experiment.is_some()),
            monitor: Arc::new(WorldMonitor::new(options.name.clone(), seed).with_rules(&rules)),
            live_threads: SpinLock::default(),
            state: WorldLocalCell(RefCell::new(state)),
        }
    }

    #[inline(always)]
    fn state(&self) -> StateBorrow<'_> {
        self.state_cell().borrow_mut()
    }

    #[inline(always)]
    fn state_cell(&self) -> &RefCell<EngineState> {
        assert!(is_running_in(self), "only a world's own threads use its state");
        &self.state.0
    }

    /// Virtual time since the world began. Reading it takes no time, and is not a scheduling point.
    pub(crate) fn elapsed(&self) -> Duration {
        Duration::from_nanos(self.now())
    }

    /// The elapsed virtual time, in nanoseconds.
    #[inline]
    pub(crate) fn now(&self) -> u64 {
        self.monitor.now.load(Ordering::Relaxed)
    }

    /// A number for an object that is new to the world.
    pub(crate) fn next_object_number(&self) -> ObjectNumber {
        self.object_count.fetch_add(1, Ordering::Relaxed) + 1
    }

    /// A number for a thread that is new to the world.
    pub(crate) fn next_thread_id(&self) -> u64 {
        self.thread_count.fetch_add(1, Ordering::Relaxed) + 1
    }

    /// The point in time that is this far from now.
    pub(crate) fn deadline(&self, limit: Duration) -> u64 {
        self.now().saturating_add(nanos(limit))
    }

    /// Lets other runnable threads go first.
    pub(crate) fn yield_now(&self, site: Site) {
        if self.pass_yield(site) || self.maybe_delay_at_point() {
            self.stop_at_world_end();
        }
    }

    /// Returns true if the world is ending.
    fn pass_yield(&self, site: Site) -> bool {
        let operation = Operation::on(Op::Yield, 0);
        let Some(mut state) = self.begin_scheduling_point(operation, site) else { return true };
        let me = state.running;
        let EngineState { scheduler, entries, .. } = &mut *state;
        scheduler.demote(&mut entries[me as usize]);
        !self.charge_clock_cost(state, site) || self.preempt(me, self.state())
    }

    /// Sleeps for the full time, even if the thread is woken earlier.
    pub(crate) fn sleep(&self, duration: Duration, site: Site) {
        self.scheduling_point(Op::Sleep, 0, site);
        let deadline = self.deadline(duration);
        while self.wait(&[], Some(deadline)) != WakeReason::TimedOut {}
    }

    /// Lets another thread run, although the running one could go on. Returns true if the world is
    /// ending.
    fn preempt(&self, me: TaskId, mut state: StateBorrow<'_>) -> bool {
        state.make_runnable(me);
        let next = state.choose_next_task(ChoiceKind::Interrupts);
        if next == me {
            return false;
        }
        state.note_unwinding(me);
        drop(state);
        switch(SwitchTarget::Task(next));
        self.is_ending()
    }

    /// Reads the clock, which takes some time and is a scheduling point.
    pub(crate) fn read_clock(&self, site: Site) -> Duration {
        if !self.is_ending() && !is_unobserved() && !self.charge_clock_cost(self.state(), site) {
            self.stop_at_world_end();
        }
        self.scheduling_point(Op::Clock, 0, site);
        self.elapsed()
    }

    /// Lets a little time pass for the running thread. Returns false if the world ends because of
    /// that.
    fn charge_clock_cost(&self, mut state: StateBorrow<'_>, site: Site) -> bool {
        let (least, spread) = CLOCK_READ_NANOS;
        let later = state.now + least + state.draw_clock_jitter(spread) as u64;
        let in_time = state.advance_clock(later);
        self.monitor.now.store(state.now, Ordering::Relaxed);
        let info = state.tasks[state.running as usize].info.as_ref();
        let verdict = match info.map_or(0, |info| info.count_clock_read()) {
            _ if !in_time => WorldFault::TimeLimit,
            SPIN_LIMIT.. if !self.rules.is_for_any_program() => WorldFault::Spin(site),
            _ => return true,
        };
        drop(state);
        self.fail_with(verdict);
        false
    }

    /// Blocks the running thread until one of the keys or the thread itself is woken, or until the
    /// deadline. Unwinds if the world ends in the meantime.
    #[inline]
    pub(crate) fn wait(&self, keys: &[WaitKey], deadline: Option<u64>) -> WakeReason {
        match self.wait_no_unwind(keys, deadline) {
            WakeReason::Ending => self.unwind_unless_unwinding(deadline.is_some()),
            woken => woken,
        }
    }

    /// Like [`wait`](Engine::wait), but tells the caller if the world ends, for callers that must
    /// clean up before they unwind. If the caller goes on waiting, other threads run and unwind in
    /// the meantime.
    pub(crate) fn wait_no_unwind(&self, keys: &[WaitKey], deadline: Option<u64>) -> WakeReason {
        if self.is_ending() {
            self.yield_to_driver();
            return WakeReason::Ending;
        }
        let mut state = self.state();
        let me = state.running;
        state.block(me, keys, deadline);
        self.run_next(me, state);
        if self.is_ending() {
            return WakeReason::Ending;
        }
        let mut state = self.state();
        let woken = state.tasks[me as usize].wake_reason;
        state.leave_wait_queues(me, keys, woken);
        woken
    }

    /// [`wait`](Engine::wait) or [`wait_no_unwind`](Engine::wait_no_unwind).
    pub(crate) fn wait_as(&self, unwinds: bool, key: WaitKey, deadline: Option<u64>) -> WakeReason {
        if unwinds { self.wait(&[key], deadline) } else { self.wait_no_unwind(&[key], deadline) }
    }

    /// Lets other threads run, for longer and longer, while `condition` holds. Never unwinds.
    pub(crate) fn back_off_while(&self, condition: impl Fn() -> bool) {
        let mut pause = Duration::from_micros(1);
        while condition() && !self.is_ending() {
            self.wait_no_unwind(&[], Some(self.deadline(pause)));
            pause *= 2;
        }
    }

    /// Runs other threads until the running one can go on, or until the world ends.
    #[inline]
    fn run_next(&self, me: TaskId, state: StateBorrow<'_>) {
        let next = self.next_target(state);
        if next != SwitchTarget::Task(me) {
            switch(next);
        }
    }

    /// Where control goes now that the running thread stops.
    #[inline]
    fn next_target(&self, mut state: StateBorrow<'_>) -> SwitchTarget {
        let next = state.next_task();
        self.monitor.now.store(state.now, Ordering::Relaxed);
        drop(state);
        match next {
            Ok(next) => SwitchTarget::Task(next),
            Err(verdict) => {
                self.fail_with(verdict);
                SwitchTarget::Driver
            }
        }
    }

    /// A token for the running thread's next wait. Other threads can use it to end that wait.
    pub(crate) fn next_wait_token(&self) -> WaitToken {
        let state = self.state();
        WaitToken { task: state.running, epoch: state.tasks[state.running as usize].epoch }
    }

    /// Ends this wait, if it is not over yet.
    pub(crate) fn wake(&self, token: WaitToken) -> bool {
        self.state().wake(token, WakeReason::Directly)
    }

    /// Ends the wait of one thread that is waiting for the key.
    #[inline]
    pub(crate) fn wake_one(&self, key: WaitKey) -> Option<WaitToken> {
        self.state().wake_one(key)
    }

    /// Wakes all threads that are waiting for the key, and returns their number.
    #[inline]
    pub(crate) fn wake_all(&self, key: WaitKey) -> usize {
        self.state().wake_all(key)
    }

    /// Is any thread waiting for the key?
    pub(crate) fn has_waiters(&self, key: WaitKey) -> bool {
        self.state().has_waiters(key)
    }

    /// Does an operation that may return spuriously do so this time?
    pub(crate) fn draw_spurious(&self) -> bool {
        !self.is_ending() && self.choose_below(SPURIOUS_ONE_IN) == 1
    }

    /// A number below `count`, chosen by the seed.
    pub(crate) fn choose_below(&self, count: usize) -> usize {
        self.state().choose_below(count)
    }
}

fn nanos(duration: Duration) -> u64 {
    duration.as_nanos().try_into().unwrap_or(u64::MAX)
}
