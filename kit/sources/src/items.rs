//! Splits a source into its functions, types, constants and imports.

use crate::head::{Head, MACRO, outside_angles};
use crate::tokens::{is_punctuation, is_word};
use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};
use std::ops::Range;

#[derive(Debug, Clone, PartialEq)]
pub struct Item {
    /// The text of the block's head around it, such as `impl State`, or nothing.
    pub block: String,
    block_head: Head,
    /// Its keyword, such as `fn`.
    pub kind: &'static str,
    /// The name of an import is its whole text.
    pub name: String,
    /// Its lines with its documentation, counted from 0.
    pub lines: Range<usize>,
    /// These lines, without any other code on them.
    pub code: String,
    /// The fields of a struct, or the variants of an enum.
    pub members: Vec<String>,
    /// For a module or a trait, a source with its items.
    pub(crate) inside: Option<String>,
}

impl Item {
    /// Whether two items of a file are versions of the same one.
    pub fn is_version_of(&self, other: &Item) -> bool {
        self.name == other.name && self.kind == other.kind && self.shares_block_with(other)
    }

    /// Whether the blocks around two items implement the same thing, or both have none.
    pub fn shares_block_with(&self, other: &Item) -> bool {
        self.owner() == other.owner() && self.block_head.trait_name == other.block_head.trait_name
    }

    /// The name that a step uses for it: `State::tick`, or `Progress`.
    pub fn full_name(&self) -> String {
        match self.owner() {
            "" => self.name.clone(),
            owner => format!("{owner}::{}", self.name),
        }
    }

    /// The type that the block around it implements, or nothing.
    pub(crate) fn owner(&self) -> &str {
        &self.block_head.name
    }
}

pub fn items(source: &str) -> Result<Vec<Item>, String> {
    let source = source.trim_start_matches('\u{feff}');
    let tokens = crate::tokens(source.as_bytes()).map_err(|_| "the source is not Rust")?;
    Ok(items_in(tokens, "", &Head::default(), source))
}

fn items_in(tokens: TokenStream, block: &str, block_head: &Head, source: &str) -> Vec<Item> {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    let mut rest = &tokens[..];
    // The module's own attributes and documentation.
    while let [first, second, _, after @ ..] = rest
        && is_punctuation(first, '#')
        && is_punctuation(second, '!')
    {
        rest = after;
    }
    let mut items = Vec::new();
    while !rest.is_empty() {
        let head = Head::of(rest);
        let (tokens, after) = rest.split_at(length_of_item(rest, head.kind));
        rest = after;
        let last = &tokens[tokens.len() - 1];
        let body = body(last);
        if let ("impl", Some(body)) = (head.kind, body) {
            let text = &source[bytes_of(&tokens[head.keyword_at..tokens.len() - 1])];
            items.extend(items_in(body.stream(), &text.replace('\r', ""), &head, source));
            continue;
        }
        let code = code_at(bytes_of(tokens), source);
        let members = body.filter(|_| ["struct", "enum"].contains(&head.kind)).map(members_in);
        items.push(Item {
            block: block.to_owned(),
            block_head: block_head.clone(),
            kind: head.kind,
            lines: tokens[0].span().start().line - 1..last.span().end().line,
            members: members.unwrap_or_default(),
            inside: body.and_then(|body| inside(&head, &source[body.span().byte_range()])),
            name: if ["use", MACRO].contains(&head.kind) { code.clone() } else { head.name },
            code,
        });
    }
    items
}

/// Returns the number of tokens in the item that begins here.
fn length_of_item(tokens: &[TokenTree], kind: &str) -> usize {
    let is_semicolon = |token: &TokenTree| is_punctuation(token, ';');
    // In these items, braces belong to an expression or to a list of names.
    let end = if ["const", "static", "type", "use"].contains(&kind) {
        tokens.iter().find(|token| is_semicolon(token))
    } else {
        outside_angles(tokens).find(|token| is_semicolon(token) || body(token).is_some())
    };
    let length = end.and_then(|end| tokens.iter().position(|token| std::ptr::eq(token, end)));
    length.map_or(tokens.len(), |before| before + 1)
}

fn bytes_of(tokens: &[TokenTree]) -> Range<usize> {
    tokens[0].span().byte_range().start..tokens[tokens.len() - 1].span().byte_range().end
}

/// Returns these bytes with their indentation, and with a comment that follows on the last line.
fn code_at(bytes: Range<usize>, source: &str) -> String {
    let before = source[..bytes.start].rsplit('\n').next().unwrap_or_default();
    let after = source[bytes.end..].lines().next().unwrap_or_default();
    let indent = if before.trim().is_empty() { before } else { "" };
    let comment = if after.trim_start().starts_with("//") { after } else { "" };
    format!("{indent}{}{comment}", &source[bytes]).replace("\r\n", "\n")
}

fn inside(head: &Head, body: &str) -> Option<String> {
    match head.kind {
        "mod" => Some(body[1..body.len() - 1].to_owned()),
        "trait" => Some(format!("impl {} {body}", head.name)),
        _ => None,
    }
}

fn members_in(body: &Group) -> Vec<String> {
    let tokens: Vec<TokenTree> = body.stream().into_iter().collect();
    let mut members = Vec::new();
    let mut is_at_start = true;
    for token in outside_angles(&tokens) {
        match token {
            TokenTree::Ident(name) if is_at_start && !is_word(token, &["pub"]) => {
                members.push(name.to_string());
                is_at_start = false;
            }
            sign if is_punctuation(sign, ',') => is_at_start = true,
            _ => {}
        }
    }
    members
}

fn body(token: &TokenTree) -> Option<&Group> {
    match token {
        TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => Some(group),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    /// Sources, each with the name and the owner of its item.
    const SAMPLES: [(&str, &str, &str); 8] = [
        ("use a::{b, c};", "use a::{b, c};", ""),
        ("/// Not a fn.\nconst A: B = B { c: \"}\" };", "A", ""),
        ("#[derive(Debug)]\npub(crate) struct B(u8);", "B", ""),
        ("const G: fn() = if H { i } else { j }; // Not an impl.", "G", ""),
        ("impl K { // given\n    fn l() {}\n}", "l", "K"),
        ("impl<T>\n    a::N<T>\nwhere T: Fn() -> O\n{ fn p() {} }", "p", "N"),
        ("const fn c() -> impl D {\n    // }\n}", "c", ""),
        ("impl<M: A> D for E<M> {\n    fn f(&self) {}\n}", "f", "E"),
    ];

    #[test]
    fn a_type_has_its_fields_or_variants() {
        let source = "struct A { /// B.\n pub(crate) c: Map<D, E>, f: fn(G, H) -> I, j: K }\n\
            enum L { #[default] M, N { o: P }, Q(R, S) }";
        let found = items(source).expect("the source is Rust");
        assert_eq!(found[0].members, ["c", "f", "j"]);
        assert_eq!(found[1].members, ["M", "N", "Q"]);
    }

    #[test]
    fn the_code_and_the_block_of_an_item_contain_no_other_code() {
        let found = items("struct É; impl A { fn b() {} fn c() {} } // D.").expect("it is Rust");
        assert_eq!((found[1].block.as_str(), found[1].code.as_str()), ("impl A", "fn b() {}"));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]
        #[test]
        fn items_are_found_in_any_order(order in Just(SAMPLES).prop_shuffle()) {
            let source = format!("//! A module.\n{}", order.map(|it| it.0).join("\n// A note.\n"));
            let found = items(&source).expect("the source is Rust");
            prop_assert_eq!(found.len(), order.len());
            for (item, (code, name, owner)) in found.iter().zip(order) {
                prop_assert_eq!((item.name.as_str(), item.owner()), (name, owner));
                prop_assert!(code == item.code || !owner.is_empty() && code.contains(&item.code));
            }
        }
    }
}
