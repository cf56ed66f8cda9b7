//! What a whole crate declares. It tells an answer whether the learner lacks a given item.

use crate::head::MACRO;
use crate::imports::imports;
use crate::items::{Item, items};
use crate::library::Source;
use crate::tokens::is_word;
use proc_macro2::{TokenStream, TokenTree};

pub struct Declared {
    /// The items of all files and modules.
    items: Vec<Item>,
    /// The tokens of each file. `None` if some file cannot be read.
    tokens: Option<Vec<TokenStream>>,
}

impl Declared {
    pub fn in_sources<'s>(sources: impl IntoIterator<Item = &'s Source>) -> Declared {
        let sources: Vec<&Source> = sources.into_iter().collect();
        let tokens_of = |source: &&Source| source.tokens.clone().ok().filter(|_| source.is_whole);
        let mut found = Vec::new();
        let mut open: Vec<String> = sources.iter().map(|source| source.text.clone()).collect();
        while let Some(source) = open.pop() {
            for item in items(&source).unwrap_or_default() {
                open.extend(item.inside.clone());
                found.push(item);
            }
        }
        Declared { items: found, tokens: sources.iter().map(tokens_of).collect() }
    }

    /// Whether the crate certainly lacks an item, or one of its fields or variants.
    pub fn lacks(&self, wanted: &Item) -> bool {
        // A file in the middle of an edit may contain anything.
        let Some(files) = &self.tokens else { return false };
        // A half-written item may also hide the next one. Then more are written than were read.
        let written: usize = files.iter().map(|file| declarations(file.clone(), wanted)).sum();
        let read = self.items.iter().filter(|it| it.kind == wanted.kind && it.name == wanted.name);
        written <= read.count() && !self.items.iter().any(|own| self.may_provide(own, wanted))
    }

    fn may_provide(&self, own: &Item, wanted: &Item) -> bool {
        let mentions = |name: &String| {
            crate::tokens(own.code.as_bytes()).is_ok_and(|tokens| names(tokens, name))
        };
        match own.kind {
            MACRO => mentions(&wanted.name),
            "use" => wanted.owner().is_empty() && is_alias_in(&own.code, &wanted.name),
            _ if own.name != wanted.name => false,
            "type" => true,
            _ => {
                self.may_be_same_type(own.owner(), wanted.owner())
                    && wanted.members.iter().all(mentions)
            }
        }
    }

    /// Two names certainly mean different types only if both are structs or enums of the crate.
    /// Any other name may be an alias, a parameter or a trait.
    fn may_be_same_type(&self, one: &str, other: &str) -> bool {
        let is_type = |name: &str| {
            self.items.iter().any(|it| it.name == name && ["struct", "enum"].contains(&it.kind))
        };
        match (one, other) {
            ("", _) | (_, "") => one == other,
            _ => one == other || !is_type(one) || !is_type(other),
        }
    }
}

fn is_alias_in(import: &str, name: &str) -> bool {
    imports(import).iter().any(|it| it.name == name && it.line.contains(" as "))
}

/// Counts how often the item's name follows its keyword, at any depth.
fn declarations(tokens: TokenStream, item: &Item) -> usize {
    let mut count = 0;
    let mut follows_keyword = false;
    for token in tokens {
        count += match &token {
            TokenTree::Group(group) => declarations(group.stream(), item),
            name => usize::from(follows_keyword && is_word(name, &[&item.name])),
        };
        follows_keyword = is_word(&token, &[item.kind]);
    }
    count
}

fn names(tokens: TokenStream, name: &str) -> bool {
    tokens.into_iter().any(|token| match token {
        TokenTree::Ident(word) => word == name,
        TokenTree::Group(group) => names(group.stream(), name),
        _ => false,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Scope, library};
    use std::fs;

    /// `lib.rs` has two structs and the module `other`.
    fn lacks(other: &str, wanted: &str) -> bool {
        let tree = tempfile::tempdir().expect("writable");
        let folder = tree.path().join("raft/src");
        fs::create_dir_all(&folder).expect("writable");
        fs::write(folder.join("lib.rs"), "mod other; struct Log; struct State;").expect("writable");
        fs::write(folder.join("other.rs"), other).expect("writable");
        let sources = library(tree.path(), "raft", Scope::All);
        Declared::in_sources(sources.values()).lacks(&items(wanted).expect("it is Rust")[0])
    }

    #[test]
    fn a_function_is_missing_only_if_nothing_can_provide_it() {
        let wanted = "impl Log {\n    fn truncate(&mut self) {}\n}";
        for other in [
            "impl Log { // given\n    fn truncate() {}\n}",
            "\u{feff}impl\r\n    crate::Log\r\nwhere u8: Copy\r\n{ fn truncate() {} }",
            "mod inner { impl super::Log { pub(super) fn truncate() {} } }",
            "type Mine = Log; impl Mine { fn truncate() {} }",
            "impl Cut for Log { fn truncate() {} }",
            "trait Cut { fn truncate() {} }",
            "macro_rules! cut { () => { fn truncate() {} } } impl Log { cut!(); }",
            "impl Log { forward!(truncate); }",
            "fn half() { if true {",
            "mod not_yet_written;",
            "impl Log { fn half() -> Vec<Index { todo!() } fn truncate() {} }",
            "impl Log { fn half(&self) -> bool fn truncate() {} }",
            "impl<T Half {} impl Log { fn truncate() {} } impl State {}",
            "const HALF: u8 = impl Log { fn truncate() {} }",
            "mod a { impl Log { fn truncate() {} } #[cfg(test)] mod tests {} }",
        ] {
            assert!(!lacks(other, wanted), "{other}");
        }
        for other in [
            "// fn truncate() {}",
            "fn truncate() {}",
            "impl State { fn truncate() {} }",
            "impl Log { fn merge() { self.entries.truncate(0) } }",
        ] {
            assert!(lacks(other, wanted), "{other}");
        }
    }

    #[test]
    fn a_type_needs_the_given_fields() {
        let wanted = "struct Sent { last: Index }";
        for other in [
            "struct Sent { a: A, last: B }",
            "struct Sent { a: Half<A, last: B }",
            "impl Half struct Sent { last: B }",
            "type Sent = A;",
            "use a::Mine as Sent;",
        ] {
            assert!(!lacks(other, wanted), "{other}");
        }
        for other in ["", "struct Sent { upto: Index }", "use a::Sent; struct Mine { last: B }"] {
            assert!(lacks(other, wanted), "{other}");
        }
    }
}
