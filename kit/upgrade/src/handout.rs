//! The newer handout, from which an upgrade takes its files.

use crate::files::{LOCK_FILE, has_extension, in_student_crate, is_hidden, read_tree};
use crate::record::hashes_of;
use crate::{Record, Tree, Vendor};
use course::{Error, GIVEN_PARTS_FILE, Result};
use labos::files::is_executable;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

pub struct Handout {
    /// Whether a clone has just made it. Otherwise, the student has received it from a course.
    pub is_from_clone: bool,
    /// Whether the tree is the staff's own handout, whose changes a class will pull.
    pub is_release: bool,
    /// All files but the record and the list of given parts.
    pub(crate) files: Tree,
    pub(crate) executables: BTreeSet<PathBuf>,
    /// It has the hashes of `files`.
    pub(crate) record: Record,
    pub(crate) given_parts: String,
}

impl Handout {
    /// Refuses a tree in which someone has worked, because its crates are not skeletons.
    pub fn read(root: &Path) -> Result<Handout> {
        let name = root.display();
        let advice = "unpack the newer handout again, and run the command there";
        let mut record = Record::read(root);
        if record.hashes.is_empty() {
            let problem = format!("{} is missing or empty", Record::FILE);
            return Err(Error::usage(format!("{name} is incomplete, because {problem}: {advice}")));
        }
        let mut files = read_tree(root)?;
        let given_parts = files.remove(Path::new(GIVEN_PARTS_FILE)).unwrap_or_default();
        // Staff may have added pages and tests to the finished handout.
        files.retain(|path, _| {
            let is_page = path.starts_with("docs");
            let is_source = has_extension(path, "rs") && path.starts_with("tests");
            record.hashes.contains_key(path) || ((is_page || is_source) && !is_hidden(path))
        });
        files.entry(Vendor::CONFIGURATION.into()).and_modify(Vendor::remove_from);
        let hashes = hashes_of(&files);
        for (path, recorded) in &record.hashes {
            let problem = match hashes.get(path) {
                None if !path.starts_with("docs") && path != Path::new(LOCK_FILE) => "is missing",
                Some(hash) if hash != recorded && in_student_crate(path) => "was changed",
                _ => continue,
            };
            let file = root.join(path);
            let rule = "an upgrade must be run in an unchanged handout";
            let file = file.display();
            return Err(Error::usage(format!("{file} {problem}, but {rule}: {advice}")));
        }
        record.hashes = hashes;
        let executables = files.keys().filter(|path| is_executable(&root.join(path)));
        Ok(Handout {
            is_from_clone: false,
            is_release: false,
            executables: executables.cloned().collect(),
            files,
            record,
            given_parts: String::from_utf8_lossy(&given_parts).into_owned(),
        })
    }
}
