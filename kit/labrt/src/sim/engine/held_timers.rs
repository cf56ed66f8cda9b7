//! Held timers: a test keeps the sleeps and timeouts of some servers from ending. Unlike a late
//! thread, a thread whose timer is held still wakes when what it waits for happens. So the servers
//! answer messages, but begin nothing by themselves.

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use super::state::EngineState;
use super::{Engine, WaitToken, WakeReason, nanos};
use crate::watch::{self, Action};

#[derive(Default)]
pub(super) struct HeldTimers {
    servers: Vec<Arc<str>>,
    /// No timer is held beyond this time, because the test itself may be waiting for its thread.
    until: u64,
    /// The waits whose deadlines have passed, each after its deadline, the earliest first.
    overdue: Vec<(u64, WaitToken)>,
}

impl EngineState {
    /// Holds the timer of this wait, if a test has asked for that. The kit's own threads, which
    /// deliver messages, keep their timers.
    #[inline]
    pub(super) fn hold_timer(&mut self, token: WaitToken, deadline: u64) -> bool {
        if deadline >= self.held_timers.until || !self.is_waiting(token) {
            return false;
        }
        let info = self.tasks[token.task as usize].info.as_ref();
        let server = info.filter(|it| !it.is_internal).and_then(|it| it.server.as_ref());
        let is_held = server.is_some_and(|server| self.held_timers.servers.contains(server));
        if is_held {
            self.held_timers.overdue.push((deadline, token));
            self.timers.push(Reverse((self.held_timers.until, token)));
        }
        is_held
    }
}

impl Engine {
    pub(crate) fn hold_timers(&self, servers: Vec<Arc<str>>, longest: Duration) {
        let mut state = self.state();
        state.held_timers.servers = servers;
        state.held_timers.until = state.now.saturating_add(nanos(longest));
    }

    pub(crate) fn release_timers(&self) {
        let mut state = self.state();
        let HeldTimers { overdue, .. } = std::mem::take(&mut state.held_timers);
        let lateness = overdue.first().map(|(deadline, _)| state.now.saturating_sub(*deadline));
        for (_, token) in overdue {
            state.wake(token, WakeReason::TimedOut);
        }
        drop(state);
        if let Some(nanoseconds) = lateness {
            watch::tell(Action::WasLate(Duration::from_nanos(nanoseconds)));
        }
    }
}
