//! The imports at the top level of a source.

use crate::items::items;
use crate::scan::{Scope, scan};
use proc_macro2::{TokenStream, TokenTree};
use std::path::Path;

/// One name that a `use` brings in.
#[derive(Debug, Clone, PartialEq)]
pub struct Import {
    pub name: String,
    /// A `use` that imports only this name.
    pub line: String,
}

/// A source that is not Rust has none.
pub fn imports(source: &str) -> Vec<Import> {
    let mut imports = Vec::new();
    let all = items(source).unwrap_or_default();
    for item in all.iter().filter(|item| item.kind == "use") {
        let tokens = crate::tokens(item.code.as_bytes()).unwrap_or_default();
        for (name, path) in scan(Path::new(""), Path::new(""), tokens, Scope::All).imports {
            let path: Vec<&str> = path.iter().map(|name| name.text.as_str()).collect();
            let is_renamed = path.last() != Some(&name.as_str());
            let alias = if is_renamed { format!(" as {name}") } else { String::new() };
            imports.push(Import { line: format!("use {}{alias};", path.join("::")), name });
        }
    }
    imports
}

impl Import {
    /// Whether the code has the name at the start of a path, and not after `::` or `.`.
    pub fn is_used_in(&self, code: &str) -> bool {
        crate::tokens(code.as_bytes()).is_ok_and(|tokens| begins_path(&self.name, tokens))
    }

    /// Whether a source imports the name, from anywhere, or has an item of that name.
    pub fn is_known_in(&self, source: &str) -> bool {
        let all = items(source).unwrap_or_default();
        all.iter().any(|item| item.full_name() == self.name)
            || imports(source).iter().any(|import| import.name == self.name)
    }
}

fn begins_path(name: &str, tokens: TokenStream) -> bool {
    let mut signs = String::new();
    tokens.into_iter().any(|token| {
        let continues = signs.ends_with("::") || signs == ".";
        match &token {
            TokenTree::Punct(sign) => signs.push(sign.as_char()),
            _ => signs.clear(),
        }
        match token {
            TokenTree::Ident(word) => word == name && !continues,
            TokenTree::Group(group) => begins_path(name, group.stream()),
            _ => false,
        }
    })
}

#[test]
fn each_name_of_a_tree_gets_its_own_line() {
    let source = "use a::{self, b::{C, D as E}, f::*};\nfn g() {\n    use h::I;\n}\n";
    let mut lines: Vec<String> = imports(source).into_iter().map(|import| import.line).collect();
    lines.sort();
    assert_eq!(lines, ["use a::b::C;", "use a::b::D as E;", "use a;"]);
}

#[test]
fn a_name_needs_its_import_only_at_the_start_of_a_path() {
    let import = &imports("use std::thread;")[0];
    for code in ["fn f() { thread::sleep(A) }", "a: thread::Builder", "0..thread::b()"] {
        assert!(import.is_used_in(code), "{code}");
    }
    for code in ["std::thread::sleep(A)", "self.thread", "// thread", "\"thread\""] {
        assert!(!import.is_used_in(code), "{code}");
    }
}
