//! Scheduling points: what a thread does there, and what happens there once the world has ended.

use std::sync::atomic::Ordering;
use std::thread::panicking;

use super::state::{EngineState, Verdict};
use super::{Borrowed, Engine, Key, LIVELOCK};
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
        self.pass_or_stop(Operation::on_atomic(op, atomic.0), site);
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
        if state.points_without_progress > LIVELOCK {
            drop(state);
            self.judge(Verdict::Livelock(site));
            return None;
        }
        Some(state)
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
