//! Repeats a failed run to get the [`paths`] of its threads.

use crate::run::artifacts::{OUTCOME_FILE, RECORD_FILE};
use crate::run::runner::Runner;
use crate::run::select::SelectedTest;
use crate::run::verdict::TestLimits;
use course::{RecordFile, Run, Seeds, TestRequest, Views};
use labos::files::{canonical, move_file};
use std::io;
use std::time::Duration;
use trace::paths::{self, Lead, ThreadPath};

/// A diagnosis does without paths if their replay takes longer.
const MAX_TIME: Duration = Duration::from_secs(10);

impl Runner<'_> {
    /// Adds the paths of these leads to the files of the run.
    pub(crate) fn keep_paths(
        &self,
        selected: &SelectedTest,
        run: &Run,
        leads: Vec<Lead>,
    ) -> io::Result<()> {
        let Some(kept) = run.files.as_ref().filter(|_| !leads.is_empty()) else { return Ok(()) };
        let request = match run.simulated {
            Some(_) => self.request_to_repeat(run).ok_or(io::ErrorKind::InvalidData)?,
            None => {
                let record = kept.join(RECORD_FILE);
                let header = RecordFile::read(&record).map_err(io::Error::other)?.header;
                self.request_to_follow(&record, &header)?
            }
        };
        let files =
            self.artifacts.create_named_directory(format!("{}-paths", selected.test.name))?;
        let folder = canonical(&files.file(""))?;
        let unanswered = leads.into_iter().map(|lead| ThreadPath { lead, steps: Vec::new() });
        paths::write(&folder, &Vec::from_iter(unanswered))?;
        let request = TestRequest {
            seeds: Some(Seeds::one(run.seed)),
            result: Some(files.file(OUTCOME_FILE)),
            views: Views::Off,
            paths: Some(folder),
            ..request
        };
        let time = MAX_TIME.min(TestLimits::of(&request).time);
        self.process(selected, request)?.run(self.supervisor, time)?;
        let moved = move_file(&files.file(paths::FILE), &kept.join(paths::FILE));
        self.artifacts.discard(files);
        moved
    }
}
