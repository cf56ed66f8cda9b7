//! A client's search for the server that can answer.

use std::collections::VecDeque;

use labrpc::{ClientEnd, Rpc};

/// The servers of one service, as a client sees them.
pub struct Servers {
    /// A ring, with the server that answered last at the front.
    ends: VecDeque<ClientEnd>,
}

impl Servers {
    /// Takes an end to each server.
    pub fn new(ends: Vec<ClientEnd>) -> Servers {
        Servers { ends: ends.into() }
    }

    /// Calls one server after the other until `answer` finds an answer in a reply, beginning with
    /// the server that answered last. Returns `None` after each server was asked once.
    pub fn ask<R: Rpc, T>(
        &mut self,
        request: &R,
        answer: impl Fn(R::Reply) -> Option<T>,
    ) -> Option<T> {
        for _ in 0..self.ends.len() {
            if let Some(found) = self.ends[0].call(request).and_then(&answer) {
                return Some(found);
            }
            self.ends.rotate_left(1);
        }
        None
    }
}
