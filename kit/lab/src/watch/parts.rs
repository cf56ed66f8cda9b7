//! The list of parts, in which the learner goes to another part, or takes a crate's answers.

use crate::exit::CommandError;
use crate::kept_runs;
use crate::position::{Need, Position, is_given};
use crate::progress::Progress;
use crate::select::{part_named, parts_of};
use crate::solution::{self, take_crate};
use crate::tasks::{Task, open};
use course::{Course, Part, root, student_crates};

/// What the learner has typed below the list.
pub enum Choice<'c> {
    Part(&'c Part),
    /// The answers of a crate were taken. The text says what has happened.
    Taken(String),
}

/// Returns the list, with the question below it.
pub fn list(course: &Course, current: &str) -> String {
    let progress = Progress::kept();
    let open = open(root());
    let mut text = String::new();
    let width = parts_of(course).map(|part| part.title.len()).max().unwrap_or(0);
    for part in parts_of(course) {
        let Part { name, title, .. } = part;
        let mark = if name == current { '>' } else { ' ' };
        let state = state_of(course, part, &progress, &open);
        text += &format!("{mark} {name}  {title:width$}  {:11}  {state}\n", part.student_crate());
    }
    text += "\nType a part and Enter to go there, or only Enter to return.\n";
    if solution::is_available() {
        text += "To skip a crate, type its name. It gets the answers, and your files are kept.\n";
    }
    text + "> "
}

fn state_of(course: &Course, part: &Part, progress: &Progress, open: &[Task]) -> String {
    let position = Position::stored(course, part, progress, open);
    if let Some(step) = position.steps.current() {
        return format!("step {step} of {}", position.steps.all.len());
    }
    String::from(match position.need {
        Need::Nothing if is_given(part, progress) => "given",
        Need::Nothing => "done",
        Need::Fix(_) => "a test fails",
        Need::Finish => "passes, not finished",
        Need::Tasks(_) => "has open tasks",
        Need::Compile(_) | Need::Step(_) | Need::Tests => "not tested",
    })
}

pub fn choose<'c>(course: &'c Course, word: &str) -> Result<Choice<'c>, CommandError> {
    if solution::is_available() && student_crates().contains(&word) {
        return take_crate(course, word).map(Choice::Taken);
    }
    Ok(Choice::Part(part_named(course, &word.to_uppercase())?))
}

/// Makes this the part at which all commands resume. Returns false if it is done, because they
/// would then go on to the next one.
pub fn go_to(course: &Course, part: &Part) -> Result<bool, CommandError> {
    let position = Position::stored(course, part, &Progress::kept(), &open(root()));
    let is_open = position.need != Need::Nothing;
    if is_open {
        Progress::set_part(&kept_runs::folder()?, part);
    }
    Ok(is_open)
}
