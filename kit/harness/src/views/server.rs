//! What the recorder knows about one server that has a view.

use super::Site;
use super::pieces::Pieces;
use course::{SortedMap, SortedSet};
use labrpc::view_observer::Look;
use labrt::watch::Part;
use trace::Incarnation;
use trace::states::{State, Step};

pub(super) struct Server {
    pub(super) incarnation: Incarnation,
    /// Where the view was provided.
    pub(super) site: Site,
    /// `None` if a thread owns the state.
    pub(super) look: Option<Look>,
    pub(super) owner: Option<u64>,
    pub(super) parts: Vec<Part>,
    /// `None` until a look has succeeded.
    pub(super) state: Option<State>,
    /// The last event before the last look that succeeded.
    pub(super) seen_after: u64,
    pub(super) busy_looks: usize,
    /// The steps that threads have begun, and that have changed nothing so far.
    pub(super) begun: SortedMap<u64, Begun>,
    /// The threads that may have changed something since the last look that succeeded.
    pub(super) unseen: SortedSet<u64>,
    pub(super) pieces: Pieces,
    /// The step that a panic has ended, if it had changed something.
    pub(super) cut_short: Option<Step>,
}

/// A step that a thread has begun.
#[derive(Clone, Copy)]
pub(super) struct Begun {
    pub(super) after: u64,
    pub(super) site: Site,
    pub(super) handles: Option<u64>,
    /// The number of messages that an owner has received.
    pub(super) inputs: usize,
}

impl Server {
    pub(super) fn is_watched_at(&self, part: Part) -> bool {
        self.look.is_some() && self.parts.contains(&part)
    }
}
