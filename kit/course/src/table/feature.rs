//! The words of a part's `scenarios` in the table.

use serde::{Deserialize, Serialize};

/// Something that only some parts can do. A scenario may use only the features of its part.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Feature {
    /// The test gives commands to the servers directly.
    Commands,
    /// These commands go to Raft itself, so the test chooses their contents.
    RawCommands,
    Crashes,
    /// The test plays the service, and decides when it takes snapshots.
    TestSnapshots,
    /// The student's service takes snapshots at a size of the Raft state.
    ServiceSnapshots,
    Members,
    /// Clients read and write keys.
    Keys,
    /// Clients change and query the shard configuration.
    Configurations,
    /// There are several groups of servers.
    Groups,
    /// Writes have versions instead of request numbers, and a controller is a client.
    Versions,
    /// A scenario may kill that controller.
    Deaths,
}
