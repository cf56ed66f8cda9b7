//! The commands that the staff and the maintainers type in a clone of the kit.

use crate::bench::Bench;
use crate::shell::Shell;
use checks::tree::{Source, sources, write_file};

pub const CASES: &[fn(&Bench)] = &[in_a_clone];

const ELECTION: &str = "raft/src/election.rs";

/// The commands need only these files and folders. A whole clone would take much longer.
const COPIED: [&str; 10] = [
    ".gitignore",
    "kvraft",
    "mr",
    "raft",
    "rsm",
    "shardctrler",
    "shardkv",
    "staff/zoo/bugs/votes-twice.patch",
    "staff/zoo/correct/naive.patch",
    "tests/raft-tests",
];

fn in_a_clone(bench: &Bench) {
    let clone = bench.shell().enter("raftlab");
    // This tree may come from an archive, and its last commit may lack the changes under test.
    let is_copied = |source: &Source| COPIED.iter().any(|path| source.path.starts_with(path));
    for source in sources().into_iter().filter(is_copied) {
        write_file(&clone.at(source.path), source.text).expect("writable");
    }
    clone.commit_all();
    add_a_bug(bench, &clone);
    pack_for_gradescope(bench, &clone);
    let fixes = clone
        .follow(&bench.pages.section("docs/ARCHITECTURE.md", "Corrections to the course's tests"));
    assert!(fixes.contains(".rs:"), "{fixes}");
}

fn add_a_bug(bench: &Bench, clone: &Shell) {
    let commands = bench.pages.section("staff/zoo/README.md", "Add a bug");
    let (apply_base, make_patch) = commands.split_at(1);
    clone.append(ELECTION, "// other work");
    let before = clone.read(ELECTION);
    clone.follow(&bench.save());
    clone.follow(apply_base);
    clone.append(ELECTION, "// the mistake");
    clone.follow(make_patch);
    assert!(clone.read(ELECTION) == before, "{ELECTION} is not as it was saved");
    assert_eq!(clone.run("git status --short raft"), "");
    let changes = clone.run("git apply --numstat staff/zoo/bugs/my-bug.patch");
    assert_eq!(changes, format!("1\t0\t{ELECTION}\n"));
}

fn pack_for_gradescope(bench: &Bench, clone: &Shell) {
    let gradescope = clone.enter("../gradescope");
    clone.append("our-policy.toml", "runs = 1");
    clone.follow(&bench.save());
    clone.follow(&bench.pages.section("docs/grading.md", "Gradescope"));
    // A zip file does not compress the names of its files.
    gradescope.run("grep -a -q raftlab/our-policy.toml autograder.zip");
}
