//! Makes a failure smaller: looks for a run that fails in the same way with fewer faults, sooner,
//! and with fewer interruptions.
//!
//! First, the search turns off the faults that the scenario does not cause itself, one kind after
//! the other: network faults, late threads, slow services and disks. If the seed does not fail
//! without them, another seed may. The search tries a few seeds, and takes the one that fails
//! soonest.
//!
//! Then the search reduces the schedule. The [`Choices`] list every difference from the plain
//! schedule, so the search tries fewer and fewer choices. First it keeps only the beginning of the
//! list (half of the choices, and so on). Then it leaves out one part at a time, in smaller and
//! smaller parts (Zeller's delta debugging). Each remaining choice is needed. The search also looks
//! for a run that passes because it lacks one of these choices. Up to that choice, the two runs are
//! identical.

mod worlds;

pub(super) use worlds::search;

use course::Simulation;
use labrt::sim::Choices;
use labrt::time::Duration;

const SEEDS_TO_TRY: u64 = 100;

/// How many failing seeds are enough. The seed that fails soonest is taken.
const ENOUGH_FAILING_SEEDS: usize = 5;

/// The share of the work after which no further faults are turned off.
const WORK_SHARE_FOR_FAULTS: f64 = 0.6;

/// Schedules with few interruptions preempt a thread at these shares of all scheduling points. They
/// have fewer choices to begin with.
const RARE_PREEMPTION_RATES: [f64; 2] = [0.005, 0.05];

/// Another seed is worth taking if its run fails within this share of the time.
const SOONER_FACTOR: f64 = 0.6;

/// How much longer than the smallest run so far another run may take to fail, as a factor.
const TIME_SLACK_FACTOR: f64 = 1.1;

/// A run to try: a seed with its settings.
#[derive(Debug, Clone)]
struct Trial {
    seed: u64,
    simulation: Simulation,
    /// The choices that differ from the plain schedule. Without choices, the seed decides the
    /// schedule.
    choices: Option<Choices>,
    /// The virtual time at which to give up: a run that fails later is not smaller, and most runs
    /// that pass would go on for a long time. Without this time, the test's own limit counts.
    give_up_at: Option<Duration>,
}

/// The course and end of a trial.
#[derive(Debug, Clone)]
struct TrialResult {
    outcome: TrialOutcome,
    elapsed: Duration,
    choices: Choices,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum TrialOutcome {
    Passed,
    /// The run failed in the same way as the failure to shrink.
    Alike,
    Otherwise,
}

#[derive(Debug, Clone)]
struct FailingTrial {
    trial: Trial,
    result: TrialResult,
}

/// Runs trials, in simulated worlds or in a fake test.
trait TrialRunner {
    fn run(&mut self, trial: &Trial) -> TrialResult;

    /// The share of the work that has been done. At 1 or more, the search ends.
    fn share_of_work_done(&self) -> f64;

    fn report_progress(&mut self, doing: &str, smallest: &FailingTrial);

    /// Returns the trial if it fails like the given failure, with a limit for the trials derived
    /// from it.
    fn run_if_failing(&mut self, trial: Trial) -> Option<FailingTrial> {
        let ran = self.run(&trial);
        let until = Some(ran.elapsed.mul_f64(TIME_SLACK_FACTOR));
        (ran.outcome == TrialOutcome::Alike)
            .then_some(FailingTrial { trial: Trial { give_up_at: until, ..trial }, result: ran })
    }
}

/// Returns the smallest run that was found, and the nearest one that passes.
fn shrink(runs: &mut impl TrialRunner, given: FailingTrial) -> (FailingTrial, Option<Trial>) {
    let smallest = with_fewer_faults(runs, given);
    let smallest = with_sooner_failure(runs, smallest);
    let smallest = with_plainer_schedule(runs, smallest);
    let smallest = with_shortest_prefix(runs, smallest);
    let smallest = without_needless_choices(runs, smallest);
    let passing = nearest_passing_trial(runs, &smallest);
    (smallest, passing)
}

fn with_fewer_faults(runs: &mut impl TrialRunner, mut smallest: FailingTrial) -> FailingTrial {
    const FAULT_SWITCHES: [&[(&str, &str)]; 6] = [
        &[
            ("NETWORK", "reliable"),
            ("SLOW", "off"),
            ("CLOCK", "steady"),
            ("LATE", "off"),
            ("REORDER", "off"),
        ],
        // With an unsteady clock, a schedule can rarely be changed in only one place.
        &[("CLOCK", "steady")],
        &[("NETWORK", "reliable"), ("REORDER", "off")],
        &[("LATE", "off")],
        &[("SLOW", "off")],
        &[("REORDER", "off")],
    ];
    for change in FAULT_SWITCHES {
        let with = |all: Simulation, (name, value): &(&str, &str)| all.with(name, value);
        let simulation = change.iter().fold(smallest.trial.simulation.clone(), with);
        if simulation != smallest.trial.simulation
            && runs.share_of_work_done() < WORK_SHARE_FOR_FAULTS
        {
            runs.report_progress("leaving out faults", &smallest);
            let trial = Trial { simulation, choices: None, ..smallest.trial.clone() };
            smallest = same_or_other_seed(runs, trial).unwrap_or(smallest);
        }
    }
    smallest
}

fn same_or_other_seed(runs: &mut impl TrialRunner, trial: Trial) -> Option<FailingTrial> {
    runs.run_if_failing(trial.clone()).or_else(|| soonest_failing_seed(runs, &trial))
}

fn soonest_failing_seed(runs: &mut impl TrialRunner, trial: &Trial) -> Option<FailingTrial> {
    let mut found = Vec::new();
    for seed in (0..SEEDS_TO_TRY).filter(|seed| *seed != trial.seed) {
        if runs.share_of_work_done() > WORK_SHARE_FOR_FAULTS || found.len() == ENOUGH_FAILING_SEEDS
        {
            break;
        }
        found.extend(runs.run_if_failing(Trial { seed, ..trial.clone() }));
    }
    found.into_iter().min_by_key(|failing| failing.result.elapsed)
}

/// Takes another seed if it fails much sooner.
fn with_sooner_failure(runs: &mut impl TrialRunner, smallest: FailingTrial) -> FailingTrial {
    runs.report_progress("looking for a shorter run", &smallest);
    let limit = smallest.result.elapsed.mul_f64(SOONER_FACTOR);
    let trial = Trial { choices: None, ..smallest.trial.clone() };
    let found = soonest_failing_seed(runs, &trial).filter(|failing| failing.result.elapsed < limit);
    found.unwrap_or(smallest)
}

/// Returns a run that fails with the plain schedule, with the same seed or another. If there is
/// none, returns a run with few interruptions, or the given one, with its schedule as choices.
fn with_plainer_schedule(runs: &mut impl TrialRunner, mut smallest: FailingTrial) -> FailingTrial {
    runs.report_progress("trying without any interruption", &smallest);
    let rarely = |trial: &Trial, preemption: f64, choices| {
        let simulation = trial.simulation.clone().with("PREEMPT", &preemption.to_string());
        Trial { simulation, choices, ..trial.clone() }
    };
    let none = Some(Choices::default());
    if let Some(plain) = same_or_other_seed(runs, rarely(&smallest.trial, 0.0, none)) {
        return plain;
    }
    for preemption in RARE_PREEMPTION_RATES {
        runs.report_progress("trying with few interruptions", &smallest);
        let trial = rarely(&smallest.trial, preemption, None);
        if let Some(found) = same_or_other_seed(runs, trial)
            && found.result.choices.preemptions() < smallest.result.choices.preemptions()
        {
            smallest = found;
            break;
        }
    }
    // The choices cover the whole schedule. The policy decides only if an edit makes the replay
    // depart from the choices.
    let choices = Some(smallest.result.choices.without_idle());
    runs.run_if_failing(rarely(&smallest.trial, 0.0, choices)).unwrap_or(smallest)
}

/// Keeps only as many of the first choices as the failure needs. The search assumes that if the run
/// fails with some beginning, it also fails with every longer beginning.
fn with_shortest_prefix(runs: &mut impl TrialRunner, mut smallest: FailingTrial) -> FailingTrial {
    let Some(all) = smallest.trial.choices.clone() else { return smallest };
    let (mut passes, mut fails) = (0, all.len());
    while passes + 1 < fails && runs.share_of_work_done() < 1.0 {
        runs.report_progress("shortening the schedule", &smallest);
        let middle = passes + (fails - passes) / 2;
        match with_choices(runs, &smallest, all.retain(|number| number < middle)) {
            Some(failing) => (smallest, fails) = (failing, middle),
            None => passes = middle,
        }
    }
    smallest
}

/// Leaves out parts of the choices, from half of them down to single choices, until no choice can
/// be left out.
fn without_needless_choices(
    runs: &mut impl TrialRunner,
    mut smallest: FailingTrial,
) -> FailingTrial {
    let number_of = |failing: &FailingTrial| failing.trial.choices.as_ref().map_or(0, Choices::len);
    let mut part = number_of(&smallest).div_ceil(2);
    while part > 0 {
        let before = number_of(&smallest);
        let mut from = 0;
        while from < number_of(&smallest) && runs.share_of_work_done() < 1.0 {
            runs.report_progress("leaving out interruptions", &smallest);
            let Some(choices) = &smallest.trial.choices else { break };
            let fewer = choices.retain(|number| !(from..from + part).contains(&number));
            match with_choices(runs, &smallest, fewer) {
                Some(failing) => smallest = failing,
                None => from += part,
            }
        }
        let again = part == 1 && number_of(&smallest) < before && runs.share_of_work_done() < 1.0;
        part = if again { 1 } else { part / 2 };
    }
    smallest
}

/// Returns the trial with these choices, if it fails. Choices that the run did not make are left
/// out.
fn with_choices(
    runs: &mut impl TrialRunner,
    smallest: &FailingTrial,
    choices: Choices,
) -> Option<FailingTrial> {
    let given = choices.len();
    let trial = Trial { choices: Some(choices), ..smallest.trial.clone() };
    let FailingTrial { mut trial, result: ran } = runs.run_if_failing(trial)?;
    let made = ran.choices.without_idle();
    if made.len() < given {
        trial.choices = Some(made);
    }
    Some(FailingTrial { trial, result: ran })
}

/// Looks for a run that passes because it lacks a single choice, beginning with the last choice.
fn nearest_passing_trial(runs: &mut impl TrialRunner, smallest: &FailingTrial) -> Option<Trial> {
    /// How many choices are tried. Trying more is not worth the time.
    const MAX_CHOICES_TRIED: usize = 50;
    let choices = smallest.trial.choices.as_ref()?;
    (0..choices.len()).rev().take(MAX_CHOICES_TRIED).find_map(|left_out| {
        let choices = Some(choices.retain(|number| number != left_out));
        let trial = Trial { choices, give_up_at: None, ..smallest.trial.clone() };
        (runs.run(&trial).outcome == TrialOutcome::Passed).then_some(trial)
    })
}

#[cfg(test)]
mod tests;
