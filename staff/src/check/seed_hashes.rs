//! Checks that seeds do what they did when this version was recorded. Students and staff exchange
//! seeds, and rely on the version to tell whether a seed still means the same run.

use crate::problem::Problem;
use crate::results::Results;
use course::{RELEASE, root};
use staff::tree::{read_text, replace_file};

pub fn record_in(folder: &str) -> String {
    format!("{folder}/seeds-{RELEASE}.txt")
}

/// Compares the runs with seed 0 with this version's record in a folder of the tree. Writes the
/// record if there is none.
pub fn compare_with_record(results: &Results, folder: &str) -> Result<(), Problem> {
    let first = results.all().filter(|(_, run)| run.seed == 0);
    let hashes = first.filter_map(|(test, run)| Some((test, run.simulated.as_ref()?.hash?)));
    let lines: Vec<String> = hashes.map(|(test, hash)| format!("{test} {hash:016x}")).collect();
    let path = record_in(folder);
    let file = root().join(&path);
    if !file.exists() {
        replace_file(&file, lines.join("\n") + "\n")?;
        return Err(Problem::Found(format!("{path} was missing, and has been written: commit it")));
    }
    let record = read_text(&file)?;
    let Some(test) = first_changed_test(&record, &lines) else { return Ok(()) };
    Err(Problem::Found(format!(
        "seed 0 of {test} differs from {path}: increase the version in Cargo.toml, or delete \
         that file if {RELEASE} is not released yet"
    )))
}

/// Returns a test whose line differs from the record. Tests that the record lacks do not count.
fn first_changed_test<'r>(record: &'r str, lines: &[String]) -> Option<&'r str> {
    record.lines().find_map(|recorded| {
        let (test, _) = recorded.split_once(' ')?;
        let line = lines.iter().find(|line| line.split(' ').next() == Some(test))?;
        (line != recorded).then_some(test)
    })
}

#[test]
fn only_another_hash_of_a_recorded_test_is_a_change() {
    let changed = |lines: [&str; 2]| first_changed_test("a 01\nb 02\n", &lines.map(String::from));
    assert_eq!(changed(["a 01", "b 03"]), Some("b"));
    assert_eq!(changed(["a 01", "ab 03"]), None);
}
