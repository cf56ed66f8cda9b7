//! Channels with one receiver, as in `std::sync::mpsc`.

use std::cell::Cell;
use std::fmt;
use std::marker::PhantomData;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::Arc;
use std::time::Duration;

use labrt::channel;

// Off the record: these are only the types of errors.
pub use std::sync::mpsc::{RecvError, RecvTimeoutError, SendError, TryRecvError, TrySendError};

mod store;
mod sync_sender;

use store::{Inbox, Store, Ticket};
use sync_sender::Sink;
pub use sync_sender::SyncSender;

/// A channel that holds any number of messages.
#[must_use]
#[track_caller]
pub fn channel<T>() -> (Sender<T>, Receiver<T>) {
    let (sender, receiver) = channel::unbounded();
    (Sender(sender), Receiver::new(Source::Direct(receiver)))
}

/// A channel that holds at most `bound` messages. With 0, a send waits until its message is taken.
#[must_use]
#[track_caller]
pub fn sync_channel<T>(bound: usize) -> (SyncSender<T>, Receiver<T>) {
    if bound == 0 {
        let (sender, receiver) = channel::bounded(0);
        return (SyncSender(Sink::Rendezvous(sender)), Receiver::new(Source::Direct(receiver)));
    }
    let ((sender, receiver), store) = (channel::bounded(bound), Arc::new(Store::new()));
    let sender = SyncSender(Sink::Stored(sender, store.clone()));
    (sender, Receiver::new(Source::Stored(receiver, Inbox(store))))
}

/// The sending side of a [`channel()`]. Clones send to the same channel.
pub struct Sender<T>(channel::Sender<T>);

impl<T> Sender<T> {
    /// Sends, without waiting.
    ///
    /// # Errors
    /// Returns the message if the receiver is gone.
    #[track_caller]
    pub fn send(&self, t: T) -> Result<(), SendError<T>> {
        self.0.send(t).map_err(|error| SendError(error.0))
    }
}

impl<T> Clone for Sender<T> {
    fn clone(&self) -> Sender<T> {
        Sender(self.0.clone())
    }
}

impl<T> fmt::Debug for Sender<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Sender").finish_non_exhaustive()
    }
}

/// The receiving side of a channel. Dropping it also drops the messages that were not received.
pub struct Receiver<T> {
    source: Source<T>,
    /// Only one thread can receive at a time.
    not_sync: PhantomData<Cell<()>>,
}

enum Source<T> {
    Direct(channel::Receiver<T>),
    /// The channel is dropped first, so that no send succeeds once the messages are gone.
    Stored(channel::Receiver<Ticket>, Inbox<T>),
}

// std's type has these implementations, too.
impl<T> Unpin for Receiver<T> {}
impl<T> UnwindSafe for Receiver<T> {}
impl<T> RefUnwindSafe for Receiver<T> {}

impl<T> Receiver<T> {
    fn new(source: Source<T>) -> Receiver<T> {
        Receiver { source, not_sync: PhantomData }
    }

    /// Waits for a message.
    ///
    /// # Errors
    /// If the channel is empty and all senders are gone.
    #[track_caller]
    pub fn recv(&self) -> Result<T, RecvError> {
        let received = match &self.source {
            Source::Direct(real) => real.recv(),
            Source::Stored(tickets, inbox) => tickets.recv().map(|it| inbox.0.take(it)),
        };
        received.map_err(|_| RecvError)
    }

    /// Takes a message if one is available, without waiting.
    ///
    /// # Errors
    /// If the channel is empty. The error says whether all senders are gone, too.
    #[track_caller]
    pub fn try_recv(&self) -> Result<T, TryRecvError> {
        let received = match &self.source {
            Source::Direct(real) => real.try_recv(),
            Source::Stored(tickets, inbox) => tickets.try_recv().map(|it| inbox.0.take(it)),
        };
        received.map_err(|error| match error {
            channel::TryRecvError::Empty => TryRecvError::Empty,
            channel::TryRecvError::Disconnected => TryRecvError::Disconnected,
        })
    }

    /// Like [`recv`](Receiver::recv), but waits for at most `timeout`.
    ///
    /// # Errors
    /// If the channel is empty and all senders are gone, or if the time limit passes.
    #[track_caller]
    pub fn recv_timeout(&self, timeout: Duration) -> Result<T, RecvTimeoutError> {
        let received = match &self.source {
            Source::Direct(real) => real.recv_timeout(timeout),
            Source::Stored(tickets, inbox) => {
                tickets.recv_timeout(timeout).map(|it| inbox.0.take(it))
            }
        };
        received.map_err(|error| match error {
            channel::RecvTimeoutError::Timeout => RecvTimeoutError::Timeout,
            channel::RecvTimeoutError::Disconnected => RecvTimeoutError::Disconnected,
        })
    }

    /// Receives until all senders are gone and no message is left.
    #[must_use]
    #[track_caller]
    pub fn iter(&self) -> Iter<'_, T> {
        labrt::source::note_iterator();
        Iter { receiver: self }
    }

    /// Takes the available messages, without waiting for more.
    #[must_use]
    pub fn try_iter(&self) -> TryIter<'_, T> {
        TryIter { receiver: self }
    }
}

impl<T> fmt::Debug for Receiver<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Receiver").finish_non_exhaustive()
    }
}

/// Iterates over messages as they arrive; see [`Receiver::iter`].
#[derive(Debug)]
pub struct Iter<'a, T: 'a> {
    receiver: &'a Receiver<T>,
}

impl<T> Iterator for Iter<'_, T> {
    type Item = T;
    #[track_caller]
    fn next(&mut self) -> Option<T> {
        self.receiver.recv().ok()
    }
}

/// Iterates over the available messages; see [`Receiver::try_iter`].
#[derive(Debug)]
pub struct TryIter<'a, T: 'a> {
    receiver: &'a Receiver<T>,
}

impl<T> Iterator for TryIter<'_, T> {
    type Item = T;
    #[track_caller]
    fn next(&mut self) -> Option<T> {
        self.receiver.try_recv().ok()
    }
}

/// Iterates over messages as they arrive, and owns the receiver.
#[derive(Debug)]
pub struct IntoIter<T> {
    receiver: Receiver<T>,
}

impl<T> Iterator for IntoIter<T> {
    type Item = T;
    #[track_caller]
    fn next(&mut self) -> Option<T> {
        self.receiver.recv().ok()
    }
}

impl<'a, T> IntoIterator for &'a Receiver<T> {
    type Item = T;
    type IntoIter = Iter<'a, T>;
    #[track_caller]
    fn into_iter(self) -> Iter<'a, T> {
        self.iter()
    }
}

impl<T> IntoIterator for Receiver<T> {
    type Item = T;
    type IntoIter = IntoIter<T>;
    #[track_caller]
    fn into_iter(self) -> IntoIter<T> {
        labrt::source::note_iterator();
        IntoIter { receiver: self }
    }
}
