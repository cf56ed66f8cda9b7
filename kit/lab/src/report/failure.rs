//! The report of a failure, in two forms. The screen has what happened, what was expected, the
//! deciding evidence, where to look, and the next command. The whole report has everything. It
//! begins with the details, because a terminal shows only the end of a long output.

use crate::findings::is_long;
use crate::picture;
use crate::report::color::Colors;
use crate::report::screen::Screen;
use crate::report::{failed_step, steps};
use crate::run::artifacts::{Artifacts, REPORT_FILE, add_to_report};
use crate::run::profile::is_appeal;
use crate::run::reproduce::{
    command_to_reproduce, command_to_shrink, command_to_simulate, is_replayed,
};
use crate::run::unit_tests::FailedStep;
use crate::select::SelectedTest;
use crate::text::{after, counted, short, typed};
use conclusion::{Conclusion, Need};
use course::{
    LabKind, MAKE, Part, RaceSearch, Run, RunRecord, SeedSearch, Statement, seed_with_version,
};
use evidence::Evidence;
use explain::Finding;
use explanation::Explanation;
use labos::files::canonical;
use lines::{Form, LABEL_WIDTH};
use std::path::{Path, PathBuf};
use trace::file;

mod conclusion;
mod evidence;
mod explanation;
mod for_grade;
mod lines;
pub mod own_protocol;
mod race;
mod scene;
#[cfg(test)]
mod tests;
mod threads;

pub use lines::Lines;

/// The maximum number of lines of `what` on a screen.
const MAX_WHAT_LINES: usize = 5;

/// The maximum width of the heading. On a wider line, the seed at its end would be easy to miss.
const MAX_HEADING_WIDTH: usize = 100;

/// A run that did not pass, with the other tests that failed for the same reason.
#[derive(Debug, Clone, Copy)]
pub struct Failure<'f> {
    pub selected: &'f SelectedTest<'f>,
    pub run: &'f Run,
    /// The names of the other tests that failed for the same reason.
    pub also: &'f [&'f str],
    /// The earliest step whose unit test fails too.
    pub step: Option<&'f FailedStep>,
}

/// The harness describes a server by its term and its log, which such a service lacks.
fn is_service_without_raft(part: &Part) -> bool {
    LabKind::of(part.in_course()) == Some(LabKind::Service)
        && !part.student_crates().contains(&"raft")
}

impl Failure<'_> {
    /// Returns as much of the report as fits on the screen, and adds the whole to the run's files.
    /// Only commands and long words exceed the width.
    pub fn screen(&self, colors: Colors, screen: Screen) -> String {
        let heading = self.heading(colors, screen.width, true);
        if let Some(text) = self.without_evidence(screen.width) {
            return heading + &text;
        }
        let explanation = Explanation::of(self.run, screen.width);
        let file = self.save(&self.whole_text(&explanation, screen.width), screen.width);
        let form = Form { width: screen.width, is_screen: true };
        let mut conclusion = self.conclusion(&explanation, form);
        conclusion.add(Need::IfRoom, &self.other_tests(form));
        self.add_commands(&mut conclusion, form);
        conclusion.add(Need::Always, &self.more(file.as_deref(), screen.width));
        let rows = conclusion.fitted(screen.above(&heading));
        heading + &rows
    }

    /// Returns the whole report, and adds it to the run's files.
    pub fn whole(&self, colors: Colors, width: usize) -> String {
        let text = self.without_evidence(width).unwrap_or_else(|| {
            let text = self.whole_text(&Explanation::of(self.run, width), width);
            self.save(&text, width);
            text
        });
        self.heading(colors, width, false) + &text
    }

    /// Says where the whole report is.
    fn more(&self, file: Option<&Path>, width: usize) -> Lines {
        let text = match (file.map(typed), is_replayed(self.selected, self.run)) {
            (Some(file), true) => {
                // Commands find the latest run, so its path need not take a second row.
                let with = |file: &str| format!("the replay and {file} have everything");
                let fits = LABEL_WIDTH + with(&file).chars().count() <= width;
                let is_default = self.run.files.as_deref().is_some_and(is_latest);
                with(if fits || !is_default { &file } else { REPORT_FILE })
            }
            (Some(file), false) => format!("{file} has everything"),
            (None, true) => String::from("the replay has everything"),
            (None, false) => String::from("the files of this run were not kept"),
        };
        Form { width, is_screen: false }.labelled("more", &text)
    }

    /// Returns all lines below the heading, if nothing else about the run would help.
    fn without_evidence(&self, width: usize) -> Option<String> {
        let form = Form { width, is_screen: false };
        let mut lines = form.labelled("what", &Statement::of(self.run)?.observed);
        if self.run.open_task().is_some() {
            return Some(lines.text() + &self.other_tests(form).text() + &self.hint(form).text());
        }
        self.run.has_departed().then(|| {
            self.add_departure(&mut lines);
            lines.text()
        })
    }

    fn whole_text(&self, explanation: &Explanation, width: usize) -> String {
        let form = Form { width, is_screen: false };
        let mut origin = self.other_tests(form);
        self.add_origin(&explanation.findings, &mut origin);
        let mut text = origin.text();
        if let Some(failed_at) = &self.run.failed_at {
            text += &match &explanation.scene {
                Some(scene) => scene.lines.text(),
                None if is_service_without_raft(self.selected.part) => String::new(),
                None => form.preformatted(failed_at.servers.lines()).text(),
            };
            text += &form.labelled("seen by", &failed_at.thread).text();
        }
        let mut conclusion = self.conclusion(explanation, form);
        self.add_commands(&mut conclusion, form);
        text + &steps::listed(self.run, width) + &conclusion.whole()
    }

    /// Returns the file that has the whole report from now on, by its shortest name.
    fn save(&self, text: &str, width: usize) -> Option<PathBuf> {
        let kept = self.run.files.as_ref()?;
        add_to_report(kept, &(self.heading(Colors::plain(), width, false) + text)).ok()?;
        let latest = Artifacts::latest_in(kept.ancestors().nth(2)?).join(REPORT_FILE);
        let is_linked = is_latest(kept) && latest.is_file();
        Some(if is_linked { latest } else { kept.join(REPORT_FILE) })
    }

    /// Returns the line `FAIL  rejoin_2b  Test (2B): ...`, with the seed or `real threads` at its
    /// end. On a screen, it takes one row.
    fn heading(&self, colors: Colors, width: usize, is_screen: bool) -> String {
        let SelectedTest { part, test } = self.selected;
        let word = self.run.word();
        let mut line = format!("  {}  {}", test.name, part.full_title(test));
        if is_screen && word.len() + line.chars().count() > width {
            line = format!("  {}", test.name);
        }
        let which = match &self.run.simulated {
            Some(_) => format!("seed {}, simulated", self.run.seed),
            None => String::from("real threads"),
        };
        let used = word.len() + line.chars().count() + which.len();
        // If there is no room for the seed here, it is only at the end of the report.
        let which = match width.min(MAX_HEADING_WIDTH).checked_sub(used) {
            Some(space @ 2..) => format!("{:space$}{which}", ""),
            _ => String::new(),
        };
        format!("{}{line}{which}\n", colors.word(self.run))
    }

    fn other_tests(&self, form: Form) -> Lines {
        const MAX_NAMED: usize = 3;
        match self.also {
            [] => Lines::new(form.width),
            all if form.is_screen && all.len() > MAX_NAMED => {
                form.labelled("also in", &counted(all.len(), "other test"))
            }
            all => form.labelled("also in", &all.join(", ")),
        }
    }

    /// Adds the seed, the files, and the command that looks for a smaller run.
    fn add_origin(&self, findings: &[Finding], lines: &mut Lines) {
        let run = self.run;
        let after = run.simulated.as_ref().and_then(after);
        let after = after.map_or(String::new(), |after| format!(", after {after}"));
        lines.add("seed", &format!("{}{after}", seed_with_version(run.seed)));
        match &run.files {
            Some(kept) => {
                add_picture(kept, self, findings, lines);
                add_files(kept, run.printed_lines, lines);
            }
            None => lines.add("files", "not kept"),
        }
        if let Some(command) = command_to_shrink(self.selected, run).filter(|_| !is_appeal()) {
            lines.command("shrink", &command);
        }
    }

    /// Returns the rows from `what` up to the commands.
    fn conclusion(&self, explanation: &Explanation, form: Form) -> Conclusion {
        let mut conclusion = Conclusion::default();
        if let Some(Statement { observed, expected, earlier }) = Statement::of(self.run) {
            // The message of a panic is the student's own text.
            let is_screen = form.is_screen && !self.run.failure_cause().is_panic();
            let mut what = Form { is_screen, ..form }.labelled("what", &observed);
            what.truncate(if form.is_screen { MAX_WHAT_LINES } else { usize::MAX });
            conclusion.add(Need::Always, &what);
            if let Some(expected) = expected {
                conclusion.add(Need::Deciding, &form.labelled("expected", &expected));
            }
            if let Some(earlier) = earlier {
                conclusion.add(Need::Deciding, &form.labelled("earlier", &earlier));
            }
        }
        // Only the author of a scenario knows its steps. A hunt lists them above its report.
        if let Some(step) = steps::last_step(self.run)
            && form.is_screen
            && self.selected.test.scenario.is_some()
        {
            conclusion.add(Need::Helpful, &form.labelled("during", &step));
        }
        // A failed unit test leads to the bug more often than guessed lines do, so it comes first.
        if let Some(step) = self.step {
            conclusion.add(Need::Deciding, &failed_step::in_report(step, form.width));
        }
        Evidence { run: self.run, explanation, form }.add_to(&mut conclusion);
        conclusion
    }

    /// Adds the page to read, and the commands to try next.
    fn add_commands(&self, conclusion: &mut Conclusion, form: Form) {
        // A small screen needs the deciding evidence even more than this row.
        let page = own_protocol::row(&self.run.failure_cause(), form);
        conclusion.add_section(page.map(|row| (Need::Deciding, usize::MAX, row)));
        // In the staff's clone, they would run the reference instead of the student's code.
        if is_appeal() {
            return;
        }
        let run = self.run;
        if let Some(RunRecord::Missing { reason }) = &run.record {
            let record = form.labelled("record", &format!("none, because {reason}"));
            conclusion.add(Need::Helpful, &record);
        }
        conclusion
            .add(Need::Always, &form.command("again", &command_to_reproduce(self.selected, run)));
        if let Some(search) = run.seed_search {
            let mut similar = Lines::new(form.width);
            self.add_similar_seed(search, &mut similar);
            conclusion.add(Need::Helpful, &similar);
        }
        if run.race == Some(RaceSearch::Unfinished) && run.files.as_deref().is_some_and(is_latest) {
            let command = format!("{MAKE} shrink{}", course::edition().setting());
            let offer = format!("`{command}` checks whether this failure needs a paused thread");
            conclusion.add(Need::Helpful, &form.labelled("pauses", &offer));
        }
        let has_story = run.failed_at.as_ref().is_some_and(|failed| failed.story.is_some());
        if let Some(kept) =
            run.files.as_ref().filter(|it| has_story || it.join(file::NAME).exists())
        {
            let file = (!is_latest(kept)).then(|| format!(" FILE={}", typed(kept)));
            let command = format!("{MAKE} log{}", file.unwrap_or_default());
            conclusion.add(Need::Never, &form.command("log", &command));
        }
        if run.verdict.is_failure() {
            conclusion.add(Need::Deciding, &self.hint(form));
        }
    }

    fn add_similar_seed(&self, search: SeedSearch, lines: &mut Lines) {
        let Some(seed) = search.found else {
            let tried = counted(search.tried, "simulated seed");
            return lines.add("similar", &format!("no such failure in {tried}"));
        };
        lines.add(
            "similar",
            &format!("seed {seed} fails like this in simulation, and can be shrunk:"),
        );
        lines.command("", &command_to_simulate(self.selected, seed));
    }

    fn add_departure(&self, lines: &mut Lines) {
        lines.add(
            "why",
            "the code differs from the recorded code by more than log lines, or it depends on \
             something that a record lacks (docs/debugging-by-seed.md)",
        );
        lines.add("next", "this is neither a pass nor a failure; only new runs can test a fix:");
        let name = &self.selected.test.name;
        lines.command("", &format!("{MAKE} sim TEST={name}"));
        lines.command("", &format!("{MAKE} test TEST={name} RUNS=20"));
    }

    fn hint(&self, form: Form) -> Lines {
        form.command("hint", &format!("{MAKE} hint TEST={}", self.selected.test.name))
    }
}

/// Whether commands show the run in this folder by default.
fn is_latest(kept: &Path) -> bool {
    let latest = canonical(&Artifacts::latest_in(&kept.with_file_name(".."))).ok();
    latest.is_some() && latest == canonical(kept).ok()
}

fn add_picture(kept: &Path, failure: &Failure, findings: &[Finding], lines: &mut Lines) {
    let files = short(kept);
    // Most kept failures are never reported, so the picture is drawn only here. A run without
    // events has no picture, and `lab picture` says why.
    if is_long(&kept.join(file::NAME)) {
        lines.command("picture", &format!("{MAKE} picture FILE={}", typed(&files)));
    } else if let Ok(page) = picture::draw(kept, failure.selected.test, failure.run, findings) {
        lines.command("picture", &short(&page).display().to_string());
    }
}

/// Names the files of a run.
fn add_files(kept: &Path, printed_lines: u64, lines: &mut Lines) {
    let files = format!("{}/", short(kept).display());
    lines.add(
        "files",
        &match printed_lines {
            0 => files,
            count => format!("{files} (output.txt has {})", counted(count, "printed line")),
        },
    );
}
