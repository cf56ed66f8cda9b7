//! Puts the findings of a failed run into words, and reads the evidence of a kept run.

use crate::run::artifacts::OUTCOME_FILE;
use crate::text::padded;
use course::{Run, RunVerdict, SeedLog, root};
use explain::{Detail, Evidence, Finding, Kind, Language};
use std::path::{Path, PathBuf};
use textwrap::core::display_width;
use trace::file::{self, AnnotatedTrace};

mod full_file;
mod skim;

pub use skim::is_long;

/// A failed run, with the files that explain it.
pub struct KeptRun {
    pub run: Run,
    pub trace: Option<AnnotatedTrace>,
    /// Whether the trace lacks events that its file has.
    pub is_skimmed: bool,
    pub sources: PathBuf,
}

impl KeptRun {
    pub fn of(mut run: Run) -> KeptRun {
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
        let trace = trace.filter(|trace| !trace.events.is_empty());
        KeptRun { run, trace, is_skimmed, sources: root().to_owned() }
    }

    /// Returns the run in this folder, if the test's process reported one.
    pub fn in_folder(folder: &Path) -> Option<KeptRun> {
        Some(KeptRun::of(Run { files: Some(folder.to_owned()), ..run_in(folder)? }))
    }

    /// Gives a skimmed trace the servers' last states. It is then unfit as evidence.
    pub fn with_last_states(mut self) -> KeptRun {
        if self.is_skimmed
            && let Some((trace, folder)) = self.trace.as_mut().zip(self.run.files.as_ref())
        {
            trace.states = skim::states::read_last(folder, &trace.events);
        }
        self
    }

    pub fn evidence(&self) -> Evidence<'_> {
        Evidence {
            run: &self.run,
            trace: self.trace.as_ref(),
            folder: self.run.files.as_deref(),
            sources: &self.sources,
        }
    }
}

/// A run may have no events. Unreadable ones get a notice, because the report then says less.
fn read_events(path: &Path) -> Option<AnnotatedTrace> {
    let read = file::read_annotated(path);
    if let Err(error) = &read
        && path.exists()
    {
        eprintln!("NOTICE: the report cannot use the run's events: {error}");
    }
    read.ok()
}

pub fn run_in(folder: &Path) -> Option<Run> {
    SeedLog::read(&folder.join(OUTCOME_FILE)).ok()?.ended.pop()
}

/// Returns the label of a finding, or `None` if the message of the failure already contains it.
pub fn label(finding: &Finding, language: Language) -> Option<&'static str> {
    match finding.kind {
        Kind::Wrong => Some(language.choose("wrong", "错误")),
        Kind::Slow => Some(language.choose("slow", "缓慢")),
        Kind::Stuck => Some(language.choose("stuck", "停滞")),
        Kind::Repeating => Some(language.choose("repeats", "重复")),
        Kind::Clue | Kind::Hunch => Some(language.choose("clue", "线索")),
        Kind::Story => Some(language.choose("story", "经过")),
        Kind::Suspect => None,
        Kind::Note => Some(language.choose("note", "备注")),
    }
}

/// Returns what was seen, and where.
pub fn seen(finding: &Finding, language: Language) -> String {
    let text = finding.seen.text(language);
    // A note names its place in its own words.
    match finding.place.as_ref().filter(|_| finding.kind != Kind::Note) {
        Some(place) => format!("{text} ({place})"),
        None => text,
    }
}

/// Whether a detail belongs to the guesses at the faulty lines.
pub fn is_look_at(detail: &Detail) -> bool {
    detail.label.id == "label-look-at"
}

/// Returns the label and the text of each detail. Only the first of several with the same label
/// gets it, unless that is a time. Their places are in one column, if that fits into `width`.
pub fn details(all: &[&Detail], language: Language, width: usize) -> Vec<(String, String)> {
    let mut rows = Vec::new();
    for alike in all.chunk_by(|one, next| one.label == next.label && next.label.id != "verbatim") {
        let length = |detail: &&Detail| display_width(&detail.text.text(language));
        let column = alike.iter().filter(|it| it.place.is_some()).map(length).max().unwrap_or(0);
        for (position, detail) in alike.iter().enumerate() {
            let label = if position == 0 { detail.label.text(language) } else { String::new() };
            rows.push((label, row(detail, language, column, width)));
        }
    }
    rows
}

fn row(detail: &Detail, language: Language, column: usize, width: usize) -> String {
    let text = detail.text.text(language);
    let Some(place) = &detail.place else { return text };
    if is_look_at(detail) {
        return format!("{place}  {text}");
    }
    let aligned = format!("{}  {place}", padded(&text, column));
    let row = if display_width(&aligned) <= width { aligned } else { format!("{text}  {place}") };
    row.trim_start().to_owned()
}
