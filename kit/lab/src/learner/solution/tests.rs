//! Shows one answer to learners whose sources differ.

use super::describe;
use course::{Answer, Piece};
use sources::{Scope, library};
use std::fs;

const TASK: &str = concat!("// TO", "DO 2C: restore");

fn piece(code: &str) -> Piece {
    Piece { file: "raft/src/a.rs".into(), code: code.into(), ..Piece::default() }
}

/// The learner's crate has the files `a.rs` and `b.rs`.
fn shown_to(answer: &Answer, a: &str, b: &str) -> String {
    let tree = tempfile::tempdir().expect("writable");
    let folder = tree.path().join("raft/src");
    fs::create_dir_all(&folder).expect("writable");
    for (name, text) in [("lib.rs", "mod a; mod b;"), ("a.rs", a), ("b.rs", b)] {
        fs::write(folder.join(name), text).expect("writable");
    }
    describe(answer, &["2C", "2D"], &library(tree.path(), "raft", Scope::All))
}

fn shown(a: &str, b: &str) -> String {
    let answer = Answer {
        part: "2C".into(),
        step: 2,
        why: "A reason.".into(),
        pieces: vec![Piece {
            at_task_in: Some("Raft::new".into()),
            around: ["new();".into(), "}".into()],
            ..piece("restore();")
        }],
        assumes: vec![piece("struct Sent {\n    /// The end.\n    pub(crate) last: Index,\n}")],
    };
    shown_to(&answer, a, b)
}

#[test]
fn lines_for_a_comment_are_shown_in_the_learners_own_function() {
    let source = format!(
        "struct Sent {{ mine: Map<u8, u8>, last: Index }}\n\
         impl Raft {{\n    fn new() {{\n        mine();\n        {TASK}\n        // it\n    }}\n\
         }}\n"
    );
    let expected = "// ==== 2C, step 2\n// A reason.\n\n// ---- raft/src/a.rs\n\
        impl Raft {\n    fn new() {\n        mine();\n        restore();\n    }\n}\n\n";
    assert_eq!(shown(&source, ""), expected);
    assert_eq!(shown("", &source), expected.replace("a.rs", "b.rs"));
    assert_eq!(shown(&source.replace("impl Raft {", "impl Raft { // mine"), ""), expected);
    assert_eq!(shown(&source.replace("struct Sent", "struct Other"), "fn half() {"), expected);
    assert_eq!(shown(&format!("\u{feff}{}", source.replace('\n', "\r\n")), ""), expected);
}

#[test]
fn a_source_in_the_middle_of_an_edit_is_not_told_that_it_lacks_anything() {
    let text = shown(&format!("impl Raft {{\n    fn new() {{\n        {TASK}\n"), "");
    assert!(text.contains("//   + restore();") && !text.contains("assumes"), "{text}");
}

#[test]
fn an_older_source_is_told_what_the_answer_assumes() {
    for source in ["", "struct Sent { upto: Index }\nimpl Raft { fn new() {} }\n"] {
        let text = shown(source, "");
        assert!(
            text.contains(
                "a.rs needs the lines with a +:\n//     new();\n//   + restore();\n//     }"
            ),
            "{text}"
        );
        assert!(text.contains("assumes the following in raft/src/a.rs"), "{text}");
        assert!(text.contains("//         /// The end.\n"), "{text}");
        assert!(text.lines().all(|line| line.is_empty() || line.starts_with("//")), "{text}");
    }
}

#[test]
fn the_learner_is_told_to_keep_only_the_tasks_of_later_parts() {
    let answer =
        Answer { part: "2B".into(), pieces: vec![piece("fn send() {}")], ..Answer::default() };
    let earlier = TASK.replace("2C", "2A");
    let own = TASK.replace("2C", "2B");
    let send = format!("fn send() {{\n    {own}\n    {TASK}\n    {earlier}\n}}\n");
    let source = format!("{send}fn other() {{\n    {TASK}\n}}\n");
    let text = shown_to(&answer, &source, "");
    assert!(text.contains("// Keep the TODO of 2C in your send (raft/src/a.rs:3).\n"), "{text}");
    assert_eq!(text.matches("Keep").count(), 1, "{text}");
    assert!(!shown_to(&answer, &source.replacen(TASK, "", 1), "").contains("Keep"));
}

#[test]
fn a_given_import_is_shown_if_the_learner_has_deleted_it() {
    let answer = Answer {
        pieces: vec![piece("fn send(to: Servers) {}")],
        assumes: vec![piece("use rsm::Servers;")],
        ..Answer::default()
    };
    let shown = |source: &str| shown_to(&answer, source, "");
    let text = shown("use rsm::Rsm;");
    assert!(text.contains("// ---- raft/src/a.rs\nuse rsm::Servers;\n\nfn send("), "{text}");
    for source in ["use rsm::{Rsm, Servers};", "use crate::Servers;", "struct Servers;", "fn a("] {
        assert!(!shown(source).contains("use rsm"), "{source}");
    }
}
