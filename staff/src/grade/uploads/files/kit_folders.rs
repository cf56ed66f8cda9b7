//! Recognizes the kit's own files in an upload. They are nearly all of a whole tree, and grading
//! needs none of them.

use super::is_archive;
use crate::grade::stored::RENAMED_FOLDERS;
use course::{root, student_crates};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::sync::LazyLock;

/// A student may have one of these names, so only the kit's folders inside them count.
const PARENTS: [&str; 5] = ["docs", "kit", "labgob", "labrpc", "tests"];

/// Folders such as `kit/labrt` and `labrpc/src`.
static FOLDERS: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    PARENTS.into_iter().flat_map(folders_in).chain(RENAMED_FOLDERS.map(String::from)).collect()
});

fn folders_in(parent: &str) -> Vec<String> {
    let entries = fs::read_dir(root().join(parent)).into_iter().flatten().flatten();
    let folders = entries.filter(|entry| entry.path().is_dir());
    folders.map(|entry| format!("{parent}/{}", entry.file_name().display())).collect()
}

/// Returns the kit's folder that contains this path, unless the path may lead to a solution.
pub(crate) fn kit_folder_of(path: &Path) -> Option<&Path> {
    let text = path.to_str()?;
    let mut parent_start = 0;
    let mut start = 0;
    // A module of a solution may have any name, so the search ends at `src`.
    for name in text.split('/') {
        let end = start + name.len();
        if FOLDERS.contains(&text[parent_start..end]) {
            let has_crate = text[end..].split('/').any(|name| student_crates().contains(&name));
            let is_source = text.ends_with(".rs");
            let is_kits = !has_crate && (is_source || !is_archive(path));
            return is_kits.then(|| Path::new(&text[..end]));
        }
        if name == "src" {
            break;
        }
        parent_start = start;
        start = end + 1;
    }
    None
}

#[test]
fn only_the_kits_own_folders_are_recognized() {
    for (path, expected) in [
        ("ann.zip/labs/kit/labrt/src/lib.rs", Some("ann.zip/labs/kit/labrt")),
        ("tests/raft-tests/Cargo.toml", Some("tests/raft-tests")),
        ("labrpc/src/lib.rs", Some("labrpc/src")),
        ("kit/rules/src/lib.rs", Some("kit/rules")),
        ("kit/src/lib.rs", None),
        ("kit/lab/raft/src/lib.rs", None),
        ("kit/lab/mine.zip", None),
        ("raft/src/kit/invariants/vote.rs", None),
    ] {
        assert_eq!(kit_folder_of(path.as_ref()), expected.map(Path::new), "{path}");
    }
}
