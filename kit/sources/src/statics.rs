//! Finds each `static` that can change. Servers could use it to share memory without the tests
//! noticing. They could do so with a `thread_local!` as well, because a single test thread calls
//! several servers.
//!
//! The names in a static's type decide, so that the runner needs no second build. A macro can hide
//! a lock from that search, so grading also lets the compiler prove that the other statics are
//! immutable ([`with_proofs_for_statics`]).

use crate::mutable_types::MutableTypes;
use crate::tokens::{is_punctuation, is_word, string_value, tokens};
use proc_macro2::{Delimiter, Literal, Span, TokenStream, TokenTree};
use std::collections::BTreeSet;

/// The first words of items that may contain a `static`.
const ITEM_KEYWORDS: [&str; 8] = ["async", "fn", "impl", "mod", "pub", "static", "trait", "unsafe"];

/// The parts of `static NAME: Type = value;`.
struct Definition {
    type_tokens: Vec<TokenTree>,
    equals_sign: Span,
    semicolon: Span,
}

/// Returns the lines of a file that contain a `static` that could change.
pub fn statics(file: TokenStream, mutable: &MutableTypes) -> BTreeSet<usize> {
    let can_change = |definition: &Option<Definition>| {
        definition.as_ref().is_none_or(|it| mutable.are_among(&it.type_tokens))
    };
    let all = statics_in(file, false).into_iter();
    all.filter(|(_, definition)| can_change(definition)).map(|(at, _)| at.start().line).collect()
}

/// Returns a source that compiles only if no `static` contains a lock or a cell, because a constant
/// may not borrow such a value. The statics keep their values, and all code keeps its lines.
pub fn with_proofs_for_statics(source: &[u8]) -> Vec<u8> {
    let mut insertions = Vec::new();
    let all = tokens(source).map(|file| statics_in(file, false)).unwrap_or_default();
    for Definition { type_tokens, equals_sign, semicolon } in all.into_iter().flat_map(|it| it.1) {
        let of_type = TokenStream::from_iter(type_tokens);
        let proof = format!("; const _: &{of_type} = &STATIC_VALUE; STATIC_VALUE }}");
        insertions
            .push((equals_sign.byte_range().end, format!(" {{ const STATIC_VALUE: {of_type} =")));
        insertions.push((semicolon.byte_range().start, proof));
    }
    insertions.sort();
    let mut source = source.to_vec();
    for (place, text) in insertions.into_iter().rev() {
        source.splice(place..place, text.bytes());
    }
    source
}

/// Returns each `static` among these tokens, with its definition if that is a plain one. In the
/// input of a macro none is, because the macro may turn it into anything.
fn statics_in(stream: TokenStream, in_macro: bool) -> Vec<(Span, Option<Definition>)> {
    let mut found = Vec::new();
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
                        && !before.last().is_some_and(|sign| is_punctuation(sign, '\'')) =>
                {
                    found.push((word.span(), definition(after).filter(|_| !in_macro)));
                }
                TokenTree::Literal(text) if string_hides_static(text) => {
                    found.push((text.span(), None))
                }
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
        // Not `if !done {...}`.
        [.., name @ TokenTree::Ident(_), sign, TokenTree::Ident(_)] => {
            is_punctuation(sign, '!') && !is_word(name, &["if", "while", "match"])
        }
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

/// Reads the tokens after the word `static`. Returns `None` for `static mut`.
fn definition(after: &[TokenTree]) -> Option<Definition> {
    let [TokenTree::Ident(_), colon, rest @ ..] = after else { return None };
    let end = rest.iter().position(|token| is_punctuation(token, ';'))?;
    // A type such as `&dyn Iterator<Item = u8>` has an equals sign of its own.
    let mut depth = 0;
    let equals = (0..end).find(|&place| {
        let is_arrow = place > 0 && is_punctuation(&rest[place - 1], '-');
        depth += i32::from(is_punctuation(&rest[place], '<'));
        depth -= i32::from(is_punctuation(&rest[place], '>') && !is_arrow);
        depth == 0 && is_punctuation(&rest[place], '=')
    })?;
    is_punctuation(colon, ':').then(|| Definition {
        type_tokens: rest[..equals].to_vec(),
        equals_sign: rest[equals].span(),
        semicolon: rest[end].span(),
    })
}

#[cfg(test)]
mod tests;
