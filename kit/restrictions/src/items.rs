//! Splits a source into its functions, types, constants and imports.

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use std::ops::Range;

const KINDS: [&str; 10] =
    ["fn", "impl", "use", "mod", "struct", "enum", "trait", "type", "static", "const"];

#[derive(Debug, Clone, PartialEq)]
pub struct Item {
    /// The head of the block around it, such as `impl State`, or nothing.
    pub block: String,
    /// Its keyword, such as `fn`.
    pub kind: &'static str,
    /// The name of an import is its whole text.
    pub name: String,
    /// Its lines with its documentation, counted from 0.
    pub lines: Range<usize>,
    pub code: String,
    /// The fields of a struct, or the variants of an enum.
    pub members: Vec<String>,
}

impl Item {
    /// Whether two items of a file are versions of the same one.
    pub fn is_version_of(&self, other: &Item) -> bool {
        self.full_name() == other.full_name()
            && self.kind == other.kind
            && self.trait_name() == other.trait_name()
    }

    /// The name that a step uses for it: `State::tick`, or `Progress`.
    pub fn full_name(&self) -> String {
        match self.owner() {
            "" => self.name.clone(),
            owner => format!("{owner}::{}", self.name),
        }
    }

    fn trait_name(&self) -> Option<&str> {
        let (before, _) = self.block.split_once(" for ")?;
        before.rsplit([' ', ':']).next()
    }

    /// The type that the block around it implements, or nothing.
    fn owner(&self) -> &str {
        let last = self.block.rsplit(' ').next().unwrap_or_default();
        last.split('<').next().unwrap_or_default()
    }
}

pub fn items(source: &str) -> Result<Vec<Item>, String> {
    let tokens = crate::tokens(source.as_bytes()).map_err(|_| "the source is not Rust")?;
    Ok(items_in(tokens, "", &source.lines().collect::<Vec<_>>()))
}

fn items_in(tokens: TokenStream, block: &str, source: &[&str]) -> Vec<Item> {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    let mut rest = &tokens[..];
    // The module's own attributes and documentation.
    while let [first, second, _, after @ ..] = rest
        && is_sign(first, '#')
        && is_sign(second, '!')
    {
        rest = after;
    }
    let goes_on = |token: &TokenTree, next: &TokenTree| {
        !is_sign(token, ';') && (body(token).is_none() || is_sign(next, ';'))
    };
    let mut items = Vec::new();
    for tokens in rest.chunk_by(goes_on) {
        let last = &tokens[tokens.len() - 1];
        let lines = tokens[0].span().start().line - 1..last.span().end().line;
        let code = source[lines.clone()].join("\n");
        let place =
            |kind| tokens.iter().position(|it| matches!(it, TokenTree::Ident(it) if it == kind));
        let keyword = KINDS.into_iter().find_map(|kind| Some((kind, place(kind)?)));
        let (kind, at) = keyword.unwrap_or(("macro", 0));
        let name = match (kind, body(last)) {
            ("impl", Some(body)) => {
                let head = source[tokens[at].span().start().line - 1].trim_end_matches([' ', '{']);
                items.extend(items_in(body, head, source));
                continue;
            }
            ("use" | "macro", _) => code.clone(),
            _ => tokens.get(at + 1).map(ToString::to_string).unwrap_or_default(),
        };
        let members = body(last).filter(|_| ["struct", "enum"].contains(&kind)).map(members_in);
        let members = members.unwrap_or_default();
        items.push(Item { block: block.to_owned(), kind, name, lines, code, members });
    }
    items
}

fn members_in(body: TokenStream) -> Vec<String> {
    let mut members = Vec::new();
    let mut is_at_start = true;
    let mut open_angles = 0_usize;
    for token in body {
        match &token {
            TokenTree::Ident(name) if is_at_start && name != "pub" => {
                members.push(name.to_string());
                is_at_start = false;
            }
            sign if is_sign(sign, '<') => open_angles += 1,
            sign if is_sign(sign, '>') => open_angles = open_angles.saturating_sub(1),
            sign if is_sign(sign, ',') => is_at_start = open_angles == 0,
            _ => {}
        }
    }
    members
}

fn is_sign(token: &TokenTree, sign: char) -> bool {
    matches!(token, TokenTree::Punct(it) if it.as_char() == sign)
}

fn body(token: &TokenTree) -> Option<TokenStream> {
    match token {
        TokenTree::Group(group) if group.delimiter() == Delimiter::Brace => Some(group.stream()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    /// Sources, each with the name and the owner of its item.
    const SAMPLES: [(&str, &str, &str); 5] = [
        ("use a::{b, c};", "use a::{b, c};", ""),
        ("/// Not a fn.\nconst A: B = B { c: \"}\" };", "A", ""),
        ("#[derive(Debug)]\npub(crate) struct B(u8);", "B", ""),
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
