//! Looks for an unsafe step in scenarios that have passed. Such a step often needs thousands of
//! scenarios to do harm. These runs are separate from the hunt's, so they change no verdict.

use crate::report::color::Colors;
use crate::report::{terminal, unsafe_step};
use crate::run::artifacts::RunId;
use crate::run::reproduce::command_to_simulate;
use crate::run::runner::Runner;
use crate::run::select::SelectedTest;
use course::{Seeds, TestRequest, Views};
use std::io;
use std::ops::Range;

/// One in this many of the hunt's scenarios is judged, which takes about three times as long.
const SHARE: u64 = 10;

const MAX_SCENARIOS: u64 = 200;

/// A longer search is announced.
const SILENT_SCENARIOS: u64 = 20;

/// Returns a warning about the first unsafe step, or nothing. `passed` are the hunt's seeds.
pub(crate) fn warning(
    runner: &Runner,
    selected: &SelectedTest,
    passed: Range<u64>,
) -> io::Result<String> {
    if !unsafe_step::is_sought_in(selected.part) || runner.request.views != Views::Logged {
        return Ok(String::new());
    }
    let count = (passed.end.saturating_sub(passed.start) / SHARE).min(MAX_SCENARIOS);
    if count > SILENT_SCENARIOS {
        let name = &selected.part.name;
        eprintln!(
            "looking for unsafe transitions in {count} scenarios of {name}, if you have a view"
        );
    }
    let seeds = format!("{}..{}", passed.start, passed.start + count).parse().ok();
    let Some(seed) = first_suspect(runner, selected, seeds)? else { return Ok(String::new()) };
    let logged = runner.simulate_with_log(selected, Seeds::one(seed))?;
    let Some(logged) = logged else { return Ok(String::new()) };
    let Some(mut diagnosis) = unsafe_step::warning(&logged.files.file(trace::file::NAME)) else {
        return Ok(String::new());
    };
    // Commands without arguments take the run of the last diagnosis.
    runner.artifacts.replace(logged.files, &RunId::simulated(&selected.test.name, seed))?;
    diagnosis.again = Some(command_to_simulate(selected, seed));
    Ok(diagnosis.draw(Colors::for_stdout(), terminal::screen_of_failure()))
}

/// Returns the first seed with an unsafe step, or without a usable view.
fn first_suspect(
    runner: &Runner,
    selected: &SelectedTest,
    mut seeds: Option<Seeds>,
) -> io::Result<Option<u64>> {
    let request = TestRequest { views: Views::Safe, until_failure: true, ..runner.request.clone() };
    while let Some(batch) = seeds {
        let outcome = runner.simulate_batch(selected, batch, &request)?;
        if let Some(run) = outcome.results.iter().find(|run| run.verdict.is_failure()) {
            return Ok(Some(run.seed));
        }
        seeds = outcome.rest;
    }
    Ok(None)
}
