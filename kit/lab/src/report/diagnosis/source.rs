//! Reads a line of the learner's code, with the lines that a reader needs around it.

use course::{SortedSet, root, student_crates};
use explain::Place;
use serde::{Deserialize, Serialize};
use std::fs;
use std::ops::{Range, RangeInclusive};
use std::path::{Component, Path};

/// A statement is shown with at most this many of its other lines.
const MAX_OTHER_LINES: usize = 2;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SourceLine {
    pub file: String,
    /// Counts from 1.
    pub number: usize,
    /// The function around the line, if its indentation shows one.
    pub function: Option<String>,
    /// The numbers of the lines of its statement.
    pub statement: RangeInclusive<usize>,
    /// Where its code begins. It counts from 1.
    pub column: usize,
    /// Its statement, and the start of the block that this opens. The picture may be drawn after
    /// the learner has edited the file.
    #[serde(default)]
    pub code: Vec<String>,
    /// Whether its function only passes on a lock's guard, a closure or a message.
    #[serde(skip)]
    pub is_in_wrapper: bool,
}

impl SourceLine {
    /// Reads the line at `file:line`. Returns `None` unless a student's crate contains that line.
    pub(crate) fn at(place: &str) -> Option<SourceLine> {
        let Place { file, line } = Place::parse(place)?;
        let text = is_learners(&file).then(|| read(&file))??;
        SourceLine::in_text(file, &text, line as usize)
    }

    pub(super) fn in_text(file: String, text: &str, number: usize) -> Option<SourceLine> {
        let lines: Vec<&str> = text.lines().collect();
        let index = number.checked_sub(1).filter(|index| *index < lines.len())?;
        let is_unfinished = |line: &&&str| !code_of(line).ends_with([';', '{', '}', ',']);
        let is_only_brackets = |line: &&&str| !line.contains(char::is_alphanumeric);
        // A lock is often released at a closing brace, which says nothing without its statement.
        let above = lines[1..=index].iter().rev().take_while(is_only_brackets).count();
        let is_in_block =
            |line: &&&str| line.trim() != "}" || indentation(line) >= indentation(lines[index]);
        let following = lines[index + 1..].iter().take_while(is_in_block).count();
        let below = lines[index..].iter().take_while(is_unfinished).take(following).count();
        let statement = number - above.min(MAX_OTHER_LINES)..=number + below.min(MAX_OTHER_LINES);
        let (start, function) = function_around(&lines[..=index]).unzip();
        let is_in_wrapper = start.is_some_and(|start| is_wrapper(&lines[start..]));
        let column = 1 + lines[index].chars().take_while(|it| it.is_whitespace()).count();
        let opens_block = code_of(lines[statement.end() - 1]).ends_with('{');
        let end = statement.end() + if opens_block { MAX_OTHER_LINES } else { 0 };
        let code = &lines[statement.start() - 1..end.min(lines.len())];
        let written = code.iter().filter(|line| !line.trim().is_empty());
        let depth = written.map(|line| indentation(line)).min().unwrap_or(0);
        let code = code.iter().map(|line| line.get(depth..).unwrap_or(line).to_owned()).collect();
        Some(SourceLine { file, number, function, statement, column, code, is_in_wrapper })
    }

    pub(crate) fn place(&self) -> String {
        format!("{}:{}", self.file, self.number)
    }

    pub(crate) fn has_function_of(&self, other: &SourceLine) -> bool {
        self.file == other.file && self.function == other.function
    }

    /// Names the function at `file:line`, or else that place.
    pub(crate) fn name_of(place: &str) -> String {
        let function = SourceLine::at(place).and_then(|line| line.function);
        function.map_or(place.to_owned(), |function| format!("`{function}`"))
    }
}

/// Whether a file is a source of a student's crate. Its step tests belong to the course.
fn is_learners(file: &str) -> bool {
    let path = Path::new(file);
    let is_plain = path.components().all(|part| matches!(part, Component::Normal(_)));
    let mut sources = student_crates().iter().map(|name| Path::new(name).join("src"));
    let own = sources.find_map(|folder| path.strip_prefix(folder).ok());
    is_plain && own.is_some_and(|own| !own.starts_with("steps") && own != Path::new("steps.rs"))
}

/// Returns a file in which each block of these lines has lost its common indentation, which a
/// narrow screen needs.
pub(super) fn unindented(file: &str, numbers: &[usize]) -> Option<String> {
    let text = read(file)?;
    let mut lines: Vec<&str> = text.lines().collect();
    let numbers = Vec::from_iter(SortedSet::from_iter(numbers.iter().copied()));
    // The renderer also shows a single line between two others.
    for block in numbers.chunk_by(|one, next| next - one <= 2) {
        let block = lines.get_mut(block[0] - 1..block[block.len() - 1])?;
        let code = block.iter().filter(|line| !line.trim().is_empty());
        let depth = code.map(|line| indentation(line)).min().unwrap_or(0);
        block.iter_mut().for_each(|line| *line = line.get(depth..).unwrap_or(line));
    }
    Some(lines.join("\n") + "\n")
}

fn read(file: &str) -> Option<String> {
    let text = fs::read_to_string(root().join(file)).ok()?;
    Some(text.trim_start_matches('\u{feff}').to_owned())
}

/// Returns the bytes of a line's first word. A longer underline would leave no room for its label.
pub(super) fn first_word(text: &str, number: usize) -> Option<Range<usize>> {
    let mut lines = text.split_inclusive('\n');
    let before: usize = lines.by_ref().take(number - 1).map(str::len).sum();
    let line = lines.next()?.trim_end();
    let code = line.trim_start();
    let word = code.find(|it: char| !it.is_alphanumeric()).unwrap_or(code.len());
    let start = before + indentation(line);
    Some(start..start + word.max(code.chars().next().map_or(0, char::len_utf8)))
}

/// `lines` begin with the signature of a function.
fn is_wrapper(lines: &[&str]) -> bool {
    let Some(end) = lines.iter().position(|line| line.contains('{')) else { return false };
    let passes_on = |line: &&str| {
        line.split_once("->").is_some_and(|(_, result)| result.contains("Guard"))
            || ["Fn(", "FnOnce(", "FnMut("].iter().any(|it| line.contains(it))
    };
    let body = lines[end + 1..].iter().filter(|line| !code_of(line).is_empty());
    let body = Vec::from_iter(body.take_while(|line| indentation(line) > indentation(lines[0])));
    // A single line decides nothing by itself, unless it contains a closure.
    lines[..=end].iter().any(passes_on) || matches!(body[..], [line] if !line.contains('|'))
}

/// Returns the first line and the name of the function that contains the last of these lines.
fn function_around(lines: &[&str]) -> Option<(usize, String)> {
    let mut depth = usize::MAX;
    for (index, line) in lines.iter().enumerate().rev().filter(|it| !code_of(it.1).is_empty()) {
        // A signature of several lines ends at the depth at which it begins.
        let continues_signature =
            line.trim_start().starts_with([')', '{']) || line.trim() == "where";
        if indentation(line) >= depth || continues_signature {
            continue;
        }
        // A closing brace is inside the block that opens at its own depth.
        depth = indentation(line) + usize::from(line.trim_start().starts_with('}'));
        let mut words = code_of(line).split(|it: char| !it.is_alphanumeric() && it != '_');
        if words.any(|word| word == "fn") {
            return words.next().filter(|name| !name.is_empty()).map(|name| (index, name.into()));
        }
    }
    None
}

fn code_of(line: &str) -> &str {
    line.split("//").next().unwrap_or_default().trim()
}

fn indentation(line: &str) -> usize {
    line.len() - line.trim_start().len()
}
