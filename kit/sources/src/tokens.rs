//! Splits a source into tokens as the compiler does, and reads single tokens.

use proc_macro2::{Delimiter, Literal, TokenStream, TokenTree};
use std::fmt;

/// Why the tokens of a file are unknown.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Unreadable {
    /// The compiler skips a first line with `#!`, so it would not read the same tokens.
    Script,
    Invalid(String),
}

impl fmt::Display for Unreadable {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unreadable::Script => write!(formatter, "it begins with #!, like a script"),
            Unreadable::Invalid(why) => write!(formatter, "it is not valid Rust: {why}"),
        }
    }
}

pub fn tokens(text: &[u8]) -> Result<TokenStream, Unreadable> {
    let text = str::from_utf8(text).map_err(|error| Unreadable::Invalid(error.to_string()))?;
    let script = text.trim_start_matches('\u{feff}').strip_prefix("#!");
    if script.is_some_and(|rest| !rest.starts_with('[')) {
        return Err(Unreadable::Script);
    }
    text.parse::<TokenStream>().map_err(|error| Unreadable::Invalid(error.to_string()))
}

pub(crate) fn is_punctuation(token: &TokenTree, sign: char) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == sign)
}

pub(crate) fn is_group(token: &TokenTree, delimiter: Delimiter) -> bool {
    matches!(token, TokenTree::Group(group) if group.delimiter() == delimiter)
}

pub(crate) fn is_word(token: &TokenTree, words: &[&str]) -> bool {
    matches!(token, TokenTree::Ident(ident) if words.iter().any(|word| ident == word))
}

/// Returns the value of a string, or `None` for any other literal.
pub(crate) fn string_value(literal: &Literal) -> Option<String> {
    let text = literal.to_string().replace("\r\n", "\n");
    let (prefix, rest) = text.split_once('"')?;
    let (inside, _) = rest.rsplit_once('"')?;
    match prefix.trim_end_matches('#') {
        "r" => Some(inside.to_owned()),
        "" => unescaped(inside),
        _ => None,
    }
}

fn unescaped(mut text: &str) -> Option<String> {
    let from_hex = |digits: &str| char::from_u32(u32::from_str_radix(digits, 16).ok()?);
    let mut value = String::new();
    while let Some((before, escape)) = text.split_once('\\') {
        value += before;
        let (kind, rest) = escape.split_at_checked(1)?;
        let (character, rest) = match kind {
            "x" => (Some(from_hex(rest.get(..2)?)?), &rest[2..]),
            "u" => {
                let (digits, rest) = rest.split_once('}')?;
                (Some(from_hex(&digits.replace(['{', '_'], ""))?), rest)
            }
            "\n" | "\r" => (None, rest.trim_start_matches([' ', '\t', '\n', '\r'])),
            "n" => (Some('\n'), rest),
            "r" => (Some('\r'), rest),
            "t" => (Some('\t'), rest),
            "0" => (Some('\0'), rest),
            _ => (kind.chars().next(), rest),
        };
        value.extend(character);
        text = rest;
    }
    Some(value + text)
}

#[test]
fn a_string_has_the_value_that_the_compiler_gives_it() {
    macro_rules! check {
        ($($text:literal)*) => {$(
            let literal = stringify!($text).parse().expect("a literal");
            assert_eq!(string_value(&literal).as_deref(), Some($text));
        )*};
    }
    check!("" "é\\n\n\r\t\0\'\"" "\x73\u{74}\u{00_61}" r"\x73" r##"a"#b"## "sta\
        tic");
    for other in ["b\"a\"", "c\"a\"", "'\"'", "7"] {
        assert_eq!(string_value(&other.parse().expect("a literal")), None);
    }
}
