//! Joins the uploads that belong to one student: an archive per crate, several attempts, loose
//! files, or an archive next to the folder that it was unpacked into.

use crate::grade::names::composed;
use crate::grade::uploads::files::{self, SubmittedFile, SubmittedFiles};
use crate::grade::uploads::name_encoding::decode_os_name;
use crate::grade::uploads::origin::{Delivery, Origin};
use crate::grade::uploads::submission::find_crates;
use crate::grade::uploads::upload_names::{
    COPY_WORDS, ExportedName, VERSION_WORDS, is_canvas_export,
};
use crate::grade::uploads::upload_names::{original_name, without_crate, without_download_count};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// A folder or an archive, or everything that one student handed in.
pub(super) struct Upload {
    /// The path that names the student.
    pub path: PathBuf,
    pub files: SubmittedFiles,
    pub deliveries: Vec<Delivery>,
}

/// The students of a class.
#[derive(Default)]
pub(super) struct ClassUploads {
    pub students: Vec<Upload>,
    /// The files and folders that belong to no submission.
    pub unassigned: BTreeSet<PathBuf>,
    /// Names the uploads that were joined, and those that may have to be.
    pub notices: Vec<String>,
}

impl Upload {
    pub(super) fn new(path: &Path, files: SubmittedFiles) -> Upload {
        Upload::made_of(&[path], path, files)
    }

    /// `pieces` has the paths under which the files were handed in.
    fn made_of(pieces: &[&Path], path: &Path, files: SubmittedFiles) -> Upload {
        let names = pieces.iter().map(|it| decode_os_name(it.file_name().unwrap_or_default()));
        let origin = Origin::named(names.collect());
        let crates = find_crates(&files).iter().map(|found| found.name).collect();
        Upload { path: path.to_owned(), files, deliveries: vec![Delivery { origin, crates }] }
    }

    fn name(&self) -> String {
        composed(&files::name_without_archive_ending(&self.path))
    }

    fn crates(&self) -> BTreeSet<&'static str> {
        self.deliveries.iter().flat_map(|it| it.crates.iter().copied()).collect()
    }

    /// The name without the marks of a copy. Uploads with the same original are one student's.
    fn original(&self) -> String {
        let name = self.name();
        let original = original_name(&name, COPY_WORDS);
        if original.is_empty() { name.clone() } else { original.to_owned() }
    }

    /// The part of the name that all uploads of a student share.
    fn owner(&self) -> String {
        match ExportedName::parse(&self.name()) {
            Some(exported) => exported.student(),
            None => without_crate(&self.original()).to_owned(),
        }
    }
}

/// Returns one upload per student. `loose` has the files that are neither folders nor archives.
pub(crate) fn by_student(mut uploads: Vec<Upload>, loose: SubmittedFiles) -> ClassUploads {
    let mut class = ClassUploads::default();
    let of_loose = class.gather_loose_files(loose, &uploads);
    uploads.extend(of_loose);
    let names: Vec<String> = uploads.iter().map(Upload::name).collect();
    let is_canvas_export = is_canvas_export(names.iter());
    for (owner, group) in grouped(uploads, Upload::owner) {
        if is_one_student(&group, is_canvas_export) {
            class.add_student(&owner, group);
            continue;
        }
        class.notices.push(notice_of_similar(&group));
        for (original, copies) in grouped(group, Upload::original) {
            class.add_student(&original, copies);
        }
    }
    class.students.sort_by(|one, other| one.path.cmp(&other.path));
    class.note_similar_names();
    class
}

impl ClassUploads {
    /// Makes an upload of each student's loose files. Files that add no crate to another upload of
    /// the same student remain unassigned.
    fn gather_loose_files(&mut self, loose: SubmittedFiles, others: &[Upload]) -> Vec<Upload> {
        let mut by_student: BTreeMap<PathBuf, (Upload, BTreeMap<String, PathBuf>)> =
            BTreeMap::new();
        for (path, file) in loose {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            let Some(exported) = ExportedName::parse(&name) else {
                self.unassigned.insert(path);
                continue;
            };
            let empty = Upload::new(&path.with_file_name(exported.owner), BTreeMap::new());
            let entry = by_student.entry(path.with_file_name(exported.student()));
            let (upload, origins) = entry.or_insert((empty, BTreeMap::new()));
            // A manifest with a prefix was not read, so it cannot name the crate.
            if !["Cargo.toml", ""].contains(&exported.upload) {
                upload.files.insert(exported.upload.into(), file);
            }
            // A later attempt replaces a file of the same name.
            self.unassigned.extend(origins.insert(exported.upload.to_owned(), path.clone()));
        }
        let owners: BTreeSet<PathBuf> =
            others.iter().map(|other| other.path.with_file_name(other.owner())).collect();
        let mut uploads = Vec::new();
        for (student, (upload, origins)) in by_student {
            let pieces: Vec<&Path> = origins.values().map(PathBuf::as_path).collect();
            let upload = Upload::made_of(&pieces, &upload.path, upload.files);
            if !owners.contains(&student) {
                uploads.push(upload);
            } else if upload.crates().is_empty() {
                self.unassigned.extend(origins.into_values());
            } else {
                // With this name, the files have the same owner as the other uploads.
                uploads.push(Upload { path: student, ..upload });
            }
        }
        uploads
    }

    /// Adds a student with these uploads, each of which becomes a folder of the submission.
    fn add_student(&mut self, owner: &Path, mut uploads: Vec<Upload>) {
        if uploads.len() == 1 {
            return self.students.append(&mut uploads);
        }
        let with_code = uploads.iter().filter(|upload| !upload.crates().is_empty());
        let names: BTreeSet<String> = with_code.map(Upload::original).collect();
        let path = match names.first().filter(|_| names.len() == 1) {
            Some(name) => uploads[0].path.with_file_name(name),
            None => owner.to_owned(),
        };
        self.notices.push(format!("{} count as one student", list(&uploads)));
        let deliveries = uploads.iter().flat_map(|upload| upload.deliveries.clone()).collect();
        let mut files = SubmittedFiles::new();
        for upload in uploads {
            let folder = Path::new(upload.path.file_name().unwrap_or_default());
            for (within, file) in upload.files {
                // An upload that cannot be read is listed by its own name.
                let is_itself =
                    within == folder && matches!(file, SubmittedFile::InvalidRequest(_));
                files.insert(if is_itself { within } else { folder.join(within) }, file);
            }
        }
        self.students.push(Upload { path, files, deliveries });
    }

    /// Names the students whose names differ only as those of versions do: `bob` and `bob (1)`.
    fn note_similar_names(&mut self) {
        let mut alike: BTreeMap<PathBuf, Vec<&Upload>> = BTreeMap::new();
        for student in &self.students {
            let name = student.name();
            let stem = original_name(without_download_count(&name), VERSION_WORDS);
            alike.entry(student.path.with_file_name(stem)).or_default().push(student);
        }
        let groups = alike.into_values().filter(|group| group.len() > 1);
        self.notices.extend(groups.map(notice_of_similar));
    }
}

/// Groups the uploads of each folder by a name. The key is that name in the folder.
fn grouped(uploads: Vec<Upload>, name: fn(&Upload) -> String) -> BTreeMap<PathBuf, Vec<Upload>> {
    let mut groups: BTreeMap<PathBuf, Vec<Upload>> = BTreeMap::new();
    for upload in uploads {
        groups.entry(upload.path.with_file_name(name(&upload))).or_default().push(upload);
    }
    groups
}

/// Whether uploads with the same owner in their names are one student's.
fn is_one_student(group: &[Upload], is_canvas_export: bool) -> bool {
    let mut seen = BTreeSet::new();
    let has_each_crate_once = group.iter().flat_map(Upload::crates).all(|name| seen.insert(name));
    let are_copies = group.iter().all(|other| other.original() == group[0].original());
    let names: Vec<String> = group.iter().map(Upload::name).collect();
    match names.iter().find_map(|name| ExportedName::parse(name)) {
        None => are_copies || has_each_crate_once,
        Some(first) if first.is_canvas() && !is_canvas_export => {
            are_copies || (has_each_crate_once && seen.len() > 1)
        }
        Some(_) => true,
    }
}

fn notice_of_similar<'u>(uploads: impl IntoIterator<Item = &'u Upload>) -> String {
    let advice = "If they are one student's, put them into one folder";
    format!("{} count as different students. {advice}", list(uploads))
}

fn list<'u>(uploads: impl IntoIterator<Item = &'u Upload>) -> String {
    let name = |upload: &Upload| upload.path.file_name().unwrap_or_default().display().to_string();
    uploads.into_iter().map(name).collect::<Vec<_>>().join(" and ")
}

#[cfg(test)]
mod tests;
