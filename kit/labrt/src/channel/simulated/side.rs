//! The two sides of a simulated channel, behind one trait, for `Select`.

use super::{Receiving, Sending, TryRecvError, TrySendError, is_over};
use crate::runtime::Sim;
use crate::sim::engine::{Key, Token};

/// One side of a channel, as a select sees it.
pub(in crate::channel) trait Side {
    /// Can the operation go on without waiting?
    fn is_ready(&self, sim: Sim) -> bool;

    /// Was the thread woken by its partner in this operation? `last` is the thread's previous wait.
    fn is_partner(&self, last: Token) -> bool;

    /// Reserves the message, or the room for it, after the select has chosen this operation.
    /// `select` is the previous wait if the partner woke the thread, and the next one otherwise.
    /// Returns the claim that completes the operation.
    fn claim(&self, sim: Sim, select: Token) -> Token;

    /// Gives up a claim, which will not be completed.
    fn renounce(&self, sim: Sim, claim: Token);

    /// The key that a thread waits for.
    fn key(&self) -> Key;

    /// The time at which this side becomes ready by itself.
    fn deadline(&self) -> Option<u64> {
        None
    }

    /// Called when a thread is about to wait for this side.
    fn announce(&self, sim: Sim);

    /// The key for threads that wait until the operation is ready, but do not perform it.
    fn watch(&self) -> Key;
}

impl<T> Side for Receiving<T> {
    fn is_ready(&self, sim: Sim) -> bool {
        let state = self.0.state.lock();
        !state.messages.0.is_empty()
            || !state.offered.is_empty()
            || state.senders == 0
            || self.0.is_rendezvous() && sim.is_awaited(self.0.departure())
            || is_over(sim, state.alarm.as_ref().map(|alarm| alarm.deadline))
    }

    fn is_partner(&self, last: Token) -> bool {
        self.0.state.lock().handed.iter().any(|(token, _)| *token == last)
    }

    fn claim(&self, sim: Sim, select: Token) -> Token {
        if !self.is_partner(select) {
            match self.take(sim) {
                Ok(message) => self.0.state.lock().handed.push((select, Some(message))),
                Err(TryRecvError::Empty) => drop(self.0.ask_select(sim)),
                Err(TryRecvError::Disconnected) => {}
            }
        }
        select
    }

    fn renounce(&self, _: Sim, claim: Token) {
        let mut state = self.0.state.lock();
        let at = state.handed.iter().position(|(token, _)| *token == claim);
        let message = at.and_then(|at| state.handed.swap_remove(at).1);
        state.lost.extend(message);
    }

    fn key(&self) -> Key {
        self.0.arrival()
    }

    fn deadline(&self) -> Option<u64> {
        self.0.next_alarm()
    }

    fn announce(&self, sim: Sim) {
        self.0.announce(sim);
    }

    fn watch(&self) -> Key {
        self.0.watch()
    }
}

impl<T> Receiving<T> {
    /// Completes a select's receive.
    pub(in crate::channel) fn complete(&self, sim: Sim, claim: Token) -> Result<T, TryRecvError> {
        self.0.handed_to(sim, claim).map_or_else(|| self.try_recv(), Ok)
    }
}

impl<T> Side for Sending<T> {
    fn is_ready(&self, sim: Sim) -> bool {
        let state = self.0.state.lock();
        state.receivers == 0
            || match self.0.capacity {
                Some(0) => sim.is_awaited(self.0.arrival()),
                Some(capacity) => state.messages.0.len() + state.promised < capacity,
                None => true,
            }
    }

    fn is_partner(&self, last: Token) -> bool {
        self.0.state.lock().asked.iter().any(|(select, _)| *select == last)
    }

    fn claim(&self, sim: Sim, select: Token) -> Token {
        let mut state = self.0.state.lock();
        if let Some(at) = state.asked.iter().position(|(asked, _)| *asked == select) {
            return state.asked.swap_remove(at).1;
        }
        if !self.0.is_rendezvous() {
            state.promised += 1;
            return select;
        }
        let Some(receiver) = sim.wake_one(self.0.arrival()) else { return select };
        state.handed.push((receiver, None));
        receiver
    }

    fn renounce(&self, sim: Sim, claim: Token) {
        let mut state = self.0.state.lock();
        if !self.0.is_rendezvous() {
            state.promised -= 1;
            sim.wake_one(self.0.departure());
            return;
        }
        state.handed.retain(|(receiver, _)| *receiver != claim);
        sim.wake_all(self.0.promise());
    }

    fn key(&self) -> Key {
        self.0.departure()
    }

    fn announce(&self, sim: Sim) {
        self.0.announce(sim);
    }

    fn watch(&self) -> Key {
        self.0.watch()
    }
}

impl<T> Sending<T> {
    /// Completes a select's send.
    pub(in crate::channel) fn complete(
        &self,
        sim: Sim,
        claim: Token,
        message: T,
    ) -> Result<(), TrySendError<T>> {
        let mut state = self.0.state.lock();
        if !self.0.is_rendezvous() {
            state.promised -= 1;
            drop(state);
            return self.try_send(message);
        }
        let receivers = state.receivers;
        match state.handed.iter_mut().find(|(receiver, _)| *receiver == claim) {
            Some((_, promised)) => *promised = Some(message),
            None if receivers == 0 => return Err(TrySendError::Disconnected(message)),
            // The world is ending, and the receiver has already ended.
            None => return Err(TrySendError::Full(message)),
        }
        sim.wake_all(self.0.promise());
        Ok(())
    }
}
