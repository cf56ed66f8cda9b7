//! Channels under simulation.
//!
//! Receivers wait for the channel's first key, senders for its second. A woken thread tries again,
//! because another thread may have taken the message or the room in the meantime. In a rendezvous
//! (capacity 0) a message passes in one of two ways. If a receiver is already waiting, the message
//! is *handed* to it, and no other receiver can take it. Otherwise the sender *offers* the message
//! and waits until a receiver takes it.
//!
//! A select creates its message only after it has decided to send it. Until then the message is
//! *promised*: to the receiver in a rendezvous, or to the channel, which reserves room for it.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use super::{RecvTimeoutError, SendTimeoutError, TryRecvError, TrySendError};
use crate::runtime::{Sim, current_sim};
use crate::sim::engine::{WaitKey, WaitToken, WakeReason};
use crate::spin_lock::SpinLock;

mod messages;
mod side;

use messages::{Messages, met, offered};
pub(super) use side::SelectSide;

/// The state that both sides share. The lock is held only briefly, and never while waiting.
pub(super) struct Channel<T> {
    /// `None` if the channel is unbounded.
    pub(super) capacity: Option<usize>,
    state: SpinLock<ChannelState<T>>,
}

struct ChannelState<T> {
    messages: Messages<T>,
    /// In a rendezvous: offered messages, whose senders are waiting.
    offered_messages: VecDeque<(WaitToken, T)>,
    /// Messages reserved for one receiver, which was woken for the message or has selected it.
    /// `None` if the message is only promised so far.
    reserved_messages: Vec<(WaitToken, Option<T>)>,
    /// The selects that have taken their reserved message themselves, which the watcher has seen.
    seen_claims: Vec<WaitToken>,
    /// Messages whose receiver has selected them, but then given up. They are dropped with the last
    /// receiver, because the thread that gave up may not be the one that they are bound to.
    abandoned_messages: Vec<T>,
    /// In a rendezvous: selects that were woken to send, and their receivers.
    woken_selects: Vec<(WaitToken, WaitToken)>,
    /// The number of messages promised to the channel.
    reserved_room: usize,
    senders: usize,
    receivers: usize,
    timer: Option<Timer<T>>,
    /// Has any thread ever waited for the channel without sending or receiving?
    has_ready_watchers: bool,
}

/// A message that a timer delivers, without a sender.
struct Timer<T> {
    deadline: u64,
    /// For a repeating timer: the time between a message being taken and the next one.
    period: Option<Duration>,
    message_at: fn(Duration) -> T,
}

impl<T> Channel<T> {
    pub(super) fn new(capacity: Option<usize>) -> Arc<Channel<T>> {
        let state = ChannelState {
            messages: Messages::new(),
            offered_messages: VecDeque::new(),
            reserved_messages: Vec::new(),
            seen_claims: Vec::new(),
            abandoned_messages: Vec::new(),
            woken_selects: Vec::new(),
            reserved_room: 0,
            senders: 0,
            receivers: 0,
            timer: None,
            has_ready_watchers: false,
        };
        Arc::new(Channel { capacity, state: SpinLock::new(state) })
    }

    /// A channel that delivers a message at `deadline`, and perhaps more later.
    pub(super) fn with_timer(
        deadline: u64,
        period: Option<Duration>,
        tell: fn(Duration) -> T,
    ) -> Arc<Channel<T>> {
        let channel = Channel::new(Some(1));
        channel.state.lock().senders = 1;
        channel.state.lock().timer = Some(Timer { deadline, period, message_at: tell });
        channel
    }

    /// A channel that never delivers anything and never disconnects.
    pub(super) fn never() -> Arc<Channel<T>> {
        let channel = Channel::new(Some(0));
        channel.state.lock().senders = 1;
        channel
    }

    /// The key that receivers wait for.
    fn receivers_key(&self) -> WaitKey {
        WaitKey::of(self)
    }

    /// The key that senders wait for.
    fn senders_key(&self) -> WaitKey {
        self.receivers_key().successor()
    }

    /// The key for threads that only want to know when the channel is ready.
    fn readiness_key(&self) -> WaitKey {
        self.senders_key().successor()
    }

    /// Returns the readiness key, and from now on wakes the threads that wait for it.
    fn watch_readiness(&self) -> WaitKey {
        self.state.lock().has_ready_watchers = true;
        self.readiness_key()
    }

    /// Called when a send or receive that had to wait can go on.
    fn notify_ready_watchers(&self, state: &ChannelState<T>, sim: Sim) {
        if state.has_ready_watchers {
            sim.wake_all(self.readiness_key());
        }
    }

    /// The key for receivers that have been promised a message.
    fn promised_message_key(&self) -> WaitKey {
        self.readiness_key().successor()
    }

    pub(super) fn len(&self) -> usize {
        let state = self.state.lock();
        let due = |sim| has_deadline_passed(sim, state.timer.as_ref().map(|alarm| alarm.deadline));
        state.messages.0.len() + usize::from(current_sim().is_some_and(due))
    }

    fn is_rendezvous(&self) -> bool {
        self.capacity == Some(0)
    }

    fn timer_deadline(&self) -> Option<u64> {
        self.state.lock().timer.as_ref().map(|alarm| alarm.deadline)
    }

    /// The message reserved for this receiver, if any. Waits until the message is created.
    fn take_reserved_message(&self, sim: Sim, receiver: WaitToken) -> Option<T> {
        loop {
            let mut state = self.state.lock();
            let at = state.reserved_messages.iter().position(|(token, _)| *token == receiver)?;
            if state.reserved_messages[at].1.is_some() || sim.is_ending() {
                return Some(met(receiver, state.reserved_messages.swap_remove(at).1?));
            }
            drop(state);
            sim.wait(&[self.promised_message_key()], None);
        }
    }

    /// If a select is waiting to send in a rendezvous that has no offered message, makes the select
    /// promise a message to the calling thread. Returns the thread's claim on the message.
    fn wake_sending_select(&self, sim: Sim) -> Option<WaitToken> {
        if !self.is_rendezvous() || sim.is_ending() {
            return None;
        }
        let mut state = self.state.lock();
        let (select, receiver) = (sim.wake_one(self.senders_key())?, sim.next_wait_token());
        state.woken_selects.push((select, receiver));
        state.reserved_messages.push((receiver, None));
        Some(receiver)
    }

    /// Called when a thread is about to wait in a rendezvous, so that other threads can pair up
    /// with it.
    fn announce_waiter(&self, sim: Sim) {
        if self.is_rendezvous() {
            self.notify_ready_watchers(&self.state.lock(), sim);
        }
    }
}

/// One sender's handle.
pub(super) struct SimSender<T>(pub(super) Arc<Channel<T>>);

/// One receiver's handle.
pub(super) struct SimReceiver<T>(pub(super) Arc<Channel<T>>);

impl<T> SimSender<T> {
    pub(super) fn new(channel: Arc<Channel<T>>) -> SimSender<T> {
        channel.state.lock().senders += 1;
        SimSender(channel)
    }

    pub(super) fn is_last(&self) -> bool {
        self.0.state.lock().senders == 1
    }

    pub(super) fn try_send(&self, message: T) -> Result<(), TrySendError<T>> {
        let Some(sim) = current_sim() else { return Err(TrySendError::Full(message)) };
        let mut state = self.0.state.lock();
        if state.receivers == 0 {
            return Err(TrySendError::Disconnected(message));
        }
        match self.0.capacity {
            Some(0) => match sim.wake_one(self.0.receivers_key()) {
                Some(wait) => state.reserved_messages.push((wait, Some(offered(wait, message)))),
                None => return Err(TrySendError::Full(message)),
            },
            Some(capacity) if state.messages.0.len() + state.reserved_room >= capacity => {
                return Err(TrySendError::Full(message));
            }
            _ => {
                state.messages.push(message);
                sim.wake_one(self.0.receivers_key());
                self.0.notify_ready_watchers(&state, sim);
            }
        }
        Ok(())
    }

    pub(super) fn send(
        &self,
        sim: Sim,
        mut message: T,
        deadline: Option<u64>,
    ) -> Result<(), SendTimeoutError<T>> {
        let mut woken = WakeReason::Directly;
        loop {
            message = match self.try_send(message) {
                Ok(()) => return Ok(()),
                Err(TrySendError::Disconnected(it)) => {
                    return Err(SendTimeoutError::Disconnected(it));
                }
                Err(TrySendError::Full(it)) if woken == WakeReason::TimedOut => {
                    return Err(SendTimeoutError::Timeout(it));
                }
                Err(TrySendError::Full(it)) => it,
            };
            let keys = [self.0.senders_key()];
            if !self.0.is_rendezvous() {
                woken = sim.wait(&keys, deadline);
                continue;
            }
            let token = sim.next_wait_token();
            {
                let mut state = self.0.state.lock();
                state.offered_messages.push_back((token, offered(token, message)));
                self.0.notify_ready_watchers(&state, sim);
            }
            woken = sim.wait(&keys, deadline);
            match self.withdraw_offer(token) {
                Some(it) => message = it,
                None => return Ok(()),
            }
        }
    }

    /// Withdraws the message that this wait offered, unless a receiver has taken it.
    fn withdraw_offer(&self, sender: WaitToken) -> Option<T> {
        let mut state = self.0.state.lock();
        let at = state.offered_messages.iter().position(|(token, _)| *token == sender)?;
        state.offered_messages.remove(at).map(|(_, message)| message)
    }
}

impl<T> SimReceiver<T> {
    pub(super) fn new(channel: Arc<Channel<T>>) -> SimReceiver<T> {
        channel.state.lock().receivers += 1;
        SimReceiver(channel)
    }

    pub(super) fn is_last(&self) -> bool {
        self.0.state.lock().receivers == 1
    }

    pub(super) fn try_recv(&self) -> Result<T, TryRecvError> {
        let Some(sim) = current_sim() else { return Err(TryRecvError::Empty) };
        match self.take(sim) {
            Err(TryRecvError::Empty) => {
                let promised = self
                    .0
                    .wake_sending_select(sim)
                    .and_then(|me| self.0.take_reserved_message(sim, me));
                promised.ok_or(TryRecvError::Empty)
            }
            found => found,
        }
    }

    /// Takes a message that is in the channel.
    fn take(&self, sim: Sim) -> Result<T, TryRecvError> {
        let mut state = self.0.state.lock();
        if let Some(message) = state.messages.pop() {
            if self.0.capacity.is_some() {
                sim.wake_one(self.0.senders_key());
                self.0.notify_ready_watchers(&state, sim);
            }
            return Ok(message);
        }
        if let Some((sender, message)) = state.offered_messages.pop_front() {
            sim.wake(sender);
            return Ok(met(sender, message));
        }
        if let Some(alarm) =
            state.timer.take_if(|alarm| has_deadline_passed(sim, Some(alarm.deadline)))
        {
            let Timer { deadline, period, message_at: tell } = alarm;
            let again = |period| Timer { deadline: sim.deadline(period), ..alarm };
            state.timer = period.map(again);
            return Ok(tell(Duration::from_nanos(deadline)));
        }
        Err(if state.senders == 0 { TryRecvError::Disconnected } else { TryRecvError::Empty })
    }

    pub(super) fn recv(&self, sim: Sim, deadline: Option<u64>) -> Result<T, RecvTimeoutError> {
        loop {
            self.0.announce_waiter(sim);
            let token = sim.next_wait_token();
            let woken = sim.wait(
                &[self.0.receivers_key()],
                earlier_deadline(deadline, self.0.timer_deadline()),
            );
            if let Some(message) = self.0.take_reserved_message(sim, token) {
                return Ok(message);
            }
            match self.try_recv() {
                Ok(message) => return Ok(message),
                Err(TryRecvError::Disconnected) => return Err(RecvTimeoutError::Disconnected),
                Err(TryRecvError::Empty)
                    if woken == WakeReason::TimedOut && has_deadline_passed(sim, deadline) =>
                {
                    return Err(RecvTimeoutError::Timeout);
                }
                Err(TryRecvError::Empty) => {}
            }
        }
    }
}

/// The earlier of two optional deadlines.
pub(super) fn earlier_deadline(one: Option<u64>, other: Option<u64>) -> Option<u64> {
    one.into_iter().chain(other).min()
}

/// Has the deadline passed? Always true in a world that is ending, where time stands still.
pub(super) fn has_deadline_passed(sim: Sim, deadline: Option<u64>) -> bool {
    deadline.is_some_and(|deadline| sim.is_ending() || sim.now() >= deadline)
}

impl<T> Clone for SimSender<T> {
    fn clone(&self) -> SimSender<T> {
        SimSender::new(self.0.clone())
    }
}

impl<T> Clone for SimReceiver<T> {
    fn clone(&self) -> SimReceiver<T> {
        SimReceiver::new(self.0.clone())
    }
}

impl<T> Drop for SimSender<T> {
    fn drop(&mut self) {
        let mut state = self.0.state.lock();
        state.senders -= 1;
        if let (0, Some(sim)) = (state.senders, current_sim()) {
            sim.wake_all(self.0.receivers_key());
            self.0.notify_ready_watchers(&state, sim);
        }
    }
}

impl<T> Drop for SimReceiver<T> {
    fn drop(&mut self) {
        let mut state = self.0.state.lock();
        state.receivers -= 1;
        if state.receivers > 0 {
            return;
        }
        // These messages will not be received. As on the OS, a bounded channel still keeps them
        // until its senders are gone too, so a thread that waits for a reply to one of them keeps
        // waiting. The messages are dropped outside the lock, because their destructors may do
        // anything.
        let is_unbounded = self.0.capacity.is_none();
        let messages =
            is_unbounded.then(|| std::mem::replace(&mut state.messages, Messages::new()));
        let reserved = (
            std::mem::take(&mut state.reserved_messages),
            std::mem::take(&mut state.abandoned_messages),
        );
        drop(state);
        drop((messages, reserved));
        if let Some(sim) = current_sim() {
            sim.wake_all(self.0.senders_key());
            self.0.notify_ready_watchers(&self.0.state.lock(), sim);
        }
    }
}
