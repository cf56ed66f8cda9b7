//! Finds a solution in what a student handed in: the sources of the students' crates, and nothing
//! else. Students hand in the whole tree, one crate, or only its `src` folder. These may be in any
//! folder, next to older copies.

use crate::grade::uploads::files::{SubmittedFile, SubmittedFiles, entries_within};
use crate::grade::uploads::files::{is_archive, name_without_archive_ending};
use course::{Edition, edition, student_crates};
use handout::editions;
use handout::tree::Tree;
use sources::{MAX_SOURCE_BYTES, MAX_SOURCE_FILES, is_source};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

#[derive(Debug, Default, PartialEq)]
pub(crate) struct Submission {
    /// The sources, by their path in a handout: `raft/src/lib.rs`.
    pub sources: Tree,
    /// The manifests of the crates, by their names.
    pub manifests: BTreeMap<String, String>,
    /// An archive or a folder that cannot be read, with the reason. A missing crate may be in it.
    pub unread: Option<String>,
    /// The optional crates whose sources cannot be taken. That affects only their own parts.
    pub unusable: BTreeMap<&'static str, SubmissionError>,
}

#[derive(Debug, PartialEq)]
pub(crate) enum SubmissionError {
    /// The student handed in no solution. That is 0 points.
    NoSolution(String),
    /// There may be a solution, but a person must look for it.
    NeedsReview(String),
}

pub(crate) fn read(files: &SubmittedFiles) -> Result<Submission, SubmissionError> {
    if let Some(why) = other_edition(files) {
        return Err(SubmissionError::NeedsReview(why));
    }
    let found = find_crates(files);
    let mut submission = Submission { unread: find_unread(files, &found), ..Submission::default() };
    for &name in student_crates() {
        let mut copies = found.iter().filter(|found| found.name == name);
        // If a crate is missing, the student has not begun its lab.
        let Some(first) = copies.next() else { continue };
        match read_equal_copies(files, first, copies) {
            Ok(sources) => submission.sources.extend(sources),
            Err(error) if is_optional(name) => _ = submission.unusable.insert(name, error),
            Err(error) => return Err(error),
        }
        let manifest = first.manifest().and_then(|path| files.get(&path)?.read_contents().ok());
        if let Some(manifest) = manifest {
            let manifest = String::from_utf8_lossy(&manifest).into_owned();
            submission.manifests.insert(name.to_owned(), manifest);
        }
    }
    let bytes: usize = submission.sources.values().map(Vec::len).sum();
    match submission.sources.is_empty() {
        true => {
            let error = submission.unusable.into_values().next();
            Err(error.unwrap_or_else(|| explain_no_sources(files)))
        }
        false if submission.sources.len() > MAX_SOURCE_FILES || bytes as u64 > MAX_SOURCE_BYTES => {
            Err(too_large_error())
        }
        false => Ok(submission),
    }
}

fn is_optional(name: &str) -> bool {
    edition().course.is_optional_crate(name)
}

fn read_equal_copies<'c>(
    files: &SubmittedFiles,
    first: &SubmittedCrate,
    others: impl Iterator<Item = &'c SubmittedCrate>,
) -> Result<Tree, SubmissionError> {
    let sources = read_sources(files, first)?;
    for other in others {
        if read_sources(files, other)? != sources {
            let name = first.name;
            let [one, other] = [first, other].map(|copy| copy.sources.display());
            let why = format!("it has two versions of {name}, {one} and {other}: remove one");
            return Err(SubmissionError::NeedsReview(why));
        }
    }
    Ok(sources)
}

/// Says why a submission belongs to another edition, if it has crates of that one and none that
/// only this one has. Raft and the optional crates fit any edition.
fn other_edition(files: &SubmittedFiles) -> Option<String> {
    let is_submitted = |name: &&str| {
        let library = Path::new(name).join("src/lib.rs");
        files.keys().any(|path| path.ends_with(&library))
    };
    let only_in = |one: &Edition, other: &Edition| {
        let usual = one.outline.crate_names().filter(|name| !one.course.is_optional_crate(name));
        let mut submitted = usual.filter(is_submitted);
        submitted.find(|name| other.outline.crate_names().all(|it| it != *name)).map(String::from)
    };
    let ours = edition();
    editions::all().ok()?.iter().filter(|other| only_in(ours, other).is_none()).find_map(|other| {
        Some(format!(
            "its crate {} belongs to the edition {theirs}, not {}: grade it with EDITION={theirs}",
            only_in(other, ours)?,
            ours.name(),
            theirs = other.name(),
        ))
    })
}

/// Returns the first archive or folder that cannot be read and may contain a crate. An archive does
/// not count if it is among the sources, or if somebody has unpacked it.
fn find_unread(files: &SubmittedFiles, crates: &[SubmittedCrate]) -> Option<String> {
    let may_contain_crate = |path: &Path| {
        let unpacked = path.with_file_name(name_without_archive_ending(path));
        let is_known = |found: &SubmittedCrate| {
            path.starts_with(&found.sources) || found.sources.starts_with(&unpacked)
        };
        !crates.iter().any(is_known)
    };
    files.iter().find_map(|(path, file)| {
        let why = match file {
            SubmittedFile::InvalidRequest(why) if is_archive(path) => why,
            SubmittedFile::Unreadable(why) => why,
            _ => return None,
        };
        may_contain_crate(path).then(|| format!("{} {why}", path.display()))
    })
}

fn explain_no_sources(files: &SubmittedFiles) -> SubmissionError {
    let unread = files.iter().find_map(|(path, file)| match file {
        SubmittedFile::InvalidRequest(why) | SubmittedFile::Unreadable(why) => {
            Some(format!("{} {why}", path.display()))
        }
        // Canvas renames a file that is uploaded again: `lib-1.rs`.
        _ if path.iter().count() == 1 && path.extension().is_some_and(|it| it == "rs") => {
            Some(format!("{} belongs to no crate: put it into its crate's src", path.display()))
        }
        _ => None,
    });
    // A whole tree has many folders of the kit. A single one may be a solution with such a name.
    let of_kit = Vec::from_iter(files.keys().filter(|it| files[*it] == SubmittedFile::OfKit));
    if let [only] = of_kit[..] {
        let why = format!("{} has the name of a folder of the kit: rename it", only.display());
        return SubmissionError::NeedsReview(why);
    }
    let wanted = student_crates().join("/src, ");
    match unread {
        Some(why) => SubmissionError::NeedsReview(why),
        None => SubmissionError::NoSolution(format!("it has no sources: there is no {wanted}/src")),
    }
}

fn too_large_error() -> SubmissionError {
    let mib = MAX_SOURCE_BYTES >> 20;
    SubmissionError::NoSolution(format!(
        "it has more than {MAX_SOURCE_FILES} source files, or over {mib} MiB of them"
    ))
}

fn read_sources(files: &SubmittedFiles, of: &SubmittedCrate) -> Result<Tree, SubmissionError> {
    let place = Path::new(of.name).join("src");
    let mut sources = Tree::new();
    let mut bytes = 0;
    for (path, file) in entries_within(files, &of.sources) {
        let within = path.strip_prefix(&of.sources).expect("the path is not in the crate");
        let path = if within == Path::new("") { place.clone() } else { place.join(within) };
        let refuse = |why: &str| SubmissionError::NoSolution(format!("{} {why}", path.display()));
        let review = |why: &str| SubmissionError::NeedsReview(format!("{} {why}", path.display()));
        bytes += match file {
            SubmittedFile::Unreadable(why) => return Err(review(why)),
            // An archive among the sources is ignored, like any other file that is not a source.
            SubmittedFile::InvalidRequest(_) if is_archive(&path) => continue,
            SubmittedFile::InvalidRequest(why) => return Err(refuse(why)),
            _ if !is_source(&path) => continue,
            SubmittedFile::Folder
            | SubmittedFile::OfKit
            | SubmittedFile::Other
            | SubmittedFile::Skipped => continue,
            SubmittedFile::Text(text) => text.len() as u64,
            SubmittedFile::OnDisk(_, size) => *size,
        };
        if sources.len() >= MAX_SOURCE_FILES || bytes > MAX_SOURCE_BYTES {
            return Err(too_large_error());
        }
        if !is_possible_path(&path, &sources) {
            return Err(refuse("is not a possible name of a file"));
        }
        let text =
            file.read_contents().map_err(|error| review(&format!("cannot be read: {error}")))?;
        sources.insert(path, text);
    }
    if !sources.contains_key(&place.join("lib.rs")) {
        let why = format!("{} has no lib.rs: hand in the whole crate", place.display());
        return Err(SubmissionError::NoSolution(why));
    }
    Ok(sources)
}

/// Whether a file system can store this path next to the sources before it. An archive may contain
/// any path, and a failure to write it would look like a fault of the machine.
fn is_possible_path(path: &Path, sources: &Tree) -> bool {
    const MAX_NAME_BYTES: usize = 255;
    const MAX_PATH_BYTES: usize = 512;
    path.as_os_str().len() <= MAX_PATH_BYTES
        && path.iter().all(|name| name.len() <= MAX_NAME_BYTES)
        && !path.ancestors().any(|folder| sources.contains_key(folder))
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SubmittedCrate {
    pub name: &'static str,
    pub sources: PathBuf,
    /// The folder that contains all crates of the solution, or the crate's own folder if it was
    /// handed in alone.
    pub solution_folder: PathBuf,
}

impl SubmittedCrate {
    pub(crate) fn manifest(&self) -> Option<PathBuf> {
        let is_src = self.sources.file_name() == Some(OsStr::new("src"));
        is_src.then(|| self.sources.with_file_name("Cargo.toml"))
    }
}

/// Finds all students' crates. A copy inside a solution, such as a backup, does not count.
pub(crate) fn find_crates(files: &SubmittedFiles) -> Vec<SubmittedCrate> {
    find_copies_and_crates(files).1
}

/// Finds the crates that [`find_crates`] takes for copies inside a solution.
pub(crate) fn find_nested_copies(files: &SubmittedFiles) -> Vec<SubmittedCrate> {
    find_copies_and_crates(files).0
}

fn find_copies_and_crates(files: &SubmittedFiles) -> (Vec<SubmittedCrate>, Vec<SubmittedCrate>) {
    let mut seen = BTreeSet::new();
    let found = files.keys().filter_map(|path| {
        crate_by_folder_name(path).or_else(|| crate_by_library_file(path, files))
    });
    let found: Vec<SubmittedCrate> = found.filter(|it| seen.insert(it.clone())).collect();
    let mut by_solution: BTreeMap<&Path, Vec<&SubmittedCrate>> = BTreeMap::new();
    for it in &found {
        by_solution.entry(&it.solution_folder).or_default().push(it);
    }
    let is_copy = |it: &SubmittedCrate| {
        let around = it.solution_folder.ancestors().filter_map(|folder| by_solution.get(folder));
        around.flatten().copied().any(|other| {
            it.name == other.name
                && (it.solution_folder != other.solution_folder
                    || other.sources.starts_with(&it.sources))
                && it != other
        })
    };
    found.iter().cloned().partition(is_copy)
}

/// Finds a crate by the name of its folder: `my-raft/raft/src/log.rs`.
fn crate_by_folder_name(path: &Path) -> Option<SubmittedCrate> {
    let names: Vec<&OsStr> = path.iter().collect();
    let place = names
        .windows(2)
        .position(|pair| student_crate_named(pair[0]).is_some() && pair[1] == "src")?;
    let folder = |length: usize| names[..length].iter().collect();
    Some(SubmittedCrate {
        name: student_crate_named(names[place])?,
        sources: folder(place + 2),
        solution_folder: folder(place),
    })
}

/// Finds a crate in another folder by its library: `my-raft/src/lib.rs`, `raft/lib.rs` or only
/// `lib.rs`.
fn crate_by_library_file(path: &Path, files: &SubmittedFiles) -> Option<SubmittedCrate> {
    let sources = path.parent().filter(|_| path.ends_with("lib.rs"))?;
    let is_src = sources.file_name() == Some(OsStr::new("src"));
    let folder = if is_src { sources.parent()? } else { sources };
    let manifest = files.get(&folder.join("Cargo.toml"));
    let name = match (sources.file_name().and_then(student_crate_named), manifest) {
        (Some(name), _) => name,
        (None, Some(manifest)) => {
            let manifest: toml::Table = toml::from_slice(&manifest.read_contents().ok()?).ok()?;
            student_crate_named(OsStr::new(manifest.get("package")?.get("name")?.as_str()?))?
        }
        (None, None) => {
            let library = files.get(path)?.read_contents().ok()?;
            let library = String::from_utf8_lossy(&library);
            let exports = |name: &str| {
                library.split(|it: char| !it.is_alphanumeric() && it != '_').any(|it| it == name)
            };
            // Later crates may mention the names of earlier ones, so the last best match counts.
            let crates = edition().outline.crates.iter();
            let matching = crates.filter(|student| student.exports.split(' ').all(exports));
            &matching.max_by_key(|student| student.exports.split(' ').count())?.name
        }
    };
    Some(SubmittedCrate { name, sources: sources.to_owned(), solution_folder: folder.to_owned() })
}

fn student_crate_named(name: &OsStr) -> Option<&'static str> {
    student_crates().iter().copied().find(|it| name == *it)
}

#[cfg(test)]
mod tests;
