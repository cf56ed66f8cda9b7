//! Shrinks the scenario of a hunt's failure with `Scenario::shrink`. Each trial starts the test's
//! process with a scenario file, so a solution cannot harm the runner.
//!
//! The search is bounded by work and not by time, so that it finds the same scenario on every
//! machine. Only runs that end their process count by the clock, because they may hang.

use crate::report::console::Console;
use crate::report::one_run;
use crate::report::text::{counted, short};
use crate::run::artifacts::{CHOICES_FILE, RunId};
use crate::run::profile::Profile;
use crate::run::results::ShrunkScenario;
use crate::run::runner::Runner;
use crate::run::scenario_files;
use crate::run::select::SelectedTest;
use crate::run::session::{BuildOutput, Session};
use crate::run::simulate::{LoggedRun, is_slow_to_log};
use course::{ChoicesFile, ChoicesHeader, Run, RunVerdict, Seeds};
use scenario::{Feature, Scenario, Step, Trial};
use std::ops::Range;
use std::path::PathBuf;
use std::time::Duration;
use std::{fs, io};

/// The work of shrinking, in scheduling points. They take about 15 s of CPU time.
const SHRINKING_POINTS: u64 = 24_000_000;

/// With several groups, a point takes longer, and most searches use up their work. So each counts
/// as this many.
const WEIGHT_OF_GROUPS: u64 = 3;

/// The seeds with which a scenario may fail after it has lost its steps without effect.
const SEEDS_FOR_TIDYING: Range<u64> = 0..8;

/// In the unoptimized build, a run counts as this many times its points, so that the search still
/// ends before the optimizer would.
const UNOPTIMIZED_WEIGHT: u64 = 4;

/// The work of measuring how often the shrunk scenario fails.
const MEASURING_POINTS: u64 = 4_000_000;

/// The work of starting a trial's process, and of setting up a run.
const POINTS_PER_TRIAL: u64 = 15_000;
const POINTS_PER_RUN: u64 = 1_000;

/// No trial begins after the runs that ended their process have taken this long in total.
const MAX_TIME_OF_DEATHS: Duration = Duration::from_secs(20);

/// The seeds with which the shrunk scenario is measured. `make sim` uses the same ones.
const MEASURED_SEEDS: Range<u64> = 0..100;

/// How many seeds one process measures.
const MEASURED_PER_TRIAL: usize = 5;

/// Returns the run to report, with its files. If the failure could be shrunk, this is a run of the
/// shrunk scenario. After Ctrl-C, the best scenario so far is the result, but a long run is not
/// played again for it.
///
/// If the failure repeats an exchange, each trial ends as soon as it does so too. The result is
/// then played in full, and counts only if it fails like the original.
pub(crate) fn shrink(
    session: &Session,
    built: &BuildOutput,
    selected: &SelectedTest,
    mut failure: Run,
    is_repeating: bool,
    console: &mut Console,
) -> io::Result<(Run, Option<ShrunkScenario>)> {
    let runner = session.runner(built);
    let is_slow = is_slow_to_log(&failure);
    let is_cut_short = || is_slow && session.interrupt.signal().is_some();
    if is_cut_short() {
        return Ok((failure, None));
    } else if is_slow {
        console.print(&one_run::replay_lines(&failure));
    }
    runner.keep_full_log(selected, &mut failure);
    let can_shrink = failure.verdict.is_failure()
        && failure.open_task().is_none()
        && !failure.needs_earlier_seeds;
    if !can_shrink {
        return Ok((failure, None));
    }
    let mut original = match saved_scenario(&failure) {
        Ok(scenario) => scenario,
        Err(problem) => {
            console.print(&format!("NOTICE: the scenario cannot be shrunk: {problem}\n"));
            return Ok((failure, None));
        }
    };
    let original_steps = original.steps.len();
    console.print(&format!(
        "shrinking the {} of seed {}; Ctrl-C reports the best scenario so far\n",
        counted(original_steps, "action"),
        failure.seed
    ));
    // The run never got to the steps after its failure.
    if let Some(played) = failure.simulated.as_ref().and_then(|it| it.playback.as_ref()) {
        original.steps.truncate(played.last_step.max(1));
    }
    let file = built.artifacts.invocation_folder.join(scenario::FILE_NAME);
    let mut trials = Trials::new(session, runner, selected, file);
    if built.profile != Profile::Optimized {
        trials.weight = UNOPTIMIZED_WEIGHT;
    } else if original.part.has(Feature::Groups) {
        trials.weight = WEIGHT_OF_GROUPS;
    }
    trials.count_work(&failure);
    trials.runner.request.ends_repeats = is_repeating;
    let (best, seed, is_minimal) = search(&mut trials, original, &failure, console);
    trials.runner.request.ends_repeats = false;
    let (failed_seeds, tried_seeds) = trials.measure(&best);
    let (text, steps) = (best.to_string(), best.steps.len());
    let shrunk =
        ShrunkScenario { text, seed, steps, original_steps, is_minimal, failed_seeds, tried_seeds };
    if is_cut_short() {
        return Ok((failure, Some(shrunk)));
    }
    Ok(match trials.keep_logged_run(&best, seed, &failure)? {
        Some(run) => (run, Some(shrunk)),
        None => (failure, None),
    })
}

/// Returns the smallest scenario that fails in the same way, its seed, and whether the search has
/// reached its end.
fn search(
    trials: &mut Trials,
    original: Scenario,
    failure: &Run,
    console: &mut Console,
) -> (Scenario, u64, bool) {
    let cause = failure.cause();
    let mut is_minimal = true;
    let (best, seed) = original.shrink(failure.seed, |scenario, seeds| {
        let done = SHRINKING_POINTS - trials.points_left;
        console.progress(done, Some(SHRINKING_POINTS), || {
            format!("shrinking: trying {}", counted(scenario.steps.len(), "action"))
        });
        let trial = trials.find_failure(scenario, seeds, &cause);
        is_minimal &= trial != Trial::Stopped;
        trial
    });
    // A search that has reached its end has tried to remove each step.
    let tidied = (!is_minimal).then(|| trials.without_idle_steps(&best, seed, &cause));
    let (best, seed) = tidied.flatten().unwrap_or((best, seed));
    (best, seed, is_minimal)
}

fn saved_scenario(failure: &Run) -> Result<Scenario, String> {
    let folder = failure.files.as_ref().ok_or("the files of its run were not kept")?;
    let file = folder.join(scenario::FILE_NAME);
    scenario_files::read(&file).map_err(|problem| format!("{}:{problem}", short(&file).display()))
}

/// Plays scenarios until the work is used up.
struct Trials<'t> {
    session: &'t Session<'t>,
    runner: Runner<'t>,
    selected: &'t SelectedTest<'t>,
    /// The file from which the test's process reads the scenario.
    file: PathBuf,
    points_left: u64,
    /// How many points each point of a run counts as.
    weight: u64,
    time_of_deaths: Duration,
}

impl<'t> Trials<'t> {
    fn new(
        session: &'t Session<'t>,
        mut runner: Runner<'t>,
        selected: &'t SelectedTest<'t>,
        file: PathBuf,
    ) -> Trials<'t> {
        runner.request.scenario = Some(file.clone());
        let (points_left, time_of_deaths) = (SHRINKING_POINTS, Duration::ZERO);
        Trials { session, runner, selected, file, points_left, weight: 1, time_of_deaths }
    }

    /// Plays the seeds in order, until one fails with this cause.
    fn find_failure(&mut self, scenario: &Scenario, mut seeds: Range<u64>, cause: &str) -> Trial {
        if scenario.servers() == 1 && self.runner.request.simulation.get("ALONE").is_some() {
            return Trial::Survived;
        }
        self.runner.request.until_failure = true;
        while !seeds.is_empty() {
            let Some(last) = self.play(scenario, seeds.clone()).pop() else {
                return Trial::Stopped;
            };
            let is_alike = last.verdict.is_failure() && last.cause() == cause;
            if is_alike || self.runner.was_cut_short(&last) {
                return Trial::FailedAlike(last.seed);
            }
            seeds.start = last.seed + 1;
        }
        Trial::Survived
    }

    /// Returns the scenario without the steps that have no effect with this seed, and a seed that
    /// still fails.
    fn without_idle_steps(
        &mut self,
        scenario: &Scenario,
        seed: u64,
        cause: &str,
    ) -> Option<(Scenario, u64)> {
        self.points_left = MEASURING_POINTS;
        let same_seed = seed..seed.saturating_add(1);
        let run = self.play(scenario, same_seed.clone()).pop()?;
        let played = run.simulated?.playback?;
        let is_needed = |(step, number): &(&Step, usize)| {
            let is_idle = played.steps_without_effect.contains(number) && !step.waits_for_event();
            *number <= played.last_step && !is_idle
        };
        let steps = scenario.steps.iter().zip(1..).filter(is_needed).map(|(step, _)| step.clone());
        let mut shorter = scenario.clone();
        shorter.steps = steps.collect();
        if shorter == *scenario || !shorter.is_playable() {
            return None;
        }
        self.points_left = MEASURING_POINTS;
        for seeds in [same_seed, SEEDS_FOR_TIDYING] {
            if let Trial::FailedAlike(seed) = self.find_failure(&shorter, seeds, cause) {
                return Some((shorter, seed));
            }
        }
        None
    }

    /// Returns how many seeds failed, and how many were tried.
    fn measure(&mut self, scenario: &Scenario) -> (usize, usize) {
        (self.runner.request.until_failure, self.points_left) = (false, MEASURING_POINTS);
        let (mut seeds, mut failed) = (MEASURED_SEEDS, 0);
        while !seeds.is_empty() {
            let end = (seeds.start + MEASURED_PER_TRIAL as u64).min(seeds.end);
            let runs = self.play(scenario, seeds.start..end);
            let Some(last) = runs.last() else { break };
            seeds.start = last.seed + 1;
            failed += runs.iter().filter(|run| run.verdict.is_failure()).count();
        }
        (failed, (seeds.start - MEASURED_SEEDS.start) as usize)
    }

    /// Plays as many of the seeds as one process does. Returns no runs if the work is used up, if
    /// the user has stopped the search, or if the machine is at fault.
    fn play(&mut self, scenario: &Scenario, seeds: Range<u64>) -> Vec<Run> {
        let is_over = self.points_left == 0
            || self.time_of_deaths >= MAX_TIME_OF_DEATHS
            || self.session.interrupt.signal().is_some();
        let seeds = format!("{seeds:?}").parse::<Seeds>().ok().filter(|_| !is_over);
        let outcome = seeds.and_then(|seeds| {
            let played = fs::write(&self.file, scenario.to_string()).and_then(|()| {
                self.runner.simulate_batch(self.selected, seeds, &self.runner.request)
            });
            played.inspect_err(|error| eprintln!("NOTICE: shrinking stops early: {error}")).ok()
        });
        let mut runs = outcome.unwrap_or_default().results;
        runs.retain(|run| run.verdict.is_telling());
        self.points_left = self.points_left.saturating_sub(POINTS_PER_TRIAL);
        runs.iter().for_each(|run| self.count_work(run));
        runs
    }

    fn count_work(&mut self, run: &Run) {
        let points = run.simulated.as_ref().and_then(|it| it.points);
        let work = (POINTS_PER_RUN + points.unwrap_or(0)) * self.weight;
        self.points_left = self.points_left.saturating_sub(work);
        if points.is_none() {
            self.time_of_deaths += run.wall;
        }
    }

    /// Plays the scenario with its log, and keeps the files if it fails like the original.
    fn keep_logged_run(
        &mut self,
        scenario: &Scenario,
        seed: u64,
        original: &Run,
    ) -> io::Result<Option<Run>> {
        fs::write(&self.file, scenario.to_string())?;
        // Ctrl-C has stopped all processes, but the report needs this one.
        self.runner.supervisor.resume();
        let logged = self.runner.simulate_with_log(self.selected, Seeds::one(seed))?;
        let is_alike = |it: &LoggedRun| {
            it.result.verdict != RunVerdict::Stopped && it.result.cause() == original.cause()
        };
        let Some(LoggedRun { files, result }) = logged.filter(is_alike) else { return Ok(None) };
        // A run that ended its process has recorded no choices.
        let header = ChoicesHeader::new(&self.selected.test.name, seed, &self.runner.request);
        let scenario = Some(scenario.to_string());
        let header = ChoicesHeader { shrunk_from: Some(original.seed), scenario, ..header };
        let path = files.file(CHOICES_FILE);
        let choices = ChoicesFile::read(&path).map(|file| file.choices).unwrap_or_default();
        ChoicesFile { header, choices }.write(&path)?;
        let id = RunId::simulated(&self.selected.test.name, original.seed);
        let files = Some(self.runner.artifacts.replace(files, &RunId { shrunk: true, ..id })?);
        Ok(Some(Run { files, needs_choices: true, ..result }))
    }
}
