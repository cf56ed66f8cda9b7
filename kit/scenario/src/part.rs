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
}

impl Part {
    pub const ALL: [Part; 10] = [
        Part { name: "2A", features: &[] },
        Part { name: "2B", features: &[Commands, RawCommands] },
        Part { name: "2C", features: &[Commands, RawCommands, Crashes] },
        Part { name: "2D", features: &[Commands, RawCommands, Crashes, TestSnapshots] },
        Part { name: "3R", features: &[Commands, Crashes, ServiceSnapshots] },
        Part { name: "3A", features: &[Keys, Crashes] },
        Part { name: "3B", features: &[Keys, Crashes, ServiceSnapshots] },
        Part { name: "4A", features: &[Configurations, Crashes] },
        Part { name: "4B", features: &[Keys, Configurations, Groups, Crashes, ServiceSnapshots] },
        Part { name: "5A", features: &[Commands, RawCommands, Crashes, TestSnapshots, Members] },
    ];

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

    pub fn has_clients(self) -> bool {
        self.has(Keys) || self.has(Configurations)
    }
}
