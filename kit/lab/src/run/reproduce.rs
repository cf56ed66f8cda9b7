//! The commands that reproduce a run, and that shrink it.

use crate::report::text::typed;
use crate::run::artifacts::{CHOICES_FILE, REPORT_FILE};
use crate::run::select::SelectedTest;
use course::{Call, MAKE, Run, RunVerdict, TestRequest, edition};
use std::env;

const REPLAY: &str = "replay";

/// Returns the command that reproduces a run. It includes the simulation settings that the user
/// set.
pub(crate) fn command_to_reproduce(selected: &SelectedTest, run: &Run) -> String {
    let (target, settings) = target_and_settings(selected, run);
    format!("{MAKE} {target} {settings}{}", edition().setting())
}

/// Returns the command that shows the report of a run on real threads, if its files are kept.
pub(crate) fn command_to_show(selected: &SelectedTest, run: &Run) -> Option<String> {
    if run.record_file().is_some() {
        return Some(command_to_reproduce(selected, run));
    }
    Some(format!("cat {}", typed(&run.files.as_ref()?.join(REPORT_FILE))))
}

/// Whether the command that reproduces a run is a replay, which prints the whole report.
pub(crate) fn is_replayed(selected: &SelectedTest, run: &Run) -> bool {
    target_and_settings(selected, run).0 == REPLAY
}

fn target_and_settings(selected: &SelectedTest, run: &Run) -> (&'static str, String) {
    let (name, seed) = (&selected.test.name, run.seed);
    let settings = seed_settings();
    if let Some(files) = run.files.as_deref().filter(|_| run.needs_choices) {
        return (REPLAY, format!("RECORD={}", typed(&files.join(CHOICES_FILE))));
    }
    if let Some(record) = run.record_file() {
        return (REPLAY, format!("RECORD={}", typed(record)));
    }
    match (&run.simulated, run.verdict, run.after_seeds.filter(|_| run.needs_earlier_seeds)) {
        (None, ..) => ("test", format!("TEST={name} SEED={seed}")),
        (.., Some(seeds)) => (REPLAY, format!("TEST={name} SEEDS={seeds}{settings}")),
        (_, RunVerdict::Differs, _) => {
            ("sim", format!("TEST={name} SEED={seed} CHECK=determinism{settings}"))
        }
        _ => (REPLAY, format!("TEST={name} SEED={seed}{settings}")),
    }
}

/// Returns the command that simulates a seed of a test.
pub(crate) fn command_to_simulate(selected: &SelectedTest, seed: u64) -> String {
    let settings = seed_settings() + &edition().setting();
    format!("{MAKE} replay TEST={} SEED={seed}{settings}", selected.test.name)
}

/// Returns the command that shrinks a run. `lab shrink` cannot shrink a run that needs earlier
/// seeds or that ended its process.
pub(crate) fn command_to_shrink(selected: &SelectedTest, run: &Run) -> Option<String> {
    let needs_more = run.needs_earlier_seeds || run.needs_choices && run.files.is_some();
    (run.verdict == RunVerdict::Fail && run.simulated.is_some() && !needs_more).then(|| {
        let command = match selected.part.is_hunt() {
            true => format!("{MAKE} {} N=1", selected.part.name),
            false => format!("{MAKE} shrink TEST={}", selected.test.name),
        };
        format!("{command} SEED={}{}{}", run.seed, seed_settings(), edition().setting())
    })
}

/// Returns the simulation settings that the user set, each after a space.
pub(crate) fn seed_settings() -> String {
    let words = Vec::from_iter(env::args_os().skip(1));
    let variable = |name: &str| env::var_os(name).filter(|_| !Call::ignores(&words, name));
    let by_hand =
        TestRequest::from_variables(variable).unwrap_or_else(|unreadable| *unreadable.rest);
    by_hand
        .seed_affecting_variables()
        .map(|(name, value)| format!(" {name}={}", value.to_string_lossy()))
        .collect()
}
