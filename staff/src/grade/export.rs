//! Divides the files of a single path among students. The path may be the export of a class, or one
//! student's upload with several copies of a solution.

use crate::grade::files::{self, File, Files};
use crate::grade::submission::Crate;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

/// The words that people and file managers add to the name of a copy.
const COPY: [&str; 9] = ["backup", "bak", "copy", "final", "new", "of", "old", "orig", "副本"];

/// The students of a class.
#[derive(Default)]
pub struct Export {
    /// The files of each student, by the path that names the student.
    pub students: BTreeMap<PathBuf, Files>,
    /// The files and folders that belong to no submission.
    pub others: BTreeSet<PathBuf>,
}

/// Returns the students of a class, or `None` if the files are one student's.
pub fn divide(files: &Files, crates: &[Crate]) -> Option<Export> {
    let folder = by_names(files, crates).or_else(|| by_crates(files, crates))?;
    let (folders, loose) = entries(files, &folder);
    let mut export = Export { others: outside(files, &folder), ..Export::default() };
    let owners: BTreeSet<&str> = folders.iter().filter_map(|it| Some(owner(it)?.0)).collect();
    for name in &loose {
        let path = folder.join(name);
        let Some((owner, name)) = owner(name).filter(|it| !owners.contains(it.0)) else {
            export.others.insert(path);
            continue;
        };
        let of_owner = export.students.entry(folder.join(owner)).or_default();
        // A manifest with a prefix was not read, so it cannot name the crate.
        if name != "Cargo.toml" {
            of_owner.insert(name.into(), files[&path].clone());
        }
    }
    for path in folders.iter().map(|name| folder.join(name)) {
        export.students.entry(path.clone()).or_default().extend(below(files, &path));
    }
    Some(export)
}

/// Returns what may belong to other students than the one whose files these seem to be: copies of a
/// crate, and the folders, archives and loose sources next to the solution.
pub fn neighbors(files: &Files, crates: &[Crate]) -> BTreeSet<PathBuf> {
    let mut found = outside(files, &around(crates.iter()));
    found
        .retain(|path| is_folder(files.get(path)) || path.extension().is_some_and(|it| it == "rs"));
    let mut seen = BTreeSet::new();
    found.extend(crates.iter().filter(|it| !seen.insert(it.name)).map(|it| it.solution.clone()));
    found
}

/// Returns the folder of the students if Canvas or Moodle named its entries.
fn by_names(files: &Files, crates: &[Crate]) -> Option<PathBuf> {
    let folder_of = |path: &Path| {
        let at = path.iter().position(|name| owner(name).is_some())?;
        Some(path.iter().take(at).collect::<PathBuf>())
    };
    let folder = files.keys().filter_map(|it| folder_of(it)).min_by_key(|it| it.iter().count())?;
    let (folders, loose) = entries(files, &folder);
    let owners: BTreeSet<_> = folders.union(&loose).filter_map(|it| Some(owner(it)?.0)).collect();
    let is_owned = |it: &Crate| folder_of(&it.solution).as_ref() == Some(&folder);
    (owners.len() > 1 && crates.iter().all(is_owned)).then_some(folder)
}

/// Returns the folder of the students if a crate occurs more than once, and not only in copies.
fn by_crates(files: &Files, crates: &[Crate]) -> Option<PathBuf> {
    let mut copies: BTreeMap<&str, Vec<&Crate>> = BTreeMap::new();
    for found in crates {
        copies.entry(found.name).or_default().push(found);
    }
    let several: Vec<&Crate> = copies.into_values().filter(|it| it.len() > 1).flatten().collect();
    let folder = around(several.iter().copied());
    if several.is_empty() || several.iter().any(|it| it.solution == folder) {
        return None;
    }
    let names = entries(files, &folder).0;
    // macOS unpacks a second `my-raft.zip` as `my-raft 2`.
    let is_second = |name: &&OsStr| {
        name.to_str().and_then(|it| it.rsplit_once(' ')).is_some_and(|(first, count)| {
            is_number(count) && first.contains("raft") && names.contains(OsStr::new(first))
        })
    };
    let firsts = names.iter().copied().filter(|name| !is_second(name));
    let originals: BTreeSet<_> = firsts.map(original).collect();
    (originals.len() > 1 || originals.contains("")).then_some(folder)
}

/// Returns the innermost folder that contains all these solutions.
fn around<'c>(crates: impl Iterator<Item = &'c Crate>) -> PathBuf {
    common(crates.map(|it| it.solution.iter().collect())).into_iter().collect()
}

/// Returns the name of which this name may be a copy: `my raft` for `my-raft copy 2.zip`.
fn original(name: &OsStr) -> String {
    let name = files::stem(name.as_ref()).unwrap_or_else(|| name.to_string_lossy().into_owned());
    let name = name.to_lowercase();
    let mut words = Vec::new();
    let mut is_copy = false;
    for word in name.split([' ', '-', '_', '.']).filter(|word| !word.is_empty()) {
        // Other numbers may tell students apart: `group 1`, `group (2)`.
        let is_count = is_number(word.trim_matches(['(', ')']))
            && (is_copy || (word.starts_with('(') && name.contains("raft")));
        is_copy = is_count || COPY.contains(&word);
        words.extend((!is_copy).then_some(word));
    }
    words.join(" ")
}

/// Splits a name from Canvas (`carol_LATE_3_4_lib.rs`) or Moodle
/// (`Carol_3_assignsubmission_file_lib.rs`) into the student and the name of the upload.
fn owner(name: &OsStr) -> Option<(&str, &str)> {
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
fn entries<'f>(files: &'f Files, folder: &'f Path) -> (BTreeSet<&'f OsStr>, BTreeSet<&'f OsStr>) {
    let (mut folders, mut loose) = (BTreeSet::new(), BTreeSet::new());
    for (path, file) in files::within(files, folder) {
        let mut names = path.iter().skip(folder.iter().count());
        let Some(name) = names.next() else { continue };
        let is_folder = names.next().is_some() || is_folder(Some(file));
        if is_folder { &mut folders } else { &mut loose }.insert(name);
    }
    (folders, loose)
}

/// Whether an entry may contain files. Archives need not list their folders.
fn is_folder(file: Option<&File>) -> bool {
    matches!(file, None | Some(File::Folder | File::Refused(_)))
}

/// Returns the outermost files and folders that are neither in a folder nor contain it.
fn outside(files: &Files, folder: &Path) -> BTreeSet<PathBuf> {
    let outermost = |path: &PathBuf| {
        let at = path.iter().zip(folder).position(|(one, other)| one != other)?;
        Some(path.iter().take(at + 1).collect())
    };
    files.keys().filter_map(outermost).collect()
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

/// Returns the beginning that all lists share.
pub fn common<'n>(lists: impl Iterator<Item = Vec<&'n OsStr>>) -> Vec<&'n OsStr> {
    let of_both = |one: Vec<&'n OsStr>, other: Vec<&'n OsStr>| {
        let pairs = one.into_iter().zip(other).take_while(|(one, other)| one == other);
        pairs.map(|(name, _)| name).collect()
    };
    lists.reduce(of_both).unwrap_or_default()
}
