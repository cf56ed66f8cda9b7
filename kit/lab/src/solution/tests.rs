//! Shows one answer to learners whose sources differ.

use super::describe;
use course::{Answer, Piece};

const TASK: &str = concat!("// TO", "DO 2C: restore");

fn shown(source: &str) -> String {
    let piece = |code: &str| Piece { file: "a.rs".into(), code: code.into(), ..Piece::default() };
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
    describe(&answer, &|_| source.to_owned())
}

#[test]
fn lines_for_a_comment_are_shown_in_the_learners_own_function() {
    let source = format!(
        "struct Sent {{ mine: Map<u8, u8>, last: Index }}\n\
         impl Raft {{\n    fn new() {{\n        mine();\n        {TASK}\n        // it\n    }}\n\
         }}\n"
    );
    let expected = "// ==== 2C, step 2\n// A reason.\n\n// ---- a.rs\n\
        impl Raft {\n    fn new() {\n        mine();\n        restore();\n    }\n}\n\n";
    assert_eq!(shown(&source), expected);
    assert_eq!(shown(&format!("\u{feff}{}", source.replace('\n', "\r\n"))), expected);
}

#[test]
fn an_older_or_broken_source_is_told_what_the_answer_assumes() {
    let unfinished = format!("impl Raft {{\n    fn new() {{\n        {TASK}\n");
    for source in ["", "struct Sent { upto: Index }\nimpl Raft { fn new() {} }\n", &unfinished] {
        let text = shown(source);
        assert!(
            text.contains(
                "a.rs needs the lines with a +:\n//     new();\n//   + restore();\n//     }"
            ),
            "{text}"
        );
        assert!(text.contains("assumes the following in a.rs"), "{text}");
        assert!(text.contains("//         /// The end.\n"), "{text}");
        assert!(text.lines().all(|line| line.is_empty() || line.starts_with("//")), "{text}");
    }
}

#[test]
fn a_given_import_is_shown_if_the_learner_has_deleted_it() {
    let piece = |code: &str| Piece { file: "a.rs".into(), code: code.into(), ..Piece::default() };
    let answer = Answer {
        pieces: vec![piece("fn send(to: Servers) {}")],
        assumes: vec![piece("use rsm::Servers;")],
        ..Answer::default()
    };
    let shown = |source: &str| describe(&answer, &|_| source.to_owned());
    let text = shown("use rsm::Rsm;");
    assert!(text.contains("// ---- a.rs\nuse rsm::Servers;\n\nfn send("), "{text}");
    for source in ["use rsm::{Rsm, Servers};", "use crate::Servers;", "struct Servers;", "fn a("] {
        assert!(!shown(source).contains("use rsm"), "{source}");
    }
}
