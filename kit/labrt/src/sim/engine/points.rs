//! Scheduling points: what a thread does there, and what happens there once the world has ended.

use std::sync::atomic::Ordering;
use std::thread::panicking;

use super::state::{EngineState, Verdict};
use super::{Borrowed, Engine, Key, STEPS_AT_ONCE};
use crate::sim::guard::{is_misused, take_misuse};
use crate::sim::schedule::Operation;
use crate::sim::trace::{ObjectNumber, Op};
use crate::wait::Site;

impl Engine {
    /// A scheduling point: the running thread has done, or is about to do, something that other
    /// threads can see. Unwinds if the world ends.
    #[inline]
    pub(crate) fn scheduling_point(&self, op: Op, object: ObjectNumber, site: Site) {
        self.pass_or_stop(Operation::on(op, object), site);
    }

    /// A scheduling point at an atomic, which has no number in the world.
    #[inline]
    pub(crate) fn atomic_point(&self, op: Op, atomic: Key, site: Site) {
        if !self.is_of_allocator(atomic) {
            self.pass_or_stop(Operation::on_atomic(op, atomic.0), site);
        }
    }

    /// A scheduling point after an operation, before what the thread does next unseen, such as
    /// dropping an `Arc`. It never unwinds.
    #[inline]
    pub(crate) fn point_after(&self, object: ObjectNumber, site: Site) {
        let operation = Operation::on(Op::Done, object);
        if !self.pass_scheduling_point(operation, site) && self.terms.is_for_any_program() {
            self.passes_late();
        }
    }

    /// Like [`point_after`](Engine::point_after), for an atomic that was changed.
    #[inline]
    pub(crate) fn point_after_atomic(&self, atomic: Key, site: Site) {
        if !self.is_of_allocator(atomic) {
            self.point_after(0, site);
        }
    }

    #[inline]
    fn pass_or_stop(&self, operation: Operation, site: Site) {
        if self.pass_scheduling_point(operation, site) || self.passes_late() {
            self.stop_here();
        }
    }

    /// Like [`scheduling_point`](Engine::scheduling_point), but never unwinds: for destructors.
    #[inline]
    pub(crate) fn scheduling_point_in_drop(&self, op: Op, object: ObjectNumber, site: Site) {
        self.pass_scheduling_point(Operation::on(op, object), site);
    }

    /// Passes a scheduling point, and perhaps switches to another thread. Returns true if the world
    /// is ending.
    #[inline(never)]
    fn pass_scheduling_point(&self, operation: Operation, site: Site) -> bool {
        let Some(mut state) = self.begin_scheduling_point(operation, site) else { return true };
        if state.runnable.is_empty() {
            state.scheduler.none_waits();
            return false;
        }
        let (me, point) = (state.running, state.points);
        // The panic handler formats a panic's message before it calls any hook, and another panic
        // must not happen in the meantime. So no other thread runs now, even if formatting takes a
        // lock.
        if panicking() && state.unwinds(me) {
            return false;
        }
        state.preempts(point) && self.give_way(me, state)
    }

    /// The common beginning of every scheduling point. Returns `None` if the world is ending.
    #[inline(always)]
    pub(super) fn begin_scheduling_point(
        &self,
        operation: Operation,
        site: Site,
    ) -> Option<Borrowed<'_>> {
        if self.is_ending() || is_misused() && self.fails_by_misuse() {
            return None;
        }
        let mut state = self.state();
        self.monitor.heartbeat.store(state.points, Ordering::Relaxed);
        state.pass(operation, site);
        let (in_all, at_once) = self.max_points;
        if state.points > in_all || state.points_without_progress > at_once {
            return self.has_many_points(state, site);
        }
        Some(state)
    }

    /// Lets time pass after many scheduling points, or ends the world.
    #[cold]
    fn has_many_points<'e>(&self, mut state: Borrowed<'e>, site: Site) -> Option<Borrowed<'e>> {
        let later = state.now.saturating_add(STEPS_AT_ONCE * 1000);
        let verdict = match self.terms.steps {
            None => Verdict::Livelock(site),
            Some(steps) if state.points > steps => Verdict::Steps(steps, site),
            Some(_) if !state.advance(later) => Verdict::TimeLimit,
            Some(_) => {
                self.monitor.now.store(state.now, Ordering::Relaxed);
                return Some(state);
            }
        };
        drop(state);
        self.judge(verdict);
        None
    }

    /// Lets other threads run for this long, while the running one waits for a lock of the real
    /// std. Returns false if the thread is inside the engine, where no other one may run.
    #[cfg(std_guards)]
    pub(in crate::sim) fn step_aside(&self, time: std::time::Duration) -> bool {
        let is_outside = self.cell().try_borrow_mut().is_ok();
        if is_outside {
            self.wait_masked(&[], Some(self.deadline(time)));
        }
        is_outside
    }

    /// Fails the world if the running thread has bypassed the simulation, and returns whether it
    /// has.
    #[cold]
    pub(in crate::sim) fn fails_by_misuse(&self) -> bool {
        let Some(misuse) = take_misuse() else { return false };
        self.world().fail(*misuse);
        true
    }

    /// Called when the running thread is about to wait for a condvar. Its next operation is to lock
    /// this mutex.
    pub(crate) fn locks_after_wait(&self, mutex: ObjectNumber) {
        let EngineState { scheduler, standings, running, .. } = &mut *self.state();
        scheduler.locks_after_wait(&mut standings[*running as usize], mutex);
    }
}
