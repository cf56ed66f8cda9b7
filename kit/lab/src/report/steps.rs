//! Describes the steps of a scenario: in the report of a failure, and if they have no effect.

use crate::report::failure::Lines;
use crate::run::results::{Results, TestResults};
use crate::scenario_files;
use crate::text::short;
use course::{Playback, Run, RunVerdict, SortedSet};
use scenario::AnyStep;
use std::fmt::Write;

/// A report lists at most this many steps, which end near the failure.
const MAX_LISTED_STEPS: usize = 25;

fn playback(run: &Run) -> Option<&Playback> {
    run.simulated.as_ref()?.playback.as_ref()
}

/// Adds the numbered steps of a failed run, if it played a scenario and its files were kept.
pub fn add_steps(run: &Run, lines: &mut Lines) {
    let file = run.files.as_ref().map(|files| files.join(scenario::FILE_NAME));
    let Some(file) = file.filter(|file| file.exists()) else { return };
    let scenario = match scenario_files::read(&file) {
        Ok(scenario) => scenario,
        Err(problem) => {
            return lines
                .add("scenario", &format!("unreadable: {}:{problem}", scenario::FILE_NAME));
        }
    };
    let played = playback(run).cloned().unwrap_or_default();
    let mut steps: Vec<String> = scenario.steps.iter().map(ToString::to_string).collect();
    if played.last_step > steps.len() {
        steps.push(String::from("settle   # every scenario ends with this"));
    }
    let end = played.last_step.max(MAX_LISTED_STEPS).min(steps.len());
    let start = end.saturating_sub(MAX_LISTED_STEPS);
    let mut heading = format!("of part {}{}", scenario.part.name, course::edition().suffix());
    if scenario.version() > 1 {
        let _ = write!(heading, ", version {}", scenario.version());
    }
    if !played.roles.is_empty() {
        let _ = write!(heading, ", where {}", played.roles);
    }
    if end - start < steps.len() {
        let _ = write!(heading, "; {} has all steps", scenario::FILE_NAME);
    }
    lines.add("scenario", &heading);
    for (step, number) in steps.iter().zip(1..).take(end).skip(start) {
        let remark = match number {
            _ if number == played.last_step => "   # the failure came here",
            _ if !played.steps_without_effect.contains(&number) => "",
            _ if scenario.steps.get(number - 1).is_some_and(AnyStep::waits_for_event) => {
                "   # waited in vain"
            }
            _ => "   # had no effect",
        };
        lines.command(&format!("{number:>7}"), &format!("{step}{remark}"));
    }
}

/// Returns a line for each step of a student's scenario that had no effect in any run, if all runs
/// passed.
pub fn steps_without_effect(results: &Results) -> String {
    results.tests.iter().filter_map(never_effective_steps).collect()
}

fn never_effective_steps(test: &TestResults) -> Option<String> {
    let file = test.selected().test.scenario.as_ref()?;
    let scenario = scenario_files::read(file).ok()?;
    let mut steps = scenario.steps.iter().zip(1..).collect::<Vec<_>>();
    for run in &test.runs {
        let passed = playback(run).filter(|_| run.verdict == RunVerdict::Pass)?;
        let missed: SortedSet<&usize> = passed.steps_without_effect.iter().collect();
        steps.retain(|(_, number)| missed.contains(number));
    }
    let (path, runs) = (short(file), test.runs.len());
    let when = if runs == 1 { String::from("this run") } else { format!("any of {runs} runs") };
    let line = |(step, number)| {
        format!(
            "note  {}: step {number} ({step}) had no effect in {when}, so the pass may prove \
             nothing\n",
            path.display()
        )
    };
    (runs > 0).then(|| steps.into_iter().map(line).collect())
}
