//! The lines that a solution has printed: shown after the tests with `--nocapture`, and otherwise
//! only mentioned.

use crate::cli::requests::TestArguments;
use crate::report::text::{counted, printable, without_controls};
use crate::run::artifacts::LOG_FILE;
use crate::run::results::Results;
use course::{MAKE, PRINTED_TOPIC, Run, RunVerdict};
use std::fs;

/// Returns the printed lines if the user has asked for them. Otherwise, if a run that passed has
/// printed, returns one line with the command that shows them.
pub(crate) fn lines_or_advice(results: &Results, arguments: &TestArguments) -> String {
    let runs = results.tests.iter().flat_map(|test| test.runs.iter().map(|run| (&*test.name, run)));
    let mut runs = runs.filter(|(_, run)| run.printed_lines > 0);
    if arguments.shows_printed {
        return runs.filter_map(|(test, run)| lines(test, run)).collect();
    }
    let passed = runs.find(|(_, run)| run.verdict == RunVerdict::Pass);
    passed.map(|(test, run)| advice(test, run)).unwrap_or_default()
}

/// Returns the printed lines in the log of a run, if the log is kept.
fn lines(test: &str, run: &Run) -> Option<String> {
    let log = fs::read(run.files.as_ref()?.join(LOG_FILE)).ok()?;
    let mut text = format!("\n{test} printed, with seed {}:\n", run.seed);
    for line in without_controls(&String::from_utf8_lossy(&log)).lines() {
        if line.split_whitespace().nth(2) == Some(PRINTED_TOPIC)
            && let Some((time_and_server, message)) = line.split_once(PRINTED_TOPIC)
        {
            text += &format!("{time_and_server}{}\n", printable(message.trim_start()));
        }
    }
    Some(text)
}

fn advice(test: &str, run: &Run) -> String {
    let command = match (&run.simulated, &run.files) {
        (None, None) => format!("cargo lab test {test} --nocapture"),
        _ => format!("{MAKE} log TEST={test} SEED={}", run.seed),
    };
    let count = usize::try_from(run.printed_lines).unwrap_or(usize::MAX);
    format!("\nyour code printed {}; see: {command}\n", counted(count, "line"))
}
