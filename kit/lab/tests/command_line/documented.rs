//! Checks that docs/results.md describes every field of the results, and that a run from kit 2026.2
//! (`tests/kit-2026.2`) can still be read. `cases/files.txt` reads other files of that kit, and the
//! tests of `staff` read the stored results.

use crate::bench::Bench;
use course::{ChoicesFile, RunVerdict, SeedLog, VERSION};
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
fn a_kept_run_is_read() {
    let kept = course::root().join("kit/lab/tests/kit-2026.2/kept-run");
    let log = SeedLog::read(&kept.join("outcome.json")).expect("a valid record");
    let [outcome] = log.ended.as_slice() else { panic!("{log:?}") };
    assert_eq!((outcome.verdict, outcome.seed), (RunVerdict::Fail, 0));
    let broken = "a server votes once in a term";
    assert!(outcome.what.as_ref().is_some_and(|what| what.contains(broken)), "{outcome:?}");
    // A different kit refuses the choices, because it would order events differently.
    match ChoicesFile::read(&kept.join("choices.txt")) {
        Ok(file) => assert_eq!((file.header.test.as_str(), VERSION), ("re_election_2a", "2026.2")),
        Err(refused) => assert!(refused.contains("choices of version 2026.2"), "{refused}"),
    }
}
