//! The check finds every compiled `static` that can change, and no others.

use crate::{statics, tokens};

fn line(text: &str) -> Option<usize> {
    statics(tokens(text.as_bytes()).expect(text)).pop_first()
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
        let why = tokens(text.as_bytes()).expect_err(text).to_string();
        assert!(why.starts_with("it "), "{why}");
    }
    assert_eq!(line("#![allow(unused)]\nfn a() {}"), None);
    assert_eq!(line(&format!("{}{}", "(".repeat(100_000), ")".repeat(100_000))), None);
}
