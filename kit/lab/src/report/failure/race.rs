//! Describes a race: where a thread was paused, and what happened meanwhile.

use crate::language::say;
use crate::report::diagnosis::{Diagnosis, Label, Reason, Section, SourceLine};
use course::{ActionKind, Race, Run, ThreadAction, VariableChange};

pub fn add(diagnosis: &mut Diagnosis, race: &Race, run: &Run) {
    let Race { before, meanwhile, after, .. } = race;
    let function = SourceLine::name_of(&before.place);
    let others = match meanwhile.first().map(|other| SourceLine::name_of(&other.place)) {
        Some(other) if other == function => say!("a second thread", "第二个线程"),
        Some(other) => other,
        None => say!("another thread", "另一个线程"),
    };
    diagnosis.lead_with(match before.kind {
        ActionKind::Spawn => say!(
            "race: {others} ran before the thread that {function} had spawned",
            "竞争：{others} 抢在 {function} 启动的线程之前运行了"
        ),
        _ => say!(
            "race: {others} ran between two lines of {function}",
            "竞争：{others} 在 {function} 的两行之间运行了"
        ),
    });
    diagnosis.quote(&after.place, Reason::Cause, format!("2. {}", verb(after)));
    diagnosis.quote(&before.place, Reason::Cause, format!("1. {}", verb(before)));
    if let Some(other) = meanwhile.first() {
        let action = describe(other);
        let mut section =
            Section::new(say!("between 1 and 2, {action}", "在 1 和 2 之间，{action}"));
        if !after.changes.is_empty() {
            let changes = changes(after);
            section.add("", say!("then, at 2{changes}", "随后在 2{changes}"));
        }
        diagnosis.sections.push(section);
    }
    diagnosis.remark(Label::Note, evidence(race, run));
}

/// Returns everything that is known about the race, for the details of a report.
pub fn in_full(race: &Race, run: &Run) -> Section {
    let mut section = Section::new(evidence(race, run));
    for action in [&race.before].into_iter().chain(&race.meanwhile).chain([&race.after]) {
        let text = format!("{}: {}", action.thread, describe(action));
        section.add(format!("{:7.4}  ", action.seconds), text);
    }
    section
}

fn evidence(race: &Race, run: &Run) -> String {
    let seed = race.seed;
    if run.simulated.is_some() && run.seed == seed {
        return say!(
            "replays fail with this pause, and pass without it",
            "有这次暂停时重放会失败，没有时会通过"
        );
    }
    say!(
        "seed {seed} fails in the same way with this pause, and passes without it",
        "种子 {seed} 有这次暂停时以同样的方式失败，没有时会通过"
    )
}

fn describe(action: &ThreadAction) -> String {
    let ThreadAction { function, place, .. } = action;
    let function = SourceLine::at(place).and_then(|line| line.function).unwrap_or(function.clone());
    let verb = verb(action);
    say!("`{function}` {verb} at {place}", "`{function}` 在 {place} {verb}") + &changes(action)
}

fn verb(action: &ThreadAction) -> String {
    match action.kind {
        ActionKind::Lock => say!("took the lock", "加锁"),
        ActionKind::Unlock => say!("released a lock", "释放锁"),
        ActionKind::Spawn => say!("spawned the thread", "启动线程"),
        ActionKind::Send => say!("sent on a channel", "向通道发送"),
        ActionKind::Save => say!("saved", "保存"),
        ActionKind::Wait => say!("took the lock to wait", "加锁并等待"),
    }
}

fn changes(action: &ThreadAction) -> String {
    let change = |it: &VariableChange| format!("{} {} -> {}", it.variable, it.from, it.to);
    let changes: Vec<String> = action.changes.iter().map(change).collect();
    if changes.is_empty() { String::new() } else { format!(": {}", changes.join(", ")) }
}
