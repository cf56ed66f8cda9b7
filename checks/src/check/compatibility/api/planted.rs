//! Tests the comparison with a planted break of each kind, and with changes that break nothing.
//! The step runs this test, because it needs the same rustdoc as the comparison.

use super::items::ItemIndex;
use super::read_crates;
use super::record::{ApiRecord, record_api};
use crate::check::programs::run;
use crate::problem::Problem;
use checks::tree::about;
use staff::work_tree::target_directory;
use std::fs;
use std::path::Path;
use std::process::Command;

/// The contents of a module before and after a change.
type Change = (&'static str, &'static str);

const BREAKING_CHANGES: &[Change] = &[
    ("pub fn f() {}", ""),
    ("pub fn f() {}", "#[doc(hidden)] pub fn f() {}"),
    ("pub mod a { pub struct S; }", "pub mod a {} pub mod b { pub struct S; }"),
    ("mod a { pub struct S; } pub use a::*;", "mod a { pub struct S; }"),
    ("pub struct S; pub use S as Other;", "pub struct S;"),
    ("pub use std::vec::Vec;", ""),
    ("pub use std::fmt::Error;", "pub use std::io::Error;"),
    ("pub use std::cell::*;", ""),
    ("pub fn f(_: u8) {}", "pub fn f(_: u16) {}"),
    ("pub fn f(_: &u8) {}", "pub fn f(_: &mut u8) {}"),
    ("pub fn f(_: &str) {}", "pub fn f(_: &'static str) {}"),
    ("pub fn f(_: [u8; 1]) {}", "pub fn f(_: [u8; 2]) {}"),
    ("pub fn f() -> Vec<u8> { vec![] }", "pub fn f() -> Vec<i8> { vec![] }"),
    ("pub fn f(_: impl Fn(u8)) {}", "pub fn f(_: impl Fn(u8) + Send) {}"),
    ("pub fn f(_: &dyn Fn(u8)) {}", "pub fn f(_: &dyn Fn(i8)) {}"),
    ("pub fn f<T>(_: T) {}", "pub fn f<T>(_: T) where T: Clone {}"),
    ("pub fn f() {}", "pub unsafe fn f() {}"),
    ("pub const fn f() {}", "pub fn f() {}"),
    ("pub const C: u8 = 0;", "pub const C: i8 = 0;"),
    ("pub type T = u8;", "pub type T = i8;"),
    ("pub struct S; impl S { pub fn f(&self) {} }", "pub struct S; impl S { pub fn f(self) {} }"),
    (
        "pub struct S<T>(T); impl<T> S<T> { pub fn f() {} }",
        "pub struct S<T>(T); impl<T: Copy> S<T> { pub fn f() {} }",
    ),
    (
        "mod a { pub struct Top; impl Top { pub fn f() {} } } pub fn f(_: a::Top) {}",
        "mod a { pub struct Top; } pub fn f(_: a::Top) {}",
    ),
    (
        "pub struct S; pub mod a { pub struct S; } pub fn f(_: S) {}",
        "pub struct S; pub mod a { pub struct S; } pub fn f(_: a::S) {}",
    ),
    ("#[derive(Clone)] pub struct S;", "pub struct S;"),
    ("pub trait T {} impl T for u8 {}", "pub trait T {}"),
    ("pub trait T {} impl<A: Copy> T for A {}", "pub trait T {}"),
    ("pub struct S(u8);", "pub struct S(std::rc::Rc<u8>);"),
    ("pub struct S(u8);", "pub struct S(std::cell::Cell<u8>);"),
    ("pub enum E { A }", "pub enum E { A, B }"),
    ("pub enum E { A }", "#[non_exhaustive] pub enum E { A }"),
    ("pub enum E { A = 1 }", "pub enum E { A = 2 }"),
    ("pub enum E { A { a: u8 } }", "pub enum E { A { a: u8, b: u8 } }"),
    ("#[non_exhaustive] pub enum E { A, B }", "#[non_exhaustive] pub enum E { A }"),
    ("pub struct S { pub a: u8 }", "pub struct S { pub a: u8, pub b: u8 }"),
    ("pub struct S { pub a: u8 }", "pub struct S { pub a: u8, b: u8 }"),
    ("pub struct S(pub u8);", "pub struct S(pub u8, u8);"),
    ("pub struct S;", "pub struct S {}"),
    ("pub struct S { pub a: u8, b: u8 }", "pub struct S { pub a: i8, b: u8 }"),
    ("pub trait T {}", "pub trait T { fn f(&self); }"),
    ("pub trait T {}", "pub trait T { type A; }"),
    ("pub trait T { fn f(&self) {} }", "pub trait T { fn f(&self); }"),
    ("pub trait T {}", "pub trait T: Send {}"),
    ("pub trait T {}", "pub trait T { fn f<A>(&self) {} }"),
    (
        "#[macro_export] macro_rules! top { (a) => {}; (b) => {}; }",
        "#[macro_export] macro_rules! top { (a) => {}; }",
    ),
];

const COMPATIBLE_CHANGES: &[Change] = &[
    ("", "pub fn f() {}"),
    ("pub struct S; trait T {} impl T for S {} impl S { fn f() {} }", "pub struct S;"),
    ("pub trait T {} struct S; impl T for S {} mod a { pub fn f() {} }", "pub trait T {}"),
    ("pub fn f(a: u8) {}", "#[deprecated] pub const fn f(b: u8) {}"),
    ("pub fn f<T: Copy + Send>() {}", "pub fn f<T>() where T: Send, T: Copy {}"),
    (
        "mod a { pub struct S; } pub use a::S; pub fn f(_: S) {}",
        "mod b { pub struct S; } pub use b::*; pub fn f(_: b::S) {}",
    ),
    ("pub struct Long; pub fn f(_: Long) {}", "pub struct S; pub use S as Long; pub fn f(_: S) {}"),
    (
        "pub struct S; impl S { pub fn f() -> S { S } }",
        "#[derive(Clone)] pub struct S; impl S { pub fn f() -> Self { S } }",
    ),
    ("pub struct S { pub a: u8, b: u8 }", "pub struct S { pub a: u8, pub c: u8, d: i8 }"),
    ("#[non_exhaustive] pub enum E { A }", "#[non_exhaustive] pub enum E { A, B }"),
    ("pub trait T {}", "pub trait T { fn f(&self) {} }"),
];

/// Checks that exactly the breaking changes lose a line, and returns the number of changes.
pub fn check_planted_changes(rustdoc: &Path) -> Result<usize, Problem> {
    let changes = [BREAKING_CHANGES, COMPATIBLE_CHANGES].concat();
    let before = record_of(rustdoc, changes.iter().map(|change| change.0), &ApiRecord::new())?;
    let after = record_of(rustdoc, changes.iter().map(|change| change.1), &before)?;
    let mut findings = Vec::new();
    for (number, (old, new)) in changes.iter().enumerate() {
        // The record puts a macro, and a type without a public path, at the top of the crate.
        let top = ["Top", "top"].into_iter().find(|name| old.contains(name));
        let start = top.map_or(format!("planted::m{number}::"), |name| format!("planted::{name}"));
        let lost = before.difference(&after).find(|line| line.starts_with(&start));
        match (lost, number < BREAKING_CHANGES.len()) {
            (None, true) => findings.push(format!("the step misses `{old}` -> `{new}`")),
            (Some(line), false) => findings.push(format!("`{old}` -> `{new}` loses `{line}`")),
            _ => {}
        }
    }
    Problem::of(&findings).map(|()| changes.len())
}

fn record_of(
    rustdoc: &Path,
    modules: impl Iterator<Item = &'static str>,
    earlier: &ApiRecord,
) -> Result<ApiRecord, Problem> {
    let [source, folder] = ["planted.rs", "planted"].map(|name| target_directory().join(name));
    let modules = modules.enumerate().map(|(number, it)| format!("pub mod m{number} {{ {it} }}\n"));
    fs::write(&source, modules.collect::<String>()).map_err(about(&source))?;
    run(Command::new(rustdoc).arg(&source).args(["--edition=2024", "-o"]).arg(&folder))?;
    Ok(record_api(&ItemIndex::new(&read_crates(&folder)?), earlier))
}
