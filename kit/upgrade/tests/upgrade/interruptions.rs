//! The next run finishes an upgrade that was interrupted, or starts it again.

use crate::bench::{Bench, PAGE, RAFT};
use course::{Error, Exit};
use std::fs;
use std::os::unix::fs::symlink;

#[test]
fn the_remains_of_an_upgrade_that_has_not_begun_are_removed() {
    let bench = Bench::new();
    let before = bench.tree.files();
    let remains = [
        "../.my raft.upgrade/raft/src/lib.rs",
        ".before-upgrade/.gitignore",
        ".before-upgrade/unfinished/new/Makefile",
        "docs/.staff-unfinished-17",
    ];
    for path in remains {
        bench.tree.write(path, "half");
    }
    bench.upgrade(&[]);
    let mut after = bench.tree.files();
    after.retain(|path, _| !path.ends_with("Cargo.lock"));
    assert_eq!(Vec::from_iter(after.keys()), Vec::from_iter(before.keys()));
}

#[test]
fn the_second_run_names_all_edited_files_and_copies_a_later_edit() {
    let bench = Bench::new();
    for path in ["Makefile", PAGE, "kit/source.rs"] {
        bench.tree.write(path, "mine");
        bench.handout.append(path, "newer\n");
    }
    bench.handout.append(RAFT, "// newer\n");
    bench.handout.write("raft/src/given.rs", "");
    // The first run stops after it has begun, because it cannot put its copies here.
    bench.tree.write(".before-upgrade/.gitignore", "*\n");
    symlink("nowhere", bench.tree.0.join(".before-upgrade/1")).expect("writable");
    assert!(matches!(bench.try_upgrade(false), Err(Error { exit: Exit::KitFault, .. })));
    bench.tree.remove(".before-upgrade/1");
    // A kill could have come after these files.
    for path in ["Makefile", "raft/src/given.rs"] {
        let staged = bench.tree.0.join(".before-upgrade/unfinished/new").join(path);
        fs::rename(staged, bench.tree.0.join(path)).expect("writable");
    }
    bench.tree.write(PAGE, "mine, later");

    bench.upgrade(&[
        "was interrupted, and is now complete",
        "Makefile: you had changed it",
        "docs/raft.md: you had changed it",
        "kit/source.rs: you had changed it",
        "raft: replaced with the newer skeleton",
        "You changed docs/raft.md during the upgrade",
    ]);
    for path in ["Makefile", PAGE, "kit/source.rs"] {
        bench.assert_upgraded(path);
        assert_eq!(bench.tree.text(&format!(".before-upgrade/1/{path}")), "mine");
    }
    bench.assert_upgraded(RAFT);
    assert_eq!(bench.tree.text(&format!(".before-upgrade/2/{PAGE}")), "mine, later");
    bench.upgrade(&["is up to date"]);
}
