//! The two sides of a simulated channel, behind one trait, for `Select`.

use super::messages::offered;
use super::{SimReceiver, SimSender, TryRecvError, TrySendError, has_deadline_passed};
use crate::runtime::Sim;
use crate::sim::engine::{WaitKey, WaitToken};

/// One side of a channel, as a select sees it.
pub(in crate::channel) trait SelectSide {
    /// Can the operation go on without waiting?
    fn is_ready(&self, sim: Sim) -> bool;

    /// Was the thread woken by its partner in this operation? `last` is the thread's previous wait.
    fn was_woken_by_partner(&self, last: WaitToken) -> bool;

    /// Reserves the message, or the room for it, after the select has chosen this operation.
    /// `select` is the previous wait if the partner woke the thread, and the next one otherwise.
    /// Returns the claim that completes the operation.
    fn claim(&self, sim: Sim, select: WaitToken) -> WaitToken;

    /// Gives up a claim, which will not be completed.
    fn cancel_claim(&self, sim: Sim, claim: WaitToken);

    /// The key that a thread waits for.
    fn wait_key(&self) -> WaitKey;

    /// The time at which this side becomes ready by itself.
    fn deadline(&self) -> Option<u64> {
        None
    }

    /// Called when a thread is about to wait for this side.
    fn announce_waiter(&self, sim: Sim);

    /// The key for threads that wait until the operation is ready, but do not perform it.
    fn watch_readiness(&self) -> WaitKey;
}

impl<T> SelectSide for SimReceiver<T> {
    fn is_ready(&self, sim: Sim) -> bool {
        let state = self.0.state.lock();
        !state.messages.0.is_empty()
            || !state.offered_messages.is_empty()
            || state.senders == 0
            || self.0.is_rendezvous() && sim.has_waiters(self.0.senders_key())
            || has_deadline_passed(sim, state.timer.as_ref().map(|alarm| alarm.deadline))
    }

    fn was_woken_by_partner(&self, last: WaitToken) -> bool {
        self.0.state.lock().reserved_messages.iter().any(|(token, _)| *token == last)
    }

    fn claim(&self, sim: Sim, select: WaitToken) -> WaitToken {
        if !self.was_woken_by_partner(select) {
            match self.take(sim) {
                Ok(message) => {
                    let mut state = self.0.state.lock();
                    state.reserved_messages.push((select, Some(message)));
                    state.seen_claims.push(select);
                }
                Err(TryRecvError::Empty) => drop(self.0.wake_sending_select(sim)),
                Err(TryRecvError::Disconnected) => {}
            }
        }
        select
    }

    fn cancel_claim(&self, _: Sim, claim: WaitToken) {
        let mut state = self.0.state.lock();
        let at = state.reserved_messages.iter().position(|(token, _)| *token == claim);
        let message = at.and_then(|at| state.reserved_messages.swap_remove(at).1);
        state.abandoned_messages.extend(message);
        state.seen_claims.retain(|seen| *seen != claim);
    }

    fn wait_key(&self) -> WaitKey {
        self.0.receivers_key()
    }

    fn deadline(&self) -> Option<u64> {
        self.0.timer_deadline()
    }

    fn announce_waiter(&self, sim: Sim) {
        self.0.announce_waiter(sim);
    }

    fn watch_readiness(&self) -> WaitKey {
        self.0.watch_readiness()
    }
}

impl<T> SimReceiver<T> {
    /// Completes a select's receive.
    pub(in crate::channel) fn complete(
        &self,
        sim: Sim,
        claim: WaitToken,
    ) -> Result<T, TryRecvError> {
        let message =
            self.take_seen_message(claim).or_else(|| self.0.take_reserved_message(sim, claim));
        message.map_or_else(|| self.try_recv(), Ok)
    }

    /// Does not tell the watcher, which would count the message twice.
    fn take_seen_message(&self, claim: WaitToken) -> Option<T> {
        let mut state = self.0.state.lock();
        let seen = state.seen_claims.iter().position(|seen| *seen == claim)?;
        state.seen_claims.swap_remove(seen);
        let at = state.reserved_messages.iter().position(|(token, _)| *token == claim)?;
        let message = state.reserved_messages[at].1.take()?;
        state.reserved_messages.swap_remove(at);
        Some(message)
    }
}

impl<T> SelectSide for SimSender<T> {
    fn is_ready(&self, sim: Sim) -> bool {
        let state = self.0.state.lock();
        state.receivers == 0
            || match self.0.capacity {
                Some(0) => sim.has_waiters(self.0.receivers_key()),
                Some(capacity) => state.messages.0.len() + state.reserved_room < capacity,
                None => true,
            }
    }

    fn was_woken_by_partner(&self, last: WaitToken) -> bool {
        self.0.state.lock().woken_selects.iter().any(|(select, _)| *select == last)
    }

    fn claim(&self, sim: Sim, select: WaitToken) -> WaitToken {
        let mut state = self.0.state.lock();
        if let Some(at) = state.woken_selects.iter().position(|(asked, _)| *asked == select) {
            return state.woken_selects.swap_remove(at).1;
        }
        if !self.0.is_rendezvous() {
            state.reserved_room += 1;
            return select;
        }
        let Some(receiver) = sim.wake_one(self.0.receivers_key()) else { return select };
        state.reserved_messages.push((receiver, None));
        receiver
    }

    fn cancel_claim(&self, sim: Sim, claim: WaitToken) {
        let mut state = self.0.state.lock();
        if !self.0.is_rendezvous() {
            state.reserved_room -= 1;
            sim.wake_one(self.0.senders_key());
            return;
        }
        state.reserved_messages.retain(|(receiver, _)| *receiver != claim);
        sim.wake_all(self.0.promised_message_key());
    }

    fn wait_key(&self) -> WaitKey {
        self.0.senders_key()
    }

    fn announce_waiter(&self, sim: Sim) {
        self.0.announce_waiter(sim);
    }

    fn watch_readiness(&self) -> WaitKey {
        self.0.watch_readiness()
    }
}

impl<T> SimSender<T> {
    /// Completes a select's send.
    pub(in crate::channel) fn complete(
        &self,
        sim: Sim,
        claim: WaitToken,
        message: T,
    ) -> Result<(), TrySendError<T>> {
        let mut state = self.0.state.lock();
        if !self.0.is_rendezvous() {
            state.reserved_room -= 1;
            drop(state);
            return self.try_send(message);
        }
        let receivers = state.receivers;
        match state.reserved_messages.iter_mut().find(|(receiver, _)| *receiver == claim) {
            Some((_, promised)) => *promised = Some(offered(claim, message)),
            None if receivers == 0 => return Err(TrySendError::Disconnected(message)),
            // The world is ending, and the receiver has already ended.
            None => return Err(TrySendError::Full(message)),
        }
        sim.wake_all(self.0.promised_message_key());
        Ok(())
    }
}
