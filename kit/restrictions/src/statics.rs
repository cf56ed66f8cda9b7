//! Finds each `static` that can change. Servers could use it to share memory without the tests
//! noticing. They could do so with a `thread_local!` as well, because a single test thread calls
//! several servers.

use crate::tokens::{is_punctuation, string_value};
use proc_macro2::{Delimiter, Literal, Span, TokenStream, TokenTree};
use std::collections::BTreeSet;

/// The first words of items that may contain a `static`.
const ITEM_KEYWORDS: [&str; 8] = ["async", "fn", "impl", "mod", "pub", "static", "trait", "unsafe"];

/// Returns the lines of a file that contain a `static` that could change.
pub fn statics(file: TokenStream) -> BTreeSet<usize> {
    statics_in(file, false)
}

/// Searches tokens for such a `static`. In the input of a macro, every `static` counts, because the
/// macro may turn it into anything.
fn statics_in(stream: TokenStream, in_macro: bool) -> BTreeSet<usize> {
    let mut found = BTreeSet::new();
    let mut find = |place: Span| _ = found.insert(place.start().line);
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
    let text = string_value(text).filter(|text| text.contains('!'));
    let stream = text.and_then(|text| text.parse::<TokenStream>().ok());
    let mut open = Vec::from_iter(stream);
    while let Some(stream) = open.pop() {
        let tokens: Vec<TokenTree> = stream.into_iter().collect();
        for (place, token) in tokens.iter().enumerate() {
            match token {
                TokenTree::Group(group) if !is_macro_input(&tokens[..place]) => {
                    open.push(group.stream())
                }
                TokenTree::Group(group) if !statics_in(group.stream(), true).is_empty() => {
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

#[cfg(test)]
mod tests;
