//! The parts of the course, and what a solution can do once it has finished each of them.

use crate::GroupName;
use Feature::{Configurations, Keys, Members, ServiceSnapshots};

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
    /// Writes have versions instead of request numbers, and a controller is a client.
    Versions,
    /// A scenario may kill that controller.
    Deaths,
}

/// The word of each feature, in their order.
const WORDS: [&str; 11] = [
    "Commands",
    "RawCommands",
    "Crashes",
    "TestSnapshots",
    "ServiceSnapshots",
    "Members",
    "Keys",
    "Configurations",
    "Groups",
    "Versions",
    "Deaths",
];

/// A part of the course in one edition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Part {
    pub name: &'static str,
    pub(crate) edition: &'static str,
    /// Whether the part has each of the `WORDS`.
    has_word: [bool; WORDS.len()],
    /// The number of servers in each group, unless a scenario may choose it.
    pub(crate) servers: Option<usize>,
}

impl Part {
    /// Creates a part from its row in the table of the course. Each word is a [`Feature`].
    ///
    /// # Panics
    /// If a word is unknown.
    pub const fn new(
        edition: &'static str,
        name: &'static str,
        mut words: &[&str],
        servers: Option<usize>,
    ) -> Part {
        let mut has_word = [false; WORDS.len()];
        while let [word, rest @ ..] = words {
            let mut position = 0;
            while !are_equal(WORDS[position].as_bytes(), word.as_bytes()) {
                position += 1;
            }
            has_word[position] = true;
            words = rest;
        }
        Part { name, edition, has_word, servers }
    }

    /// The part of [`Part::ALL`] with this name, regardless of case.
    pub fn named(name: &str) -> Option<Part> {
        Part::ALL.into_iter().find(|part| part.name.eq_ignore_ascii_case(name))
    }

    pub fn has(self, feature: Feature) -> bool {
        self.has_word[feature as usize]
    }

    /// The groups that have servers if the part has several.
    pub fn groups(self) -> [GroupName; 3] {
        GroupName::first_three(self.has(Feature::Versions))
    }

    /// Whether the part tests Raft by itself, with members that never change.
    pub fn is_plain_raft(self) -> bool {
        !(self.has_clients() || self.has(ServiceSnapshots) || self.has(Members))
    }

    pub fn has_clients(self) -> bool {
        self.has(Keys) || self.has(Configurations)
    }
}

/// `==` cannot be used in a constant.
const fn are_equal(one: &[u8], other: &[u8]) -> bool {
    match (one, other) {
        ([first, one @ ..], [second, other @ ..]) => *first == *second && are_equal(one, other),
        _ => one.len() == other.len(),
    }
}
