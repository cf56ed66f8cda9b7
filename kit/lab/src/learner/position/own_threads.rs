//! Recognizes a Raft that has kept the given rules, but has replaced the given threads.

use course::{Part, root};
use explain::Language;
use sources::{Declared, Scope, items, library};
use std::path::Path;

const GIVEN_RULE: &str = "impl State { fn next_message() {} }";
const GIVEN_THREADS: &str = "impl Raft { fn wake() {} fn wait_for_work() {} }";

/// Returns a warning that a step's text and its answer may name functions that no longer exist.
pub(crate) fn note_on_own_threads(part: &Part, language: Language) -> Option<&'static str> {
    let note = language.choose(
        "The steps and their answers assume the given threads, which you have changed. \
         docs/your-own-threads.md lists what your own threads must do.",
        "各个步骤及其解答以给定的线程为前提，而你已经改动了它们。\
         docs/zh/your-own-threads.md 列出了你自己的线程必须做到的事。",
    );
    (!part.steps().is_empty() && has_own_threads(root(), part.student_crate())).then_some(note)
}

fn has_own_threads(tree: &Path, name: &str) -> bool {
    let declared = Declared::in_sources(library(tree, name, Scope::All).values());
    let lacks_any = |code| items(code).iter().flatten().any(|item| declared.lacks(item));
    name == "raft" && !lacks_any(GIVEN_RULE) && lacks_any(GIVEN_THREADS)
}

#[test]
fn only_the_given_rules_without_the_given_threads_count() {
    let is_own = |pieces: &[&str]| {
        let tree = tempfile::tempdir().expect("writable");
        let folder = tree.path().join("raft/src");
        std::fs::create_dir_all(&folder).expect("writable");
        std::fs::write(folder.join("lib.rs"), pieces.join("\n")).expect("writable");
        has_own_threads(tree.path(), "raft")
    };
    assert!(is_own(&[GIVEN_RULE]));
    assert!(is_own(&[GIVEN_RULE, "impl Raft { fn wake() {} }"]));
    assert!(!is_own(&[GIVEN_RULE, GIVEN_THREADS]));
    assert!(!is_own(&[GIVEN_RULE, "impl Raft { fn half_written("]));
    assert!(!is_own(&["struct Raft;"]));
}
