//! The rows of a report that show a race: where a thread was paused, and what happened meanwhile.

use super::conclusion::{Conclusion, Need};
use super::lines::Form;
use course::{ActionKind, Race, Run, ThreadAction, VariableChange, root};
use std::fs;

pub fn add(race: &Race, run: &Run, form: Form, conclusion: &mut Conclusion) {
    let Race { before, meanwhile, after, .. } = race;
    let row = |label, text: &str| form.row(label, text).text();
    let with_source = |label, text: &str, action| row(label, text) + &row("", &source(action));
    let first = match before.kind {
        ActionKind::Spawn => format!("{} spawned it", before.thread),
        _ => format!("it {}", deed(before)),
    };
    let heading = form.labelled("race", &heading(race, run)).text();
    let mut rows = vec![(Need::Always, 0, heading + &with_source("first", &first, before))];
    for (rank, other) in meanwhile.iter().enumerate() {
        let another = if other.thread == after.thread { "another " } else { "" };
        let text = format!("{another}{} {}", other.thread, deed(other));
        rows.push(match rank {
            0 => (Need::Always, 0, with_source("between", &text, other)),
            _ => (Need::IfRoom, rank, with_source("", &text, other)),
        });
    }
    rows.push((Need::Always, 0, with_source("then", &format!("it {}", deed(after)), after)));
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
        "{which}thread {} was paused in {} at {:.3} s{length}; replays fail with this pause, \
         and not without it",
        after.thread, after.function, before.seconds
    )
}

fn deed(action: &ThreadAction) -> String {
    let verb = match action.kind {
        ActionKind::Lock => "locked",
        ActionKind::Unlock => "unlocked",
        ActionKind::Spawn => "spawned a thread",
        ActionKind::Send => "sent on the channel",
        ActionKind::Save => "saved",
        ActionKind::Wait => "locked, and began to wait",
    };
    let change = |it: &VariableChange| format!("{} {} -> {}", it.variable, it.from, it.to);
    let changes: Vec<String> = action.changes.iter().map(change).collect();
    match changes.is_empty() {
        true => verb.to_owned(),
        false => format!("{verb}, and changed {}", changes.join(", ")),
    }
}

/// Returns the place, the function, and the line of code if it can be read.
fn source(action: &ThreadAction) -> String {
    let code = || {
        let (file, line) = action.place.rsplit_once(':')?;
        let text = fs::read_to_string(root().join(file)).ok()?;
        let line = text.lines().nth(line.parse::<usize>().ok()?.checked_sub(1)?)?;
        Some(format!(": {}", line.trim()))
    };
    format!("{}  {}{}", action.place, action.function, code().unwrap_or_default())
}
