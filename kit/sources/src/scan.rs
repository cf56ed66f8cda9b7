//! Collects what one file names, declares and includes.

use crate::tokens::{is_group, is_punctuation, is_word, string_value};
use proc_macro2::TokenTree::{Group, Ident, Literal};
use proc_macro2::{Delimiter, TokenStream, TokenTree};
use std::path::{Path, PathBuf};

/// The conditions that certainly hold when grading compiles a solution.
const TRUE_CONDITIONS: [&str; 4] =
    ["cfg(not(test))", "cfg(debug_assertions)", "cfg(unix)", "cfg(target_os=\"linux\")"];

/// The conditions that never hold.
const FALSE_CONDITIONS: [&str; 2] = ["cfg(any())", "cfg(false)"];

/// Which of a crate's code is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// What grading certainly compiles. A warning must not accuse any other code.
    Graded,
    /// What any build may compile. An open task may also be in a unit test.
    All,
}

/// The words after which a name is declared.
const DECLARING_WORDS: [&str; 6] = ["enum", "fn", "mod", "struct", "trait", "type"];

#[derive(Debug, Clone)]
pub(crate) struct Name {
    pub text: String,
    pub line: usize,
}

/// Another file that the compiler reads.
#[derive(Debug)]
pub(crate) struct Included {
    pub line: usize,
    /// Where the file may be, each with the folder of its submodules.
    pub places: Vec<(PathBuf, PathBuf)>,
}

#[derive(Debug, Default)]
pub(crate) struct Scanned {
    /// The paths in imports and in code. A single name in code counts only if it is called.
    pub paths: Vec<Vec<Name>>,
    /// The names that are imported, each with its path.
    pub imports: Vec<(String, Vec<Name>)>,
    /// The paths before `::*`.
    pub globs: Vec<Vec<Name>>,
    pub declared: Vec<String>,
    pub unsafe_lines: Vec<usize>,
    pub included: Vec<Included>,
}

/// The folders that the names of other files are relative to.
#[derive(Debug, Clone)]
struct Folders {
    /// For `mod name;`.
    of_modules: PathBuf,
    /// For `#[path]`.
    of_paths: PathBuf,
}

/// Scans a file whose submodules are in the folder `modules`.
pub(crate) fn scan(file: &Path, modules: &Path, stream: TokenStream, scope: Scope) -> Scanned {
    let folder = file.parent().unwrap_or(file);
    let mut scanned = Scanned::default();
    let mut open = vec![(stream, Folders { of_modules: modules.into(), of_paths: folder.into() })];
    while let Some((stream, folders)) = open.pop() {
        let tokens: Vec<TokenTree> = stream.into_iter().collect();
        let (mut place, mut path_attribute) = (0, None);
        while place < tokens.len() {
            let (before, rest) = tokens.split_at(place);
            if let Some(length) = skipped_length(rest, scope) {
                (place, path_attribute) = (place + length, None);
                continue;
            }
            place += match rest {
                [word, Ident(name), next, ..] if is_word(word, &["mod"]) => {
                    let path = path_attribute.take();
                    open.extend(scanned.module(&Name::of(name), next, path, &folders));
                    3
                }
                [Group(group), ..] => {
                    path_attribute = path_in(group.stream()).or(path_attribute);
                    open.push((group.stream(), folders.clone()));
                    1
                }
                // A macro's variable or a lifetime may have any name.
                [sign, Ident(_), ..] if is_punctuation(sign, '$') || is_punctuation(sign, '\'') => {
                    1 + path_at(&rest[1..]).1
                }
                [Ident(_), ..] => scanned.word(before, rest, folder),
                _ => 1,
            };
        }
    }
    scanned
}

impl Scanned {
    /// Notes a module. If it is inline, returns its code.
    fn module(
        &mut self,
        name: &Name,
        next: &TokenTree,
        path: Option<String>,
        folders: &Folders,
    ) -> Option<(TokenStream, Folders)> {
        self.declared.push(name.text.clone());
        let path = path.map(|path| folders.of_paths.join(path));
        let below = folders.of_modules.join(&name.text);
        if let Group(body) = next {
            let below = path.unwrap_or(below);
            return Some((body.stream(), Folders { of_modules: below.clone(), of_paths: below }));
        }
        let places = match path {
            Some(file) => vec![with_folder(file)],
            None => {
                vec![(below.with_extension("rs"), below.clone()), (below.join("mod.rs"), below)]
            }
        };
        self.included.push(Included { line: name.line, places });
        None
    }

    /// Notes what begins with the first word of `rest`. Returns its number of tokens.
    fn word(&mut self, before: &[TokenTree], rest: &[TokenTree], folder: &Path) -> usize {
        let line = rest[0].span().start().line;
        let is_extern = before.last().is_some_and(|word| is_word(word, &["extern"]));
        match rest {
            // `use<'a>` belongs to a type.
            [word, next, ..] if is_word(word, &["use"]) && is_punctuation(next, '<') => return 1,
            [word, tree @ ..]
                if is_word(word, &["use"]) || is_extern && is_word(word, &["crate"]) =>
            {
                let length = tree.iter().take_while(|it| !is_punctuation(it, ';')).count();
                self.import(&tree[..length]);
                return 1 + length;
            }
            // The type `unsafe fn()` is allowed.
            [_, next, Group(_), ..] if is_word(next, &["fn"]) => return 2,
            [word, ..] if is_word(word, &["unsafe"]) => self.unsafe_lines.push(line),
            [word, Ident(name), ..] if is_word(word, &DECLARING_WORDS) => {
                self.declared.push(Name::of(name).text);
            }
            [word, sign, Group(input), ..]
                if is_word(word, &["include", "include_bytes", "include_str"])
                    && is_punctuation(sign, '!') =>
            {
                if let Some(Literal(path)) = input.stream().into_iter().next() {
                    let file = string_value(&path).map(|path| with_folder(folder.join(path)));
                    self.included.push(Included { line, places: Vec::from_iter(file) });
                }
            }
            _ => {}
        }
        // In `impl ::std::fmt::Display`, the path begins after the keyword.
        if is_word(&rest[0], &["as", "dyn", "for", "if", "impl", "in", "match", "mut", "return"]) {
            return 1;
        }
        let (path, length) = path_at(rest);
        let is_called = rest.get(length).is_some_and(|it| is_group(it, Delimiter::Parenthesis))
            && !before.last().is_some_and(|sign| is_punctuation(sign, '.'));
        if path.len() > 1 || is_called {
            self.paths.push(path);
        }
        length
    }

    /// Notes each path in the tree after `use`.
    fn import(&mut self, tree: &[TokenTree]) {
        let mut open = vec![(Vec::new(), tree.to_vec())];
        while let Some((start, tokens)) = open.pop() {
            for branch in tokens.split(|token| is_punctuation(token, ',')) {
                if branch.iter().any(|token| is_punctuation(token, '$')) {
                    continue;
                }
                let first = branch.iter().take_while(|it| is_punctuation(it, ':')).count();
                let (names, length) = path_at(&branch[first..]);
                let names =
                    names.into_iter().filter(|name| name.text != "self" || start.is_empty());
                let path: Vec<Name> = start.iter().cloned().chain(names).collect();
                self.paths.push(path.clone());
                match (&branch[first + length..], path.last()) {
                    ([.., Group(more)], _) => {
                        open.push((path, more.stream().into_iter().collect()))
                    }
                    ([.., sign], _) if is_punctuation(sign, '*') => self.globs.push(path),
                    ([_, Ident(alias)], _) => {
                        self.declared.push(Name::of(alias).text);
                        self.imports.push((Name::of(alias).text, path));
                    }
                    ([], Some(last)) => self.imports.push((last.text.clone(), path)),
                    _ => {}
                }
            }
        }
    }
}

impl Name {
    fn of(ident: &proc_macro2::Ident) -> Name {
        let text = ident.to_string().trim_start_matches("r#").to_owned();
        Name { text, line: ident.span().start().line }
    }
}

fn with_folder(file: PathBuf) -> (PathBuf, PathBuf) {
    (file.clone(), file.parent().unwrap_or(&file).to_owned())
}

/// Reads the path that begins here, `a::b::c`. Also returns how many tokens it has.
fn path_at(tokens: &[TokenTree]) -> (Vec<Name>, usize) {
    let [Ident(first), ..] = tokens else { return (Vec::new(), 0) };
    let (mut path, mut length) = (vec![Name::of(first)], 1);
    while let [one, other, Ident(name), ..] = &tokens[length..]
        && is_punctuation(one, ':')
        && is_punctuation(other, ':')
    {
        path.push(Name::of(name));
        length += 3;
    }
    (path, length)
}

/// Reads the inside of `#[path = "..."]`.
fn path_in(attribute: TokenStream) -> Option<String> {
    match attribute.into_iter().take(4).collect::<Vec<_>>().as_slice() {
        [word, sign, Literal(path)] if is_word(word, &["path"]) && is_punctuation(sign, '=') => {
            string_value(path)
        }
        _ => None,
    }
}

/// If code begins here that is outside the scope, returns how many tokens it has.
pub(crate) fn skipped_length(tokens: &[TokenTree], scope: Scope) -> Option<usize> {
    let (attribute, is_inner) = match tokens {
        [sign, Group(attribute), ..] if is_punctuation(sign, '#') => (attribute, false),
        [sign, _, Group(attribute), ..] if is_punctuation(sign, '#') => (attribute, true),
        _ => return None,
    };
    let first = attribute.stream().into_iter().next()?;
    let is_true = || {
        let condition = attribute.stream().to_string().replace(' ', "");
        match scope {
            Scope::Graded => TRUE_CONDITIONS.contains(&&*condition),
            Scope::All => !FALSE_CONDITIONS.contains(&&*condition),
        }
    };
    if is_word(&first, &["cfg_attr"]) {
        return Some(2 + usize::from(is_inner));
    }
    if !is_word(&first, &["cfg", "test"]) || is_true() {
        return None;
    }
    Some(if is_inner { tokens.len() } else { item_length(tokens) })
}

/// Returns the length of the item, statement or field that begins here. In doubt, it is longer.
fn item_length(tokens: &[TokenTree]) -> usize {
    let (mut ends_at_comma, mut ends_at_brace) = (true, true);
    for (place, token) in tokens.iter().enumerate() {
        let is_followed = tokens.get(place + 1).is_some_and(|next| {
            is_word(next, &["else"]) || is_punctuation(next, '.') || is_punctuation(next, '=')
        });
        let is_brace = is_group(token, Delimiter::Brace);
        if is_punctuation(token, ';')
            || (ends_at_comma && is_punctuation(token, ','))
            || (ends_at_brace && is_brace && !is_followed)
        {
            return place + 1;
        }
        ends_at_comma &= !is_punctuation(token, '<') && !is_punctuation(token, '|');
        ends_at_comma &= !is_word(token, &["where"]);
        ends_at_brace &= !(is_word(token, &["let"]) && matches!(tokens[place - 1], Group(_)));
    }
    tokens.len()
}
