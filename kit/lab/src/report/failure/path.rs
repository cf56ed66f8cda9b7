//! Quotes the lines at which the threads of a failure have locked, sent or waited. They have all
//! run, but nothing shows that any of them is wrong.

use super::explanation::Explanation;
use crate::report::diagnosis::{Diagnosis, Reason, Section, SourceLine};
use crate::report::language::say;
use crate::report::text::printable_up_to;
use course::{CauseId, sorted, student_crates};
use std::cmp::Reverse;
use trace::paths::{Did, PathStep};

/// A path names at most this many functions.
const MAX_FUNCTIONS: usize = 4;

/// The most functions that are named as having run in a gap.
const MAX_OTHERS: usize = 2;

/// A row of a path is cut, because a second row would cost an event its place on the screen.
const MAX_ROW_CHARACTERS: usize = 70;

pub(super) fn add(diagnosis: &mut Diagnosis, explanation: &Explanation) {
    let cause = CauseId::from_id(&explanation.run.failure_cause().id);
    // A service's Raft is taken to work, as long as it makes progress.
    let has_progress = explanation.findings.iter().all(|it| !it.kind.is_about_progress());
    let is_of_service = cause.is_some_and(CauseId::is_of_service) && has_progress;
    let mut steps = Vec::new();
    for path in &explanation.paths {
        let own = path.steps.iter().filter(|it| path.lead.is_stall || it.did != Did::WaitForever);
        let lines = own.filter_map(|it| Some((it, line_of(&it.stack, it.did, is_of_service)?)));
        let mut own = Vec::from_iter(lines.filter(|(_, line)| !is_of_service || layer(line) > 0));
        // The end of a wait only shows where a piece of work begins.
        sorted::sort_by_key(&mut own, |(step, _)| matches!(step.did, Did::Receive | Did::Spawn));
        steps.extend(own);
    }
    if is_of_service {
        sorted::sort_by_key(&mut steps, |(_, line)| Reverse(layer(line)));
    }
    let stalled = steps.iter().find(|(step, _)| step.did == Did::WaitForever);
    let is_on_top = |line: &SourceLine| !is_of_service || layer(line) == layer(&steps[0].1);
    // A cluster that stays stuck is not explained by one moment between two lines.
    let mut gaps = steps.iter().filter(|(_, line)| has_progress && is_on_top(line));
    let section = if let Some((step, line)) = stalled {
        let since = format!("{:.3}", step.at);
        let text = say!("not woken since {since} s", "{since} 秒起未被唤醒");
        diagnosis.quote_line(line.clone(), Reason::Seen, text);
        Section::new(say!(
            "this wait was observed, but is not proven to be the cause",
            "观察到了这次等待，但未证明它是原因"
        ))
    } else if let Some((first, others, (step, second))) =
        gaps.find_map(|it| gap(it, is_of_service).map(|(first, others)| (first, others, it)))
    {
        diagnosis.quote_line(second.clone(), Reason::Seen, format!("2. {}", verb(step.did)));
        diagnosis.quote_line(first, Reason::Seen, format!("1. {}", verb(step.did)));
        Section::new(say!(
            "observed, but not proven to be the cause: {others} ran between 1 and 2",
            "观察到但未证明是原因：{others} 在 1 和 2 之间运行过"
        ))
    } else if steps.is_empty() {
        return;
    } else {
        functions(steps.iter().map(|(_, line)| line))
    };
    diagnosis.sections.insert(0, section);
    diagnosis.has_path = true;
}

/// Lists the first line of each function.
fn functions<'l>(lines: impl Iterator<Item = &'l SourceLine>) -> Section {
    let mut section = Section::new(say!(
        "these lines of yours ran on the way to the failure, and may be correct:",
        "你的这些行在失败之前运行过，它们可能是正确的："
    ));
    let mut known: Vec<&SourceLine> = Vec::new();
    for line in lines {
        if known.len() < MAX_FUNCTIONS && !known.iter().any(|it| it.has_function_of(line)) {
            known.push(line);
            let function = line.function.as_ref().map(|name| format!(" `{name}`"));
            let code = line.code.get(line.number - line.statement.start()).map(|it| it.trim());
            let text = format!(
                "{}{}: {}",
                line.place(),
                function.unwrap_or_default(),
                code.unwrap_or_default()
            );
            section.add("", printable_up_to(&text, MAX_ROW_CHARACTERS));
        }
    }
    section
}

/// Returns every step of the first path, for the details of a report.
pub(super) fn in_full(explanation: &Explanation) -> Option<Section> {
    let path = explanation.paths.iter().find(|path| !path.steps.is_empty())?;
    let mut section = Section::new(say!("the lines that ran on the way:", "在此之前运行过的行："));
    let mut steps = Vec::from_iter(path.steps.iter().rev());
    sorted::sort_by_key(&mut steps, |step| step.at.to_bits());
    for step in steps {
        let Some(place) = line_of(&step.stack, step.did, false).map(|it| it.place()) else {
            continue;
        };
        let text = format!("{place}  {} {}", SourceLine::name_of(&place), verb(step.did));
        section.add(format!("{:7.4}  ", step.at), text);
    }
    Some(section)
}

/// If a function has used a lock or a channel at an earlier line too, returns that line, and the
/// functions of the threads that have used it in between.
fn gap(
    (step, second): &(&PathStep, SourceLine),
    is_of_service: bool,
) -> Option<(SourceLine, String)> {
    let (earlier, others) = step.gap.as_ref()?;
    let line = |stack: &[String]| line_of(stack, step.did, is_of_service);
    let first =
        line(earlier).filter(|it| it.has_function_of(second) && it.number < second.number)?;
    let mut others = Vec::from_iter(others.iter().filter_map(|stack| line(stack)));
    sorted::sort_by_key(&mut others, |other| !other.has_function_of(second));
    let mut names = Vec::new();
    for other in others {
        let name = SourceLine::name_of(&other.place());
        let is_twin = other.has_function_of(second);
        let name = if is_twin { say!("another {name}", "另一个 {name}") } else { name };
        names.extend((!names.contains(&name) && names.len() < MAX_OTHERS).then_some(name));
    }
    (!names.is_empty()).then(|| (first, names.join(&say!(" and ", " 和 "))))
}

/// Returns the innermost line outside the learner's wrappers around a lock or a channel.
pub(crate) fn caller(stack: &[String]) -> Option<SourceLine> {
    let mut lines = stack.iter().filter_map(|place| SourceLine::at(place));
    lines.clone().find(|line| !line.is_in_wrapper).or_else(|| lines.next_back())
}

/// Returns the line that says most about a step. In a service, that is in the stack's top layer.
fn line_of(stack: &[String], did: Did, is_of_service: bool) -> Option<SourceLine> {
    let layers = stack.iter().map(|place| SourceLine::at(place).map(|it| layer(&it)));
    let top = layers.clone().max().filter(|_| is_of_service);
    let inner = top.and_then(|top| layers.clone().position(|it| it == top)).unwrap_or(0);
    let stack = &stack[inner..];
    match did {
        // A short function of a service is its handler, and no wrapper.
        _ if inner > 0 || did == Did::Lookup => SourceLine::at(stack.first()?),
        // Every change calls the same function to save.
        Did::Save if stack.len() > 1 => caller(&stack[1..]),
        _ => caller(stack),
    }
}

/// Raft is the lowest layer. A crate uses only those of lower layers.
fn layer(line: &SourceLine) -> usize {
    let name = line.file.split('/').next().unwrap_or_default();
    let position = student_crates().iter().position(|known| *known == name);
    position.filter(|_| name != "raft").map_or(0, |position| position + 1)
}

fn verb(did: Did) -> String {
    match did {
        Did::Lock => say!("took a lock", "加锁"),
        Did::Send => say!("sent on a channel", "向通道发送"),
        Did::Receive => say!("received", "收到消息"),
        Did::Wait | Did::WaitForever => say!("waited", "等待"),
        Did::Notify => say!("notified", "发出通知"),
        Did::Spawn => say!("spawned a thread", "启动线程"),
        Did::Call => say!("sent a request", "发出请求"),
        Did::Save => say!("saved", "保存"),
        Did::Lookup => say!("used a map", "使用哈希表"),
    }
}
