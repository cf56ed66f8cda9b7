//! The commands that reproduce a run, and that shrink it.

use crate::run::artifacts::CHOICES_FILE;
use crate::select::SelectedTest;
use crate::text::typed;
use course::{MAKE, Run, RunVerdict, TestRequest, edition};

/// Returns the command that reproduces a run. It includes the simulation settings that the user
/// set.
pub fn command_to_reproduce(selected: &SelectedTest, run: &Run) -> String {
    command_without_edition(selected, run) + &edition().setting()
}

fn command_without_edition(selected: &SelectedTest, run: &Run) -> String {
    let (name, seed) = (&selected.test.name, run.seed);
    let settings = seed_settings();
    if let Some(files) = run.files.as_deref().filter(|_| run.needs_choices) {
        return format!("{MAKE} replay RECORD={}", typed(&files.join(CHOICES_FILE)));
    }
    if let Some(record) = run.record_file() {
        return format!("{MAKE} replay RECORD={}", typed(record));
    }
    match (&run.simulated, run.verdict, run.after_seeds.filter(|_| run.needs_earlier_seeds)) {
        (None, ..) => format!("{MAKE} test TEST={name} SEED={seed}"),
        (.., Some(seeds)) => format!("{MAKE} replay TEST={name} SEEDS={seeds}{settings}"),
        (_, RunVerdict::Differs, _) => {
            format!("{MAKE} sim TEST={name} SEED={seed} CHECK=determinism{settings}")
        }
        _ => format!("{MAKE} replay TEST={name} SEED={seed}{settings}"),
    }
}

/// Returns the command that simulates a seed of a test.
pub fn command_to_simulate(selected: &SelectedTest, seed: u64) -> String {
    let settings = seed_settings() + &edition().setting();
    format!("{MAKE} replay TEST={} SEED={seed}{settings}", selected.test.name)
}

/// Returns the command that shrinks a run. `lab shrink` cannot shrink a run that needs earlier
/// seeds or that ended its process.
pub fn command_to_shrink(selected: &SelectedTest, run: &Run) -> Option<String> {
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
fn seed_settings() -> String {
    let by_hand = TestRequest::from_environment().unwrap_or_else(|unreadable| *unreadable.rest);
    by_hand
        .seed_affecting_variables()
        .map(|(name, value)| format!(" {name}={}", value.to_string_lossy()))
        .collect()
}
