//! Quotes the lines at which the threads of a failure have locked, sent or waited. They have all
//! run, but nothing shows that any of them is wrong.

use super::explanation::Explanation;
use crate::language::say;
use crate::report::diagnosis::{Diagnosis, Reason, Section, SourceLine};
use course::{CauseId, sorted};
use trace::paths::{Did, PathStep};

const MAX_QUOTES: usize = 4;

/// The most functions that are named as having run in a gap.
const MAX_OTHERS: usize = 2;

pub(super) fn add(diagnosis: &mut Diagnosis, explanation: &Explanation) {
    let cause = CauseId::from_id(&explanation.run.failure_cause().id);
    let is_stall = explanation.findings.iter().any(|finding| finding.kind.is_about_progress())
        || cause.is_some_and(CauseId::is_of_open_call);
    // Only a service's Raft is known to work, and only as long as it makes progress.
    let is_of_service = explanation.findings.iter().all(|it| !it.kind.is_about_progress())
        && cause.is_some_and(CauseId::is_of_service);
    let steps = explanation.paths.iter().flat_map(|path| &path.steps);
    let mut steps = Vec::from_iter(steps.filter(|it| is_stall || it.did != Did::WaitForever));
    let line = |step: &PathStep| line_of(&step.stack, step.did, is_of_service);
    let top = steps.iter().filter_map(|step| line(step)).map(|it| layer(&it)).max();
    sorted::sort_by_key(&mut steps, |step| {
        let is_on_top = !is_of_service || line(step).map(|it| layer(&it)) == top;
        (step.did != Did::WaitForever, !is_on_top)
    });
    let before = diagnosis.quotes.len();
    let gap = steps.iter().filter(|_| !is_stall).find_map(|it| gap(it, is_of_service, top));
    let mut heading = say!(
        "the lines marked `seen` ran on the way here, but may be correct",
        "标有 `seen` 的行在此之前运行过，但它们可能是正确的"
    );
    if let Some(Gap { ends: [first, second], did, others }) = gap {
        diagnosis.quote_line(second, Reason::Seen, format!("2. {}", verb(did)));
        diagnosis.quote_line(first, Reason::Seen, format!("1. {}", verb(did)));
        heading = say!(
            "seen, but not proven to be the cause: {others} ran between 1 and 2",
            "观察到但未证明是原因：{others} 在 1 和 2 之间运行过"
        );
    }
    for step in steps {
        let Some(line) = line(step) else { continue };
        let is_new = diagnosis.quotes.iter().all(|known| !known.line.has_function_of(&line));
        if is_new && diagnosis.quotes.len() < before + MAX_QUOTES {
            let since = format!("{:.3}", step.at);
            let text = match step.did {
                Did::WaitForever => say!("not woken since {since} s", "{since} 秒起未被唤醒"),
                did => verb(did),
            };
            diagnosis.quote_line(line, Reason::Seen, text);
        }
    }
    if diagnosis.has_path() {
        diagnosis.sections.insert(0, Section::new(heading));
    }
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

/// If a deadlock's lines are in a wrapper around the lock, quotes the wrapper's callers instead.
pub(super) fn unwrap_quotes(diagnosis: &mut Diagnosis, explanation: &Explanation) {
    let steps = Vec::from_iter(explanation.paths.iter().flat_map(|path| &path.steps));
    let wrappers = Vec::from_iter(diagnosis.quotes.iter().map(|quote| quote.line.clone()));
    for wrapper in wrappers.iter().filter(|line| line.is_in_wrapper) {
        let place = wrapper.place();
        for step in steps.iter().filter(|step| step.stack.first() == Some(&place)).take(2) {
            let Some(line) = caller(&step.stack).filter(|line| line != wrapper) else { continue };
            diagnosis.quotes.retain(|quote| quote.line != *wrapper);
            diagnosis.quote_line(line, Reason::Seen, verb(step.did));
        }
    }
}

/// Two lines of one function that use the same lock or channel, and who used it in between.
struct Gap {
    ends: [SourceLine; 2],
    did: Did,
    others: String,
}

fn gap(step: &PathStep, is_of_service: bool, top: Option<usize>) -> Option<Gap> {
    let (earlier, others) = step.gap.as_ref()?;
    let line = |stack: &[String]| line_of(stack, step.did, is_of_service);
    let (first, second) = line(earlier).zip(line(&step.stack))?;
    let is_in_order = first.has_function_of(&second) && first.number < second.number;
    if !is_in_order || is_of_service && Some(layer(&second)) != top {
        return None;
    }
    let mut others = Vec::from_iter(others.iter().filter_map(|stack| line(stack)));
    sorted::sort_by_key(&mut others, |other| !other.has_function_of(&second));
    let mut names = Vec::new();
    for other in others {
        let name = SourceLine::name_of(&other.place());
        let is_twin = other.has_function_of(&second);
        let name = if is_twin { say!("another {name}", "另一个 {name}") } else { name };
        names.extend((!names.contains(&name) && names.len() < MAX_OTHERS).then_some(name));
    }
    let others = Some(names.join(&say!(" and ", " 和 "))).filter(|it| !it.is_empty())?;
    Some(Gap { ends: [first, second], did: step.did, others })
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
    let stack = &stack[top.and_then(|top| layers.clone().position(|it| it == top)).unwrap_or(0)..];
    match did {
        Did::Lookup => SourceLine::at(stack.first()?),
        // Every change calls the same function to save.
        Did::Save if stack.len() > 1 => caller(&stack[1..]),
        _ => caller(stack),
    }
}

/// A crate uses only those of lower layers.
fn layer(line: &SourceLine) -> usize {
    course::student_crates()
        .iter()
        .rposition(|name| line.file.split('/').next() == Some(name))
        .unwrap_or(0)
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
