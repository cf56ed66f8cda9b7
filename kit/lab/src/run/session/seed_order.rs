//! Puts the runs of a hunt in order: by seed, then by test. The first failure in this order is the
//! same whichever worker is fastest.

use crate::run::results::Results;
use crate::run::schedule::Job;
use course::{Run, SortedMap};

pub(crate) struct SeedOrder {
    tests: usize,
    /// The seed and the test of the next run.
    next: (u64, usize),
    waiting: SortedMap<(u64, usize), (Job, Run)>,
}

impl SeedOrder {
    pub(crate) fn new(results: &Results) -> SeedOrder {
        let next = (results.first_missing_run(), 0);
        SeedOrder { tests: results.tests.len(), next, waiting: SortedMap::new() }
    }

    /// Takes runs that have ended. Returns the runs before which none is missing any more.
    pub(crate) fn release(&mut self, ended: Vec<(Job, Run)>) -> Vec<(Job, Run)> {
        self.waiting.extend(ended.into_iter().map(|(job, run)| ((run.seed, job.test), (job, run))));
        let mut released = Vec::new();
        while let Some(run) = self.waiting.remove(&self.next) {
            let (seed, test) = self.next;
            self.next = if test + 1 < self.tests { (seed, test + 1) } else { (seed + 1, 0) };
            released.push(run);
        }
        released
    }

    /// Returns the runs that still wait when the hunt ends, in order.
    pub(crate) fn into_waiting(self) -> impl Iterator<Item = (Job, Run)> {
        self.waiting.into_values()
    }
}

#[test]
fn a_run_waits_for_earlier_seeds_and_tests() {
    let mut order = SeedOrder { tests: 2, next: (5, 0), waiting: SortedMap::new() };
    let mut release = |test, seeds: &[u64]| {
        let job = Job { test, first: 1, count: 1 };
        let runs = seeds.iter().map(|&seed| (job, Run { seed, ..Run::default() })).collect();
        order.release(runs).iter().map(|(job, run)| (run.seed, job.test)).collect::<Vec<_>>()
    };
    assert_eq!(release(1, &[5, 6, 7]), []);
    assert_eq!(release(0, &[6]), []);
    assert_eq!(release(0, &[5]), [(5, 0), (5, 1), (6, 0), (6, 1)]);
    assert_eq!(order.into_waiting().count(), 1);
}
