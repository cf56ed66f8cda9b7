//! Runs trials in simulated worlds, one after the other in this process. Leaves the result in files
//! for the runner, which simulates it once more with a log.

use super::{
    FailingTrial, TIME_SLACK_FACTOR, Trial, TrialOutcome, TrialResult, TrialRunner, shrink,
};
use crate::failing;
use crate::graded::ScenarioResult;
use crate::graded::schedule::{context_of, schedule_of};
use crate::graded::test::Test;
use crate::run_context::RunContext;
use course::{Cause, ChoicesFile, ChoicesHeader, RunSize, ShrinkResult, TestRequest};
use labrt::record::Mutex;
use labrt::sim::{Choices, OnDivergence, Replay, Schedule, Simulated, simulate};
use labrt::time::{Duration, Instant};
use labrt::world::{Failure, FailureKind, Options};
use std::fs;
use std::mem;
use std::path::Path;
use std::sync::Arc;
use trace::EventKind;

/// The work of a search, in scheduling points, so that it finds the same run on every machine.
/// They take about 15 s of CPU time.
const SEARCH_POINTS: u64 = 24_000_000;

/// The work of setting up a run.
const POINTS_PER_RUN: u64 = 1_000;

/// A very slow solution or build must still end before the runner's limit for the process.
const SEARCH_TIME_LIMIT: Duration = Duration::from_secs(60);

/// How often to report progress.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(500);

/// The maximum number of choices of a schedule that are described in words.
const MAX_DESCRIBED_CHOICES: usize = 20;

/// How many seeds are searched for the passing run that is nearest to the failure.
const PASSING_SEEDS_TO_TRY: u64 = 100;

struct Search<'s> {
    test: &'s Test,
    request: &'s TestRequest,
    directory: &'s Path,
    began: Instant,
    last_progress_at: Instant,
    run_count: u32,
    points_spent: u64,
    /// The key of the cause to keep. Runs with the same key fail in the same way.
    wanted: Option<String>,
    /// The cause of the latest trial's failure.
    cause: Option<Cause>,
    /// The message of the last trial that failed in the same way.
    what: String,
    original_size: RunSize,
    /// The milestones of the latest trial.
    milestones: Vec<EventKind>,
}

/// Looks for a smaller run that fails like this seed, and leaves it in files in the directory.
pub(in crate::graded) fn search(
    test: &Test,
    request: &TestRequest,
    directory: &Path,
    seed: u64,
    choices: Option<Choices>,
) {
    let trial = Trial { seed, simulation: request.simulation.clone(), choices, give_up_at: None };
    let (began, told) = (Instant::now(), Instant::now());
    let (what, from, milestones) = Default::default();
    let mut search = Search {
        test,
        request,
        directory,
        began,
        last_progress_at: told,
        run_count: 1,
        points_spent: 0,
        wanted: None,
        cause: None,
        what,
        original_size: from,
        milestones,
    };
    let ended = search.simulate(&trial, OnDivergence::Depart);
    search.wanted = search.cause.as_ref().map(Cause::key);
    let ran = search.judge(ended, false);
    if ran.outcome != TrialOutcome::Alike {
        return;
    }
    let until = Some(ran.elapsed.mul_f64(TIME_SLACK_FACTOR));
    let given =
        FailingTrial { trial: Trial { choices: None, give_up_at: until, ..trial }, result: ran };
    search.original_size = size_of(&given);
    let (smallest, passing) = shrink(&mut search, given);
    let passing = passing.or_else(|| search.nearest_seed(&smallest.trial));
    if let Some(passing) = &passing {
        let ran = search.run(passing);
        search.write_choices("passing.txt", passing, &ran.choices);
    }
    search.write_smallest(&smallest, passing.map(|passing| passing.seed));
}

/// Why a run failed, in one line. An undecided run has not failed.
fn failure(ended: &Simulated<ScenarioResult>) -> Option<String> {
    ended.result.as_ref().err().map(failing::first_line)
}

fn size_of(failing: &FailingTrial) -> RunSize {
    let choices = failing.result.choices.without_idle();
    let (preemptions, late) = (choices.preemptions(), choices.late());
    RunSize {
        seed: failing.trial.seed,
        virtual_seconds: failing.result.elapsed.as_secs_f64(),
        preemptions,
        late,
        other_choices: choices.len() - preemptions - late,
        reliable_network: failing.trial.simulation.get("NETWORK").is_some(),
        none_slow: failing.trial.simulation.get("SLOW").is_some(),
    }
}

impl Search<'_> {
    fn simulate(&mut self, trial: &Trial, otherwise: OnDivergence) -> Simulated<ScenarioResult> {
        let Test { name, limits, scenario, .. } = self.test;
        let time_limit = trial.give_up_at.map_or(limits.time, |until| until.min(limits.time));
        let options = Options { name: name.clone(), seed: trial.seed, time_limit };
        let follow = trial.choices.clone().map(|choices| Replay { choices, otherwise });
        let schedule = Schedule { follow, records: true, ..schedule_of(&trial.simulation) };
        let scenario = scenario.clone();
        let milestones = Arc::new(Mutex::default());
        let context = context_of(&trial.simulation);
        let context = Arc::new(RunContext { milestones: Some(milestones.clone()), ..context });
        let body = context.attach_to(move || scenario());
        let ended = simulate(options, schedule, body);
        self.points_spent += POINTS_PER_RUN + ended.points;
        self.milestones = mem::take(&mut *milestones.lock());
        let result = context.result_of(ended.result);
        self.cause = result.as_ref().err().map(|failure| context.cause_of(failure));
        Simulated { result, ..ended }
    }

    fn write_choices(&self, file: &str, trial: &Trial, choices: &Choices) {
        let request = TestRequest { simulation: trial.simulation.clone(), ..self.request.clone() };
        let header = ChoicesHeader::new(&self.test.name, trial.seed, &request);
        let header = ChoicesHeader { shrunk_from: Some(self.original_size.seed), ..header };
        let choices = choices.to_string();
        let _ = ChoicesFile { header, choices }.write(&self.directory.join(file));
    }

    /// Writes the smallest run so far to files. This happens after each step, because a later trial
    /// may take the process down.
    fn write_smallest(&self, smallest: &FailingTrial, passing_seed: Option<u64>) {
        let FailingTrial { trial, result: ran } = smallest;
        self.write_choices("choices.txt", trial, &ran.choices);
        let shrunk = ShrinkResult {
            what: self.what.clone(),
            from: self.original_size.clone(),
            to: size_of(smallest),
            schedule: ran
                .choices
                .without_idle()
                .in_words()
                .take(MAX_DESCRIBED_CHOICES + 1)
                .collect(),
            runs: self.run_count,
            passing_seed,
            parting: None,
        };
        // If the file is missing, the runner says that no smaller run was found.
        let _ = shrunk.write(&self.directory.join("shrunk.json"));
    }

    /// Judges how a run ended. `cut` means that the run had less time than the test's limit, so
    /// running out of time is not a failure.
    fn judge(&mut self, ended: Simulated<ScenarioResult>, cut: bool) -> TrialResult {
        let is_late = |failure: &Failure| failure.kind == FailureKind::TimeLimit;
        let is_cut = cut && ended.result.as_ref().is_err_and(is_late);
        let failure = failure(&ended).filter(|_| !is_cut);
        let alike = failure.is_some() && self.cause.as_ref().map(Cause::key) == self.wanted;
        if let Some(what) = failure.filter(|_| alike) {
            self.what = what;
        }
        let ended_as = match (alike, ended.result.is_ok()) {
            // A run with too many choices to record can be neither followed nor made smaller.
            (true, _) if ended.choices.is_some() => TrialOutcome::Alike,
            (false, true) => TrialOutcome::Passed,
            _ => TrialOutcome::Otherwise,
        };
        let choices = ended.choices.unwrap_or_default();
        TrialResult { outcome: ended_as, elapsed: ended.elapsed, choices }
    }

    /// Returns the passing seed whose story matches the failure's story for longest.
    fn nearest_seed(&mut self, trial: &Trial) -> Option<Trial> {
        self.run(trial);
        let failing = mem::take(&mut self.milestones);
        let mut nearest: Option<(usize, Trial)> = None;
        for seed in (0..PASSING_SEEDS_TO_TRY).filter(|seed| *seed != trial.seed) {
            if self.share_of_work_done() > 1.5 {
                break;
            }
            let other = Trial { seed, give_up_at: None, ..trial.clone() };
            let ended = self.run(&other).outcome;
            let story = &self.milestones;
            let same = failing.iter().zip(story).take_while(|(one, other)| one == other).count();
            let is_nearer = nearest.as_ref().is_none_or(|(most, _)| same > *most);
            if ended == TrialOutcome::Passed && is_nearer {
                nearest = Some((same, other));
            }
        }
        nearest.map(|(_, trial)| trial)
    }
}

impl TrialRunner for Search<'_> {
    fn run(&mut self, trial: &Trial) -> TrialResult {
        self.run_count += 1;
        let ended = self.simulate(trial, OnDivergence::LeaveOut);
        let cut = trial.give_up_at.is_some_and(|until| until < self.test.limits.time);
        self.judge(ended, cut)
    }

    fn share_of_work_done(&self) -> f64 {
        match self.began.elapsed() < SEARCH_TIME_LIMIT {
            true => self.points_spent as f64 / SEARCH_POINTS as f64,
            false => f64::INFINITY,
        }
    }

    fn report_progress(&mut self, doing: &str, smallest: &FailingTrial) {
        if self.last_progress_at.elapsed() < PROGRESS_INTERVAL {
            return;
        }
        self.last_progress_at = Instant::now();
        let RunSize { virtual_seconds, preemptions, .. } = size_of(smallest);
        let text = format!(
            "{doing}: {} runs; {preemptions} preemptions, {virtual_seconds:.1} s so far",
            self.run_count
        );
        // The search goes on if progress cannot be written.
        let _ = fs::write(self.directory.join("progress.txt"), text);
        self.write_smallest(smallest, None);
    }
}
