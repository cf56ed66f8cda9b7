//! Finds the submission of each student. Each path belongs to one student, or a single path
//! contains the whole class.

use crate::grade::class_export::{self, common_prefix};
use crate::grade::files::{self, SubmittedFile, SubmittedFiles};
use crate::grade::name_encoding;
use crate::grade::saved_grades::TABLE_FILE;
use crate::grade::submission::{self, Submission, SubmissionError};
use staff::tree::about;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

#[derive(Debug, PartialEq)]
pub struct Student {
    /// The student's name, which comes from the path of the folder or archive.
    pub name: String,
    pub submission: Result<Submission, SubmissionError>,
}

pub struct Class {
    pub students: Vec<Student>,
    /// Names the files that may be a student's, but get no grade.
    pub notice: Option<String>,
}

impl Class {
    /// Decodes the names that are not UTF-8, if possible. Returns a notice if there are any.
    pub fn decode_names(&mut self) -> Option<String> {
        let mut names: Vec<String> = self.students.iter().map(|it| it.name.clone()).collect();
        let notice = name_encoding::decode_class(&mut names);
        self.students.iter_mut().zip(names).for_each(|(student, name)| student.name = name);
        notice
    }
}

/// Gradescope's name for the folder of one student's upload.
const GRADESCOPE_FOLDER: &str = "submission";

/// Reads the submissions of a class. If this returns an error, nothing is graded.
pub fn read(paths: &[PathBuf]) -> Result<Class, String> {
    let paths: Vec<PathBuf> = rejoin_split_paths(paths)
        .iter()
        .map(|path| existing_absolute_path(path))
        .collect::<Result<_, _>>()?;
    match paths.as_slice() {
        [path] if !path.ends_with(GRADESCOPE_FOLDER) => read_student_or_class(path),
        _ => {
            let submissions = paths.iter().map(|path| read_submission(path, files::read(path)));
            Ok(Class { students: name_students(&paths, submissions)?, notice: None })
        }
    }
}

/// Reads a path that contains one student's submission or the whole class.
fn read_student_or_class(path: &Path) -> Result<Class, String> {
    let mut files = files::read(path);
    let mut notice = None;
    if let Ok(files) = &mut files {
        let skipped = files.iter().filter(|(_, file)| **file == SubmittedFile::Skipped);
        let mut skipped: BTreeSet<PathBuf> = skipped.map(|(path, _)| path.clone()).collect();
        files.retain(|path, _| !skipped.contains(path));
        let crates = submission::find_crates(files);
        if let Some(mut export) = class_export::split_by_student(files, &crates) {
            let places: Vec<PathBuf> = export.students.keys().map(|it| path.join(it)).collect();
            let students = name_students(&places, export.students.values().map(submission::read))?;
            let owners = || export.students.keys().chain(&export.unassigned);
            skipped.retain(|it| !owners().any(|owner| it.starts_with(owner)));
            export.unassigned.extend(skipped);
            let not_graded = |list| format!("these files are not graded: {list}");
            return Ok(Class { students, notice: join_paths(&export.unassigned).map(not_graded) });
        }
        skipped.retain(|it| !crates.iter().any(|own| it.starts_with(&own.solution_folder)));
        notice = join_paths(&(&class_export::possible_other_students(files, &crates) | &skipped))
            .map(|list| {
                let (path, advice) = (path.display(), "name each student's folder in DIRS");
                format!("{path} counts as one student. If {list} belongs to another, {advice}")
            });
    }
    Ok(Class {
        students: name_students(&[path.to_owned()], [read_submission(path, files)])?,
        notice,
    })
}

fn join_paths(paths: &BTreeSet<PathBuf>) -> Option<String> {
    let names: Vec<String> = paths.iter().map(|path| path.display().to_string()).collect();
    (!names.is_empty()).then(|| names.join(", "))
}

fn name_students(
    places: &[PathBuf],
    submissions: impl IntoIterator<Item = Result<Submission, SubmissionError>>,
) -> Result<Vec<Student>, String> {
    let named = student_names(places)?.into_iter().zip(submissions);
    Ok(named.map(|(name, submission)| Student { name, submission }).collect())
}

/// Finds the paths in the arguments from make, which may have split a path at its spaces, or passed
/// several paths as one argument.
fn rejoin_split_paths(given: &[PathBuf]) -> Vec<PathBuf> {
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
fn existing_absolute_path(path: &Path) -> Result<PathBuf, String> {
    let found = path.canonicalize().map_err(about(path))?;
    // If the path is a link, the name of the link counts, not that of its target.
    let given = std::path::absolute(path).unwrap_or_else(|_| found.clone());
    Ok(if given.file_name().is_some() { given } else { found })
}

fn read_submission(
    path: &Path,
    files: Result<SubmittedFiles, String>,
) -> Result<Submission, SubmissionError> {
    let name = path.file_name().unwrap_or_default().display();
    submission::read(&files.map_err(|why| SubmissionError::NeedsReview(format!("{name} {why}")))?)
}

/// Names each submission after the last component of its path. If several paths end in the same
/// way, the name consists of the components that differ.
fn student_names(paths: &[PathBuf]) -> Result<Vec<String>, String> {
    let last = |path: &PathBuf| {
        let name = name_encoding::decode_os_name(path.file_name().unwrap_or_default());
        files::archive_stem(path).unwrap_or(name)
    };
    let mut by_last: BTreeMap<String, Vec<&PathBuf>> = BTreeMap::new();
    for path in paths {
        by_last.entry(last(path)).or_default().push(path);
    }
    let name = |path: &PathBuf| {
        let alike = &by_last[&last(path)];
        let differing = Some(distinguishing_name(path, alike)).filter(|name| !name.is_empty());
        differing.filter(|_| alike.len() > 1).unwrap_or_else(|| last(path))
    };
    let names: Vec<String> = paths.iter().map(name).collect();
    let mut taken = BTreeMap::new();
    for (name, path) in names.iter().zip(paths) {
        if name == TABLE_FILE {
            let path = path.display();
            return Err(format!("{path} has the name of the table of grades: move or rename it"));
        }
        if let Some(other) = taken.insert(name, path) {
            let (other, path) = (other.display(), path.display());
            return Err(format!("{other} and {path} are both called {name:?}: rename one"));
        }
    }
    Ok(names)
}

/// Returns the part of a path that differs from the other paths: `bob` for `/a/bob/raft`, if the
/// other path is `/a/eve/raft`.
fn distinguishing_name(path: &Path, alike: &[&PathBuf]) -> String {
    let names: Vec<&OsStr> = path.iter().collect();
    let first = common_prefix(alike.iter().map(|path| path.iter().collect()));
    let last = common_prefix(alike.iter().map(|path| path.iter().rev().collect()));
    let end = names.len().saturating_sub(last.len()).max(first.len());
    let differing = names[first.len()..end].iter().map(|name| name_encoding::decode_os_name(name));
    differing.collect::<Vec<_>>().join("-")
}

#[cfg(test)]
mod tests;
