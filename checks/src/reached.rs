//! `checks reached`: simulates the reference, and records in how many runs of each test it reached
//! each situation (`tests/reached.toml`). The runner compares a student's seeds with these numbers.

use crate::check::programs::lab;
use checks::tree::{replace_file, root};
use course::{Course, Edition, Error, LabKind, Make, Result, Situation, about, edition};
use staff::results::Results;
use staff::work_tree::target_directory;
use std::collections::BTreeMap;
use std::fmt::Write;
use std::fs;
use std::num::NonZeroU32;

/// The default number of seeds per test.
const DEFAULT_SEEDS: u32 = 200;

const FILE_HEADER: &str = "\
# For each test, the number of simulated runs in which the reference solution reached each
# situation. `make reached` writes this file, and the runner compares a student's seeds with it.
# `Situation` (kit/course/src/reached.rs) defines the names.
";

/// The rows of the table, by test.
type Rows = BTreeMap<String, String>;

/// Returns each lab with the divisor of its number of seeds, because a seed of a service takes
/// longer than one of Raft.
pub fn shares() -> impl Iterator<Item = (&'static str, u32)> {
    edition().outline.labs.iter().map(|(lab, kind)| match kind {
        LabKind::Raft | LabKind::Batch => (lab.as_str(), 1),
        LabKind::Service => (lab.as_str(), 4),
        LabKind::Sharded => (lab.as_str(), 10),
    })
}

pub fn record_reached(course: &Course, seeds: Option<NonZeroU32>) -> Result<String> {
    let seeds = seeds.map_or(DEFAULT_SEEDS, NonZeroU32::get);
    record(course, seeds, Rows::new())?;
    let table = edition().coverage_file();
    let others = "and fewer for the other labs";
    Ok(format!("wrote {}, with {seeds} seeds for each test of Raft, {others}", table.display()))
}

/// Measures these tests again, adds the missing rows, and removes those of deleted tests.
pub fn record_new_tests(course: &Course, new: &[&str]) -> Result<()> {
    let mut rows = rows_in(&edition().read_coverage()?);
    rows.retain(|test, _| !new.contains(&test.as_str()));
    record(course, DEFAULT_SEEDS, rows)
}

/// Writes the table. Only the tests that `rows` lacks are simulated.
fn record(course: &Course, seeds: u32, mut rows: Rows) -> Result<()> {
    // A few tests are done before the optimized build would be.
    let build = if rows.is_empty() { "--optimized=1" } else { "--optimized=0" };
    let mut text = FILE_HEADER.to_owned();
    // A job has no servers, so it reaches none of the situations.
    for (lab, share) in shares().filter(|(lab, _)| LabKind::of(lab) != Some(LabKind::Batch)) {
        let tests = course.tests().filter(|(part, _)| part.lab() == lab && !part.is_hunt());
        let tests: Vec<&str> = tests.map(|(_, test)| test.name.as_str()).collect();
        let new = Vec::from_iter(tests.iter().copied().filter(|test| !rows.contains_key(*test)));
        if !new.is_empty() {
            let results = simulate(edition(), &new, seeds.div_ceil(share), build)?;
            for test in new {
                rows.insert(test.to_owned(), format_test_counts(test, &results)?);
            }
        }
        text.extend(tests.into_iter().map(|test| rows[test].as_str()));
    }
    replace_file(&root().join(edition().coverage_file()), text)
}

fn rows_in(table: &str) -> Rows {
    let of_test = |paragraph: &str| {
        let (test, _) = paragraph.strip_prefix("[tests.")?.split_once(']')?;
        Some((test.to_owned(), format!("\n{}\n", paragraph.trim_end())))
    };
    table.split("\n\n").filter_map(of_test).collect()
}

/// Returns the rows of one test.
fn format_test_counts(test: &str, results: &Results) -> Result<String> {
    let of_runs: Option<Vec<_>> = results.runs(test).iter().map(|run| run.reached()).collect();
    let of_runs =
        of_runs.ok_or_else(|| format!("{test}: a run has no record of what it reached"))?;
    let mut text = format!("\n[tests.{test}]\nruns = {}\n", of_runs.len());
    let mut reached = String::new();
    for situation in Situation::ALL {
        let count = of_runs.iter().filter(|run| run.has(situation)).count();
        if count > 0 {
            let _ = writeln!(reached, "\"{situation}\" = {count}");
        }
    }
    if !reached.is_empty() {
        let _ = write!(text, "[tests.{test}.reached]\n{reached}");
    }
    Ok(text)
}

/// Simulates tests with the runner of this tree, whose output appears on the screen. Every run must
/// pass.
pub fn simulate(edition: &Edition, tests: &[&str], seeds: u32, build: &str) -> Result<Results> {
    let json = target_directory().join("reached.json");
    // The results of an earlier run must not count.
    let _ = fs::remove_file(&json);
    let mut command = lab(&["test", "--advice=0", build]);
    Make::clear(&mut command);
    command.env("EDITION", edition.name());
    command.arg(format!("--seeds={seeds}")).arg(format!("--json={}", json.display())).args(tests);
    command.status().map_err(|error| format!("cargo cannot be started: {error}"))?;
    let results = Results::read(&fs::read(&json).map_err(about(&json))?)?;
    if let Some((test, run)) = results.all().find(|(_, run)| run.verdict != "pass") {
        return Err(Error::found(format!("{test}: {}", run.summary())));
    }
    match results.not_run() {
        None => Ok(results),
        Some(test) => Err(format!("{test} was not run: see what the runner printed above").into()),
    }
}

#[cfg(test)]
mod tests;
