//! Chooses what the diagnosis of a failed run says: the best-supported cause, its lines, and the
//! events that decide the case.

use super::explanation::Explanation;
use super::{own_protocol, path, race, threads};
use crate::report::diagnosis::{Diagnosis, Label, Reason, Section};
use crate::report::failed_step;
use crate::report::finding::{self, is_change, is_look_at};
use crate::report::findings::seen;
use crate::report::language::{language_of_user, say};
use crate::report::text::{is_backtrace_line, printable_up_to};
use crate::run::session::hides_cause;
use crate::run::unit_tests::FailedStep;
use course::{CauseGroup, CauseId, CauseKind, HIDING_FILE, NoteId, RaceSearch, Run, Statement};
use explain::{Finding, Kind};
use viewer::diagnosis::Moment;

/// The message of a failure gets at most this many characters. The details contain all of it.
const MAX_MESSAGE_CHARACTERS: usize = 300;

/// Further rows of a section would hide those that matter, even on a large screen.
const MAX_ROWS: usize = 10;

const EVENTS_BESIDE_A_PATH: usize = 3;

pub(crate) fn diagnose(explanation: &Explanation, step: Option<&FailedStep>) -> Diagnosis {
    let run = &explanation.run;
    let cause = run.failure_cause();
    let statement = Statement::of(run);
    let observed = statement.as_ref().map_or(run.in_brief(), |said| said.observed.clone());
    // The message of a panic is the learner's own text.
    let observed = if cause.is_panic() { observed } else { explanation.brief(&observed) };
    let mut diagnosis = Diagnosis::new(printable_up_to(&observed, MAX_MESSAGE_CHARACTERS));
    diagnosis.is_warning = !run.verdict.is_failure();
    if run.open_task().is_some() {
        let place = cause.place.unwrap_or_default();
        diagnosis.quote(&place, Reason::Cause, say!("this task is open", "这个任务还没有完成"));
        return diagnosis;
    }
    if run.has_departed() {
        diagnosis.remark(Label::Note, why_departed());
        return diagnosis;
    }

    let is_known = add_cause(&mut diagnosis, run, explanation);
    // Without debug lines, the pause has met all other conditions of a race.
    if !is_known && !matches!(run.race, Some(RaceSearch::WithoutLines(_))) {
        add_evidence(&mut diagnosis, run, explanation);
    }
    race::add_pause(&mut diagnosis, run);
    if let Some(step) = step {
        failed_step::add_to(&mut diagnosis, step);
    }
    // The headline of a wrong transition names its rule. What the test waited for is no rule.
    let has_own_rule = diagnosis.moment == Moment::WrongStep
        && diagnosis.harm.is_some()
        && run.failure_cause().kind != CauseKind::BrokenRule;
    let expected = statement.as_ref().and_then(|said| said.expected.as_ref());
    if let Some(expected) = expected.filter(|_| !has_own_rule) {
        diagnosis.remark(Label::Expected, expected);
    }
    if let Some(earlier) = statement.and_then(|said| said.earlier) {
        diagnosis.remark(Label::Note, say!("before that, {earlier}", "在此之前，{earlier}"));
    }
    if !is_known && run.verdict.is_failure() {
        add_doubts(&mut diagnosis, run, explanation, step.is_some());
    }
    for section in &mut diagnosis.sections {
        section.rows.retain(|row| row.rank < MAX_ROWS);
    }
    diagnosis
}

/// Adds the cause that the kit has observed, if there is one.
fn add_cause(diagnosis: &mut Diagnosis, run: &Run, explanation: &Explanation) -> bool {
    if race::add_cause(diagnosis, run) {
        return true;
    }
    if threads::add_deadlock(diagnosis, run) {
        return true;
    }
    let Some(wrong) = explanation.first(Kind::Wrong) else { return false };
    let seen = seen(wrong, language_of_user());
    if wrong.restates_failure {
        diagnosis.remark(Label::Note, seen);
    } else {
        diagnosis.lead_with(seen);
    }
    add_wrong_step(diagnosis, wrong);
    true
}

/// Adds the guesses at the lines of a wrong transition, and what that transition did.
pub(crate) fn add_wrong_step(diagnosis: &mut Diagnosis, wrong: &Finding) {
    diagnosis.moment = Moment::WrongStep;
    let guesses = wrong.details.iter().filter(|detail| is_look_at(detail));
    for place in guesses.filter_map(|guess| guess.place.as_ref()) {
        diagnosis.quote_at(Moment::WrongStep, &place.to_string(), Reason::Guess, "");
    }
    // The handled message and the changes are short, so they share one sentence.
    let language = language_of_user();
    let handled = wrong.details.iter().find(|detail| detail.label.id == "label-handling");
    let handled = handled.filter(|detail| detail.text.id != "no-message");
    let changes = wrong.details.iter().filter(|detail| is_change(detail));
    let changes = Vec::from_iter(changes.map(|change| change.text.text(language))).join(", ");
    let heading = match handled.map(|detail| finding::sentence(detail, language)) {
        Some(handled) if changes.is_empty() => handled,
        Some(handled) => say!("{handled}; {changes}", "{handled}；{changes}"),
        None => changes,
    };
    let mut section = Section { moment: Some(Moment::WrongStep), ..Section::new(heading) };
    let senders = wrong.details.iter().filter(|detail| detail.label.id == "label-senders");
    for sender in senders {
        section.add("", sender.text.text(language));
        // The kit has seen these threads send, but not what should have ordered them.
        if let Some(place) = &sender.place {
            diagnosis.quote(&place.to_string(), Reason::Guess, say!("sends here", "在这里发送"));
        }
    }
    if section.heading.is_empty() && !section.rows.is_empty() {
        section.heading = say!("the last sends on the apply channel:", "应用通道上最后的发送：");
    }
    diagnosis.sections.extend((!section.heading.is_empty()).then_some(section));
}

/// Adds what narrows the search if the cause is unknown.
fn add_evidence(diagnosis: &mut Diagnosis, run: &Run, explanation: &Explanation) {
    let cause = run.failure_cause();
    threads::add_suspects(diagnosis, run);
    if !diagnosis.has_suspect() && !cause.is_panic() {
        path::add(diagnosis, explanation);
    }
    add_place_of_harm(diagnosis, run);
    let is_news = |it: &&Finding| !matches!(it.kind, Kind::Suspect | Kind::Note);
    let findings = Vec::from_iter(explanation.findings.iter().filter(is_news));
    // A story has the operations of the test's own evidence, too.
    let mut message = rest_of_message(run).filter(|_| explanation.first(Kind::Story).is_none());
    // The message of a panic may be of any length, so it follows the transition that panicked.
    diagnosis.sections.extend(message.take_if(|_| !cause.is_panic()));
    for finding in &findings {
        let mut section = finding::section(finding, language_of_user());
        section.heading = explanation.brief(&section.heading);
        for row in &mut section.rows {
            row.text = explanation.brief(&row.text);
        }
        diagnosis.sections.push(section);
    }
    diagnosis.sections.extend(message);
    let Some(scene) = &explanation.scene else { return };
    let is_of_service = CauseId::from_id(&cause.id).is_some_and(CauseId::is_of_service);
    let is_told = |it: &&Finding| it.kind == Kind::Story || it.id == "panic-in-step";
    if findings.iter().any(|finding| finding.kind.is_about_progress()) {
        diagnosis.sections.extend(scene.servers.clone());
    } else if !findings.iter().any(is_told) && !is_of_service && cause.kind != CauseKind::Hang {
        let mut deciding = scene.deciding.clone();
        // The earlier events are seldom more than the election of the leader.
        for section in deciding.iter_mut().filter(|_| diagnosis.has_path) {
            section.rows.retain(|row| row.rank < EVENTS_BESIDE_A_PATH);
        }
        diagnosis.sections.extend(deciding);
    }
}

/// Quotes the line at which the failure showed. If the test has only waited or asked, the last line
/// of the learner is that of a clerk or of a getter, which says nothing.
fn add_place_of_harm(diagnosis: &mut Diagnosis, run: &Run) {
    let cause = run.failure_cause();
    let Some(failed_at) = &run.failed_at else { return };
    let is_on_shards =
        CauseId::from_id(&cause.id).map(CauseId::group) == Some(CauseGroup::ShardFacts);
    let text = match cause.kind {
        CauseKind::Panic if cause.place == failed_at.your_line => {
            say!("it panicked here", "在这里 panic")
        }
        CauseKind::Panic => say!("your last line before the panic", "panic 之前你的最后一行"),
        CauseKind::Hang => say!("the thread was running here", "线程正运行到这里"),
        _ if cause.is(CauseId::SimulationBypassed) => say!("it was called here", "在这里调用"),
        _ if is_on_shards => say!("the fact was recorded here", "在这里记录了该事实"),
        _ => return,
    };
    diagnosis.quote(failed_at.your_line.as_deref().unwrap_or_default(), Reason::Harm, text);
}

/// Returns what the test has written below its message, or else the last output of its process.
pub(crate) fn rest_of_message(run: &Run) -> Option<Section> {
    let is_new = |line: &&str| run.what.as_deref() != Some(line.trim());
    let mut lines: Vec<&str> = match &run.failed_at {
        Some(failed_at) => failed_at.shown_by.lines().collect(),
        None => run.report.lines().filter(|it| !is_backtrace_line(it)).filter(is_new).collect(),
    };
    lines.retain(|line| !line.trim().is_empty());
    let (first, others) = lines.split_first()?;
    // An indented line is a row of a table, and so is the first of a thread's frames.
    let has_frames = matches!(run.failure_cause().kind, CauseKind::Panic | CauseKind::Hang);
    Some(match first.starts_with(' ') || has_frames && run.failed_at.is_some() {
        true => Section::new(say!("the test reports:", "测试报告：")).with_lines(&lines),
        false => Section::new(*first).with_lines(others),
    })
}

/// Says that the cause is unknown, and adds the remarks that may then matter.
fn add_doubts(diagnosis: &mut Diagnosis, run: &Run, explanation: &Explanation, has_step: bool) {
    let cause = run.failure_cause();
    if let Some(lateness) = run.lateness {
        diagnosis.remarks.insert(0, vec![(Label::Note, lateness.to_string())]);
    }
    if explanation.is_interrupted {
        let text = say!(
            "analysis interrupted; replay the run for the full report",
            "分析被中断；重放这次运行可以得到完整的报告"
        );
        diagnosis.remarks.insert(0, vec![(Label::Note, text)]);
    } else if hides_cause() {
        let text = say!(
            "this exercise hides the cause; to see it, delete the file {HIDING_FILE}, and replay",
            "这个练习隐藏了原因；想看原因，请删除文件 {HIDING_FILE}，然后重放"
        );
        return diagnosis.remarks.insert(0, vec![(Label::Note, text)]);
    } else if !has_step && !diagnosis.has_suspect() && !diagnosis.has_path {
        let text = say!("the kit has not found the faulty line", "工具没有找到出错的那一行");
        diagnosis.remark(Label::Note, text);
    }
    let is_slow = [CauseId::TimeLimit, CauseId::OperationSpeed].iter().any(|id| cause.is(*id));
    let is_of_service = CauseId::from_id(&cause.id).is_some_and(CauseId::is_of_service);
    for note in &run.notes {
        // Costs do not explain why a service is wrong or stuck. The summary names missing facts.
        let is_on_costs = matches!(note.id, NoteId::Other | NoteId::HighCpu);
        let is_repeated = note.id == NoteId::OddThread && cause.is(CauseId::EndlessLoop);
        if note.id != NoteId::MissingFacts
            && !is_repeated
            && (is_slow || !is_on_costs || !is_of_service)
        {
            diagnosis.remark(Label::Note, note.to_string());
        }
    }
    let is_on_view = |it: &&Finding| it.kind == Kind::Note && it.id != "test-note";
    for note in explanation.findings.iter().filter(is_on_view).filter(|it| it.id != "steps-follow")
    {
        diagnosis.remark(Label::Note, seen(note, language_of_user()));
    }
    if !has_step && !diagnosis.has_suspect() {
        own_protocol::add_to(diagnosis, &cause);
    }
}

fn why_departed() -> String {
    say!(
        "this is neither a pass nor a failure. The code differs from the recorded code by more \
         than log lines, or it depends on something that a record lacks \
         (docs/debugging-by-seed.md). Only new runs can test a fix.",
        "这既不是通过，也不是失败。代码与记录时的代码不只相差日志行，或者它依赖于记录里没有的东西\
         （docs/zh/debugging-by-seed.md）。只有新的运行才能检验修改。"
    )
}
