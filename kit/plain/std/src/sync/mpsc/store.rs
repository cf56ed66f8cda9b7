//! The messages of a channel with a capacity.
//!
//! std drops such messages with the receiver, but labrt's channel keeps them until the senders are
//! gone too. So the messages wait here, and the channel carries a ticket for each. The channel
//! alone decides the order of the messages, and whether there is room.

use std::collections::VecDeque;
// Off the record: the channel decides the order, and a message travels with its ticket.
use std::sync::{Arc, Mutex, MutexGuard};

/// Identifies a message in its store.
pub(super) type Ticket = u64;

/// The lock is the real std's. It is never held at a scheduling point, or while a message is
/// dropped.
pub(super) struct Store<T>(Mutex<Contents<T>>);

struct Contents<T> {
    /// Sorted by ticket.
    messages: VecDeque<StoredMessage<T>>,
    next: Ticket,
    has_receiver: bool,
}

struct StoredMessage<T> {
    ticket: Ticket,
    /// False as long as the sender may want the message back.
    is_sent: bool,
    message: T,
}

impl<T> Contents<T> {
    fn find(&self, ticket: Ticket) -> Option<usize> {
        self.messages.binary_search_by_key(&ticket, |stored| stored.ticket).ok()
    }
}

impl<T> Store<T> {
    pub(super) fn new() -> Store<T> {
        Store(Mutex::new(Contents { messages: VecDeque::new(), next: 0, has_receiver: true }))
    }

    fn lock(&self) -> MutexGuard<'_, Contents<T>> {
        self.0.lock().expect("nothing panics while the store is locked")
    }

    /// Stores a message whose ticket the caller is about to send.
    pub(super) fn put(&self, message: T) -> Ticket {
        let mut contents = self.lock();
        let ticket = contents.next;
        contents.next += 1;
        contents.messages.push_back(StoredMessage { ticket, is_sent: false, message });
        ticket
    }

    /// Records that the ticket was sent. Drops the message if the receiver has gone since then.
    pub(super) fn mark_sent(&self, ticket: Ticket) {
        let mut contents = self.lock();
        let Some(at) = contents.find(ticket) else { return };
        contents.messages[at].is_sent = true;
        let unwanted = if contents.has_receiver { None } else { contents.messages.remove(at) };
        drop((contents, unwanted));
    }

    /// Removes the message of a ticket that was received, or that could not be sent.
    pub(super) fn take(&self, ticket: Ticket) -> T {
        let mut contents = self.lock();
        let stored = contents.find(ticket).and_then(|at| contents.messages.remove(at));
        stored.expect("each ticket has a message").message
    }
}

/// The receiver's handle to a store. Dropping it drops the messages that were sent.
pub(super) struct Inbox<T>(pub(super) Arc<Store<T>>);

impl<T> Drop for Inbox<T> {
    fn drop(&mut self) {
        let mut contents = self.0.lock();
        let sent: VecDeque<_>;
        (sent, contents.messages) = contents.messages.drain(..).partition(|stored| stored.is_sent);
        contents.has_receiver = false;
        drop((contents, sent));
    }
}
