//! Repeats a test with other choices, within a budget of work.

use super::gaps::{self, Gap};
use crate::accesses::{Access, Accesses};
use crate::graded::schedule::{context_of, schedule_of};
use crate::graded::test::Test;
use crate::run_context::RunContext;
use course::{SortedSet, TestRequest};
use labrt::record::Mutex;
use labrt::sim::{Choices, OnDivergence, Replay, Schedule, simulate};
use labrt::time::Duration;
use labrt::watch::{Experiment, set_experiment};
use labrt::world::{FailureKind, Options};
use std::mem;
use std::sync::Arc;

/// A trial goes on for this long after the time of the failure, which may only have moved.
const EXTRA_TIME: Duration = Duration::from_secs(3);

/// The work of setting up a run.
const POINTS_PER_RUN: u64 = 1_000;

/// The search has run out of work, or of suspects.
pub(super) struct Unproven;

pub(super) struct Trials<'t> {
    pub(super) test: &'t Test,
    pub(super) request: &'t TestRequest,
    pub(super) points_left: u64,
}

/// How to run the test.
#[derive(Clone)]
pub(super) struct Plan {
    pub(super) seed: u64,
    /// Without choices, the seed decides.
    pub(super) follow: Option<Replay>,
    pub(super) experiment: Experiment,
    pub(super) time_limit: Duration,
}

pub(super) struct Trial {
    /// The key of its cause, if it failed.
    pub(super) failure: Option<String>,
    pub(super) choices: Choices,
    pub(super) accesses: Vec<Access>,
    seed: u64,
    elapsed: Duration,
    hash: u64,
    time_limit: Duration,
}

/// A failed run with its gaps, the last one first.
pub(super) struct Observed {
    pub(super) run: Trial,
    pub(super) gaps: Vec<Gap>,
}

/// Bisects: returns a number up to `count` for which `holds` is true, but not for the one before.
/// It is taken to be true for `count`.
pub(super) fn first_where(
    count: usize,
    mut holds: impl FnMut(usize) -> Result<bool, Unproven>,
) -> Result<usize, Unproven> {
    let mut open = 0..count;
    while !open.is_empty() {
        let middle = open.start.midpoint(open.end);
        if holds(middle)? {
            open.end = middle;
        } else {
            open.start = middle + 1;
        }
    }
    Ok(open.end)
}

impl Plan {
    pub(super) fn along(self, choices: Choices) -> Plan {
        Plan { follow: Some(Replay { choices, otherwise: OnDivergence::LeaveOut }), ..self }
    }

    pub(super) fn with(self, experiment: Experiment) -> Plan {
        Plan { experiment, ..self }
    }
}

impl Trial {
    pub(super) fn seed(&self) -> u64 {
        self.seed
    }

    /// Repeats this run with only some of its choices, until a little after its end.
    pub(super) fn keeping(&self, is_kept: impl FnMut(usize) -> bool) -> Plan {
        let time_limit = self.time_limit.min(self.elapsed + EXTRA_TIME);
        let plan =
            Plan { seed: self.seed, follow: None, experiment: Experiment::default(), time_limit };
        plan.along(self.choices.retain(is_kept))
    }
}

impl Trials<'_> {
    /// The run that a seed produces by itself.
    pub(super) fn of_seed(&self, seed: u64) -> Plan {
        Plan {
            seed,
            follow: None,
            experiment: Experiment::default(),
            time_limit: self.test.limits.time,
        }
    }

    /// Lets `search` use only a quarter of the remaining work. Returns `None` if it needs more.
    pub(super) fn with_quarter<T>(
        &mut self,
        search: impl FnOnce(&mut Self) -> Result<Option<T>, Unproven>,
    ) -> Option<T> {
        let reserved = self.points_left / 4 * 3;
        self.points_left -= reserved;
        let found = search(self);
        self.points_left += reserved;
        found.ok()?
    }

    /// Finds the gaps of a run whose accesses are `listed`, and repeats it to get their callers.
    pub(super) fn add_gaps(&mut self, listed: &Trial) -> Result<Option<Observed>, Unproven> {
        let gaps = gaps::suspects(&listed.accesses, &listed.choices);
        if gaps.is_empty() {
            return Ok(None);
        }
        let run = self.repeat(listed, gaps.iter().flat_map(Gap::accesses).collect())?;
        Ok(run.map(|run| Observed { run, gaps }))
    }

    pub(super) fn observe(&mut self, plan: Plan) -> Result<Option<Observed>, Unproven> {
        let listed = self.list(plan)?;
        self.add_gaps(&listed)
    }

    /// Runs the test, and lists its accesses.
    pub(super) fn list(&mut self, plan: Plan) -> Result<Trial, Unproven> {
        self.simulate(plan, Some(Accesses::default()))
    }

    /// Repeats a run with listed accesses, so that the `wanted` ones get their callers. Returns
    /// `None` if the repetition differs.
    pub(super) fn repeat(
        &mut self,
        run: &Trial,
        wanted: SortedSet<usize>,
    ) -> Result<Option<Trial>, Unproven> {
        let again =
            self.simulate(run.keeping(|_| true), Some(Accesses::with_callers_of(wanted)))?;
        let is_same = again.hash == run.hash && again.accesses.len() == run.accesses.len();
        Ok(is_same.then_some(again))
    }

    pub(super) fn fails(&mut self, plan: Plan) -> Result<bool, Unproven> {
        Ok(self.run(plan)?.failure.is_some())
    }

    pub(super) fn run(&mut self, plan: Plan) -> Result<Trial, Unproven> {
        self.simulate(plan, None)
    }

    fn simulate(&mut self, plan: Plan, accesses: Option<Accesses>) -> Result<Trial, Unproven> {
        if self.points_left == 0 {
            return Err(Unproven);
        }
        let Plan { seed, follow, experiment, time_limit } = plan;
        let simulation = &self.request.simulation;
        let options = Options { name: self.test.name.clone(), seed, time_limit };
        let schedule = Schedule { follow, records: true, ..schedule_of(simulation) };
        let accesses = accesses.map(Mutex::new);
        let context = Arc::new(RunContext { accesses, ..context_of(simulation) });
        let scenario = self.test.scenario.clone();
        set_experiment(experiment);
        let body = context.attach_to(move || scenario());
        let ended = simulate(options, schedule, body);
        self.points_left = self.points_left.saturating_sub(POINTS_PER_RUN + ended.points);

        let is_shortened = time_limit < self.test.limits.time;
        let failure = context.result_of(ended.result).err();
        let failure = failure.filter(|it| !is_shortened || it.kind != FailureKind::TimeLimit);
        let accesses = context.accesses.as_ref().map(|it| mem::take(&mut it.lock().list));
        Ok(Trial {
            failure: failure.map(|failure| context.cause_of(&failure).key()),
            // A run with too many choices cannot be repeated.
            choices: ended.choices.ok_or(Unproven)?,
            accesses: accesses.unwrap_or_default(),
            seed,
            elapsed: ended.elapsed,
            hash: ended.hash,
            time_limit,
        })
    }
}
