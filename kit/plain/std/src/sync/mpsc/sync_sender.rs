//! The sending side of a channel with a capacity.

use std::fmt;
use std::sync::Arc;

use labrt::channel;

use super::store::{Store, Ticket};
use super::{SendError, TrySendError};

/// The sending side of a [`sync_channel`](super::sync_channel). Clones send to the same channel.
pub struct SyncSender<T>(pub(super) Sink<T>);

pub(super) enum Sink<T> {
    /// A send waits until its message is taken.
    Rendezvous(channel::Sender<T>),
    Stored(channel::Sender<Ticket>, Arc<Store<T>>),
}

impl<T> SyncSender<T> {
    /// Sends a message as soon as there is room.
    ///
    /// # Errors
    /// Returns the message if the receiver is gone.
    #[track_caller]
    pub fn send(&self, t: T) -> Result<(), SendError<T>> {
        match &self.0 {
            Sink::Rendezvous(real) => real.send(t).map_err(|error| SendError(error.0)),
            Sink::Stored(tickets, store) => {
                let ticket = store.put(t);
                tickets.send(ticket).map_err(|_| SendError(store.take(ticket)))?;
                store.mark_sent(ticket);
                Ok(())
            }
        }
    }

    /// Sends if there is room now, without waiting.
    ///
    /// # Errors
    /// Returns the message if there is no room, or if the receiver is gone.
    #[track_caller]
    pub fn try_send(&self, t: T) -> Result<(), TrySendError<T>> {
        match &self.0 {
            Sink::Rendezvous(real) => real.try_send(t).map_err(|error| to_std_error(error, |t| t)),
            Sink::Stored(tickets, store) => {
                let ticket = store.put(t);
                tickets
                    .try_send(ticket)
                    .map_err(|error| to_std_error(error, |it| store.take(it)))?;
                store.mark_sent(ticket);
                Ok(())
            }
        }
    }
}

/// Converts the error to std's. `message` returns the message for the value that was refused.
fn to_std_error<U, T>(
    error: channel::TrySendError<U>,
    message: impl FnOnce(U) -> T,
) -> TrySendError<T> {
    match error {
        channel::TrySendError::Full(value) => TrySendError::Full(message(value)),
        channel::TrySendError::Disconnected(value) => TrySendError::Disconnected(message(value)),
    }
}

impl<T> Clone for SyncSender<T> {
    fn clone(&self) -> SyncSender<T> {
        SyncSender(match &self.0 {
            Sink::Rendezvous(real) => Sink::Rendezvous(real.clone()),
            Sink::Stored(tickets, store) => Sink::Stored(tickets.clone(), store.clone()),
        })
    }
}

impl<T> fmt::Debug for SyncSender<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SyncSender").finish_non_exhaustive()
    }
}
