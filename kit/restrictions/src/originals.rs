//! A handout records a hash of each file outside the students' crates. A run warns about changes
//! that grading would ignore, and an upgrade keeps a copy of each changed file.

use crate::{Finding, Problem};
use course::student_crates;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Component, Path, PathBuf};

const HEADING: &str = "# Hashes of the files as they were handed out.\n";

const REPLACED_FOLDERS: [&str; 4] = ["kit", "labgob", "labrpc", "tests"];

/// The hashes of a tree's files as they were handed out. Up to 2026.5, handouts recorded only the
/// files that grading replaces.
pub struct Originals(Vec<(PathBuf, String)>);

impl Originals {
    pub const FILE: &str = "tests/originals.txt";

    /// A tree without a record has no originals.
    pub fn read(root: &Path) -> Originals {
        let record = fs::read_to_string(root.join(Originals::FILE)).unwrap_or_default();
        let mut hashes = Vec::new();
        for line in record.lines().filter(|line| !line.starts_with('#')) {
            if let Some((hash, path)) = line.split_once(' ')
                && Path::new(path).components().all(|it| matches!(it, Component::Normal(_)))
            {
                hashes.push((path.into(), hash.to_owned()));
            }
        }
        Originals(hashes)
    }

    pub fn paths(&self) -> impl Iterator<Item = &Path> {
        self.0.iter().map(|(path, _)| path.as_path())
    }

    /// Whether a file with this text differs from its original. `None` if it has no record.
    pub fn is_changed(&self, path: &Path, text: &[u8]) -> Option<bool> {
        let (_, recorded) = self.0.iter().find(|(known, _)| known == path)?;
        Some(hash(text) != *recorded)
    }
}

/// Adds the record to the files of a handout.
pub fn record_originals(handout: &mut BTreeMap<PathBuf, Vec<u8>>) {
    let mut record = HEADING.to_owned();
    for (path, text) in handout.iter() {
        if !student_crates().iter().any(|name| path.starts_with(name)) {
            // A tree may move from Windows to another system.
            let path = path.to_string_lossy().replace('\\', "/");
            record += &format!("{} {path}\n", hash(text));
        }
    }
    handout.insert(Originals::FILE.into(), record.into());
}

/// Finds changes to the kit and the tests, which grading replaces with the originals.
pub fn changed_originals(root: &Path) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (file, recorded) in Originals::read(root).0 {
        let is_replaced = REPLACED_FOLDERS.iter().any(|folder| file.starts_with(folder))
            && file.extension().is_some_and(|it| it == "rs" || it == "toml");
        if is_replaced && fs::read(root.join(&file)).is_ok_and(|text| hash(&text) != recorded) {
            findings.push(Finding { file, line: None, problem: Problem::Changed });
        }
    }
    findings
}

/// FNV-1a without white space, which Git and editors may change. Std's hash may differ between the
/// staff's Rust and the student's.
fn hash(mut text: &[u8]) -> String {
    let mut hash: u64 = 0xcbf2_9ce4_8422_2325;
    // Without optimization, this loop is several times as fast as an iterator.
    while let [byte, rest @ ..] = text {
        if *byte > b' ' {
            hash = (hash ^ *byte as u64).wrapping_mul(0x0100_0000_01b3);
        }
        text = rest;
    }
    format!("{hash:016x}")
}
