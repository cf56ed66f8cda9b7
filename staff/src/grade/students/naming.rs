//! Keeps a grade from being stored under a name that is not a student's.

use crate::grade::names::{lowercase, words};
use crate::grade::results::sheet::Grade;
use crate::grade::students::roster::Roster;
use crate::grade::students::rows::{Row, Work};
use crate::grade::uploads::class::GRADESCOPE_FOLDER;
use crate::grade::uploads::files::name_without_archive_ending;
use crate::grade::uploads::upload_names::{ExportedName, names_nobody};
use course::Result;

/// What a command knows about the names of its students.
pub(crate) struct KnownNames<'k> {
    pub roster: Option<&'k Roster>,
    /// The saved rows, and the student whom the command names.
    pub rows: Vec<Row>,
}

impl KnownNames<'_> {
    /// Whether a folder or an archive with only one entry is a class with one student. Otherwise,
    /// it is that student's own upload.
    pub(crate) fn is_class_of_one(&self, folder: &str, entry: &str) -> Result<bool> {
        match self.roster {
            Some(roster) if roster.is_export_of_one(folder, entry) => return Ok(true),
            Some(roster) if roster.lists(folder) => return Ok(false),
            _ => {}
        }
        let [outer, inner] = [folder, entry].map(|it| name_without_archive_ending(it.as_ref()));
        let is_known = |name| self.rows.iter().any(|row| row.is_called(name));
        if names_nobody(&inner) || is_known(&outer) || ExportedName::parse(folder).is_some() {
            return Ok(false);
        }
        if names_nobody(&outer) || is_known(&inner) {
            return Ok(true);
        }
        // Archives often repeat their name: `ann.zip` contains `ann-raft`.
        let inner_words = words(&lowercase(&inner));
        let addition = inner_words.strip_prefix(&words(&lowercase(&outer))[..]);
        if addition.is_some_and(|words| words.is_empty() || names_nobody(&words.join(" "))) {
            return Ok(false);
        }
        Err(format!(
            "{folder} contains only {entry}, so either may be the student's name: add \
             STUDENT={outer:?} or STUDENT={inner:?}"
        )
        .into())
    }
}

/// The next upload with such a name would replace this student's grade. Gradescope gives every
/// upload the same name, but its script removes the row first.
pub(crate) fn refuse_nameless(works: &[Work], saved: &[Grade]) -> Result<()> {
    let is_taken = |name: &str| name == GRADESCOPE_FOLDER && saved.iter().any(|it| it.name == name);
    let is_nameless = |name: &str| names_nobody(name) || is_taken(name);
    let mut rows = works.iter().flat_map(|work| &work.rows);
    match rows.find(|row| row.student.is_none() && is_nameless(&row.name)) {
        None => Ok(()),
        Some(Row { name, .. }) => Err(format!(
            "nothing was graded, because {name:?} is not the name of a student. Name the student's \
             own folder in DIRS, or rename that upload"
        )
        .into()),
    }
}
