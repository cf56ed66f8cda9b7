//! A learner replaces the given threads on a branch, and switches between the two designs.

use crate::bench::Bench;
use course::Solutions;

pub const CASES: &[fn(&Bench)] = &[both_designs_survive];

const PAGE: &str = "docs/your-own-threads.md";
const HANDLE: &str = "raft/src/raft.rs";
const NEW_FILE: &str = "raft/src/event_loop.rs";

fn both_designs_survive(bench: &Bench) {
    let learner = bench.workspace();
    learner.append(HANDLE, "// my solution");
    let with_given_threads = learner.read(HANDLE);
    learner.follow(&bench.save());
    learner.follow(&bench.pages.section(PAGE, "Make a branch"));
    learner.write(HANDLE, "// my handle");
    learner.write(NEW_FILE, "// my loop");
    learner.follow(&bench.save());

    let switches = bench.pages.section(PAGE, "Keep it, or go back");
    learner.follow(&switches[..1]);
    assert_eq!(learner.read(HANDLE), with_given_threads);
    assert!(!learner.at(NEW_FILE).exists());
    assert!(learner.at(Solutions::FILE).exists());
    learner.follow(&switches[1..]);
    assert_eq!(learner.read(HANDLE), "// my handle");
    assert_eq!(learner.read(NEW_FILE), "// my loop");
}
