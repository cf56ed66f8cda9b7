//! The parts of the course, and what a solution can do once it has finished each of them.

use Feature::{
    Commands, Configurations, Crashes, Groups, Keys, Members, RawCommands, ServiceSnapshots,
    TestSnapshots,
};

/// Something that only some parts can do. A scenario may use only the features of its part.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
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
}

/// The names that other courses have for our parts, as in `course::our_part`.
const OTHER_NAMES: [(&str, &str); 7] =
    [("A", "2A"), ("B", "2B"), ("C", "2C"), ("D", "2D"), ("3C", "2C"), ("3D", "2D"), ("4C", "3B")];

/// A part of the course, such as 2C.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Part {
    pub name: &'static str,
    features: &'static [Feature],
    /// The number of servers in each group, unless a scenario may choose it.
    pub(crate) servers: Option<usize>,
    /// Whether writes have versions instead of request numbers, and a controller is a client.
    pub(crate) is_versioned: bool,
}

const fn part(name: &'static str, features: &'static [Feature]) -> Part {
    Part { name, features, servers: None, is_versioned: false }
}

impl Part {
    pub const ALL: [Part; 10] = [
        part("2A", &[]),
        part("2B", &[Commands, RawCommands]),
        part("2C", &[Commands, RawCommands, Crashes]),
        part("2D", &[Commands, RawCommands, Crashes, TestSnapshots]),
        part("3R", &[Commands, Crashes, ServiceSnapshots]),
        part("3A", &[Keys, Crashes]),
        part("3B", &[Keys, Crashes, ServiceSnapshots]),
        part("4A", &[Configurations, Crashes]).with_servers(3),
        part("4B", &[Keys, Configurations, Groups, Crashes, ServiceSnapshots]).with_servers(3),
        part("5A", &[Commands, RawCommands, Crashes, TestSnapshots, Members]),
    ];

    const fn with_servers(self, servers: usize) -> Part {
        Part { servers: Some(servers), ..self }
    }

    /// The part with this name, regardless of case.
    pub fn named(name: &str) -> Option<Part> {
        Part::ALL.into_iter().find(|part| part.name.eq_ignore_ascii_case(name))
    }

    /// The part with this name in our course or in another.
    pub(crate) fn by_any_name(name: &str) -> Option<Part> {
        let other = OTHER_NAMES.iter().find(|(theirs, _)| theirs.eq_ignore_ascii_case(name));
        Part::named(other.map_or(name, |(_, ours)| ours))
    }

    pub fn has(self, feature: Feature) -> bool {
        self.features.contains(&feature)
    }

    /// Whether the part tests Raft by itself, with members that never change.
    pub fn is_plain_raft(self) -> bool {
        !(self.has_clients() || self.has(ServiceSnapshots) || self.has(Members))
    }

    pub fn has_clients(self) -> bool {
        self.has(Keys) || self.has(Configurations)
    }
}
