//! The report of a failed run. Its diagnosis says the cause on one screen, and its details contain
//! every fact. The whole report begins with the details, because a terminal shows only the end of a
//! long output.

use crate::report::color::Colors;
use crate::report::diagnosis::{Diagnosis, Label, Section, command_line, draw_sections};
use crate::report::findings::KeptRun;
use crate::report::language::say;
use crate::report::screen::Screen;
use crate::report::{failed_step, steps};
use crate::run::artifacts::{Artifacts, add_to_report};
use crate::run::profile::is_appeal;
use crate::run::reproduce::{command_to_reproduce, is_replayed};
use crate::run::select::SelectedTest;
use crate::run::unit_tests::FailedStep;
use course::{MAKE, RaceSearch, Run, edition};
use explain::Kind;
use explanation::Explanation;
use labos::files::canonical;
use std::path::Path;

mod cause;
mod details;
mod explanation;
mod leads;
pub(crate) mod own_protocol;
pub(crate) mod path;
mod race;
mod scene;
#[cfg(test)]
mod tests;
mod threads;

pub(crate) use cause::{add_wrong_step, rest_of_message};

/// The maximum width of the heading. On a wider line, the seed at its end would be easy to miss.
const MAX_HEADING_WIDTH: usize = 100;

/// No sentence of a grade is wrapped, so that the grader finds each seed and path in one piece.
const SCREEN_OF_GRADE: Screen = Screen { width: 4000, height: 60, wraps_at: None };

/// A run that did not pass, with the other tests that failed for the same reason.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Failure<'f> {
    pub selected: &'f SelectedTest<'f>,
    pub run: &'f Run,
    /// The names of the other tests that failed for the same reason.
    pub also: &'f [&'f str],
    /// The earliest step whose unit test fails too.
    pub step: Option<&'f FailedStep>,
}

pub(crate) struct Report {
    pub diagnosis: Diagnosis,
    pub details: Vec<Section>,
}

impl<'f> Failure<'f> {
    pub(crate) fn new(selected: &'f SelectedTest<'f>, run: &'f Run) -> Failure<'f> {
        Failure { selected, run, also: &[], step: None }
    }

    /// Explains the failure, and adds the whole report to the run's files. `width` is that of the
    /// screen, on which no command may wrap.
    pub(crate) fn report(&self, width: usize) -> Report {
        let explanation = Explanation::of(self.run);
        let mut diagnosis = cause::diagnose(&explanation, self.step);
        self.add_context(&mut diagnosis);
        let details = details::of(self, &explanation, &diagnosis);
        // Without the file, a later picture diagnoses the run again.
        let _ = self.run.files.as_ref().map(|kept| diagnosis.keep_in(kept));
        // In the staff's clone, the commands would run the reference instead of the student's code.
        if !is_appeal() {
            self.add_commands(&mut diagnosis, width);
        }
        if let Some(kept) = &self.run.files {
            let file = Screen::new(MAX_HEADING_WIDTH, None);
            let text = draw_sections(&details, file.width)
                + &self.heading(Colors::plain(), file.width)
                + &diagnosis.draw(Colors::plain(), file);
            // The screen does not depend on the file.
            let _ = add_to_report(kept, &text);
        }
        Report { diagnosis, details }
    }

    /// Returns the heading, and as much of the diagnosis as fits below it.
    pub(crate) fn screen(&self, diagnosis: &Diagnosis, colors: Colors, screen: Screen) -> String {
        let heading = self.heading(colors, screen.width);
        let rest = screen.above(&heading);
        heading + &diagnosis.draw(colors, rest)
    }

    /// Returns the diagnosis for a grade. It lacks the seed, the files and the commands, which
    /// belong to the grader's machine, and the events, which list a test's steps.
    pub(crate) fn report_for_grade(&self) -> String {
        let mut explanation =
            Explanation { scene: None, is_for_grade: true, ..Explanation::of(self.run) };
        // These rows would retell the steps of a scenario, which are as secret as its seed.
        if self.selected.part.is_hunt() || self.selected.test.scenario.is_some() {
            let findings = explanation.findings.iter_mut();
            for finding in findings.filter(|finding| finding.kind != Kind::Wrong) {
                finding.details.clear();
            }
        }
        let mut diagnosis = cause::diagnose(&explanation, None);
        // A student cannot ask for the hint that names this page.
        if diagnosis.has_suspect() {
            own_protocol::add_to(&mut diagnosis, &self.run.failure_cause());
        }
        diagnosis.draw(Colors::plain(), SCREEN_OF_GRADE)
    }

    /// Returns the line `FAIL  rejoin_2b  Test (2B): ...`, with the seed or `real threads` at its
    /// end. It leaves out the title if that would take their room.
    pub(crate) fn heading(&self, colors: Colors, width: usize) -> String {
        let SelectedTest { part, test } = self.selected;
        let which = match &self.run.simulated {
            // The seed alone does not repeat such a run.
            Some(_) if self.run.needs_choices => String::from("  shrunk, simulated"),
            Some(_) => format!("  seed {}, simulated", self.run.seed),
            None => String::from("  real threads"),
        };
        let room = width.min(MAX_HEADING_WIDTH).saturating_sub(self.run.word().len() + which.len());
        let mut line = format!("  {}  {}", test.name, part.full_title(test));
        if line.chars().count() > room {
            line = format!("  {}", test.name);
        }
        format!("{}{line:room$}{which}\n", colors.word(self.run))
    }

    fn add_context(&self, diagnosis: &mut Diagnosis) {
        const MAX_NAMED: usize = 2;
        // Only the author of a scenario knows its steps. A hunt lists them above its diagnosis.
        if let Some(step) = steps::last_step(self.run)
            && self.selected.test.scenario.is_some()
        {
            diagnosis.remark(Label::Note, say!("it failed during {step}", "失败发生在 {step}"));
        }
        let SelectedTest { part, test } = self.selected;
        // The heading often has no room for the title, and no page of the course explains it.
        if part.is_beyond() && !part.is_hunt() {
            let title = &test.title;
            diagnosis.remark(Label::Note, say!("the test: {title}", "这个测试：{title}"));
        }
        let text = match self.also {
            [] => return,
            few if few.len() <= MAX_NAMED => {
                let tests = few.join(", ");
                say!("the same failure in {tests}", "同样的失败还出现在 {tests}")
            }
            many => {
                let count = many.len();
                say!(
                    "{count} other tests fail in the same way",
                    "另有 {count} 个测试以同样的方式失败"
                )
            }
        };
        diagnosis.remark(Label::Note, text);
    }

    fn add_commands(&self, diagnosis: &mut Diagnosis, width: usize) {
        let run = self.run;
        let name = &self.selected.test.name;
        if run.has_departed() {
            diagnosis.next = Some(format!("{MAKE} sim TEST={name}{}", edition().setting()));
            return;
        }
        // Without arguments, a command takes the latest run.
        let is_default = run.files.as_deref().is_some_and(is_latest);
        let bare = |target: &str| format!("{MAKE} {target}{}", edition().setting());
        let fitting = |command: String, target: &str| {
            let is_too_long = command_line("", &command).trim_end().chars().count() > width;
            if is_too_long && is_default { bare(target) } else { command }
        };
        if run.open_task().is_none() {
            let command = command_to_reproduce(self.selected, run);
            let is_replay = is_replayed(self.selected, run);
            diagnosis.again = Some(if is_replay { fitting(command, "replay") } else { command });
        }
        // A bug that shows in the very first seed is seldom a race.
        let is_common = run.seed_search.is_some_and(|search| search.found == Some(0));
        let may_be_race =
            run.race == Some(RaceSearch::Unfinished) && !diagnosis.has_suspect() && !is_common;
        diagnosis.next = match self.step.filter(|_| !diagnosis.has_cause()) {
            Some(step) => Some(failed_step::command(step.number, &step.failure)),
            None if may_be_race && is_default && !run.needs_choices => Some(bare("shrink")),
            None if run.verdict.is_failure() => {
                Some(fitting(bare(&format!("hint TEST={name}")), "hint"))
            }
            None => None,
        };
    }
}

/// Returns the moments of a kept run whose paths its diagnosis may show.
pub(crate) fn leads_of(run: &Run) -> Vec<trace::paths::Lead> {
    let kept = KeptRun::of(run.clone());
    leads::of(&kept, &explain::explain(&kept.evidence()))
}

/// Diagnoses a run whose code is not at hand, so that no line of it can be named.
pub(crate) fn diagnose_without_code(run: &Run) -> Diagnosis {
    let mut run = run.clone();
    if let Some(failed_at) = &mut run.failed_at {
        failed_at.waiting.rows.clear();
    }
    let diagnosis = cause::diagnose(&Explanation::without_code(run), None);
    Diagnosis { quotes: Vec::new(), ..diagnosis }
}

/// Whether commands show the run in this folder by default.
fn is_latest(kept: &Path) -> bool {
    let latest = canonical(&Artifacts::latest_in(&kept.with_file_name(".."))).ok();
    latest.is_some() && latest == canonical(kept).ok()
}
