//! A crate that was begun gets the kit's changes that merge and compile. The others are named.

use crate::bench::{Bench, PART_2A, RAFT, RSM};
use course::GIVEN_PARTS_FILE;

const TYPES: &str = "raft/src/types.rs";
const TIMING: &str = "raft/src/timing.rs";
const DIFFERENCES: &str = ".before-upgrade/differences";

/// Returns a tree under Git, whose owner has changed the first line of `TIMING`.
fn begun() -> Bench {
    let bench = Bench::new();
    for folder in [&bench.tree, &bench.handout] {
        folder.append(RAFT, "pub mod timing;\npub mod types;\n");
        folder.write(TYPES, "pub struct Term;\n");
        folder.write(TIMING, "// one\n// two\n// three\n");
    }
    bench.tree.record(|_| {});
    bench.tree.commit_as_handed_out();
    bench.tree.replace(TIMING, "one", "mine");
    bench
}

#[test]
fn each_release_reaches_an_untouched_file_and_an_edited_one() {
    let bench = begun();
    for name in ["FIRST", "SECOND"] {
        bench.handout.append(TYPES, &format!("pub const {name}: u32 = 1;\n"));
        bench.handout.append(TIMING, &format!("// {name}\n"));
        let report =
            bench.upgrade(&["upgraded   raft/src/types.rs", "merged     raft/src/timing.rs"]);
        assert!(!report.contains("stays old"), "{report}");
        bench.assert_upgraded(TYPES);
        assert_eq!(bench.tree.text(TIMING), bench.handout.text(TIMING).replace("one", "mine"));
    }
    bench.upgrade(&["is up to date"]);
}

#[test]
fn a_conflict_is_named_with_its_difference_until_the_owner_has_the_change() {
    let bench = begun();
    bench.handout.replace(TIMING, "one", "newer");
    let difference = format!("{DIFFERENCES}/{TIMING}.diff");
    for _ in 0..2 {
        let line = "stays old  raft/src/timing.rs: could not be updated, because your changes";
        let report = bench.upgrade(&[line, "conflict", &difference]);
        assert!(!report.contains("up to date"), "{report}");
    }
    bench.tree.replace(TIMING, "mine", "one");
    bench.tree.git("me@example.org", &["apply", &difference]);
    bench.tree.replace(TIMING, "three", "mine");
    assert!(!bench.upgrade(&[]).contains("stays old"));
    assert_eq!(bench.tree.text(TIMING), "// newer\n// two\n// mine\n");
    assert!(!bench.tree.has(DIFFERENCES));
}

#[test]
fn a_difference_that_the_owner_has_deleted_is_not_named_again() {
    let bench = begun();
    bench.handout.replace(TIMING, "one", "newer");
    bench.upgrade(&["Then delete each of those files"]);
    // Another clone of the owner's repository has no differences at all.
    std::fs::remove_dir_all(bench.tree.0.join(".before-upgrade")).expect("it exists");
    bench.upgrade(&["stays old  raft/src/timing.rs"]);
    bench.tree.remove(&format!("{DIFFERENCES}/{TIMING}.diff"));
    bench.upgrade(&["kept       raft/src/timing.rs: your version stays"]);
    bench.upgrade(&["is up to date"]);
    bench.handout.replace(TIMING, "three", "newest");
    bench.upgrade(&["merged     raft/src/timing.rs"]);
    assert_eq!(bench.tree.text(TIMING), "// mine\n// two\n// newest\n");
}

#[test]
fn only_the_change_that_breaks_the_owners_code_stays_out() {
    for user in [TIMING, RSM, PART_2A] {
        let bench = begun();
        let library = if user == RSM { "raft" } else { "crate" };
        bench.tree.append(user, &format!("pub use {library}::types::Term;\n"));
        bench.handout.replace(TYPES, "Term", "Epoch");
        bench.handout.append(RAFT, "pub fn given() {}\n");
        bench.upgrade(&["types.rs: could not be updated, because your code would not compile"]);
        assert_eq!(bench.tree.text(TYPES), "pub struct Term;\n");
        bench.assert_upgraded(RAFT);
    }
}

#[test]
fn changes_that_need_each_other_arrive_together() {
    let bench = begun();
    for folder in [&bench.tree, &bench.handout] {
        folder.append(PART_2A, "use crate::types::Term;\n");
    }
    bench.tree.replace(TIMING, "mine", "one");
    bench.tree.record(|_| {});
    bench.tree.replace(TIMING, "one", "mine");
    bench.handout.replace(TYPES, "Term", "Epoch");
    bench.handout.replace(PART_2A, "Term", "Epoch");
    bench.handout.append(RAFT, "mod added;\npub use types::Epoch;\n");
    bench.handout.write("raft/src/added.rs", "");
    bench.handout.append(RSM, "pub use raft::Epoch;\n");
    assert!(!bench.upgrade(&[]).contains("stays old"));
    for path in [TYPES, PART_2A, RAFT, "raft/src/added.rs", RSM] {
        bench.assert_upgraded(path);
    }
}

#[test]
fn a_crate_that_is_in_the_middle_of_an_edit_waits() {
    let bench = begun();
    bench.tree.append(TIMING, "fn unfinished(");
    bench.handout.append(TYPES, "// newer\n");
    bench.upgrade(&["types.rs: could not be updated, because your crate raft does not compile"]);
    bench.tree.append(TIMING, ") {}\n");
    bench.upgrade(&["upgraded   raft/src/types.rs"]);
}

#[test]
fn a_finished_part_gets_no_task_and_no_solution() {
    let bench = begun();
    bench.tree.replace(RAFT, "todo!(\"2A: count\")", "1");
    bench.handout.append(TYPES, "pub fn helper() { todo!(\"2A: help\") }\n");
    bench.upgrade(&["stays old  raft/src/types.rs", "would add a task to part 2A"]);
    bench.handout.replace(TYPES, "todo!(\"2A: help\")", "");
    bench.handout.write(GIVEN_PARTS_FILE, "2A\n");
    bench.upgrade(&["stays old  the code of raft", "different parts already solved"]);
    assert_eq!(bench.tree.text(TYPES), "pub struct Term;\n");
}

#[test]
fn the_manifest_of_a_crate_keeps_the_dependencies_of_both() {
    let bench = begun();
    bench.tree.replace(TIMING, "mine", "one");
    for (folder, name) in [(&bench.tree, "mine"), (&bench.handout, "newer")] {
        folder.write(&format!("../{name}s/Cargo.toml"), &format!("[package]\nname = '{name}'\n"));
        folder.write(&format!("../{name}s/src/lib.rs"), "");
        folder
            .append("raft/Cargo.toml", &format!("[dependencies]\n{name}.path = '../../{name}s'\n"));
    }
    bench.upgrade(&["merged     raft/Cargo.toml"]);
    let manifest = bench.tree.text("raft/Cargo.toml");
    assert!(manifest.contains("mine.path") && manifest.contains("newer.path"), "{manifest}");
}
