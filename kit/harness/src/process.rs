//! Servers in separate processes (`MODE=process`).
//!
//! The test's process runs the scenario, the network with its faults, and the rules, but none of
//! the solution's code. Each time a server starts, the test's process starts its own executable
//! again, as a *host*. The host runs the same test function up to the point where it creates the
//! cluster, and then turns into that one server ([`Host::present`]). So a server shares no memory
//! with the test or with other servers, a crash is a SIGKILL, and only a directory survives it.
//!
//! Both sides offer servers to each other ([`labrpc::Remote`]):
//!
//! ```text
//!   the test's process                                   a server's process
//!   0   the kit's handlers: assignment, ready     <-->   0   the kit's handlers: start, state
//!   1.. the server's client ends on the network   <--    1   the student's handlers
//! ```

mod host;
mod hosted;

pub use host::Host;
pub(crate) use host::run as host;
pub use hosted::Hosted;

use crate::settings::current;
use course::Mode;
use labrpc::Rpc;
use serde::{Deserialize, Serialize};
use std::fs;
use std::path::{Path, PathBuf};

/// The number that identifies the kit's own handlers, on each side.
const KIT_HANDLERS: u32 = 0;
/// The number that identifies the student's handlers, on the server's side.
const STUDENT_HANDLERS: u32 = 1;
/// The number of the first client end, on the test's side.
const FIRST_CLIENT_END: u32 = 1;

/// The names of the messages that a host sends: the two kinds of event that a server records; the
/// level, topic and text of a line of its log; the server's failure.
const SAVED_NOTE: &str = "saved";
const SHARDED_NOTE: &str = "sharded";
const LOG_NOTE: &str = "log";
const FAILURE_NOTE: &str = "failed";

/// A host's request to learn which server it should become.
#[derive(Serialize, Deserialize)]
struct Assignment;

impl Rpc for Assignment {
    const NAME: &'static str = "Test.Assignment";
    /// The server's disk, and the cluster's own data, which are encoded because only the cluster
    /// knows their type.
    type Reply = (PathBuf, Vec<u8>);
}

#[derive(Serialize, Deserialize)]
struct Ready;

impl Rpc for Ready {
    const NAME: &'static str = "Test.Ready";
    type Reply = ();
}

/// The directory for the disks of a run's servers. It is next to the run's outcome, and is removed
/// with it.
pub(crate) fn disks_beside(outcome: &Path) -> PathBuf {
    outcome.with_extension("disks")
}

fn disk_of(server: &str) -> PathBuf {
    let outcome = current().and_then(|test| test.request.result.clone()).unwrap_or_default();
    disks_beside(&outcome).join(server)
}

/// Ends the server processes that are still running, and removes their disks.
pub(crate) fn end_all() {
    if own_processes() {
        hosted::end_all();
        // Disks that cannot be removed now are removed with the files of the run.
        let _ = fs::remove_dir_all(disk_of(""));
    }
}

pub fn own_processes() -> bool {
    current().is_some_and(|test| test.request.mode == Mode::Process)
}
