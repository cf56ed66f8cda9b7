//! Shrinks made-up failures whose causes are known.

use super::{FailingTrial, Trial, TrialOutcome, TrialResult, TrialRunner, shrink};
use course::Simulation;
use labrt::sim::Choices;
use labrt::time::Duration;
use std::fmt::Write;

/// A made-up test. It makes the same hundred choices with every seed, and fails if they include the
/// needed choices.
struct Made {
    /// The numbers of the choices without which the test passes.
    needed: &'static [u64],
    /// Whether the test fails with the settings of a trial.
    fails_with: fn(&Trial) -> bool,
    runs: u32,
    /// The number of runs after which the time is up.
    most: u32,
}

const ALL: u64 = 100;

/// Choices that make one thread late, each with its number as nanoseconds.
fn choices(numbers: impl Iterator<Item = u64>) -> Choices {
    let mut text = String::from("thread 1 S0/ticker\n");
    numbers.for_each(|number| {
        let _ = writeln!(text, "late 0 {number}.0 {number}");
    });
    text.parse().expect("valid choices")
}

fn numbers(choices: &Choices) -> Vec<u64> {
    let text = choices.to_string();
    let values = text.lines().skip(1).filter_map(|line| line.rsplit(' ').next());
    values.map(|value| value.parse().expect("a number")).collect()
}

impl TrialRunner for Made {
    fn run(&mut self, trial: &Trial) -> TrialResult {
        self.runs += 1;
        let made = trial.choices.clone().unwrap_or_else(|| choices(0..ALL));
        let numbers = numbers(&made);
        let fails = (self.fails_with)(trial) && self.needed.iter().all(|it| numbers.contains(it));
        // Seed 7 fails soonest.
        let elapsed = Duration::from_secs(if trial.seed == 7 { 2 } else { 10 });
        let ended = if fails { TrialOutcome::Alike } else { TrialOutcome::Passed };
        let in_time = trial.give_up_at.is_none_or(|until| elapsed <= until);
        TrialResult {
            outcome: if in_time { ended } else { TrialOutcome::Otherwise },
            elapsed,
            choices: made,
        }
    }

    fn share_of_work_done(&self) -> f64 {
        f64::from(self.runs) / f64::from(self.most)
    }

    fn report_progress(&mut self, _: &str, _: &FailingTrial) {}
}

fn made(needed: &'static [u64], fails_with: fn(&Trial) -> bool) -> Made {
    Made { needed, fails_with, runs: 0, most: 2000 }
}

fn shrunk(made: &mut Made) -> (FailingTrial, Option<Trial>) {
    let trial =
        Trial { seed: 417, simulation: Simulation::default(), choices: None, give_up_at: None };
    let given = made.run_if_failing(trial).expect("the first run fails");
    shrink(made, given)
}

#[test]
fn only_the_choices_that_are_needed_are_left_and_without_the_last_it_passes() {
    for needed in [&[3][..], &[0, 99], &[10, 11, 12, 60], &[99]] {
        let (smallest, passing) = shrunk(&mut made(needed, |_| true));
        assert_eq!(numbers(&smallest.trial.choices.expect("the trial has choices")), needed);
        let passing = passing.and_then(|passing| passing.choices).expect("a passing trial");
        assert_eq!(numbers(&passing), needed[..needed.len() - 1]);
    }
}

#[test]
fn what_needs_no_choice_is_left_with_none() {
    let (smallest, passing) = shrunk(&mut made(&[], |_| true));
    assert!(smallest.trial.choices.is_some_and(|choices| choices.is_empty()));
    assert!(passing.is_none(), "the nearest that passes has another seed");
}

#[test]
fn faults_are_left_out_unless_they_are_needed() {
    let (smallest, _) = shrunk(&mut made(&[], |_| true));
    let left_out = |failing: &FailingTrial| {
        let names = ["NETWORK", "SLOW", "LATE"];
        names.map(|name| failing.trial.simulation.get(name).is_some())
    };
    assert_eq!(left_out(&smallest), [true, true, true]);
    let needs_a_bad_network = |trial: &Trial| trial.simulation.get("NETWORK").is_none();
    let (smallest, _) = shrunk(&mut made(&[], needs_a_bad_network));
    assert_eq!(left_out(&smallest), [false, true, true]);
}

#[test]
fn another_seed_is_taken_if_it_fails_with_less_or_much_sooner() {
    let only_7_without_faults =
        |trial: &Trial| trial.simulation.get("NETWORK").is_none() || trial.seed == 7;
    let (smallest, _) = shrunk(&mut made(&[], only_7_without_faults));
    assert_eq!((smallest.trial.seed, smallest.result.elapsed), (7, Duration::from_secs(2)));
    let (smallest, _) = shrunk(&mut made(&[], |trial| trial.seed != 7));
    assert_eq!(smallest.trial.seed, 417, "none is better than the given one");
}

#[test]
fn when_the_time_is_over_the_smallest_so_far_counts() {
    let mut hurried = Made { most: 300, ..made(&[20, 70], |trial| trial.seed == 417) };
    let (smallest, _) = shrunk(&mut hurried);
    assert!(hurried.runs < 400, "{}", hurried.runs);
    let left = numbers(&smallest.result.choices);
    assert!(left.contains(&20) && left.contains(&70) && left.len() <= 100);
}
