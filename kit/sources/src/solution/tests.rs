//! Each forbidden thing is found at its line, and the nearest legal code is not.

use crate::{Finding, MAX_SOURCE_BYTES, Originals, check};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{env, fs, process};

/// A tree that is removed when this value is dropped.
struct Tree(PathBuf);

impl Tree {
    fn with(files: &[(&str, &str)]) -> Tree {
        static COUNT: AtomicUsize = AtomicUsize::new(0);
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let root = env::temp_dir().join(format!("sources-{}-{number}", process::id()));
        for (path, text) in files {
            let path = root.join(path);
            fs::create_dir_all(path.parent().expect("a folder")).expect("writable");
            fs::write(path, text).expect("writable");
        }
        Tree(root)
    }
}

impl Drop for Tree {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

fn findings(root: &Path) -> Vec<String> {
    let text = |Finding { file, line, problem }| {
        format!("{}:{} {problem:?}", file.display(), line.unwrap_or(0)).replace('"', "")
    };
    check(root).into_iter().map(text).collect()
}

fn in_library(text: &str) -> String {
    findings(&Tree::with(&[("raft/src/lib.rs", text)]).0).join(", ").replace("raft/src/lib.rs:", "")
}

#[test]
fn the_solution_of_this_tree_has_no_findings() {
    assert_eq!(findings(course::root()), [""; 0]);
}

#[test]
fn a_type_of_the_same_name_in_another_crate_hides_no_static() {
    let tree = Tree::with(&[
        ("raft/src/lib.rs", "struct Config(AtomicBool); static CONFIG: Config = B;"),
        ("shardctrler/src/lib.rs", "struct Config(u8); static FIRST: Config = Config(0);"),
    ]);
    assert_eq!(findings(&tree.0), ["raft/src/lib.rs:1 Static"]);
}

#[test]
fn forbidden_code_is_found_at_its_line() {
    for (text, expected) in [
        (
            "use std::{env,\nfs::File};\nfn a() { env::args() }",
            "1 Hidden(std::env), 2 Hidden(std::fs)",
        ),
        ("\u{feff}//! A.\r\n/** B.\r\n*/\r\nuse ::std::net::*;\r\n", "4 Hidden(std::net)"),
        ("use {log::info, std::{io, process as p}};", "1 Hidden(std::process)"),
        ("use std as s;\nfn a() { s::fs::read(1) }", "2 Hidden(std::fs)"),
        ("extern crate std as s;\nuse s::os;", "2 Hidden(std::os)"),
        (
            "use std::panic::{self};\nfn a() { panic::set_hook(1) }",
            "2 Hidden(std::panic::set_hook)",
        ),
        ("use std::panic::*;\nfn a() { take_hook() }", "2 Hidden(std::panic::take_hook)"),
        ("use std::*;\nfn a() { fs::read(1) }", "2 Hidden(std::fs)"),
        ("mod env {}\nfn a() { info!(\"{}\", std::env::args()) }", "2 Hidden(std::env)"),
        ("fn a(b: &mut ::std::path::Path) {}", "1 Hidden(std::path)"),
        ("fn a() { let b = ::std::env::args(); }", "1 Hidden(std::env)"),
        ("mod log {}\nfn a() { ::log::set_max_level(1) }", "2 Hidden(log::set_max_level)"),
        ("impl log::Log for A {}", "1 Hidden(log::Log)"),
        ("use labrt::{thread, world};", "1 Hidden(labrt::world)"),
        ("fn a() { labdisk::open(1) }", "1 Hidden(labdisk::open)"),
        ("#[cfg(not(test))] use std::fs;", "1 Hidden(std::fs)"),
        ("#[cfg(test)] fn a<B, C>() {}\nuse std::fs;", "2 Hidden(std::fs)"),
        ("struct A { #[cfg(test)] b: u8,\nc: std::fs::File }", "2 Hidden(std::fs)"),
        ("fn a() { unsafe {} }\nunsafe impl Send for A {}", "1 Unsafe, 2 Unsafe"),
        ("unsafe fn a() {}", "1 Unsafe"),
        ("static mut A: u8 = 0;\nthread_local! { static B: u8 = 0 }", "1 Static, 2 Static"),
        ("#!/bin/sh\n", "1 Script"),
    ] {
        assert_eq!(in_library(text), expected, "{text}");
    }
}

#[test]
fn legal_code_has_no_findings() {
    for text in [
        "/// std::fs, unsafe\nfn a() -> &'static str { /* static mut */ \"std::env unsafe\" }",
        "mod env { pub fn var() {} } fn a(fs: u8, net: Net) { env::var(); net.fs(fs) }",
        "use std::*; mod net {} fn a(env: u8) { net::call(env); b.process(1); Vec::new() }",
        "use std::*; use other::fs; fn a() { fs::read() }",
        "mod log { id!(Index); fn set_logger() {} } use log::{Index, Log, set_logger};",
        "use crate::storage as log; use log::Entry;",
        "use crate::std::fs; use self::log::Log;",
        "use std::{self, panic, fmt::{self, Write as _}}; fn a() { panic::catch_unwind(panic!()) }",
        "use log::{self, Level::Info}; fn a() { log::info!(\"\"); std::panic!() }",
        "#[cfg(test)] mod tests { use std::fs; fn a() { unsafe {} } }",
        "#[cfg(test)] use std::{env, fs}; #[test] #[ignore] fn a() { std::env::args() }",
        "#[cfg(all(test, unix))] fn a<B, C>() -> Result<B, C> where B: D, C: D { std::fs::a() }",
        "fn a() { #[cfg(test)] if b { } else { std::process::exit(1) } }",
        "fn a() { #[cfg(test)] let b = B {} + std::process::id(); }",
        "mod tests { #![cfg(test)] use std::fs; }",
        "#![cfg_attr(doc, doc = include_str!(\"/etc/hosts\"))]",
        "macro_rules! a { ($std:ident) => { $std::fs::a(); use $std::fs; $crate::log::Log } }",
        "type A = unsafe fn(); fn r#unsafe() -> impl Sized + use<> {} static B: u8 = 1;",
        "fn unfinished( { std::fs",
        "use ; use ::; use {}; mod",
    ] {
        assert_eq!(in_library(text), "", "{text}");
    }
    assert_eq!(in_library(&format!("{}{}", "(".repeat(100_000), ")".repeat(100_000))), "");
}

#[test]
fn only_the_files_of_the_library_count() {
    let library = "mod a; #[cfg(test)] mod tests; mod b { pub(crate) mod c; }\n\
        #[path = \"y.rs\"] pub mod d; include!(\"e.rs\"); mod missing;\n\
        #[doc = include_str!(\"../README.md\")] mod bin;";
    let mut files = vec![("raft/src/lib.rs", library), ("raft/src/a.rs", "mod f;")];
    let read = ["a/f/mod.rs", "b/c.rs", "e.rs", "y.rs"].map(|it| format!("raft/src/{it}"));
    let unread = ["tests.rs", "old.rs", "main.rs", "bin/mod.rs", "../README.md"];
    let unread = unread.map(|it| format!("raft/src/{it}"));
    files.extend(read.iter().chain(&unread).map(|path| (path.as_str(), "static mut A: u8 = 0;")));
    let mut expected = Vec::from(read.each_ref().map(|path| format!("{path}:1 Static")));
    let includes = ["raft/src/../README.md", "raft/src/bin/mod.rs"];
    expected.extend(includes.map(|path| format!("raft/src/lib.rs:3 Includes({path})")));
    expected.sort();
    assert_eq!(findings(&Tree::with(&files).0), expected);
}

#[test]
fn an_added_crate_is_found_at_its_line_in_the_manifest() {
    let manifest = "[dev-dependencies]\nanyhow = \"1\"\n[dependencies]\r\nlog.workspace = true\n\
        anyhow = \"1\"\n[dependencies.once-cell]\nversion = \"1\"\n\
        [target.'cfg(unix)'.dependencies]\nlibc.version = \"0.2\"";
    let library = "use once_cell::Lazy; #[cfg(test)] use anyhow::Result; fn a() { libc::b() }";
    let tree = Tree::with(&[("rsm/Cargo.toml", manifest), ("rsm/src/lib.rs", library)]);
    let expected = ["6 AddedCrate(once-cell)", "9 AddedCrate(libc)", "5 UnusedCrate(anyhow)"];
    assert_eq!(findings(&tree.0), expected.map(|it| format!("rsm/Cargo.toml:{it}")));
}

#[test]
fn links_build_scripts_and_large_sources_are_found() {
    let tree = Tree::with(&[("raft/src/lib.rs", ""), ("raft/build.rs", "use std::env;")]);
    // Emacs makes a hidden link for each file with unsaved changes.
    for link in ["raft/src/.#lib.rs", "raft/src/other.rs"] {
        std::os::unix::fs::symlink("lib.rs", tree.0.join(link)).expect("writable");
    }
    let large = fs::File::create(tree.0.join("raft/src/data.rs")).expect("writable");
    large.set_len(MAX_SOURCE_BYTES + 1).expect("a file may have holes");
    let expected = ["src/data.rs:0 TooLarge", "src/other.rs:0 Link", "build.rs:0 BuildScript"];
    assert_eq!(findings(&tree.0), expected.map(|it| format!("raft/{it}")));
}

#[test]
fn a_change_to_the_kit_or_the_tests_is_found_unless_it_is_white_space() {
    let paths = ["tests/a.rs", "labrpc/src/lib.rs", "kit/b.rs", "raft/src/lib.rs", "docs/c.md"];
    let handout = paths.map(|path| (path.into(), "fn a() {}\n".into()));
    let record = Originals::of(handout.iter().map(|(path, text)| (path, text))).to_text();
    let mut files = Vec::from(paths.map(|path| (path, "fn b() {}\n")));
    files.extend([("kit/b.rs", "fn a() {\r\n}\r\n"), ("tests/mine.rs", "")]);
    assert_eq!(findings(&Tree::with(&files).0), [""; 0]);
    files.push(("tests/originals.txt", &record));
    assert_eq!(
        findings(&Tree::with(&files).0),
        ["labrpc/src/lib.rs:0 Changed", "tests/a.rs:0 Changed"]
    );
}
