//! Edits the text of a file of tests. Every line keeps its number, so a panic names the line of the
//! original file.

use course::Result;
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use std::ops::Range;

/// Makes each test pass its body to `run` in `support/main.rs`.
pub fn wrap_tests(text: &str) -> Result<String> {
    let mut edits = Vec::new();
    collect_wrapping_edits(tokenize(text)?, &mut edits);
    let mut text = text.to_owned();
    for (range, new) in edits.into_iter().rev() {
        text.replace_range(range, &new);
    }
    Ok(text)
}

/// Also looks into macros, because some of them define tests.
fn collect_wrapping_edits(tokens: Vec<TokenTree>, edits: &mut Vec<(Range<usize>, String)>) {
    let (mut is_test, mut panics) = (false, None);
    for token in &tokens {
        let TokenTree::Group(group) = token else { continue };
        let (Range { start, end }, inside) = (token.span().byte_range(), group_contents(token));
        match (group.delimiter(), inside.as_slice()) {
            (Delimiter::Bracket, [only]) if is_token(only, "test") => is_test = true,
            (Delimiter::Bracket, [first, rest @ ..]) if is_token(first, "should_panic") => {
                let part = rest.first().and_then(|it| self::group_contents(it).pop());
                panics = Some(part.map_or(String::from("\"\""), |it| it.to_string()));
                edits.push((start..end, String::from("[allow()]")));
            }
            (Delimiter::Parenthesis, []) if is_test && !is_wrapper_open(edits) => {
                edits.push((end..end, WRAPPER_OPENING.to_owned()));
            }
            (Delimiter::Brace, _) if is_test => {
                let panics = panics.take().map_or(String::from("None"), |it| format!("Some({it})"));
                edits.push((end..end, format!(" crate::run(their_test, {panics}) }}")));
                is_test = false;
            }
            _ => collect_wrapping_edits(inside, edits),
        }
    }
}

const WRAPPER_OPENING: &str = " { fn their_test()";

fn is_wrapper_open(edits: &[(Range<usize>, String)]) -> bool {
    edits.last().is_some_and(|(_, new)| new == WRAPPER_OPENING)
}

/// Replaces the items that contain these offsets with spaces. Returns the paths of the tests among
/// them, each with its error.
pub fn remove_items<E: Copy>(text: &mut String, errors: &[(usize, E)]) -> Result<Vec<(String, E)>> {
    let (tokens, mut tests) = (tokenize(text)?, Vec::new());
    for &(at, error) in errors {
        let Some((range, test)) = item_at(&tokens, at) else { continue };
        let blank = |byte| if byte == b'\n' { '\n' } else { ' ' };
        let spaces: String = text[range.clone()].bytes().map(blank).collect();
        text.replace_range(range, &spaces);
        tests.extend(test.map(|test| (test, error)));
    }
    Ok(tests)
}

/// Returns the item with this error, and its path if it is a test. In a list of imports, only the
/// wrong one counts.
fn item_at(tokens: &[TokenTree], error: usize) -> Option<(Range<usize>, Option<String>)> {
    let range = |item: &[TokenTree]| {
        item[0].span().byte_range().start..item[item.len() - 1].span().byte_range().end
    };
    let is_last = |token: &TokenTree, next: &TokenTree| {
        is_token(token, ";") || is_block(token) && !is_token(next, ";")
    };
    let mut items = tokens.chunk_by(|token, next| !is_last(token, next));
    let item = items.find(|item| range(item).contains(&error))?;
    let after = |word| item.iter().skip_while(|it| !is_token(it, word)).nth(1);
    if let Some(module) = after("mod") {
        let (range, test) = item_at(&group_contents(item.last()?), error)?;
        return Some((range, test.map(|test| format!("{module}::{test}"))));
    }
    if after("use").is_some() {
        let list = item.iter().find(|it| is_block(it)).map(group_contents).unwrap_or_default();
        let mut imports = list.split_inclusive(|it| is_token(it, ",")).map(range);
        return Some((imports.find(|it| it.contains(&error)).unwrap_or(range(item)), None));
    }
    let is_test = item.iter().any(|it| is_token(it, "[test]"));
    // A macro that defines tests starts with the name of one.
    let in_macro = || {
        let call = item.iter().rev().skip_while(|it| is_token(it, ";")).take(2).collect::<Vec<_>>();
        let arguments =
            call.get(1).filter(|it| is_token(it, "!")).map(|_| group_contents(call[0]))?;
        arguments.into_iter().find(|it| !is_token(it, "name") && !is_token(it, ":"))
    };
    let name = if is_test { after("fn").cloned() } else { in_macro() };
    Some((range(item), name.map(|it| it.to_string())))
}

fn tokenize(text: &str) -> Result<Vec<TokenTree>> {
    let stream: TokenStream = text.parse().map_err(|error| format!("not Rust: {error}"))?;
    Ok(stream.into_iter().collect())
}

fn group_contents(token: &TokenTree) -> Vec<TokenTree> {
    let TokenTree::Group(group) = token else { return Vec::new() };
    group.stream().into_iter().collect()
}

fn is_token(token: &TokenTree, text: &str) -> bool {
    !is_block(token) && token.to_string() == text
}

fn is_block(token: &TokenTree) -> bool {
    matches!(token, TokenTree::Group(group) if group.delimiter() == Delimiter::Brace)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_test_is_wrapped_and_a_helper_is_not() {
        let text = "mod m { #[test] #[should_panic(expected = \"é\")] fn a() -> R<()> { b() } }";
        let wrapped = "mod m { #[test] #[allow()] fn a() { fn their_test() -> R<()> { b() } \
                       crate::run(their_test, Some(\"é\")) } }";
        assert_eq!(wrap_tests(text).as_deref(), Ok(wrapped));
        assert_eq!(wrap_tests("fn b() {}").as_deref(), Ok("fn b() {}"));
    }

    #[test]
    fn only_the_item_or_import_with_the_error_is_removed() {
        let mut text = String::from(
            "use a::{X, b}; use X; mod m { #[test] fn c() { X } fn d() {} } e!(name: f, X);",
        );
        let errors: Vec<_> = text.match_indices('X').map(|(at, _)| (at, "X")).collect();
        assert_eq!(
            remove_items(&mut text, &errors),
            Ok(vec![("m::c".into(), "X"), ("f".into(), "X")])
        );
        let left: Vec<_> = text.split_whitespace().collect();
        assert_eq!(left.join(" "), "use a::{ b}; mod m { fn d() {} }");
    }
}
