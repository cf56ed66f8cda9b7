//! Searches for a simulated seed that fails like a run on real threads.

use crate::run::profile::Profile;
use crate::run::runner::Runner;
use crate::run::select::SelectedTest;
use course::{CauseKind, Mode, Run, RunVerdict, SeedSearch, TestRequest};
use std::time::{Duration, Instant};

/// The work of a search for a seed, in scheduling points. It takes about two seconds.
const UNOPTIMIZED_POINTS: u64 = 600_000;
const OPTIMIZED_POINTS: u64 = 6_000_000;

/// Starting a seed, and starting a process, count as this many points.
const POINTS_PER_SEED: u64 = 2_000;
const POINTS_PER_PROCESS: u64 = 20_000;

/// A seed may need far more work than the reference does. This ends the search.
const MAX_TIME: Duration = Duration::from_secs(3);

/// `lab shrink` does this many times as much.
pub(super) const THOROUGH_FACTOR: u32 = 10;

impl Runner<'_> {
    /// Makes a stall on a very busy machine undecided, unless a simulation stalls too. A repetition
    /// cannot decide that, because a solution that stalls in a few runs would pass it.
    pub(crate) fn settle_doubt(&self, selected: &SelectedTest, run: Run, profile: Profile) -> Run {
        let is_doubtful = run.lateness.is_some_and(|delays| delays.leaves_doubt());
        if !run.verdict.is_failure() || !is_doubtful {
            return run;
        }
        if self.search_seed(selected, &run, profile).1.is_some() {
            return run;
        }
        let what = String::from(
            "a wait has timed out, but the machine was too busy for a verdict; test again when it \
             is idle",
        );
        Run { verdict: RunVerdict::Undecided, what: Some(what), cause: None, ..run }
    }

    /// Simulates the seeds from 0 on, for as long as a diagnosis can wait. Also returns the run of
    /// the seed that it has found.
    pub(crate) fn search_seed(
        &self,
        selected: &SelectedTest,
        run: &Run,
        profile: Profile,
    ) -> (Option<SeedSearch>, Option<Run>) {
        let (tried, similar) = self.search_within(selected, run, profile, 1);
        let found = similar.as_ref().map(|similar| similar.seed);
        ((tried > 0).then_some(SeedSearch { tried, found }), similar)
    }

    pub(crate) fn search_seed_thoroughly(
        &self,
        selected: &SelectedTest,
        run: &Run,
        profile: Profile,
    ) -> (u64, Option<Run>) {
        self.search_within(selected, run, profile, THOROUGH_FACTOR)
    }

    /// Returns how many seeds have ended, and the last of them if it fails like the run.
    fn search_within(
        &self,
        selected: &SelectedTest,
        run: &Run,
        profile: Profile,
        factor: u32,
    ) -> (u64, Option<Run>) {
        let points =
            if profile == Profile::Optimized { OPTIMIZED_POINTS } else { UNOPTIMIZED_POINTS };
        let budget = points * u64::from(factor);
        let usual = selected.test.scheduling_points + POINTS_PER_SEED;
        let request = TestRequest { mode: Mode::Sim, until_failure: true, ..self.request.clone() };
        let deadline = Instant::now() + MAX_TIME * factor;
        let mut tried = 0;
        let mut left = budget;
        while left > 0 && usual <= 4 * budget {
            let time = deadline.saturating_duration_since(Instant::now());
            let seeds = format!("{tried}..{}", tried + (left / usual).max(1));
            let Ok(seeds) = seeds.parse() else { break };
            let Ok(outcome) = self.simulate_within(selected, seeds, &request, time) else { break };
            let is_killed =
                |seed: &Run| seed.verdict == RunVerdict::Timeout && seed.hash().is_none();
            let has_ended = |seed: &&Run| seed.verdict.is_telling() && !is_killed(seed);
            let ended: Vec<&Run> = outcome.results.iter().take_while(has_ended).collect();
            tried += ended.len() as u64;
            if let Some(similar) = ended.iter().find(|seed| fails_like(seed, run)) {
                return (tried, Some((*similar).clone()));
            }
            let points = |seed: &&Run| seed.simulated.as_ref().and_then(|it| it.points);
            let work =
                ended.iter().map(|seed| points(seed).map_or(usual, |it| it + POINTS_PER_SEED));
            left = left.saturating_sub(work.sum::<u64>() + POINTS_PER_PROCESS);
            if ended.is_empty() || ended.len() < outcome.results.len() {
                break;
            }
        }
        (tried, None)
    }
}

fn fails_like(seed: &Run, run: &Run) -> bool {
    let one = seed.failure_cause();
    let other = run.failure_cause();
    let is_at_same_place = one.kind != CauseKind::Panic || one.place == other.place;
    let is_same = one.id == other.id || one.has_deadlock() && other.has_deadlock();
    seed.verdict.is_failure() && is_same && is_at_same_place
}
