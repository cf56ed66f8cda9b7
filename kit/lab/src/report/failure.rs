//! The report of a failure. A terminal shows only the end of a long output, so the details come
//! first: the files, the state of the servers and the last events. The report ends with its
//! [`conclusion`]: what is wrong, the wrong step or the clue, and what to type next.

use crate::findings::is_long;
use crate::picture;
use crate::report::color::Colors;
use crate::report::screen::Screen;
use crate::report::steps::add_steps;
use crate::run::artifacts::Artifacts;
use crate::run::reproduce::{command_to_reproduce, command_to_shrink, command_to_simulate};
use crate::select::SelectedTest;
use crate::text::{after, counted, is_backtrace_line, short, typed};
use conclusion::Conclusion;
use course::{CauseKind, MAKE, Run, RunRecord, RunVerdict, SeedSearch, seed_with_version};
use explain::Finding;
use explanation::Explanation;
use labos::files::canonical;
use std::path::Path;
use trace::file;

mod conclusion;
mod explanation;
mod for_grade;
mod lines;
mod scene;
mod story;
#[cfg(test)]
mod tests;
mod threads;

pub use lines::Lines;

/// The maximum number of lines that show the evidence for the message.
const MAX_DETAIL_LINES: usize = 14;

/// The maximum number of lines that describe the servers if there are no events.
const MAX_SERVER_LINES: usize = 8;

/// The maximum number of lines from a process that died without a report of its own.
const MAX_OUTPUT_LINES: usize = 24;

/// The maximum width of the heading. On a wider line, the seed at its end would be easy to miss.
const MAX_HEADING_WIDTH: usize = 100;

/// A run that did not pass, with the other tests that failed for the same reason.
#[derive(Debug, Clone, Copy)]
pub struct Failure<'f> {
    pub selected: &'f SelectedTest<'f>,
    pub run: &'f Run,
    /// The names of the other tests that failed for the same reason.
    pub also: &'f [&'f str],
}

impl Failure<'_> {
    /// Returns the report. Its conclusion fits on the screen. Only commands and long words exceed
    /// the width.
    pub fn report(&self, colors: Colors, screen: Screen) -> String {
        self.text(colors, screen, true)
    }

    /// Returns the report without the servers and the events, for a failure that another follows.
    pub fn brief_report(&self, colors: Colors, width: usize) -> String {
        self.text(colors, Screen::new(width, None), false)
    }

    fn text(&self, colors: Colors, screen: Screen, has_scene: bool) -> String {
        let (run, heading) = (self.run, self.heading(colors, screen.width));
        let mut details = Lines::new(screen.width);
        // The task says what is missing. Nothing else about the run would help.
        if run.open_task().is_some() {
            details.add("what", &run.in_full());
            self.add_other_tests(&mut details);
            self.add_hint(&mut details);
            return heading + &details.text();
        }
        if run.has_departed() {
            self.add_departure(&mut details);
            return heading + &details.text();
        }
        self.add_other_tests(&mut details);
        let explanation = Explanation::of(run, screen.width);
        self.add_origin(&explanation.findings, &mut details);
        if let Some(failed_at) = run.failed_at.as_ref().filter(|_| has_scene) {
            match explanation.scene.clone() {
                Some(scene) => details = details.followed_by(scene),
                None => details.add_preformatted(failed_at.servers.lines(), MAX_SERVER_LINES),
            }
            details.add("seen by", &failed_at.thread);
        }
        add_steps(run, &mut details);
        let mut conclusion = self.conclusion(&explanation, screen.width);
        self.add_commands(&mut conclusion.next);
        heading + &details.text() + &conclusion.fitted(screen)
    }

    fn hangs(&self) -> bool {
        self.run.failure_cause().kind == CauseKind::Hang || self.run.verdict == RunVerdict::Timeout
    }

    /// Returns the line `FAIL  rejoin_2b  Test (2B): ...`, with the seed or `real threads` at its
    /// end.
    fn heading(&self, colors: Colors, width: usize) -> String {
        let SelectedTest { part, test } = self.selected;
        let (word, title) = (self.run.word(), part.full_title(test));
        let line = format!("  {}  {title}", test.name);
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

    fn add_other_tests(&self, lines: &mut Lines) {
        if !self.also.is_empty() {
            lines.add("also in", &self.also.join(", "));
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
        if let Some(command) = command_to_shrink(self.selected, run) {
            lines.command("shrink", &command);
        }
    }

    fn conclusion(&self, explanation: &Explanation, width: usize) -> Conclusion {
        let run = self.run;
        let mut conclusion = Conclusion::new(width);
        conclusion.what = run.what.as_ref().map(|_| run.in_full());
        if let Some(failed_at) = &run.failed_at {
            conclusion.evidence.add_preformatted(failed_at.shown_by.lines(), MAX_DETAIL_LINES);
        } else {
            let report = run.report.lines().filter(|line| !is_backtrace_line(line));
            let is_new = |line: &&str| run.what.as_deref() != Some(line.trim());
            conclusion.evidence.add_preformatted(report.filter(is_new), MAX_OUTPUT_LINES);
        }
        if let Some(lateness) = run.lateness {
            conclusion.add_remark("late", &lateness.to_string());
        }
        conclusion.add_findings(&explanation.findings);
        if explanation.is_interrupted {
            conclusion.add_remark("note", "Ctrl-C has stopped the explanation; `again` gives it");
        }
        if let Some(call) = threads::open_calls(run) {
            conclusion.next.add("call", &call);
        }
        let progress = explanation.findings.iter().find(|it| it.kind.is_about_progress());
        conclusion.threads = threads::rows(run, progress);
        conclusion.hangs = self.hangs();
        // If the test has only waited, the line is that of its last question to a server.
        let has_only_waited = progress.is_some() && !run.is_over_budget();
        if !(conclusion.has_wrong_step() || has_only_waited) || run.failure_cause().is_panic() {
            self.add_last_line(&mut conclusion.next);
        }
        conclusion
    }

    /// Adds the last line of the student's code.
    fn add_last_line(&self, lines: &mut Lines) {
        let run = self.run;
        // The test's watcher only asks for the state, so its line is not where a rule was broken.
        let is_rule = run.failure_cause().kind == CauseKind::BrokenRule;
        let failed_at = run.failed_at.as_ref().filter(|it| !(is_rule && it.thread == "watcher"));
        if let Some(line) = failed_at.and_then(|it| it.your_line.as_ref()) {
            lines.add("code", &format!("your code was last at {line}"));
        }
    }

    /// Adds the commands to try next.
    fn add_commands(&self, lines: &mut Lines) {
        let run = self.run;
        if let Some(RunRecord::Missing { reason }) = &run.record {
            lines.add("record", &format!("none, because {reason}"));
        }
        lines.command("again", &command_to_reproduce(self.selected, run));
        run.seed_search.iter().for_each(|search| self.add_similar_seed(*search, lines));
        let has_story = run.failed_at.as_ref().is_some_and(|failed| failed.story.is_some());
        if let Some(kept) =
            run.files.as_ref().filter(|kept| has_story || kept.join(file::NAME).exists())
        {
            let latest = canonical(&Artifacts::latest_in(&kept.with_file_name(".."))).ok();
            match latest.is_some() && latest == canonical(kept).ok() {
                true => lines.command("log", &format!("{MAKE} log")),
                false => lines.command("log", &format!("{MAKE} log FILE={}", typed(kept))),
            }
        }
        if run.verdict.is_failure() {
            self.add_hint(lines);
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
        lines.add("what", &self.run.in_full());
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

    fn add_hint(&self, lines: &mut Lines) {
        lines.command("hint", &format!("{MAKE} hint TEST={}", self.selected.test.name));
    }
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
