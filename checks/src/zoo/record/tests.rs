//! Results become stages. A record is read back from its file if the tree is the same.

use super::*;
use crate::sample::Folder;
use crate::zoo::sample::{failure, record, stage};
use course::RunVerdict;

#[test]
fn a_stage_has_the_failures_with_their_causes() {
    let run = |verdict, what: Option<&str>, seed| {
        let what = what.map(str::to_owned);
        Run { verdict, what, seed, ..Run::default() }
    };
    let votes = "one vote a term: S1 voted twice (5.2: votedFor)";
    let rejoin = [
        run(RunVerdict::Pass, None, 0),
        run(RunVerdict::Busy, Some("no leader"), 1),
        run(RunVerdict::Fail, Some(votes), 2),
    ];
    let persist = [run(RunVerdict::Timeout, None, 1)];
    let mut results = Results::of(&[("rejoin_2b", &rejoin), ("persist_2c", &persist)]);
    results.cpu_seconds = 2.5;
    let stage = Stage::of(Suite::Graded, 0..3, &results, 7);
    assert_eq!((stage.runs, stage.fired, stage.cpu_seconds), (4, 7, 2.5));
    let expected =
        [failure("rejoin_2b", 2, "one-vote-per-term"), failure("persist_2c", 1, "timeout")];
    assert_eq!(stage.failures, expected);
}

#[test]
fn a_record_is_kept_for_the_same_tree_only() {
    let folder = Folder::with(&[]);
    let file = folder.at("record.json");
    let kept = record(vec![stage(Suite::Beyond, 0..10, vec![failure("a_2a", 1, "timeout")])]);
    kept.write(&file).expect("the directory is writable");
    assert_eq!(Record::read(&file, "f"), kept);
    let other = Record { fingerprint: "g".to_owned(), stages: Vec::new() };
    assert_eq!(Record::read(&file, "g"), other);
    assert_eq!(Record::kept(&file), Some(kept));
    folder.write("record.json", "{\"fingerprint\": \"f\", \"sta");
    assert_eq!(Record::read(&file, "f").stages, []);
}

#[test]
fn failures_that_name_the_bug_are_counted_apart() {
    let votes = |test, seed| failure(test, seed, "one-vote-per-term");
    let late = failure("persist_2c", 3, "timeout");
    let first = vec![late, votes("rejoin_2b", 7), votes("persist_2c", 7)];
    let second = vec![votes("rejoin_2b", 12), failure("rejoin_2b", 13, "no-agreement")];
    let record = record(vec![
        stage(Suite::Graded, 0..10, first),
        stage(Suite::Graded, 10..100, second),
        stage(Suite::Beyond, 0..10, vec![votes("costs_beyond_2b", 0)]),
    ]);
    let kills =
        Detections::of(&record, Suite::Graded, &["one-vote-per-term", "other"].map(str::to_owned));
    assert_eq!(kills.of, 100);
    assert_eq!((kills.named.len(), kills.any.len()), (2, 4));
    assert_eq!(kills.first, Some(votes("rejoin_2b", 7)));
    assert_eq!((kills.seeds_per_test["rejoin_2b"], kills.seeds_per_test["persist_2c"]), (2, 1));
    assert_eq!(kills.causes(), "one-vote-per-term (3); no-agreement (1); timeout (1)");
    assert!((kills.rate() - 0.02).abs() < 1e-9);
    assert!(!kills.is_usually_named() && kills.is_named_within(8) && !kills.is_named_within(7));
}

#[test]
fn where_nothing_names_the_bug_the_first_failure_is_told() {
    let failures = vec![failure("a_2a", 5, "timeout"), failure("b_2a", 2, "no leader")];
    let record = record(vec![stage(Suite::Graded, 0..10, failures)]);
    let kills = Detections::of(&record, Suite::Graded, &["one-vote-per-term".to_owned()]);
    assert_eq!((kills.named.len(), kills.any.len()), (0, 2));
    assert_eq!(kills.first, Some(failure("b_2a", 2, "no leader")));
    assert_eq!(kills.seeds_per_test.len(), 2);
}

#[test]
fn what_was_not_run_found_nothing() {
    let kills = Detections::of(&Record::default(), Suite::Beyond, &[]);
    assert_eq!(kills, Detections::default());
    assert_eq!(kills.rate(), 0.0);
}

#[test]
fn a_suspicion_in_a_report_names_the_bug_too() {
    let stuck = |seed| failure("join_leave_4b", seed, "clerk-answered");
    let suspected = Failure { suspects: vec!["shard-deleted-last".to_owned()], ..stuck(1) };
    let record = record(vec![stage(Suite::Graded, 0..2, vec![stuck(0), suspected])]);
    let detections = Detections::of(&record, Suite::Graded, &["shard-deleted-last".to_owned()]);
    assert_eq!(detections.named, BTreeSet::from([1]));
}
