//! The engine's choices: made by its scheduler, or by a script that records or replays them.

use super::state::EngineState;
use super::{Key, TaskId, Token, Woken};
use crate::sim::choices::Kind;
use crate::sim::trace::Op;

impl EngineState {
    /// Lets the thread run from now on.
    #[inline]
    pub(super) fn let_run(&mut self, task: TaskId) {
        self.runnable.push(task);
        if let Some(script) = &mut self.script {
            script.stands(task);
        }
    }

    /// May another thread run instead of the running one, which could go on?
    #[inline(always)]
    pub(super) fn preempts(&mut self, point: u64) -> bool {
        let EngineState { script, scheduler, standings, running, now, .. } = self;
        let standing = &mut standings[*running as usize];
        match script {
            None => scheduler.preempts(point, standing),
            Some(script) => script.preempts(*running, *now, || scheduler.preempts(point, standing)),
        }
    }

    /// Chooses the thread that runs next, now that the running one is interrupted or stops.
    #[inline]
    pub(super) fn choose(&mut self, kind: Kind) -> TaskId {
        let EngineState { script, scheduler, runnable, standings, running, now, .. } = self;
        let mut by_policy = || scheduler.choose(runnable, standings);
        let at = match script {
            None => by_policy(),
            Some(script) => script.choose(*running, kind, runnable, *now, by_policy),
        };
        let next = runnable.swap_remove(at);
        *running = next;
        self.trace.event(self.now, self.tasks[next as usize].number, Op::Chosen, 0, None);
        next
    }

    /// The random extra time that it takes the running thread to read the clock.
    pub(super) fn jitter(&mut self, spread: usize) -> usize {
        let steady = self.script.as_ref().and_then(|it| it.steady(self.running, spread));
        steady.unwrap_or_else(|| self.clock_jitter.below(spread))
    }

    pub(super) fn any_of(&mut self, count: usize) -> usize {
        let EngineState { script, scheduler, running, now, .. } = self;
        let mut by_policy = || scheduler.any_of(count);
        match script {
            None => by_policy(),
            Some(script) => script.takes(*running, count, *now, by_policy),
        }
    }

    /// Like `wake_one`, but separate, so that `wake_one` stays fast.
    #[cold]
    pub(super) fn wake_one_by_script(&mut self, key: Key) -> Option<Token> {
        let tokens = self.waiting.get(&key)?.iter().copied();
        let there: Vec<Token> = tokens.filter(|token| self.is_waiting(*token)).collect();
        let EngineState { script, scheduler, waiting, running, now, .. } = self;
        let tokens = waiting.get_mut(&key)?;
        let threads: Vec<TaskId> = there.iter().map(|token| token.task).collect();
        // The scheduler keeps drawing from all of them until it hits one that is still waiting.
        let mut by_policy = || {
            while !tokens.is_empty() {
                let token = tokens.swap_remove(scheduler.any_of(tokens.len()));
                if let Some(at) = there.iter().position(|it| *it == token) {
                    return Some(at);
                }
            }
            None
        };
        let chosen = match script {
            Some(script) if !there.is_empty() => {
                let by_policy = || by_policy().expect("at least one thread is waiting");
                Some(script.choose(*running, Kind::Wakes, &threads, *now, by_policy))
            }
            _ => by_policy(),
        };
        let token = chosen.map(|at| there[at]);
        tokens.retain(|it| Some(*it) != token);
        if let Some(token) = token {
            self.wake(token, Woken::By(key));
        }
        self.tidy(key);
        token
    }
}
