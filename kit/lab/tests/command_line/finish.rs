//! A finish that was stopped. The cases in `cases/loop.txt` need no tree of their own.

use crate::bench::{Bench, await_file, signal};
use course::root;
use std::fs;

#[test]
fn a_stage_is_repeated_if_a_scenario_or_a_source_has_changed() {
    let bench = Bench::new("resumed-finish");
    let write = |path: &str, text: &str| {
        let file = bench.file(path);
        fs::create_dir_all(file.parent().expect("a file's path")).expect("writable");
        fs::write(file, text).expect("writable");
    };
    write("kit/course/Cargo.toml", "");
    write("tests/course.toml", &fs::read_to_string(root().join("tests/course.toml")).unwrap());
    let scenario = "raftlab scenario 1\npart 2A\nstart 3 servers\n";
    write("scenarios/mine.txt", scenario);
    let tree = ("CARGO_MANIFEST_DIR", bench.directory.to_str().unwrap());
    // The stage on real threads hangs. The result says whether an earlier one was skipped.
    let has_skipped = || {
        let hanging = bench.file("hanging-re_election_2a");
        let _ = fs::remove_file(&hanging);
        let settings = [tree, ("FAKE_re_election_2a", "hang")];
        let finish = bench.lab(&["finish", "2A"], &settings).spawn().expect("it starts");
        await_file(&hanging);
        signal(&finish, "-INT");
        let output = finish.wait_with_output().expect("it is our child");
        String::from_utf8_lossy(&output.stdout).contains("has passed on this code")
    };
    assert!(!has_skipped());
    assert!(has_skipped());
    write("scenarios/mine.txt", &format!("{scenario}heal\n"));
    assert!(!has_skipped());
    write("raft/src/lib.rs", "// An edit.");
    assert!(!has_skipped());
}
