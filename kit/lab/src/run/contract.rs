//! Finds the lines of `signatures.rs` that a solution does not satisfy. The compiler reports them
//! among the many errors in the tests that follow from them.

use course::{SortedMap, cargo_messages};

/// Returns each line of a `signatures.rs` that has an error in Cargo's JSON messages, as its place
/// and its comment, or its code if it has no comment.
pub(crate) fn unmet_lines(messages: &[u8]) -> Vec<String> {
    let mut lines = SortedMap::new();
    for message in cargo_messages(messages).filter(|it| it["message"]["level"] == "error") {
        let spans = message["message"]["spans"].as_array().into_iter().flatten();
        for span in spans.filter(|span| span["is_primary"] == true) {
            let (file, text) = (span["file_name"].as_str(), span["text"][0]["text"].as_str());
            let (Some(file), Some(text)) = (file, text) else { continue };
            if file.ends_with("signatures.rs") {
                let expected = text.split_once("// ").map_or(text, |(_, comment)| comment).trim();
                let line = span["line_start"].as_u64().unwrap_or_default();
                lines.insert((file.to_owned(), line), format!("{file}:{line}: {expected}"));
            }
        }
    }
    lines.into_values().collect()
}

#[test]
fn only_errors_in_signatures_count_and_each_line_once() {
    let message = |level: &str, file: &str| {
        let text = [serde_json::json!({ "text": "const _: A = b; // `A` is `Ord`." })];
        let span = serde_json::json!({
            "is_primary": true, "file_name": file, "line_start": 7, "text": text
        });
        serde_json::json!({ "message": { "level": level, "spans": [span] } }).to_string() + "\n"
    };
    let messages = [("error", "a/signatures.rs"), ("error", "a/signatures.rs")].into_iter();
    let messages = messages.chain([("warning", "b/signatures.rs"), ("error", "a/host.rs")]);
    let messages: String = messages.map(|(level, file)| message(level, file)).collect();
    assert_eq!(unmet_lines(messages.as_bytes()), ["a/signatures.rs:7: `A` is `Ord`."]);
}
