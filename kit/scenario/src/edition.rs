//! The parts that the scenarios of one edition of the course may name.

use crate::{Part, built_in};

/// The edition to which a scenario belongs if it names none.
pub(crate) const DEFAULT_EDITION: &str = "2023";

/// Reads scenarios. The same name may mean different parts in different editions.
#[derive(Debug, Clone)]
pub struct Edition {
    pub(crate) name: &'static str,
    parts: Vec<Part>,
    other_names: Vec<(&'static str, &'static str)>,
}

impl Edition {
    /// Creates an edition without parts. Each of the other names comes before that of its part.
    pub fn new(name: &'static str, other_names: Vec<(&'static str, &'static str)>) -> Edition {
        Edition { name, parts: Vec::new(), other_names }
    }

    /// The edition of `tests/course.toml`, which `FromStr` reads.
    pub(crate) fn built_in() -> Edition {
        let empty = Edition::new(built_in::EDITION, built_in::OTHER_NAMES.to_vec());
        Edition { parts: Part::ALL.to_vec(), ..empty }
    }

    /// Adds a part, as [`Part::new`] makes it. A part without words has no scenarios.
    pub fn add(&mut self, name: &'static str, words: Option<&[String]>, servers: Option<usize>) {
        let Some(words) = words else { return };
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        self.parts.push(Part::new(self.name, name, &words, servers));
    }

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
