//! Asks a test's process whether a failure is a race (`kit/harness/src/graded/race.rs`).

use super::similar::{self, Limits, THOROUGH_FACTOR};
use crate::run::artifacts::CHOICES_FILE;
use crate::run::profile::Profile;
use crate::run::runner::Runner;
use crate::select::SelectedTest;
use course::{ChoicesFile, Mode, NoteId, RaceSearch, Run, RunVerdict, Seeds, TestRequest, Views};
use labos::files::canonical;
use std::fs;
use std::time::Duration;

/// The work of a search for a report, in scheduling points. It takes a few seconds.
const UNOPTIMIZED_POINTS: u64 = 1_000_000;
const OPTIMIZED_POINTS: u64 = 5_000_000;

/// If a run needs pauses but none is proven, this many other failing seeds are tried. Each gets
/// half the work, both to be found and to be searched.
const OTHER_SEEDS: usize = 2;

/// The search for such a seed is limited by its work. This only ends a seed that never returns.
const MAX_TIME_FOR_OTHER_SEED: Duration = Duration::from_secs(15);

/// A search does not begin unless its budget is enough for this many runs.
const MIN_RUNS: u64 = 10;

impl Runner<'_> {
    /// Searches for as long as a diagnosis can wait. The race may be that of another seed which
    /// fails like this simulated run, because some runs show a race more clearly than others.
    pub fn find_race(
        &self,
        selected: &SelectedTest,
        run: &Run,
        profile: Profile,
    ) -> Option<RaceSearch> {
        let points = points_for(profile);
        let own = self.find_race_within(selected, run, points);
        // A run with choices of its own has no other seeds.
        if own != Some(RaceSearch::Unfinished) || is_too_long(run, points / 2) || run.needs_choices
        {
            return own;
        }
        let mut seed = run.seed;
        for _ in 0..OTHER_SEEDS {
            let limits = Limits {
                first_seed: seed.saturating_add(1),
                points: similar::points_for(profile) / 2,
                time: MAX_TIME_FOR_OTHER_SEED,
            };
            let (_, Some(other)) = self.search_within(selected, run, &limits) else { break };
            seed = other.seed;
            match self.find_race_within(selected, &other, points / 2) {
                Some(RaceSearch::Unfinished) => {}
                found @ Some(_) => return found,
                None => break,
            }
        }
        own
    }

    pub fn find_race_thoroughly(
        &self,
        selected: &SelectedTest,
        run: &Run,
        profile: Profile,
    ) -> Option<RaceSearch> {
        self.find_race_within(selected, run, u64::from(THOROUGH_FACTOR) * points_for(profile))
    }

    fn find_race_within(
        &self,
        selected: &SelectedTest,
        run: &Run,
        points: u64,
    ) -> Option<RaceSearch> {
        if self.request.views == Views::Off || !can_be_examined(run) {
            return None;
        }
        if is_too_long(run, points) {
            return Some(RaceSearch::Unfinished);
        }
        let request = TestRequest { race_points: Some(points), ..self.request_to_repeat(run)? };
        let name = format!("{}-race", selected.test.name);
        let files = self.artifacts.create_named_directory(name).ok()?;
        let ended = self.run_process(selected, Seeds::one(run.seed), &files, &request);
        let answer = ended.and_then(|_| fs::read(files.file(RaceSearch::FILE)));
        self.artifacts.discard(files);
        serde_json::from_slice(&answer.ok()?).ok()
    }

    fn request_to_repeat(&self, run: &Run) -> Option<TestRequest> {
        let mut request = TestRequest {
            mode: Mode::Sim,
            views: Views::Off,
            ends_repeats: false,
            ..self.request.clone()
        };
        // The process runs in another directory.
        let kept = |name: &str| canonical(&run.files.as_ref()?.join(name)).ok();
        if let Some(choices) = kept(CHOICES_FILE) {
            request.simulation = ChoicesFile::read(&choices).ok()?.header.simulation().ok()?;
            request.follow = Some(choices);
        }
        if run.needs_choices {
            request.scenario = kept(scenario::FILE_NAME).or(request.scenario);
        }
        Some(request)
    }
}

fn is_too_long(run: &Run, points: u64) -> bool {
    run.simulated.as_ref().and_then(|it| it.points).is_none_or(|length| length > points / MIN_RUNS)
}

fn points_for(profile: Profile) -> u64 {
    if profile == Profile::Optimized { OPTIMIZED_POINTS } else { UNOPTIMIZED_POINTS }
}

/// Whether a run has failed in a way that one process can repeat many times.
fn can_be_examined(run: &Run) -> bool {
    matches!(run.verdict, RunVerdict::Fail | RunVerdict::Timeout)
        && run.simulated.as_ref().is_some_and(|simulated| simulated.points.is_some())
        && run.open_task().is_none()
        && !run.is_over_budget()
        && !run.needs_earlier_seeds
        && run.notes.iter().all(|note| note.id != NoteId::ReplayDiffers)
}
