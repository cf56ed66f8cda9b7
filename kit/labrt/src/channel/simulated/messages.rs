//! The messages in a simulated channel.

use std::collections::VecDeque;
use std::mem::{self, ManuallyDrop};
use std::ptr;

use crate::sim::engine::WaitToken;
use crate::watch::{self, Action};

/// If dropping one message panics, the others are leaked, as on the OS. A second panic would abort
/// the process.
pub(super) struct Messages<T>(pub(super) VecDeque<T>);

impl<T> Messages<T> {
    pub(super) fn new() -> Messages<T> {
        Messages(VecDeque::new())
    }

    pub(super) fn push(&mut self, message: T) {
        watch::tell(Action::Queued(ptr::from_ref(self).addr(), self.0.len()));
        self.0.push_back(message);
    }

    pub(super) fn pop(&mut self) -> Option<T> {
        let message = self.0.pop_front()?;
        watch::tell(Action::Dequeued(ptr::from_ref(self).addr(), self.0.len()));
        Some(message)
    }
}

/// Passes on a message that the calling thread leaves in a rendezvous, for the time of this wait.
pub(super) fn offered<T>(wait: WaitToken, message: T) -> T {
    watch::tell(Action::Offered(wait.task));
    message
}

/// Passes on a message that the calling thread has received in a rendezvous.
pub(super) fn met<T>(wait: WaitToken, message: T) -> T {
    watch::tell(Action::Met(wait.task));
    message
}

impl<T> Drop for Messages<T> {
    fn drop(&mut self) {
        let mut left = ManuallyDrop::new(mem::take(&mut self.0));
        while left.pop_front().is_some() {}
        drop(ManuallyDrop::into_inner(left));
    }
}
