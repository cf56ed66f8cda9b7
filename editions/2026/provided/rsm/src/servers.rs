//! The servers of one service, as a client sees them. This file is complete, and you need not use
//! it: it hides lost replies, which a clerk that says `Maybe` must notice.

use labrpc::{ClientEnd, Rpc};
use std::collections::VecDeque;

/// An end to each server of a service. The one that answered last comes first.
#[derive(Debug)]
pub struct Servers(VecDeque<ClientEnd>);

impl Servers {
    /// Takes an end to each server.
    #[must_use]
    pub fn new(ends: Vec<ClientEnd>) -> Servers {
        Servers(ends.into())
    }

    /// Calls one server after the other until `answer` finds an answer in a reply. Returns `None`
    /// after each server was asked once.
    pub fn ask<R: Rpc, T>(
        &mut self,
        request: &R,
        answer: impl Fn(R::Reply) -> Option<T>,
    ) -> Option<T> {
        let mut ends = self.0.iter().enumerate();
        let (asked, found) = ends.find_map(|(at, end)| Some((at, answer(end.call(request)?)?)))?;
        self.0.rotate_left(asked);
        Some(found)
    }
}
