//! Tells whether two sources have the same code. Layout, comments, attributes, imports, the text of
//! strings and the order of the code do not count. Any other difference does.

use proc_macro2::extra::invalidate_current_thread_spans;
use proc_macro2::{TokenStream, TokenTree};
use std::hash::{DefaultHasher, Hash, Hasher};

#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Fingerprint {
    pub token_count: usize,
    sum_of_hashes: u64,
}

impl Fingerprint {
    /// A file that is not Rust has no tokens.
    pub(crate) fn of(source: &[u8]) -> Fingerprint {
        let mut fingerprint = Fingerprint::default();
        // Recursion could overflow the stack on a student's brackets.
        let mut open = Vec::from_iter(sources::tokens(source));
        while let Some(tokens) = open.pop() {
            fingerprint.add_level(tokens, &mut open);
        }
        // Otherwise, the lexer keeps the text of every file of the class.
        invalidate_current_thread_spans();
        fingerprint
    }

    /// rustfmt adds and removes brackets, commas, semicolons and bars, so these do not count.
    fn add_level(&mut self, tokens: TokenStream, groups: &mut Vec<TokenStream>) {
        let mut tokens = tokens.into_iter();
        while let Some(token) = tokens.next() {
            if let TokenTree::Group(group) = token {
                groups.push(group.stream());
                continue;
            }
            match token.to_string().as_str() {
                "#" => _ = tokens.find(|it| matches!(it, TokenTree::Group(_))),
                "use" => _ = tokens.find(is_semicolon),
                "," | ";" | "|" => {}
                text if text.contains('"') => self.add("\""),
                text => self.add(text),
            }
        }
    }

    fn add(&mut self, token: &str) {
        self.sum_of_hashes = self.sum_of_hashes.wrapping_add(hash_of(token));
        self.token_count += 1;
    }
}

fn is_semicolon(token: &TokenTree) -> bool {
    matches!(token, TokenTree::Punct(sign) if sign.as_char() == ';')
}

pub(crate) fn hash_of(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

#[test]
fn only_the_code_counts() {
    let of = |text: &str| Fingerprint::of(text.as_bytes());
    let source =
        "//! A.\nuse a::{b, c};\n/// B.\nfn f(x: u8) { g(|| x + 1, \"a\") } // C.\nfn h() {}";
    let same = "\u{feff}fn h() {}\r\nfn f(\r\n\tx: u8,\r\n) { g(|| { x+1 }, \"b\",); }";
    assert_eq!(of(source), of(same));
    assert_ne!(of(source), of(&source.replace('+', "-")));
    assert_ne!(of(source), of(&source.replace('x', "y")));
    assert_eq!(of(&("(".repeat(100_000) + "a" + &")".repeat(100_000))).token_count, 1);
}
