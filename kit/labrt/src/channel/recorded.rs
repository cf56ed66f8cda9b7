//! Channels on the OS, and in a replay.
//!
//! On the OS, each message carries a tag, and a receive records the tag that it got. A replay needs
//! no real channel. The sender leaves its message in a mailbox as soon as it reaches the operation,
//! and the receiver takes out the message with the recorded tag.

use std::collections::VecDeque;
use std::ptr;
use std::time::Duration;

use parking_lot::Mutex;

use super::{RecvTimeoutError, SendTimeoutError, TryRecvError, TrySendError};
use crate::record::{self, Kind, Operation, Reason, Replayer};
use crate::time::Instant;
use crate::wait::Site;
use crate::watch::{self, Action};

/// A message and its [tag](record::next_message_tag).
pub(super) type Tagged<T> = (u64, T);

/// The results in the record. A receive adds the tag or the time of its message to `DONE`.
const TIMEOUT: u64 = 0;
const DISCONNECTED: u64 = 1;
const DONE: u64 = 2;

#[inline(always)]
pub(super) fn tagged<T>(message: T) -> Tagged<T> {
    (record::next_message_tag(), message)
}

/// Records the result of a send.
#[inline]
pub(super) fn sent<T>(
    result: Result<(), SendTimeoutError<Tagged<T>>>,
    site: Site,
) -> Result<(), SendTimeoutError<T>> {
    let (code, result) = match result {
        Ok(()) => (DONE, Ok(())),
        Err(SendTimeoutError::Timeout((_, back))) => {
            (TIMEOUT, Err(SendTimeoutError::Timeout(back)))
        }
        Err(SendTimeoutError::Disconnected((_, back))) => {
            (DISCONNECTED, Err(SendTimeoutError::Disconnected(back)))
        }
    };
    record::note(Operation::at(Kind::Sent, site), code);
    result
}

/// Records the result of a receive.
#[inline]
pub(super) fn received<T>(
    result: Result<Tagged<T>, RecvTimeoutError>,
    site: Site,
) -> Result<T, RecvTimeoutError> {
    let (code, result) = match result {
        Ok((tag, message)) => (DONE + tag, Ok(message)),
        Err(RecvTimeoutError::Timeout) => (TIMEOUT, Err(RecvTimeoutError::Timeout)),
        Err(RecvTimeoutError::Disconnected) => (DISCONNECTED, Err(RecvTimeoutError::Disconnected)),
    };
    record::note(Operation::at(Kind::Received, site), code);
    result
}

/// Records what a timer has delivered.
pub(super) fn received_time(
    result: Result<std::time::Instant, RecvTimeoutError>,
    site: Site,
) -> Result<Instant, RecvTimeoutError> {
    let tag = |time| record::current().map_or(0, |thread| thread.nanoseconds_to(time));
    received(result.map(Instant::from_os).map(|time| (tag(time), time)), site)
}

/// Returns the time that a timer has delivered in the record.
pub(super) fn replay_time(site: Site) -> Result<Instant, RecvTimeoutError> {
    let elapsed = Duration::from_nanos(replay_receive(site)?);
    Ok(record::current().expect("only a replay has this timer").record.instant(elapsed))
}

fn replay_receive(site: Site) -> Result<u64, RecvTimeoutError> {
    match replay(Kind::Received, site) {
        TIMEOUT => Err(RecvTimeoutError::Timeout),
        DISCONNECTED => Err(RecvTimeoutError::Disconnected),
        code => Ok(code - DONE),
    }
}

/// Returns the recorded result of an operation on a channel of a replay.
pub(super) fn replay(kind: Kind, site: Site) -> u64 {
    replayer().take(Operation::at(kind, site)).expect("an operation on a channel is not a read")
}

fn replayer() -> Replayer {
    record::replayer().expect("only the threads of a replay can use its channels")
}

/// A channel of a replay.
pub(super) struct Mailbox<T> {
    pub(super) capacity: Option<usize>,
    messages: Mutex<VecDeque<Tagged<T>>>,
}

impl<T> Mailbox<T> {
    pub(super) fn new(capacity: Option<usize>) -> Mailbox<T> {
        Mailbox { capacity, messages: Mutex::default() }
    }

    pub(super) fn len(&self) -> usize {
        self.messages.lock().len()
    }

    pub(super) fn send(&self, message: T, site: Site) -> Result<(), SendTimeoutError<T>> {
        watch::refuse(site);
        let (tag, message) = tagged(message);
        watch::tell(Action::Queued(ptr::from_ref(self).addr(), self.len()));
        self.messages.lock().push_back((tag, message));
        match replay(Kind::Sent, site) {
            TIMEOUT => Err(SendTimeoutError::Timeout(self.remove(tag, false, site))),
            DISCONNECTED => Err(SendTimeoutError::Disconnected(self.remove(tag, false, site))),
            _ => Ok(()),
        }
    }

    pub(super) fn receive(&self, site: Site) -> Result<T, RecvTimeoutError> {
        Ok(self.remove(replay_receive(site)?, true, site))
    }

    /// Takes a message out, for its receiver or for a sender that gets it back.
    fn remove(&self, tag: u64, is_received: bool, site: Site) -> T {
        let mut found = None;
        let mut is_found = || {
            let mut messages = self.messages.lock();
            let position = messages.iter().position(|(other, _)| *other == tag);
            found = position.and_then(|position| Some((position, messages.remove(position)?)));
            found.is_some()
        };
        replayer().ensure(&mut is_found, Reason::MessageIsMissing, site);
        let (position, (_, message)) = found.expect("the replay has not departed");
        watch::tell(Action::Removed { channel: ptr::from_ref(self).addr(), position, is_received });
        message
    }
}

/// A channel that is full or empty now is one whose time limit of zero has passed.
#[inline]
pub(super) fn full_as_timeout<T>(error: TrySendError<T>) -> SendTimeoutError<T> {
    match error {
        TrySendError::Full(message) => SendTimeoutError::Timeout(message),
        TrySendError::Disconnected(message) => SendTimeoutError::Disconnected(message),
    }
}

#[inline]
pub(super) fn timeout_as_full<T>(error: SendTimeoutError<T>) -> TrySendError<T> {
    match error {
        SendTimeoutError::Timeout(message) => TrySendError::Full(message),
        SendTimeoutError::Disconnected(message) => TrySendError::Disconnected(message),
    }
}

pub(super) fn empty_as_timeout(error: TryRecvError) -> RecvTimeoutError {
    if error.is_empty() { RecvTimeoutError::Timeout } else { RecvTimeoutError::Disconnected }
}

pub(super) fn timeout_as_empty(error: RecvTimeoutError) -> TryRecvError {
    if error.is_timeout() { TryRecvError::Empty } else { TryRecvError::Disconnected }
}
