//! The parts of the course, and what a solution can do once it has finished each of them.

use crate::GroupName;
use course::Feature::{self, Configurations, Keys, Members, ServiceSnapshots};

/// A part of the course in one edition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Part {
    pub name: &'static str,
    pub(crate) edition: &'static str,
    pub(crate) features: &'static [Feature],
    /// The number of servers in each group, unless a scenario may choose it.
    pub(crate) servers: Option<usize>,
}

impl Part {
    pub fn has(self, feature: Feature) -> bool {
        self.features.contains(&feature)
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
