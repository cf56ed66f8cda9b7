//! The threads behind a message that has reached a service out of order.

use serde::{Deserialize, Serialize};

/// A command or a snapshot that does not follow what its service had received.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disorder {
    /// The event in which the service has received it.
    pub event: u64,
    pub index: u64,
    /// The index that the service had reached.
    pub last: u64,
    pub sender: Sender,
    /// A second thread that is involved.
    pub other: Option<(Relation, Sender)>,
}

/// A thread that sends on the apply channel.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sender {
    /// Empty if the thread has done nothing yet.
    pub thread: String,
    /// The `file:line` of its send, if it has got that far.
    pub place: Option<String>,
}

/// What the second thread has done.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Relation {
    /// It has moved lastApplied past the missing index, as the sender has for its own.
    TookEarlier,
    /// It was started before the sender, by the same line, and has delivered nothing.
    StartedEarlier,
    /// Its parent has moved lastApplied past the missing index, and it has delivered nothing.
    StartedByTaker,
    /// It is in the middle of a send on the same channel.
    SendsToo,
    /// It has sent the previous message, with a higher index, when the sender already had its own.
    Overtook,
    /// It has sent the previous message.
    SentLast,
}
