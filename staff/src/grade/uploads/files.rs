//! Lists what a student handed in: the files of a folder or an archive, and of the archives in it.
//! Nothing is unpacked onto the disk, so no archive can write outside its folder.

mod archives;
mod kit_folders;

use crate::grade::uploads::gradescope::METADATA_FILE;
use crate::grade::uploads::name_encoding;
use archives::{UnpackBudget, unpack};
use course::{Result, about};
use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Files by their path in the submission. An archive counts as a folder.
pub(crate) type SubmittedFiles = BTreeMap<PathBuf, SubmittedFile>;

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum SubmittedFile {
    /// The text of a source or a manifest in an archive.
    Text(Arc<[u8]>),
    /// A source or a manifest on the disk, with its size.
    OnDisk(PathBuf, u64),
    Folder,
    /// A folder of the kit, whose files are not listed.
    OfKit,
    /// A file of another kind, such as a report.
    Other,
    /// A folder or an archive that is not read, because its name is hidden or that of a build.
    Skipped,
    /// Something that must not or cannot be read, with the reason.
    InvalidRequest(String),
    /// A folder that the system does not let us list, with the error. The student is not at fault.
    Unreadable(String),
}

impl SubmittedFile {
    /// Reads a source or a manifest.
    pub(crate) fn read_contents(&self) -> io::Result<Vec<u8>> {
        match self {
            SubmittedFile::Text(text) => Ok(text.to_vec()),
            SubmittedFile::OnDisk(path, _) => fs::read(path),
            SubmittedFile::Folder
            | SubmittedFile::OfKit
            | SubmittedFile::Other
            | SubmittedFile::Skipped
            | SubmittedFile::InvalidRequest(_)
            | SubmittedFile::Unreadable(_) => Ok(Vec::new()),
        }
    }
}

/// Returns a folder and everything below it, without searching the other files.
pub(crate) fn entries_within<'f>(
    files: &'f SubmittedFiles,
    folder: &'f Path,
) -> impl Iterator<Item = (&'f PathBuf, &'f SubmittedFile)> {
    files.range(folder.to_owned()..).take_while(move |(path, _)| path.starts_with(folder))
}

/// Folders that never contain a solution.
const IGNORED_FOLDERS: [&str; 3] = ["__MACOSX", "node_modules", "target"];

/// The left-out folders that are surely not named after a student.
const TOOL_FOLDERS: [&str; 6] = [".cargo", ".git", ".github", ".idea", ".vscode", "__MACOSX"];

/// Why a folder or an archive cannot be read, and the files before that point.
#[derive(Debug)]
pub(crate) struct ReadInPart {
    pub why: String,
    pub files: SubmittedFiles,
}

impl ReadInPart {
    /// Lists the folder or archive by its name, with the reason.
    pub(crate) fn explain(self, path: &Path) -> SubmittedFiles {
        let name = PathBuf::from(path.file_name().unwrap_or_default());
        [(name, SubmittedFile::InvalidRequest(self.why))].into()
    }
}

/// Lists a folder or an archive.
pub(crate) fn read(path: &Path) -> Result<SubmittedFiles, ReadInPart> {
    let mut files = SubmittedFiles::new();
    let read = match path.is_dir() {
        true => read_folder(path, Path::new(""), &mut files).map_err(about(path)),
        false => read_archive(path, Path::new(""), &mut files),
    };
    match read {
        Ok(()) => Ok(files),
        Err(why) => Err(ReadInPart { why: why.message, files }),
    }
}

/// Returns a file whose extension is not that of an archive, or `None` for anything else.
pub(crate) fn read_loose_file(path: &Path) -> Option<SubmittedFile> {
    let is_loose = path.is_file() && path.extension().is_some() && !is_archive(path);
    let size = fs::metadata(path).ok().filter(|_| is_loose)?.len();
    let source = is_source_or_manifest(path).then(|| SubmittedFile::OnDisk(path.to_owned(), size));
    Some(source.unwrap_or(SubmittedFile::Other))
}

fn read_folder(folder: &Path, place: &Path, into: &mut SubmittedFiles) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let (path, place) =
            (entry.path(), place.join(name_encoding::decode_os_name(&entry.file_name())));
        if is_left_out(&place) {
            record_skipped(&place, path.is_dir(), into);
            continue;
        }
        let metadata = entry.metadata()?;
        if !metadata.is_dir() && record_if_of_kit(&place, into) {
            continue;
        }
        let file = if metadata.is_symlink() {
            SubmittedFile::InvalidRequest(String::from("is a link"))
        } else if metadata.is_dir() {
            match read_folder(&path, &place, into) {
                Ok(()) if record_if_of_kit(&place, into) => continue,
                Ok(()) => SubmittedFile::Folder,
                Err(error) => SubmittedFile::Unreadable(format!("cannot be read: {error}")),
            }
        } else if !metadata.is_file() {
            // Reading a pipe could take forever.
            SubmittedFile::InvalidRequest(String::from("is neither a file nor a folder"))
        } else if archive_stem(&place).is_some() {
            archive_or_nothing(read_archive(&path, &place, into), &place, into)
        } else if is_source_or_manifest(&place) {
            SubmittedFile::OnDisk(path, metadata.len())
        } else {
            classify_unread_file(&place)
        };
        into.insert(place, file);
    }
    Ok(())
}

fn read_archive(path: &Path, place: &Path, into: &mut SubmittedFiles) -> Result<()> {
    let file = fs::File::open(path).map_err(|error| format!("cannot be read: {error}"))?;
    let budget = UnpackBudget::for_size(file.metadata().map_or(0, |metadata| metadata.len()));
    unpack(io::BufReader::new(file), place, &budget, into)
}

/// Returns the entry for an archive. If it was read only in part, its files are removed.
fn archive_or_nothing(read: Result<()>, place: &Path, files: &mut SubmittedFiles) -> SubmittedFile {
    let Err(why) = read else { return SubmittedFile::Folder };
    for path in Vec::from_iter(entries_within(files, place).map(|(path, _)| path.clone())) {
        files.remove(&path);
    }
    SubmittedFile::InvalidRequest(why.message)
}

/// Whether a path belongs to the kit. If it does, only the kit's folder is listed.
fn record_if_of_kit(path: &Path, into: &mut SubmittedFiles) -> bool {
    let folder = kit_folders::kit_folder_of(path).filter(|folder| !is_left_out(folder));
    into.extend(folder.map(|folder| (folder.to_owned(), SubmittedFile::OfKit)));
    folder.is_some()
}

/// Whether a path cannot belong to a solution, because a build or the operating system made it.
fn is_left_out(path: &Path) -> bool {
    let mut in_sources = false;
    path.iter().any(|name| {
        let name = name.to_string_lossy();
        // Inside `src`, a module may have such a name.
        in_sources |= name == "src";
        name.starts_with('.') || (!in_sources && IGNORED_FOLDERS.contains(&&*name))
    })
}

/// Records the outermost left-out folder or archive on this path, because it may be a student's.
/// Also records a learner's file of answers.
fn record_skipped(path: &Path, is_folder: bool, into: &mut SubmittedFiles) {
    let skipped = path.ancestors().take_while(|it| is_left_out(it)).last().unwrap_or(path);
    let name = skipped.file_name().unwrap_or_default().to_string_lossy();
    let is_of_tool = TOOL_FOLDERS.contains(&&*name) || name.starts_with("._");
    let is_answers = name == course::Solutions::FILE;
    if !is_of_tool && (is_answers || is_folder || skipped != path || is_archive(path)) {
        into.insert(skipped.to_owned(), SubmittedFile::Skipped);
    }
}

/// Whether a file is a source, or the manifest of a crate or an export. The text
/// of other files is not read.
fn is_source_or_manifest(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "rs")
        || path.ends_with("Cargo.toml")
        || path.ends_with(METADATA_FILE)
}

/// The extensions of the archives that can be read.
const SUPPORTED_ARCHIVES: [&str; 4] = [".zip", ".tar", ".tar.gz", ".tgz"];

/// The extensions of other archives.
const UNSUPPORTED_ARCHIVES: [&str; 8] =
    [".7z", ".bz2", ".gz", ".rar", ".tbz2", ".txz", ".xz", ".zst"];

/// These extensions mark a single compressed file, such as `log.txt.gz`, which contains no crate.
const COMPRESSED_LOGS: [&str; 6] = [".edn.", ".json.", ".jsonl.", ".log.", ".out.", ".txt."];

const UNSUPPORTED_ARCHIVE_MESSAGE: &str =
    "is an archive in an unsupported format: unpack it, or ask for a zip or a tar.gz";

/// Returns the name of an archive without its extension, if the archive can be read.
pub(crate) fn archive_stem(path: &Path) -> Option<String> {
    let name = name_encoding::decode_os_name(path.file_name()?);
    let ending = SUPPORTED_ARCHIVES.iter().find(|ending| has_ending(&name, ending))?;
    Some(name[..name.len() - ending.len()].to_owned()).filter(|stem| !stem.is_empty())
}

/// Returns the name of the folder that an archive of any kind unpacks to. Other names stay whole.
pub(crate) fn name_without_archive_ending(path: &Path) -> String {
    let name = name_encoding::decode_os_name(path.file_name().unwrap_or_default());
    let stem = name.rsplit_once('.').filter(|_| is_unsupported_archive(path));
    let stem = stem.map(|(stem, _)| stem.strip_suffix(".tar").unwrap_or(stem).to_owned());
    archive_stem(path).or(stem).unwrap_or(name)
}

/// Whether a file has the extension of an archive, even of a kind that cannot be read.
pub(crate) fn is_archive(path: &Path) -> bool {
    archive_stem(path).is_some() || is_unsupported_archive(path)
}

fn is_unsupported_archive(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let is_compressed_log =
        COMPRESSED_LOGS.iter().any(|ending| name.to_ascii_lowercase().contains(ending));
    !is_compressed_log && UNSUPPORTED_ARCHIVES.iter().any(|ending| has_ending(&name, ending))
}

/// Classifies a file that is neither read nor unpacked.
fn classify_unread_file(path: &Path) -> SubmittedFile {
    match is_unsupported_archive(path) {
        true => SubmittedFile::InvalidRequest(String::from(UNSUPPORTED_ARCHIVE_MESSAGE)),
        false => SubmittedFile::Other,
    }
}

fn has_ending(name: &str, ending: &str) -> bool {
    name.to_ascii_lowercase().ends_with(ending)
}

#[cfg(test)]
mod tests;
