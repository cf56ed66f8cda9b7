//! Puts the findings of a failed run into words, and reads the evidence of a kept run.

use crate::report::failure::path::caller;
use crate::run::artifacts::OUTCOME_FILE;
use course::{Run, RunVerdict, SeedLog, root};
use explain::{Evidence, Finding, Kind, Language};
use std::path::{Path, PathBuf};
use trace::file::{self, Trace};
use trace::paths::{self, PathStep, ThreadPath};
use trace::states::Record;

mod full_file;
mod skim;

pub(crate) use skim::is_long;

/// A failed run, with the files that explain it.
pub(crate) struct KeptRun {
    pub run: Run,
    pub trace: Option<Trace>,
    /// Whether the trace lacks events that its file has.
    pub is_skimmed: bool,
    pub paths: Vec<ThreadPath>,
    pub sources: PathBuf,
}

impl KeptRun {
    pub(crate) fn of(mut run: Run) -> KeptRun {
        // This verdict hides the cause that the test's process has reported.
        if run.verdict == RunVerdict::Timeout
            && let Some(cause) = run.files.as_deref().and_then(run_in).and_then(|it| it.cause)
        {
            run.cause = Some(cause);
            run.verdict = RunVerdict::Fail;
        }
        let path = run.failed_at.as_ref().and(run.files.as_ref()).map(|kept| kept.join(file::NAME));
        let skimmed = path.as_ref().and_then(|path| skim::read(path, &run));
        let skimmed = skimmed.or_else(|| full_file::read(path.as_ref()?, &run));
        let is_skimmed = skimmed.is_some();
        let trace = skimmed.or_else(|| read_events(&path?));
        let mut trace = trace.filter(|trace| !trace.events.is_empty());
        let paths = run.files.as_deref().map(paths::read).unwrap_or_default();
        trace.iter_mut().for_each(|trace| name_callers(trace, &paths));
        KeptRun { run, trace, is_skimmed, paths, sources: root().to_owned() }
    }

    /// Returns the run in this folder, if the test's process reported one.
    pub(crate) fn in_folder(folder: &Path) -> Option<KeptRun> {
        Some(KeptRun::of(Run { files: Some(folder.to_owned()), ..run_in(folder)? }))
    }

    /// Gives a skimmed trace the servers' last states. It is then unfit as evidence.
    pub(crate) fn with_last_states(mut self) -> KeptRun {
        if self.is_skimmed
            && let Some((trace, folder)) = self.trace.as_mut().zip(self.run.files.as_ref())
        {
            trace.states = skim::states::read_last(folder, &trace.events);
        }
        self
    }

    pub(crate) fn evidence(&self) -> Evidence<'_> {
        Evidence {
            run: &self.run,
            trace: self.trace.as_ref(),
            folder: self.run.files.as_deref(),
            sources: &self.sources,
        }
    }
}

/// A transition knows only the lines that have taken its locks, which may be in a wrapper. Its path
/// knows their callers.
pub(crate) fn name_callers(trace: &mut Trace, paths: &[ThreadPath]) {
    let Some(path) = paths.first() else { return };
    for record in &mut trace.states {
        let Record::Step(step) = record else { continue };
        for place in step.places.iter_mut().filter(|_| Some(step.at) == path.lead.transition) {
            let has_lock = |it: &&PathStep| it.at <= step.at && it.stack.contains(place);
            let locking = path.steps.iter().find(has_lock).map(|it| &it.stack);
            let outer =
                locking.and_then(|stack| Some(&stack[stack.iter().position(|it| it == place)?..]));
            *place = outer.and_then(caller).map_or(place.clone(), |line| line.place());
        }
    }
}

/// A run may have no events. Unreadable ones get a notice, because the report then says less.
fn read_events(path: &Path) -> Option<Trace> {
    let read = file::read(path);
    if let Err(error) = &read
        && path.exists()
    {
        eprintln!("NOTICE: the report cannot use the run's events: {error}");
    }
    read.ok()
}

pub(crate) fn run_in(folder: &Path) -> Option<Run> {
    SeedLog::read(&folder.join(OUTCOME_FILE)).ok()?.ended.pop()
}

/// Returns what was seen, and where.
pub(crate) fn seen(finding: &Finding, language: Language) -> String {
    let text = finding.seen.text(language);
    // A note names its place in its own words.
    match finding.place.as_ref().filter(|_| finding.kind != Kind::Note) {
        Some(place) => format!("{text} ({place})"),
        None => text,
    }
}
