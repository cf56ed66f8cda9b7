//! Lists every fact of a failure, without choosing among them.

use super::explanation::Explanation;
use super::{Failure, cause, is_latest, own_protocol, path, race, threads};
use crate::report::diagnosis::{Diagnosis, Section};
use crate::report::findings::is_long;
use crate::report::language::{language_of_user, say};
use crate::report::text::{after, counted, short, typed};
use crate::report::{finding, picture, steps};
use crate::run::profile::is_appeal;
use crate::run::reproduce::{command_to_reproduce, command_to_shrink, command_to_simulate};
use crate::run::session::hides_cause;
use crate::run::unit_tests::FailedStep;
use course::{LabKind, MAKE, Part, RunRecord, Statement, seed_with_version};
use explain::Kind;
use trace::file;

pub(crate) fn of(
    failure: &Failure,
    explanation: &Explanation,
    diagnosis: &Diagnosis,
) -> Vec<Section> {
    let run = failure.run;
    if run.open_task().is_some() || run.has_departed() {
        return Vec::new();
    }
    let mut details = origin(failure, diagnosis);
    details.extend(commands(failure).into_iter().filter(|_| !is_appeal()));
    if let Some(failed_at) = &run.failed_at {
        match &explanation.scene {
            Some(scene) => details.extend(scene.all.iter().cloned()),
            None if failed_at.servers.is_empty() || lacks_raft(failure.selected.part) => {}
            None => {
                let heading = say!("the servers at the failure:", "失败时的服务器：");
                details.push(Section::new(heading).with_lines(failed_at.servers.lines()));
            }
        }
        let thread = &failed_at.thread;
        let mut text = say!("the thread {thread} noticed the failure", "线程 {thread} 发现了失败");
        if let Some(line) = failed_at.your_line.as_ref().filter(|_| !hides_cause()) {
            text += &say!("; its last line of yours was {line}", "；它最后运行的你的代码是 {line}");
        }
        details.push(Section::new(text));
    }
    details.extend(steps::listed(run));
    details.extend(threads::in_full(run));
    details.extend(Statement::of(run).map(|statement| Section::new(statement.to_string())));
    details.extend(cause::rest_of_message(run));
    details.extend(race::in_full(run));
    details.extend(path::in_full(explanation));
    // The message of the failure already names its suspects.
    for finding in explanation.findings.iter().filter(|finding| finding.kind != Kind::Suspect) {
        details.push(finding::section(finding, language_of_user()));
    }
    let steps = failure.step.into_iter().flat_map(|step| [Some(step), step.later.as_deref()]);
    for FailedStep { failure, .. } in steps.flatten() {
        let heading = format!("the unit test {} fails too:", failure.test);
        details.push(Section::new(heading).with_lines(failure.output.lines()));
    }
    details.extend(run.lateness.map(|lateness| Section::new(lateness.to_string())));
    details.extend(own_protocol::note(&run.failure_cause()).map(Section::new));
    details
}

/// The harness describes a server by its term and its log, which such a service lacks.
fn lacks_raft(part: &Part) -> bool {
    LabKind::of(part.in_course()) == Some(LabKind::Service)
        && !part.student_crates().contains(&"raft")
}

/// Returns the seed, the files, and the other tests.
fn origin(failure: &Failure, diagnosis: &Diagnosis) -> Vec<Section> {
    let run = failure.run;
    let after = run.simulated.as_ref().and_then(after);
    let after = after.map_or(String::new(), |after| format!(", after {after}"));
    let mut sections = vec![Section::new(format!("seed {}{after}", seed_with_version(run.seed)))];
    if !failure.also.is_empty() {
        sections.push(Section::new(format!("also in {}", failure.also.join(", "))));
    }
    if let Some(RunRecord::Missing { reason }) = &run.record {
        sections.push(Section::new(format!("this run has no record, because {reason}")));
    }
    let Some(kept) = &run.files else {
        sections.push(Section::new("the files of this run were not kept"));
        return sections;
    };
    let mut heading = String::from("the files of this run");
    if run.printed_lines > 0 {
        heading += &format!(" (output.txt has {})", counted(run.printed_lines, "printed line"));
    }
    let mut files = Section::new(heading + ":");
    files = files.with_text_to_copy(format!("{}/", short(kept).display()));
    // Most kept failures are never reported, so the picture is drawn only here. A run without
    // events has no picture, and `lab picture` says why.
    if is_long(&kept.join(file::NAME)) {
        files = files.with_text_to_copy(format!("{MAKE} picture FILE={}", typed(kept)));
    } else if let Ok(page) = picture::draw(kept, failure.selected.test, run, diagnosis.for_page()) {
        files = files.with_text_to_copy(short(&page).display().to_string());
    }
    sections.push(files);
    sections
}

fn commands(failure: &Failure) -> Vec<Section> {
    let Failure { selected, run, .. } = *failure;
    let mut commands = vec![command_to_reproduce(selected, run)];
    commands.extend(command_to_shrink(selected, run));
    let has_story = run.failed_at.as_ref().is_some_and(|failed| failed.story.is_some());
    if let Some(kept) = run.files.as_ref().filter(|it| has_story || it.join(file::NAME).exists()) {
        let file = (!is_latest(kept)).then(|| format!(" FILE={}", typed(kept)));
        commands.push(format!("{MAKE} log{}", file.unwrap_or_default()));
    }
    let heading = Section::new("the commands for this run:");
    let mut sections = vec![commands.into_iter().fold(heading, Section::with_text_to_copy)];
    sections.extend(run.seed_search.map(|search| {
        match search.found {
            Some(seed) => Section::new(format!("seed {seed} fails like this in simulation:"))
                .with_text_to_copy(command_to_simulate(selected, seed)),
            None => Section::new(format!(
                "no such failure in {}",
                counted(search.tried, "simulated seed")
            )),
        }
    }));
    sections
}
