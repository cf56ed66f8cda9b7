//! Finds the open tasks in a source: `todo!("2A: ...")` in code, and comments that begin with
//! `TODO 2A: `. Strings and other comments contain no tasks.

use crate::head::Head;
use crate::scan::{Scope, skipped_length};
use crate::tokens::{is_group, is_punctuation, is_word, string_value};
use crate::{Unreadable, tokens};
use proc_macro2::TokenTree::{Group, Literal};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use std::ops::Range;
use std::path::{Path, PathBuf};

const MACRO: &str = "todo";

const COMMENT: &str = "// TODO ";

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Task {
    /// The part that the task belongs to: `2A`.
    pub part: String,
    pub file: PathBuf,
    /// The line, from 1.
    pub line: usize,
    pub what: String,
    /// Whether it is a TODO comment, and not a `todo!`.
    pub is_comment: bool,
    /// The names that a step may use for the task, the most specific first: `State::tick`, `tick`,
    /// `election.rs`.
    pub names: Vec<String>,
}

/// What surrounds a byte of a source.
#[derive(Default)]
struct Surroundings {
    /// The names of the functions and types around it, the most specific first.
    names: Vec<String>,
    /// Where the last token before it ends.
    gap: usize,
    /// The tokens of its group, from the first that does not end before it.
    rest: Vec<TokenTree>,
}

/// Whether a source may have a task, or may name a file outside its crate that has one. This is
/// much faster than finding its tokens.
pub fn may_lead_to_task(text: &str) -> bool {
    [MACRO, COMMENT, "[path", "include!"].iter().any(|mark| text.contains(mark))
}

/// If the tokens are unknown, whatever looks like a task counts. So a file that is being edited
/// never seems to be done.
pub fn tasks_in(file: &Path, text: &str, tokens: &Result<TokenStream, Unreadable>) -> Vec<Task> {
    let mut tasks = Vec::new();
    for (at, mark) in text.match_indices(MACRO).chain(text.match_indices(COMMENT)) {
        let is_comment = mark == COMMENT;
        let found = match tokens {
            Ok(tokens) => task_at(text, at, tokens),
            Err(_) => likely_task_at(text, at).map(|words| (words, Vec::new())),
        };
        let Some((words, mut names)) = found else { continue };
        let Some((part, what)) = words.split_once(": ") else { continue };
        names.extend(file.file_name().map(|name| name.to_string_lossy().into_owned()));
        let line = text[..at].matches('\n').count() + 1;
        let file = file.to_owned();
        tasks.push(Task { part: part.into(), file, line, what: what.into(), is_comment, names });
    }
    course::sorted::sort_by_key(&mut tasks, |task| task.line);
    tasks
}

/// Replaces a part's TODO comment in the item with this name. Returns `None` if there is no such
/// comment on lines of its own.
pub fn with_lines_at_task(source: &str, part: &str, item: &str, code: &str) -> Option<String> {
    let tasks = tasks_in(Path::new(""), source, &tokens(source.as_bytes()));
    let is_meant = |task: &&Task| task.part == part && task.names.iter().any(|name| name == item);
    let mut lines: Vec<String> = source.lines().map(String::from).collect();
    let comment = tasks.iter().filter(is_meant).find_map(|task| lines_of_comment(source, task))?;
    let (indent, _) = lines[comment.start].split_once(COMMENT)?;
    let indented = |line| format!("{indent}{line}").trim_end().to_owned();
    let code: Vec<String> = code.lines().map(indented).collect();
    lines.splice(comment, code);
    Some(lines.join("\n") + "\n")
}

/// Removes the TODO comments of some tasks, with the blank lines that would be left over.
pub fn without_comments(file: &Path, source: &str, is_meant: impl Fn(&Task) -> bool) -> String {
    let tasks = tasks_in(file, source, &tokens(source.as_bytes()));
    let mut lines: Vec<&str> = source.lines().collect();
    for task in tasks.iter().rev().filter(|task| is_meant(task)) {
        let Some(comment) = lines_of_comment(source, task) else { continue };
        let at = comment.start;
        lines.drain(comment);
        let before = at.checked_sub(1).map(|before| lines[before].trim());
        let after = lines.get(at).map(|line| line.trim());
        if after == Some("") && before.is_none_or(|line| line.is_empty() || line.ends_with('{')) {
            lines.remove(at);
        } else if before == Some("") && after.is_none_or(|line| line.starts_with('}')) {
            lines.remove(at - 1);
        }
    }
    lines.join("\n") + "\n"
}

/// Returns the lines of a TODO comment, counted from 0, unless it follows code on its line.
fn lines_of_comment(source: &str, task: &Task) -> Option<Range<usize>> {
    let start = task.line - 1;
    let mut lines = source.lines().skip(start).map(str::trim);
    lines.next().filter(|line| line.starts_with(COMMENT))?;
    let more = lines.take_while(|line| line.starts_with("// ") && !line.starts_with(COMMENT));
    Some(start..task.line + more.count())
}

/// Returns the words and the names of the task that begins at a byte.
fn task_at(text: &str, at: usize, tokens: &TokenStream) -> Option<(String, Vec<String>)> {
    let Surroundings { names, gap, rest } = surroundings(tokens.clone(), at)?;
    let is_in_token = rest.first().is_some_and(|token| token.span().byte_range().start <= at);
    let words = match &rest[..] {
        _ if !is_in_token && !ends_in_comment(text.get(gap..at)?) => comment_in(&text[at..])?,
        [word, sign, Group(input), ..]
            if is_in_token && is_word(word, &[MACRO]) && is_punctuation(sign, '!') =>
        {
            let Literal(words) = input.stream().into_iter().next()? else { return None };
            string_value(&words)?
        }
        _ => return None,
    };
    Some((words, names))
}

fn likely_task_at(text: &str, at: usize) -> Option<String> {
    let (before, rest) = text.split_at(at);
    if before.rsplit('\n').next()?.contains("//") {
        return None;
    }
    comment_in(rest).or_else(|| {
        let string = rest.strip_prefix("todo!")?.split('"').nth(1)?;
        Some(string.lines().next()?.trim_end_matches([' ', '\\']).to_owned())
    })
}

/// Returns `None` for a byte that the compiler always leaves out.
fn surroundings(mut stream: TokenStream, at: usize) -> Option<Surroundings> {
    let mut found = Surroundings::default();
    let mut owner = None;
    loop {
        let tokens: Vec<TokenTree> = stream.into_iter().collect();
        let place = tokens.partition_point(|token| token.span().byte_range().end <= at);
        let skips_it =
            |start| skipped_length(&tokens[start..], Scope::All).is_some_and(|n| start + n > place);
        if (0..place).any(skips_it) {
            return None;
        }
        let (before, rest) = tokens.split_at(place);
        let group = match rest {
            [Group(group), ..] if group.span().byte_range().start < at => group,
            _ => {
                let gap = before.last().map_or(found.gap, |token| token.span().byte_range().end);
                return Some(Surroundings { gap, rest: rest.to_vec(), ..found });
            }
        };
        let ends_item = |it: &TokenTree| is_punctuation(it, ';') || is_group(it, Delimiter::Brace);
        let header = before.rsplit(ends_item).next().unwrap_or_default();
        let head = Head::of(header);
        if ["fn", "struct", "enum"].contains(&head.kind) {
            let in_full = owner.take().map(|owner| format!("{owner}::{}", head.name));
            found.names.splice(..0, in_full.into_iter().chain([head.name]));
        } else {
            owner = (head.kind == "impl").then_some(head.name);
        }
        found.gap = group.span().byte_range().start + 1;
        stream = group.stream();
    }
}

/// Whether a comment is open at the end of some text between two tokens.
fn ends_in_comment(gap: &str) -> bool {
    !format!("{gap} word").parse::<TokenStream>().is_ok_and(|tokens| !tokens.is_empty())
}

/// Returns the words of the TODO comment at the start of a text, with the lines that continue it.
fn comment_in(text: &str) -> Option<String> {
    let mut lines = text.strip_prefix(COMMENT)?.lines().map(str::trim);
    let first = lines.next()?.to_owned();
    let more = lines.map_while(|line| line.strip_prefix("// "));
    let more = more.take_while(|line| !line.starts_with("TODO "));
    Some(more.fold(first, |all, line| all + " " + line))
}

#[cfg(test)]
mod tests;
