//! Tracks which incarnation of each server is up, and when the server last crashed. All rules need
//! this.

use crate::broken::{BrokenInvariant, EventStamp};
use course::CauseId;
use trace::{Event, EventKind, Incarnation};

/// What the rules must know about the tested cluster.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Options {
    pub servers: usize,
    /// Whether state must be saved before a message reveals it: from part 2C on.
    pub persistence: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Liveness {
    servers: Vec<ServerLiveness>,
}

#[derive(Debug, Default, Clone)]
struct ServerLiveness {
    /// The incarnation that is up.
    up: Option<u64>,
    /// When the server last crashed.
    crashed: Option<EventStamp>,
}

/// The server that an event is about, and its state at that moment.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Actor {
    /// The server. If a reply is delivered, this is the sender of the request.
    pub by: Incarnation,
    pub at: EventStamp,
    /// Whether this incarnation is up. If not, what it says does not count.
    pub is_up: bool,
    /// When the server last crashed.
    pub crashed: Option<EventStamp>,
}

impl Liveness {
    pub(crate) fn new(servers: usize) -> Liveness {
        Liveness { servers: vec![ServerLiveness::default(); servers] }
    }

    /// Handles the next event. Returns the server that the event is about, which always belongs to
    /// the cluster, or `None` if the rules ignore the event.
    ///
    /// The rules ignore what a server says, saves or applies after its crash. (A thread may still
    /// be saving to the old disk.) But messages that reach it then, and snapshots that it takes,
    /// may reach its next incarnation, because its disk is copied later. And what it reports about
    /// its shards may clear other servers.
    pub(crate) fn see(&mut self, event: &Event) -> Option<Actor> {
        let (by, at) = (event.what.incarnation()?, EventStamp::of(event));
        let server = self.servers.get_mut(by.server)?;
        match event.what {
            EventKind::Started { .. } => server.up = Some(by.number),
            EventKind::Crashed { .. } if server.up == Some(by.number) => {
                *server = ServerLiveness { up: None, crashed: Some(at) };
            }
            _ => {}
        }
        let is_up = server.up == Some(by.number);
        let says_or_does = matches!(
            event.what,
            EventKind::Sent { .. }
                | EventKind::Answered { .. }
                | EventKind::Saved { .. }
                | EventKind::Took { .. }
                | EventKind::Applied { .. }
                | EventKind::AppliedSnapshot { .. }
                | EventKind::Said { .. }
        );
        (is_up || !says_or_does).then_some(Actor { by, at, is_up, crashed: server.crashed })
    }
}

impl Actor {
    /// Reports that the server contradicts what it said or did earlier. If it has crashed since,
    /// it may not have saved that `thing`. Otherwise, `why` is the likely reason, if there is one.
    pub(crate) fn contradiction(
        self,
        earlier: EventStamp,
        invariant: CauseId,
        what: String,
        (thing, why): (&str, &str),
    ) -> BrokenInvariant {
        let crash = self.crashed.filter(|at| *at >= earlier);
        let why = match crash {
            Some(at) => {
                format!("; it crashed in between, at {at}: was the {thing} saved and read back?")
            }
            None => why.to_owned(),
        };
        BrokenInvariant::of(invariant, what + &why, [earlier].into_iter().chain(crash))
    }
}

/// Returns the number of servers in a majority.
pub(crate) fn quorum(servers: usize) -> usize {
    servers / 2 + 1
}
