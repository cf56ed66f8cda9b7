//! The compiler's errors as a student gets them. They are whole, unless they would quote a file
//! that the student may not have, such as a test that the staff have added.

use crate::grade::testing::compile_errors::{headline, is_in_submission};
use crate::isolation::cargo_home;
use crate::toolchain;
use handout::tree::Tree;
use proc_macro2::TokenTree;
use serde_json::Value;
use std::path::{Component, Path};

/// These macros read any file.
const READING_MACROS: [&str; 3] = ["include", "include_bytes", "include_str"];

/// Says why a student gets no word of the compiler, if the sources may make it read another file.
/// Any message could then contain that file's text, even its first line.
///
/// Without procedural macros, code cannot make up a name. So a source has to spell out one of the
/// reading macros, or the attribute `path`. Only `macro_rules!` can assemble that attribute from
/// tokens that do not look like one.
pub(crate) fn why_withheld(sources: &Tree) -> Option<String> {
    let has_macros =
        sources.values().any(|text| String::from_utf8_lossy(text).contains("macro_rules"));
    sources.iter().find_map(|(path, text)| {
        let word = reading_word(text, has_macros)?;
        let path = path.display();
        Some(format!(
            "the compiler's message is left out, because `{word}` in {path} may read files"
        ))
    })
}

fn reading_word(source: &[u8], has_macros: bool) -> Option<&'static str> {
    let Ok(file) = sources::tokens(source) else {
        let text = String::from_utf8_lossy(source);
        return ["include", "path"].into_iter().find(|word| text.contains(word));
    };
    let mut open = vec![(file, has_macros)];
    while let Some((stream, may_be_attribute)) = open.pop() {
        let mut follows_hash = false;
        for token in stream {
            match &token {
                TokenTree::Group(group) => {
                    open.push((group.stream(), may_be_attribute || follows_hash))
                }
                TokenTree::Ident(name) => {
                    let mut words =
                        READING_MACROS.into_iter().chain(may_be_attribute.then_some("path"));
                    let name = name.to_string();
                    if let Some(word) = words.find(|word| name.trim_start_matches("r#") == *word) {
                        return Some(word);
                    }
                }
                _ => {}
            }
            // The sign `!` of an inner attribute stands between the hash and the brackets.
            let is = |sign| matches!(&token, TokenTree::Punct(it) if it.as_char() == sign);
            follows_hash = is('#') || follows_hash && is('!');
        }
    }
    None
}

/// Takes Cargo's JSON messages.
pub(crate) fn for_student(errors: &[Value]) -> String {
    let mut texts: Vec<String> = Vec::new();
    for error in errors.iter().filter(|error| is_in_submission(error)) {
        let message = &error["message"];
        let text = match message["rendered"].as_str() {
            Some(whole) if quotes_only_public_files(message) => whole.trim_end().to_owned(),
            // Many such errors together would give the file away, too.
            _ if texts.is_empty() => without_source(error),
            _ => continue,
        };
        // Several test programs may report the same error.
        if !texts.contains(&text) {
            texts.push(text);
        }
    }
    texts.join("\n\n")
}

/// Searches all spans of a message, also those of its notes and of its macros.
fn quotes_only_public_files(value: &Value) -> bool {
    match value {
        Value::Array(values) => values.iter().all(quotes_only_public_files),
        Value::Object(fields) => {
            value["file_name"].as_str().is_none_or(|file| is_public(Path::new(file)))
                && fields.values().all(quotes_only_public_files)
        }
        _ => true,
    }
}

/// Of the tests, only the list of what a solution must provide is certainly public.
fn is_public(file: &Path) -> bool {
    if file.components().any(|name| name == Component::ParentDir) {
        return false;
    }
    if file.is_relative() {
        return !file.starts_with("tests") || file.ends_with("signatures.rs");
    }
    file.starts_with("/rustc")
        || file.starts_with(cargo_home().join("registry"))
        || toolchain::sysroot().is_some_and(|folder| file.starts_with(folder.join("lib/rustlib")))
}

/// Returns the first line of an error, and the labels of its own place.
fn without_source(error: &Value) -> String {
    let spans = error["message"]["spans"].as_array().into_iter().flatten();
    let own = spans.filter(|span| span["is_primary"] == true);
    let mut lines = vec![headline(error)];
    lines.extend(own.filter_map(|span| Some(format!("  = {}", span["label"].as_str()?))));
    lines.push(String::from("  = a grade does not quote this file"));
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const WHOLE: &str = "error: mismatched types\n --> a.rs:1:1\n1 | the line";

    /// An error in the student's code, with a note about this file.
    fn error(file: &str) -> Value {
        let span = json!({ "file_name": "raft/src/a.rs", "is_primary": true, "label": "found u8" });
        let note = json!({ "spans": [{ "file_name": file }] });
        let message = json!({ "rendered": WHOLE, "spans": [span], "children": [note] });
        json!({ "manifest_path": "raft/Cargo.toml", "message": message })
    }

    #[test]
    fn an_error_is_whole_unless_it_quotes_a_test_or_a_foreign_file() {
        let shown = |file| for_student(&[error(file), error(file)]);
        for file in ["raft/src/b.rs", "tests/raft-tests/src/signatures.rs", "/rustc/1/vec.rs"] {
            assert_eq!(shown(file), WHOLE);
        }
        for file in ["tests/raft-tests/tests/a.rs", "raft/src/../../tests/a.rs", "/srv/notes"] {
            let text = shown(file);
            assert!(text.contains("found u8") && !text.contains("the line"), "{text}");
        }
    }

    #[test]
    fn only_a_source_that_may_read_files_gets_no_message() {
        let is_withheld =
            |text: &str| why_withheld(&[("a.rs".into(), text.into())].into()).is_some();
        for text in [
            "const _: () = panic!(\"{}\", core::include_str!(\"a\"));",
            "use std::r#include_bytes as bytes;",
            "fn a() { include!(\"a\"); }",
            "#[cfg_attr(all(), path = \"a\")] mod a;",
            "mod a { #![path = \"a\"] mod b; }",
            "macro_rules! m { ($a:tt $b:tt) => { $b [$a = \"a\"] mod a; } } m!(path #);",
            "include!(\"a\"); }",
        ] {
            assert!(is_withheld(text), "{text}");
        }
        for text in ["fn a(path: &str) { b[path]; } // include this", "fn a() {"] {
            assert!(!is_withheld(text), "{text}");
        }
    }
}
