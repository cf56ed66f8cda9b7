//! Describes a race: where a thread was paused, and what happened meanwhile.

use crate::report::diagnosis::{Diagnosis, Label, Reason, Row, Section, SourceLine};
use crate::report::language::say;
use course::{ActionKind, Race, RaceSearch, Run, ThreadAction, VariableChange};
use viewer::diagnosis::{Moment, Pause, PauseAction};

/// Adds a race or a spurious wake-up that is proven to be the cause. Returns whether there is one.
pub(crate) fn add_cause(diagnosis: &mut Diagnosis, run: &Run) -> bool {
    match &run.race {
        Some(RaceSearch::Found(race)) => add_race(diagnosis, race, run),
        Some(RaceSearch::SpuriousWakeup(wait)) => add_spurious_wakeup(diagnosis, wait),
        _ => return false,
    }
    true
}

/// Adds a pause that the failure needs, but that is not proven to be a race.
pub(crate) fn add_pause(diagnosis: &mut Diagnosis, run: &Run) {
    let (pause, note) = match &run.race {
        Some(RaceSearch::OnePause(pause)) => (pause, None),
        Some(RaceSearch::WithoutLines(pause)) => (pause, Some(missing_lines())),
        _ => return,
    };
    // Such a pause is better evidence than the guesses at a transition's lines.
    let other_quotes = std::mem::take(&mut diagnosis.quotes);
    quote_ends(diagnosis, pause, Reason::Guess);
    diagnosis.pause = pause_in(run, pause);
    for quote in other_quotes {
        if diagnosis.quotes.iter().all(|known| known.line != quote.line) {
            diagnosis.quotes.push(quote);
        }
    }
    let mut heading =
        say!("the failure needs the pause between 1 and 2", "这次失败需要 1 和 2 之间的暂停");
    if let Some(action) = pause.meanwhile.first().map(describe) {
        heading += &say!("; meanwhile, {action}", "；在此期间，{action}");
    }
    let section = Section { moment: Some(Moment::DuringPause), ..Section::new(heading) };
    diagnosis.sections.insert(0, section);
    if let Some(note) = note {
        diagnosis.remarks.insert(0, vec![(Label::Note, note)]);
    }
}

fn missing_lines() -> String {
    say!(
        "this may be a race, but the build has no debug lines to show the callers of 1 and 2. \
         Unset CARGO_PROFILE_DEV_DEBUG; on a Mac, use a path without parentheses",
        "这可能是竞争，但这次构建没有调试行号，无法显示 1 和 2 的调用者。请取消 \
         CARGO_PROFILE_DEV_DEBUG 的设置；在 Mac 上，请使用不带括号的路径"
    )
}

fn add_race(diagnosis: &mut Diagnosis, race: &Race, run: &Run) {
    let Race { before, meanwhile, after, .. } = race;
    let function = SourceLine::name_of(&before.place);
    // Without a view, nothing says which of several functions has changed anything.
    let is_alone = |first: &ThreadAction| meanwhile.iter().all(|it| it.function == first.function);
    let guilty = meanwhile.first().filter(|first| !first.changes.is_empty() || is_alone(first));
    let others = match guilty.map(|other| SourceLine::name_of(&other.place)) {
        Some(other) if other == function => say!("a second thread", "第二个线程"),
        Some(other) => other,
        None => say!("another thread", "另一个线程"),
    };
    diagnosis.lead_with(match before.kind {
        ActionKind::Spawn => say!(
            "race: {others} ran before the thread that {function} had spawned",
            "竞争：{others} 抢在 {function} 启动的线程之前运行了"
        ),
        _ if before.place == after.place => say!(
            "race: {others} ran in the middle of a line of {function}",
            "竞争：{others} 在 {function} 的某一行中间运行了"
        ),
        _ => say!(
            "race: {others} ran between two lines of {function}",
            "竞争：{others} 在 {function} 的两行之间运行了"
        ),
    });
    quote_ends(diagnosis, race, Reason::Cause);
    diagnosis.moment = Moment::AfterPause;
    diagnosis.pause = pause_in(run, race);
    if let Some(other) = meanwhile.first() {
        // If no lock or event loop orders the two threads, the mistake may be on either side.
        let is_locked = matches!(other.kind, ActionKind::Lock | ActionKind::Read);
        if !is_locked && other.kind != ActionKind::Change && before.kind != ActionKind::Send {
            let verb = verb(other);
            let text = say!("meanwhile, {verb}", "其间{verb}");
            diagnosis.quote_at(Moment::DuringPause, &other.place, Reason::Cause, text);
        }
        let named = meanwhile.iter().take(if guilty.is_some() { 1 } else { usize::MAX });
        let action = Vec::from_iter(named.map(describe)).join("; ");
        let mut section = Section::new(match race.is_of_simpler_run {
            true => say!(
                "between 1 and 2 in a simpler run, {action}",
                "在一次更简单的运行里，在 1 和 2 之间，{action}"
            ),
            false => say!("between 1 and 2, {action}", "在 1 和 2 之间，{action}"),
        });
        section.moment = Some(Moment::DuringPause);
        if !after.changes.is_empty() {
            let changes = changes(after);
            let text = say!("then, at 2{changes}", "随后在 2{changes}");
            section.rows.push(Row { text, moment: Some(Moment::AfterPause), ..Row::default() });
        }
        diagnosis.sections.push(section);
    }
    diagnosis.remark(Label::Note, evidence(race, run));
}

fn quote_ends(diagnosis: &mut Diagnosis, race: &Race, reason: Reason) {
    let first = format!("1. {}", verb(&race.before));
    let second = format!("2. {}", verb(&race.after));
    if race.before.place == race.after.place {
        diagnosis.quote_at(
            Moment::AfterPause,
            &race.after.place,
            reason,
            format!("{first}, {second}"),
        );
    } else {
        diagnosis.quote_at(Moment::AfterPause, &race.after.place, reason, second);
        diagnosis.quote_at(Moment::BeforePause, &race.before.place, reason, first);
    }
}

/// Returns the pause for the timeline, unless the race was found in another seed.
fn pause_in(run: &Run, race: &Race) -> Option<Pause> {
    let own = if race.is_of_simpler_run { race.in_own_run.as_deref()? } else { race };
    let action = |action: &ThreadAction, text: String| PauseAction {
        thread: action.thread.clone(),
        seconds: action.seconds,
        text,
    };
    let milliseconds = (own.after.seconds - own.before.seconds) * 1000.0;
    let decimals = if milliseconds < 10.0 { 3 } else { 0 };
    let length = format!("{milliseconds:.decimals$}");
    let first = briefly(&own.before);
    let first =
        say!("1. {first}, and paused for {length} ms", "1. {first}，随后暂停了 {length} 毫秒");
    let during = own.meanwhile.first().map(|other| {
        let text = briefly(other);
        action(other, say!("meanwhile, {text}", "其间，{text}"))
    });
    let pause = Pause {
        before: action(&own.before, first),
        during,
        after: action(&own.after, format!("2. {}", briefly(&own.after))),
    };
    (run.simulated.is_some() && run.seed == race.seed).then_some(pause)
}

fn add_spurious_wakeup(diagnosis: &mut Diagnosis, wait: &ThreadAction) {
    let function = SourceLine::name_of(&wait.place);
    diagnosis.lead_with(say!(
        "{function} went on after a spurious wake-up",
        "{function} 在一次虚假唤醒之后继续运行了"
    ));
    diagnosis.quote(&wait.place, Reason::Cause, say!("nobody notified it", "没有人通知它"));
    diagnosis.sections.push(Section::new(say!(
        "a wait on a condvar may return at any time. Put it into a loop that checks the condition \
         again: `while`, not `if` (docs/locking-and-threads.md#condvars)",
        "对条件变量的等待随时可能返回。把它放进一个再次检查条件的循环：用 `while`，不要用 `if`\
         （docs/zh/locking-and-threads.md）"
    )));
    diagnosis.remark(
        Label::Note,
        say!(
            "replays fail with this wake-up, and pass without it",
            "有这次唤醒时重放会失败，没有时会通过"
        ),
    );
}

/// Returns everything that is known about the race, for the details of a report.
pub(crate) fn in_full(run: &Run) -> Option<Section> {
    let RaceSearch::Found(race) = run.race.as_ref()? else { return None };
    let mut section = Section::new(evidence(race, run));
    for action in [&race.before].into_iter().chain(&race.meanwhile).chain([&race.after]) {
        let text = format!("{}: {}", action.thread, describe(action));
        section.add(format!("{:7.4}  ", action.seconds), text);
    }
    Some(section)
}

fn evidence(race: &Race, run: &Run) -> String {
    let seed = race.seed;
    if race.is_of_simpler_run {
        return say!(
            "a simpler run fails only with a pause between 1 and 2",
            "一次更简单的运行只在 1 和 2 之间有暂停时才会失败"
        );
    }
    if run.simulated.is_some() && run.seed == seed {
        return say!(
            "replays fail only with a pause between 1 and 2",
            "重放只在 1 和 2 之间有暂停时才会失败"
        );
    }
    say!(
        "seed {seed} fails in the same way, but only with a pause between 1 and 2",
        "种子 {seed} 以同样的方式失败，但只在 1 和 2 之间有暂停时才会"
    )
}

fn describe(action: &ThreadAction) -> String {
    let place = &action.place;
    let function = function_of(action);
    let verb = verb(action);
    say!("`{function}` {verb} at {place}", "`{function}` 在 {place} {verb}") + &changes(action)
}

/// The timeline has other rows for the changes.
fn briefly(action: &ThreadAction) -> String {
    format!("{} {}", function_of(action), verb(action))
}

fn function_of(action: &ThreadAction) -> String {
    let function = SourceLine::at(&action.place).and_then(|line| line.function);
    function.unwrap_or(action.function.clone())
}

fn verb(action: &ThreadAction) -> String {
    match action.kind {
        ActionKind::Lock => say!("took the lock", "加锁"),
        ActionKind::Unlock => say!("released a lock", "释放锁"),
        ActionKind::Spawn => say!("spawned the thread", "启动线程"),
        ActionKind::Send => say!("sent on a channel", "向通道发送"),
        ActionKind::Save => say!("saved", "保存"),
        ActionKind::Wait => say!("took the lock to wait", "加锁并等待"),
        ActionKind::Read => say!("took the read lock", "加读锁"),
        ActionKind::Load => say!("read an atomic", "读取原子变量"),
        ActionKind::Store => say!("wrote an atomic", "写入原子变量"),
        ActionKind::Notify => say!("notified", "发出通知"),
        ActionKind::Await => say!("began to wait", "开始等待"),
        ActionKind::Change => say!("changed its state", "改变了状态"),
    }
}

fn changes(action: &ThreadAction) -> String {
    let change = |it: &VariableChange| format!("{} {} -> {}", it.variable, it.from, it.to);
    let changes: Vec<String> = action.changes.iter().map(change).collect();
    if changes.is_empty() { String::new() } else { format!(": {}", changes.join(", ")) }
}
