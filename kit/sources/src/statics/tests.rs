//! The check finds every compiled `static` that can change, and no others.

use crate::{MutableTypes, statics, tokens, with_proofs_for_statics};
use std::io::Write;
use std::process::{Command, Stdio};

fn line(text: &str) -> Option<usize> {
    let file = tokens(text.as_bytes()).expect(text);
    statics(file.clone(), &MutableTypes::of([file])).pop_first()
}

#[test]
fn a_static_that_can_change_is_found_with_its_line() {
    for text in [
        "static mut LEADER: u32 = 0;",
        "fn a() { static N: AtomicU32 = AtomicU32::new(0); }",
        "use std::sync::atomic::AtomicU64 as u64; static A: u64 = u64::new(0);",
        "static A: Ids = Ids::new(); struct Ids { next: Next } type Next = (u8, AtomicU64);",
        "enum Slot { Empty, Full(Mutex<u8>) } static A: Slot = B;",
        "use a::{b, Mutex as Lock}; static A: (fn() -> Vec<u8>, Lock<u8>) = B;",
        "struct Hook<F: Fn() -> u8>(AtomicU64, F); static A: Hook<fn() -> u8> = B;",
        "struct Hook<F> where F: Fn() { n: AtomicU64, f: F } static A: Hook<fn()> = B;",
        "static A: LazyLock<u64> = LazyLock::new(rand::random);",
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
        "static PAUSE: Duration = Duration::from_millis(5);",
        "struct Limits { pause: Duration } static A: [Limits; 1] = [Limits { pause: B }];",
        "enum Retry { Once, Always } static A: Retry = Retry::Always;",
        "struct Cell(u8); static A: Cell = Cell(0);",
        "mod a { struct Config(Mutex<u8>); } mod b { struct Config; } static A: b::Config = B;",
        "fn a() { if !b { static A: [u8; 1] = [1]; } }",
        "struct Raft(Mutex<u8>); static TICK: fn(&Raft) -> bool = Raft::tick;",
        "struct Raft(Mutex<u8>); static MAKE: fn() -> Result<u8, Raft> = Raft::make;",
        "struct Raft(Mutex<u8>); const A: u32 = (Raft::LIMIT / 2) as u32; static B: u32 = 3;",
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
        let why = tokens(text.as_bytes()).expect_err(text).to_string();
        assert!(why.starts_with("it "), "{why}");
    }
    assert_eq!(line("#![allow(unused)]\nfn a() {}"), None);
    assert_eq!(line(&format!("{}{}", "(".repeat(100_000), ")".repeat(100_000))), None);
}

/// Returns the compiler's errors for a source with its proofs.
fn errors_in_grading(source: &str) -> String {
    let proven = with_proofs_for_statics(source.as_bytes());
    assert_eq!(proven.split(|byte| *byte == b'\n').count(), source.split('\n').count());
    let mut rustc = Command::new("rustc");
    rustc.args(["-", "--edition=2024", "--crate-type=lib", "--emit=metadata=-", "-Awarnings"]);
    rustc.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = rustc.current_dir(std::env::temp_dir()).spawn().expect("rustc runs");
    child.stdin.take().expect("a pipe").write_all(&proven).expect("rustc reads");
    String::from_utf8_lossy(&child.wait_with_output().expect("rustc ends").stderr).into_owned()
}

#[test]
fn the_compiler_accepts_immutable_statics_and_finds_a_lock_that_a_macro_hides() {
    let immutable = "\u{feff}// 日志\r\nuse std::time::Duration;\n\
        static PAUSE: Duration =\n    Duration::from_millis(5);\n\
        static NAMES: Vec<&str>= Vec::new();\n\
        static ALL: &[&Duration] = &[&PAUSE];\n\
        static NEXT: Option<&(dyn Iterator<Item = u8> + Sync)> = None;\n\
        static HALF: fn(u8) -> u8 = |number| { static TWO: u8 = 2; number / TWO };\n\
        fn names() -> &'static [&'static str] { &NAMES }";
    assert_eq!((line(immutable), errors_in_grading(immutable)), (None, String::new()));
    let hidden = "macro_rules! hide { ($name:ident, $of:ty) => { type $name = $of; } }\n\
        hide!(Plain, std::sync::Mutex<u8>); static SHARED: Plain = Plain::new(0);";
    assert_eq!(line(hidden), None);
    assert!(errors_in_grading(hidden).contains("E0492"));
}
