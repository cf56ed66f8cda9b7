//! The lines that the runner prints as a run ends: the course's lines for a pass, one line for a
//! failure.

use crate::report::color::Colors;
use crate::run::artifacts::CHOICES;
use crate::select::SelectedTest;
use crate::text::{labelled, printable, short};
use course::{PassedLine, Run, RunVerdict, TestRequest};
use std::fmt::Write;
use std::mem;

/// Returns the course's lines for a run that passed. The notes of the test come before its figures.
pub fn passed(run: &Run) -> String {
    let mut notes: String = run.notes.iter().map(|note| labelled("note", note)).collect();
    let mut lines = String::new();
    for line in &run.figures {
        let heading = PassedLine::heading(&line.title);
        let _ = writeln!(lines, "{heading}\n{}{line}", mem::take(&mut notes));
    }
    lines
}

/// Returns the command that reproduces a run. It includes the simulation settings that the user
/// set.
pub fn again(selected: &SelectedTest, run: &Run) -> String {
    let (name, seed) = (&selected.test.name, run.seed);
    let settings = seed_settings();
    if let Some(files) = run.files.as_deref().filter(|_| run.needs_choices) {
        return format!("make replay CHOICES={}", short(&files.join(CHOICES)).display());
    }
    match (&run.simulated, run.verdict, run.after_seeds.filter(|_| run.needs_earlier_seeds)) {
        (None, ..) => format!("make test TEST={name} SEED={seed}"),
        (.., Some(seeds)) => format!("make replay TEST={name} SEEDS={seeds}{settings}"),
        (_, RunVerdict::Differs, _) => {
            format!("make sim TEST={name} SEED={seed} CHECK=determinism{settings}")
        }
        _ => format!("make replay TEST={name} SEED={seed}{settings}"),
    }
}

/// Returns the command that shrinks a run. `lab shrink` cannot shrink a run that needs earlier
/// seeds or that ended its process.
pub fn shrink_command(selected: &SelectedTest, run: &Run) -> Option<String> {
    let needs_more = run.needs_earlier_seeds || run.needs_choices && run.files.is_some();
    (run.verdict == RunVerdict::Fail && run.simulated.is_some() && !needs_more).then(|| {
        format!("make shrink TEST={} SEED={}{}", selected.test.name, run.seed, seed_settings())
    })
}

/// Returns the simulation settings that the user set, each after a space.
fn seed_settings() -> String {
    // `MODE=both` cannot be read here, because only `lab stress` accepts it. The other settings are
    // still valid.
    let by_hand = TestRequest::from_environment().unwrap_or_else(|unreadable| *unreadable.rest);
    by_hand
        .variables_of_a_seed()
        .map(|(name, value)| format!(" {name}={}", value.to_string_lossy()))
        .collect()
}

pub fn failure_line(selected: &SelectedTest, run: &Run, colors: Colors) -> String {
    let (verdict, name) = (colors.word(run), &selected.test.name);
    let what = run.in_brief();
    let what = printable(&what);
    // The output of a stopped test ends with a list of what each thread was waiting for.
    let file = if run.verdict == RunVerdict::Stopped { "output.txt" } else { "" };
    let files = run.files.as_deref().map(|directory| short(directory).join(file));
    let files = files.map(|files| format!("  {}", files.display())).unwrap_or_default();
    let which = match run.simulated {
        Some(_) => format!("seed {}", run.seed),
        None => format!("run {}", run.number),
    };
    format!("{verdict}  {name}  {which}  {what}{files}\n")
}
