//! A crate that was begun gets the newer step tests that compile with it.

use crate::bench::{Bench, PART_2A, PART_2B, RAFT, RSM, STEPS};

const RSM_STEPS: &str = "rsm/src/steps.rs";
const DECLARATION: &str = "#[cfg(test)]\nmod steps;\n";

fn begun() -> Bench {
    let bench = Bench::new();
    bench.tree.append(RAFT, "// mine\n");
    bench.tree.append(RSM, "// mine\n");
    bench
}

fn with_tests_for_rsm(tests: &str) -> Bench {
    let bench = begun();
    bench.handout.append(RSM, DECLARATION);
    bench.handout.write(RSM_STEPS, tests);
    bench
}

#[test]
fn untouched_files_are_replaced_and_an_edited_one_stays() {
    let bench = begun();
    bench.handout.append(STEPS, "mod part_2c;\n");
    bench.handout.write("raft/src/steps/part_2c.rs", "use crate::term;\n");
    bench.handout.append(PART_2A, "// newer\n");
    bench.handout.append(PART_2B, "// newer\n");
    bench.tree.write(PART_2A, "// mine\n");
    for _ in 0..2 {
        bench.upgrade(&["stays old  raft/src/steps/part_2a.rs", "because you have changed it"]);
        assert_eq!(bench.tree.text(PART_2A), "// mine\n");
    }
    for path in [STEPS, PART_2B, "raft/src/steps/part_2c.rs"] {
        bench.assert_upgraded(path);
    }
}

#[test]
fn with_git_an_edited_file_is_merged() {
    let bench = begun();
    bench.tree.commit_as_handed_out();
    bench.tree.replace(PART_2A, "one", "mine");
    bench.handout.replace(PART_2A, "three", "newer");
    bench.upgrade(&["merged     raft/src/steps/part_2a.rs"]);
    assert_eq!(bench.tree.text(PART_2A), "// mine\n// two\n// newer\n");
}

#[test]
fn only_the_file_that_does_not_compile_stays_until_it_does() {
    let bench = begun();
    bench.handout.append(PART_2A, "use crate::given;\n");
    bench.handout.append(PART_2B, "// newer\n");
    bench.upgrade(&["not compile with the newer part_2a.rs: unresolved import `crate::given`"]);
    bench.assert_upgraded(PART_2B);
    assert!(!bench.tree.text(PART_2A).contains("given"));
    bench.tree.append(RAFT, "pub fn given() {}\n");
    bench.upgrade(&["upgraded   the unit tests of raft: updated part_2a.rs"]);
    bench.assert_upgraded(PART_2A);
}

#[test]
fn a_crate_that_never_had_step_tests_gets_them_once() {
    let bench = with_tests_for_rsm("use crate::submit;\n");
    let before = bench.tree.text(RSM);
    bench.upgrade(&["the unit tests of rsm: added"]);
    bench.assert_upgraded(RSM_STEPS);
    assert_eq!(bench.tree.text(RSM), format!("{before}\n{DECLARATION}"));

    bench.tree.remove(RSM_STEPS);
    bench.tree.write(RSM, &before);
    bench.upgrade(&["stays old  the unit tests of rsm", "you seem to have removed them"]);
    assert!(!bench.tree.has(RSM_STEPS));
}

#[test]
fn first_step_tests_that_do_not_compile_leave_the_crate_as_it_was() {
    let bench = with_tests_for_rsm("mod part_3r;\n");
    bench.handout.write("rsm/src/steps/part_3r.rs", "use crate::given;\n");
    let before = bench.tree.files();
    bench.upgrade(&["some files could not be updated", "stays old  the unit tests of rsm"]);
    let mut after = bench.tree.files();
    after.retain(|path, _| !path.starts_with(".before-upgrade"));
    assert!(after == before, "a file has changed");
}

#[test]
fn a_tree_without_hashes_does_not_get_deleted_step_tests_back() {
    let bench = with_tests_for_rsm("");
    bench.tree.record_without_crates();
    bench.tree.replace(RAFT, DECLARATION, "");
    bench.tree.write("kvraft/src/steps.rs", "// An exercise has no such file.\n");
    for path in [STEPS, PART_2A, PART_2B] {
        bench.tree.remove(path);
    }
    bench.upgrade(&["stays old  the unit tests of raft", "you seem to have removed them"]);
    assert!(!bench.tree.has(STEPS));
    bench.assert_upgraded(RSM_STEPS);
}
