//! Finds the files with the originals' tests, and adapts them to a crate of their own.

use crate::check::CheckRun;
use crate::check::programs::{package_metadata, rustc};
use checks::tools::answer;
use checks::tree::read_text;
use course::{Result, about};
use serde_json::Value;
use std::fs;
use std::path::{Path, PathBuf};

/// The tests that become one program.
pub struct Suite {
    pub name: &'static str,
    pub edition: &'static str,
    /// The name and the text of each module.
    pub modules: Vec<(String, String)>,
}

/// The modules of parking_lot with tests of its default features.
const PARKING_LOT_MODULES: [&str; 6] =
    ["condvar", "fair_mutex", "mutex", "once", "remutex", "rwlock"];

/// The files in std's `tests/sync` that test no stable type.
const UNSTABLE_STD_TESTS: [&str; 3] = ["mpmc", "oneshot", "reentrant_lock"];

/// The private macro behind crossbeam-channel's `select!`, which has the same syntax.
const PRIVATE_SELECT: &str = "crossbeam_channel_internal!";

/// The words in std's tests that are private or unstable, and their stable equivalents.
const STD_REPLACEMENTS: [(&str, &str); 11] = [
    ("#![feature(", "// #![feature("),
    ("#[cfg(target_thread_local)]", ""),
    ("Duration::SECOND", "Duration::from_secs(1)"),
    ("crate::common::test_rng", "rand::thread_rng"),
    ("use crate::test_helpers::test_rng", "use rand::thread_rng as test_rng"),
    ("core::sync::", "std::sync::"),
    ("super::Entry", "std::collections::hash_map::Entry"),
    ("super::Hash", "std::collections::Hash"),
    ("sync::poison::", "sync::"),
    ("crate::", "std::"),
    ("super::sleep", "std::thread::sleep"),
];

pub fn load_suites(check: &CheckRun) -> Result<Vec<Suite>> {
    let metadata = package_metadata(course::root(), "--locked")?;
    let mut channel =
        modules_in(&package_directory(&metadata, "crossbeam-channel")?.join("tests"))?;
    channel.iter_mut().for_each(|(_, text)| *text = text.replace(PRIVATE_SELECT, "select!"));
    // golang.rs replaces the allocator, which would slow down the other tests.
    let (golang, channel) = channel.into_iter().partition(|(name, _)| name == "golang");
    let parking_lot = parking_lot_modules(&package_directory(&metadata, "parking_lot")?)?;
    let suites = [("channel", channel), ("go", golang), ("parking_lot", parking_lot)];
    let mut suites =
        Vec::from(suites.map(|(name, modules)| Suite { name, edition: "2021", modules }));
    let std = Path::new(&query_rustc("--print=sysroot")).join("lib/rustlib/src/rust/library/std");
    match std_modules(&std) {
        Ok(modules) => suites.push(Suite { name: "std", edition: "2024", modules }),
        Err(error) => {
            check.skip("std's test suite", &format!("{error}; run `rustup component add rust-src`"))
        }
    }
    Ok(suites)
}

/// Asks the compiler that Cargo uses.
pub fn query_rustc(option: &str) -> String {
    answer(rustc().arg(option)).unwrap_or_default()
}

fn package_directory(packages: &[Value], name: &str) -> Result<PathBuf> {
    let package = packages.iter().find(|it| it["name"] == name);
    let manifest = package.and_then(|it| it["manifest_path"].as_str());
    let missing = || format!("`cargo metadata --locked` does not list {name}");
    Ok(Path::new(manifest.ok_or_else(missing)?).with_file_name(""))
}

fn parking_lot_modules(folder: &Path) -> Result<Vec<(String, String)>> {
    let mut modules = modules_in(&folder.join("tests"))?;
    for name in PARKING_LOT_MODULES {
        let text = read_text(&folder.join(format!("src/{name}.rs")))?;
        let (code, tests) = text.split_at(text.find("#[cfg(test)]\nmod ").unwrap_or(text.len()));
        let tests = "\n".repeat(code.lines().count()) + &tests.replace("crate::", "parking_lot::");
        modules.push((name.to_owned(), tests));
    }
    Ok(modules)
}

fn std_modules(folder: &Path) -> Result<Vec<(String, String)>> {
    let mut modules = modules_in(&folder.join("tests/sync"))?;
    modules.retain(|(name, _)| name != "lib" && !UNSTABLE_STD_TESTS.contains(&name.as_str()));
    let others = [
        ("threads", "src/thread/tests.rs"),
        ("more_threads", "tests/thread.rs"),
        ("time", "tests/time.rs"),
        ("thread_local", "tests/thread_local/tests.rs"),
        ("dynamic_thread_local", "tests/thread_local/dynamic_tests.rs"),
        ("panic", "tests/panic.rs"),
        ("atomic", "../coretests/tests/atomic.rs"),
        ("hash_map", "src/collections/hash/map/tests.rs"),
        ("hash_set", "src/collections/hash/set/tests.rs"),
    ];
    for (name, file) in others {
        modules.push((name.to_owned(), read_text(&folder.join(file))?));
    }
    for (name, text) in &mut modules {
        if name == "hash_map" {
            // At its full size, one test computes for about ten seconds per seed.
            *text = text.replace("cfg!(miri)", "true");
        }
        *text =
            STD_REPLACEMENTS.iter().fold(text.clone(), |text, (old, new)| text.replace(old, new));
    }
    Ok(modules)
}

fn modules_in(folder: &Path) -> Result<Vec<(String, String)>> {
    let mut modules = Vec::new();
    for file in fs::read_dir(folder).map_err(about(folder))?.flatten() {
        if let Some(name) = file.file_name().to_string_lossy().strip_suffix(".rs") {
            modules.push((name.to_owned(), read_text(&file.path())?));
        }
    }
    modules.sort();
    Ok(modules)
}
