//! Asks a test's process whether a failure is a race (`kit/harness/src/graded/race.rs`).

use super::similar::THOROUGH_FACTOR;
use crate::run::artifacts::CHOICES_FILE;
use crate::run::profile::Profile;
use crate::run::runner::Runner;
use crate::run::select::SelectedTest;
use course::{ChoicesFile, Mode, NoteId, RaceSearch, Run, RunVerdict, Seeds, TestRequest, Views};
use labos::files::canonical;
use std::fs;

/// The work of a search for a report, in scheduling points. It takes a few seconds.
const UNOPTIMIZED_POINTS: u64 = 1_000_000;
const OPTIMIZED_POINTS: u64 = 10_000_000;

/// A search does not begin unless its budget is enough for this many runs.
const MIN_RUNS: u64 = 10;

impl Runner<'_> {
    /// Searches for as long as a diagnosis can wait. The race may be that of another seed which
    /// fails like this simulated run.
    pub(crate) fn find_race(
        &self,
        selected: &SelectedTest,
        run: &Run,
        profile: Profile,
    ) -> Option<RaceSearch> {
        self.find_race_within(selected, run, points_for(profile))
    }

    pub(crate) fn find_race_thoroughly(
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
        if run.simulated.as_ref()?.points? > points / MIN_RUNS {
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

    pub(in crate::run) fn request_to_repeat(&self, run: &Run) -> Option<TestRequest> {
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

fn points_for(profile: Profile) -> u64 {
    if profile == Profile::Optimized { OPTIMIZED_POINTS } else { UNOPTIMIZED_POINTS }
}

/// Whether a run has failed in a way that one process can repeat many times.
fn can_be_examined(run: &Run) -> bool {
    matches!(run.verdict, RunVerdict::Fail | RunVerdict::Timeout)
        && run.open_task().is_none()
        && !run.is_over_budget()
        && !run.needs_earlier_seeds
        && run.notes.iter().all(|note| note.id != NoteId::ReplayDiffers)
}
