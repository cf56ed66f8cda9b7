//! `lab solution`: prints the answer to a step, or to each step of a part. It changes no file.

mod take;

pub(crate) use take::take_crate;

use crate::cli::requests::Place;
use crate::learner::position::{current_part, current_step, note_on_own_threads};
use crate::learner::progress::Progress;
use crate::learner::steps::check_number;
use crate::report::terminal;
use crate::report::text::wrapped;
use course::{Answer, Course, Error, MAKE, Part, Piece, Result, Solutions, root};
use explain::Language;
use labos::files::with_slashes;
use sources::{Declared, Originals, Scope, Source};
use sources::{imports, items, library, tasks_in, with_lines_at_task};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// The files of the learner's crate, by their paths in the tree.
type Sources = BTreeMap<PathBuf, Source>;

pub(crate) fn solution(course: &Course, place: &Place) -> Result<String> {
    let solutions = read()?;
    let named = place.part_in(course)?;
    let part = named.unwrap_or_else(|| current_part(course));
    let step = match place.step {
        Some(number) => check_number(part, number).map(|()| Some(number))?,
        None if place.is_whole_part => None,
        None => match current_step(course, part)? {
            // The code of an earlier part's step would undo the work on this part.
            Some(step) if step.part != part.name => Progress::kept().step_in(part).flatten(),
            step => step.map(|step| step.number),
        },
    };
    let mut answers = solutions.answers;
    answers.retain(|answer| answer.part == part.name);
    answers.retain(|answer| step.is_none_or(|step| answer.step == step));
    if answers.is_empty() {
        return Ok(format!("// This workspace has no answer for that step of {}.\n", part.name));
    }
    let sources = library(root(), part.student_crate(), Scope::All);
    let names = course.parts.iter().map(|part| part.name.as_str());
    let later_parts: Vec<&str> = names.skip_while(|name| *name != part.name).skip(1).collect();
    let mut text: String =
        answers.iter().map(|answer| describe(answer, &later_parts, &sources)).collect();
    if part.steps().is_empty() {
        text += &comment(
            "These answers assume the guided skeleton, which this workspace lacks. To see it, make \
             a workspace without BARE=1.",
        );
    }
    text.extend(note_on_own_threads(part, Language::English).map(comment));
    let lines = text.lines().count();
    if lines > terminal::screen().height {
        text += &format!("// {lines} lines. Scroll up, or use {MAKE} solution | more.\n");
    }
    Ok(text)
}

/// Returns the further reading for a part that is done, if this tree has answers.
pub(crate) fn where_to_compare(part: &Part) -> String {
    if !is_available() {
        return String::new();
    }
    format!(
        "see   {MAKE} solution-{} shows the answers, to compare\n\
         read  {}/src in your clone of the kit has the reference solution\n",
        part.name,
        part.student_crate()
    )
}

pub(crate) fn is_available() -> bool {
    root().join(Solutions::FILE).exists()
}

fn read() -> Result<Solutions> {
    let file = Solutions::FILE;
    let advice = format!("run {MAKE} upgrade DIR=... in a clone of the kit");
    if is_available() {
        let bytes = fs::read(root().join(file)).unwrap_or_default();
        return Solutions::decode(&bytes)
            .ok_or(Error::usage(format!("{file} is damaged: {advice}")));
    }
    if Originals::read(root()).hashes.iter().any(|(path, _)| path == Path::new(file)) {
        return Err(Error::usage(format!(
            "{file} is missing, because Git does not track the answers: {advice}"
        )));
    }
    Err(Error::usage(match root().join("staff").is_dir() {
        true => format!(
            "this clone is the reference itself; to do the labs, run {MAKE} learn DIR=../my-raft"
        ),
        false => format!(
            "a handout for a class contains no solutions: try {MAKE} hint, or ask your staff"
        ),
    }))
}

/// Everything below a `// ---- FILE` line can be pasted into that file.
fn describe(answer: &Answer, later_parts: &[&str], sources: &Sources) -> String {
    let mut text = format!("// ==== {}, step {}\n", answer.part, answer.step);
    text += &comment(&answer.why);
    let mut whole_items = Vec::new();
    for piece in &answer.pieces {
        let Some(name) = &piece.at_task_in else {
            text += &tasks_to_keep(piece, later_parts, sources);
            whole_items.push(piece.clone());
            continue;
        };
        match in_own_item(sources, &answer.part, name, piece) {
            Some(own) => whole_items.push(own),
            None => text += &lines_to_add(name, piece),
        }
    }
    let declared = Declared::in_sources(sources.values());
    let mut missing = Vec::new();
    for given in &answer.assumes {
        if let [import] = &imports(&given.code)[..] {
            let is_missing = sources
                .get(Path::new(&given.file))
                .is_none_or(|source| source.tokens.is_ok() && !import.is_known_in(&source.text));
            let first = whole_items.iter().position(|piece| piece.file == given.file);
            if let Some(first) = first.filter(|_| is_missing) {
                whole_items.insert(first, given.clone());
            }
        } else if items(&given.in_block()).iter().flatten().any(|item| declared.lacks(item)) {
            missing.push(given.clone());
        }
    }
    for of_file in missing.chunk_by(|one, next| one.file == next.file) {
        text += &format!("\n// This answer assumes the following in {}.", of_file[0].file);
        text += &format!(" Add it, or use your own names:\n{}", quoted(blocks(of_file).trim_end()));
    }
    text + "\n" + &sections(&whole_items)
}

/// Names the TODO comments of later parts in the learner's items that a piece replaces. The piece
/// already solves the tasks of earlier parts.
fn tasks_to_keep(piece: &Piece, later_parts: &[&str], sources: &Sources) -> String {
    let file = Path::new(&piece.file);
    let Some(source) = sources.get(file) else { return String::new() };
    let new_items = items(&piece.in_block()).unwrap_or_default();
    let mut replaced = items(&source.text).unwrap_or_default();
    replaced.retain(|own| new_items.iter().any(|item| item.is_version_of(own)));
    let mut tasks = tasks_in(file, &source.text, &source.tokens);
    tasks.retain(|task| task.is_comment && later_parts.contains(&task.part.as_str()));
    let mut text = String::new();
    for task in tasks {
        if let Some(own) = replaced.iter().find(|own| own.lines.contains(&(task.line - 1))) {
            let place = format!("{}:{}", piece.file, task.line);
            let name = own.full_name();
            text += &comment(&format!("Keep the TODO of {} in your {name} ({place}).", task.part));
        }
    }
    text
}

/// Shows where the lines of a piece belong, if the learner's item has lost its TODO comment.
fn lines_to_add(item: &str, piece: &Piece) -> String {
    let [before, after] = &piece.around;
    let added: String = piece.code.lines().map(|line| format!("//   + {line}\n")).collect();
    let place = format!("{item} in {}", piece.file);
    format!("\n// {place} needs the lines with a +:\n{}{added}{}", quoted(before), quoted(after))
}

/// Returns the learner's own item, with the lines of the piece in place of its TODO comment. So
/// the answer keeps whatever the learner has added there.
fn in_own_item(sources: &Sources, part: &str, name: &str, piece: &Piece) -> Option<Piece> {
    sources.iter().find_map(|(file, source)| {
        let solved = with_lines_at_task(&source.text, part, name, &piece.code)?;
        let own = items(&solved).ok()?.into_iter().find(|item| item.full_name() == name)?;
        let file = with_slashes(file).display().to_string();
        Some(Piece { file, block: own.block, code: own.code, ..Piece::default() })
    })
}

fn sections(pieces: &[Piece]) -> String {
    let files = pieces.chunk_by(|one, next| one.file == next.file);
    files.map(|of_file| format!("// ---- {}\n{}", of_file[0].file, blocks(of_file))).collect()
}

fn blocks(pieces: &[Piece]) -> String {
    let mut text = String::new();
    for of_block in pieces.chunk_by(|one, next| one.block == next.block) {
        let code: Vec<&str> = of_block.iter().map(|piece| piece.code.as_str()).collect();
        let together = Piece { code: code.join("\n\n"), ..of_block[0].clone() };
        text += &(together.in_block() + "\n\n");
    }
    text
}

fn comment(words: &str) -> String {
    wrapped(words, terminal::width().min(100), ["// ", "// "]).join("\n") + "\n"
}

/// Code that cannot be pasted as it is becomes a comment.
fn quoted(code: &str) -> String {
    code.lines().map(|line| format!("//     {line}").trim_end().to_owned() + "\n").collect()
}

#[cfg(test)]
mod tests;
