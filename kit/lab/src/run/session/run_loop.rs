//! The loop that runs tests and adds them to the results, for `lab test`, `lab stress` and
//! `lab hunt`. It ends when no run is left, when the time is up, at Ctrl-C, or at the first failure
//! in a hunt or with `--first`.

use super::seed_order::SeedOrder;
use super::{BuildOutput, Session};
use crate::run::event::RunEvent;
use crate::run::results::{Results, Retention};
use crate::run::runner::Runner;
use crate::run::schedule::{Job, JobEvent, JobQueue, chunk_sizes, run_in_parallel};
use course::{Mode, Run, RunVerdict};
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Instant;
use std::{iter, mem};

/// An unbounded loop gives up after this many consecutive runs that failed because of the machine.
/// The disk may be full, for example.
const MAX_CONSECUTIVE_FAULTS: u32 = 20;

/// The most seeds that one process of a hunt simulates. All its tests get the same number, so that
/// few runs wait for those of earlier seeds.
const MAX_HUNT_CHUNK: u32 = 25;

type Listener<'l> = dyn FnMut(RunEvent, &Results) + 'l;

pub(crate) struct RunLoop<'l> {
    session: &'l Session<'l>,
    built: &'l BuildOutput,
    deadline: Option<Instant>,
    /// Only the runs with numbers below this are performed.
    end: u64,
    is_stopped: AtomicBool,
    consecutive_faults: AtomicU32,
}

/// The remaining runs in one mode.
struct ModeQueue<'q> {
    runner: Runner<'q>,
    /// The index of the mode's first test in the results.
    first_test: usize,
    jobs: Mutex<JobQueue>,
}

impl ModeQueue<'_> {
    fn jobs(&self) -> MutexGuard<'_, JobQueue> {
        self.jobs.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<'l> RunLoop<'l> {
    /// No job starts after the deadline, if there is one.
    pub(crate) fn new(
        session: &'l Session,
        built: &'l BuildOutput,
        deadline: Option<Instant>,
    ) -> RunLoop<'l> {
        let (is_stopped, consecutive_faults) = Default::default();
        RunLoop { session, built, deadline, end: u64::MAX, is_stopped, consecutive_faults }
    }

    /// Leaves out the runs from this number on.
    pub(crate) fn before(self, end: u64) -> RunLoop<'l> {
        RunLoop { end, ..self }
    }

    /// Performs the runs that the results lack. Two modes take turns: all tests run once on real
    /// threads, then simulations run for as long as that took.
    pub(crate) fn run(&self, results: &mut Results, listen: &mut Listener) {
        results.begin();
        let tests = self.session.tests.len();
        let first_tests = (0..results.tests.len()).step_by(tests);
        let mut queues: Vec<_> = first_tests.map(|first| self.queue(results, first)).collect();
        while !self.should_end() && !queues.is_empty() {
            let began = Instant::now();
            for queue in &queues {
                let (max_jobs, until) = match queue.runner.request.mode {
                    _ if queues.len() == 1 => (usize::MAX, None),
                    Mode::Os | Mode::Process => (tests, None),
                    Mode::Sim => (usize::MAX, Some(Instant::now() + began.elapsed())),
                };
                self.take_turn(queue, max_jobs, until, results, listen);
                for test in &mut results.tests[queue.first_test..][..tests] {
                    test.given_up |= queue.runner.is_given_up(&test.name);
                }
            }
            queues.retain(|queue| !queue.jobs().is_empty());
        }
        if results.retention == Retention::AllRuns {
            (0..tests).for_each(|test| self.repeat_busy_runs(test, results, listen));
        }
    }

    fn queue(&self, results: &Results, first_test: usize) -> ModeQueue<'l> {
        let tests = &results.tests[first_test..];
        let mut numbers = results.run_numbers();
        numbers.end = numbers.end.min(self.end);
        let mode = tests[0].mode;
        let runs = u32::try_from(numbers.end - numbers.start).unwrap_or(u32::MAX);
        let (profile, workers) = (self.built.profile, self.session.jobs(mode));
        let mut chunks = chunk_sizes(&self.session.tests, mode, profile, runs, workers);
        let stops = self.session.arguments.first || results.is_hunt();
        if mode == Mode::Sim && (stops || runs > 1) {
            // The simplest test that fails is found soonest, and is the easiest to understand.
            chunks.reverse();
        }
        if results.is_hunt() {
            let size = chunks.iter().map(|(_, size)| *size).fold(MAX_HUNT_CHUNK, u32::min);
            chunks = (0..chunks.len()).map(|test| (test, size)).collect();
        }
        let jobs = JobQueue::remaining(
            &numbers,
            chunks.into_iter().map(|(test, size)| (test, size, &tests[test].done)),
        );
        let jobs =
            if stops || self.session.tests.len() > 1 { jobs.one_seed_first(stops) } else { jobs };
        let mut runner = self.session.runner(self.built);
        runner.is_stress = results.retention == Retention::ShortestFailures;
        runner.request.until_failure = results.is_hunt();
        if runner.request.mode != mode {
            // Real threads take turns with the simulation, whose settings do not apply to them.
            (runner.request.mode, runner.request.simulation) = (mode, Default::default());
        }
        ModeQueue { runner, first_test, jobs: Mutex::new(jobs) }
    }

    /// Runs at most `max_jobs` jobs, the last of which begins before `until`.
    fn take_turn(
        &self,
        queue: &ModeQueue,
        max_jobs: usize,
        until: Option<Instant>,
        results: &mut Results,
        listen: &mut Listener,
    ) {
        let (tests, runner) = (&self.session.tests, &queue.runner);
        let next = || {
            let mut jobs = queue.jobs();
            jobs.skip_tests(|test| runner.is_given_up(&tests[test].test.name));
            if has_passed(until) || self.should_end() { None } else { jobs.next() }
        };
        let work = |job: Job| {
            let runs = match runner.request.mode {
                Mode::Os | Mode::Process => {
                    let run = runner.run(&tests[job.test], job.first, None)?;
                    vec![runner.settle_doubt(&tests[job.test], run, self.built.profile)]
                }
                Mode::Sim => runner.run_seeds(&tests[job.test], job)?,
            };
            // Only stress puts back the seeds that were not simulated. A fault of the machine could
            // repeat with each of them, and only stress gives up after a few faults.
            if runner.is_stress {
                queue.jobs().requeue_rest(job, runs.len());
            }
            Some(runs)
        };
        let workers = self.session.jobs(runner.request.mode);
        let mut order = results.is_hunt().then(|| SeedOrder::new(results));
        run_in_parallel(iter::from_fn(next).take(max_jobs), workers, work, |event| {
            let replays =
                mem::take(&mut *runner.replays.lock().unwrap_or_else(PoisonError::into_inner));
            replays.iter().for_each(|(job, run)| listen(RunEvent::Replaying(*job, run), results));
            match event {
                JobEvent::Started(job) => listen(RunEvent::Started(job), results),
                JobEvent::Tick => listen(RunEvent::Tick, results),
                JobEvent::Done(job, runs) => {
                    let mut runs = runs.into_iter().map(|run| (job, run)).collect();
                    if let Some(order) = &mut order {
                        runs = order.release(runs);
                    }
                    runs.iter().for_each(|(job, run)| self.add(queue, *job, run, results, listen));
                    listen(RunEvent::Tick, results);
                }
            }
        });
        for (job, run) in order.into_iter().flat_map(SeedOrder::into_waiting) {
            self.add(queue, job, &run, results, listen);
        }
    }

    fn add(
        &self,
        queue: &ModeQueue,
        job: Job,
        run: &Run,
        results: &mut Results,
        listen: &mut Listener,
    ) {
        let (test, is_stress) = (queue.first_test + job.test, queue.runner.is_stress);
        // A process with many seeds may return results after the runs were stopped.
        if is_stress && self.is_stopped.load(Ordering::SeqCst) {
            return self.remove_files(run.files.as_deref(), test, results);
        }
        let unneeded = results.add(test, run.clone());
        self.remove_files(unneeded.as_deref(), test, results);
        listen(RunEvent::Ended(job, run), results);
        let faults = match run.verdict {
            RunVerdict::Stopped => return,
            RunVerdict::Kit => self.consecutive_faults.load(Ordering::SeqCst) + 1,
            _ => 0,
        };
        self.consecutive_faults.store(faults, Ordering::SeqCst);
        // A failure on a busy machine may not be the solution's fault.
        let failed = run.verdict.is_failure() && run.why_again().is_none();
        let is_last =
            failed && self.session.arguments.first || results.is_hunt() && run.is_reported();
        if is_last || is_stress && faults >= MAX_CONSECUTIVE_FAULTS {
            self.is_stopped.store(true, Ordering::SeqCst);
            self.session.interrupt.supervisor.stop();
        }
    }

    /// Removes the kept files of a run. If they belonged to the latest failure, another kept
    /// failure becomes the latest.
    fn remove_files(&self, files: Option<&Path>, test: usize, results: &Results) {
        let Some(files) = files else { return };
        let failures = results.tests.iter().flat_map(|test| &test.failures);
        let mut kept = failures.filter_map(|failures| failures.shortest.files.as_deref());
        let instead = kept.find(|other| *other != files && other.exists());
        self.built.artifacts.remove_kept(&results.tests[test].name, files, instead);
    }

    /// Repeats each run of a test that failed on a busy machine, with the same seed and with
    /// nothing else running.
    fn repeat_busy_runs(&self, test: usize, results: &mut Results, listen: &mut Listener) {
        let runner = self.session.runner(self.built);
        for index in 0.. {
            let Some(run) = results.tests[test].runs.get(index) else { return };
            let Some(why) = run.why_again().filter(|_| !run.again) else { continue };
            let job = Job { test, first: run.number, count: 1 };
            let work = |_| runner.run(&self.session.tests[test], run.number, Some(run.seed));
            let mut repetition = None;
            run_in_parallel(
                (!self.should_end()).then_some(job).into_iter(),
                1,
                work,
                |it| match it {
                    JobEvent::Started(job) => {
                        listen(RunEvent::RepetitionStarted(job, &why), results)
                    }
                    JobEvent::Tick => listen(RunEvent::Tick, results),
                    JobEvent::Done(job, run) => {
                        listen(RunEvent::RepetitionEnded(job, repetition.insert(run)), results);
                    }
                },
            );
            results.tests[test].resolve_busy_run(index, repetition);
        }
    }

    fn should_end(&self) -> bool {
        self.is_stopped.load(Ordering::SeqCst)
            || self.session.interrupt.signal().is_some()
            || has_passed(self.deadline)
    }
}

fn has_passed(deadline: Option<Instant>) -> bool {
    deadline.is_some_and(|deadline| Instant::now() >= deadline)
}
