//! Runs trials in simulated worlds, one after the other in this process. Leaves the result in files
//! for the runner, which simulates it once more with a log.

use super::{Ended, Failing, LONGER, Ran, Runs, Trial, shrink};
use crate::failing::{self, lock};
use crate::graded::ScenarioResult;
use crate::graded::schedule::{context_of, schedule_of};
use crate::graded::test::Test;
use crate::run_context::RunContext;
use course::{Cause, ChoicesFile, ChoicesHeader, Shrunk, Size, TestRequest};
use labrt::sim::{Choices, OnDivergence, Replay, Schedule, Simulated, simulate};
use labrt::time::{Duration, Instant};
use labrt::world::{Failure, FailureKind, Options};
use std::fs;
use std::mem;
use std::path::Path;
use std::sync::{Arc, Mutex};
use trace::What;

/// How long to search. The runner's limit for the whole process is far longer.
const PATIENCE: Duration = Duration::from_secs(20);

/// How often to report progress.
const TELLING: Duration = Duration::from_millis(500);

/// The maximum number of choices of a schedule that are described in words.
const TOLD: usize = 20;

/// How many seeds are searched for the passing run that is nearest to the failure.
const NEAR: u64 = 100;

struct Search<'s> {
    test: &'s Test,
    request: &'s TestRequest,
    directory: &'s Path,
    began: Instant,
    told: Instant,
    count: u32,
    /// The key of the cause to keep. Runs with the same key fail in the same way.
    wanted: Option<String>,
    /// The cause of the latest trial's failure.
    cause: Option<Cause>,
    /// The message of the last trial that failed in the same way.
    what: String,
    from: Size,
    /// The milestones of the latest trial.
    milestones: Vec<What>,
}

/// Looks for a smaller run that fails like this seed, and leaves it in files in the directory.
pub(in crate::graded) fn search(
    test: &Test,
    request: &TestRequest,
    directory: &Path,
    seed: u64,
    choices: Option<Choices>,
) {
    let trial = Trial { seed, simulation: request.simulation.clone(), choices, until: None };
    let (began, told) = (Instant::now(), Instant::now());
    let (what, from, milestones) = Default::default();
    let mut search = Search {
        test,
        request,
        directory,
        began,
        told,
        count: 1,
        wanted: None,
        cause: None,
        what,
        from,
        milestones,
    };
    let ended = search.simulate(&trial, OnDivergence::Depart);
    search.wanted = search.cause.as_ref().map(Cause::key);
    let ran = search.judge(ended, false);
    if ran.ended != Ended::Alike {
        return;
    }
    let until = Some(ran.elapsed.mul_f64(LONGER));
    let given = Failing { trial: Trial { choices: None, until, ..trial }, ran };
    search.from = size_of(&given);
    let (smallest, passing) = shrink(&mut search, given);
    let passing = passing.or_else(|| search.nearest_seed(&smallest.trial));
    if let Some(passing) = &passing {
        let ran = search.run(passing);
        search.leave_choices("passing.txt", passing, &ran.choices);
    }
    search.leave(&smallest, passing.map(|passing| passing.seed));
}

/// Why a run failed, in one line. An undecided run has not failed.
fn failure(ended: &Simulated<ScenarioResult>) -> Option<String> {
    ended.result.as_ref().err().map(failing::first_line)
}

fn size_of(failing: &Failing) -> Size {
    let choices = failing.ran.choices.without_idle();
    let (preemptions, late) = (choices.preemptions(), choices.late());
    Size {
        seed: failing.trial.seed,
        virtual_seconds: failing.ran.elapsed.as_secs_f64(),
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
        let time_limit = trial.until.map_or(limits.time, |until| until.min(limits.time));
        let options = Options { name: name.clone(), seed: trial.seed, time_limit };
        let follow = trial.choices.clone().map(|choices| Replay { choices, otherwise });
        let schedule = Schedule { follow, records: true, ..schedule_of(&trial.simulation) };
        let scenario = scenario.clone();
        let milestones = Arc::new(Mutex::default());
        let context = context_of(&trial.simulation);
        let context = Arc::new(RunContext { milestones: Some(milestones.clone()), ..context });
        let ended = simulate(options, schedule, context.around(move || scenario()));
        self.milestones = mem::take(&mut *lock(&milestones));
        let result = context.result_of(ended.result);
        self.cause = result.as_ref().err().map(|failure| context.cause_of(failure));
        Simulated { result, ..ended }
    }

    fn leave_choices(&self, file: &str, trial: &Trial, choices: &Choices) {
        let request = TestRequest { simulation: trial.simulation.clone(), ..self.request.clone() };
        let header = ChoicesHeader::new(&self.test.name, trial.seed, &request);
        let header = ChoicesHeader { shrunk_from: Some(self.from.seed), ..header };
        let choices = choices.to_string();
        let _ = ChoicesFile { header, choices }.write(&self.directory.join(file));
    }

    /// Writes the smallest run so far to files. This happens after each step, because a later trial
    /// may take the process down.
    fn leave(&self, smallest: &Failing, passing_seed: Option<u64>) {
        let Failing { trial, ran } = smallest;
        self.leave_choices("choices.txt", trial, &ran.choices);
        let shrunk = Shrunk {
            what: self.what.clone(),
            from: self.from.clone(),
            to: size_of(smallest),
            schedule: ran.choices.without_idle().in_words().take(TOLD + 1).collect(),
            runs: self.count,
            passing_seed,
            parting: None,
        };
        // If the file is missing, the runner says that no smaller run was found.
        let _ = shrunk.write(&self.directory.join("shrunk.json"));
    }

    /// Judges how a run ended. `cut` means that the run had less time than the test's limit, so
    /// running out of time is not a failure.
    fn judge(&mut self, ended: Simulated<ScenarioResult>, cut: bool) -> Ran {
        let is_late = |failure: &Failure| failure.kind == FailureKind::TimeLimit;
        let is_cut = cut && ended.result.as_ref().is_err_and(is_late);
        let failure = failure(&ended).filter(|_| !is_cut);
        let alike = failure.is_some() && self.cause.as_ref().map(Cause::key) == self.wanted;
        if let Some(what) = failure.filter(|_| alike) {
            self.what = what;
        }
        let ended_as = match (alike, ended.result.is_ok()) {
            // A run with too many choices to record can be neither followed nor made smaller.
            (true, _) if ended.choices.is_some() => Ended::Alike,
            (false, true) => Ended::Passed,
            _ => Ended::Otherwise,
        };
        let choices = ended.choices.unwrap_or_default();
        Ran { ended: ended_as, elapsed: ended.elapsed, choices }
    }

    /// Returns the passing seed whose story matches the failure's story for longest.
    fn nearest_seed(&mut self, trial: &Trial) -> Option<Trial> {
        self.run(trial);
        let failing = mem::take(&mut self.milestones);
        let mut nearest: Option<(usize, Trial)> = None;
        for seed in (0..NEAR).filter(|seed| *seed != trial.seed) {
            if self.spent() > 1.5 {
                break;
            }
            let other = Trial { seed, until: None, ..trial.clone() };
            let ended = self.run(&other).ended;
            let story = &self.milestones;
            let same = failing.iter().zip(story).take_while(|(one, other)| one == other).count();
            let is_nearer = nearest.as_ref().is_none_or(|(most, _)| same > *most);
            if ended == Ended::Passed && is_nearer {
                nearest = Some((same, other));
            }
        }
        nearest.map(|(_, trial)| trial)
    }
}

impl Runs for Search<'_> {
    fn run(&mut self, trial: &Trial) -> Ran {
        self.count += 1;
        let ended = self.simulate(trial, OnDivergence::LeaveOut);
        let cut = trial.until.is_some_and(|until| until < self.test.limits.time);
        self.judge(ended, cut)
    }

    fn spent(&self) -> f64 {
        self.began.elapsed().as_secs_f64() / PATIENCE.as_secs_f64()
    }

    fn tell(&mut self, doing: &str, smallest: &Failing) {
        if self.told.elapsed() < TELLING {
            return;
        }
        self.told = Instant::now();
        let Size { virtual_seconds, preemptions, .. } = size_of(smallest);
        let text = format!(
            "{doing}: {} runs; {preemptions} preemptions, {virtual_seconds:.1} s so far",
            self.count
        );
        // The search goes on if progress cannot be written.
        let _ = fs::write(self.directory.join("progress.txt"), text);
        self.leave(smallest, None);
    }
}
