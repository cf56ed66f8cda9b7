//! Faults that a test chooses for single calls, in addition to the network's random ones.

use labrt::sync::ReplySlot;
use labrt::time::Duration;
use std::sync::Arc;

/// The faults of one call. A call whose message is lost fails after the same delay as a call to
/// an unreachable server.
#[doc(hidden)]
#[derive(Default)]
pub struct Interception {
    pub request: Option<Fate>,
    /// A reply that is held arrives even if its server has crashed in the meantime.
    pub reply: Option<Fate>,
}

/// The fault of one message.
#[doc(hidden)]
pub enum Fate {
    Lost,
    Held(Hold),
    /// A request arrives as usual, and once more when this copy is released. A call returns one
    /// reply, so this does nothing to replies.
    Copied(Hold),
}

/// Keeps a message in the network until `release` is filled, or for at most `limit`.
#[doc(hidden)]
#[derive(Clone)]
pub struct Hold {
    pub release: Arc<ReplySlot<()>>,
    pub limit: Option<Duration>,
}

impl Hold {
    /// Waits for the message, for at most `patience`. Returns whether it has gone on.
    #[track_caller]
    pub(crate) fn wait(&self, patience: Option<Duration>) -> bool {
        let limit = [self.limit, patience].into_iter().flatten().min();
        self.release.take(limit).is_some() || limit == self.limit
    }
}
