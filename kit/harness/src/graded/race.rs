//! Finds out whether a simulated failure is a race, and which pause it needs.
//!
//! Any change of a schedule can make an ordinary bug vanish, because it shifts all later messages
//! and faults. So it is not enough that a run passes without a pause. All of this must hold:
//!
//! 1. The seed does not fail like this if no thread is paused, and neither do other seeds.
//! 2. The pause lies in a [`Gap`], in which another thread has used the same lock, channel or disk.
//!    A pause elsewhere only delays a message or a timer, as the network may.
//! 3. With the pause, most variants of the later schedule fail, so the failure is not luck.
//! 4. Without the pause, no variant fails.
//! 5. The run does not fail if the pause comes before the first lock instead. Otherwise the bug
//!    needs only a late thread, and holding the lock throughout would not fix it.
//!
//! The work is counted in scheduling points, so that every machine gives the same answer.

mod changes;
mod gaps;
mod lines;

use super::schedule::{context_of, schedule_of};
use super::test::Test;
use crate::accesses::{self, Access, Accesses};
use crate::run_context::RunContext;
use course::{Race, RaceSearch, SortedSet, TestRequest};
use gaps::Gap;
use labrt::record::Mutex;
use labrt::sim::{Choices, OnDivergence, Replay, Schedule, simulate};
use labrt::time::Duration;
use labrt::watch::{ExtraPause, set_extra_pause};
use labrt::world::{FailureKind, Options};
use std::sync::Arc;
use std::{fs, mem};

/// How many variants of the schedule are tried with a pause, and without it.
const VARIANTS: usize = 6;
const MIN_FAILING_VARIANTS: usize = 4;

/// Most races are in one of the last gaps, so this many are tried one by one.
const GAPS_BEFORE_BISECTING: usize = 4;

/// How many other seeds are tried without any pause.
const OTHER_SEEDS: u64 = 12;

/// A trial goes on for this long after the time of the failure, which may only have moved.
const EXTRA_TIME: Duration = Duration::from_secs(3);

/// The work of setting up a run.
const POINTS_PER_RUN: u64 = 1_000;

struct OutOfWork;

struct Search<'s> {
    test: &'s Test,
    request: &'s TestRequest,
    seed: u64,
    points_left: u64,
    time_limit: Duration,
}

struct Trial {
    /// The key of its cause, if it failed.
    failure: Option<String>,
    elapsed: Duration,
    hash: u64,
    choices: Option<Choices>,
    accesses: Vec<Access>,
}

/// Examines the run of this seed, and leaves the answer beside the request's result.
pub(super) fn search(test: &Test, request: &TestRequest, seed: u64, follow: Option<Replay>) {
    accesses::listen();
    let points_left = request.race_points.unwrap_or_default();
    let mut search = Search { test, request, seed, points_left, time_limit: test.limits.time };
    let answer = match search.find(follow) {
        Ok(None) => return,
        Ok(Some(race)) => RaceSearch::Found(Box::new(race)),
        Err(OutOfWork) => RaceSearch::Unfinished,
    };
    if let (Some(result), Ok(text)) = (&request.result, serde_json::to_vec(&answer)) {
        // Without the file, the report says nothing about a race.
        let _ = fs::write(result.with_file_name(RaceSearch::FILE), text);
    }
}

impl Search<'_> {
    fn find(&mut self, follow: Option<Replay>) -> Result<Option<Race>, OutOfWork> {
        let given = self.simulate(self.seed, follow.clone(), None)?;
        let (Some(_), Some(choices)) = (&given.failure, &given.choices) else { return Ok(None) };
        self.time_limit = self.time_limit.min(given.elapsed + EXTRA_TIME);
        if self.failure_with(self.seed, Choices::default())? == given.failure {
            return Ok(None);
        }
        let observed = self.simulate(self.seed, follow.clone(), Some(Accesses::default()))?;
        let gaps = gaps::suspects(&observed.accesses, choices);
        if gaps.is_empty() || observed.hash != given.hash {
            return Ok(None);
        }
        let wanted = gaps.iter().flat_map(Gap::accesses).collect();
        let traced = self.simulate(self.seed, follow, Some(Accesses::with_callers_of(wanted)))?;
        if traced.hash != given.hash || traced.accesses.len() != observed.accesses.len() {
            return Ok(None);
        }
        // A race may strike several times. Only the last pause that is left is needed.
        let mut needless = SortedSet::new();
        let mut untried = gaps.as_slice();
        let mut tried = 0;
        while let Some((gap, earlier)) = untried.split_first() {
            untried = earlier;
            let Some(race) = lines::describe(gap, &traced.accesses, self.seed) else { continue };
            let pauses = lines::pauses_at(gap, &traced.accesses);
            let later = gap.later_pauses(&traced.accesses, choices);
            let left_out: SortedSet<usize> = needless.iter().copied().chain(later).collect();
            let rest = choices.retain(|it| !left_out.contains(&it) && !pauses.contains(&it));
            if self.failure_with(self.seed, rest.clone())? == given.failure {
                needless.extend(gap.pauses.iter().copied());
            } else if self.decides_variants(gap, &pauses, choices, &left_out)?
                && !self.fails_with_extra(gap.earlier_pause(&traced.accesses), rest)?
            {
                return Ok((!self.fails_without_pauses(&given)?).then_some(race));
            }
            tried += 1;
            if tried == GAPS_BEFORE_BISECTING
                && let Some(index) = self.earliest_sufficient(untried, choices, &given)?
            {
                untried = &untried[index..];
                needless = (untried[0].later_choices..choices.len()).collect();
            }
        }
        Ok(None)
    }

    /// A failure may show long after its race. Returns the earliest of these gaps after which it
    /// needs no further choice.
    fn earliest_sufficient(
        &mut self,
        gaps: &[Gap],
        choices: &Choices,
        given: &Trial,
    ) -> Result<Option<usize>, OutOfWork> {
        let mut open = 0..gaps.len();
        while !open.is_empty() {
            let middle = open.start.midpoint(open.end);
            let beginning = choices.retain(|it| it < gaps[middle].later_choices);
            if self.failure_with(self.seed, beginning)? == given.failure {
                open.start = middle + 1;
            } else {
                open.end = middle;
            }
        }
        Ok(open.start.checked_sub(1))
    }

    /// Whether the pause decides between failing and passing, whatever the threads do later.
    fn decides_variants(
        &mut self,
        gap: &Gap,
        pauses: &[usize],
        choices: &Choices,
        left_out: &SortedSet<usize>,
    ) -> Result<bool, OutOfWork> {
        let mut passed = 0;
        for variant in 0..VARIANTS {
            // Variant 0 keeps none of the later choices, and the others keep different shares.
            let is_kept = |choice: usize| {
                !left_out.contains(&choice)
                    && (choice < gap.later_choices || !choice.is_multiple_of(variant + 1))
            };
            passed += usize::from(self.failure_with(self.seed, choices.retain(is_kept))?.is_none());
            if passed > VARIANTS - MIN_FAILING_VARIANTS {
                return Ok(false);
            }
            let without = choices.retain(|it| is_kept(it) && !pauses.contains(&it));
            if self.failure_with(self.seed, without)?.is_some() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn fails_with_extra(
        &mut self,
        pause: Option<ExtraPause>,
        choices: Choices,
    ) -> Result<bool, OutOfWork> {
        set_extra_pause(pause);
        let failure = self.failure_with(self.seed, choices);
        set_extra_pause(None);
        Ok(failure?.is_some())
    }

    fn fails_without_pauses(&mut self, given: &Trial) -> Result<bool, OutOfWork> {
        for step in 1..=OTHER_SEEDS {
            let seed = self.seed.wrapping_add(step);
            if self.failure_with(seed, Choices::default())? == given.failure {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn failure_with(&mut self, seed: u64, choices: Choices) -> Result<Option<String>, OutOfWork> {
        let follow = Replay { choices, otherwise: OnDivergence::LeaveOut };
        Ok(self.simulate(seed, Some(follow), None)?.failure)
    }

    fn simulate(
        &mut self,
        seed: u64,
        follow: Option<Replay>,
        accesses: Option<Accesses>,
    ) -> Result<Trial, OutOfWork> {
        if self.points_left == 0 {
            return Err(OutOfWork);
        }
        let simulation = &self.request.simulation;
        let options = Options { name: self.test.name.clone(), seed, time_limit: self.time_limit };
        let schedule = Schedule { follow, records: true, ..schedule_of(simulation) };
        let accesses = accesses.map(Mutex::new);
        let context = Arc::new(RunContext { accesses, ..context_of(simulation) });
        let scenario = self.test.scenario.clone();
        let ended = simulate(options, schedule, context.attach_to(move || scenario()));
        self.points_left = self.points_left.saturating_sub(POINTS_PER_RUN + ended.points);

        let is_shortened = self.time_limit < self.test.limits.time;
        let failure = context.result_of(ended.result).err();
        let failure = failure.filter(|it| !is_shortened || it.kind != FailureKind::TimeLimit);
        let accesses = context.accesses.as_ref().map(|it| mem::take(&mut it.lock().list));
        Ok(Trial {
            failure: failure.map(|failure| context.cause_of(&failure).key()),
            elapsed: ended.elapsed,
            hash: ended.hash,
            choices: ended.choices,
            accesses: accesses.unwrap_or_default(),
        })
    }
}
