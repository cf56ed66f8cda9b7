//! Finds the submission of each student. Each path belongs to one student, or a single path
//! contains the whole class.

use crate::grade::files::{self, File, Files};
use crate::grade::spelling;
use crate::grade::submission::{self, Crate, Nothing, Submission};
use staff::tree::about;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

#[derive(Debug, PartialEq)]
pub struct Student {
    /// The student's name, which comes from the path of the folder or archive.
    pub name: String,
    pub submission: Result<Submission, Nothing>,
}

/// Reads the submissions of a class. If this returns an error, nothing is graded.
pub fn read(paths: &[PathBuf]) -> Result<Vec<Student>, String> {
    let paths: Vec<PathBuf> =
        joined(paths).iter().map(|path| whole(path)).collect::<Result<_, _>>()?;
    let [path] = paths.as_slice() else {
        return students(&paths, paths.iter().map(|path| one(path, files::read(path))));
    };
    let files = files::read(path);
    if let Ok(files) = &files
        && let Some(entries) = several(files)
    {
        let places: Vec<PathBuf> = entries.iter().map(|entry| path.join(entry)).collect();
        let submissions = entries.iter().map(|entry| submission::read(&below(files, entry)));
        return students(&places, submissions);
    }
    students(&paths, [one(path, files)])
}

fn students(
    places: &[PathBuf],
    submissions: impl IntoIterator<Item = Result<Submission, Nothing>>,
) -> Result<Vec<Student>, String> {
    let named = names(places)?.into_iter().zip(submissions);
    Ok(named.map(|(name, submission)| Student { name, submission }).collect())
}

/// Finds the paths in the arguments from make, which may have split a path at its spaces, or passed
/// several paths as one argument.
fn joined(given: &[PathBuf]) -> Vec<PathBuf> {
    let split = |path: &PathBuf| match path.to_str().filter(|_| !path.exists()) {
        Some(text) => text.split(' ').map(PathBuf::from).collect(),
        None => vec![path.clone()],
    };
    let words: Vec<PathBuf> = given.iter().flat_map(split).collect();
    let mut rest = words.as_slice();
    let mut paths = Vec::new();
    while !rest.is_empty() {
        let join = |count: usize| {
            let words: Vec<&OsStr> = rest[..count].iter().map(|word| word.as_os_str()).collect();
            PathBuf::from(words.join(OsStr::new(" ")))
        };
        let count = (1..=rest.len()).find(|count| join(*count).exists());
        // No path begins here, so the error names the original arguments.
        let Some(count) = count else { return given.to_vec() };
        paths.push(join(count));
        rest = &rest[count..];
    }
    paths
}

/// Returns the absolute path of a file or folder that must exist.
fn whole(path: &Path) -> Result<PathBuf, String> {
    let found = path.canonicalize().map_err(about(path))?;
    // If the path is a link, the name of the link counts, not that of its target.
    let given = std::path::absolute(path).unwrap_or_else(|_| found.clone());
    Ok(if given.file_name().is_some() { given } else { found })
}

fn one(path: &Path, files: Result<Files, String>) -> Result<Submission, Nothing> {
    let name = path.file_name().unwrap_or_default().display();
    submission::read(&files.map_err(|why| Nothing::Readable(format!("{name} {why}")))?)
}

/// Returns the folders and archives of the students, or `None` if there is only one student. If a
/// crate occurs more than once, there are several.
fn several(files: &Files) -> Option<BTreeSet<PathBuf>> {
    let mut copies: BTreeMap<&str, Vec<Crate>> = BTreeMap::new();
    for found in submission::crates(files) {
        copies.entry(found.name).or_default().push(found);
    }
    let several = copies.values().filter(|copies| copies.len() > 1).flatten();
    let solutions: Vec<&Path> = several.map(|copy| copy.solution.as_path()).collect();
    let folder = common(solutions.iter().map(|path| path.iter().collect()));
    let folder: PathBuf = folder.into_iter().collect();
    if solutions.is_empty() || solutions.contains(&folder.as_path()) {
        return None;
    }
    let entries = files.iter().filter_map(|(path, file)| {
        let mut rest = path.strip_prefix(&folder).ok()?.iter();
        let entry = rest.next()?;
        // A file next to the students' folders belongs to the staff.
        let is_student = rest.next().is_some() || matches!(file, File::Folder | File::Refused(_));
        is_student.then(|| folder.join(entry))
    });
    Some(entries.collect())
}

/// Returns the files below a folder, with their paths relative to it. If `folder` is itself a file
/// that cannot be read, it is listed by its name.
fn below(files: &Files, folder: &Path) -> Files {
    let within = files::within(files, folder).map(|(path, file)| {
        let inner = path.strip_prefix(folder).expect("the path is not in the folder");
        let name = || PathBuf::from(folder.file_name().unwrap_or_default());
        (if inner == Path::new("") { name() } else { inner.to_owned() }, file.clone())
    });
    within.collect()
}

/// Names each submission after the last component of its path. If several paths end in the same
/// way, the name consists of the components that differ.
fn names(paths: &[PathBuf]) -> Result<Vec<String>, String> {
    let last = |path: &PathBuf| {
        let name = spelling::on_disk(path.file_name().unwrap_or_default());
        files::stem(path).unwrap_or(name)
    };
    let mut by_last: BTreeMap<String, Vec<&PathBuf>> = BTreeMap::new();
    for path in paths {
        by_last.entry(last(path)).or_default().push(path);
    }
    let name = |path: &PathBuf| {
        let alike = &by_last[&last(path)];
        let differing = Some(difference(path, alike)).filter(|name| !name.is_empty());
        differing.filter(|_| alike.len() > 1).unwrap_or_else(|| last(path))
    };
    let names: Vec<String> = paths.iter().map(name).collect();
    let mut taken = BTreeMap::new();
    for (name, path) in names.iter().zip(paths) {
        if let Some(other) = taken.insert(name, path) {
            let (other, path) = (other.display(), path.display());
            return Err(format!("{other} and {path} are both called {name:?}: rename one"));
        }
    }
    Ok(names)
}

/// Returns the part of a path that differs from the other paths: `bob` for `/a/bob/raft`, if the
/// other path is `/a/eve/raft`.
fn difference(path: &Path, alike: &[&PathBuf]) -> String {
    let names: Vec<&OsStr> = path.iter().collect();
    let first = common(alike.iter().map(|path| path.iter().collect()));
    let last = common(alike.iter().map(|path| path.iter().rev().collect()));
    let end = names.len().saturating_sub(last.len()).max(first.len());
    let differing = names[first.len()..end].iter().map(|name| spelling::on_disk(name));
    differing.collect::<Vec<_>>().join("-")
}

/// Returns the beginning that all lists share.
fn common<'n>(lists: impl Iterator<Item = Vec<&'n OsStr>>) -> Vec<&'n OsStr> {
    let of_both = |one: Vec<&'n OsStr>, other: Vec<&'n OsStr>| {
        let pairs = one.into_iter().zip(other).take_while(|(one, other)| one == other);
        pairs.map(|(name, _)| name).collect()
    };
    lists.reduce(of_both).unwrap_or_default()
}

#[cfg(test)]
mod tests;
