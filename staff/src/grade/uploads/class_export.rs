//! Divides the files of a single path among students. The path may be the export of a class, or one
//! student's upload with several copies of a solution.

use crate::grade::uploads::files::{
    self, SubmittedFile, SubmittedFiles, name_without_archive_ending,
};
use crate::grade::uploads::gradescope::METADATA_FILE;
use crate::grade::uploads::joining::Upload;
use crate::grade::uploads::submission::{SubmittedCrate, find_nested_copies};
use crate::grade::uploads::upload_names::{
    ExportedName, VERSION_WORDS, is_number, name_several_people,
};
use crate::grade::uploads::upload_names::{names_only_work, original_name};
use course::Result;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

/// The entries of the folder that contains the students.
pub(super) struct ClassExport {
    /// The folders and archives.
    pub uploads: Vec<Upload>,
    /// The other files.
    pub loose: SubmittedFiles,
    /// The files and folders outside that folder.
    pub outside: BTreeSet<PathBuf>,
}

/// Returns the entries of a class, or `None` if the files are one student's.
pub(crate) fn split_class(
    files: &SubmittedFiles,
    crates: &[SubmittedCrate],
) -> Option<ClassExport> {
    let by_names = || class_folder_by_names(files, crates).filter(|(_, owners)| *owners > 1);
    let folder = class_folder_by_metadata(files, crates)
        .or_else(|| by_names().map(|(folder, _)| folder))
        .or_else(|| class_folder_by_crates(files, crates))?;
    Some(split_at(files, &folder))
}

/// Returns the entries of an export with a single student. Such an export looks like one student's
/// upload, so only the name of its entry can tell the two apart.
pub(crate) fn split_class_of_one(
    files: &SubmittedFiles,
    crates: &[SubmittedCrate],
    is_student: &dyn Fn(&str) -> Result<bool>,
) -> Result<Option<ClassExport>> {
    let exported = class_folder_by_names(files, crates).map(|(folder, _)| folder);
    let folder = exported.clone().unwrap_or_default();
    let (folders, loose) = folders_and_files(files, &folder);
    let mut names = folders.union(&loose).filter_map(|name| name.to_str());
    let name = match exported {
        Some(_) => names.find(|name| ExportedName::parse(name).is_some()),
        None => folders.first().filter(|_| folders.len() == 1).and_then(|name| name.to_str()),
    };
    Ok(name.map_or(Ok(false), is_student)?.then(|| split_at(files, &folder)))
}

fn split_at(files: &SubmittedFiles, folder: &Path) -> ClassExport {
    let (folders, loose) = folders_and_files(files, folder);
    let upload = |path: PathBuf| Upload::new(&path, files_relative_to(files, &path));
    let file = |path: PathBuf| (path.clone(), files[&path].clone());
    ClassExport {
        uploads: folders.iter().map(|name| upload(folder.join(name))).collect(),
        loose: loose.iter().map(|name| file(folder.join(name))).collect(),
        outside: entries_outside(files, folder),
    }
}

/// Returns what may belong to other students than the one whose files these seem to be: copies of a
/// crate, crates under different names, and the folders, archives and loose sources next to the
/// solution.
pub(crate) fn possible_other_students(
    files: &SubmittedFiles,
    crates: &[SubmittedCrate],
) -> BTreeSet<PathBuf> {
    let folder = common_folder(crates.iter());
    let mut found = entries_outside(files, &folder);
    found
        .retain(|path| is_folder(files.get(path)) || path.extension().is_some_and(|it| it == "rs"));
    let mut seen = BTreeSet::new();
    found.extend(
        crates.iter().filter(|it| !seen.insert(it.name)).map(|it| it.solution_folder.clone()),
    );
    let entry = |found: &SubmittedCrate| -> Option<PathBuf> {
        Some(folder.join(found.solution_folder.strip_prefix(&folder).ok()?.iter().next()?))
    };
    found.extend(find_nested_copies(files).iter().filter_map(entry));
    let entries: Vec<PathBuf> = crates.iter().filter_map(entry).collect();
    if name_several_people(entries.iter().filter_map(|entry| entry.file_name()?.to_str())) {
        found.extend(entries);
    }
    found
}

/// Returns the folder of Gradescope's export, which may have only one student.
fn class_folder_by_metadata(files: &SubmittedFiles, crates: &[SubmittedCrate]) -> Option<PathBuf> {
    let found = files.keys().filter(|path| path.ends_with(METADATA_FILE));
    let folder = found.min_by_key(|path| path.iter().count())?.parent()?;
    let is_exported = |it: &SubmittedCrate| {
        let within = it.solution_folder.strip_prefix(folder).ok().and_then(Path::to_str);
        within.is_some_and(|path| path.starts_with("submission_"))
    };
    crates.iter().all(is_exported).then(|| folder.to_owned())
}

/// Returns the folder whose entries a service such as Canvas has named, and the number of students.
fn class_folder_by_names(
    files: &SubmittedFiles,
    crates: &[SubmittedCrate],
) -> Option<(PathBuf, usize)> {
    let student = |name: &OsStr| Some(ExportedName::parse(name.to_str()?)?.student());
    let folder_of = |path: &Path| {
        let at = path.iter().position(|name| student(name).is_some())?;
        Some(path.iter().take(at).collect::<PathBuf>())
    };
    let folder = files.keys().filter_map(|it| folder_of(it)).min_by_key(|it| it.iter().count())?;
    let (folders, loose) = folders_and_files(files, &folder);
    let owners: BTreeSet<_> = folders.union(&loose).filter_map(|name| student(name)).collect();
    let is_owned = |it: &SubmittedCrate| folder_of(&it.solution_folder).as_ref() == Some(&folder);
    let count = owners.len();
    crates.iter().all(is_owned).then_some((folder, count))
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
    let stems: Vec<String> =
        firsts.map(|name| name_without_archive_ending(name.as_ref())).collect();
    let originals: BTreeSet<&str> =
        stems.iter().map(|stem| original_name(stem, VERSION_WORDS)).collect();
    let are_stages = originals.iter().all(|name| names_only_work(name));
    (!are_stages && (originals.len() > 1 || originals.contains(""))).then_some(folder)
}

/// Returns the innermost folder that contains all these solutions.
fn common_folder<'c>(crates: impl Iterator<Item = &'c SubmittedCrate>) -> PathBuf {
    common_prefix(crates.map(|it| it.solution_folder.iter().collect())).into_iter().collect()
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
    use SubmittedFile::{Folder, InvalidRequest, OfKit, Unreadable};
    matches!(file, None | Some(Folder | OfKit | InvalidRequest(_) | Unreadable(_)))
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
pub(super) fn common_prefix<'n>(lists: impl Iterator<Item = Vec<&'n OsStr>>) -> Vec<&'n OsStr> {
    let of_both = |one: Vec<&'n OsStr>, other: Vec<&'n OsStr>| {
        let pairs = one.into_iter().zip(other).take_while(|(one, other)| one == other);
        pairs.map(|(name, _)| name).collect()
    };
    lists.reduce(of_both).unwrap_or_default()
}
