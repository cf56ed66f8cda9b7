//! Checks a whole solution: its files, its manifests, and the code that each library consists of.

use crate::files::check_files;
use crate::library::{Source, library};
use crate::names::hidden_paths;
use crate::originals::changed_originals;
use crate::scan::{Scanned, Scope};
use crate::{Finding, MutableTypes, Problem, Unreadable, statics};
use course::{added_dependencies, student_crates};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

/// Returns what grading would refuse in the tree at `root`, and then what it would ignore. A file
/// that is not valid Rust is skipped, because the compiler reports it.
pub fn check(root: &Path) -> Vec<Finding> {
    let mut findings = check_files(root);
    findings.extend(changed_originals(root));
    let libraries = student_crates().iter().map(|&name| (name, library(root, name, Scope::Graded)));
    let libraries = Vec::from_iter(libraries);
    let mutable = mutable_types_in(libraries.iter().flat_map(|(_, sources)| sources.values()));
    let scan = |(name, sources)| (name, scan_library(sources, &mutable, &mut findings));
    let crates: Vec<_> = libraries.into_iter().map(scan).collect();
    let files = || crates.iter().flat_map(|(_, files)| files);
    let own: BTreeSet<String> = files().flat_map(|(_, it)| it.declared.iter().cloned()).collect();
    for (file, scanned) in files() {
        let hidden = hidden_paths(scanned, &own).into_iter();
        let hidden = hidden.map(|(line, path)| (line, Problem::Hidden(path)));
        let unsafe_code = scanned.unsafe_lines.iter().map(|line| (*line, Problem::Unsafe));
        findings.extend(hidden.chain(unsafe_code).map(|(line, problem)| at(file, line, problem)));
    }
    findings.extend(crates.iter().flat_map(|(name, files)| added_crates(root, name, files)));
    let position =
        |it: &Finding| student_crates().iter().position(|name| it.file.starts_with(name));
    findings.sort_by_cached_key(|it| (!it.problem.is_refused(), position(it), it.clone()));
    findings.dedup();
    findings
}

fn mutable_types_in<'s>(sources: impl Iterator<Item = &'s Source>) -> MutableTypes {
    MutableTypes::of(sources.flat_map(|source| source.tokens.clone()))
}

fn at(file: &Path, line: usize, problem: Problem) -> Finding {
    Finding { file: file.to_owned(), line: Some(line), problem }
}

/// Scans the files that the compiler reads for a library, and adds the findings of single files.
fn scan_library(
    sources: BTreeMap<PathBuf, Source>,
    mutable: &MutableTypes,
    findings: &mut Vec<Finding>,
) -> BTreeMap<PathBuf, Scanned> {
    // Another crate may have an immutable type of the same name. Grading, too, looks at each crate.
    let of_library = mutable_types_in(sources.values());
    let mut files = BTreeMap::new();
    for (file, source) in sources {
        if matches!(source.tokens, Err(Unreadable::Script)) {
            findings.push(at(&file, 1, Problem::Script));
        }
        let Ok(tokens) = source.tokens else { continue };
        let lines = &statics(tokens.clone(), mutable) | &statics(tokens, &of_library);
        findings.extend(lines.iter().map(|line| at(&file, *line, Problem::Static)));
        for (line, path) in source.other_files {
            findings.push(at(&file, line, Problem::Includes(path)));
        }
        files.insert(file, source.scanned);
    }
    files
}

fn added_crates(root: &Path, name: &str, files: &BTreeMap<PathBuf, Scanned>) -> Vec<Finding> {
    let file = Path::new(name).join("Cargo.toml");
    let manifest = fs::read_to_string(root.join(&file)).unwrap_or_default();
    let finding = |added: String| {
        let (line, in_code) = (line_of_dependency(&manifest, &added), added.replace('-', "_"));
        let mut paths = files.values().flat_map(|scanned| &scanned.paths);
        let problem = match paths.any(|path| path.first().is_some_and(|it| it.text == in_code)) {
            true => Problem::AddedCrate(added),
            false => Problem::UnusedCrate(added),
        };
        Finding { file: file.clone(), line, problem }
    };
    added_dependencies(name, &manifest).into_iter().map(finding).collect()
}

/// Returns the line with `name = ...` below `[dependencies]`, or with `[dependencies.name]`.
fn line_of_dependency(manifest: &str, name: &str) -> Option<usize> {
    let mut table = "";
    let is_it = |line| {
        let line = str::trim(line);
        let is_header = line.starts_with('[');
        table = if is_header { line } else { table };
        let key = if is_header { "" } else { line.split('=').next().unwrap_or_default() };
        let keys = [table, key].into_iter().flat_map(|it| it.split(['[', ']', '.']));
        let mut keys = keys.map(|it| it.trim_matches([' ', '"', '\''])).filter(|it| !it.is_empty());
        keys.any(|it| it == "dependencies") && keys.next() == Some(name)
    };
    manifest.lines().position(is_it).map(|index| index + 1)
}

#[cfg(test)]
mod tests;
