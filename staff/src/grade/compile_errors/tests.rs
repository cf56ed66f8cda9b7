//! The reason is the compiler's first error, with an explanation if the student cannot know the
//! cause.

use super::{explain_compile_error, first_error};
use std::collections::BTreeMap;

fn told(said: &str) -> String {
    explain_compile_error(said, &BTreeMap::new())
}

#[test]
fn the_first_error_comes_with_its_place() {
    let said =
        "   Compiling raft\nerror[E0425]: cannot find value `x`\n --> raft/src/log.rs:7:5\n  |\n";
    assert_eq!(first_error(said), "error[E0425]: cannot find value `x` (raft/src/log.rs:7:5)");
    assert_eq!(first_error("\nsh: cargo: not found\n"), "sh: cargo: not found");
    assert_eq!(first_error(""), "the compiler gave no reason");
}

#[test]
fn what_is_refused_and_what_takes_too_much_is_told_so() {
    let refused = told("error[E0432]: unresolved import `std::fs`\n --> raft/src/a.rs:3:5");
    assert!(
        refused.contains("`std::fs` (raft/src/a.rs:3:5); submissions may not use files"),
        "{refused}"
    );
    for mistake in ["[E0425]: cannot find value `x`", "[E0277]: `A` is no `std::fmt::Display`"] {
        let said = told(&format!("error{mistake}\n --> raft/src/a.rs:7:5"));
        assert!(said.ends_with("` (raft/src/a.rs:7:5)"), "{said}");
    }
    for said in [
        "memory allocation of 536870912 bytes failed\nerror: could not compile `raft` (lib)",
        "error: could not compile `raft` (lib)\n\nCaused by:\n  `rustc` (signal: 9, SIGKILL: kill)",
    ] {
        let much = told(said);
        assert!(much.contains("more than 60 s of CPU time or 4096 MiB"), "{much}");
    }
}

#[test]
fn an_added_crate_is_the_reason_where_the_error_is_about_it() {
    let manifest = "[dependencies]\nlog.workspace = true\nitertools = \"0.14\"\nfast-map = \"1\"\n\
                    parking_lot = \"0.12\"";
    let manifests = BTreeMap::from([("raft".to_owned(), manifest.to_owned())]);
    let told = |error: &str| {
        explain_compile_error(&format!("{error}\n --> raft/src/a.rs:18:5"), &manifests)
    };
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
