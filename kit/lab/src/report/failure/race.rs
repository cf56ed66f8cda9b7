//! The rows of a report that show a race: where a thread was paused, and what happened meanwhile.

use super::conclusion::{Conclusion, Need};
use super::lines::Form;
use course::{ActionKind, Race, Run, ThreadAction, VariableChange, root};
use std::fs;

pub fn add(race: &Race, run: &Run, form: Form, conclusion: &mut Conclusion) {
    let Race { before, meanwhile, after, .. } = race;
    let row = |label, text: &str| form.row(label, text).text();
    let own = |label, subject: &str, action: &ThreadAction| {
        let code = code_at(&action.place).map(|code| row("", &format!("| {code}")));
        let text = format!("{subject} {} at {}{}", verb(action), action.place, changes(action));
        row(label, &text) + &code.unwrap_or_default()
    };
    let subject = if before.kind == ActionKind::Spawn { &before.thread } else { "it" };
    let heading = form.labelled("race", &heading(race, run)).text();
    let mut rows = vec![(Need::Always, 0, heading + &own("first", subject, before))];
    for (rank, other) in meanwhile.iter().enumerate() {
        let ThreadAction { thread, function, place, .. } = other;
        let another = if *thread == after.thread { "another " } else { "" };
        let text = format!("{another}{thread} {} in {function} at {place}", verb(other));
        let text = text + &changes(other);
        rows.push(match rank {
            0 => (Need::Always, 0, row("between", &text)),
            _ => (Need::IfRoom, rank, row("also", &text)),
        });
    }
    rows.push((Need::Always, 0, own("then", "it", after)));
    conclusion.add_section(rows);
}

fn heading(race: &Race, run: &Run) -> String {
    let Race { seed, before, after, .. } = race;
    let which = match run.simulated {
        Some(_) => String::new(),
        None => format!("in simulated seed {seed}, which fails like this run, "),
    };
    let length = match (after.seconds - before.seconds) * 1e3 {
        milliseconds @ 0.1.. => format!(" for {milliseconds:.1} ms"),
        _ => String::new(),
    };
    format!(
        "{which}thread {} was paused in {} at {:.3} s{length}; replays fail with a pause \
         there, and not without one",
        after.thread, after.function, before.seconds
    )
}

fn verb(action: &ThreadAction) -> &'static str {
    match action.kind {
        ActionKind::Lock => "took the lock",
        ActionKind::Unlock => "released a lock",
        ActionKind::Spawn => "spawned it",
        ActionKind::Send => "sent on the channel",
        ActionKind::Save => "saved",
        ActionKind::Wait => "took the lock to wait on a condvar",
    }
}

fn changes(action: &ThreadAction) -> String {
    let change = |it: &VariableChange| format!("{} {} -> {}", it.variable, it.from, it.to);
    let changes: Vec<String> = action.changes.iter().map(change).collect();
    if changes.is_empty() { String::new() } else { format!(": {}", changes.join(", ")) }
}

/// Returns the code at a `file:line`. A closing brace comes with the statement before it.
fn code_at(place: &str) -> Option<String> {
    let (file, line) = place.rsplit_once(':')?;
    let text = fs::read_to_string(root().join(file)).ok()?;
    let lines: Vec<&str> = text.lines().map(str::trim).collect();
    let lines = lines.get(..line.parse().ok()?)?;
    let first = lines.iter().rposition(|line| line.contains(char::is_alphabetic))?;
    Some(lines[first..].join(" "))
}
