//! Divides the files of a single path among students. The path may be the export of a class, or one
//! student's upload with several copies of a solution.

use crate::grade::files::{self, SubmittedFile, SubmittedFiles};
use crate::grade::submission::SubmittedCrate;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

/// The words that people and file managers add to the name of a copy.
const COPY_WORDS: [&str; 9] =
    ["backup", "bak", "copy", "final", "new", "of", "old", "orig", "副本"];

/// The students of a class.
#[derive(Default)]
pub struct ClassExport {
    /// The files of each student, by the path that names the student.
    pub students: BTreeMap<PathBuf, SubmittedFiles>,
    /// The files and folders that belong to no submission.
    pub unassigned: BTreeSet<PathBuf>,
}

/// Returns the students of a class, or `None` if the files are one student's.
pub fn split_by_student(files: &SubmittedFiles, crates: &[SubmittedCrate]) -> Option<ClassExport> {
    let folder =
        class_folder_by_names(files, crates).or_else(|| class_folder_by_crates(files, crates))?;
    let (folders, loose) = folders_and_files(files, &folder);
    let mut export =
        ClassExport { unassigned: entries_outside(files, &folder), ..ClassExport::default() };
    let owners: BTreeSet<&str> =
        folders.iter().filter_map(|it| Some(split_owner_and_upload(it)?.0)).collect();
    for name in &loose {
        let path = folder.join(name);
        let Some((owner, name)) = split_owner_and_upload(name).filter(|it| !owners.contains(it.0))
        else {
            export.unassigned.insert(path);
            continue;
        };
        let of_owner = export.students.entry(folder.join(owner)).or_default();
        // A manifest with a prefix was not read, so it cannot name the crate.
        if name != "Cargo.toml" {
            of_owner.insert(name.into(), files[&path].clone());
        }
    }
    for path in folders.iter().map(|name| folder.join(name)) {
        export.students.entry(path.clone()).or_default().extend(files_relative_to(files, &path));
    }
    Some(export)
}

/// Returns what may belong to other students than the one whose files these seem to be: copies of a
/// crate, and the folders, archives and loose sources next to the solution.
pub fn possible_other_students(
    files: &SubmittedFiles,
    crates: &[SubmittedCrate],
) -> BTreeSet<PathBuf> {
    let mut found = entries_outside(files, &common_folder(crates.iter()));
    found
        .retain(|path| is_folder(files.get(path)) || path.extension().is_some_and(|it| it == "rs"));
    let mut seen = BTreeSet::new();
    found.extend(
        crates.iter().filter(|it| !seen.insert(it.name)).map(|it| it.solution_folder.clone()),
    );
    found
}

/// Returns the folder of the students if Canvas or Moodle named its entries.
fn class_folder_by_names(files: &SubmittedFiles, crates: &[SubmittedCrate]) -> Option<PathBuf> {
    let folder_of = |path: &Path| {
        let at = path.iter().position(|name| split_owner_and_upload(name).is_some())?;
        Some(path.iter().take(at).collect::<PathBuf>())
    };
    let folder = files.keys().filter_map(|it| folder_of(it)).min_by_key(|it| it.iter().count())?;
    let (folders, loose) = folders_and_files(files, &folder);
    let owners: BTreeSet<_> =
        folders.union(&loose).filter_map(|it| Some(split_owner_and_upload(it)?.0)).collect();
    let is_owned = |it: &SubmittedCrate| folder_of(&it.solution_folder).as_ref() == Some(&folder);
    (owners.len() > 1 && crates.iter().all(is_owned)).then_some(folder)
}

/// Returns the folder of the students if a crate occurs more than once, and not only in copies.
fn class_folder_by_crates(files: &SubmittedFiles, crates: &[SubmittedCrate]) -> Option<PathBuf> {
    let mut copies: BTreeMap<&str, Vec<&SubmittedCrate>> = BTreeMap::new();
    for found in crates {
        copies.entry(found.name).or_default().push(found);
    }
    let several: Vec<&SubmittedCrate> =
        copies.into_values().filter(|it| it.len() > 1).flatten().collect();
    let folder = common_folder(several.iter().copied());
    if several.is_empty() || several.iter().any(|it| it.solution_folder == folder) {
        return None;
    }
    let names = folders_and_files(files, &folder).0;
    // macOS unpacks a second `my-raft.zip` as `my-raft 2`.
    let is_second = |name: &&OsStr| {
        name.to_str().and_then(|it| it.rsplit_once(' ')).is_some_and(|(first, count)| {
            is_number(count) && first.contains("raft") && names.contains(OsStr::new(first))
        })
    };
    let firsts = names.iter().copied().filter(|name| !is_second(name));
    let originals: BTreeSet<_> = firsts.map(name_without_copy_words).collect();
    (originals.len() > 1 || originals.contains("")).then_some(folder)
}

/// Returns the innermost folder that contains all these solutions.
fn common_folder<'c>(crates: impl Iterator<Item = &'c SubmittedCrate>) -> PathBuf {
    common_prefix(crates.map(|it| it.solution_folder.iter().collect())).into_iter().collect()
}

/// Returns the name of which this name may be a copy: `my raft` for `my-raft copy 2.zip`.
fn name_without_copy_words(name: &OsStr) -> String {
    let name =
        files::archive_stem(name.as_ref()).unwrap_or_else(|| name.to_string_lossy().into_owned());
    let name = name.to_lowercase();
    let mut words = Vec::new();
    let mut is_copy = false;
    for word in name.split([' ', '-', '_', '.']).filter(|word| !word.is_empty()) {
        // Other numbers may tell students apart: `group 1`, `group (2)`.
        let is_count = is_number(word.trim_matches(['(', ')']))
            && (is_copy || (word.starts_with('(') && name.contains("raft")));
        is_copy = is_count || COPY_WORDS.contains(&word);
        words.extend((!is_copy).then_some(word));
    }
    words.join(" ")
}

/// Splits a name from Canvas (`carol_LATE_3_4_lib.rs`) or Moodle
/// (`Carol_3_assignsubmission_file_lib.rs`) into the student and the name of the upload.
fn split_owner_and_upload(name: &OsStr) -> Option<(&str, &str)> {
    let name = name.to_str()?;
    if let Some((student, rest)) = name.split_once("_assignsubmission_") {
        return Some((student, rest.split_once('_').map_or(rest, |(_, upload)| upload)));
    }
    name.match_indices('_').find_map(|(at, _)| {
        let (user, rest) = name[at + 1..].split_once('_')?;
        let (file, upload) = rest.split_once('_')?;
        (is_number(user) && is_number(file)).then(|| (&name[..at + 1 + user.len()], upload))
    })
}

fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns the names in a folder: those of folders and archives, and those of other files.
fn folders_and_files<'f>(
    files: &'f SubmittedFiles,
    folder: &'f Path,
) -> (BTreeSet<&'f OsStr>, BTreeSet<&'f OsStr>) {
    let (mut folders, mut loose) = (BTreeSet::new(), BTreeSet::new());
    for (path, file) in files::entries_within(files, folder) {
        let mut names = path.iter().skip(folder.iter().count());
        let Some(name) = names.next() else { continue };
        let is_folder = names.next().is_some() || is_folder(Some(file));
        if is_folder { &mut folders } else { &mut loose }.insert(name);
    }
    (folders, loose)
}

/// Whether an entry may contain files. Archives need not list their folders.
fn is_folder(file: Option<&SubmittedFile>) -> bool {
    matches!(file, None | Some(SubmittedFile::Folder | SubmittedFile::InvalidRequest(_)))
}

/// Returns the outermost files and folders that are neither in a folder nor contain it.
fn entries_outside(files: &SubmittedFiles, folder: &Path) -> BTreeSet<PathBuf> {
    let outermost = |path: &PathBuf| {
        let at = path.iter().zip(folder).position(|(one, other)| one != other)?;
        Some(path.iter().take(at + 1).collect())
    };
    files.keys().filter_map(outermost).collect()
}

/// Returns the files below a folder, with their paths relative to it. If `folder` is itself a file
/// that cannot be read, it is listed by its name.
fn files_relative_to(files: &SubmittedFiles, folder: &Path) -> SubmittedFiles {
    let within = files::entries_within(files, folder).map(|(path, file)| {
        let inner = path.strip_prefix(folder).expect("the path is not in the folder");
        let name = || PathBuf::from(folder.file_name().unwrap_or_default());
        (if inner == Path::new("") { name() } else { inner.to_owned() }, file.clone())
    });
    within.collect()
}

/// Returns the beginning that all lists share.
pub fn common_prefix<'n>(lists: impl Iterator<Item = Vec<&'n OsStr>>) -> Vec<&'n OsStr> {
    let of_both = |one: Vec<&'n OsStr>, other: Vec<&'n OsStr>| {
        let pairs = one.into_iter().zip(other).take_while(|(one, other)| one == other);
        pairs.map(|(name, _)| name).collect()
    };
    lists.reduce(of_both).unwrap_or_default()
}
