//! The threads that were waiting when a test failed.

use serde::{Deserialize, Serialize};

/// The table of waiting threads. It begins with the most suspicious ones.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct WaitingThreads {
    pub rows: Vec<ThreadRow>,
    /// The lines below the rows, such as `and 3 more`.
    pub remarks: Vec<String>,
}

/// One thread, or several that do the same thing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ThreadRow {
    /// Such as `S1/ticker`, or `S0 to S6/replicator (x42)`.
    pub name: String,
    /// The name without its number, for a single thread with a name such as `S2/submits-9`.
    pub family: Option<String>,
    /// What the threads are doing, and where: `sleeps up to 0.100 s, in raft/src/lib.rs:7`.
    pub doing: String,
    /// How long they have been waiting, such as `2.300 s`.
    pub waited: Option<String>,
    /// The line at which they wait (`file:line`).
    pub place: Option<String>,
    /// More lines about these threads: their callers, and their locks that others wait for.
    pub details: Vec<String>,
    /// Whether the threads only wait for work, such as the next entry to apply.
    pub is_idle_applier: bool,
    /// Whether these are threads of the test, in a call of the student's code.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_call: bool,
    /// The names of the servers that these threads work for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub servers: Vec<String>,
    /// The learner's lines that have called the one at `place`, the innermost first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub callers: Vec<String>,
    /// The lines at which the threads have taken locks that others wait for.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub held_locks: Vec<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub waits_for_lock: bool,
    /// Whether a server's thread has waited for long, and without a deadline.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_long_wait: bool,
    /// Whether one of the threads waits for itself, perhaps through others.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_in_cycle: bool,
    /// Whether the thread is a cycle by itself.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub waits_for_itself: bool,
}

impl ThreadRow {
    /// Whether some of these threads work for this server.
    pub fn is_of_server(&self, server: &str) -> bool {
        // The rows of earlier releases have only their names.
        let named = self.name.split_once('/').map(|(server, _)| server);
        named == Some(server) || self.servers.iter().any(|own| own == server)
    }
}

impl WaitingThreads {
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty() && self.remarks.is_empty()
    }
}

#[test]
fn a_row_belongs_to_each_of_its_servers() {
    let servers = ["S0", "S1", "S2"].map(String::from).into();
    let row = ThreadRow { name: "S0 to S2/applier".into(), servers, ..ThreadRow::default() };
    assert_eq!(["S1", "S3"].map(|server| row.is_of_server(server)), [true, false]);
}
