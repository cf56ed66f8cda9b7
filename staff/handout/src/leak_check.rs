//! Looks for lines of a solution in a tree whose students have yet to write that solution. Such
//! lines may be in the guide or in a stray file, such as an editor's backup copy.
//!
//! A line belongs to a solution if it is long enough to be specific, and if it appears only in
//! the answers, or in the reference where marks cover it.

use super::marks::MarkedSource;
use super::through::Through;
use super::tree::{self, Tree, in_student_crate};
use crate::solutions::{answers, marked_sources};
use course::{Answer, Result, edition};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Included, Unbounded};
use std::path::Path;

#[derive(Debug, Default)]
pub struct SolutionLines {
    /// The lines of solutions, with the part of each mark that covers them.
    parts_by_line: BTreeMap<String, BTreeSet<String>>,
    /// Those of them that are not comments. The guide may explain a thing in a comment's words.
    code_lines: BTreeSet<String>,
    /// The lines that no mark covers.
    given_lines: BTreeSet<String>,
}

/// The minimum length of a line that can reveal a solution. Shorter lines, such as `return None;`
/// and `} else {`, reveal nothing.
const MIN_LEAK_LENGTH: usize = 13;

/// The minimum length in the guide. It is higher, because examples in the guide share common lines
/// with solutions, such as `thread::spawn(move || {`.
const MIN_LEAK_LENGTH_IN_GUIDE: usize = 30;

impl SolutionLines {
    /// Reads the sources of the student's crates that a completely filled-in handout contains, and
    /// the answers.
    pub fn read(through: &Through) -> Result<SolutionLines> {
        let mut solutions = SolutionLines::default();
        let sources = marked_sources()?;
        let whole = tree::strip_open_solutions(&sources, &through.everything())?;
        for (path, text) in sources.iter().filter(|(path, _)| whole.contains_key(*path)) {
            let about = |problem| format!("{}:{problem}", path.display());
            solutions.add_source(text, through).map_err(about)?;
        }
        for answer in answers(&edition().course, &sources)? {
            solutions.add_answer(&answer);
        }
        Ok(solutions)
    }

    /// Its comments do not count, because it repeats the doc comments of the skeleton.
    fn add_answer(&mut self, answer: &Answer) {
        for line in answer.pieces.iter().flat_map(|piece| piece.code.lines()) {
            if !line.trim_start().starts_with("//") {
                self.code_lines.insert(line.trim().to_owned());
                let parts = self.parts_by_line.entry(line.trim().to_owned()).or_default();
                parts.insert(answer.part.clone());
            }
        }
    }

    fn add_source(&mut self, text: &str, through: &Through) -> Result<()> {
        for (line, part) in text.lines().zip(MarkedSource::read(text, through)?.part_of_each_line())
        {
            if part.is_some() && !line.trim_start().starts_with("//") {
                self.code_lines.insert(line.trim().to_owned());
            }
            let line = without_comment_marker(line).to_owned();
            let _ = match part {
                Some(part) => self.parts_by_line.entry(line).or_default().insert(part.to_owned()),
                None => self.given_lines.insert(line),
            };
        }
        Ok(())
    }

    /// Returns the lines that must not be in a tree where these parts are open, each with its file
    /// and number.
    pub fn leaks_in(&self, tree: &Tree, open: &[String]) -> Vec<String> {
        tree.iter().flat_map(|(path, text)| self.leaks_in_file(path, text, open)).collect()
    }

    fn leaks_in_file(&self, path: &Path, text: &[u8], open: &[String]) -> Vec<String> {
        let tells = |line: &str| {
            min_leak_length(path).is_some_and(|length| without_comment_marker(line).len() >= length)
        };
        let is_leak = |line: &str| {
            tells(line) && (self.is_secret(line, open) || self.quotes_secret(line, open))
        };
        let text = String::from_utf8_lossy(text);
        let leaks = text.lines().zip(1..).filter(|(line, _)| is_leak(line));
        let place = path.display();
        leaks.map(|(line, number)| format!("{place}:{number}: {}", line.trim())).collect()
    }

    /// Whether a line contains a long line of code from a solution, whole or cut off by `...`.
    fn quotes_secret(&self, line: &str, open: &[String]) -> bool {
        if self.given_lines.contains(without_comment_marker(line)) {
            return false;
        }
        // Chinese has no blank before a quotation.
        let is_separator = |sign: char| " `\">".contains(sign) || !sign.is_ascii();
        let after_separators = line.match_indices(is_separator).map(|(at, sign)| at + sign.len());
        [0].into_iter().chain(after_separators).any(|at| self.begins_with_secret(&line[at..], open))
    }

    fn begins_with_secret(&self, text: &str, open: &[String]) -> bool {
        let Some(beginning) = text.get(..MIN_LEAK_LENGTH_IN_GUIDE) else { return false };
        let is_quoted = |line: &str| {
            let before_dots = text.split_once("...").map(|(before, _)| before.trim_end());
            text.starts_with(line) || before_dots.is_some_and(|before| line.starts_with(before))
        };
        let later = self.code_lines.range::<str, _>((Included(beginning), Unbounded));
        let mut alike = later.take_while(|line| line.starts_with(beginning));
        alike.any(|line| is_quoted(line) && self.is_secret(line, open))
    }

    /// Whether a line appears only in solutions that are all still open.
    fn is_secret(&self, line: &str, open: &[String]) -> bool {
        let line = without_comment_marker(line);
        let is_open = |part: &String| open.contains(part);
        self.parts_by_line.get(line).is_some_and(|parts| parts.iter().all(is_open))
            && !self.given_lines.contains(line)
    }
}

/// Returns the text of a line without a comment marker.
fn without_comment_marker(line: &str) -> &str {
    line.trim().trim_start_matches(['/', '!']).trim()
}

/// Returns how long a line must be to count as a leak, or `None` for a file that is not checked.
/// The check covers the students' crates, the guide, and files at the root of the tree.
fn min_leak_length(path: &Path) -> Option<usize> {
    if in_student_crate(path) {
        return Some(MIN_LEAK_LENGTH);
    }
    let is_at_root = path.parent() == Some(Path::new(""));
    (is_at_root || path.starts_with("docs")).then_some(MIN_LEAK_LENGTH_IN_GUIDE)
}

#[cfg(test)]
mod tests;
