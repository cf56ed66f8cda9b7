//! The panic hook: a panic in any thread of a world ends its test, before anything unwinds. In a
//! world that goes on after panics it is an ordinary panic.

use std::any::Any;
use std::backtrace::{Backtrace, BacktraceStatus};
use std::io::{self, Write};
use std::panic::PanicHookInfo;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Once};

use super::{Failure, FailureKind, World};
use crate::memory_reserve;
use crate::panic::panic_message;
use crate::runtime::current_sim;
use crate::sim::engine::WorldEndedPanic;
use crate::sim::guard::bypass;
use crate::source::{Owner, from_workspace_root, owner_of};
use crate::thread_info::ThreadInfo;
use crate::wait::file_line;

/// The maximum number of panics to print that happen during another panic's unwinding. Without a
/// limit, a thread that catches one after another could print any number of them.
const MAX_PRINTED_PANICS: usize = 10;

/// Makes a panic in a thread of a world end its test. Other panics go to the previous hook.
pub(crate) fn install_hook() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let previous = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |info| match &ThreadInfo::current().world {
            Some(_) if crate::watch::keeps_panic(info) => {}
            Some(world) if world.goes_on_after_panics() => {
                world.note_panic(info);
                if let Some((processes, server)) = world.process_that_may_panic() {
                    let place = info.location().map(file_line);
                    return processes.on_panic(&server, panic_message(info.payload()), place);
                }
                bypass(
                    || {
                        if world.omits_backtraces() { print_panic(info) } else { previous(info) }
                    },
                );
            }
            Some(world) => world.fail_with_panic(info),
            None => previous(info),
        }));
    });
}

/// A panic that the world has survived so far.
pub(crate) struct NotedPanic {
    failure: Failure,
    /// Resolved only if the panic fails the test, because that takes longer than most runs.
    backtrace: Option<Backtrace>,
}

/// Prints a panic as std's hook does, but without a backtrace.
fn print_panic(info: &PanicHookInfo<'_>) {
    eprintln!("\nthread '{}' {info}", ThreadInfo::current());
}

/// From now on a panic in the current world ends only its thread, as in std: `join` returns it,
/// `std::sync`'s locks are poisoned, and the other threads go on. A panic that ends the world's
/// first thread still fails the test.
///
/// Call it first in the body of a test whose threads may panic. Outside a world it does nothing,
/// because panics always behave like that there.
pub fn keep_going_after_panics() {
    if let Some(world) = &ThreadInfo::current().world {
        world.survives_panics.store(true, Ordering::Relaxed);
    }
}

impl World {
    /// Do the other threads go on after a panic? Not while the world is being shut down.
    pub(crate) fn goes_on_after_panics(&self) -> bool {
        let ends = || self.engine().is_some_and(|engine| engine.is_ending());
        let survives_all = self.survives_panics.load(Ordering::Relaxed);
        (survives_all || self.process_that_may_panic().is_some()) && !ends()
    }

    /// Would std's hook resolve a backtrace for each seed of a `Simulation`?
    fn omits_backtraces(&self) -> bool {
        self.engine().is_some_and(|engine| engine.rules.is_for_any_program())
            && std::env::var_os("RUST_BACKTRACE").is_some_and(|style| style != "0")
    }

    /// Stores what is known about a panic, in case it ends the test's first thread.
    fn note_panic(self: &Arc<World>, info: &PanicHookInfo<'_>) {
        if let Some(sim) = current_sim() {
            sim.mark_unwinding();
        }
        let (message, place) = (panic_message(info.payload()), info.location().map(file_line));
        let thread = ThreadInfo::current();
        let backtrace = backtrace(place.as_deref());
        let failure = Failure::new(FailureKind::Panic, message, Some(&thread), self.elapsed());
        let failure = Failure { place, ..failure };
        *thread.last_panic.lock() = Some(Box::new(NotedPanic { failure, backtrace }));
    }

    fn fail_with_panic(self: &Arc<World>, info: &PanicHookInfo<'_>) {
        let (message, place) = (panic_message(info.payload()), info.location().map(file_line));
        let again = match current_sim() {
            Some(sim) => sim.mark_unwinding(),
            None => self.failure().is_some(),
        };
        if again {
            self.print_nested_panic(&message, place.as_deref().unwrap_or("an unknown place"));
        }
        let is_first = !again && !current_sim().is_some_and(|sim| sim.is_outcome_decided());
        self.fail_here(FailureKind::Panic, message, place);
        if is_first {
            crate::watch::on_fatal_panic();
        }
    }

    /// If a panic happens during another panic's unwinding, the process may abort before the first
    /// one is reported. So both are printed here, although the first may be reported again later.
    fn print_nested_panic(&self, message: &str, at: &str) {
        let (earlier, printed) = {
            let mut end = self.outcome.lock();
            end.printed_panics += 1;
            (end.failure.clone().filter(|_| end.printed_panics == 1), end.printed_panics)
        };
        if printed > MAX_PRINTED_PANICS {
            return;
        }
        let earlier = earlier.map(|earlier| earlier.to_string()).unwrap_or_default();
        let (who, elapsed) = (ThreadInfo::current(), self.elapsed().as_secs_f64());
        // Not `eprintln`, which panics if stderr is closed.
        let _ = writeln!(
            io::stderr(),
            "{earlier}then {who} panicked again while unwinding, after {elapsed:.3} s: {message}, \
             at {at}"
        );
    }
}

/// Called when a thread that was spawned in a world has ended in a panic.
pub(crate) fn report_panic_of_spawned(payload: &(dyn Any + Send)) {
    let goes_on = |world: &Arc<World>| world.goes_on_after_panics();
    if !ThreadInfo::current().world.as_ref().is_some_and(goes_on) {
        report_panic(payload);
    }
}

/// Ends the test because of a panic. The hook has already reported it, unless the world goes on
/// after panics, or the panic bypassed the hook (as `resume_unwind` does).
pub(crate) fn report_panic(payload: &(dyn Any + Send)) {
    // In a world that is ending, this payload unwinds the threads; elsewhere it is an ordinary
    // panic.
    if payload.is::<WorldEndedPanic>() && current_sim().is_some_and(|sim| sim.is_ending()) {
        return;
    }
    let info = ThreadInfo::current();
    let Some(world) = &info.world else { return };
    let message = panic_message(payload);
    match info.last_panic.lock().take().filter(|noted| noted.failure.message == message) {
        Some(noted) => {
            let backtrace = noted.backtrace.map(|backtrace| backtrace.to_string());
            world.fail(Failure { backtrace, ..noted.failure });
        }
        None => world.fail_here(FailureKind::Panic, message, None),
    }
}

/// The backtrace of a panic at `place`. If that line is not the user's, only a backtrace shows the
/// user's line, so it is captured even without `RUST_BACKTRACE`.
pub(super) fn backtrace(place: Option<&str>) -> Option<Backtrace> {
    if memory_reserve::is_released() {
        return None;
    }
    let file = place.and_then(|place| place.rsplit_once(':')).map(|(file, _)| file);
    let is_foreign = file.is_some_and(|file| owner_of(&from_workspace_root(file)) != Owner::User);
    let backtrace = if is_foreign { Backtrace::force_capture() } else { Backtrace::capture() };
    (backtrace.status() == BacktraceStatus::Captured).then_some(backtrace)
}
