//! What must be the same on every system. The sweep also runs these tests under Wine.

use super::*;
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};
use std::{env, fs, process};

/// A temporary folder with an awkward name.
pub(crate) struct Folder(pub PathBuf);

impl Folder {
    pub(crate) fn new(name: &str) -> Folder {
        let path = env::temp_dir().join(format!("labos 实验 {name}-{}", process::id()));
        fs::create_dir_all(&path).expect("writable");
        Folder(path)
    }

    pub(crate) fn write(&self, name: &str, text: &str) {
        let file = self.0.join(name);
        fs::create_dir_all(file.with_file_name("")).expect("writable");
        fs::write(file, text).expect("writable");
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

#[test]
fn a_link_leads_to_its_folder() {
    let folder = Folder::new("link");
    let link = folder.0.join("latest");
    assert!(!through_link(&link).exists());
    folder.write("test/run/log", "text");
    link_folder(Path::new("test/run"), &link).expect("writable");
    assert_eq!(fs::read(through_link(&link).join("log")).expect("readable"), b"text");
}

#[test]
fn a_folder_with_an_open_file_moves_but_not_onto_other_files() {
    let folder = Folder::new("move");
    let at = |name| folder.0.join(name);
    folder.write("run/inner/log", "text");
    folder.write("taken/other", "");
    fs::create_dir(at("empty")).expect("writable");
    let _reader = fs::File::open(at("run/inner/log")).expect("readable");
    assert!(move_folder(&at("run"), &at("taken")).is_err());
    move_folder(&at("run"), &at("empty")).expect("the name is free");
    assert_eq!(fs::read(at("empty/inner/log")).expect("readable"), b"text");
}

#[test]
fn files_and_folders_get_other_times() {
    let folder = Folder::new("times");
    folder.write("file", "");
    let time = UNIX_EPOCH + Duration::from_secs(1_000_000_000);
    for path in [&folder.0.join("file"), &folder.0] {
        set_modified(path, time).expect("writable");
        assert_eq!(path.metadata().and_then(|it| it.modified()).ok(), Some(time));
    }
}

#[test]
fn paths_are_written_alike_on_every_system() {
    let path = Path::new("raft").join("src").join("lib.rs");
    assert_eq!(with_slashes(&path).to_str(), Some("raft/src/lib.rs"));
    assert_eq!(as_name(&path), "raft-src-lib.rs");
    let here = env::current_dir().expect("a test has a folder");
    assert_eq!(canonical(Path::new(".")).ok(), Some(here));
}

#[test]
fn a_folder_keeps_its_identity_until_another_takes_its_name() {
    let folder = Folder::new("identity");
    let sources = folder.0.join("src");
    let now = || identity(&sources).expect("readable");
    folder.write("src/a", "");
    let before = now();
    folder.write("src/b", "");
    assert_eq!(now(), before);
    move_folder(&sources, &folder.0.join("old")).expect("writable");
    folder.write("src/a", "");
    assert_ne!(now(), before);
}

#[test]
#[cfg(windows)]
fn a_file_that_another_program_holds_is_waited_for_or_left() {
    use std::os::windows::fs::OpenOptionsExt;
    let folder = Folder::new("held");
    let at = |name| folder.0.join(name);
    folder.write("run/log", "");
    let held = fs::File::options().read(true).share_mode(0).open(at("run/log")).expect("readable");
    remove_folder(&at("run")).expect("a file in use is no error");
    assert!(move_file(&at("run/log"), &at("log")).is_err());
    drop(held);
    move_file(&at("run/log"), &at("log")).expect("the file is free");
}

#[test]
fn a_folder_is_rescued_with_its_hidden_files_but_never_joined_with_another() {
    let folder = Folder::new("rescue");
    let [old, new] = ["target/grades", "grades"].map(|name| folder.0.join(name));
    folder.write("target/grades/.seeds", "");
    for _ in 0..2 {
        rescue_folder(&old, &new).expect("writable");
        assert!(new.join(".seeds").exists() && !old.exists());
    }
    folder.write("target/grades/other", "");
    assert!(rescue_folder(&old, &new).is_err() && old.join("other").exists());
}
