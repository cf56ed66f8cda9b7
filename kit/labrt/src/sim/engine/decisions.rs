//! The engine's choices: made by its scheduler, or by a script that records or replays them.

use super::state::EngineState;
use super::{TaskId, WaitKey, WaitToken, WakeReason};
use crate::sim::choices::ChoiceKind;
use crate::sim::trace::Op;

impl EngineState {
    /// Lets the thread run from now on.
    #[inline]
    pub(super) fn make_runnable(&mut self, task: TaskId) {
        self.runnable.push(task);
        if let Some(script) = &mut self.script {
            script.mark_queued(task);
        }
    }

    /// May another thread run instead of the running one, which could go on?
    #[inline(always)]
    pub(super) fn decide_preemption(&mut self, point: u64) -> bool {
        let EngineState { script, scheduler, entries, running, now, .. } = self;
        let entry = &mut entries[*running as usize];
        match script {
            None => scheduler.decide_preemption(point, entry),
            Some(script) => script
                .decide_preemption(*running, *now, || scheduler.decide_preemption(point, entry)),
        }
    }

    /// Chooses the thread that runs next, now that the running one is interrupted or stops.
    #[inline]
    pub(super) fn choose_next_task(&mut self, kind: ChoiceKind) -> TaskId {
        let EngineState { script, scheduler, runnable, entries, running, now, .. } = self;
        let mut by_policy = || scheduler.choose(runnable, entries);
        let at = match script {
            None => by_policy(),
            Some(script) => script.choose(*running, kind, runnable, *now, by_policy),
        };
        let next = runnable.swap_remove(at);
        *running = next;
        self.trace.record_event(self.now, self.tasks[next as usize].number, Op::Chosen, 0, None);
        next
    }

    /// The random extra time that it takes the running thread to read the clock.
    pub(super) fn draw_clock_jitter(&mut self, spread: usize) -> usize {
        let steady = self.script.as_ref().and_then(|it| it.steady_jitter(self.running, spread));
        steady.unwrap_or_else(|| self.clock_jitter.below(spread))
    }

    pub(super) fn choose_below(&mut self, count: usize) -> usize {
        let EngineState { script, scheduler, running, now, .. } = self;
        let mut by_policy = || scheduler.choose_below(count);
        match script {
            None => by_policy(),
            Some(script) => script.choose_ready_operation(*running, count, *now, by_policy),
        }
    }

    /// Like `wake_one`, but separate, so that `wake_one` stays fast.
    #[cold]
    pub(super) fn wake_one_by_script(&mut self, key: WaitKey) -> Option<WaitToken> {
        let tokens = self.wait_queues.get(&key)?.iter().copied();
        let there: Vec<WaitToken> = tokens.filter(|token| self.is_waiting(*token)).collect();
        let EngineState { script, scheduler, wait_queues: waiting, running, now, .. } = self;
        let tokens = waiting.get_mut(&key)?;
        let threads: Vec<TaskId> = there.iter().map(|token| token.task).collect();
        // The scheduler keeps drawing from all of them until it hits one that is still waiting.
        let mut by_policy = || {
            while !tokens.is_empty() {
                let token = tokens.swap_remove(scheduler.choose_below(tokens.len()));
                if let Some(at) = there.iter().position(|it| *it == token) {
                    return Some(at);
                }
            }
            None
        };
        let chosen = match script {
            Some(script) if !there.is_empty() => {
                let by_policy = || by_policy().expect("at least one thread is waiting");
                Some(script.choose(*running, ChoiceKind::Wakes, &threads, *now, by_policy))
            }
            _ => by_policy(),
        };
        let token = chosen.map(|at| there[at]);
        tokens.retain(|it| Some(*it) != token);
        if let Some(token) = token {
            self.wake(token, WakeReason::By(key));
        }
        self.remove_queue_if_empty(key);
        token
    }
}
