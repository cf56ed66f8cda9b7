//! The marks in the students' crates: reads them, and removes from a source the solutions of parts
//! that are still open.
//!
//! A mark is a comment on its own line:
//!
//! ```text
//! // TASK 2A: sentence   first in a function's body: the rest of the body is the solution
//! // FROM 2B: sentence   before a field, an arm, a statement or an item: belongs to that part
//! // FROM 2C             as the first line of a file: the whole file belongs to it
//! ```
//!
//! If the part of a TASK is still open, the handout has a `todo!` with the sentence instead of the
//! solution. A program that gets there fails with that sentence. An open FROM leaves its sentence
//! as a comment, or nothing if it has no sentence. Each part can therefore be completed before the
//! next one exists. A sentence continues on the following lines if they begin with three more
//! spaces than a comment does.
//!
//! The sources are formatted, so the indentation shows what a mark covers. A TASK ends with its
//! block. A FROM also ends at a blank line or at the next mark, if these are not indented more than
//! the FROM. If a blank line follows the FROM, it heads a section, and blank lines do not end the
//! section. Among the lines that a mark covers, there may be marks of later parts.

mod task_text;

use super::through::Through;
use course::{Error, Result};
use std::collections::BTreeSet;
use std::iter;
use std::ops::Range;

pub(crate) use task_text::join_collapsing_blanks;

const MISSPELT_MARK_MESSAGE: &str =
    "this looks like a mark: write `// TASK 2A: sentence` or `// FROM 2A` on a line of its own";

const MISPLACED_TASK_MESSAGE: &str =
    "a TASK needs a sentence, and must be first in its function's body";

/// The index of a part that the edition lacks, such as `2023/5A`. It is never filled in, and sets
/// no task.
const NOT_IN_COURSE: usize = usize::MAX;

/// A mark. Its lines are counted from 0.
#[derive(Debug)]
struct Mark<'t> {
    is_task: bool,
    part: &'t str,
    /// The index of the part in the course, or [`NOT_IN_COURSE`].
    part_index: usize,
    sentence: String,
    /// The lines of the mark itself.
    own_lines: Range<usize>,
    /// The lines that it covers.
    covered_lines: Range<usize>,
}

/// A source of the reference, with its marks.
#[derive(Debug)]
pub(crate) struct MarkedSource<'t> {
    lines: Vec<&'t str>,
    marks: Vec<Mark<'t>>,
}

/// Returns the line of the first mark in a file, even if the mark is wrong. Lines are counted from
/// 1.
pub(crate) fn first_mark(text: &str) -> Option<usize> {
    text.lines().position(reads_like_a_mark).map(|line| line + 1)
}

/// Like [`first_mark`], for a file that is not Rust. There, `## Task 2A: vote` is a heading.
pub(crate) fn first_mark_in_non_rust(text: &str) -> Option<usize> {
    let is_shouted = |line: &str| line.contains("TASK ") || line.contains("FROM ");
    let is_mark = |line: &str| is_shouted(line) && reads_like_a_mark(line);
    text.lines().position(is_mark).map(|line| line + 1)
}

impl<'t> MarkedSource<'t> {
    /// Reads a source. The error begins with the line of the first wrong mark, counted from 1.
    pub(crate) fn read(text: &'t str, through: &Through) -> Result<MarkedSource<'t>> {
        let lines: Vec<&str> = text.lines().collect();
        let mut marks: Vec<Mark> = Vec::new();
        for at in (0..lines.len()).filter(|at| reads_like_a_mark(lines[*at])) {
            let about = |problem| format!("{}: {problem}", at + 1);
            let mark = Mark::read(&lines, at, through).map_err(about)?;
            let is_inside =
                |it: &&Mark| it.covered_lines.contains(&at) && it.part_index >= mark.part_index;
            if let Some(outer) = marks.iter().find(is_inside)
                && outer.part_index != NOT_IN_COURSE
            {
                let place = format!("whose mark in line {} covers this", outer.own_lines.start + 1);
                return Err(about(
                    format!("{} is not later than {}, {place}", mark.part, outer.part).into(),
                )
                .into());
            }
            marks.push(mark);
        }
        Ok(MarkedSource { lines, marks })
    }

    /// Whether the whole file belongs to a part that is still open.
    pub(crate) fn is_open(&self, through: &Through) -> bool {
        self.marks.first().is_some_and(|mark| mark.own_lines.start == 0 && !mark.is_filled(through))
    }

    /// Returns the names of the modules that have their own files and are compiled only for tests.
    pub(crate) fn test_modules(&self) -> Vec<&'t str> {
        let is_test = |(at, _): &(usize, &str)| {
            self.lines[self.attributes_start(*at)..*at].contains(&"#[cfg(test)]")
        };
        self.modules().filter(is_test).map(|(_, name)| name).collect()
    }

    /// Returns the names of the modules that have their own files.
    pub(crate) fn module_names(&self) -> Vec<&'t str> {
        self.modules().map(|(_, name)| name).collect()
    }

    /// Returns the source as it is handed out, without the declarations of modules that stay
    /// behind. If solutions were removed, the text still needs `rustfmt`.
    pub(crate) fn handed_out(&self, through: &Through, left_behind: &BTreeSet<String>) -> String {
        let mut kept: Vec<String> = Vec::new();
        let mut gone = vec![false; self.lines.len()];
        for (at, _) in self.modules().filter(|(_, name)| left_behind.contains(*name)) {
            gone[self.attributes_start(at)..=at].fill(true);
        }
        let mut at = 0;
        while at < self.lines.len() {
            match self.marks.iter().find(|mark| mark.own_lines.start == at) {
                Some(mark) if mark.is_filled(through) => at = mark.own_lines.end,
                Some(open) => {
                    let inner = self
                        .marks
                        .iter()
                        .filter(|it| open.covered_lines.contains(&it.own_lines.start));
                    kept.extend(open.placeholder_lines(open.is_task, &self.lines));
                    kept.extend(inner.flat_map(|mark| mark.placeholder_lines(false, &self.lines)));
                    at = open.covered_lines.end;
                }
                None => {
                    kept.extend((!gone[at]).then(|| self.lines[at].to_owned()));
                    at += 1;
                }
            }
        }
        join_collapsing_blanks(kept.iter().map(String::as_str))
    }

    /// Returns the part that each line belongs to. The lines of marks belong to none.
    pub(crate) fn part_of_each_line(&self) -> Vec<Option<&'t str>> {
        let mut parts = vec![None; self.lines.len()];
        for mark in &self.marks {
            parts[mark.own_lines.clone()].fill(None);
            parts[mark.covered_lines.clone()].fill(Some(mark.part));
        }
        parts
    }

    /// Returns the modules that have their own files, each with the line of its declaration.
    fn modules(&self) -> impl Iterator<Item = (usize, &'t str)> {
        self.lines.iter().enumerate().filter_map(|(at, line)| {
            let (before, name) = line.strip_suffix(';')?.rsplit_once("mod ")?;
            (before.is_empty() || before.starts_with("pub")).then_some((at, name))
        })
    }

    /// Returns the first line of the attributes and doc comments of the item at a line.
    fn attributes_start(&self, at: usize) -> usize {
        let is_attribute = |line: &&&str| line.starts_with("#[") || line.starts_with("///");
        at - self.lines[..at].iter().rev().take_while(is_attribute).count()
    }
}

impl<'t> Mark<'t> {
    fn read(lines: &[&'t str], at: usize, through: &Through) -> Result<Mark<'t>> {
        let (is_task, words) = parse_mark_keyword(lines[at]).ok_or(MISSPELT_MARK_MESSAGE)?;
        let (part, sentence) = words.split_once(':').unwrap_or((words, ""));
        let part_index = if part.contains('/') { NOT_IN_COURSE } else { through.position(part)? };
        let here = indent(lines[at]);
        let goes_on = |line: &&&str| indent(line) == here && line.trim().starts_with("//   ");
        let end = at + 1 + lines[at + 1..].iter().take_while(goes_on).count();
        let more = lines[at + 1..end].iter().map(|line| line.trim()[2..].trim());
        let sentence = iter::once(sentence.trim()).chain(more).collect::<Vec<_>>().join(" ");
        let before = lines[..at].iter().rfind(|line| !is_blank(line));
        if is_task && (sentence.is_empty() || !before.is_some_and(|line| line.ends_with('{'))) {
            return Err(MISPLACED_TASK_MESSAGE.to_owned().into());
        }
        let covered_lines = end..covered_end(lines, at, end, is_task)?;
        let is_code = |line: &&str| !is_blank(line) && !line.trim().starts_with("//");
        if !lines[covered_lines.clone()].iter().any(is_code) {
            return Err("the mark covers nothing".to_owned().into());
        }
        Ok(Mark { is_task, part, part_index, sentence, own_lines: at..end, covered_lines })
    }

    fn is_filled(&self, through: &Through) -> bool {
        self.part_index < through.filled().len()
    }

    /// Returns the lines that replace the mark while it is open.
    fn placeholder_lines(&self, in_body: bool, lines: &[&str]) -> Vec<String> {
        let task = format!("{}: {}", self.part, self.sentence);
        let indent = indent(lines[self.own_lines.start]);
        if self.part_index == NOT_IN_COURSE {
            let body = " ".repeat(indent) + "unimplemented!(\"this course does not need this\")";
            return Vec::from_iter(in_body.then_some(body));
        }
        match (self.sentence.is_empty(), in_body) {
            (true, _) => Vec::new(),
            (false, true) => task_text::task_as_todo(&task, indent),
            (false, false) => task_text::task_as_comment(&task, indent),
        }
    }
}

/// Returns the line after the last one that a mark covers. The mark is at line `at`, and the lines
/// that it covers begin at `begin`.
fn covered_end(lines: &[&str], at: usize, begin: usize, is_task: bool) -> Result<usize> {
    if at == 0 {
        return Ok(lines.len());
    }
    let here = indent(lines[at]);
    let heads_section = lines.get(begin).is_some_and(|line| is_blank(line));
    // Blank lines belong to what follows them.
    let next = |place: usize| lines[place..].iter().copied().find(|line| !is_blank(line));
    let ends = |place: &usize| {
        let depth = next(*place).map_or(0, indent);
        let is_gap = is_blank(lines[*place]) && !heads_section;
        let is_end = is_gap || parse_mark_keyword(lines[*place]).is_some();
        depth < here || (!is_task && depth == here && is_end)
    };
    let mut end = (begin..lines.len()).find(ends).unwrap_or(lines.len());
    let is_outside = next(end).is_some_and(|line| indent(line) < here);
    if is_outside && !next(end).is_some_and(|line| line.trim().starts_with(['}', ')', ']'])) {
        return Err(Error::from(format!(
            "line {} is indented less than the mark, but does not end a block",
            end + 1
        )));
    }
    while end > begin && is_blank(lines[end - 1]) {
        end -= 1;
    }
    Ok(end)
}

/// If a line is a mark, returns whether it is a TASK, and the words after TASK or FROM.
fn parse_mark_keyword(line: &str) -> Option<(bool, &str)> {
    let comment = line.trim().strip_prefix("// ")?;
    let task = comment.strip_prefix("TASK ").map(|words| (true, words));
    task.or_else(|| Some((false, comment.strip_prefix("FROM ")?)))
}

/// Whether a line is a mark, or has a comment that was probably meant as one: `# FROM 2B`,
/// `/// Task 2A: vote`. `// From 2A on` is prose.
fn reads_like_a_mark(line: &str) -> bool {
    if !has_keyword(line) {
        return false;
    }
    let comment = ["//", "#", "<!--", "/*"].iter().find_map(|sign| line.split_once(sign));
    let words =
        comment.map_or("", |(_, words)| words.trim_start_matches(['/', '!', '*', '#', ' ']));
    let words = words.to_ascii_uppercase();
    let part = ["TASK", "FROM"].iter().find_map(|word| words.strip_prefix(word));
    let part = part.and_then(|part| part.split([':', '-', '*']).next()).unwrap_or_default().trim();
    parse_mark_keyword(line).is_some()
        || (part.len() == 2 && part.starts_with(|c: char| c.is_ascii_digit()))
}

/// Whether a line contains TASK or FROM, in either case. Without optimization, this loop is several
/// times as fast as a search, and it runs on every line of the kit.
fn has_keyword(line: &str) -> bool {
    let mut rest = line.as_bytes();
    loop {
        match rest {
            [b'T' | b't', b'A' | b'a', b'S' | b's', b'K' | b'k', ..]
            | [b'F' | b'f', b'R' | b'r', b'O' | b'o', b'M' | b'm', ..] => return true,
            [_, after @ ..] => rest = after,
            [] => return false,
        }
    }
}

fn is_blank(line: &str) -> bool {
    line.trim().is_empty()
}

fn indent(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

#[cfg(test)]
mod tests;
