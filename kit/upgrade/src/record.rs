//! What a tree records about itself in `tests/originals.txt`.

use crate::{Tree, git};
use sources::{Originals, hash};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The hashes of files, by their paths in a tree.
pub(crate) type Hashes = BTreeMap<PathBuf, String>;

/// The facts are `None` in trees up to 2026.6.
#[derive(Debug, Clone, Default)]
pub struct Record {
    pub style: Option<Style>,
    /// Identifies the clone that made the tree: the hash of its path. Courses share the kit's
    /// history and often its remote, so Git cannot tell them apart.
    pub origin: Option<String>,
    /// The time of that clone's last commit, in seconds since 1970. It orders trees of one version.
    pub commit_time: Option<u64>,
    /// The files as they were handed out.
    pub hashes: Hashes,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Style {
    Guided,
    Bare,
    /// The tree may have a planted bug, which step tests would reveal.
    Exercise,
}

const STYLES: [(Style, &str); 3] =
    [(Style::Guided, "guided"), (Style::Bare, "bare"), (Style::Exercise, "exercise")];

impl Record {
    pub const FILE: &str = Originals::FILE;

    /// Returns the record for files that this clone hands out.
    pub fn of_clone(clone: &Path, style: Style, files: &Tree) -> Record {
        Record {
            style: Some(style),
            origin: Some(hash(clone.to_string_lossy().as_bytes())),
            commit_time: git::commit_time(clone),
            hashes: hashes_of(files),
        }
    }

    /// A tree without a record gets an empty one.
    pub fn read(root: &Path) -> Record {
        let Originals { facts, hashes } = Originals::read(root);
        let mut facts = BTreeMap::from_iter(facts);
        let style = facts.remove("style").unwrap_or_default();
        Record {
            style: STYLES.iter().find(|(_, word)| *word == style).map(|(style, _)| *style),
            origin: facts.remove("origin"),
            commit_time: facts.remove("commit time").and_then(|time| time.parse().ok()),
            hashes: hashes.into_iter().collect(),
        }
    }

    pub fn to_text(&self) -> String {
        let style = STYLES.iter().find(|(style, _)| Some(*style) == self.style);
        let facts = [
            ("style", style.map(|(_, word)| word.to_string())),
            ("origin", self.origin.clone()),
            ("commit time", self.commit_time.map(|time| time.to_string())),
        ];
        let facts = facts.into_iter().filter_map(|(name, value)| Some((name.into(), value?)));
        let hashes = self.hashes.clone().into_iter().collect();
        Originals { facts: facts.collect(), hashes }.to_text()
    }
}

pub(crate) fn hashes_of(files: &Tree) -> Hashes {
    Originals::of(files).hashes.into_iter().collect()
}
