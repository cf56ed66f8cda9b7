//! Requests from a cluster's operator to its servers.

use labrpc::Rpc;
use raft::ServerId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The status of a server.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    pub term: u64,
    pub leads: bool,
    pub log_bytes: usize,
    pub snapshot_bytes: usize,
    /// Whether the operator has disconnected the server from the others.
    pub cut: bool,
    /// The members as this server knows them. Empty if it has not joined, or cannot change them.
    #[serde(with = "numbers")]
    pub members: BTreeSet<ServerId>,
}

/// The status of each server, or `None` if it does not answer.
pub type Statuses = Vec<Option<Status>>;

/// A request from the operator. Only a question for the status returns one.
#[derive(Serialize, Deserialize)]
pub(crate) enum Admin {
    /// Asks for the server's status.
    Status,
    /// Disconnects the server from all others and from clients, or connects it again. The server
    /// keeps running.
    Cut(bool),
    /// Asks the leader to change the members to these.
    ChangeMembers(#[serde(with = "numbers")] BTreeSet<ServerId>),
}

impl Rpc for Admin {
    const NAME: &'static str = "Admin.Request";
    type Reply = Option<Status>;
}

/// Encodes servers by their numbers, because a student's `ServerId` need not be serializable.
mod numbers {
    use super::{BTreeSet, Deserialize, Serialize, ServerId};
    use serde::{Deserializer, Serializer};

    #[derive(PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    struct Number(usize);

    pub(super) fn serialize<S: Serializer>(
        ids: &BTreeSet<ServerId>,
        to: S,
    ) -> Result<S::Ok, S::Error> {
        to.collect_seq(ids.iter().map(|id| Number(id.0)))
    }

    pub(super) fn deserialize<'d, D: Deserializer<'d>>(
        from: D,
    ) -> Result<BTreeSet<ServerId>, D::Error> {
        Ok(BTreeSet::<Number>::deserialize(from)?.iter().map(|it| ServerId(it.0)).collect())
    }
}
