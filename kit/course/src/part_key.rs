//! What a part is, whatever an edition calls it.

use crate::DEFAULT_EDITION;
use serde::Deserialize;
use std::borrow::Cow;

/// Users type the names of parts, and code compares their keys. The key is the part's name in the
/// edition that defines it: `2A` in the default edition, `2026/2A` in another. A hunt and a part
/// beyond the course have the key of the part that they extend.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(transparent)]
pub struct PartKey(Cow<'static, str>);

impl PartKey {
    pub(crate) const MAPREDUCE: PartKey = PartKey(Cow::Borrowed("1A"));
    pub const ELECTION: PartKey = PartKey(Cow::Borrowed("2A"));
    pub const REPLICATION: PartKey = PartKey(Cow::Borrowed("2B"));
    pub const PERSISTENCE: PartKey = PartKey(Cow::Borrowed("2C"));
    pub const MEMBERS: PartKey = PartKey(Cow::Borrowed("5A"));
    pub const LOCK: PartKey = PartKey(Cow::Borrowed("2026/2B"));
    pub const MOVING_SHARDS: PartKey = PartKey(Cow::Borrowed("2026/5A"));
    pub const RIVAL_CONTROLLERS: PartKey = PartKey(Cow::Borrowed("2026/5C"));

    /// The key of a part that this edition defines.
    pub fn new(edition: &str, name: &str) -> PartKey {
        match edition {
            DEFAULT_EDITION => PartKey(name.to_owned().into()),
            _ => PartKey(format!("{edition}/{name}").into()),
        }
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Whether the default edition defines the part.
    pub fn is_of_default_edition(&self) -> bool {
        !self.0.contains('/')
    }
}
