//! Shortens the contents of a student's message, so that a row of a story fits on a line or two.

use viewer::mentions;

/// How a stored configuration begins in the contents of a message.
const CONFIGURATION: &str = r#""{\"number\":"#;

/// The number of characters from which inner values are left out, and that at which all ends.
const WANTED_CHARS: usize = 48;
const MAX_CHARS: usize = 72;

/// Brackets that are nested deeper are always left out.
const MAX_DEPTH: usize = 5;

/// Returns the number of a stored configuration in the contents of a message.
pub(super) fn configuration_in(contents: &str) -> Option<usize> {
    mentions::number_after(contents, CONFIGURATION)
}

pub(super) fn has_configuration(contents: &str) -> bool {
    configuration_in(contents).is_some()
}

/// `shard` is left out, because the story is about it.
pub(super) fn contents(text: &str, shard: Option<usize>) -> String {
    let mut text = with_configuration_named(text).unwrap_or_else(|| text.to_owned());
    if let Some(shard) = shard {
        text = text.replacen(&format!(" shard: {shard},"), "", 1);
    }
    let text = text.replace(" { ", "{").replace(" }", "}");
    let mut shorter = (2..=MAX_DEPTH).rev().map(|depth| up_to_depth(&text, depth));
    let text = shorter.find(|it| it.len() <= WANTED_CHARS).unwrap_or_else(|| up_to_depth(&text, 2));
    cut(&text, MAX_CHARS)
}

pub(super) fn cut(text: &str, characters: usize) -> String {
    match text.char_indices().nth(characters) {
        Some((end, _)) => format!("{}..", &text[..end]),
        None => text.to_owned(),
    }
}

fn with_configuration_named(text: &str) -> Option<String> {
    let number = configuration_in(text)?;
    let (before, rest) = text.split_once(CONFIGURATION)?;
    let (_, after) = rest.split_once(" bytes)")?;
    Some(format!("{before}<config {number}>{after}"))
}

/// Replaces what is inside more brackets than this with two dots.
fn up_to_depth(text: &str, limit: usize) -> String {
    let mut kept = String::new();
    let mut depth = 0_usize;
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let quoted = (first == '"').then(|| mentions::key(rest)).flatten();
        let (piece, after) = rest.split_at(quoted.map_or(first.len_utf8(), str::len));
        depth = depth.saturating_sub(usize::from(")]}".contains(first)));
        if depth <= limit {
            kept += piece;
        } else if !kept.ends_with("..") {
            kept += "..";
        }
        depth += usize::from("([{".contains(first));
        rest = after;
    }
    kept
}
