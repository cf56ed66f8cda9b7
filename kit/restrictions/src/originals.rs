//! Finds changes to the kit and the tests, which grading replaces with the originals. A handout
//! records a hash of each of these files. A tree without that record has no findings.

use crate::{Finding, Problem};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

const RECORD: &str = "tests/originals.txt";

const HEADING: &str = "# Hashes of the files that grading replaces. A run warns if one differs.\n";

const REPLACED_FOLDERS: [&str; 4] = ["kit", "labgob", "labrpc", "tests"];

/// Adds the record to the files of a handout.
pub fn record_originals(handout: &mut BTreeMap<PathBuf, Vec<u8>>) {
    let is_recorded = |path: &Path| {
        REPLACED_FOLDERS.iter().any(|folder| path.starts_with(folder))
            && path.extension().is_some_and(|it| it == "rs" || it == "toml")
    };
    let recorded = handout.iter().filter(|(path, _)| is_recorded(path));
    let lines = recorded.map(|(path, text)| format!("{} {}\n", hash(text), path.display()));
    let record = HEADING.to_owned() + &lines.collect::<String>();
    handout.insert(RECORD.into(), record.into());
}

pub fn changed_originals(root: &Path) -> Vec<Finding> {
    let record = fs::read_to_string(root.join(RECORD)).unwrap_or_default();
    let lines =
        record.lines().filter(|it| !it.starts_with('#')).filter_map(|it| it.split_once(' '));
    let changed = lines.filter(|(recorded, path)| {
        fs::read(root.join(path)).is_ok_and(|text| hash(&text) != *recorded)
    });
    changed
        .map(|(_, it)| Finding { file: it.into(), line: None, problem: Problem::Changed })
        .collect()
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
