//! Puts an answer into a solution, as a learner would.

use crate::solutions::Sources;
use course::{Answer, Part, Result, StepRow};
use sources::{Item, Task, items, with_lines_at_task, without_comments};
use std::path::Path;

/// Pastes the pieces of an answer, and deletes the TODO comments of its step.
pub fn paste_answer(sources: &mut Sources, part: &Part, answer: &Answer) -> Result<()> {
    for piece in &answer.pieces {
        let file = &piece.file;
        let source = sources.get_mut(Path::new(file)).ok_or(format!("unknown file {file}"))?;
        *source = match &piece.at_task_in {
            None => with_items(source, &piece.in_block())?,
            Some(item) => with_lines_at_task(source, &part.name, item, &piece.code)
                .ok_or(format!("{item} in {file} has no TODO comment of {}", part.name))?,
        };
    }
    delete_comments_of_step(sources, part, answer.step);
    Ok(())
}

pub fn delete_comments_of_step(sources: &mut Sources, part: &Part, step: usize) {
    let steps = part.steps();
    let is_of_step = |task: &Task| {
        task.part == part.name
            && StepRow::of_task(&steps, &task.names).is_some_and(|row| row.number == step)
    };
    for (file, source) in sources {
        if source.contains(&format!("// TODO {}: ", part.name)) {
            *source = without_comments(file, source, is_of_step);
        }
    }
}

/// Each item of the code replaces the item of the same name, or is added to its block.
pub fn with_items(source: &str, code: &str) -> Result<String> {
    items(code)?.iter().try_fold(source.to_owned(), |source, item| with_item(&source, item))
}

fn with_item(source: &str, item: &Item) -> Result<String> {
    let present = items(source)?;
    let mut lines: Vec<&str> = source.lines().collect();
    let last_in_block = present.iter().rfind(|other| other.shares_block_with(item));
    if let Some(old) = present.iter().find(|other| other.is_version_of(item)) {
        lines.splice(old.lines.clone(), [item.code.as_str()]);
    } else if item.block.is_empty() {
        lines.extend(["", &item.code]);
    } else if let Some(last) = last_in_block {
        lines.splice(last.lines.end..last.lines.end, ["", &item.code]);
    } else {
        return Ok(format!("{source}\n{} {{\n{}\n}}\n", item.block, item.code));
    }
    Ok(lines.join("\n") + "\n")
}

#[test]
fn an_item_replaces_its_namesake_and_others_are_added() {
    let source = "impl A {\n    /// Old.\n    fn f() {}\n}\n\nfn f() {}\n";
    let code = "impl A {\n    fn f(a: u8) {}\n    fn g() {}\n}\nimpl B {\n    fn f() {}\n}\n";
    let expected = "impl A {\n    fn f(a: u8) {}\n\n    fn g() {}\n}\n\nfn f() {}\n\n\
        impl B {\n    fn f() {}\n}\n";
    assert_eq!(with_items(source, code).as_deref(), Ok(expected));
}
