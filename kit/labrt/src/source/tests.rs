//! A library is recognized wherever its sources are stored.

use super::{Owner, declare, frames_in_coroutine, in_workspace, library_of, owner_of};
use std::path::{Path, PathBuf};
use std::{env, fs, process};

const VENDORED: &str = ".cargo-checksum.json";
const UNPACKED: &str = ".cargo-ok";

/// A temporary workspace.
struct Tree(PathBuf);

impl Tree {
    fn new(name: &str) -> Tree {
        let tree = Tree(env::temp_dir().join(format!("labrt-source-{name}-{}", process::id())));
        tree.write("Cargo.toml", "[workspace]\n");
        tree
    }

    fn write(&self, path: &str, text: &str) {
        let file = self.0.join(path);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }

    /// Adds a package with one of Cargo's marks or without, and returns its source file.
    fn package(&self, folder: &str, name: &str, mark: Option<&str>) -> PathBuf {
        self.write(&format!("{folder}/Cargo.toml"), &format!("[package]\nname = \"{name}\"\n"));
        if let Some(mark) = mark {
            self.write(&format!("{folder}/{mark}"), "");
        }
        self.0.join(folder).join("src/lib.rs")
    }

    /// The owner of a file if this tree is the workspace.
    fn owner(&self, file: &Path) -> Owner {
        owner_of(in_workspace(file, &[&self.0]).unwrap_or(file))
    }
}

impl Drop for Tree {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

#[test]
fn a_fetched_package_is_a_library_inside_and_outside_the_workspace() {
    let tree = Tree::new("fetched");
    for (folder, mark) in [
        ("vendor/bytes", VENDORED),
        ("third party/bytes-1.10.1", VENDORED),
        ("raft/src/copies/bytes", VENDORED),
        ("home/registry/src/mirror-1f/bytes-1.10.1", UNPACKED),
        ("home/git/checkouts/bytes-1f/0a1b2c3", UNPACKED),
    ] {
        let file = tree.package(folder, "bytes", Some(mark));
        assert_eq!(tree.owner(&file), Owner::Library, "{folder}");
        assert_eq!(owner_of(&file), Owner::Library, "{folder}");
        assert_eq!(library_of(&file).as_deref(), Some("bytes"), "{folder}");
    }
    let member = tree.package("home/git/checkouts/bytes-1f/0a1b2c3/macros", "macros", None);
    assert_eq!(tree.owner(&member), Owner::Library);
}

#[test]
fn a_local_package_is_the_users_whatever_its_folder_is_called() {
    let tree = Tree::new("local");
    for folder in ["raft", "vendor", "vendor/mine", "registry", "library", "my/corosensei-1.0.0"] {
        let file = tree.package(folder, "mine", None);
        assert_eq!(tree.owner(&file), Owner::User, "{folder}");
        assert_eq!(owner_of(&file), Owner::User, "{folder}");
        assert_eq!(library_of(&file), None, "{folder}");
    }
}

#[test]
fn std_and_its_dependencies_are_libraries_without_a_name() {
    for file in [
        "/rustc/1f/library/core/src/option.rs",
        "/rust/deps/hashbrown-0.15.5/src/raw/mod.rs",
        "/usr/src/rustc-1.88.0/library/std/src/thread/mod.rs",
        "C:/rust/lib/rustlib/src/rust/library/alloc/src/vec/mod.rs",
        "library/core/src/panicking.rs",
    ] {
        assert_eq!(owner_of(Path::new(file)), Owner::Library, "{file}");
        assert_eq!(library_of(Path::new(file)), None, "{file}");
    }
}

#[test]
fn a_package_that_is_not_on_this_machine_is_a_library() {
    for folder in ["md-5", "md-5-0.10.6", "md-5-0.11.0-rc.1"] {
        let file = PathBuf::from(format!("/missing/{folder}/src/lib.rs"));
        assert_eq!(owner_of(&file), Owner::Library, "{folder}");
        assert_eq!(library_of(&file).as_deref(), Some("md-5"), "{folder}");
    }
}

#[test]
fn the_output_of_a_build_script_is_not_the_users() {
    let tree = Tree::new("generated");
    tree.write("target/CACHEDIR.TAG", "");
    let generated = tree.0.join("target/debug/build/serde-1f/out/private.rs");
    assert_eq!(tree.owner(&generated), Owner::Library);
    assert_eq!(tree.owner(&tree.0.join("raft/src/out/queue.rs")), Owner::User);
}

#[test]
fn a_copied_build_finds_the_marks_in_the_copy() {
    let copy = Tree::new("copy");
    copy.package("vendor/bytes", "bytes", Some(VENDORED));
    let roots = [&*copy.0, Path::new("/missing")];
    assert_eq!(in_workspace(Path::new("/missing/vendor/bytes/src/lib.rs"), &roots), None);
    assert!(in_workspace(Path::new("/missing/raft/src/lib.rs"), &roots).is_some());
}

#[test]
fn a_declaration_covers_a_vendored_runtime_but_not_the_libraries_below_it() {
    let tree = Tree::new("declared");
    let library = tree.package("vendor/bytes", "bytes", Some(VENDORED));
    let runtime = tree.package("vendor/plain-std", "plain-std", Some(VENDORED));
    declare(&tree.0, Owner::Framework);
    declare(runtime.parent().unwrap(), Owner::Runtime);
    assert_eq!(owner_of(&library), Owner::Library);
    assert_eq!(owner_of(&runtime), Owner::Runtime);
}

#[test]
fn a_coroutine_ends_at_the_first_frame_of_corosensei() {
    let tree = Tree::new("coroutine");
    let entry = tree.package("copies/corosensei", "corosensei", Some(VENDORED));
    let own = "   1: raft::corosensei::run\n   at corosensei/src/lib.rs:7:3\n";
    for rest in [
        format!("   2: {{closure#0}}\n   at {}:5:1\n   3: resumer\n", entry.display()),
        String::from("   2: corosensei::resume\n   3: resumer\n"),
        String::new(),
    ] {
        assert_eq!(frames_in_coroutine(&format!("{own}{rest}")), own);
    }
}
