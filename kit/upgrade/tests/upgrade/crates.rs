//! Only a crate that was not begun gets the newer skeleton.

use crate::bench::{Bench, PART_2A, PART_2B, RAFT, RSM, STEPS};
use course::GIVEN_PARTS_FILE;

const OPEN_TASK: &str = "todo!(\"2A: count\")";

fn with_newer_skeletons() -> Bench {
    let bench = Bench::new();
    bench.handout.append(RAFT, "pub fn given() {}\n");
    bench.handout.append(RSM, "// newer\n");
    bench
}

#[test]
fn only_the_crate_that_was_not_begun_is_replaced() {
    let bench = with_newer_skeletons();
    bench.tree.replace(RAFT, OPEN_TASK, "1");
    let own = bench.tree.text(RAFT);
    bench.upgrade(&["rsm: replaced with the newer skeleton", "stays old  raft/src/lib.rs"]);
    bench.assert_upgraded(RSM);
    assert_eq!(bench.tree.text(RAFT), own);
    bench.upgrade(&["some files could not be updated", "stays old  raft/src/lib.rs"]);
}

#[test]
fn a_file_of_ones_own_begins_a_crate_but_an_edited_manifest_does_not() {
    let bench = with_newer_skeletons();
    bench.tree.append("raft/Cargo.toml", "# mine\n");
    bench.tree.write("rsm/src/mine.rs", "// mine\n");
    bench.upgrade(&[
        "raft: replaced with the newer skeleton",
        "rsm/src/lib.rs: now matches the newer version",
    ]);
    assert!(bench.tree.text("raft/Cargo.toml").ends_with("# mine\n"));
    assert!(bench.tree.has("rsm/src/mine.rs"));
}

#[test]
fn a_skeleton_that_does_not_compile_with_the_owners_code_stays() {
    let bench = with_newer_skeletons();
    bench.handout.append(RSM, "pub use raft::given;\n");
    bench.tree.replace(RAFT, OPEN_TASK, "1");
    let before = bench.tree.text(RSM);
    bench.upgrade(&["stays old  rsm", "rsm would not compile with the newer skeleton: unresolved"]);
    assert_eq!(bench.tree.text(RSM), before);
}

#[test]
fn a_skeleton_that_would_break_a_later_crate_stays() {
    let bench = Bench::new();
    bench.handout.replace(RAFT, "fn term", "fn current_term");
    bench.tree.append(RSM, "pub use raft::term;\n");
    bench.upgrade(&["raft: could not be updated, because rsm would not compile"]);
    assert!(bench.tree.text(RAFT).contains("fn term"));
}

#[test]
fn without_hashes_only_the_first_commit_shows_that_a_crate_was_not_begun() {
    let bench = with_newer_skeletons();
    bench.tree.record_without_crates();
    bench.upgrade(&["stays old  the code of raft", "it matches no known skeleton"]);
    assert!(!bench.tree.text(RAFT).contains("given"));
    bench.tree.commit_as_handed_out();
    bench.upgrade(&["raft: replaced with the newer skeleton"]);
    bench.assert_upgraded(RAFT);
}

#[test]
fn work_that_was_amended_to_the_first_commit_stays() {
    let bench = with_newer_skeletons();
    bench.tree.record_without_crates();
    bench.tree.commit_as_handed_out();
    bench.tree.append(RAFT, "// mine\n");
    bench.tree.git("me@example.org", &["commit", "--all", "--amend", "--no-edit"]);
    bench.upgrade(&["you may have started it"]);
    assert!(bench.tree.text(RAFT).ends_with("// mine\n"));
}

#[test]
fn a_given_part_is_not_opened_again() {
    let bench = with_newer_skeletons();
    bench.tree.replace(RAFT, OPEN_TASK, "1");
    bench.tree.record(|_| {});
    bench.tree.write(GIVEN_PARTS_FILE, "2A\n");
    bench.upgrade(&["the code of raft: could not be updated, because it came with a solution"]);
    assert!(!bench.tree.text(RAFT).contains(OPEN_TASK));
    assert_eq!(bench.tree.text(GIVEN_PARTS_FILE), "2A\n");
}

#[test]
fn an_exercise_keeps_its_bug_and_gets_no_step_tests() {
    let bench = with_newer_skeletons();
    bench.handout.append(RSM, "#[cfg(test)]\nmod steps;\n");
    bench.handout.write("rsm/src/steps.rs", "");
    bench.tree.write(RAFT, "pub fn term() -> u8 { 0 }\n");
    for path in [STEPS, PART_2A, PART_2B, upgrade::Record::FILE] {
        bench.tree.remove(path);
    }
    for _ in 0..2 {
        bench.upgrade(&["stays old  raft", "the workspace may be a debugging exercise"]);
        assert_eq!(bench.tree.text(RAFT), "pub fn term() -> u8 { 0 }\n");
        assert!(!bench.tree.has(STEPS) && !bench.tree.has("rsm/src/steps.rs"));
    }
}
