//! Checks the files that the compiler read for a submission. All of them must belong to the
//! submission, and none may contain a `static` that can change. The compiler refuses everything
//! else that is forbidden ([`restricted_handout`](super::restricted_handout)).

use crate::handout::tree::Tree;
use restrictions::{statics, tokens};
use std::collections::BTreeSet;
use std::path::PathBuf;

/// Returns the first problem: `raft/src/lib.rs:7: the servers of a test would share ...`.
pub fn find_forbidden_code(read: &BTreeSet<PathBuf>, sources: &Tree) -> Option<String> {
    read.iter().find_map(|path| {
        let place = path.display();
        let Some(text) = sources.get(path) else {
            return Some(format!("it includes {place}, which is not one of its sources"));
        };
        match tokens(text).map(|file| statics(file).pop_first()) {
            Ok(None) => None,
            Ok(Some(line)) => Some(format!(
                "{place}:{line}: the servers of a test would share this static: make it a field or \
                 a const"
            )),
            Err(why) => Some(format!("{place}: {why}")),
        }
    })
}

#[test]
fn only_what_the_compiler_read_counts_and_it_reads_nothing_from_elsewhere() {
    let file = |path: &str, text: &str| (PathBuf::from(path), text.as_bytes().to_vec());
    let sources =
        [file("raft/src/lib.rs", "mod log;"), file("raft/src/old.rs", "static mut A: u8;")];
    let find = |read: &[&str]| {
        find_forbidden_code(
            &read.iter().map(PathBuf::from).collect::<BTreeSet<_>>(),
            &sources.clone().into(),
        )
    };
    assert_eq!(find(&["raft/src/lib.rs"]), None);
    let why = find(&["raft/src/lib.rs", "raft/src/old.rs"]).expect("the submission has a static");
    assert!(
        why.starts_with("raft/src/old.rs:1: the servers of a test would share this static"),
        "{why}"
    );
    let why = find(&["/etc/passwd", "raft/src/lib.rs"]).expect("a foreign file");
    assert!(why.contains("/etc/passwd"), "{why}");
}
