//! Collects the answer to each step, for `make solution`.
//!
//! Each step has a file in [`FOLDER`], which contains its code or names items of the reference
//! (`stored`). An answer may use only what the skeleton gives, and what the answer itself shows.
//! The step `answers` of the checks tries that on solutions with other fields and functions.

mod stored;

use crate::files::{read_text, root};
use crate::paste::paste_answer;
use crate::through::{Through, parts_of};
use crate::{editions, tree};
use course::{
    Answer, Course, Edition, Part, Piece, Result, Solutions, SolvedCrate, about, edition,
};
use labos::files::with_slashes;
use sources::{Item, imports, items, tasks_in, tokens, with_lines_at_task, without_comments};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use stored::{Contents, Section};

pub const FOLDER: &str = "staff/answers";

/// The sources of the students' crates at one point of the course.
pub type Sources = BTreeMap<PathBuf, String>;

pub fn of(course: &Course) -> Result<Solutions> {
    let marked = marked_sources()?;
    let answers = answers(course, &marked)?;
    let skeleton = sources(&marked, &Through::nothing(course))?;
    let crates = solved_crates(course, skeleton, &answers)?;
    Ok(Solutions { answers, crates })
}

/// Returns the answers in course order.
pub fn answers(course: &Course, marked: &Sources) -> Result<Vec<Answer>> {
    let stages = Through::all(course);
    let skeleton = sources(marked, &stages[0])?;
    let mut answers = Vec::new();
    let parts = parts_of(course);
    for (part, through) in parts.zip(&stages[1..]) {
        let reference = sources(marked, through)?;
        for step in 1..=part.steps().len() {
            let file = root().join(FOLDER).join(file_in(edition(), part, step));
            // A course may add steps without answers.
            if file.exists() {
                let text = with_names_of_edition(part, &read_text(&file)?);
                let mut answer =
                    answer(&text, part, &skeleton, &reference).map_err(about(&file))?;
                answer.assumes.iter_mut().for_each(|given| solve_if_task(given, &answers));
                answers.push(Answer { part: part.name.clone(), step, ..answer });
            }
        }
    }
    Ok(answers)
}

/// Pastes the answers into each crate, up to the first part of another crate. A crate is left out
/// if one of these steps has no answer.
fn solved_crates(
    course: &Course,
    mut sources: Sources,
    answers: &[Answer],
) -> Result<Vec<SolvedCrate>> {
    let parts: Vec<&Part> = parts_of(course).collect();
    let of_part =
        |part: &Part| answers.iter().filter(|it| it.part == part.name).collect::<Vec<_>>();
    let mut crates: Vec<SolvedCrate> = Vec::new();
    let mut seen = Vec::new();
    for parts in parts.chunk_by(|one, next| one.student_crate() == next.student_crate()) {
        let name = parts[0].student_crate();
        let is_complete = |part: &&Part| of_part(part).len() == part.steps().len().max(1);
        let is_first = !seen.contains(&name);
        seen.push(name);
        if !is_first || !parts.iter().all(is_complete) {
            continue;
        }
        for part in parts {
            of_part(part).into_iter().try_for_each(|it| paste_answer(&mut sources, part, it))?;
        }
        let folder = Path::new(name).join("src");
        let mut solved = BTreeMap::new();
        for (path, text) in &sources {
            if let Ok(below) = path.strip_prefix(&folder) {
                let text = tree::adapt_for_handout(path, text)?;
                solved.insert(with_slashes(below).display().to_string(), text);
            }
        }
        crates.push(SolvedCrate {
            name: name.to_owned(),
            parts: parts.iter().map(|part| part.name.clone()).collect(),
            sources: solved,
        });
    }
    Ok(crates)
}

/// Returns the path of a step's file in a folder of answers: `raft/2a-7.rs`.
pub(crate) fn file_in(edition: &Edition, part: &Part, step: usize) -> PathBuf {
    let name = edition.name_in_files(part).to_lowercase();
    Path::new(part.student_crate()).join(format!("{name}-{step}.rs"))
}

/// Returns the students' crates as they are handed out, before rustfmt.
pub fn handed_out(through: &Through) -> Result<Sources> {
    sources(&marked_sources()?, through)
}

fn with_names_of_edition(part: &Part, text: &str) -> String {
    if edition().shares(part) { edition().names.translate(text) } else { text.to_owned() }
}

/// Returns the reference's crates, with their marks.
pub fn marked_sources() -> Result<Sources> {
    let mut files = tree::files(&root())?;
    files.retain(|path, _| tree::in_student_crate(path));
    Ok(tree::take_sources(&mut editions::with_names(files)?))
}

/// Like [`handed_out`], for sources that have been read already.
pub fn sources(marked: &Sources, through: &Through) -> Result<Sources> {
    let mut files = tree::strip_open_solutions(marked, through)?;
    editions::add_provided(&mut files)?;
    Ok(tree::take_sources(&mut files))
}

fn answer(text: &str, part: &Part, skeleton: &Sources, reference: &Sources) -> Result<Answer> {
    let stored = stored::read(text)?;
    let mut answer = Answer { why: stored.why, ..Answer::default() };
    for Section { file, contents } in stored.sections {
        match contents {
            Contents::Items(code) => {
                answer.pieces.extend(items(&code)?.into_iter().map(|item| piece(file, item)));
            }
            Contents::AtTask { item, lines } => answer.pieces.push(Piece {
                file: file.to_owned(),
                block: String::new(),
                code: lines,
                at_task_in: Some(item.to_owned()),
                around: around_task(skeleton, file, part, item)
                    .ok_or(format!("{item} in {file} has no TODO comment of {}", part.name))?,
            }),
            Contents::FromReference(names) => answer.pieces.extend(named(reference, file, &names)?),
            Contents::Assumes(names) => answer.assumes.extend(named(skeleton, file, &names)?),
        }
    }
    for of_file in answer.pieces.chunk_by(|one, next| one.file == next.file) {
        answer.assumes.extend(given_imports(of_file, skeleton));
    }
    Ok(answer)
}

/// Returns two lines of code before the TODO comment in an item, and one after it.
fn around_task(skeleton: &Sources, file: &str, part: &Part, item: &str) -> Option<[String; 2]> {
    const MARK: &str = "\0";
    let marked = with_lines_at_task(skeleton.get(Path::new(file))?, &part.name, item, MARK)?;
    let is_code = |line: &&str| !line.is_empty() && !line.starts_with("//");
    let lines: Vec<&str> = marked.lines().map(str::trim).filter(is_code).collect();
    let place = lines.iter().position(|line| *line == MARK)?;
    let after = lines.get(place + 1).copied().unwrap_or_default();
    Some([lines[place.saturating_sub(2)..place].join("\n"), after.to_owned()])
}

fn has_task(code: &str) -> bool {
    !tasks_in(Path::new(""), code, &tokens(code.as_bytes())).is_empty()
}

/// An assumed function may be the task of an earlier step. It then gets that step's answer.
fn solve_if_task(given: &mut Piece, earlier: &[Answer]) {
    if !has_task(&given.code) {
        return;
    }
    let name = |piece: &Piece| Some(items(&piece.in_block()).ok()?.first()?.full_name());
    let mut pieces = earlier.iter().flat_map(|answer| &answer.pieces);
    if let Some(solved) = pieces.rfind(|it| it.file == given.file && name(it) == name(given)) {
        *given = solved.clone();
    }
}

/// Returns the skeleton's imports that the pieces of one file use. A learner may have deleted them.
fn given_imports(pieces: &[Piece], skeleton: &Sources) -> Vec<Piece> {
    let file = &pieces[0].file;
    let mut given = skeleton.get(Path::new(file)).map(|text| imports(text)).unwrap_or_default();
    given.retain(|import| pieces.iter().any(|piece| import.is_used_in(&piece.code)));
    let piece = |code| Piece { file: file.clone(), code, ..Piece::default() };
    given.into_iter().map(|import| piece(import.line)).collect()
}

/// Returns the items of a file that have these names, without the TODO comments of later parts.
fn named(sources: &Sources, file: &str, names: &[&str]) -> Result<Vec<Piece>> {
    let source = sources.get(Path::new(file)).ok_or(format!("the handout has no file {file}"))?;
    // A mark may leave a blank line at the start of a body.
    let source = without_comments(Path::new(file), source, |_| true).replace("{\n\n", "{\n");
    let all = items(&source)?;
    let find = |name: &&str| {
        let item = all.iter().find(|item| item.full_name() == *name);
        Ok(piece(file, item.ok_or(format!("{file} has no item {name}"))?.clone()))
    };
    names.iter().map(find).collect()
}

fn piece(file: &str, item: Item) -> Piece {
    Piece { file: file.to_owned(), block: item.block, code: item.code, ..Piece::default() }
}

#[cfg(test)]
mod tests;
