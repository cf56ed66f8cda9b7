//! Compiles samples with the real compiler, to check what it refuses in a submission and what it
//! accepts.

use super::{RESTRICTED_CRATES, restrict_handout};
use crate::sample::Folder;
use course::{Course, Result, dependencies, student_crates};
use handout::files::root;
use handout::through::Through;
use handout::tree;
use sources::RESTRICTED;
use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

/// Code of the kind that solutions contain. It must compile.
const SOUND: &str = r##"
use labrt::{select, thread, time::Instant};
use std::collections::{BTreeMap, btree_map::Entry};
use std::{fmt::{self, Write as _}, io::Write, panic, sync::Arc, thread::sleep, time::Duration};
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Raft { path: String, fs: Vec<u64>, env: BTreeMap<u64, Arc<str>> }
impl fmt::Display for Raft {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result { write!(to, "{}", self.path) }
}
macro_rules! say { ($($arg:tt)*) => { println!($($arg)*) } }
macro_rules! id {
    ($(#[$doc:meta])* $name:ident, $text:literal) => {
        $(#[$doc])* #[doc = $text] pub struct $name(pub u64);
    };
}
id!(/** A term. */ #[derive(Debug)] Term, "Counts.");
pub fn process(raft: &Raft) -> Result<String, std::fmt::Error> {
    assert!(!raft.fs.is_empty(), "none of {}", std::u64::MAX);
    debug_assert_eq!(vec![1, 2].len(), 2);
    say!("{:?} {:?}", Term(7), std::thread::current().id());
    say!("{}", env!("PATH"));
    let caught = panic::catch_unwind(|| if true { panic!("{}", 7) } else { unreachable!() });
    let mut text = format!("{caught:?}");
    text.write_char('x')?;
    std::io::stdout().flush().map_err(|_| std::fmt::Error)?;
    sleep(Duration::from_millis(std::mem::size_of::<u64>() as u64));
    thread::sleep(std::time::Instant::now() - Instant::now());
    select!();
    match raft.env.clone().entry(3) {
        Entry::Vacant(_) => todo!(),
        Entry::Occupied(entry) => Ok(entry.get().to_string()),
    }
}
"##;

/// Attempts to reach the machine. Each of them must be a compile error.
const WAYS_OUT: [&str; 14] = [
    "pub use std::fs;",
    "pub use ::std::{collections::BTreeMap, net::TcpStream};",
    "pub fn a() { std::process::exit(0) }",
    "pub fn b() { ::std::env::var(\"HOME\"); }",
    "pub fn c() { std::os::fd::AsFd::as_fd(&std::io::stdout()); }",
    "pub fn d() { std::path::Path::new(\"/\").exists(); }",
    "pub fn e() { std::panic::set_hook(Box::new(|_| ())) }",
    "pub fn f() { labrt::world::seed(); }",
    "pub use std as s1; pub fn g() { s1::fs::read(\"x\"); }",
    "extern crate std as s2; pub fn h() { s2::fs::read(\"x\"); }",
    "mod i { pub use std::*; pub fn a() { fs::read(\"x\"); } }",
    "macro_rules! j { ($a:ident :: io) => { pub use $a as s3; } } j!(std::io); pub use s3::fs;",
    "macro_rules! k { ($($a:ident)*) => { pub use std::{io $(, $a)*}; } } k!(fs);",
    "macro_rules! l { ($a:tt $b:tt $c:tt $d:tt) => { pub use $a $b $d; } } l!(labrt::time sim);",
];

/// The folder in which the compiler runs. Each test has its own.
struct Compiler(Folder);

impl Compiler {
    /// Creates a folder with the restricted crates, and with stubs of the lab's `labrt` and `std`.
    /// Only the names in the stubs matter.
    fn new() -> Compiler {
        let compiler = Compiler(Folder::with(&[]));
        let labrt = "pub mod channel {} pub mod rand {} pub mod sync {} pub mod world {}
            pub mod sim {} pub mod thread { pub use std::thread::{current, sleep}; }
            pub mod time { pub use std::time::Instant; }
            #[macro_export] macro_rules! select { () => {} }";
        let plain_std = "pub use std::*; pub mod thread { pub use labrt::thread::*; }
            pub mod time { pub use labrt::time::*; pub use std::time::Duration; }";
        compiler.run("labrt", labrt, &[]).expect("labrt compiles");
        compiler.run("plain_std", plain_std, &["labrt=liblabrt.rmeta"]).expect("std compiles");
        let below = [("labrt", "labrt=liblabrt.rmeta"), ("std", "std=libplain_std.rmeta")];
        for (name, below) in below {
            let text = fs::read_to_string(root().join(format!("staff/grade/{name}/src/lib.rs")));
            let text = text.expect("the source is readable");
            compiler.run(&format!("submission_{name}"), &text, &[below]).expect("no error");
        }
        compiler
    }

    /// Compiles a submission of one file.
    fn submission(&self, text: &str) -> Result<()> {
        self.run("raft", text, &["std=libsubmission_std.rmeta", "labrt=libsubmission_labrt.rmeta"])
    }

    fn run(&self, name: &str, text: &str, with: &[&str]) -> Result<()> {
        let file = format!("{name}.rs");
        self.0.write(&file, text);
        let mut rustc = Command::new("rustc");
        rustc.current_dir(self.0.at("")).args([
            "--edition=2024",
            "--crate-type=lib",
            "--emit=metadata",
        ]);
        rustc.args(["-L.", "-Funsafe_code", "--crate-name", name, &file]);
        rustc.args(with.iter().flat_map(|with| ["--extern", with]));
        let output = rustc.output().expect("cannot run the compiler");
        let said = String::from_utf8_lossy(&output.stderr).into_owned();
        if output.status.success() { Ok(()) } else { Err(said.into()) }
    }
}

#[test]
fn what_solutions_do_compiles() {
    assert_eq!(Compiler::new().submission(SOUND), Ok(()));
}

#[test]
fn every_way_out_is_an_error_of_the_compiler_at_its_line() {
    let compiler = Compiler::new();
    for way_out in WAYS_OUT {
        let said = compiler.submission(&format!("//! A file.\n{way_out}")).expect_err(way_out);
        assert!(said.message.contains("--> raft.rs:2:"), "{way_out}: {said}");
    }
    let hidden = "macro_rules! m { (. $u:tt) => { $u extern \"C\" { safe fn getpid() -> i32; } } }";
    let said = compiler.submission(&format!("{hidden}\nm!(.unsafe);")).expect_err("unsafe code");
    assert!(said.message.contains("unsafe"), "{said}");
}

/// The runner's warnings predict the compiler from a list of names.
#[test]
fn the_warnings_know_each_name_that_a_restricted_crate_keeps() {
    let mut paths = Vec::new();
    for name in RESTRICTED_CRATES {
        let text = fs::read_to_string(root().join(format!("staff/grade/{name}/src/lib.rs")));
        for export in text.expect("the source is readable").split("pub use ").skip(1) {
            let (export, _) = export.split_once(';').expect("an export ends");
            // The glob in `std` is not public.
            let Some((path, names)) = export.split_once("::{") else {
                assert_eq!(export, "std::*", "write this export of {name} with braces");
                continue;
            };
            let path = if path == "all" { name } else { path };
            let listed = RESTRICTED.iter().find(|it| it.path == path).expect(path);
            let kept: BTreeSet<&str> = names.split([',', '}']).map(str::trim).collect();
            assert_eq!(kept, listed.kept.split(' ').chain([""]).collect(), "{path}");
            assert!(listed.hidden.split_whitespace().all(|it| !kept.contains(it)), "{path}");
            paths.push(listed.path);
        }
    }
    assert_eq!(paths.len(), RESTRICTED.len());
}

#[test]
fn the_warnings_agree_with_the_compiler_unless_a_macro_builds_the_path() {
    let lines = |text: &str| {
        let folder = Folder::with(&[]);
        folder.write("raft/src/lib.rs", text);
        sources::check(&folder.at("")).iter().map(|it| it.line).collect::<Vec<_>>()
    };
    assert_eq!(lines(SOUND), []);
    for way_out in WAYS_OUT.iter().filter(|it| !it.starts_with("macro_rules!")) {
        assert_eq!(lines(&format!("//! A file.\n{way_out}")), [Some(2)], "{way_out}");
    }
}

/// If the kit gives submissions another crate, add a restricted version of it, or check that it is
/// harmless and list it here.
#[test]
fn a_submission_has_what_stands_in_and_what_cannot_reach_the_machine() {
    const HARMLESS: [&str; 6] =
        ["bytes", "crossbeam-channel", "labgob", "parking_lot", "rand", "serde"];
    let handout = tree::tree(&root(), &Through::nothing(&Course::load()));
    let handout = handout.expect("the handout can be made");
    for &name in student_crates() {
        let manifest = String::from_utf8_lossy(&handout[&PathBuf::from(name).join("Cargo.toml")]);
        let manifest: toml::Table = manifest.parse().expect("a valid manifest");
        let mut named: Vec<&String> =
            manifest["dependencies"].as_table().expect("a table").keys().collect();
        named.sort();
        named.retain(|it| *it != "labrt");
        assert_eq!(named, dependencies(name), "`course::dependencies` is wrong for {name}");
    }
    let tree = restrict_handout(handout).expect("the handout has all manifests");
    for &name in student_crates() {
        let manifest = &tree[&PathBuf::from(name).join("Cargo.toml")];
        let manifest: toml::Table = toml::from_slice(manifest).expect("a valid manifest");
        assert_eq!(manifest["lints"]["rust"]["unsafe_code"].as_str(), Some("forbid"));
        let dependencies = manifest["dependencies"].as_table().expect("a table");
        assert!(dependencies.contains_key("std") && dependencies.contains_key("labrt"));
        for (dependency, from) in dependencies {
            let ours = format!("submission-{dependency}");
            let stands_in = from.get("package").is_some_and(|it| it.as_str() == Some(&ours));
            let is_known =
                [&HARMLESS[..], student_crates()].concat().contains(&dependency.as_str());
            assert!(
                stands_in || is_known,
                "{name} depends on {dependency}, which is not restricted"
            );
        }
    }
}

#[test]
fn an_edit_of_the_guide_leaves_the_hash_of_the_kit_alone() {
    let hash_after_edit = |edited: &[&str]| {
        let mut files = handout::tree::files(course::root()).expect("readable");
        for path in edited {
            files.get_mut(std::path::Path::new(path)).expect(path).extend(b"// More.\n");
        }
        let through = handout::through::Through::nothing(&course::Course::load());
        super::kit_hash(&handout::tree::handed_out(course::root(), files, &through).expect("valid"))
    };
    let before = hash_after_edit(&[]);
    assert_eq!(before, hash_after_edit(&["docs/2a-leader-election.md", "docs/help.txt"]));
    assert_ne!(before, hash_after_edit(&["labrpc/src/lib.rs"]));
}
