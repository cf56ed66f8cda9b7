//! A handout records a hash of each of its files. A run warns about changes that grading would
//! ignore, and an upgrade finds out which files their owner has changed.

use crate::{Finding, Problem};
use course::Solutions;
use std::fs;
use std::path::{Component, Path, PathBuf};

const HEADING: &str = "# Hashes of the files as they were handed out.\n";

const REPLACED_FOLDERS: [&str; 4] = ["kit", "labgob", "labrpc", "tests"];

/// The record of a tree as it was handed out. Up to 2026.5, it has only the files that grading
/// replaces. Up to 2026.6, it has neither the students' crates nor facts.
#[derive(Debug, Clone, Default)]
pub struct Originals {
    /// Names with values, such as the tree's origin. Earlier versions skip them as comments.
    pub facts: Vec<(String, String)>,
    pub hashes: Vec<(PathBuf, String)>,
}

impl Originals {
    pub const FILE: &str = "tests/originals.txt";

    /// Returns a record of these files, without facts.
    pub fn of<'f>(files: impl IntoIterator<Item = (&'f PathBuf, &'f Vec<u8>)>) -> Originals {
        let hashes = files.into_iter().map(|(path, text)| (path.clone(), hash(text))).collect();
        Originals { facts: Vec::new(), hashes }
    }

    /// A tree without a record has no originals.
    pub fn read(root: &Path) -> Originals {
        Originals::parse(&fs::read_to_string(root.join(Originals::FILE)).unwrap_or_default())
    }

    pub fn parse(record: &str) -> Originals {
        let mut originals = Originals::default();
        for line in record.lines() {
            if let Some(comment) = line.strip_prefix('#') {
                let fact = comment.trim().split_once(": ");
                originals.facts.extend(fact.map(|(name, value)| (name.into(), value.into())));
            } else if let Some((hash, path)) = line.split_once(' ')
                && Path::new(path).components().all(|part| matches!(part, Component::Normal(_)))
            {
                originals.hashes.push((path.into(), hash.to_owned()));
            }
        }
        originals
    }

    /// Whether the tree is a class's handout. A learner's own workspace was made with the answers,
    /// an exercise has a planted bug, and a clone of the kit has no record.
    pub fn is_of_class(&self) -> bool {
        let has_answers = self.hashes.iter().any(|(path, _)| path == Path::new(Solutions::FILE));
        let is_exercise = self.facts.contains(&("style".into(), "exercise".into()));
        !self.hashes.is_empty() && !has_answers && !is_exercise
    }

    pub fn to_text(&self) -> String {
        let mut record = HEADING.to_owned();
        for (name, value) in &self.facts {
            record += &format!("# {name}: {value}\n");
        }
        for (path, hash) in &self.hashes {
            // A tree may move from Windows to another system.
            let path = path.to_string_lossy().replace('\\', "/");
            record += &format!("{hash} {path}\n");
        }
        record
    }
}

/// Finds changes to the kit and the tests, which grading replaces with the originals.
pub(crate) fn changed_originals(root: &Path) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (file, recorded) in Originals::read(root).hashes {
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
pub fn hash(mut text: &[u8]) -> String {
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
