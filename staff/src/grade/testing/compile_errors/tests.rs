//! The real compiler's failures are blamed on the right party. The reason is its first error, with
//! an explanation if the student cannot know the cause.

use super::{Blame, blame, describe, explain_compile_error};
use crate::isolation::{Confinement, Sandbox};
use crate::sample::Folder;
use crate::work_tree::{BuildFailure, CompileLimits, Profile, WorkTree};
use handout::tree::Tree;
use std::collections::BTreeMap;
use std::time::Duration;

const ENDLESS: &[u8] = b"#![allow(long_running_const_eval)]\nconst _: () = loop {};";

fn told(error: &str) -> String {
    explain_compile_error(error, &BTreeMap::new())
}

/// Compiles a test of a student's crate in a sandbox, if there is one. `seconds` has the limits on
/// the time and on the CPU time.
fn compile(code: &[u8], seconds: [u64; 2]) -> Result<(), BuildFailure> {
    let folder = Folder::with(&[]);
    let mut work_tree = WorkTree::in_folder(&folder.at("")).expect("writable");
    let part = course::Course::load().first_part().clone();
    let workspace = "[workspace]\nmembers = [\"raft\"]\n[profile.optimized]\ninherits = \"dev\"\n";
    let package = format!("[package]\nname = \"{}\"\nedition = \"2024\"\n", part.package);
    let tree = Tree::from([
        ("Cargo.toml".into(), workspace.into()),
        ("raft/Cargo.toml".into(), package.into()),
        (format!("raft/tests/{}.rs", part.binary).into(), code.into()),
    ]);
    work_tree.replace(&tree).expect("writable");
    let confinement = Confinement::find(&Sandbox::Optional, "unused".as_ref());
    work_tree.isolate(confinement.expect("any will do")).expect("cargo starts");
    let [time, cpu_time] = seconds.map(Duration::from_secs);
    let limits = CompileLimits { time, cpu_time, memory_mib: 4096 };
    work_tree.compile_tests(&[&part], Profile::Optimized, &limits).expect("cargo starts")
}

#[test]
fn an_error_in_the_code_counts_whatever_it_says() {
    assert_eq!(compile(b"", [3600; 2]), Ok(()));
    let long_line = format!("fn f() {{ g() }} // {}", "x".repeat(1 << 20));
    for (code, expected) in [
        (long_line.as_bytes(), "`g` in this scope (raft/tests/part_2a.rs:1:10)"),
        (b"compile_error!(\"No space left on device (os error 28), SIGKILL\");", "No space left"),
        (b"// \xd5\xc5\xc8\xfd", "valid UTF-8"),
    ] {
        let failure = compile(code, [3600; 2]).expect_err("the code is wrong");
        let blamed = blame(&failure);
        assert!(matches!(&blamed, Some(Blame::Error(why)) if why.contains(expected)), "{blamed:?}");
    }
}

#[test]
fn the_limit_on_cpu_time_counts_but_a_long_wait_does_not() {
    let expensive = compile(ENDLESS, [3600, 1]).expect_err("the build never ends");
    assert!(matches!(blame(&expensive), Some(Blame::TooExpensive(_))), "{expensive:?}");
    let late = compile(ENDLESS, [1, 3600]).expect_err("the build never ends");
    assert_eq!((blame(&late), &*describe(&late)), (None, "the build took longer than 1 s"));
}

#[test]
fn a_failure_of_the_linker_does_not_count() {
    let code = b"#[link(name = \"missing\")] unsafe extern \"C\" {}";
    let failure = compile(code, [3600; 2]).expect_err("the library does not exist");
    assert_eq!(blame(&failure), None);
    assert!(describe(&failure).starts_with("error: linking with"), "{failure:?}");
}

#[test]
fn only_an_error_about_a_restriction_explains_it() {
    let refused = told("error[E0432]: unresolved import `std::fs` (raft/src/a.rs:3:5)");
    assert!(
        refused.contains("`std::fs` (raft/src/a.rs:3:5); submissions may not use files"),
        "{refused}"
    );
    for mistake in ["[E0425]: cannot find value `x`", "[E0277]: `A` is no `std::fmt::Display`"] {
        let said = told(&format!("error{mistake} (raft/src/a.rs:7:5)"));
        assert!(said.ends_with("` (raft/src/a.rs:7:5)"), "{said}");
    }
}

#[test]
fn an_added_crate_is_the_reason_where_the_error_is_about_it() {
    let manifest = "[dependencies]\nlog.workspace = true\nitertools = \"0.14\"\nfast-map = \"1\"\n\
                    parking_lot = \"0.12\"";
    let manifests = BTreeMap::from([("raft".to_owned(), manifest.to_owned())]);
    let told =
        |error: &str| explain_compile_error(&format!("{error} (raft/src/a.rs:18:5)"), &manifests);
    assert_eq!(
        told("error[E0432]: unresolved import `itertools`"),
        "it does not compile: error[E0432]: unresolved import `itertools` (raft/src/a.rs:18:5); \
         raft/Cargo.toml adds itertools, but raft can use only bytes, \
         crossbeam-channel, labdisk, labgob, labrpc, log, parking_lot, rand, serde, std"
    );
    let with_dash = told("error[E0433]: cannot find module or crate `fast_map` in this scope");
    assert!(with_dash.contains("raft/Cargo.toml adds fast-map, but"), "{with_dash}");
    let real = told("error[E0432]: unresolved import `parking_lot::deadlock`");
    let why = "raft/Cargo.toml names the real parking_lot, and its locks block the simulation: ";
    assert!(real.contains(&format!("{why}write `parking_lot.workspace = true`")), "{real}");
    let other = told("error[E0425]: cannot find value `x` in this scope");
    assert!(other.ends_with("(raft/src/a.rs:18:5)"), "{other}");
}
