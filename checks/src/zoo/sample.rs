//! A bug, and small records, for the unit tests.

use super::record::{Failure, Record, Stage, Suite};
use staff::zoo::patch::{Kind, Patch};
use std::collections::BTreeSet;
use std::ops::Range;
use std::path::PathBuf;

/// Returns a bug of the reference with this name and number.
pub fn bug(name: &str, number: u32) -> Patch {
    Patch {
        name: name.to_owned(),
        kind: Kind::Bug,
        what: format!("{name} does it | so"),
        file: PathBuf::from(format!("{name}.patch")),
        crates: BTreeSet::new(),
        bases: vec![None],
        part: "2A".to_owned(),
        lab: "2".to_owned(),
        rules: vec!["one-vote-per-term".to_owned()],
        mistake: Some("vote-not-checked".to_owned()),
        number,
        level: 2,
        survives: None,
        harmless: None,
        too_slow_for: String::new(),
        solved_labs: Vec::new(),
    }
}

pub fn failure(test: &str, seed: u64, cause: &str) -> Failure {
    Failure { test: test.to_owned(), seed, cause: cause.to_owned(), suspects: Vec::new() }
}

/// Returns a stage with three runs and one second of CPU time. The bug fired once.
pub fn stage(suite: Suite, seeds: Range<u32>, failures: Vec<Failure>) -> Stage {
    Stage { suite, seeds, runs: 3, failures, cpu_seconds: 1.0, fired: 1 }
}

pub fn record(stages: Vec<Stage>) -> Record {
    Record { fingerprint: "f".to_owned(), stages }
}
