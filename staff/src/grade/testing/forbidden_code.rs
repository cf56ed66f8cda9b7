//! Checks the files that the compiler read for a submission. All of them must belong to the
//! submission, and none may contain a `static` that can change. The compiler refuses everything
//! else that is forbidden ([`restricted_handout`](super::restricted_handout)).

use handout::tree::Tree;
use proc_macro2::{TokenStream, TokenTree};
use sources::{MutableTypes, statics, tokens};
use std::collections::BTreeSet;
use std::path::PathBuf;

/// How deep brackets may be nested. The search for statics is recursive, so a deeper file could
/// overflow the stack, and end the grading of the whole class.
const MAX_NESTING: usize = 256;

/// Returns the first problem: `raft/src/lib.rs:7: the servers of a test would share ...`.
pub(crate) fn find_forbidden_code(read: &BTreeSet<PathBuf>, sources: &Tree) -> Option<String> {
    let files = read.iter().filter_map(|path| tokens(sources.get(path)?).ok());
    let mutable = MutableTypes::of(files.filter(|file| !is_nested_too_deeply(file.clone())));
    read.iter().find_map(|path| {
        let place = path.display();
        let Some(text) = sources.get(path) else {
            return Some(format!("it includes {place}, which is not one of its sources"));
        };
        let file = tokens(text);
        if file.clone().is_ok_and(is_nested_too_deeply) {
            return Some(format!("{place}: it nests brackets more than {MAX_NESTING} deep"));
        }
        match file.map(|file| statics(file, &mutable).pop_first()) {
            Ok(None) => None,
            Ok(Some(line)) => Some(format!(
                "{place}:{line}: the servers of a test would share this static: make it a field"
            )),
            Err(why) => Some(format!("{place}: {why}")),
        }
    })
}

fn is_nested_too_deeply(file: TokenStream) -> bool {
    let mut open = vec![file.into_iter()];
    while let Some(innermost) = open.last_mut() {
        match innermost.next() {
            Some(TokenTree::Group(_)) if open.len() > MAX_NESTING => return true,
            Some(TokenTree::Group(group)) => open.push(group.stream().into_iter()),
            Some(_) => {}
            None => _ = open.pop(),
        }
    }
    false
}

#[test]
fn deep_brackets_do_not_overflow_the_stack() {
    let find = |depth: usize| {
        let path = PathBuf::from("raft/src/lib.rs");
        let text = "(".repeat(depth) + &")".repeat(depth);
        find_forbidden_code(&[path.clone()].into(), &[(path, text.into_bytes())].into())
    };
    assert_eq!(find(MAX_NESTING), None);
    assert!(find(100_000).is_some_and(|why| why.ends_with("more than 256 deep")));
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
