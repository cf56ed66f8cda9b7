//! Finds the tree that this program belongs to, at run time. A path that is compiled in would name
//! the original of a tree that was copied with its `target` folder.

use crate::Result;
use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

/// Every tree contains this folder.
const MARKER_FOLDER: &str = "kit/course";

/// Version 2026.5 left a copy of the tree with this file around the results of another edition.
const DERIVED_MARKER: &str = ".written.json";

/// The root of the tree: the folder with the Makefile and the students' crates.
pub fn root() -> &'static Path {
    static ROOT: LazyLock<PathBuf> = LazyLock::new(|| {
        let built_in = Path::new(env!("CARGO_MANIFEST_DIR"));
        // Cargo names the package of each program that it starts.
        let package = env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
        let places = [package, env::current_exe().ok(), env::current_dir().ok()];
        let root = first_root(places.into_iter().flatten());
        let root = root.unwrap_or_else(|| built_in.join("../.."));
        labos::files::canonical(&root).unwrap_or(root)
    });
    &ROOT
}

/// Returns the innermost tree around the first place that is in a tree.
fn first_root(mut places: impl Iterator<Item = PathBuf>) -> Option<PathBuf> {
    let is_root = |folder: &&Path| {
        folder.join(MARKER_FOLDER).is_dir() && !folder.join(DERIVED_MARKER).exists()
    };
    places.find_map(|place| place.ancestors().find(is_root).map(Path::to_owned))
}

/// Reads a text of the tree, without the carriage returns of Windows. The error names the file.
pub(crate) fn read(path: impl AsRef<Path>) -> Result<String> {
    let file = root().join(path);
    let text = fs::read_to_string(&file).map(|text| text.replace("\r\n", "\n"));
    text.map_err(|error| format!("cannot read {}: {error}", file.display()).into())
}

#[test]
fn the_innermost_tree_around_the_first_place_in_a_tree_is_the_root() {
    let outside = env::temp_dir().join(format!("raftlab-root-{}", std::process::id()));
    let (outer, inner) = (outside.join("outer"), outside.join("outer/target/inner"));
    for tree in [&outer, &inner] {
        fs::create_dir_all(tree.join(MARKER_FOLDER)).expect("writable");
    }
    let places = [outside.clone(), inner.join("kit/lab"), outer.join("target/debug/lab")];
    let found = [0, 2, 3].map(|skipped| first_root(places.iter().skip(skipped).cloned()));
    fs::remove_dir_all(&outside).expect("writable");
    assert_eq!(found, [Some(inner), Some(outer), None]);
}
