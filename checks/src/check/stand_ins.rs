//! The step `stand-ins`: the lab's `std`, `parking_lot`, `crossbeam-channel` and `rand` must have
//! everything that the originals have, unless `docs/stand-ins.md` lists it.
//!
//! rustdoc documents two small crates, which re-export the originals and the stand-ins. The step
//! compares their pages. Unlike rustdoc's JSON, the pages include what other crates define, and
//! they need neither the sources of std nor unstable options.

mod header;
mod pages;

use super::CheckRun;
use super::programs::{build_artifacts, cargo, dependency_options, empty_folder, run};
use checks::tree::{read_text, write_file};
use course::{CargoArtifact, Error, Result, root};
use pages::{Api, ApiEntry};
use std::env;
use std::process::Command;

const DIFFERENCES_PAGE: &str = "docs/stand-ins.md";

/// The stand-ins are complete up to this minor version of Rust. Later additions to std only get a
/// notice, so that a commit keeps its verdict.
const COMPLETE_UP_TO_RUST: u32 = 95;

/// The crates that are replaced as a whole. The library of each stand-in has the prefix `plain_`.
const REPLACED_CRATES: [&str; 3] = ["crossbeam_channel", "parking_lot", "rand"];

pub fn compare_with_originals(check: &CheckRun) -> Result<()> {
    let (libraries, modules) = (build_libraries()?, replaced_modules()?);
    let original = document_api("", &modules, &libraries)?;
    let ours = document_api("plain_", &modules, &libraries)?;
    pages::require_known_format(&original)?;
    let page = read_text(&root().join(DIFFERENCES_PAGE))?;
    let (lacking, newer) = differences(&original, &ours, &page);
    if !newer.is_empty() {
        let advice = format!("add {}, and raise COMPLETE_UP_TO in {}", newer.join(", "), file!());
        check.leave_open(
            &format!("what std has gained since Rust 1.{COMPLETE_UP_TO_RUST}"),
            &advice,
        );
    }
    println!("compared {} items, methods and trait implementations", original.len());
    if lacking.is_empty() {
        return Ok(());
    }
    println!("{}", lacking.join("\n"));
    Err(Error::found(format!(
        "the stand-ins differ from the originals in {} places (see above); fix each of them, or \
         list it in {DIFFERENCES_PAGE}",
        lacking.len()
    )))
}

/// Returns the differences that the page does not list, and separately those of a newer Rust.
fn differences(original: &Api, ours: &Api, page: &str) -> (Vec<String>, Vec<String>) {
    let (mut lacking, mut newer) = (Vec::new(), Vec::new());
    for (name, entry) in original.iter().filter(|(name, _)| !page.contains(&format!("`{name}`"))) {
        let Some(difference) = difference(entry, ours.get(name)) else { continue };
        let list = if entry.stable_since > COMPLETE_UP_TO_RUST { &mut newer } else { &mut lacking };
        list.push(format!("`{name}` {difference}"));
    }
    (lacking, newer)
}

fn difference(original: &ApiEntry, ours: Option<&ApiEntry>) -> Option<String> {
    let Some(ours) = ours else { return Some(String::from("is missing")) };
    let stricter = ours.bounds.difference(&original.bounds).map(String::as_str);
    let stricter = stricter.collect::<Vec<_>>().join(", ");
    (!stricter.is_empty()).then(|| format!("also requires {stricter}"))
}

/// Returns the modules that the stand-in for std defines. It re-exports all others.
fn replaced_modules() -> Result<Vec<String>> {
    let source = read_text(&root().join("kit/plain/std/src/lib.rs"))?;
    // A hidden module serves the macros, and has no original.
    let source = source.replace("#[doc(hidden)]\npub mod", "mod");
    let module = |line: &str| Some(line.strip_prefix("pub mod ")?.strip_suffix(';')?.to_owned());
    Ok(source.lines().filter_map(module).collect())
}

/// Compiles the stand-ins, which depend on the originals.
fn build_libraries() -> Result<Vec<CargoArtifact>> {
    let mut command = cargo(&["check", "--quiet"]);
    for name in REPLACED_CRATES.iter().chain(&["std"]) {
        command.arg(format!("--package=plain-{}", name.replace('_', "-")));
    }
    build_artifacts(&mut command)
}

/// Documents the libraries whose names have this prefix, and reads their pages.
fn document_api(prefix: &str, modules: &[String], libraries: &[CargoArtifact]) -> Result<Api> {
    let folder = empty_folder(&format!("stand-ins/{prefix}docs"))?;
    let source = folder.join("probe.rs");
    write_file(&source, reexporting_source(prefix, modules))?;
    let mut rustdoc = Command::new(env::var_os("RUSTDOC").unwrap_or("rustdoc".into()));
    rustdoc.args(["--edition=2024", "--cap-lints=allow", "--out-dir"]).args([&folder, &source]);
    let is_used = |name: &str| name.strip_prefix(prefix).is_some_and(is_replaced);
    for CargoArtifact { name, files, .. } in libraries.iter().filter(|it| is_used(&it.name)) {
        rustdoc.args(files.iter().map(|file| format!("--extern={name}={}", file.display())));
    }
    rustdoc.args(dependency_options(libraries));
    run(rustdoc.current_dir(root()))?;
    pages::read(&folder.join("probe"))
}

fn is_replaced(name: &str) -> bool {
    name == "std" || REPLACED_CRATES.contains(&name)
}

/// Returns the source of a crate that re-exports the libraries under the originals' names.
fn reexporting_source(prefix: &str, modules: &[String]) -> String {
    let module = |name: &str, items: &str| {
        format!("pub mod {name} {{ #[doc(inline)] pub use ::{prefix}{name}::{items}; }}\n")
    };
    let std = module("std", &format!("{{{}}}", modules.join(", ")));
    REPLACED_CRATES.iter().fold(std, |source, name| source + &module(name, "*"))
}

#[cfg(test)]
mod tests {
    use super::{Api, ApiEntry, COMPLETE_UP_TO_RUST, differences};

    fn api(entries: &[(&str, u32, &[&str])]) -> Api {
        let entry = |&(name, stable_since, bounds): &(&str, u32, &[&str])| {
            let bounds = bounds.iter().map(|bound| bound.to_string()).collect();
            (name.to_owned(), ApiEntry { stable_since, bounds })
        };
        entries.iter().map(entry).collect()
    }

    #[test]
    fn a_missing_method_fails_unless_it_is_listed_or_newer() {
        let original =
            api(&[("A::a", 0, &[]), ("A::ab", 0, &[]), ("A::c", COMPLETE_UP_TO_RUST + 1, &[])]);
        let (lacking, newer) = differences(&original, &api(&[]), "| `A::ab` | why |");
        assert_eq!(lacking, ["`A::a` is missing"]);
        assert_eq!(newer, ["`A::c` is missing"]);
    }

    #[test]
    fn only_a_stricter_bound_fails() {
        let (loose, strict) = (api(&[("A: Send", 0, &[])]), api(&[("A: Send", 0, &["T: Send"])]));
        assert_eq!(differences(&loose, &strict, "").0, ["`A: Send` also requires T: Send"]);
        assert_eq!(differences(&strict, &loose, ""), (vec![], vec![]));
    }
}
