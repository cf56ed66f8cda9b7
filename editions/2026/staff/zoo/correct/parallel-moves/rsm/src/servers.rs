//! The client's side of a replicated service.

use std::time::Duration;

use labrpc::{ClientEnd, Rpc};

/// How long a client waits for one server before it tries the next.
const TIMEOUT: Duration = Duration::from_millis(500);

/// The servers of one service, as a client sees them.
pub struct Servers {
    ends: Vec<ClientEnd>,
    answered_last: usize,
}

impl Servers {
    /// Takes an end to each server.
    pub fn new(ends: Vec<ClientEnd>) -> Servers {
        Servers { ends, answered_last: 0 }
    }

    /// Calls one server after the other until `answer` finds an answer in a reply, beginning with
    /// the server that answered last. Returns `None` after each server was asked once.
    pub fn ask<R: Rpc, T>(
        &mut self,
        request: &R,
        answer: impl Fn(R::Reply) -> Option<T>,
    ) -> Option<T> {
        self.ask_noting_doubt(request, answer, &mut false)
    }

    /// Like `ask`, and sets `doubt` if any call ends without an answer.
    pub fn ask_noting_doubt<R: Rpc, T>(
        &mut self,
        request: &R,
        answer: impl Fn(R::Reply) -> Option<T>,
        doubt: &mut bool,
    ) -> Option<T> {
        for offset in 0..self.ends.len() {
            let place = (self.answered_last + offset) % self.ends.len();
            if let Some(found) = self.ends[place].call_within(request, TIMEOUT).and_then(&answer) {
                self.answered_last = place;
                return Some(found);
            }
            *doubt = true;
        }
        None
    }
}
