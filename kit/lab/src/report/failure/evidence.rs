//! The middle of a report: its findings and other evidence, and how much a screen needs each row.

use super::conclusion::{Conclusion, Need};
use super::explanation::Explanation;
use super::lines::{Form, LABEL_WIDTH};
use super::{race, threads};
use crate::findings::{self, is_look_at};
use crate::language::language_of_user;
use crate::text::is_backtrace_line;
use course::legacy::introduces_reply;
use course::{CauseId, CauseKind, NoteId, RaceSearch, Run, RunVerdict};
use explain::{Detail, Finding, Kind};

/// A screen needs this many of the first rows of a story, and has use for this many.
const DECIDING_STORY_ROWS: usize = 4;
const MAX_STORY_ROWS: usize = 10;

/// A screen needs this many of the first rows of any other list, and has use for this many.
const DECIDING_ROWS: usize = 2;
const MAX_ROWS: usize = 6;

/// The rows of evidence of one failed run.
pub struct Evidence<'e> {
    pub run: &'e Run,
    pub explanation: &'e Explanation,
    pub form: Form,
}

impl Evidence<'_> {
    pub fn add_to(&self, conclusion: &mut Conclusion) {
        let wrong = self.first(|kind| kind == Kind::Wrong);
        let findings = &self.explanation.findings;
        // The details of a panic continue its message.
        let is_panic = self.run.failure_cause().is_panic();
        if is_panic {
            self.add_details(conclusion);
        }
        if let Some(RaceSearch::Found(race)) = &self.run.race {
            race::add(race, self.run, self.form, conclusion);
        }
        let others = findings.iter().filter(|it| !matches!(it.kind, Kind::Note | Kind::Story));
        for finding in others.chain(self.first(|kind| kind == Kind::Story)) {
            self.add_finding(finding, conclusion);
        }
        if !is_panic {
            self.add_details(conclusion);
        }
        self.add_events(conclusion);
        self.add_threads(conclusion);
        self.add_notes(conclusion);
        // The lines of a race are observed, so its screen needs no guesses.
        if let Some(wrong) = wrong.filter(|_| !self.has_race() || !self.form.is_screen) {
            let guesses: Vec<&Detail> = wrong.details.iter().filter(|it| is_look_at(it)).collect();
            let need =
                |rank| [Need::Deciding, Need::Helpful, Need::IfRoom][usize::min(rank / 2, 2)];
            let rows = self.rows(&guesses).into_iter().zip(0..);
            conclusion.add_section(rows.map(|(text, rank)| (need(rank), rank, text)));
        }
        self.add_last_line(conclusion);
    }

    fn first(&self, is_wanted: fn(Kind) -> bool) -> Option<&Finding> {
        self.explanation.findings.iter().find(|finding| is_wanted(finding.kind))
    }

    fn has(&self, is_wanted: fn(Kind) -> bool) -> bool {
        self.first(is_wanted).is_some()
    }

    fn has_wrong_step(&self) -> bool {
        self.has(|kind| kind == Kind::Wrong)
    }

    fn has_race(&self) -> bool {
        matches!(self.run.race, Some(RaceSearch::Found(_)))
    }

    fn has_story(&self) -> bool {
        self.has(|kind| kind == Kind::Story)
    }

    /// Returns the servers to whose threads a clue limits a screen. Empty if there is no limit.
    fn suspects(&self) -> &[String] {
        let clue = self.first(|kind| matches!(kind, Kind::Clue | Kind::Hunch));
        let is_limited = self.form.is_screen && !self.are_threads_blocked();
        clue.filter(|_| is_limited).map_or(&[], |clue| &clue.servers)
    }

    fn are_threads_blocked(&self) -> bool {
        explain::are_threads_blocked(&self.run.failure_cause())
    }

    fn hangs(&self) -> bool {
        self.run.failure_cause().kind == CauseKind::Hang || self.run.verdict == RunVerdict::Timeout
    }

    fn add_finding(&self, finding: &Finding, conclusion: &mut Conclusion) {
        let language = language_of_user();
        let Some(label) = findings::label(finding, language) else { return };
        let is_first =
            |is_wanted| self.first(is_wanted).is_some_and(|it| std::ptr::eq(it, finding));
        let need = match finding.kind {
            // A clue infers from messages what the view has shown, so it could only repeat a wrong
            // step, or contradict it.
            Kind::Clue | Kind::Hunch if self.has_wrong_step() => return,
            Kind::Wrong if is_first(|kind| kind == Kind::Wrong) => Need::Deciding,
            _ if self.has_wrong_step() => Need::IfRoom,
            Kind::Clue | Kind::Hunch if !is_first(|it| matches!(it, Kind::Clue | Kind::Hunch)) => {
                Need::IfRoom
            }
            _ => Need::Deciding,
        };
        let heading = self.form.labelled(label, &findings::seen(finding, language)).text();
        let mut details: Vec<&Detail> = finding.details.iter().collect();
        if is_first(|kind| kind == Kind::Wrong) {
            details.retain(|detail| !is_look_at(detail));
        }
        let rows = details.iter().zip(self.rows(&details)).enumerate();
        let rows = rows.map(|(position, (detail, text))| {
            let (rank, own) = match finding.kind {
                Kind::Story => (detail.rank, need_of_story_row(detail.rank)),
                _ if is_status(detail) => (position, Need::IfRoom),
                _ if self.has_wrong_step() && finding.kind != Kind::Wrong && position > 0 => {
                    (position, Need::Never)
                }
                _ => (position, need_of_row(position)),
            };
            (own.max(need), rank + 1, text)
        });
        conclusion.add_section([(need, 0, heading)].into_iter().chain(rows));
    }

    /// Returns the text of each detail.
    fn rows(&self, details: &[&Detail]) -> Vec<String> {
        let room = self.form.width.saturating_sub(LABEL_WIDTH);
        let rows = details.iter().zip(findings::details(details, language_of_user(), room));
        let text = |(detail, (label, text)): (&&Detail, (String, String))| {
            // The student's code and status stay as they are.
            let is_screen = self.form.is_screen && !is_look_at(detail) && !is_status(detail);
            Form { is_screen, ..self.form }.row(&label, &text).text()
        };
        rows.map(text).collect()
    }

    /// Adds what the test has written below its message, or else the last output of its process.
    fn add_details(&self, conclusion: &mut Conclusion) {
        let run = self.run;
        let is_new = |line: &&str| run.what.as_deref() != Some(line.trim());
        let lines: Vec<&str> = match &run.failed_at {
            Some(failed_at) => failed_at.shown_by.lines().collect(),
            None => run.report.lines().filter(|it| !is_backtrace_line(it)).filter(is_new).collect(),
        };
        let is_of_rule = run.failure_cause().kind == CauseKind::BrokenRule;
        // A rule introduces each message, which is indented on the next line.
        let is_one = |one: &&str, next: &&str| {
            is_of_rule && !one.starts_with(' ') && next.starts_with(' ') && !self.has_story()
        };
        // The output of a process and the message of a panic are the student's own text.
        let is_own = run.failed_at.is_none() || run.failure_cause().is_panic();
        let form = Form { is_screen: self.form.is_screen && !is_own, ..self.form };
        let rows: Vec<&[&str]> = lines.chunk_by(is_one).collect();
        let row = |(position, lines): (usize, &&[&str])| {
            let from_end = rows.len() - 1 - position;
            // A story has the operations of the evidence, too.
            let (need, rank) = match (self.has_story(), self.has_wrong_step()) {
                _ if run.failure_cause().is_panic() => (need_of_row(position), position),
                // These lines are the threads of the cycle.
                _ if run.failure_cause().is(CauseId::Deadlock) => (need_of_row(position), position),
                (true, _) => (Need::Never, 0),
                // A wrong step repeats its request, but a wrong `reply_fact` may have faked it.
                (_, true) if from_end == 0 && introduces_reply(lines[0]) => (Need::IfRoom, 0),
                (_, true) => (Need::Never, 0),
                _ if is_of_rule => (Need::Helpful, from_end),
                _ => (Need::Helpful, position),
            };
            (need, rank, form.preformatted(lines.iter().copied()).text())
        };
        conclusion.add_section(rows.iter().enumerate().map(row));
    }

    /// Adds the events that have led to the failure, if no finding describes them. The whole report
    /// has them among its last events.
    fn add_events(&self, conclusion: &mut Conclusion) {
        let is_explained = self.has(|kind| kind < Kind::Clue || kind == Kind::Story)
            || self.has(|kind| kind == Kind::Clue) && self.run.failure_cause().is_panic();
        let Some(scene) = self.explanation.scene.as_ref().filter(|_| self.form.is_screen) else {
            return;
        };
        // Raft's events are no part of a service's wrong answer.
        if CauseId::from_id(&self.run.failure_cause().id).is_some_and(CauseId::is_of_service) {
            return;
        }
        if let Some(away) = &scene.away
            && !self.has_wrong_step()
            && !self.has_story()
            && !self.hangs()
        {
            conclusion.add(Need::IfRoom, &self.form.labelled("away", away));
        }
        if is_explained || self.has_race() || self.hangs() || scene.deciding.is_empty() {
            return;
        }
        let heading = self.form.labelled("events", "that led to the failure:").text();
        let rows = scene.deciding.iter().map(|(rank, at, text)| {
            let text = self.form.row(&format!("{:7.3}", at.as_secs_f64()), text).text();
            (need_of_row(*rank), rank + 1, text)
        });
        conclusion.add_section([(Need::Deciding, 0, heading)].into_iter().chain(rows));
    }

    fn add_threads(&self, conclusion: &mut Conclusion) {
        let rows = threads::rows(self.run, self.first(Kind::is_about_progress), self.suspects());
        if rows.is_empty() {
            return;
        }
        let (heading, need) = match self.hangs() {
            true => ("what each thread is waiting for:", Need::Deciding),
            // Beside a wrong step, threads that may be waiting normally are no news.
            false if self.has_wrong_step() => (threads::MAY_BE_NORMAL, Need::Never),
            false if self.are_threads_blocked() => (threads::MAY_BE_NORMAL, Need::Deciding),
            false if self.has_story() => (threads::MAY_BE_NORMAL, Need::IfRoom),
            false => (threads::MAY_BE_NORMAL, Need::Helpful),
        };
        let rows = rows.iter().enumerate().map(|(position, row)| {
            // The heading is of no use without the first row.
            let heading = (position == 0).then(|| self.form.labelled("threads", heading).text());
            let text = self.form.preformatted(row.iter().map(String::as_str)).text();
            let is_wanted = self.hangs() || position < DECIDING_ROWS;
            let own = if is_wanted { need_of_row(position) } else { Need::Never };
            (own.max(need), position, heading.unwrap_or_default() + &text)
        });
        conclusion.add_section(rows);
    }

    fn add_notes(&self, conclusion: &mut Conclusion) {
        let language = language_of_user();
        if let Some(lateness) = self.run.lateness {
            conclusion.add(Need::Deciding, &self.form.labelled("late", &lateness.to_string()));
        }
        if self.explanation.is_interrupted {
            let note = "Ctrl-C has stopped the explanation; `again` gives it";
            conclusion.add(Need::Deciding, &self.form.labelled("note", note));
        }
        let cause = self.run.failure_cause();
        let is_slow = cause.is(CauseId::TimeLimit) || cause.is(CauseId::OperationSpeed);
        let is_of_service = CauseId::from_id(&cause.id).is_some_and(CauseId::is_of_service);
        let notes = self.explanation.findings.iter().filter(|it| it.kind == Kind::Note);
        for note in notes {
            let text = findings::seen(note, language);
            let own = self.run.notes.iter().find(|own| own.to_string() == text).map(|own| own.id);
            let need = match note.id {
                // The summary has that warning.
                _ if own == Some(NoteId::MissingFacts) => Need::Never,
                // Such a note is about costs, which do not explain a wrong story.
                _ if own == Some(NoteId::Other) && self.has_story() && !is_slow => Need::Never,
                // The costs of Raft's saves do not explain why a service is wrong or stuck.
                _ if own == Some(NoteId::HighCpu) && is_of_service && !is_slow => Need::Never,
                "steps-follow" => Need::Never,
                // The rows of a race show the transition that matters.
                "other-departure" if self.has_race() => continue,
                "view-missing" => Need::IfRoom,
                _ if self.has_wrong_step() => Need::IfRoom,
                _ => Need::Helpful,
            };
            let label = findings::label(note, language).unwrap_or_default();
            conclusion.add(need, &self.form.labelled(label, &text));
        }
    }

    /// Adds the open call of the test, and the last line of the student's code.
    fn add_last_line(&self, conclusion: &mut Conclusion) {
        let run = self.run;
        let cause = run.failure_cause();
        if let Some((call, is_one)) = threads::open_calls(run) {
            // If a finding says what the call waits for, its own line would only mislead.
            let is_explained = self.has(|kind| kind <= Kind::Clue || kind == Kind::Hunch);
            let is_explained =
                is_explained || self.explanation.findings.iter().any(Finding::has_busy_client);
            let need = if is_one && !is_explained { Need::Helpful } else { Need::Never };
            conclusion.add(need, &self.form.labelled("call", &call));
        }
        // If the test has only waited, the line is that of its last question to a server.
        let has_only_waited = self.has(Kind::is_about_progress) && !run.is_over_budget();
        if (self.has_wrong_step() || self.has_race() || has_only_waited) && !cause.is_panic() {
            return;
        }
        // The test's watcher only asks for the state, so its line is not where a rule was broken.
        let is_rule = cause.kind == CauseKind::BrokenRule;
        let failed_at = run.failed_at.as_ref().filter(|it| !(is_rule && it.thread == "watcher"));
        let Some((line, at)) = failed_at.and_then(|at| Some((at.your_line.as_ref()?, at))) else {
            return;
        };
        // An invariant on shards has the line that has recorded the fact, which may be correct.
        let on_shards = CauseId::NextConfiguration..=CauseId::ShardDeletedLast;
        let is_on_shards = CauseId::from_id(&cause.id).is_some_and(|id| on_shards.contains(&id));
        let row = match cause.is_panic() {
            true if cause.place.as_ref() == Some(line) => self.form.labelled("thread", &at.thread),
            true => self.form.labelled("code", &format!("{} was last at {line}", at.thread)),
            false if is_on_shards => {
                self.form.labelled("code", &format!("the fact was recorded at {line}"))
            }
            false => self.form.labelled("code", &format!("your code was last at {line}")),
        };
        conclusion.add(Need::Deciding, &row);
    }
}

fn is_status(detail: &Detail) -> bool {
    detail.label.id == "label-status"
}

fn need_of_row(rank: usize) -> Need {
    match rank {
        ..DECIDING_ROWS => Need::Deciding,
        DECIDING_ROWS..MAX_ROWS => Need::Helpful,
        _ => Need::IfRoom,
    }
}

fn need_of_story_row(rank: usize) -> Need {
    match rank {
        ..DECIDING_STORY_ROWS => Need::Deciding,
        DECIDING_STORY_ROWS..MAX_STORY_ROWS => Need::Helpful,
        _ => Need::Never,
    }
}
