//! The loop that runs tests, for `lab test` and `lab stress`. It ends when no run is left, when the
//! time is up, at Ctrl-C, or at the first failure if the user set `--first`.

use crate::run::interrupt::Interrupt;
use crate::run::runner::Runner;
use crate::run::schedule::{Job, JobEvent, Jobs, work_off};
use crate::select::SelectedTest;
use course::{Mode, Run};
use std::iter;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// The reasons to stop before all runs are done.
pub struct End<'e> {
    pub deadline: Option<Instant>,
    pub interrupt: &'e Interrupt,
    is_over: AtomicBool,
}

pub struct Work<'w> {
    pub tests: &'w [SelectedTest<'w>],
    pub runner: Runner<'w>,
    pub workers: usize,
    pub jobs: Mutex<Jobs>,
}

impl<'e> End<'e> {
    /// If `time` is given, the deadline is that long from now.
    pub fn new(interrupt: &'e Interrupt, time: Option<Duration>) -> End<'e> {
        let deadline = time.map(|time| Instant::now() + time);
        End { deadline, interrupt, is_over: AtomicBool::new(false) }
    }

    pub fn is_over(&self) -> bool {
        self.is_over.load(Ordering::SeqCst)
    }

    pub fn has_come(&self) -> bool {
        self.is_over()
            || self.interrupt.signal().is_some()
            || self.deadline.is_some_and(|deadline| Instant::now() >= deadline)
    }

    /// Stops all runs, including the current ones.
    pub fn come(&self) {
        self.is_over.store(true, Ordering::SeqCst);
        self.interrupt.supervisor.stop();
    }
}

impl Work<'_> {
    /// Runs at most `most` jobs, the last of which begins before `until`. Calls `listen` for each
    /// event.
    pub fn run(
        &self,
        most: usize,
        until: Option<Instant>,
        end: &End,
        listen: impl FnMut(JobEvent<Vec<Run>>),
    ) {
        let next = || {
            let is_over = until.is_some_and(|until| Instant::now() >= until) || end.has_come();
            let mut left = self.left();
            // A test whose processes keep dying is given up.
            left.leave_out(|test| self.runner.is_given_up(&self.tests[test].test.name));
            if is_over { None } else { left.next() }
        };
        let work = |job: Job| {
            let selected = &self.tests[job.test];
            let runs = match self.runner.request.mode {
                Mode::Os | Mode::Process => vec![self.runner.run(selected, job.first, None)?],
                Mode::Sim => self.runner.run_seeds(selected, job)?,
            };
            // Only stress puts back the seeds that were not simulated. A fault of the machine could
            // repeat with each of them, and only stress gives up after a few faults.
            if self.runner.is_stress {
                self.left().put_back(job, runs.len());
            }
            Some(runs)
        };
        work_off(iter::from_fn(next).take(most), self.workers, work, listen);
    }

    pub fn left(&self) -> MutexGuard<'_, Jobs> {
        self.jobs.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
