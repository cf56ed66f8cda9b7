//! The simulated runtime: threads that run one at a time, in virtual time, from a seed.
//!
//! [`simulate`] here is the fast way, for the labs. For other programs, use
//! [`Simulation`](crate::Simulation).
//!
//! # Which programs are sound here
//!
//! Two things differ from real threads. Coroutines share the real thread-locals of one OS thread,
//! and the end of a world unwinds each thread out of its wait, although `recv`, `lock` and `join`
//! never unwind in std. Safe code stays safe in both cases, because it can neither keep a reference
//! in a thread-local nor rely on a call to return. Only `unsafe` code can. So a program is sound
//! here unless it contains `unsafe` code that
//!
//! - keeps a borrowed value in a real thread-local while its thread waits, as `scoped-tls` does;
//! - relies on a wait not to unwind, as `scoped_threadpool` does; or
//! - relies on a `static` `Once` or `OnceLock` to run once in a process, as `lazy_static` does.
//!
//! A graded test has no such code. The handout's crates forbid `unsafe`, and grading allows no
//! further dependencies. The kit's own scopes and guards finish their waits before they unwind. Its
//! dependencies use the real std, so they wait for labrt only where they call the solution back,
//! and they must expect a panic there anyway. A solution that adds `unsafe` code can harm only the
//! process of its own test.

use std::ops::Range;
use std::panic::{Location, resume_unwind};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use parking_lot::Mutex;

use crate::runtime::{self, current_sim};
use crate::scope_guard::ScopeGuard;
use crate::thread_info::with_thread_locals;
use crate::time::Duration;
use crate::world::{Failure, Options, World};

mod backend;
mod choices;
pub(crate) mod engine;
mod gaps;
pub(crate) mod guard;
#[cfg(unix)]
pub(crate) mod last_steps;
pub(crate) mod lateness;
pub(crate) mod options;
mod schedule;
mod script;
mod stalls;
pub(crate) mod trace;
pub(crate) mod world_rules;

pub use crate::limits::stacks_of_simulated_threads as max_stack_bytes;
#[doc(hidden)]
use backend::{BackendDriver, driver_for};
pub use choices::Choices;
pub(crate) use engine::Engine;
#[doc(hidden)]
pub use gaps::{call_into_server, has_stalled_thread, pause_in_gaps};
pub use guard::on_fatal;
pub use options::{Backend, LateKind, LatenessSettings, Policy, Reorder, Schedule};
pub use script::{Followed, OnDivergence, Replay};
#[doc(hidden)]
pub use stalls::{
    Stall, end_stalls, hold_timers, release_late_threads, release_late_threads_within,
    release_timers, stall_server,
};
use trace::{HARNESS_OBJECT, Op};
use world_rules::{LeftoverThreads, WorldRules};

/// If no thread ends in this many rounds, the remaining threads must be catching the panic that
/// should unwind them.
const MAX_ROUNDS_WITHOUT_EXIT: usize = 1000;

/// Threads that cannot be unwound get this much virtual time to end by themselves, in a hundred
/// pauses.
const SHUTDOWN_PAUSE: Duration = Duration::from_millis(10);

/// How a simulated world ended.
#[derive(Debug)]
pub struct Simulated<T> {
    /// The value that the body returned, or the first failure.
    pub result: Result<T, Failure>,
    /// Virtual time from the beginning of the world to its end.
    pub elapsed: Duration,
    /// The number of scheduling points passed.
    pub points: u64,
    /// The scheduling policy, chosen by the seed or by the user.
    pub policy: Policy,
    /// Which threads were late, chosen by the seed or by the user.
    pub lateness: LateKind,
    /// A hash of all events. Two runs with the same hash behaved identically.
    pub hash: u64,
    /// The choices of the run's schedule, if they were requested and there are at most a million.
    pub choices: Option<Choices>,
    /// How far the run followed the choices that it was given.
    pub followed: Option<Followed>,
    /// The names of the threads that could not be ended, because they catch the panic that should
    /// unwind them.
    pub leaked: Vec<String>,
}

/// Runs `body` as the thread `test` of a new simulated world and waits until the world has ended
/// and its threads have been unwound. This is sound only for [some programs](self).
///
/// # Panics
/// If the OS refuses to start a thread, or if the caller is itself in a simulated world.
pub fn simulate<T: Send + 'static>(
    options: Options,
    schedule: Schedule,
    body: impl FnOnce() -> T + Send + 'static,
) -> Simulated<T> {
    on_new_thread(move || run_world(&World::simulated(options, schedule, WorldRules::GRADED), body))
}

/// Runs worlds on a separate OS thread, which has no thread-locals of the caller, and leaves none
/// behind.
pub(crate) fn on_new_thread<T: Send + 'static>(host: impl FnOnce() -> T + Send + 'static) -> T {
    assert!(current_sim().is_none(), "cannot run a world inside a simulated one");
    let host = std::thread::Builder::new().name("simulation".into()).spawn(host);
    let ended = host.expect("cannot spawn a thread for a simulated world").join();
    ended.unwrap_or_else(|payload| resume_unwind(payload))
}

/// Runs a world from the calling OS thread, until it has ended.
pub(crate) fn run_world<T: Send + 'static>(
    world: &Arc<World>,
    body: impl FnOnce() -> T + Send + 'static,
) -> Simulated<T> {
    let engine = world.engine().expect("the world is simulated");
    // This must happen before the calling thread asks std for randomness.
    let entered = guard::enter(engine.monitor.clone());
    let value = Arc::new(Mutex::new(None));
    let test = {
        let (engine, value) = (engine.clone(), value.clone());
        move || {
            let result = with_thread_locals(body);
            // An unused value is dropped here, because it may belong to this world.
            if !engine.fail_on_pending_misuse() && !engine.is_ending() {
                *value.lock() = Some(result);
                if engine.rules.leftovers == LeftoverThreads::Stay {
                    let_others_end(&engine);
                }
                engine.end();
            }
        }
    };
    runtime::enter_world(engine);
    engine.find_atomics_of_allocator();
    engine
        .spawn(Arc::new(world.first_thread()), Box::new(test))
        .expect("a new world has room for its first thread");
    runtime::with_live_worlds(|worlds| worlds.insert(engine.id, engine.clone()));
    let mut backend = driver_for(engine.clone());
    backend.drive(engine.choose_first_task());
    let (choices, followed) = engine.take_script();
    let leaked = unwind_remaining_threads(engine, &mut *backend);
    drop(backend);
    let ((points, policy, lateness, hash), threads) =
        (engine.take_statistics(), engine.take_threads());
    runtime::leave_world();
    runtime::with_live_worlds(|worlds| worlds.remove(&engine.id));
    engine.monitor.is_idle.store(true, Ordering::Relaxed);
    drop(entered);
    // The context may refer to threads, and so to the world itself.
    let context = world.context.lock().take();
    drop(context);
    if engine.rules.leftovers == LeftoverThreads::Unwind {
        drop(threads);
    } else {
        // The destructors of a thread that never began would run outside its world.
        std::mem::forget(threads);
    }
    let result = match (world.failure(), value.lock().take()) {
        (Some(failure), _) => Err(failure),
        (None, Some(value)) => Ok(value),
        (None, None) => unreachable!("a world ends with a value or with a failure"),
    };
    let elapsed = engine.elapsed();
    Simulated { result, elapsed, points, policy, lateness, hash, choices, followed, leaked }
}

/// Lets the other threads go on for a moment after the test has passed. Most of them end, because
/// the test has dropped its channels, and so they release their locks and their memory.
fn let_others_end(engine: &Engine) {
    engine.mark_passed();
    let site = Location::caller();
    for _ in 0..100 {
        if engine.live_tasks().len() == 1 {
            return;
        }
        engine.sleep(SHUTDOWN_PAUSE, site);
    }
    // A thread that can run may be about to release a lock.
    for _ in (0..1000).take_while(|_| engine.can_others_run()) {
        engine.sleep(Duration::from_nanos(1), site);
    }
}

/// Unwinds the remaining threads that the rules allow, and returns those that will not end. A
/// thread whose destructors wait for other threads is resumed after those have had their turn.
fn unwind_remaining_threads(engine: &Engine, backend: &mut dyn BackendDriver) -> Vec<String> {
    let mut alive = engine.threads_that_unwind();
    let mut idle_rounds = 0;
    loop {
        if alive.is_empty() || idle_rounds == MAX_ROUNDS_WITHOUT_EXIT {
            return engine.thread_infos().iter().map(ToString::to_string).collect();
        }
        for task in &alive {
            engine.set_running(*task);
            backend.drive(*task);
        }
        let before = alive.len();
        alive = engine.threads_that_unwind();
        idle_rounds = if alive.len() < before { 0 } else { idle_rounds + 1 };
    }
}

/// A scheduling point at an operation of a test harness whose locks are internal, such as a call or
/// a save. This does nothing on the OS.
#[doc(hidden)]
#[inline]
#[track_caller]
pub fn scheduling_point() {
    if let Some(sim) = current_sim() {
        sim.scheduling_point(Op::Harness, HARNESS_OBJECT, Location::caller());
    }
}

/// The [`scheduling_point`] before a save, at which a gap may end.
#[doc(hidden)]
#[track_caller]
pub fn point_before_save() {
    if let Some(sim) = current_sim() {
        sim.maybe_pause_before_save(Location::caller());
    }
    scheduling_point();
}

/// Runs a long computation of the test harness, which the watchdog must not take for an endless
/// loop. `body` must call no code under test.
#[doc(hidden)]
pub fn unwatched<T>(body: impl FnOnce() -> T) -> T {
    let set_idle = |is_idle| {
        if let Some(sim) = current_sim() {
            sim.monitor.is_idle.store(is_idle, Ordering::Relaxed);
        }
    };
    set_idle(true);
    let _watch_again = ScopeGuard(|| set_idle(false));
    body()
}

/// How the network in the calling thread's world should deliver messages. Always [`Reorder::Off`]
/// on the OS.
#[must_use]
pub fn reorder() -> Reorder {
    current_sim().map_or(Reorder::Off, |sim| sim.reorder)
}

/// Whether the network in the calling thread's world should be reliable, even if the test has made
/// it unreliable. Connections that the test has cut stay cut.
#[must_use]
pub fn reliable_network() -> bool {
    current_sim().is_some_and(|sim| sim.reliable_network)
}

/// Whether a wait that std lets end spuriously should do so this time. Always false on the OS.
#[must_use]
pub fn wakes_spuriously() -> bool {
    current_sim().is_some_and(|sim| sim.draw_spurious())
}

/// From now on, whenever a server's thread retakes a lock that it has just released, the thread is
/// late by a time from this range. Use this to test what can happen between two steps that belong
/// together. `None` lets the seed decide again. This has no effect on the OS, or if lateness is
/// turned off ([`LateKind::Off`]).
pub fn set_late_relocks(lateness: Option<Range<Duration>>) {
    if let Some(sim) = current_sim() {
        sim.set_late_relocks(lateness);
    }
}
