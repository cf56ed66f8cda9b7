//! `Reference` reads the table that `checks reached` writes.

use super::{FILE_HEADER, format_test_counts, rows_in};
use checks::tree::root;
use course::{Reached, ReferenceCoverage, Result, Run, Simulated, Situation};
use staff::results::Results;

/// Returns the rows of a test whose runs reached these situations.
fn rows(of_runs: &[Option<&[Situation]>]) -> Result<String> {
    let run = |reached: &Option<&[Situation]>| {
        let reached = reached.map(|reached| reached.iter().copied().collect::<Reached>());
        let simulated = Some(Simulated { reached, ..Simulated::default() });
        Run { simulated, ..Run::default() }
    };
    let runs: Vec<Run> = of_runs.iter().map(run).collect();
    format_test_counts("count_2b", &Results::of(&[("count_2b", &runs)]))
}

#[test]
fn the_table_is_read_as_written() {
    let both = [Situation::SplitVotes, Situation::Conflicts];
    let rows = rows(&[Some(&both[1..]), Some(&both), Some(&[]), Some(&both[1..])]);
    let table = FILE_HEADER.to_owned() + &rows.expect("complete runs");
    let reference = ReferenceCoverage::read(&table).expect("a valid table");
    assert_eq!(reference.tests().collect::<Vec<_>>(), ["count_2b"]);
    assert_eq!(reference.share("count_2b", Situation::Conflicts), 0.75);
    assert_eq!(reference.share("count_2b", Situation::SplitVotes), 0.25);
    assert_eq!(reference.share("count_2b", Situation::Duplicates), 0.0);
}

#[test]
fn a_test_that_reaches_nothing_is_in_the_table_and_one_that_does_not_say_is_an_error() {
    let rows_of_nothing = rows(&[Some(&[])]).expect("complete runs");
    let reference = ReferenceCoverage::read(&rows_of_nothing).expect("a valid table");
    assert_eq!(reference.tests().collect::<Vec<_>>(), ["count_2b"]);
    let problem = rows(&[None]).expect_err("the run has no record");
    assert_eq!(problem.message, "count_2b: a run has no record of what it reached");
}

#[test]
fn the_rows_of_a_known_test_stay_as_they_were_written() {
    let written = rows(&[Some(&[Situation::Conflicts])]).expect("complete runs");
    let other = "\n[tests.other]\nruns = 1\n";
    let read = rows_in(&format!("{FILE_HEADER}{written}{other}"));
    assert_eq!(Vec::from_iter(read.values()), [&written, other]);
}

#[test]
fn the_guide_explains_every_situation() {
    let page = std::fs::read_to_string(root().join("docs/simulation.md")).expect("readable");
    for situation in Situation::ALL {
        let row = format!("\n| {situation} | ");
        assert!(page.contains(&row), "docs/simulation.md has no row for {situation:?}");
    }
}
