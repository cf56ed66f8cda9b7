//! `lab solution`: prints the reference's code for a step or a part. It changes no file.

use crate::arguments::Place;
use crate::exit::CommandError;
use crate::position::{Position, current_part};
use crate::report::terminal;
use crate::steps::check_number;
use course::{Course, MAKE, Part, Piece, Solutions, root, sorted};
use std::fs;

pub fn solution(course: &Course, place: &Place) -> Result<String, CommandError> {
    let solutions = read()?;
    let named = place.part_in(course)?;
    let part = named.unwrap_or_else(|| current_part(course));
    let step = match place.step {
        Some(number) => check_number(part, number).map(|()| Some(number))?,
        None if place.is_whole_part => None,
        None => {
            let position = Position::find(course, part)?;
            // The code of an earlier part's step would undo the work on this part.
            let is_of_part = position.steps.part.name == part.name;
            position.step().map(|step| step.row.number).filter(|_| is_of_part)
        }
    };
    let mut pieces = solutions.pieces;
    pieces.retain(|it| it.part == part.name && step.is_none_or(|step| it.helps.contains(&step)));
    Ok(describe(part, step, &pieces))
}

/// Returns a line for a part that is done, if this tree has solutions.
pub fn where_to_compare(part: &Part) -> String {
    if !is_available() {
        return String::new();
    }
    format!("see   {MAKE} solution-{} shows the reference's code, to compare\n", part.name)
}

pub fn is_available() -> bool {
    root().join(Solutions::FILE).exists()
}

fn read() -> Result<Solutions, String> {
    let file = Solutions::FILE;
    if is_available() {
        let bytes = fs::read(root().join(file)).unwrap_or_default();
        let advice = format!("run {MAKE} upgrade DIR=... in a clone of the kit");
        return Solutions::decode(&bytes).ok_or(format!("{file} is damaged: {advice}"));
    }
    Err(match root().join("staff").is_dir() {
        true => format!(
            "this tree is the reference itself; to do the labs, run {MAKE} learn DIR=../my-raft"
        ),
        false => format!(
            "a handout for a class contains no solutions: try {MAKE} hint, or ask your staff"
        ),
    })
}

/// The step's own code comes last, and its longest function at the very end,
/// where it stays on the screen.
fn describe(part: &Part, step: Option<usize>, pieces: &[Piece]) -> String {
    let name = &part.name;
    let title = step.map_or(name.clone(), |step| format!("{name}, step {step}"));
    let is_own = |piece: &&Piece| step.is_none_or(|step| piece.solves.contains(&step));
    let (mut own, mut helpers): (Vec<&Piece>, Vec<&Piece>) = pieces.iter().partition(is_own);
    if step.is_some() {
        sorted::sort_by_key(&mut own, |piece| piece.code.len());
    }
    helpers.retain(|piece| !is_in_tree(piece));
    if own.is_empty() && helpers.is_empty() {
        return format!("// {title} has no code of its own: see {MAKE} solution-{name}.\n");
    }
    let mut text =
        section(&format!("What {title} needs from elsewhere in the reference"), &helpers);
    text += &section(&format!("The reference's code for {title}"), &own);
    if part.steps().is_empty() {
        text += "// It fills in the guided skeleton, which your clone of the kit contains.\n";
    } else if !helpers.is_empty() && !own.is_empty() {
        text += "// It uses the code further up. Copy that too, or use your own instead.\n";
    }
    let lines = text.lines().count();
    if lines > terminal::screen().height {
        text += &format!("// {title}: {lines} lines. Scroll up, or use {MAKE} solution | more.\n");
    }
    text
}

fn section(heading: &str, pieces: &[&Piece]) -> String {
    let mut text = if pieces.is_empty() { String::new() } else { format!("// ==== {heading}\n\n") };
    for group in pieces.chunk_by(|one, next| one.file == next.file && one.block == next.block) {
        let Piece { file, block, .. } = group[0];
        let code = group.iter().map(|piece| piece.code.as_str()).collect::<Vec<_>>().join("\n\n");
        let code = if block.is_empty() { code } else { format!("{block} {{\n{code}\n}}") };
        text += &format!("// ---- {file}\n{code}\n\n");
    }
    text
}

/// Whether the learner has copied this piece already.
fn is_in_tree(piece: &Piece) -> bool {
    let without_layout = |text: &str| text.replace([' ', '\t', '\r', '\n', ','], "");
    let source = fs::read_to_string(root().join(&piece.file)).unwrap_or_default();
    without_layout(&source).contains(&without_layout(&piece.code))
}
