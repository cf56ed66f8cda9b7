//! Decides which test runs when: several at a time, and every test once before any test twice.
//! Simulated runs are short, so after that, one process simulates many seeds of a test.

use crate::run::profile::Profile;
use crate::run::ranges::Ranges;
use crate::run::select::SelectedTest;
use course::{Mode, sorted};
use std::cmp::Reverse;
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::Duration;

/// How often the listener is called if nothing happens.
const TICK_INTERVAL: Duration = Duration::from_millis(100);

/// The scheduling points that one process of the optimized build simulates. They take about a
/// quarter of a second. Starting the process takes only about 3 ms.
const POINTS_PER_CHUNK: u64 = 2_500_000;

/// Other builds are about this many times as slow. Their chunks are that much smaller, because
/// seeds count as progress only when their process ends.
const SLOWDOWN_WITHOUT_OPTIMIZATION: u64 = 16;

/// Each worker's share is divided into at least this many chunks, so that all workers finish at
/// about the same time.
const MIN_CHUNKS_PER_WORKER: u64 = 8;

/// The runs that one process performs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Job {
    pub test: usize,
    /// The number of the first run, from 1.
    pub first: u32,
    pub count: u32,
}

#[derive(Debug)]
pub(crate) enum JobEvent<R> {
    Started(Job),
    Done(Job, R),
    /// Nothing happened for [`TICK_INTERVAL`].
    Tick,
}

/// Returns the tests in the order in which they start, each with the number of runs that one
/// process performs. On real threads, this is one run, and the longest tests come first, so that
/// none of them runs alone at the end. In simulation, the tests with the most scheduling points
/// come first.
pub(crate) fn chunk_sizes(
    tests: &[SelectedTest],
    mode: Mode,
    profile: Profile,
    runs: u32,
    workers: usize,
) -> Vec<(usize, u32)> {
    let mut order: Vec<usize> = (0..tests.len()).collect();
    if mode != Mode::Sim {
        sorted::sort_by_key(&mut order, |test| Reverse(tests[*test].test.seconds));
        return order.into_iter().map(|test| (test, 1)).collect();
    }
    let points = |test: usize| tests[test].test.scheduling_points.max(1);
    sorted::sort_by_key(&mut order, |test| Reverse(points(*test)));
    let each = order.iter().map(|test| points(*test)).fold(0, u64::saturating_add);
    let all = each.saturating_mul(runs.into());
    let slowdown = if profile == Profile::Optimized { 1 } else { SLOWDOWN_WITHOUT_OPTIMIZATION };
    let chunk = (POINTS_PER_CHUNK / slowdown).min(all / (workers as u64 * MIN_CHUNKS_PER_WORKER));
    let sized = |test| (test, (chunk / points(test)).clamp(1, runs.max(1).into()) as u32);
    order.into_iter().map(sized).collect()
}

/// The remaining runs of several tests. Their number may be practically unlimited.
#[derive(Debug)]
pub(crate) struct JobQueue {
    tests: Vec<RemainingRuns>,
    turn: usize,
    /// Whether the first failure ends all runs.
    is_search: bool,
}

#[derive(Debug)]
struct RemainingRuns {
    test: usize,
    runs: VecDeque<Range<u64>>,
    /// The number of runs that one process usually performs.
    chunk: u64,
    /// The most runs of the next job.
    allowed: u64,
}

impl JobQueue {
    /// Returns the runs in `whole` that are not done yet. Each test has its own chunk size, and the
    /// tests keep this order. The numbers of runs are below 2^32, so that a job can hold them.
    pub(crate) fn remaining<'d>(
        whole: &Range<u64>,
        tests: impl Iterator<Item = (usize, u32, &'d Ranges)>,
    ) -> JobQueue {
        let left = tests.map(|(test, chunk, done)| RemainingRuns {
            test,
            runs: done.gaps_within(whole.clone()).into(),
            chunk: chunk.into(),
            allowed: chunk.into(),
        });
        JobQueue { tests: left.collect(), turn: 0, is_search: false }
    }

    /// Begins with one seed of each test. The jobs of a search then grow slowly, so that no test
    /// waits long for a seed that may end it.
    pub(crate) fn one_seed_first(mut self, is_search: bool) -> JobQueue {
        self.tests.iter_mut().for_each(|left| left.allowed = 1);
        JobQueue { is_search, ..self }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.tests.iter().all(|left| left.runs.is_empty())
    }

    /// Puts back the remaining runs of a job after the first `made` runs are done. If no run is
    /// done, puts nothing back.
    pub(crate) fn requeue_rest(&mut self, job: Job, made: usize) {
        let (first, count) = (u64::from(job.first) - 1, u64::from(job.count));
        let rest = first + made as u64..first + count;
        let mut of_test = self.tests.iter_mut().filter(|left| left.test == job.test);
        if let Some(left) = of_test.next().filter(|_| made > 0 && !rest.is_empty()) {
            left.runs.push_front(rest);
        }
    }

    pub(crate) fn skip_tests(&mut self, is_left_out: impl Fn(usize) -> bool) {
        for left in self.tests.iter_mut().filter(|left| is_left_out(left.test)) {
            left.runs.clear();
        }
    }
}

impl Iterator for JobQueue {
    type Item = Job;

    fn next(&mut self) -> Option<Job> {
        (0..self.tests.len()).find_map(|_| {
            let turn = self.turn;
            self.turn = (turn + 1) % self.tests.len();
            self.tests[turn].next(self.is_search)
        })
    }
}

impl RemainingRuns {
    fn next(&mut self, is_search: bool) -> Option<Job> {
        let range = self.runs.front_mut()?;
        let count = self.allowed.min(range.end - range.start);
        self.allowed = match is_search {
            true => self.chunk.min(2 * self.allowed),
            // The second job makes up for a short first one, so that no further process is needed.
            false => self.chunk + self.chunk.saturating_sub(self.allowed),
        };
        let first = range.start + 1;
        range.start += count;
        if range.is_empty() {
            self.runs.pop_front();
        }
        let narrow = |number: u64| u32::try_from(number).expect("runs have numbers below 2^32");
        Some(Job { test: self.test, first: narrow(first), count: narrow(count) })
    }
}

/// Returns how many tests run at a time by default. The most demanding part decides.
pub(crate) fn default_jobs(tests: &[SelectedTest], cores: usize) -> usize {
    let per_core = tests.iter().map(|selected| selected.part.tests_per_core).min();
    (per_core.unwrap_or(1) * cores).max(1)
}

/// Runs `jobs`, as many at a time as there are workers, and calls `listen` for each event. A worker
/// stops when no job is left, or when `work` returns `None`.
pub(crate) fn run_in_parallel<R: Send>(
    jobs: impl Iterator<Item = Job> + Send,
    workers: usize,
    work: impl Fn(Job) -> Option<R> + Sync,
    mut listen: impl FnMut(JobEvent<R>),
) {
    let queue = Mutex::new(jobs);
    let next = || queue.lock().unwrap_or_else(PoisonError::into_inner).next();
    thread::scope(|scope| {
        let (sender, events) = channel();
        for _ in 0..workers {
            let (sender, next, work) = (sender.clone(), &next, &work);
            scope.spawn(move || {
                while let Some(job) = next() {
                    // Sending fails only if the listener panicked. Otherwise it outlives the
                    // workers.
                    let _ = sender.send(JobEvent::Started(job));
                    let Some(result) = work(job) else { return };
                    let _ = sender.send(JobEvent::Done(job, result));
                }
            });
        }
        drop(sender);
        loop {
            match events.recv_timeout(TICK_INTERVAL) {
                Ok(event) => listen(event),
                Err(RecvTimeoutError::Timeout) => listen(JobEvent::Tick),
                Err(RecvTimeoutError::Disconnected) => return,
            }
        }
    });
}

#[cfg(test)]
mod tests;
