//! Checks that no seed changes its run by accident. Students and staff exchange seeds, so within a
//! version each must keep its run.

use crate::reached;
use checks::tree::{read_text, write_file};
use course::{Edition, Error, Result, root};
use handout::editions;
use staff::results::Results;
use std::collections::BTreeMap;

/// Each line contains an edition, a test and a hash.
const FILE: &str = "checks/seeds.txt";
const HEADING: &str = "# The hash of seed 0 of each test. `make rewrite` adds the missing lines.\n";

/// The hash of seed 0, by test.
type Hashes = BTreeMap<String, String>;

/// Compares the runs with seed 0 with the edition's hashes. A hunt has no hash.
pub fn compare(results: &Results, edition: &str) -> Result<()> {
    let first_runs = results.all_of_kit().filter(|(_, run)| run.seed == 0);
    let of_tests = first_runs.filter(|(test, _)| !test.starts_with("hunt_"));
    let found: Vec<_> = of_tests.map(|(test, run)| (test, run.hash())).collect();
    Error::of(&differences(&read(edition)?, &found))
}

/// Returns the tests without a hash: new ones, and those whose run was changed on purpose.
pub fn unrecorded_tests(edition: &Edition) -> Result<Vec<&str>> {
    let recorded = read(edition.name())?;
    Ok(tests_of(edition).filter(|test| !recorded.contains_key(*test)).collect())
}

pub fn record_missing() -> Result<()> {
    let mut text = HEADING.to_owned();
    for edition in editions::all()? {
        let mut hashes = read(edition.name())?;
        let missing = unrecorded_tests(edition)?;
        if !missing.is_empty() {
            for (test, run) in reached::simulate(edition, &missing, 1, "--optimized=0")?.all() {
                let hash = run.hash().ok_or_else(|| format!("seed 0 of {test} has no hash"))?;
                hashes.insert(test.to_owned(), format!("{hash:016x}"));
            }
        }
        text.extend(
            hashes.iter().map(|(test, hash)| format!("{} {test} {hash}\n", edition.name())),
        );
    }
    write_file(&root().join(FILE), text)
}

fn tests_of(edition: &Edition) -> impl Iterator<Item = &str> {
    let tests = edition.course.tests().filter(|(part, _)| !part.is_hunt());
    tests.map(|(_, test)| test.name.as_str())
}

fn read(edition: &str) -> Result<Hashes> {
    Ok(hashes_in(&read_text(&root().join(FILE))?, edition))
}

fn hashes_in(text: &str, edition: &str) -> Hashes {
    let lines = text.lines().filter_map(|line| line.strip_prefix(edition)?.strip_prefix(' '));
    let rows = lines.filter_map(|line| line.split_once(' '));
    rows.map(|(test, hash)| (test.to_owned(), hash.to_owned())).collect()
}

fn differences(expected: &Hashes, found: &[(&str, Option<u64>)]) -> Vec<String> {
    if found.is_empty() {
        return vec![String::from("no test has run with seed 0")];
    }
    let difference = |(test, hash): &(&str, Option<u64>)| {
        let Some(hash) = hash else { return Some(format!("seed 0 of {test} has no hash")) };
        match expected.get(*test) {
            Some(known) if *known == format!("{hash:016x}") => None,
            Some(_) => Some(format!(
                "seed 0 of {test} has changed; if that is intended, delete its lines in {FILE}, \
                 and run `make rewrite`"
            )),
            None => Some(format!("seed 0 of {test} is not recorded; run `make rewrite`")),
        }
    };
    found.iter().filter_map(difference).collect()
}

#[test]
fn only_the_recorded_hash_of_the_edition_passes() {
    let text = "2023 a 0000000000000001\n2023 b 0000000000000003\n2026 c 0000000000000004\n";
    let expected = hashes_in(text, "2023");
    let count = |found: &[(&str, Option<u64>)]| differences(&expected, found).len();
    assert_eq!(count(&[("a", Some(1)), ("b", Some(3))]), 0);
    assert_eq!(count(&[("a", None), ("b", Some(2)), ("c", Some(4))]), 3);
    assert_eq!(count(&[]), 1);
}
