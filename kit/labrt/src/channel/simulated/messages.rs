//! The messages in a simulated channel.

use std::collections::VecDeque;
use std::mem::{self, ManuallyDrop};

/// If dropping one message panics, the others are leaked, as on the OS. A second panic would abort
/// the process.
pub(super) struct Messages<T>(pub(super) VecDeque<T>);

impl<T> Messages<T> {
    pub(super) fn new() -> Messages<T> {
        Messages(VecDeque::new())
    }
}

impl<T> Drop for Messages<T> {
    fn drop(&mut self) {
        let mut left = ManuallyDrop::new(mem::take(&mut self.0));
        while left.pop_front().is_some() {}
        drop(ManuallyDrop::into_inner(left));
    }
}
