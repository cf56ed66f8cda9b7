//! Hashes from the releases that recorded neither the students' crates nor an origin. Without them,
//! a handout could not show that a crate was not begun, or that its points are the kit's own.

use crate::files::{is_code_of, steps_root};
use crate::record::Hashes;
use sources::{Originals, hash};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

/// Lines as in a record. The hash for a path such as `raft` is the [`digest`] of a skeleton.
static KNOWN: LazyLock<Vec<(PathBuf, String)>> =
    LazyLock::new(|| Originals::parse(include_str!("earlier.txt")).hashes);

/// Returns one hash for the code of a crate, or `None` if these files do not include it.
pub(crate) fn digest(name: &str, files: &Hashes) -> Option<String> {
    let code = files.iter().filter(|(path, _)| is_code_of(name, path));
    let lines: String = code.map(|(path, hash)| format!("{hash} {}\n", path.display())).collect();
    (!lines.is_empty()).then(|| hash(lines.replace('\\', "/").as_bytes()))
}

/// Whether a release has handed out this file, or this skeleton with no part filled in.
pub(crate) fn is_known(path: &Path, hash: &str) -> bool {
    KNOWN.iter().any(|(known_path, known_hash)| known_path == path && known_hash == hash)
}

pub(crate) fn had_step_tests(name: &str) -> bool {
    KNOWN.iter().any(|(path, _)| *path == steps_root(name))
}

/// Whether this was a page of the kit itself, in either language, whose text is now in another one.
pub(crate) fn is_merged_page(path: &Path) -> bool {
    let names = ["glossary.md", "hunt.md", "report-labels.md"];
    let is_in = |folder| names.iter().any(|name| path == Path::new(folder).join(name));
    is_in("docs") || is_in("docs/zh")
}

/// Whether a release gave its tests these points.
pub(crate) fn had_points(points: &BTreeMap<&str, u64>) -> bool {
    let graded = points.iter().filter(|(_, points)| **points > 0);
    let lines: String = graded.map(|(test, points)| format!("{points} {test}\n")).collect();
    is_known(Path::new("points"), &hash(lines.as_bytes()))
}
