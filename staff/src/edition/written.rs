//! Keeps the tree of an edition up to date on the disk.
//!
//! Commands write into that tree, as `make keep` and `make zoo` do, and so may people. A list of
//! hashes tells their changes from ours, so that none of them is overwritten.

use crate::folder_lock::FolderLock;
use crate::handout::build;
use crate::handout::tree::Tree;
use staff::tree::{about, replace_file};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

/// The file with the hash of each file, as it was last written.
const LIST: &str = ".written.json";

/// Cargo adapts this file to the packages of the edition.
const LOCK_FILE: &str = "Cargo.lock";

type Hashes = BTreeMap<PathBuf, u32>;

/// Writes the files that have changed, and removes those that are gone. Returns the
/// files that somebody else has changed. Fails if one of these would have to be written.
pub fn update(folder: &Path, files: &Tree) -> Result<Vec<PathBuf>, String> {
    let _lock = FolderLock::acquire(folder)?;
    let list = fs::read(folder.join(LIST)).unwrap_or_default();
    let before: Hashes = serde_json::from_slice(&list).unwrap_or_default();
    let now: Hashes = files.iter().map(|(path, text)| (path.clone(), hash(text))).collect();
    let mut outdated = Vec::new();
    let mut changed_by_others = Vec::new();
    for path in before.keys().chain(now.keys()).collect::<BTreeSet<_>>() {
        let present = fs::read(folder.join(path)).ok().map(|text| hash(&text));
        let is_ours = present.is_none() || present.as_ref() == before.get(path);
        let is_new = now.get(path) != before.get(path);
        if present.as_ref() == now.get(path) {
            continue;
        }
        match (is_ours, is_new, path == Path::new(LOCK_FILE)) {
            (true, ..) | (_, true, true) => outdated.push(path),
            (false, false, true) => {}
            (false, false, false) => changed_by_others.push(path.clone()),
            (false, true, false) => {
                let file = folder.join(path);
                let advice = "move the change to that source, and delete the file";
                return Err(format!(
                    "{} and its source have both changed: {advice}",
                    file.display()
                ));
            }
        }
    }
    let mut to_write = Tree::new();
    for path in outdated {
        let file = folder.join(path);
        match files.get(path) {
            Some(text) => drop(to_write.insert(path.clone(), text.clone())),
            None => fs::remove_file(&file).map_err(about(&file))?,
        }
    }
    build::write(folder, &to_write)?;
    if now != before {
        replace_file(&folder.join(LIST), serde_json::to_vec(&now).map_err(about(folder))?)?;
    }
    Ok(changed_by_others)
}

/// A CRC is the same in every version of Rust, and its crate is optimized in every build.
fn hash(text: &[u8]) -> u32 {
    let mut crc = flate2::Crc::new();
    crc.update(text);
    crc.sum()
}
