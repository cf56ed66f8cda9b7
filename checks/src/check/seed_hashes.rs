//! Checks that seeds do what they did in the last release, except for the listed changes. Students
//! and staff exchange seeds, and rely on the changelog to tell whether a seed still means the same
//! run.

use super::compatibility::{lines_with_reasons, read_from_last_release};
use crate::problem::Problem;
use crate::reached;
use checks::tree::{about, read_text, write_file};
use course::{Edition, root};
use handout::editions;
use staff::results::Results;
use staff::work_tree::target_directory;
use std::collections::BTreeMap;

const CHANGES: &str = "checks/earlier/changed-seeds.txt";

/// The name of the hashes in a release's archive.
const RECORD_FILE: &str = "seeds.txt";

/// The hash of seed 0, by test.
type Hashes = BTreeMap<String, String>;

/// Compares the runs with seed 0 with the edition's hashes. Also writes these hashes for the next
/// release.
pub fn compare_with_release(results: &Results, edition: &str) -> Result<(), Problem> {
    let expected = read_expected(edition)?;
    let lines: String = expected.iter().map(|(test, hash)| format!("{test} {hash}\n")).collect();
    write_file(&target_directory().join("seeds").join(edition).join(RECORD_FILE), lines)?;

    let first_runs = results.all_of_kit().filter(|(_, run)| run.seed == 0);
    let found: Vec<_> = first_runs.map(|(test, run)| (test, run.hash())).collect();
    Problem::of(&differences(&expected, &found, edition))
}

/// Returns the tests that the last release lacks. Nobody relies on their seeds yet.
pub fn unreleased_tests(edition: &Edition) -> Result<Vec<&str>, Problem> {
    let released = read_from_last_release(edition.name(), RECORD_FILE)?;
    let released = expected_hashes(&released, "", edition.name())?;
    let tests = edition.course.tests().filter(|(part, _)| !part.is_hunt());
    let tests = tests.map(|(_, test)| test.name.as_str());
    Ok(tests.filter(|test| !released.contains_key(*test)).collect())
}

/// Lists the present hash of each unreleased test. If the hash of a released test has changed, a
/// person must list it with the reason.
pub fn record_new_tests() -> Result<(), Problem> {
    let mut lines = String::new();
    for edition in editions::all()? {
        let new = unreleased_tests(edition)?;
        if new.is_empty() {
            continue;
        }
        for (test, run) in reached::simulate(edition, &new, 1, "--optimized=0")?.all() {
            let hash = run.hash().ok_or_else(|| format!("seed 0 of {test} has no hash"))?;
            lines += &format!("{} {test} {hash:016x}\n", edition.name());
        }
    }
    let file = root().join(CHANGES);
    Ok(write_file(&file, with_new_tests(&read_text(&file)?, &lines))?)
}

/// Replaces the paragraph on new tests with one that has these lines.
fn with_new_tests(changes: &str, lines: &str) -> String {
    const REASON: &str = "# These tests are new.";
    let new = (!lines.is_empty()).then(|| format!("{REASON}\n{lines}"));
    let others = changes.split("\n\n").filter(|paragraph| !paragraph.starts_with(REASON));
    let paragraphs = Vec::from_iter(others.chain(new.as_deref()).map(str::trim_end));
    paragraphs.join("\n\n") + "\n"
}

fn read_expected(edition: &str) -> Result<Hashes, Problem> {
    let released = read_from_last_release(edition, RECORD_FILE)?;
    let changes = read_text(&root().join(CHANGES))?;
    Ok(expected_hashes(&released, &changes, edition).map_err(about(CHANGES.as_ref()))?)
}

fn expected_hashes(released: &str, changes: &str, edition: &str) -> Result<Hashes, String> {
    let changes = lines_with_reasons(changes)?;
    let changes = changes.iter().filter_map(|line| line.strip_prefix(edition)?.strip_prefix(' '));
    let mut hashes = Hashes::new();
    for line in released.lines().chain(changes) {
        let (test, hash) = line.split_once(' ').ok_or(format!("`{line}` lacks its hash"))?;
        hashes.insert(test.to_owned(), hash.to_owned());
    }
    Ok(hashes)
}

fn differences(expected: &Hashes, found: &[(&str, Option<u64>)], edition: &str) -> Vec<String> {
    if found.is_empty() {
        return vec![String::from("no test has run with seed 0")];
    }
    let difference = |(test, hash): &(&str, Option<u64>)| {
        let Some(hash) = hash else { return Some(format!("seed 0 of {test} has no hash")) };
        let hash = format!("{hash:016x}");
        match expected.get(*test) {
            Some(known) if *known == hash => None,
            Some(_) => Some(format!(
                "seed 0 of {test} has changed; if that is intended, add `{edition} {test} {hash}` \
                 and the reason to {CHANGES}"
            )),
            None => Some(format!("seed 0 of {test} is not recorded; run `make rewrite`")),
        }
    };
    found.iter().filter_map(difference).collect()
}

#[test]
fn only_a_released_or_a_listed_hash_passes() {
    let released = "a 0000000000000001\nb 0000000000000002\n";
    let changes = "# Why.\n2023 b 0000000000000003\n2026 c 0000000000000004\n";
    let expected = expected_hashes(released, changes, "2023").expect("valid");
    let count = |found: &[(&str, Option<u64>)]| differences(&expected, found, "2023").len();
    assert_eq!(count(&[("a", Some(1)), ("b", Some(3))]), 0);
    assert_eq!(count(&[("a", None), ("b", Some(2)), ("c", Some(4))]), 3);
    assert_eq!(count(&[]), 1);
    assert!(expected_hashes(released, "2023 b 3", "2023").is_err());
}

#[test]
fn the_hashes_of_new_tests_are_replaced() {
    let listed = "# Why.\n2023 a 1\n";
    let first = with_new_tests(listed, "2023 b 2\n");
    assert_eq!(first, "# Why.\n2023 a 1\n\n# These tests are new.\n2023 b 2\n");
    assert_eq!(with_new_tests(&first, "2023 b 3\n"), first.replace("b 2", "b 3"));
    assert_eq!(with_new_tests(&first, ""), listed);
}
