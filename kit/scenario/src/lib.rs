//! Scenarios as data: the faults and commands of a run, as a short text that people can read, edit
//! and keep. `docs/scenario-files.md` describes the language.
//!
//! ```
//! use scenario::Scenario;
//!
//! let text = "raftlab scenario 1\npart 2B\nstart 3 servers\nelect A\ngive A 2 commands\n";
//! let scenario: Scenario = text.parse().unwrap();
//! assert_eq!((scenario.servers(), scenario.steps.len()), (3, 3));
//! assert_eq!(scenario.to_string(), text);
//! ```
//!
//! This crate runs nothing. `hunt` generates scenarios and plays them, and `lab` shrinks and keeps
//! them.

#![cfg_attr(clippy, warn(unreachable_pub))]
#![forbid(unsafe_code)]

mod argument;
mod check;
mod edition;
mod file;
mod part;
mod shrink;
mod step;
mod table;

pub use argument::{
    Action, Bytes, Client, Commands, CrashPoint, GroupName, KeyOperation, List, Message, Number,
    Outage, Party, Percent, Role, Selection, Servers, Span, Subject, Times,
};
pub use course::Feature;
pub use edition::{Edition, edition};
pub use file::comments::comments;
pub use file::lines::decode;
pub use file::pasted::with_servers;
pub use file::{FILE_NAME, LineError};
pub use part::Part;
pub use shrink::Trial;
pub use step::Step;

// Cargo compiles this crate again if another tree has built it (.cargo/config.toml).
const _: Option<&str> = option_env!("RAFTLAB_TREE");

/// The steps of one run. The first step starts the servers, and no other step does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Scenario {
    pub part: Part,
    pub steps: Vec<Step>,
}

impl Scenario {
    /// The number of servers in each group, including the spares.
    pub fn servers(&self) -> usize {
        self.founders() + self.spares()
    }

    /// The number of servers that are members from the beginning.
    pub fn founders(&self) -> usize {
        match self.steps.first() {
            Some(
                Step::Start { servers }
                | Step::StartWithSpares { servers, .. }
                | Step::StartWithSnapshots { servers, .. },
            ) => servers.0 as usize,
            _ => 0,
        }
    }

    pub fn spares(&self) -> usize {
        match self.steps.first() {
            Some(Step::StartWithSpares { spares, .. }) => spares.0 as usize,
            _ => 0,
        }
    }

    /// The size of the Raft state at which a service takes a snapshot, if it takes any.
    pub fn max_raft_state(&self) -> Option<usize> {
        match self.steps.first() {
            Some(Step::StartWithSnapshots { size, .. }) => Some(size.0 as usize),
            _ => None,
        }
    }
}
