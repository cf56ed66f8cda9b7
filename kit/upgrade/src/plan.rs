//! The changes that an upgrade will make, and its report.

use crate::files::{LOCK_FILE, ORIGINALS, link_before};
use crate::{Handout, OldTree, Record, Style, Tree};
use course::{Error, Result};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::{Path, PathBuf};

pub(crate) struct Plan<'t> {
    pub old: &'t OldTree,
    pub new: &'t Handout,
    /// Only files that will differ from the old tree's.
    pub changes: Changes,
    /// The record afterwards. For a file that stays old, it keeps the old hash.
    pub record: Record,
    /// The kit's changes that the owner must make by hand, as the files that show them.
    pub differences: Tree,
    /// Sentences for the end of the report.
    pub remarks: Vec<String>,
    notes: Vec<(Outcome, String)>,
}

pub(crate) type Changes = BTreeMap<PathBuf, Change>;

#[derive(Clone)]
pub(crate) struct Change {
    /// `None` removes the file.
    pub text: Option<Vec<u8>>,
    /// Whether the old file gets a copy.
    pub is_copied: bool,
}

/// The labels of the report, in its order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outcome {
    Upgraded,
    Changed,
    Kept,
    Merged,
    Replaced,
    StaysOld,
}

impl Outcome {
    fn label(self) -> &'static str {
        match self {
            Outcome::Upgraded => "upgraded",
            Outcome::Changed => "changed",
            Outcome::Kept => "kept",
            Outcome::Merged => "merged",
            Outcome::Replaced => "replaced",
            Outcome::StaysOld => "stays old",
        }
    }
}

impl<'t> Plan<'t> {
    pub(crate) fn new(old: &'t OldTree, new: &'t Handout) -> Plan<'t> {
        let mut record = new.record.clone();
        if old.style() == Style::Exercise {
            record.style = Some(Style::Exercise);
        }
        Plan {
            old,
            new,
            changes: Changes::new(),
            record,
            differences: Tree::new(),
            remarks: Vec::new(),
            notes: Vec::new(),
        }
    }

    pub(crate) fn set(&mut self, path: &Path, change: Change) {
        if change.text.as_ref() == self.old.files.get(path) {
            self.changes.remove(path);
        } else {
            self.changes.insert(path.to_owned(), change);
        }
    }

    /// Returns the text that a file will have.
    pub(crate) fn file(&self, path: &Path) -> Option<&[u8]> {
        match self.changes.get(path) {
            Some(change) => change.text.as_deref(),
            None => self.old.files.get(path).map(Vec::as_slice),
        }
    }

    pub(crate) fn note(&mut self, outcome: Outcome, text: String) {
        self.notes.push((outcome, text));
    }

    /// Notes that a file or a crate stays old. `why` follows the word "because".
    pub(crate) fn could_not_update(&mut self, what: impl Display, why: &str) {
        self.note(Outcome::StaysOld, format!("{what}: could not be updated, because {why}"));
    }

    /// Notes that a file now contains the changes of both sides.
    pub(crate) fn note_merge(&mut self, path: &Path) {
        let note = format!("{}: now contains your changes and the newer version's", path.display());
        self.note(Outcome::Merged, note);
    }

    pub(crate) fn notes_of(&self, outcome: Outcome) -> impl Iterator<Item = &str> {
        self.notes.iter().filter(move |(own, _)| *own == outcome).map(|(_, text)| text.as_str())
    }

    pub(crate) fn record_as_new(&mut self, path: &Path) {
        match self.new.record.hashes.get(path) {
            Some(hash) => self.record.hashes.insert(path.to_owned(), hash.clone()),
            None => self.record.hashes.remove(path),
        };
    }

    /// Makes the record describe a file of the old tree, instead of the handout's.
    pub(crate) fn record_as_old(&mut self, path: &Path) {
        let is_untouched = self.old.is_untouched(path) == Some(true);
        let hash = if is_untouched { self.old.hashes.get(path) } else { self.old.original(path) };
        match hash {
            Some(hash) => self.record.hashes.insert(path.to_owned(), hash.clone()),
            None => self.record.hashes.remove(path),
        };
    }

    /// Git never sees the kit's text of a merged file, so the tree keeps it while it is needed.
    pub(crate) fn keep_originals_of_merged_files(&mut self) {
        let old = self.old;
        let new = self.new;
        for (path, text) in new.files.iter().filter(|(path, _)| *path != Path::new(LOCK_FILE)) {
            let planned = self.changes.get(path).and_then(|change| change.text.as_ref());
            let is_newer = new.record.hashes.get(path) == self.record.hashes.get(path);
            if is_newer && planned.is_some_and(|planned| planned != text) {
                self.keep_original(path);
            }
        }
        for path in old.files.keys().filter(|path| path.starts_with(ORIGINALS)) {
            if !self.record.hashes.values().any(|hash| path.ends_with(hash)) {
                self.set(path, Change { text: None, is_copied: false });
            }
        }
    }

    /// Keeps the kit's newer text of a file, from which the next merge starts.
    pub(crate) fn keep_original(&mut self, path: &Path) {
        if let Some(hash) = self.new.record.hashes.get(path) {
            let change = Change { text: self.new.files.get(path).cloned(), is_copied: false };
            self.set(&Path::new(ORIGINALS).join(hash), change);
        }
    }

    pub(crate) fn add_record(&mut self) {
        let text = Some(self.record.to_text().into_bytes());
        self.set(Path::new(Record::FILE), Change { text, is_copied: false });
    }

    /// A change behind a link would affect files outside the tree.
    pub(crate) fn refuse_links(&self) -> Result<()> {
        let Some(link) = self.changes.keys().find_map(|path| link_before(&self.old.root, path))
        else {
            return Ok(());
        };
        Err(Error::usage(format!(
            "{} is a symbolic link, and the upgrade does not change files through links: replace \
             the link with a copy of what it points to, and run the upgrade again",
            link.display()
        )))
    }

    pub(crate) fn report(&self) -> String {
        let name = self.old.root.display();
        let version = course::version();
        let is_unchanged = self.changes.keys().all(|path| path == Path::new(Record::FILE));
        let is_whole = self.notes_of(Outcome::StaysOld).next().is_none();
        let mut report = match (is_unchanged, is_whole) {
            (true, true) => format!("{name} is up to date, at version {version}"),
            (true, false) => {
                format!("{name} has version {version}, but some files could not be updated.")
            }
            (false, _) if self.new.is_release => format!("{name} is now at version {version}."),
            (false, _) => format!(
                "{name} is now at version {version}. Your code, scenarios and progress were kept."
            ),
        };
        let mut notes: Vec<_> = self.notes.iter().collect();
        notes.sort_by_key(|(outcome, _)| *outcome);
        for (outcome, text) in notes {
            report += &format!("\n  {:9}  {text}", outcome.label());
        }
        for remark in &self.remarks {
            report += &format!("\n{remark}");
        }
        report
    }
}
