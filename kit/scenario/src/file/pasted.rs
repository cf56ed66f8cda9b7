//! Finds the scenario in a report of the hunt that was pasted into a file:
//!
//! ```text
//! note: the scenario of part 2A, where A is S2, B is S0, C is S1
//!     1  start 3 servers
//!     2  isolate S2
//!     3  settle   # ends every scenario
//! note: ...
//! ```
//!
//! Up to 2026.9, the heading began with `scenario`, and the rest had a column of labels.

use super::lines::Line;
use super::{FILE_NAME, LineError, read_step};
use crate::Step;

/// Returns the name of the part, if this line is the heading of a scenario in a report.
pub(super) fn part_in_heading(line: &Line) -> Option<String> {
    match line.text.to_lowercase().split_whitespace().collect::<Vec<_>>()[..] {
        ["scenario", "of", "part", name, ..]
        | ["note:", "the", "scenario", "of", "part", name, ..] => {
            Some(name.trim_end_matches([',', ';']).to_owned())
        }
        _ => None,
    }
}

/// Returns the version of the language. A heading, which may take several lines, names it only if
/// it is not 1.
pub(super) fn version(lines: &[Line], heading: usize) -> u32 {
    let lines = lines[heading..].iter().take_while(|line| continues_heading(line));
    let text = lines.map(|line| line.text.as_str()).collect::<Vec<_>>().join(" ");
    if text.contains("version 2") { 2 } else { 1 }
}

/// Puts servers in the place of a step's letters. `cast` is a text such as `A is S2, B is S0`.
#[must_use]
pub fn with_servers(step: &str, cast: &str) -> String {
    replaced(step, &pairs(cast))
}

/// Returns the lines of a report, with letters in the place of the servers that its heading names.
pub(super) fn with_letters(lines: Vec<Line>, heading: usize) -> Vec<Line> {
    let head = lines[heading..].iter().take_while(|line| line.numbered_words().0.is_none());
    let head = head.map(|line| line.text.as_str()).collect::<Vec<_>>().join(" ");
    let letters: Vec<(&str, &str)> = pairs(&head).into_iter().map(|it| (it.1, it.0)).collect();
    let with_letters = |line: Line| match line.numbered_words().0 {
        Some(_) => Line { text: replaced(&line.text, &letters), ..line },
        None => line,
    };
    lines.into_iter().map(with_letters).collect()
}

/// Returns each letter of a cast with its server.
fn pairs(cast: &str) -> Vec<(&str, &str)> {
    let words: Vec<&str> = cast.split([' ', ',', ';']).filter(|word| !word.is_empty()).collect();
    let is_letter = |word: &str| matches!(word.as_bytes(), [b'A'..=b'G']);
    let triples = words.windows(3).filter(|it| is_letter(it[0]) && it[1] == "is");
    triples.map(|it| (it[0], it[2])).collect()
}

fn replaced(step: &str, words: &[(&str, &str)]) -> String {
    let replace = |piece: &str| {
        let word = piece.trim_end_matches([' ', ',']);
        match words.iter().find(|(old, _)| *old == word) {
            Some((_, new)) => format!("{new}{}", &piece[word.len()..]),
            None => piece.to_owned(),
        }
    };
    step.split_inclusive([' ', ',']).map(replace).collect()
}

/// Returns the lines with the steps. The line at the index `heading` is the heading.
pub(super) fn step_lines(lines: &[Line], heading: usize) -> Result<&[Line], LineError> {
    // A long heading takes several lines.
    let continued = lines[heading + 1..].iter().take_while(|line| continues_heading(line)).count();
    let (head, rest) = lines.split_at(heading + 1 + continued);
    if head[heading..].iter().any(|line| line.text.contains(FILE_NAME)) {
        let problem = format!(
            "the report lists only some actions: use cargo lab keep, or copy the run's {FILE_NAME}"
        );
        return Err(LineError { line: lines[heading].number, problem });
    }
    let count = rest.iter().take_while(|line| !continues_report(line)).count();
    let (steps, tail) = rest.split_at(count);
    if let Some(stray) = head.iter().chain(tail).find(|line| step_in(line).is_some()) {
        let problem = "this action is outside the scenario of the pasted report: move or delete it";
        return Err(LineError { line: stray.number, problem: problem.into() });
    }
    // The report adds the `settle` that follows every scenario.
    Ok(match steps {
        [before @ .., last] if step_in(last) == Some(Step::Settle {}) => before,
        _ => steps,
    })
}

fn step_in(line: &Line) -> Option<Step> {
    read_step(&line.numbered_words().1).ok()
}

fn continues_heading(line: &Line) -> bool {
    line.numbered_words().0.is_none() && step_in(line).is_none()
}

/// The rest of a report has labels, or is left out with `...`.
fn continues_report(line: &Line) -> bool {
    let has_label = line.text.split_once("  ").is_some_and(|(label, _)| label.len() < 9);
    (has_label || line.text.starts_with("note: ") || line.text == "...") && continues_heading(line)
}
