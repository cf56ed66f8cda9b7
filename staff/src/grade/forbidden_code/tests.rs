//! The check finds every compiled `static` that can change, and no others.

use super::{find_forbidden_code, first_static};
use std::collections::BTreeSet;
use std::path::PathBuf;

fn line(text: &str) -> Option<usize> {
    first_static(text.as_bytes()).expect(text)
}

#[test]
fn a_static_that_can_change_is_found_with_its_line() {
    for text in [
        "static mut LEADER: u32 = 0;",
        "fn a() { static N: AtomicU32 = AtomicU32::new(0); }",
        "use std::sync::atomic::AtomicU64 as u64; static A: u64 = u64::new(0);",
        "thread_local! { static A: Cell<u32> = B }",
        "m!(.static A: u32 = 0);",
        "macro_rules! m { ($t:ty) => { static A: $t = b(); } }",
        "#[cfg(not(test))] mod tests { static A: Mutex<u32> = B; }",
        "#[cfg(test)] use a::b; mod c { static A: Mutex<u32> = B; }",
        "#[cfg(test)] mod tests {} static A: Mutex<u32> = B;",
        "fn a<#[cfg(test)] T>() { static A: Mutex<u32> = B; }",
        "o! { #[cfg(test)] mod t { static A: Mutex<u32> = B; } }",
        r#"struct A { #[serde(default = "a::<{ m!(\x73tatic B: C = D) }>")] a: u32 }"#,
    ] {
        assert_eq!(
            line(&format!("//! A file.\n{text}\nstatic mut A: u32 = 0;")),
            Some(2),
            "{text}"
        );
    }
}

#[test]
fn constants_lifetimes_and_unit_tests_are_left_alone() {
    for text in [
        "static NAMES: [&str; NUMBER] = [\"a\", \"b\"]; static LIMIT: (i64, bool) = (-1, true);",
        "fn name(a: &'static str) -> impl Fn() + 'static { m!(&'static str) } // static mut",
        "#[cfg(test)] mod tests { static A: Mutex<u32> = B; }",
        "#[cfg(test)] #[allow(unused)] pub(crate) mod tests { static A: Mutex<u32> = B; }",
        "mod log { #[cfg(test)] fn count() -> u32 { static A: Mutex<u32> = B; } }",
        "#[cfg(test)] static A: Mutex<u32> = B;",
        "fn a() { info!(\"static {a}! No {} (static)\", \"'static\") }",
    ] {
        assert_eq!(line(text), None, "{text}");
    }
}

#[test]
fn what_cannot_be_read_here_may_be_something_else_to_the_compiler() {
    for text in ["#!/bin/sh )\nuse std::fs;", "#!/*\nuse std::fs;", "fn a( {", "\""] {
        let why = first_static(text.as_bytes()).expect_err(text);
        assert!(why.starts_with("it "), "{why}");
    }
    assert_eq!(line("#![allow(unused)]\nfn a() {}"), None);
    assert_eq!(line(&format!("{}{}", "(".repeat(100_000), ")".repeat(100_000))), None);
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
