//! Checks that docs/results.md describes every field of the results, and that the outcomes of
//! earlier releases (`tests/stored`) can still be read. `cases/stored.txt` reads their other files.

use crate::bench::{Bench, COMMITS};
use course::{RunVerdict, SeedLog};
use serde_json::Value;
use std::collections::BTreeSet;

/// Collects the names of all fields in a document.
fn fields(value: &Value, into: &mut BTreeSet<String>) {
    match value {
        Value::Array(values) => values.iter().for_each(|value| fields(value, into)),
        Value::Object(map) => {
            for (name, value) in map {
                into.insert(name.clone());
                // The names in these objects are data.
                if !["situations", "never"].contains(&name.as_str()) {
                    fields(value, into);
                }
            }
        }
        _ => {}
    }
}

#[test]
fn every_field_of_the_results_is_documented() {
    let page = std::fs::read_to_string(course::root().join("docs/results.md")).expect("readable");
    let bench = Bench::new("documented");
    let mut known = BTreeSet::new();
    for (arguments, settings) in [
        (["test", "2A", "--seeds=60"], [("FAKE_re_election_2a", "conflicts")]),
        (["test", "2A", "--seeds=10"], [("FAKE_re_election_2a", "lost")]),
        (["test", "2A", "--runs=1"], [("FAKE_re_election_2a", "busy")]),
        (["test", "3A", "--runs=1"], [("FAKE_basic_3a", "operations")]),
    ] {
        bench.run(&[&arguments[..], &["--json=results.json"]].concat(), &settings);
        fields(&bench.json("results.json"), &mut known);
    }
    for name in known {
        assert!(page.contains(&format!("`{name}`")), "docs/results.md does not describe `{name}`");
    }
}

#[test]
fn stored_outcomes_are_read() {
    let bench = Bench::new("outcomes");
    let runs =
        [("kept-run", "a server votes once in a term"), ("kept-run-3a", "no order explains")];
    for commit in COMMITS {
        for (run, broken) in runs {
            let file = bench.stored(&format!("{commit}/{run}/outcome.json"));
            let log = SeedLog::read(&file).expect("a valid record");
            let [outcome] = log.ended.as_slice() else { panic!("{log:?}") };
            assert_eq!(outcome.verdict, RunVerdict::Fail);
            assert!(outcome.what.as_ref().is_some_and(|it| it.contains(broken)), "{outcome:?}");
        }
    }
}

#[test]
fn the_stored_outcome_of_a_hunt_is_read() {
    let file = Bench::new("outcome-of-a-hunt").stored("786efc8/kept-hunt/outcome.json");
    let log = SeedLog::read(&file).expect("a valid record");
    let [outcome] = log.ended.as_slice() else { panic!("{log:?}") };
    assert_eq!(outcome.verdict, RunVerdict::Fail);
    assert!(outcome.cause.is_some(), "{outcome:?}");
}

#[test]
fn stored_scenarios_are_read_with_every_step() {
    let bench = Bench::new("stored-scenarios");
    for (name, part) in [
        ("kept-hunt/scenario", "2A"),
        ("scenarios/stale-vote", "2A"),
        ("scenarios/steps-2b", "2B"),
        ("scenarios/steps-2d", "2D"),
        ("scenarios/steps-3b", "3B"),
        ("scenarios/steps-4b", "4B"),
        ("scenarios/steps-5a", "5A"),
    ] {
        let file = bench.stored(&format!("786efc8/{name}.txt"));
        let text = std::fs::read_to_string(file).expect("readable");
        let scenario: scenario::Scenario = text.parse().expect("a valid scenario");
        let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
        assert_eq!(scenario.part.name, part);
        // The first two lines contain the format and the part.
        assert_eq!(scenario.steps.len(), lines.skip(2).count(), "{name}");
    }
}
