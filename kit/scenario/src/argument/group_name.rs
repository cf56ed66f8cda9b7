//! The numbers of groups. As at MIT, they begin with 1 in a service with versions, and otherwise
//! with 100.

use super::{Argument, Words, smaller_numbers};
use std::fmt;

const FIRST_WITH_VERSIONS: u32 = 1;
const FIRST_WITHOUT_VERSIONS: u32 = 100;

/// The number of a group of servers in a sharded lab.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GroupName(pub u32);

impl GroupName {
    /// The groups that have servers in a sharded service without versions. For any part, use
    /// [`Part::groups`](crate::Part::groups).
    pub const REAL: [GroupName; 3] = GroupName::first_three(false);

    pub(crate) const fn first_three(has_versions: bool) -> [GroupName; 3] {
        let first = if has_versions { FIRST_WITH_VERSIONS } else { FIRST_WITHOUT_VERSIONS };
        [GroupName(first), GroupName(first + 1), GroupName(first + 2)]
    }

    /// 0 for the first group.
    pub fn index(self) -> usize {
        (self.0 - self.first_number()) as usize
    }

    fn first_number(self) -> u32 {
        if self.0 < FIRST_WITHOUT_VERSIONS { FIRST_WITH_VERSIONS } else { FIRST_WITHOUT_VERSIONS }
    }
}

impl fmt::Display for GroupName {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}", self.0)
    }
}

impl Argument for GroupName {
    const EXPECTED: &'static str = "the number of a group";

    /// The check of the step knows the part, and so which groups exist.
    fn read(words: Words<'_>) -> Option<(GroupName, usize)> {
        Some((GroupName(words.first()?.parse().ok()?), 1))
    }

    fn simpler(&self) -> Vec<GroupName> {
        smaller_numbers(self.0, self.first_number()).into_iter().map(GroupName).collect()
    }
}
