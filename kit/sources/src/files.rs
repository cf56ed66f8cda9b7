//! Which files of a solution grading takes, and how many.

use crate::{Finding, Problem};
use course::student_crates;
use std::fs;
use std::path::{Path, PathBuf};

/// The maximum number of source files, and of bytes in them: ten times as much as the reference
/// has.
pub const MAX_SOURCE_FILES: usize = 1000;
pub const MAX_SOURCE_BYTES: u64 = 10 * 1024 * 1024;

/// Whether grading takes the file with this path from the root. Only the library of a student's
/// crate counts. Everything else that Cargo would build is left out, and so is a path with a hidden
/// name or `..`.
pub fn is_source(path: &Path) -> bool {
    let in_sources = |name: &&str| path.strip_prefix(Path::new(name).join("src")).ok();
    let Some(within) = student_crates().iter().find_map(in_sources) else { return false };
    within.extension().is_some_and(|extension| extension == "rs")
        && !["main.rs", "bin"].iter().any(|extra| within.starts_with(extra))
        && !within.iter().any(|name| name.as_encoded_bytes().starts_with(b"."))
}

/// Finds links among the sources, build scripts, and sources that are too large.
pub(crate) fn check_files(root: &Path) -> Vec<Finding> {
    let mut findings = Vec::new();
    let mut find = |file, problem| findings.push(Finding { file, line: None, problem });
    let (mut count, mut bytes, mut largest) = (0, 0, (0, PathBuf::new()));
    let mut open: Vec<PathBuf> =
        student_crates().iter().map(|name| Path::new(name).join("src")).collect();
    while let Some(path) = open.pop() {
        let Ok(metadata) = root.join(&path).symlink_metadata() else { continue };
        if metadata.is_symlink() {
            find(path, Problem::Link);
        } else if metadata.is_dir() {
            let entries = fs::read_dir(root.join(&path)).into_iter().flatten().flatten();
            let names = entries.map(|entry| entry.file_name());
            let visible = names.filter(|name| !name.as_encoded_bytes().starts_with(b"."));
            open.extend(visible.map(|name| path.join(name)));
        } else if is_source(&path) {
            (count, bytes) = (count + 1, bytes + metadata.len());
            largest = largest.max((metadata.len(), path));
        }
    }
    if count > MAX_SOURCE_FILES || bytes > MAX_SOURCE_BYTES {
        find(largest.1, Problem::TooLarge);
    }
    let scripts = student_crates().iter().map(|name| Path::new(name).join("build.rs"));
    scripts.filter(|it| root.join(it).is_file()).for_each(|it| find(it, Problem::BuildScript));
    findings
}
