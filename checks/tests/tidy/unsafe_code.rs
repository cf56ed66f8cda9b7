//! Every crate that has no unsafe code forbids it. Tests and programs are crates, too.
//!
//! The root of the crate says so, and not its manifest: a solution that brings its own `lib.rs` is
//! compiled with our manifest.

use checks::tree::{Source, assert_tidy, sources};
use std::path::{Path, PathBuf};

const FORBID: &str = "#![forbid(unsafe_code)]";

/// The folders of a package in which each file, and each folder with a `main.rs`, is a crate.
const FOLDERS: [&str; 4] = ["src/bin", "tests", "benches", "examples"];

/// The programs of earlier releases, which must stay as they were.
const EARLIER: &str = "checks/earlier";

#[test]
fn every_crate_without_unsafe_code_forbids_it() {
    assert_tidy(not_forbidding(&sources()));
}

fn not_forbidding(sources: &[Source]) -> Vec<String> {
    let manifests = sources.iter().filter(|source| source.path.ends_with("Cargo.toml"));
    let packages: Vec<_> = manifests.filter_map(|manifest| manifest.path.parent()).collect();
    let code = || sources.iter().filter(|it| it.is("rs") && !it.path.starts_with(EARLIER));
    let is_root = |source: &&Source| {
        packages.iter().filter_map(|package| source.path.strip_prefix(package).ok()).any(is_root)
    };
    let needs_unsafe = |root: &Source| {
        let folders = folders_of(root);
        let is_module = |it: &&Source| folders.iter().any(|folder| it.path.starts_with(folder));
        has_unsafe(root) || code().filter(is_module).any(has_unsafe)
    };
    let forbids = |root: &Source| root.text.lines().any(|line| line == FORBID);
    let what = format!("this crate has no unsafe code, but allows it: add `{FORBID}`");
    let found = code().filter(is_root).filter(|root| !forbids(root) && !needs_unsafe(root));
    found.map(|root| root.finding(1, &what)).collect()
}

/// Whether Cargo compiles the file at this path in a package as a crate.
fn is_root(path: &Path) -> bool {
    let program = if path.ends_with("main.rs") { path.parent().unwrap_or(path) } else { path };
    ["build.rs", "src/lib.rs", "src/main.rs"].map(Path::new).contains(&path)
        || FOLDERS.iter().any(|folder| program.parent() == Some(Path::new(folder)))
}

/// Returns the folders with the modules of a crate, including those that `#[path]` names.
fn folders_of(root: &Source) -> Vec<PathBuf> {
    let has_folder = root.path.ends_with("lib.rs") || root.path.ends_with("main.rs");
    let own = if has_folder { root.path.with_file_name("") } else { root.path.with_extension("") };
    let named = root.text.lines().filter_map(|line| line.strip_prefix("#[path = \""));
    let folder = |file: &str| {
        let mut folder = root.path.with_file_name("");
        for part in Path::new(file).parent().into_iter().flatten() {
            if part == ".." {
                folder.pop();
            } else {
                folder.push(part);
            }
        }
        folder
    };
    named.map(folder).chain([own]).collect()
}

/// Whether the keyword occurs outside of comments and strings. The sources are formatted.
fn has_unsafe(source: &Source) -> bool {
    let uses =
        ["unsafe {", "unsafe fn ", "unsafe impl", "unsafe trait ", "unsafe extern ", "[unsafe("];
    let mut code =
        source.text.lines().filter_map(|line| line.split("//").next()?.split('"').next());
    code.any(|code| uses.iter().any(|it| code.contains(it)))
}

fn found(files: &[(&str, &str)]) -> Vec<String> {
    let files = [("a/Cargo.toml", "")].iter().chain(files);
    let sources: Vec<_> = files.map(|(path, text)| Source::new(path, text)).collect();
    let path = |finding: String| finding.split(':').next().unwrap_or_default().to_owned();
    not_forbidding(&sources).into_iter().map(path).collect()
}

#[test]
fn a_crate_that_allows_unsafe_code_without_need_is_found() {
    let words = "// unsafe { in a comment\nconst A: &str = \"unsafe { in a string\";";
    let roots =
        ["a/build.rs", "a/src/lib.rs", "a/src/bin/b.rs", "a/tests/c.rs", "a/tests/d/main.rs"];
    for root in roots {
        assert_eq!(found(&[(root, words), ("a/tests/e.rs", "unsafe {}")]), [root]);
        assert!(found(&[(root, FORBID)]).is_empty(), "{root}");
    }
}

#[test]
fn a_crate_that_needs_unsafe_code_is_not_found_and_neither_is_a_module() {
    let block = "let a = unsafe { b() };";
    assert!(found(&[("a/src/lib.rs", ""), ("a/src/b/c.rs", block), ("a/src/d.rs", "")]).is_empty());
    let elsewhere = "#[path = \"../../cases/mod.rs\"]";
    assert!(found(&[("a/tests/b.rs", elsewhere), ("cases/c.rs", block)]).is_empty());
}
