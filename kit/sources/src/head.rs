//! Reads the head of an item: its tokens up to its body. This is the only place that knows what an
//! item declares, or which type an `impl` is for.

use crate::tokens::{is_group, is_punctuation, is_word};
use proc_macro2::TokenTree::{Ident, Literal};
use proc_macro2::{Delimiter, TokenTree};

const KEYWORDS: [&str; 11] =
    ["const", "enum", "fn", "impl", "mod", "static", "struct", "trait", "type", "union", "use"];

const QUALIFIERS: [&str; 5] = ["async", "default", "extern", "pub", "unsafe"];

/// The kind of everything else, such as the call of a macro.
pub(crate) const MACRO: &str = "macro";

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Head {
    /// Its keyword, such as `fn`.
    pub kind: &'static str,
    /// The name that it declares. For an `impl`, this is the name of the type.
    pub name: String,
    /// The trait of an `impl`, without its path.
    pub trait_name: Option<String>,
    /// The number of tokens before its keyword.
    pub(crate) keyword_at: usize,
}

impl Head {
    /// Reads the item that begins with the first token. Further tokens may follow its head.
    pub fn of(tokens: &[TokenTree]) -> Head {
        let keyword_at = (0..tokens.len()).take_while(|at| is_before_keyword(tokens, *at)).count();
        let Some((keyword, rest)) = tokens[keyword_at..].split_first() else {
            return Head { kind: MACRO, ..Head::default() };
        };
        let kind = KEYWORDS.into_iter().find(|kind| is_word(keyword, &[kind])).unwrap_or(MACRO);
        let head = Head { kind, keyword_at, ..Head::default() };
        match kind {
            "impl" => head.with_implemented(rest),
            "use" | MACRO => head,
            _ => {
                let name = rest.iter().find(|token| !is_word(token, &["mut"]));
                Head { name: name.map(ToString::to_string).unwrap_or_default(), ..head }
            }
        }
    }

    /// Finds `Drop` and `Shared` in `<M> Drop for Shared<M> where M: Send`.
    fn with_implemented(mut self, tokens: &[TokenTree]) -> Head {
        for token in outside_angles(tokens) {
            if is_word(token, &["where"]) || is_group(token, Delimiter::Brace) {
                break;
            } else if is_word(token, &["for"]) {
                self.trait_name = Some(self.name.clone());
            } else if let Ident(name) = token {
                self.name = name.to_string();
            }
        }
        self
    }
}

/// Whether a token belongs to an attribute, to the visibility, or to a qualifier.
fn is_before_keyword(tokens: &[TokenTree], at: usize) -> bool {
    let follows = |word| at > 0 && is_word(&tokens[at - 1], &[word]);
    let qualifies = |next: &TokenTree| is_word(next, &["fn"]) || is_word(next, &QUALIFIERS);
    match &tokens[at] {
        token if is_word(token, &["const"]) => tokens.get(at + 1).is_some_and(qualifies),
        token if is_group(token, Delimiter::Parenthesis) => follows("pub"),
        Literal(_) => follows("extern"),
        token => {
            is_word(token, &QUALIFIERS)
                || is_punctuation(token, '#')
                || is_punctuation(token, '!')
                || is_group(token, Delimiter::Bracket)
        }
    }
}

/// Returns the tokens that are not between `<` and `>`.
pub(crate) fn outside_angles(tokens: &[TokenTree]) -> impl Iterator<Item = &TokenTree> {
    let mut depth = 0_usize;
    let mut follows_minus = false;
    tokens.iter().filter(move |token| {
        let was_outside = depth == 0;
        if is_punctuation(token, '<') {
            depth += 1;
        } else if is_punctuation(token, '>') && !follows_minus {
            depth = depth.saturating_sub(1);
        }
        follows_minus = is_punctuation(token, '-');
        was_outside && depth == 0
    })
}

#[test]
fn a_head_is_read_however_it_is_written() {
    for (source, kind, name, trait_name) in [
        ("/// An impl.\n#[inline] pub(crate) const unsafe fn a() -> impl B {}", "fn", "a", None),
        ("pub extern \"C\" fn a() {}", "fn", "a", None),
        ("const A: fn() = b;", "const", "A", None),
        ("static mut A: u8 = 0;", "static", "A", None),
        ("type A = fn(u8);", "type", "A", None),
        ("impl // given\n crate::log::Log /* for A */ {}", "impl", "Log", None),
        ("impl<F: Fn() -> u8> std::ops::Drop for A<F> where F: B {}", "impl", "A", Some("Drop")),
        ("impl<const N: usize> From<[u8; N]> for &'_ mut A<{ N }> {}", "impl", "A", Some("From")),
        ("a! { fn b() {} }", MACRO, "", None),
        ("if a { fn b() {} }", MACRO, "", None),
        ("", MACRO, "", None),
    ] {
        let tokens = crate::tokens(source.as_bytes()).expect("the source is Rust");
        let head = Head::of(&Vec::from_iter(tokens));
        let found = (head.kind, head.name.as_str(), head.trait_name.as_deref());
        assert_eq!(found, (kind, name, trait_name), "{source}");
    }
}
