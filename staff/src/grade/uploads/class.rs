//! Finds the submission of each student. Each path belongs to one student, or a single path
//! contains the whole class.

use crate::grade::copies::answers;
use crate::grade::names::composed;
use crate::grade::results::corrections::CORRECTIONS_FILE;
use crate::grade::results::gradebook::GRADEBOOK_FILE;
use crate::grade::results::saved_grades::TABLE_FILE;
use crate::grade::students::people::Person;
use crate::grade::uploads::class_export::{self, ClassExport, common_prefix};
use crate::grade::uploads::files::{self, SubmittedFile, SubmittedFiles};
use crate::grade::uploads::gradescope::{self, METADATA_FILE, Submitted};
use crate::grade::uploads::joining::{self, ClassUploads, Upload};
use crate::grade::uploads::name_encoding;
use crate::grade::uploads::origin::Delivery;
use crate::grade::uploads::submission::{self, Submission, SubmissionError};
use crate::grade::uploads::upload_names::ExportedName;
use chrono::{DateTime, FixedOffset};
use course::{Error, Result, about};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::{fs, io};

#[derive(Debug, PartialEq)]
pub(crate) struct Student {
    /// The student's name, which comes from the path of the folder or archive.
    pub name: String,
    pub deliveries: Vec<Delivery>,
    /// Who handed this in, and when, if the export says so.
    pub team: Vec<Person>,
    pub time: Option<DateTime<FixedOffset>>,
    files: SubmittedFiles,
}

impl Student {
    /// Reads the sources. They are not kept, so that a class need not fit into memory.
    pub(crate) fn submission(&self) -> Result<Submission, SubmissionError> {
        submission::read(&self.files)
    }

    pub(crate) fn upload_names(&self) -> impl Iterator<Item = &String> {
        self.deliveries.iter().flat_map(|delivery| &delivery.origin.names)
    }

    /// Whether the name fits Canvas by chance. In a real export, each name shows the lateness.
    pub(crate) fn only_resembles_canvas(&self) -> bool {
        ExportedName::parse(&self.name).is_some_and(|name| name.is_canvas())
            && self.deliveries.iter().all(|it| it.origin.late.is_none())
    }

    /// Returns a name that a service gave to an upload, or else the student's name.
    pub(crate) fn exported_name(&self) -> &str {
        let mut names = [&self.name].into_iter().chain(self.upload_names());
        names.find(|name| ExportedName::parse(name).is_some()).unwrap_or(&self.name)
    }
}

pub(crate) struct Class {
    pub students: Vec<Student>,
    /// Name the files that get no grade, and those whose student is not certain.
    pub notices: Vec<String>,
}

impl Class {
    /// Decodes the names that are not UTF-8, if possible. Returns a notice if there are any.
    pub(crate) fn decode_names(&mut self) -> Option<String> {
        let mut names: Vec<String> = self.students.iter().map(|it| it.name.clone()).collect();
        let notice = name_encoding::decode_class(&mut names);
        self.students.iter_mut().zip(names).for_each(|(student, name)| student.name = name);
        notice
    }

    /// Adds the teams and times of Gradescope's export. A damaged file costs only these.
    fn add_metadata(&mut self, read: io::Result<Vec<u8>>) {
        let metadata = read.map_err(Error::kit_fault).and_then(|it| gradescope::parse(&it));
        let mut metadata = match metadata {
            Ok(metadata) => metadata,
            Err(why) => {
                return self.notices.push(format!(
                    "{METADATA_FILE} could not be read, so the teams and times are unknown: {why}"
                ));
            }
        };
        for student in &mut self.students {
            if let Some(Submitted { team, time }) = metadata.remove(&student.name) {
                student.team = team;
                student.time = time;
            }
        }
    }
}

/// Gradescope's name for the folder of one student's upload.
pub(crate) const GRADESCOPE_FOLDER: &str = "submission";

/// Says whether a folder with a single entry is an export. It gets the names of both.
pub(crate) type IsExportOfOne<'i> = &'i dyn Fn(&str, &str) -> Result<bool>;

/// Reads the submissions of a class. If this returns an error, nothing is graded.
pub(crate) fn read(paths: &[PathBuf], is_export_of_one: IsExportOfOne) -> Result<Class> {
    let mut paths: Vec<PathBuf> = rejoin_split_paths(paths)
        .iter()
        .map(|path| existing_absolute_path(path))
        .collect::<Result<_, _>>()?;
    paths.retain(|path| !path.ends_with(METADATA_FILE));
    // The paths may be some of the folders of Gradescope's export.
    let metadata = paths.first().map(|path| path.with_file_name(METADATA_FILE));
    let mut class = match paths.as_slice() {
        [path] if !path.ends_with(GRADESCOPE_FOLDER) => {
            let mut files = read_only_path(path)?;
            let notices = answers::take_notices(path, &mut files);
            let mut class = read_student_or_class(path, files, is_export_of_one)?;
            class.notices.extend(notices);
            class
        }
        _ => read_each(paths)?,
    };
    if let Some(file) = metadata.filter(|file| file.is_file()) {
        class.add_metadata(fs::read(file));
    }
    Ok(class)
}

/// If the export of a class is damaged or too large, no student is at fault.
fn read_only_path(path: &Path) -> Result<SubmittedFiles> {
    Ok(files::read(path).or_else(|read| {
        match class_export::split_class(&read.files, &submission::find_crates(&read.files)) {
            None => Ok(read.explain(path)),
            Some(_) => Err(format!(
                "the class {} {}. Unpack it yourself, and set DIRS to the folder",
                path.display(),
                read.why
            )),
        }
    })?)
}

/// Reads paths of which each belongs to one student.
fn read_each(paths: Vec<PathBuf>) -> Result<Class> {
    let mut uploads = Vec::new();
    let mut loose = SubmittedFiles::new();
    for path in paths {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        match ExportedName::parse(&name).and_then(|_| files::read_loose_file(&path)) {
            Some(file) => _ = loose.insert(path, file),
            None => {
                let files = files::read(&path).unwrap_or_else(|read| read.explain(&path));
                uploads.push(Upload::new(&path, files));
            }
        }
    }
    let of_upload = |upload: &mut Upload| answers::take_notices(&upload.path, &mut upload.files);
    let notices: Vec<String> = uploads.iter_mut().flat_map(of_upload).collect();
    let mut class = joining::by_student(uploads, loose);
    class.notices.extend(notices);
    name_students(Path::new(""), class)
}

/// Reads a path that contains one student's submission or the whole class.
fn read_student_or_class(
    path: &Path,
    mut files: SubmittedFiles,
    is_export_of_one: IsExportOfOne,
) -> Result<Class> {
    let skipped = files.iter().filter(|(_, file)| **file == SubmittedFile::Skipped);
    let mut skipped: BTreeSet<PathBuf> = skipped.map(|(path, _)| path.clone()).collect();
    files.retain(|path, _| !skipped.contains(path));
    let crates = submission::find_crates(&files);
    let name = name_encoding::decode_os_name(path.file_name().unwrap_or_default());
    let is_student = |entry: &str| is_export_of_one(&name, entry);
    let export = match class_export::split_class(&files, &crates) {
        None => class_export::split_class_of_one(&files, &crates, &is_student)?,
        export => export,
    };
    if let Some(export) = export {
        drop(files);
        return read_export(path, export, skipped);
    }
    skipped.retain(|it| !crates.iter().any(|own| it.starts_with(&own.solution_folder)));
    let others = &class_export::possible_other_students(&files, &crates) | &skipped;
    let notice = join_paths(&others).map(|list| {
        let advice = "name each student's folder in DIRS";
        format!("{} counts as one student. If {list} belongs to another, {advice}", path.display())
    });
    let students = vec![Upload::new(path, files)];
    let notices = notice.into_iter().collect();
    name_students(Path::new(""), ClassUploads { students, notices, ..ClassUploads::default() })
}

fn read_export(
    path: &Path,
    mut export: ClassExport,
    mut skipped: BTreeSet<PathBuf>,
) -> Result<Class> {
    let owners = export.uploads.iter().map(|upload| &upload.path).chain(&export.outside);
    let owners: BTreeSet<&Path> = owners.map(PathBuf::as_path).collect();
    skipped.retain(|it| !it.ancestors().any(|folder| owners.contains(folder)));
    let metadata = export.loose.keys().find(|path| path.ends_with(METADATA_FILE)).cloned();
    let metadata = metadata.and_then(|path| export.loose.remove(&path));
    let mut uploads = joining::by_student(export.uploads, export.loose);
    uploads.unassigned.extend(export.outside.into_iter().chain(skipped));
    let mut class = name_students(path, uploads)?;
    if let Some(file) = metadata {
        class.add_metadata(file.read_contents());
    }
    Ok(class)
}

fn join_paths(paths: &BTreeSet<PathBuf>) -> Option<String> {
    let names: Vec<String> = paths.iter().map(|path| path.display().to_string()).collect();
    (!names.is_empty()).then(|| names.join(", "))
}

/// The paths of the uploads are relative to `folder`.
fn name_students(folder: &Path, uploads: ClassUploads) -> Result<Class> {
    let ClassUploads { students, unassigned, mut notices } = uploads;
    let places: Vec<PathBuf> = students.iter().map(|upload| folder.join(&upload.path)).collect();
    let named = student_names(&places)?.into_iter().zip(students);
    let student = |(name, upload): (String, Upload)| Student {
        name,
        deliveries: upload.deliveries,
        team: Vec::new(),
        time: None,
        files: upload.files,
    };
    notices
        .extend(join_paths(&unassigned).map(|list| format!("these files are not graded: {list}")));
    Ok(Class { students: named.map(student).collect(), notices })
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
fn existing_absolute_path(path: &Path) -> Result<PathBuf> {
    let found = path.canonicalize().map_err(about(path))?;
    // If the path is a link, the name of the link counts, not that of its target.
    let given = std::path::absolute(path).unwrap_or_else(|_| found.clone());
    Ok(if given.file_name().is_some() { given } else { found })
}

/// Names each submission after the last component of its path. If several paths end in the same
/// way, the name consists of the components that differ.
fn student_names(paths: &[PathBuf]) -> Result<Vec<String>> {
    let last = |path: &PathBuf| {
        let name = name_encoding::decode_os_name(path.file_name().unwrap_or_default());
        files::archive_stem(path).unwrap_or(name)
    };
    let mut by_last: BTreeMap<String, Vec<&PathBuf>> = BTreeMap::new();
    for path in paths {
        by_last.entry(composed(&last(path))).or_default().push(path);
    }
    let name = |path: &PathBuf| {
        let alike = &by_last[&composed(&last(path))];
        let differing = Some(distinguishing_name(path, alike)).filter(|name| !name.is_empty());
        differing.filter(|_| alike.len() > 1).unwrap_or_else(|| last(path))
    };
    let names: Vec<String> = paths.iter().map(name).collect();
    let mut taken = BTreeMap::new();
    for (name, path) in names.iter().zip(paths) {
        if [TABLE_FILE, GRADEBOOK_FILE, CORRECTIONS_FILE].contains(&name.as_str()) {
            let path = path.display();
            return Err(format!(
                "{path} has the name of a table that grading writes or reads: rename it"
            )
            .into());
        }
        if let Some(other) = taken.insert(composed(name), path) {
            let (other, path) = (other.display(), path.display());
            return Err(format!("{other} and {path} are both called {name:?}: rename one").into());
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
