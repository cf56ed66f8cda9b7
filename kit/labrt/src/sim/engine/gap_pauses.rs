//! Pauses threads in their [gaps](crate::sim::gaps), for a test or for an experiment.
//!
//! The decision about a gap is a thread's last one before its next scheduling point. So it moves
//! none of the thread's other choices, and a run without such pauses can be followed with them.

use std::sync::atomic::Ordering;
use std::time::Duration;

use super::state::EngineState;
use super::{Engine, nanos};
use crate::output::is_unobserved;
use crate::seed::mix;
use crate::sim::gaps::{Gap, GapPauses, GapTracker, draw_length};
use crate::sim::schedule::SplitMix;
use crate::sim::trace::Op;
use crate::wait::Site;
use crate::watch::{GapEnd, GapKind};

/// For so long, a server either pauses in the gap of an experiment or does not.
const TURN_NANOS: u64 = 3_000_000_000;

impl Engine {
    pub(crate) fn pause_in_gaps(&self, spacing: usize, longest: Duration, duration: Duration) {
        let mut state = self.state();
        let until = state.now.saturating_add(nanos(duration));
        state.late_threads.set_gap_pauses(GapPauses::new(spacing, nanos(longest), until));
        // An experiment has followed the threads from their start, and must get the same run.
        for task in &mut state.tasks {
            task.gap_tracker = GapTracker::outside_gap();
            task.is_in_server_call = false;
        }
        self.follows_gaps.store(true, Ordering::Relaxed);
    }

    /// Begins or ends a call of the running thread into a server. No gap spans two calls.
    pub(crate) fn set_in_server_call(&self, is_in_call: bool) {
        if self.follows_gaps.load(Ordering::Relaxed) {
            let EngineState { tasks, running, .. } = &mut *self.state();
            let task = &mut tasks[*running as usize];
            task.is_in_server_call = is_in_call;
            task.gap_tracker = GapTracker::outside_gap();
        }
    }

    /// Called before each scheduling point. Returns true if the world is ending.
    #[inline]
    pub(super) fn maybe_pause_before(&self, op: Op, site: Site) -> bool {
        self.follows_gaps.load(Ordering::Relaxed)
            && self.maybe_pause(GapEnd::At(site), |tracker| tracker.advance(op, site))
    }

    /// Called at an operation that cannot unwind, and therefore never pauses.
    #[inline]
    pub(super) fn note_operation(&self, op: Op, site: Site) {
        if self.follows_gaps.load(Ordering::Relaxed) && !is_unobserved() {
            let EngineState { tasks, running, .. } = &mut *self.state();
            tasks[*running as usize].gap_tracker.advance(op, site);
        }
    }

    pub(crate) fn maybe_pause_before_save(&self, site: Site) {
        if self.follows_gaps.load(Ordering::Relaxed)
            && self.maybe_pause(GapEnd::Save, |tracker| tracker.gap_until(site))
        {
            self.stop_at_world_end();
        }
    }

    #[inline(never)]
    fn maybe_pause(
        &self,
        end: GapEnd,
        advance: impl FnOnce(&mut GapTracker) -> Option<Gap>,
    ) -> bool {
        if self.is_ending() || is_unobserved() {
            return false;
        }
        let mut state = self.state();
        let me = state.running;
        let gap = advance(&mut state.tasks[me as usize].gap_tracker);
        let Some(length) = state.draw_pause(end, gap) else { return false };
        self.delay_running_thread(length, state)
    }

    /// Whether an experiment lets the running thread wake up spuriously now.
    pub(crate) fn allows_spurious_wakeup(&self) -> bool {
        let state = self.state();
        state.experiment.and_then(|it| it.spurious_until).is_none_or(|end| state.points < end)
    }
}

impl EngineState {
    /// How long the running thread pauses before this operation, which may end a gap.
    fn draw_pause(&mut self, end: GapEnd, gap: Option<Gap>) -> Option<u64> {
        let task = &self.tasks[self.running as usize];
        let info = task.info.as_ref().filter(|_| !task.is_unwinding)?;
        if info.internal_locks.load(Ordering::Relaxed) > 0 {
            return None;
        }
        let is_of_server = info.server.is_some() || task.is_in_server_call;
        let identity = info.seed;
        let server = info.server.clone();
        let imposed = self.pause_of_experiment(identity, server.as_deref(), end, gap);
        if gap.is_none() && imposed.is_none() {
            return None;
        }
        let EngineState { late_threads, script, running, now, .. } = self;
        let gap = gap.filter(|_| is_of_server);
        let by_policy = || late_threads.draw_pause_in(gap?, server, *now);
        match script {
            None => by_policy(),
            Some(script) => script.decide_lateness(*running, *now, imposed, by_policy),
        }
    }

    fn pause_of_experiment(
        &mut self,
        identity: u64,
        server: Option<&str>,
        end: GapEnd,
        gap: Option<Gap>,
    ) -> Option<u64> {
        let experiment = self.experiment.as_mut()?;
        let points = self.points;
        if let Some(extra) = experiment.extra_pause.take_if(|it| it.is_due(identity, points, end)) {
            return Some(nanos(extra.until).saturating_sub(self.now) + 1);
        }
        let only = experiment.only_gap?;
        let is_meant = only.kind == GapKind { end, starts_thread: gap?.start.is_none() };
        // A test that has ended its own pauses requires progress.
        if !is_meant || self.late_threads.have_gap_pauses_ended(self.now) {
            return None;
        }
        // Many races need other servers that keep working, so the servers take turns.
        let turn = mix(only.variant, self.now / TURN_NANOS);
        let has_turn = SplitMix::new(turn, server.unwrap_or_default()).below(2) == 0;
        let mut rng = SplitMix::new(mix(only.variant, points), "only gap");
        let is_paused = has_turn && rng.below(only.one_in) == 0;
        is_paused.then(|| draw_length(nanos(only.longest), &mut rng))
    }
}
