//! What a replay says after its log: how it compares with the earlier run, and the whole report.

use crate::report::color::Colors;
use crate::report::diagnose::Inquiry;
use crate::report::diagnosis::{Section, draw_sections};
use crate::report::failure::{Failure, Report};
use crate::report::terminal;
use crate::report::text::{after, short};
use crate::run::artifacts::LOG_FILE;
use crate::run::profile::Profile;
use course::{MAKE, Run, RunVerdict};
use std::env::consts::ARCH;

/// Returns the details of a failure with these notes, and then its diagnosis.
pub(crate) fn whole_report(inquiry: &Inquiry, run: &mut Run, notes: Vec<Section>) -> String {
    // The build for a debugger is too slow for a search.
    let step = match inquiry.built.profile {
        Profile::Debugger => None,
        _ => inquiry.examine(run).0,
    };
    let failure = Failure { step: step.as_ref(), ..Failure::new(inquiry.selected, run) };
    let screen = terminal::screen_of_failure();
    let Report { mut diagnosis, mut details } = failure.report(screen.width);
    // The user has just typed that command.
    diagnosis.again = None;
    details.extend(notes);
    let details = draw_sections(&details, terminal::width());
    format!("{details}\n{}", failure.screen(&diagnosis, Colors::for_stdout(), screen))
}

/// Says how the kit and the processor that wrote a record differ from these. Either may be the
/// reason why a replay goes another way.
pub(crate) fn origin_lines(kit: &str, processor: Option<&str>) -> Vec<Section> {
    let mut notes = Vec::new();
    let ours = course::version();
    if kit != ours {
        notes.push(Section::new(format!("the record is of {kit}, and this kit is {ours}")));
    }
    if let Some(other) = processor.filter(|it| *it != ARCH) {
        notes.push(Section::new(format!(
            "the record is of {other}, and this is {ARCH}, where a large HashMap or HashSet has \
             another order; a BTreeMap has not"
        )));
    }
    notes
}

/// Says how a run failed before, if it did, now that it passes.
pub(crate) fn earlier_failure_note(test: &str, before: &Run) -> Option<Section> {
    let failure = before.in_brief();
    let text = format!("this run passes now, but failed before ({failure}); to try other seeds:");
    let note = Section::new(text).with_text_to_copy(format!("{MAKE} sim TEST={test}"));
    before.is_reported().then_some(note)
}

pub(crate) fn dropped_choices_note() -> Section {
    Section::new(
        "your code passes with the order of threads that was recorded earlier for this seed, but \
         fails with the order that the seed produces now",
    )
}

/// Says when the run ended, whether it behaved like the previous run, and where the log is.
pub(crate) fn final_summary(run: &Run, earlier: Option<u64>) -> Vec<Section> {
    let mut notes = Vec::new();
    if let (Some(after), RunVerdict::Pass) = (run.simulated.as_ref().and_then(after), run.verdict) {
        notes.push(Section::new(format!("it passed after {after}")));
    }
    if let Some(hash) = run.hash() {
        let same = match earlier {
            None => String::new(),
            Some(earlier) if earlier == hash => {
                String::from(", as before: both runs behaved identically")
            }
            Some(earlier) => format!(
                ", but {earlier:016x} before: the code, the settings or the earlier seeds have \
                 changed; if not, CHECK=determinism shows where two runs differ"
            ),
        };
        notes.push(Section::new(format!("hash {hash:016x}{same}")));
    }
    if let Some(followed) = run.simulated.as_ref().and_then(|it| it.followed.as_ref()) {
        notes.push(Section::new(format!("the record: {followed}")));
    }
    notes.extend(log_note(run));
    notes
}

/// Names the log of a run that has passed. The report of a failure names all its files.
pub(crate) fn log_note(run: &Run) -> Option<Section> {
    let folder = run.files.as_ref().filter(|_| run.verdict == RunVerdict::Pass)?;
    Some(Section::new(format!("the log is in {}", short(&folder.join(LOG_FILE)).display())))
}
