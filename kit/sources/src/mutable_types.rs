//! Finds the names of the types whose values can change behind a shared reference.

use crate::tokens::{is_group, is_punctuation, is_word};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use std::collections::{BTreeMap, BTreeSet};

/// The types of std and parking_lot that a `static` could contain, apart from the atomics.
const KNOWN: [&str; 14] = [
    "Barrier",
    "Cell",
    "Condvar",
    "FairMutex",
    "LazyCell",
    "LazyLock",
    "Mutex",
    "Once",
    "OnceCell",
    "OnceLock",
    "ReentrantMutex",
    "RefCell",
    "RwLock",
    "UnsafeCell",
];

/// The types of a solution that contain a lock, a cell or an atomic.
#[derive(Debug, Default)]
pub struct MutableTypes {
    found: BTreeSet<String>,
    /// The names of its structs and enums, which may be the same as those of std.
    own: BTreeSet<String>,
}

impl MutableTypes {
    /// Follows structs, enums, aliases and renamed imports through the files of all crates. A name
    /// with several definitions counts only if each of them can change, because paths are ignored.
    pub fn of(files: impl IntoIterator<Item = TokenStream>) -> MutableTypes {
        let mut types = MutableTypes::default();
        // For each definition: its name, and the names that it contains.
        let mut definitions = Vec::new();
        let mut open = Vec::from_iter(files.into_iter().map(|file| (file, false)));
        while let Some((stream, is_in_import)) = open.pop() {
            let tokens = Vec::from_iter(stream);
            let mut is_import = is_in_import;
            for (place, token) in tokens.iter().enumerate() {
                is_import = is_word(token, &["use"]) || is_import && !is_punctuation(token, ';');
                if let TokenTree::Group(group) = token {
                    open.push((group.stream(), is_import));
                } else if let Some((name, contents)) = definition(&tokens[place..], is_import) {
                    types.own.extend(is_word(token, &["struct", "enum"]).then(|| name.clone()));
                    definitions.push((name, names_in(&contents)));
                }
            }
        }
        types.propagate(&definitions);
        types
    }

    fn propagate(&mut self, definitions: &[(String, Vec<String>)]) {
        let mut users: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        let mut immutable: BTreeMap<&str, BTreeSet<usize>> = BTreeMap::new();
        for (index, (name, contents)) in definitions.iter().enumerate() {
            contents.iter().for_each(|used| users.entry(used).or_default().push(index));
            immutable.entry(name).or_default().insert(index);
        }
        let mut new = Vec::from_iter(users.keys().copied().filter(|name| self.contains(name)));
        while let Some(used) = new.pop() {
            for index in users.remove(used).unwrap_or_default() {
                let name = &definitions[index].0;
                let others = immutable.entry(name).or_default();
                if others.remove(&index) && others.is_empty() {
                    self.found.insert(name.clone());
                    new.push(name);
                }
            }
        }
    }

    fn contains(&self, name: &str) -> bool {
        let is_known = name.starts_with("Atomic") || KNOWN.contains(&name);
        self.found.contains(name) || is_known && !self.own.contains(name)
    }

    pub(crate) fn are_among(&self, type_tokens: &[TokenTree]) -> bool {
        names_in(type_tokens).iter().any(|name| self.contains(name))
    }
}

/// If these tokens begin by defining a name, returns it and the tokens that it stands for.
/// Outside an import, `as` is a cast.
fn definition(tokens: &[TokenTree], is_import: bool) -> Option<(String, Vec<TokenTree>)> {
    match tokens {
        [keyword, name, rest @ ..] if is_word(keyword, &["struct", "enum", "type"]) => {
            let is_end = |it: &TokenTree| is_punctuation(it, ';') || is_group(it, Delimiter::Brace);
            let contents = match &rest[..=rest.iter().position(is_end)?] {
                // The names of variants are not types.
                [.., TokenTree::Group(variants)] if is_word(keyword, &["enum"]) => {
                    let is_fields = |it: &TokenTree| matches!(it, TokenTree::Group(_));
                    variants.stream().into_iter().filter(is_fields).collect()
                }
                contents => contents.to_vec(),
            };
            Some((name.to_string(), contents))
        }
        [original, keyword, name, ..] if is_import && is_word(keyword, &["as"]) => {
            Some((name.to_string(), vec![original.clone()]))
        }
        _ => None,
    }
}

/// Returns the names that a value of a type contains. A function contains neither its parameters
/// nor its result, so the search goes on only at its end: a comma, a `>` or a body in braces.
fn names_in(type_tokens: &[TokenTree]) -> Vec<String> {
    let mut names = Vec::new();
    let mut open = vec![type_tokens.to_vec()];
    while let Some(tokens) = open.pop() {
        let mut depth_in_function: Option<usize> = None;
        let mut follows_minus = false;
        for token in tokens {
            if matches!(&token, TokenTree::Group(it) if it.delimiter() == Delimiter::Brace) {
                depth_in_function = None;
            }
            match (&token, depth_in_function) {
                (_, None) if is_word(&token, &["fn", "Fn"]) => depth_in_function = Some(0),
                (TokenTree::Ident(name), None) => names.push(name.to_string()),
                (TokenTree::Group(group), None) => open.push(Vec::from_iter(group.stream())),
                (TokenTree::Punct(sign), Some(depth)) => match sign.as_char() {
                    ',' if depth == 0 => depth_in_function = None,
                    '<' => depth_in_function = Some(depth + 1),
                    '>' if !follows_minus => depth_in_function = depth.checked_sub(1),
                    _ => {}
                },
                _ => {}
            }
            follows_minus = matches!(&token, TokenTree::Punct(sign) if sign.as_char() == '-');
        }
    }
    names
}
