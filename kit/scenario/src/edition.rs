//! The parts that the scenarios of one edition of the course may name.

use crate::Part;
use std::sync::LazyLock;

/// Reads scenarios. The same name may mean different parts in different editions.
#[derive(Debug, Clone)]
pub struct Edition {
    pub(crate) name: &'static str,
    pub(crate) parts: Vec<Part>,
    pub(crate) other_names: Vec<(&'static str, &'static str)>,
}

/// Returns the edition of this process, with the parts whose rows have `scenarios`.
pub fn edition() -> &'static Edition {
    static EDITION: LazyLock<Edition> = LazyLock::new(|| {
        let table = course::edition();
        let part = |row: &'static course::Part| {
            let features = row.scenarios.as_deref()?;
            Some(Part { name: &row.name, edition: table.name(), features, servers: row.servers })
        };
        let other_names = table.outline.other_names.iter();
        Edition {
            name: table.name(),
            parts: table.course.parts.iter().filter_map(part).collect(),
            other_names: other_names.map(|(theirs, ours)| (&**theirs, &**ours)).collect(),
        }
    });
    &EDITION
}

impl Edition {
    pub fn parts(&self) -> &[Part] {
        &self.parts
    }

    /// The part with this name, or with this other name, regardless of case.
    pub fn part(&self, name: &str) -> Option<Part> {
        let other = self.other_names.iter().find(|(theirs, _)| theirs.eq_ignore_ascii_case(name));
        let name = other.map_or(name, |(_, ours)| ours);
        self.parts.iter().copied().find(|part| part.name.eq_ignore_ascii_case(name))
    }
}
