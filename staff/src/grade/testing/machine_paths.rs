//! Removes the paths of the grader's machine from a text that a student gets.

use crate::isolation::{cargo_home, rustup_home};
use crate::toolchain;
use crate::work_tree::target_directory;
use std::cmp::Reverse;
use std::env;
use std::path::{Path, PathBuf};

/// Folders, each with the name that replaces it. A folder comes before those that contain it.
pub(super) struct MachinePaths(Vec<(String, &'static str)>);

impl MachinePaths {
    /// Takes the folders of work trees.
    pub(super) fn of(work_trees: &[&Path]) -> MachinePaths {
        let mut folders = vec![
            (target_directory(), "target"),
            (handout::files::root(), "."),
            (cargo_home(), "$CARGO_HOME"),
            (rustup_home(), "$RUSTUP_HOME"),
        ];
        for work_tree in work_trees {
            folders.extend([(work_tree.join("tree"), "."), (work_tree.join("build"), "target")]);
        }
        folders.extend(toolchain::sysroot().map(|folder| (folder.to_owned(), "$SYSROOT")));
        folders.extend(env::var_os("HOME").map(|folder| (folder.into(), "~")));
        MachinePaths::new(folders)
    }

    fn new(folders: Vec<(PathBuf, &'static str)>) -> MachinePaths {
        let mut names = Vec::new();
        for (folder, name) in folders {
            let forms = folder.canonicalize().into_iter().chain([folder.components().collect()]);
            let forms = forms.filter(|form| form.is_absolute() && form.parent().is_some());
            names.extend(forms.map(|form| (form.display().to_string(), name)));
        }
        names.sort_by_key(|(folder, _)| Reverse(folder.len()));
        MachinePaths(names)
    }

    pub(super) fn hide(&self, text: &str) -> String {
        self.0.iter().fold(text.to_owned(), |text, (folder, name)| replace(&text, folder, name))
    }
}

/// Replaces a folder only at the beginning of a path, so `/root` leaves `src/root.rs` alone.
fn replace(text: &str, folder: &str, name: &str) -> String {
    let is_in_name = |character: char| character.is_ascii_alphanumeric() || character == '_';
    let mut pieces = text.split(folder);
    let mut result = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let is_other_path = result.ends_with(is_in_name) || piece.starts_with(is_in_name);
        result += if is_other_path { folder } else { name };
        result += piece;
    }
    result
}

#[test]
fn the_innermost_folder_is_replaced_at_the_beginning_of_a_path() {
    let folders = [("/ada/", "~"), ("/ada/my kit/tree", "."), ("/", "top")];
    let paths = MachinePaths::new(folders.map(|(folder, name)| (folder.into(), name)).into());
    let text = "at /ada/my kit/tree/raft/src/ada.rs:3, `/ada/b` and /adam";
    assert_eq!(paths.hide(text), "at ./raft/src/ada.rs:3, `~/b` and /adam");
}
