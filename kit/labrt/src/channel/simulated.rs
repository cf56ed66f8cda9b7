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
use crate::brief_lock::BriefLock;
use crate::runtime::{Sim, current_sim};
use crate::sim::engine::{Key, Token, Woken};

mod messages;
mod side;

use messages::Messages;
pub(super) use side::Side;

/// The state that both sides share. The lock is held only briefly, and never while waiting.
pub(super) struct Channel<T> {
    /// `None` if the channel is unbounded.
    pub(super) capacity: Option<usize>,
    state: BriefLock<ChannelState<T>>,
}

struct ChannelState<T> {
    messages: Messages<T>,
    /// In a rendezvous: offered messages, whose senders are waiting.
    offered: VecDeque<(Token, T)>,
    /// Messages reserved for one receiver, which was woken for the message or has selected it.
    /// `None` if the message is only promised so far.
    handed: Vec<(Token, Option<T>)>,
    /// Messages whose receiver has selected them, but then given up. They are dropped with the last
    /// receiver, because the thread that gave up may not be the one that they are bound to.
    lost: Vec<T>,
    /// In a rendezvous: selects that were woken to send, and their receivers.
    asked: Vec<(Token, Token)>,
    /// The number of messages promised to the channel.
    promised: usize,
    senders: usize,
    receivers: usize,
    alarm: Option<Alarm<T>>,
    /// Has any thread ever waited for the channel without sending or receiving?
    watched: bool,
}

/// A message that a timer delivers, without a sender.
struct Alarm<T> {
    deadline: u64,
    /// For a repeating timer: the time between a message being taken and the next one.
    period: Option<Duration>,
    tell: fn(Duration) -> T,
}

impl<T> Channel<T> {
    pub(super) fn new(capacity: Option<usize>) -> Arc<Channel<T>> {
        let state = ChannelState {
            messages: Messages::new(),
            offered: VecDeque::new(),
            handed: Vec::new(),
            lost: Vec::new(),
            asked: Vec::new(),
            promised: 0,
            senders: 0,
            receivers: 0,
            alarm: None,
            watched: false,
        };
        Arc::new(Channel { capacity, state: BriefLock::new(state) })
    }

    /// A channel that delivers a message at `deadline`, and perhaps more later.
    pub(super) fn alarm(
        deadline: u64,
        period: Option<Duration>,
        tell: fn(Duration) -> T,
    ) -> Arc<Channel<T>> {
        let channel = Channel::new(Some(1));
        channel.state.lock().senders = 1;
        channel.state.lock().alarm = Some(Alarm { deadline, period, tell });
        channel
    }

    /// A channel that never delivers anything and never disconnects.
    pub(super) fn never() -> Arc<Channel<T>> {
        let channel = Channel::new(Some(0));
        channel.state.lock().senders = 1;
        channel
    }

    /// The key that receivers wait for.
    fn arrival(&self) -> Key {
        Key::of(self)
    }

    /// The key that senders wait for.
    fn departure(&self) -> Key {
        self.arrival().second()
    }

    /// The key for threads that only want to know when the channel is ready.
    fn news(&self) -> Key {
        self.departure().second()
    }

    /// Returns the [`news`](Channel::news) key, and from now on wakes the threads that wait for it.
    fn watch(&self) -> Key {
        self.state.lock().watched = true;
        self.news()
    }

    /// Called when a send or receive that had to wait can go on.
    fn tell(&self, state: &ChannelState<T>, sim: Sim) {
        if state.watched {
            sim.wake_all(self.news());
        }
    }

    /// The key for receivers that have been promised a message.
    fn promise(&self) -> Key {
        self.news().second()
    }

    pub(super) fn len(&self) -> usize {
        let state = self.state.lock();
        let due = |sim| is_over(sim, state.alarm.as_ref().map(|alarm| alarm.deadline));
        state.messages.0.len() + usize::from(current_sim().is_some_and(due))
    }

    fn is_rendezvous(&self) -> bool {
        self.capacity == Some(0)
    }

    fn next_alarm(&self) -> Option<u64> {
        self.state.lock().alarm.as_ref().map(|alarm| alarm.deadline)
    }

    /// The message reserved for this receiver, if any. Waits until the message is created.
    fn handed_to(&self, sim: Sim, receiver: Token) -> Option<T> {
        loop {
            let mut state = self.state.lock();
            let at = state.handed.iter().position(|(token, _)| *token == receiver)?;
            if state.handed[at].1.is_some() || sim.is_ending() {
                return state.handed.swap_remove(at).1;
            }
            drop(state);
            sim.wait(&[self.promise()], None);
        }
    }

    /// If a select is waiting to send in a rendezvous that has no offered message, makes the select
    /// promise a message to the calling thread. Returns the thread's claim on the message.
    fn ask_select(&self, sim: Sim) -> Option<Token> {
        if !self.is_rendezvous() || sim.is_ending() {
            return None;
        }
        let mut state = self.state.lock();
        let (select, receiver) = (sim.wake_one(self.departure())?, sim.token());
        state.asked.push((select, receiver));
        state.handed.push((receiver, None));
        Some(receiver)
    }

    /// Called when a thread is about to wait in a rendezvous, so that other threads can pair up
    /// with it.
    fn announce(&self, sim: Sim) {
        if self.is_rendezvous() {
            self.tell(&self.state.lock(), sim);
        }
    }
}

/// One sender's handle.
pub(super) struct Sending<T>(pub(super) Arc<Channel<T>>);

/// One receiver's handle.
pub(super) struct Receiving<T>(pub(super) Arc<Channel<T>>);

impl<T> Sending<T> {
    pub(super) fn new(channel: Arc<Channel<T>>) -> Sending<T> {
        channel.state.lock().senders += 1;
        Sending(channel)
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
            Some(0) => match sim.wake_one(self.0.arrival()) {
                Some(receiver) => state.handed.push((receiver, Some(message))),
                None => return Err(TrySendError::Full(message)),
            },
            Some(capacity) if state.messages.0.len() + state.promised >= capacity => {
                return Err(TrySendError::Full(message));
            }
            _ => {
                state.messages.0.push_back(message);
                sim.wake_one(self.0.arrival());
                self.0.tell(&state, sim);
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
        let mut woken = Woken::Directly;
        loop {
            message = match self.try_send(message) {
                Ok(()) => return Ok(()),
                Err(TrySendError::Disconnected(it)) => {
                    return Err(SendTimeoutError::Disconnected(it));
                }
                Err(TrySendError::Full(it)) if woken == Woken::TimedOut => {
                    return Err(SendTimeoutError::Timeout(it));
                }
                Err(TrySendError::Full(it)) => it,
            };
            let keys = [self.0.departure()];
            if !self.0.is_rendezvous() {
                woken = sim.wait(&keys, deadline);
                continue;
            }
            let token = sim.token();
            {
                let mut state = self.0.state.lock();
                state.offered.push_back((token, message));
                self.0.tell(&state, sim);
            }
            woken = sim.wait(&keys, deadline);
            match self.take_back(token) {
                Some(it) => message = it,
                None => return Ok(()),
            }
        }
    }

    /// Withdraws the message that this wait offered, unless a receiver has taken it.
    fn take_back(&self, sender: Token) -> Option<T> {
        let mut state = self.0.state.lock();
        let at = state.offered.iter().position(|(token, _)| *token == sender)?;
        state.offered.remove(at).map(|(_, message)| message)
    }
}

impl<T> Receiving<T> {
    pub(super) fn new(channel: Arc<Channel<T>>) -> Receiving<T> {
        channel.state.lock().receivers += 1;
        Receiving(channel)
    }

    pub(super) fn is_last(&self) -> bool {
        self.0.state.lock().receivers == 1
    }

    pub(super) fn try_recv(&self) -> Result<T, TryRecvError> {
        let Some(sim) = current_sim() else { return Err(TryRecvError::Empty) };
        match self.take(sim) {
            Err(TryRecvError::Empty) => {
                let promised = self.0.ask_select(sim).and_then(|me| self.0.handed_to(sim, me));
                promised.ok_or(TryRecvError::Empty)
            }
            found => found,
        }
    }

    /// Takes a message that is in the channel.
    fn take(&self, sim: Sim) -> Result<T, TryRecvError> {
        let mut state = self.0.state.lock();
        if let Some(message) = state.messages.0.pop_front() {
            if self.0.capacity.is_some() {
                sim.wake_one(self.0.departure());
                self.0.tell(&state, sim);
            }
            return Ok(message);
        }
        if let Some((sender, message)) = state.offered.pop_front() {
            sim.wake(sender);
            return Ok(message);
        }
        if let Some(alarm) = state.alarm.take_if(|alarm| is_over(sim, Some(alarm.deadline))) {
            let Alarm { deadline, period, tell } = alarm;
            let again = |period| Alarm { deadline: sim.deadline(period), ..alarm };
            state.alarm = period.map(again);
            return Ok(tell(Duration::from_nanos(deadline)));
        }
        Err(if state.senders == 0 { TryRecvError::Disconnected } else { TryRecvError::Empty })
    }

    pub(super) fn recv(&self, sim: Sim, deadline: Option<u64>) -> Result<T, RecvTimeoutError> {
        loop {
            self.0.announce(sim);
            let token = sim.token();
            let woken = sim.wait(&[self.0.arrival()], earlier(deadline, self.0.next_alarm()));
            if let Some(message) = self.0.handed_to(sim, token) {
                return Ok(message);
            }
            match self.try_recv() {
                Ok(message) => return Ok(message),
                Err(TryRecvError::Disconnected) => return Err(RecvTimeoutError::Disconnected),
                Err(TryRecvError::Empty) if woken == Woken::TimedOut && is_over(sim, deadline) => {
                    return Err(RecvTimeoutError::Timeout);
                }
                Err(TryRecvError::Empty) => {}
            }
        }
    }
}

/// The earlier of two optional deadlines.
pub(super) fn earlier(one: Option<u64>, other: Option<u64>) -> Option<u64> {
    one.into_iter().chain(other).min()
}

/// Has the deadline passed? Always true in a world that is ending, where time stands still.
pub(super) fn is_over(sim: Sim, deadline: Option<u64>) -> bool {
    deadline.is_some_and(|deadline| sim.is_ending() || sim.now() >= deadline)
}

impl<T> Clone for Sending<T> {
    fn clone(&self) -> Sending<T> {
        Sending::new(self.0.clone())
    }
}

impl<T> Clone for Receiving<T> {
    fn clone(&self) -> Receiving<T> {
        Receiving::new(self.0.clone())
    }
}

impl<T> Drop for Sending<T> {
    fn drop(&mut self) {
        let mut state = self.0.state.lock();
        state.senders -= 1;
        if let (0, Some(sim)) = (state.senders, current_sim()) {
            sim.wake_all(self.0.arrival());
            self.0.tell(&state, sim);
        }
    }
}

impl<T> Drop for Receiving<T> {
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
        let reserved = (std::mem::take(&mut state.handed), std::mem::take(&mut state.lost));
        drop(state);
        drop((messages, reserved));
        if let Some(sim) = current_sim() {
            sim.wake_all(self.0.departure());
            self.0.tell(&self.0.state.lock(), sim);
        }
    }
}
