//! Writes the files of grades without destroying anything else. Each folder has a record of what
//! grading wrote there. Any other file that is in the way, such as a table that somebody has
//! edited, is kept as a numbered copy: `grades.csv.~1~`.

use crate::grade::results::corrections::CORRECTIONS_FILE;
use course::{Result, about};
use flate2::Crc;
use handout::files::replace_file;
use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

const RECORD_FILE: &str = ".staff-written.json";

pub(crate) struct OwnFiles {
    folder: PathBuf,
    /// The checksum of each file as grading wrote it, by name.
    written: BTreeMap<String, u32>,
    /// The copies that were made of other files.
    pub copies: Vec<PathBuf>,
}

impl OwnFiles {
    /// Without a readable record, no file counts as grading's own.
    pub(crate) fn in_folder(folder: &Path) -> OwnFiles {
        let record = fs::read(folder.join(RECORD_FILE)).unwrap_or_default();
        let written = serde_json::from_slice(&record).unwrap_or_default();
        OwnFiles { folder: folder.to_owned(), written, copies: Vec::new() }
    }

    /// Ensures that a file is copied before it is replaced, whoever wrote it.
    pub(crate) fn disown(&mut self, name: &str) {
        self.written.remove(name);
    }

    pub(crate) fn write(&mut self, name: &str, text: impl AsRef<[u8]>) -> Result<()> {
        let text = text.as_ref();
        let file = self.folder.join(name);
        let present = match fs::read(&file) {
            Ok(present) => Some(present),
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(error) => return Err(about(&file)(error)),
        };
        let is_foreign = |present: &Vec<u8>| {
            present != text && self.written.get(name) != Some(&checksum(present))
        };
        if let Some(present) = present.filter(is_foreign) {
            let copy = self.free_copy(name);
            replace_file(&copy, present)?;
            self.copies.push(copy);
        }
        replace_file(&file, text)?;
        self.written.insert(name.to_owned(), checksum(text));
        let record = serde_json::to_string(&self.written).map_err(|error| error.to_string())?;
        replace_file(&self.folder.join(RECORD_FILE), record)
    }

    /// Renames a file that must no longer be used, if it exists. Returns its new path.
    pub(crate) fn set_aside(&self, name: &str) -> Result<Option<PathBuf>> {
        let file = self.folder.join(name);
        let copy = self.free_copy(name);
        match fs::rename(&file, &copy) {
            Ok(()) => Ok(Some(copy)),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(about(&file)(error)),
        }
    }

    fn free_copy(&self, name: &str) -> PathBuf {
        let mut copies = (1..).map(|number| self.folder.join(format!("{name}.~{number}~")));
        copies.find(|copy| copy.symlink_metadata().is_err()).expect("there are enough numbers")
    }
}

fn checksum(bytes: &[u8]) -> u32 {
    let mut crc = Crc::new();
    crc.update(bytes);
    crc.sum()
}

/// Returns one notice for all copies, or `None` if there are none.
pub(crate) fn notice_of_copies(copies: &[PathBuf]) -> Option<String> {
    let first = copies.first()?.display();
    let more = match copies.len() - 1 {
        0 => String::new(),
        count => format!(", and {count} more"),
    };
    let advice = format!("To change points, use {CORRECTIONS_FILE}");
    Some(format!(
        "grading has replaced files that were edited by hand or written by an earlier release. \
         Their old contents are in {first}{more}. {advice}"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::Folder;
    use std::os::unix::fs::symlink;

    #[test]
    fn only_a_file_that_somebody_else_wrote_is_copied() {
        let folder = Folder::with(&["grades.csv"]);
        let read = |name: &str| fs::read_to_string(folder.at(name)).expect("readable");
        let write = |text: &str| {
            let mut files = OwnFiles::in_folder(&folder.at(""));
            files.write("grades.csv", text).expect("writable");
            assert_eq!(read("grades.csv"), text);
            files.copies
        };
        assert_eq!(write("first"), [folder.at("grades.csv.~1~")]);
        assert!(write("second").is_empty());
        folder.write("grades.csv", "second, with late days");
        assert_eq!(write("third"), [folder.at("grades.csv.~2~")]);
        assert_eq!(read("grades.csv.~1~"), "grades.csv");
        assert_eq!(read("grades.csv.~2~"), "second, with late days");
    }

    #[test]
    fn a_link_stays_a_link() {
        let folder = Folder::with(&["drive/table.csv"]);
        symlink(folder.at("drive/table.csv"), folder.at("grades.csv")).expect("writable");
        OwnFiles::in_folder(&folder.at("")).write("grades.csv", "new").expect("writable");
        assert_eq!(fs::read(folder.at("drive/table.csv")).expect("readable"), b"new");
    }
}
