//! Puts the findings of a failed run into words, and reads the evidence of a kept run.

use crate::run::artifacts::OUTCOME_FILE;
use crate::text::padded;
use course::{Run, SeedLog, root};
use explain::catalogue::Catalogue;
use explain::{Detail, Evidence, Finding, Kind, Language};
use std::path::{Path, PathBuf};
use textwrap::core::display_width;
use trace::file::{self, AnnotatedTrace};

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
    pub fn of(run: Run) -> KeptRun {
        let path = run.failed_at.as_ref().and(run.files.as_ref()).map(|kept| kept.join(file::NAME));
        let skimmed = path.as_ref().and_then(|path| skim::read(path, &run));
        let is_skimmed = skimmed.is_some();
        let trace = skimmed.or_else(|| read_events(&path?));
        let trace = trace.filter(|trace| !trace.events.is_empty());
        KeptRun { run, trace, is_skimmed, sources: root().to_owned() }
    }

    /// Returns the run in this folder, if the test's process reported one.
    pub fn in_folder(folder: &Path) -> Option<KeptRun> {
        Some(KeptRun::of(Run { files: Some(folder.to_owned()), ..run_in(folder)? }))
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

/// Whether a report lists the mistakes of these findings. A wrong step or a story needs the room.
pub fn lists_guesses(findings: &[Finding]) -> bool {
    findings.iter().all(|finding| ![Kind::Wrong, Kind::Story].contains(&finding.kind))
}

/// Returns the label of a finding, or `None` if the message of the failure already contains it.
pub fn label(finding: &Finding, language: Language) -> Option<&'static str> {
    match finding.kind {
        Kind::Wrong => Some(language.choose("wrong", "错误")),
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

/// Returns what was seen, then the mistakes that fit, as a report lists them.
pub fn with_mistakes(finding: &Finding, language: Language) -> String {
    let seen = seen(finding, language);
    let mistakes = finding.mistakes.iter().filter_map(|id| Catalogue::get().mistake(id));
    let mistakes: Vec<_> = mistakes.collect();
    let texts = mistakes.iter().map(|mistake| mistake.text(language));
    let (introduction, causes) = match (finding.kind, mistakes.as_slice()) {
        (_, []) => return seen,
        (Kind::Hunch, _) => (
            language.choose(". Check whether ", "。请检查是否"),
            texts.collect::<Vec<_>>().join(language.choose("; or ", "；或者")),
        ),
        (_, [only]) => {
            (language.choose(". Likely cause: ", "。很可能的原因："), only.with_section(language))
        }
        _ => {
            let each = texts.zip('a'..).map(|(text, letter)| format!("({letter}) {text}"));
            let all = each.collect::<Vec<_>>().join(language.choose("; ", "；"));
            (language.choose(". Possible causes: ", "。可能的原因："), all)
        }
    };
    format!("{seen}{introduction}{causes}")
}

/// Returns each label of a finding's details, with its rows. The places of a label's rows are in
/// one column, if that fits into `width`.
pub fn details(finding: &Finding, language: Language, width: usize) -> Vec<(String, Vec<String>)> {
    let rows = |details: &[Detail]| {
        let length = |detail: &Detail| display_width(&detail.text.text(language));
        let placed = details.iter().filter(|detail| detail.place.is_some());
        let column = placed.map(length).max().unwrap_or(0);
        details.iter().map(|detail| row(detail, language, column, width)).collect()
    };
    let groups = finding.details.chunk_by(|one, next| one.label == next.label);
    groups.map(|details| (details[0].label.text(language), rows(details))).collect()
}

fn row(detail: &Detail, language: Language, column: usize, width: usize) -> String {
    let text = detail.text.text(language);
    let Some(place) = &detail.place else { return text };
    let aligned = format!("{}  {place}", padded(&text, column));
    let row = if display_width(&aligned) <= width { aligned } else { format!("{text}  {place}") };
    row.trim_start().to_owned()
}

#[test]
fn the_causes_of_a_finding_are_translated() {
    let seen = explain::sentence!("lacks-entry", index = 7_u64);
    let finding = Finding::new(Kind::Clue, "slow", seen).with_mistakes(["majority-too-small"]);
    assert!(with_mistakes(&finding, Language::English).contains(". Likely cause: "));
    assert!(with_mistakes(&finding, Language::Chinese).contains("。很可能的原因："));
}
