//! Checks the files that the compiler read for a submission. All of them must belong to the
//! submission, and none may contain a `static` that can change. Servers could use it to share
//! memory without the tests noticing. They could do so with a `thread_local!` as well, because a
//! single test thread calls several servers. The compiler refuses everything else that is forbidden
//! ([`restricted_handout`](super::restricted_handout)).

use crate::handout::tree::Tree;
use proc_macro2::{Delimiter, Literal, Span, TokenStream, TokenTree};
use std::collections::BTreeSet;
use std::path::PathBuf;

/// The first words of items that may contain a `static`.
const ITEM_KEYWORDS: [&str; 8] = ["async", "fn", "impl", "mod", "pub", "static", "trait", "unsafe"];

/// Returns the first problem: `raft/src/lib.rs:7: the servers of a test would share ...`.
pub fn find_forbidden_code(read: &BTreeSet<PathBuf>, sources: &Tree) -> Option<String> {
    read.iter().find_map(|path| {
        let place = path.display();
        let Some(text) = sources.get(path) else {
            return Some(format!("it includes {place}, which is not one of its sources"));
        };
        match first_static(text) {
            Ok(None) => None,
            Ok(Some(line)) => Some(format!(
                "{place}:{line}: the servers of a test would share this static: make it a field or \
                 a const"
            )),
            Err(why) => Some(format!("{place}: {why}")),
        }
    })
}

/// Returns the line of the first `static` that could change.
fn first_static(text: &[u8]) -> Result<Option<usize>, String> {
    let text = str::from_utf8(text).map_err(|error| error.to_string())?;
    // The compiler skips such a line, so it would not read the same code as this function.
    let script = text.trim_start_matches('\u{feff}').strip_prefix("#!");
    if script.is_some_and(|rest| !rest.starts_with('[')) {
        return Err(String::from("it begins with #!, like a script"));
    }
    let stream: TokenStream =
        text.parse().map_err(|error| format!("it is not valid Rust: {error}"))?;
    Ok(first_static_in(stream, false))
}

/// Searches tokens for such a `static`. In the input of a macro, every `static` counts, because the
/// macro may turn it into anything.
fn first_static_in(stream: TokenStream, in_macro: bool) -> Option<usize> {
    let mut found: Option<usize> = None;
    let mut find = |place: Span| {
        let line = place.start().line;
        found = Some(found.map_or(line, |first| first.min(line)));
    };
    let mut open = vec![(stream, in_macro)];
    while let Some((stream, in_macro)) = open.pop() {
        let tokens: Vec<TokenTree> = stream.into_iter().collect();
        let mut place = 0;
        while place < tokens.len() {
            let (before, after) = (&tokens[..place], &tokens[place + 1..]);
            match &tokens[place] {
                TokenTree::Group(group) => {
                    open.push((group.stream(), in_macro || is_macro_input(before)));
                }
                TokenTree::Ident(word)
                    if word == "static"
                        && !before.last().is_some_and(|sign| is_punctuation(sign, '\''))
                        && (in_macro || !is_constant(after)) =>
                {
                    find(word.span());
                }
                TokenTree::Literal(text) if string_hides_static(text) => find(text.span()),
                _ if !in_macro => place += test_item_length(&tokens[place..]),
                _ => {}
            }
            place += 1;
        }
    }
    found
}

/// Whether this string contains a call of a macro with a `static` in its input. Serde turns strings
/// into types and paths, so the macro would be expanded.
fn string_hides_static(text: &Literal) -> bool {
    let text = syn::parse_str::<syn::LitStr>(&text.to_string()).map(|text| text.value());
    let stream = text.ok().and_then(|text| text.parse::<TokenStream>().ok());
    let mut open = Vec::from_iter(stream);
    while let Some(stream) = open.pop() {
        let tokens: Vec<TokenTree> = stream.into_iter().collect();
        for (place, token) in tokens.iter().enumerate() {
            match token {
                TokenTree::Group(group) if !is_macro_input(&tokens[..place]) => {
                    open.push(group.stream())
                }
                TokenTree::Group(group) if first_static_in(group.stream(), true).is_some() => {
                    return true;
                }
                _ => {}
            }
        }
    }
    false
}

/// Whether a group after these tokens is the input of a macro: `m!(...)`, `macro_rules! m {...}`.
fn is_macro_input(before: &[TokenTree]) -> bool {
    match before {
        [.., sign, TokenTree::Ident(_)] if is_punctuation(sign, '!') => true,
        [.., sign] => is_punctuation(sign, '!'),
        [] => false,
    }
}

/// If an item that is only for unit tests begins here, returns how many tokens to skip, because
/// unit tests are not compiled. The item may be longer than that, but never shorter.
fn test_item_length(tokens: &[TokenTree]) -> usize {
    let mut place = 0;
    let mut is_test = false;
    while let [sign, TokenTree::Group(attribute), ..] = &tokens[place..]
        && is_punctuation(sign, '#')
    {
        is_test |= attribute.stream().to_string().replace(' ', "") == "cfg(test)";
        place += 2;
    }
    let is_item = matches!(&tokens[place..], [TokenTree::Ident(word), ..]
        if ITEM_KEYWORDS.iter().any(|item| word == item));
    if !is_test || !is_item {
        return 0;
    }
    let is_end = |token: &TokenTree| match token {
        TokenTree::Group(group) => group.delimiter() == Delimiter::Brace,
        _ => is_punctuation(token, ';') || is_punctuation(token, ','),
    };
    tokens[place..].iter().position(is_end).map_or(0, |end| place + end)
}

/// Whether a `static` consists of a name, a type and a value made of literals. Such a value
/// contains no lock and no cell. (The name of the type proves nothing: `use AtomicU64 as u64`.)
fn is_constant(after: &[TokenTree]) -> bool {
    let [TokenTree::Ident(_), colon, rest @ ..] = after else { return false };
    let Some(equals) = rest.iter().position(|token| is_punctuation(token, '=')) else {
        return false;
    };
    let mut value = rest[equals + 1..].iter().take_while(|token| !is_punctuation(token, ';'));
    is_punctuation(colon, ':') && value.all(is_literal)
}

fn is_literal(token: &TokenTree) -> bool {
    match token {
        TokenTree::Group(group) => group.stream().into_iter().all(|token| is_literal(&token)),
        TokenTree::Ident(word) => word == "true" || word == "false",
        TokenTree::Punct(_) | TokenTree::Literal(_) => true,
    }
}

fn is_punctuation(token: &TokenTree, sign: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == sign)
}

#[cfg(test)]
mod tests;
