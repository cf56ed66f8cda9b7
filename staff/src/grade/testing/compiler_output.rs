//! The compiler's errors as a student gets them. They are whole, unless they would quote a file
//! that the student may not have, such as a test that the staff have added.

use crate::grade::testing::compile_errors::{headline, is_in_submission};
use crate::isolation::cargo_home;
use crate::toolchain;
use handout::tree::Tree;
use serde_json::Value;
use std::path::{Component, Path};

/// With these macros, a message may contain any file that the compiler can read.
const READING_MACROS: [&str; 2] = ["include_str", "include_bytes"];

/// Takes Cargo's JSON messages. Returns an empty text if only the first line may be shown.
pub fn for_student(errors: &[Value], sources: &Tree) -> String {
    if sources.values().any(|source| reads_files(source)) {
        return String::new();
    }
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

fn reads_files(source: &[u8]) -> bool {
    let text = String::from_utf8_lossy(source);
    READING_MACROS.iter().any(|name| text.contains(name))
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
        let shown = |file| for_student(&[error(file), error(file)], &Tree::new());
        for file in ["raft/src/b.rs", "tests/raft-tests/src/signatures.rs", "/rustc/1/vec.rs"] {
            assert_eq!(shown(file), WHOLE);
        }
        for file in ["tests/raft-tests/tests/a.rs", "raft/src/../../tests/a.rs", "/srv/notes"] {
            let text = shown(file);
            assert!(text.contains("found u8") && !text.contains("the line"), "{text}");
        }
    }

    #[test]
    fn a_source_that_reads_files_gets_only_the_reason() {
        let sources = Tree::from([("raft/src/a.rs".into(), "core::include_str!(\"a\")".into())]);
        assert_eq!(for_student(&[error("raft/src/a.rs")], &sources), "");
    }
}
