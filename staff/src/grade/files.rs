//! Lists what a student handed in: the files of a folder or an archive, and of the archives in it.
//! Nothing is unpacked onto the disk, so no archive can write outside its folder. If a path leads
//! out of its archive, the part that does so is removed, as tar does. An archive whose contents are
//! too large is refused.

use crate::grade::name_encoding;
use flate2::read::MultiGzDecoder;
use staff::tree::about;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Cursor, Read, Seek};
use std::path::{Path, PathBuf};
use tar::EntryType;
use zip::ZipArchive;

/// Files by their path in the submission. An archive counts as a folder.
pub type SubmittedFiles = BTreeMap<PathBuf, SubmittedFile>;

#[derive(Debug, Clone, PartialEq)]
pub enum SubmittedFile {
    /// The text of a source or a manifest in an archive.
    Text(Vec<u8>),
    /// A source or a manifest on the disk, with its size.
    OnDisk(PathBuf, u64),
    Folder,
    /// A file of another kind, such as a report.
    Other,
    /// A folder or an archive that is not read, because its name is hidden or that of a build.
    Skipped,
    /// Something that must not or cannot be read, with the reason.
    InvalidRequest(String),
}

impl SubmittedFile {
    /// Reads a source or a manifest.
    pub fn read_contents(&self) -> io::Result<Vec<u8>> {
        match self {
            SubmittedFile::Text(text) => Ok(text.clone()),
            SubmittedFile::OnDisk(path, _) => fs::read(path),
            SubmittedFile::Folder
            | SubmittedFile::Other
            | SubmittedFile::Skipped
            | SubmittedFile::InvalidRequest(_) => Ok(Vec::new()),
        }
    }
}

/// Returns a folder and everything below it, without searching the other files.
pub fn entries_within<'f>(
    files: &'f SubmittedFiles,
    folder: &'f Path,
) -> impl Iterator<Item = (&'f PathBuf, &'f SubmittedFile)> {
    files.range(folder.to_owned()..).take_while(move |(path, _)| path.starts_with(folder))
}

/// Folders that never contain a solution.
const IGNORED_FOLDERS: [&str; 3] = ["__MACOSX", "node_modules", "target"];

/// The left-out folders that are surely not named after a student.
const TOOL_FOLDERS: [&str; 6] = [".cargo", ".git", ".github", ".idea", ".vscode", "__MACOSX"];

/// Lists a folder or an archive. The error says why neither can be read.
pub fn read(path: &Path) -> Result<SubmittedFiles, String> {
    let mut files = SubmittedFiles::new();
    if fs::metadata(path).map_err(about(path))?.is_dir() {
        read_folder(path, Path::new(""), &mut files).map_err(about(path))?;
    } else {
        read_archive(path, Path::new(""), &mut files)?;
    }
    Ok(files)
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
        let file = if metadata.is_symlink() {
            SubmittedFile::InvalidRequest(String::from("is a link"))
        } else if metadata.is_dir() {
            match read_folder(&path, &place, into) {
                Ok(()) => SubmittedFile::Folder,
                Err(error) => SubmittedFile::InvalidRequest(format!("cannot be read: {error}")),
            }
        } else if !metadata.is_file() {
            // Reading a pipe could take forever.
            SubmittedFile::InvalidRequest(String::from("is neither a file nor a folder"))
        } else if archive_stem(&place).is_some() {
            read_archive(&path, &place, into)
                .map_or_else(SubmittedFile::InvalidRequest, |()| SubmittedFile::Folder)
        } else if is_source_or_manifest(&place) {
            SubmittedFile::OnDisk(path, metadata.len())
        } else {
            classify_unread_file(&place)
        };
        into.insert(place, file);
    }
    Ok(())
}

fn read_archive(path: &Path, place: &Path, into: &mut SubmittedFiles) -> Result<(), String> {
    let file = fs::File::open(path).map_err(|error| format!("cannot be read: {error}"))?;
    unpack(io::BufReader::new(file), place, &UnpackBudget::default(), into)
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
fn record_skipped(path: &Path, is_folder: bool, into: &mut SubmittedFiles) {
    let skipped = path.ancestors().take_while(|it| is_left_out(it)).last().unwrap_or(path);
    let name = skipped.file_name().unwrap_or_default().to_string_lossy();
    let is_of_tool = TOOL_FOLDERS.contains(&&*name) || name.starts_with("._");
    if !is_of_tool && (is_folder || skipped != path || is_archive(path)) {
        into.insert(skipped.to_owned(), SubmittedFile::Skipped);
    }
}

/// Whether a file is a source or a manifest. The text of other files is not read.
fn is_source_or_manifest(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "rs") || path.ends_with("Cargo.toml")
}

/// The extensions of the archives that can be read.
const SUPPORTED_ARCHIVES: [&str; 4] = [".zip", ".tar", ".tar.gz", ".tgz"];

/// The extensions of other archives.
const UNSUPPORTED_ARCHIVES: [&str; 8] =
    [".7z", ".bz2", ".gz", ".rar", ".tbz2", ".txz", ".xz", ".zst"];

const UNSUPPORTED_ARCHIVE_MESSAGE: &str =
    "is an archive in an unsupported format: unpack it, or ask for a zip or a tar.gz";

/// How deep archives may be nested. The export of a class contains an archive for each student,
/// which may contain one for each crate.
const MAX_ARCHIVE_DEPTH: usize = 4;

const MIB: u64 = 1 << 20;

/// How much may still be read from an archive, including the archives in it.
struct UnpackBudget {
    /// Bytes that may still be unpacked, including those that are skipped.
    unpack_bytes_left: Cell<u64>,
    /// Bytes that may still be kept in memory.
    memory_bytes_left: Cell<u64>,
    /// The initial values of both limits, for the error message.
    initial_bytes: (u64, u64),
}

impl UnpackBudget {
    fn new(unpacked: u64, kept: u64) -> UnpackBudget {
        UnpackBudget {
            unpack_bytes_left: Cell::new(unpacked),
            memory_bytes_left: Cell::new(kept),
            initial_bytes: (unpacked, kept),
        }
    }
}

impl Default for UnpackBudget {
    /// Enough for a class of 250 students who hand in their whole trees, or even build output.
    fn default() -> UnpackBudget {
        UnpackBudget::new(8192 * MIB, 1024 * MIB)
    }
}

/// Returns the name of an archive without its extension, if the archive can be read.
pub fn archive_stem(path: &Path) -> Option<String> {
    let name = name_encoding::decode_os_name(path.file_name()?);
    let ending = SUPPORTED_ARCHIVES.iter().find(|ending| has_ending(&name, ending))?;
    Some(name[..name.len() - ending.len()].to_owned()).filter(|stem| !stem.is_empty())
}

/// Whether a file has the extension of an archive, even of a kind that cannot be read.
pub fn is_archive(path: &Path) -> bool {
    archive_stem(path).is_some() || is_unsupported_archive(path)
}

fn is_unsupported_archive(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    UNSUPPORTED_ARCHIVES.iter().any(|ending| has_ending(&name, ending))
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

/// Adds the contents of an archive to the files, below the archive's path. The error message
/// continues a sentence that begins with the archive's name.
fn unpack(
    from: impl Read + Seek,
    place: &Path,
    budget: &UnpackBudget,
    files: &mut SubmittedFiles,
) -> Result<(), String> {
    Unpacker { budget, files, depth: 0 }.unpack_or_roll_back(from, place)
}

struct Unpacker<'u> {
    budget: &'u UnpackBudget,
    files: &'u mut SubmittedFiles,
    depth: usize,
}

impl Unpacker<'_> {
    /// Unpacks the whole archive, or nothing.
    fn unpack_or_roll_back(&mut self, from: impl Read + Seek, place: &Path) -> Result<(), String> {
        let unpacked = self.unpack_any_format(from, place);
        if unpacked.is_err() {
            let paths: Vec<PathBuf> =
                entries_within(self.files, place).map(|it| it.0.clone()).collect();
            for path in paths {
                self.files.remove(&path);
            }
        }
        unpacked.map_err(|why| match why.kind() {
            io::ErrorKind::Unsupported => String::from(UNSUPPORTED_ARCHIVE_MESSAGE),
            _ => format!("cannot be unpacked: {why}"),
        })
    }

    /// Unpacks an archive in any supported format. The first bytes show the format, because the
    /// extension may be wrong.
    fn unpack_any_format(&mut self, mut from: impl Read + Seek, place: &Path) -> io::Result<()> {
        let mut first = Vec::new();
        from.by_ref().take(2).read_to_end(&mut first)?;
        from.rewind()?;
        match first.as_slice() {
            b"PK" => self.unpack_zip(from, place),
            [0x1f, 0x8b] => self.unpack_tar(MultiGzDecoder::new(from), place),
            _ => self.unpack_tar(from, place).map_err(|_| io::ErrorKind::Unsupported.into()),
        }
    }

    fn unpack_zip(&mut self, from: impl Read + Seek, place: &Path) -> io::Result<()> {
        let mut archive = ZipArchive::new(from)?;
        for number in 0..archive.len() {
            let entry = archive.by_index_raw(number)?;
            let path =
                place.join(sanitize_archive_path(entry.name_raw(), name_encoding::decode_zip_name));
            let (is_folder, is_link) = (entry.is_dir(), entry.is_symlink());
            drop(entry);
            if is_folder || is_link || !must_be_read(&path) {
                self.add_unread(path, is_folder, is_link);
            } else {
                self.add_contents(path, archive.by_index(number)?)?;
            }
        }
        Ok(())
    }

    fn unpack_tar(&mut self, inner: impl Read, place: &Path) -> io::Result<()> {
        let mut archive = tar::Archive::new(BudgetedReader { inner, budget: self.budget });
        for entry in archive.entries()? {
            let entry = entry?;
            let path = place
                .join(sanitize_archive_path(&entry.path_bytes(), name_encoding::decode_or_escape));
            match entry.header().entry_type() {
                EntryType::Regular | EntryType::Continuous if must_be_read(&path) => {
                    self.add_contents(path, entry)?;
                }
                kind => {
                    self.add_unread(path, kind.is_dir(), kind.is_symlink() || kind.is_hard_link())
                }
            }
        }
        Ok(())
    }

    /// Adds a file or folder without reading it.
    fn add_unread(&mut self, path: PathBuf, is_folder: bool, is_link: bool) {
        let file = match (is_folder, is_link) {
            (true, _) => SubmittedFile::Folder,
            (_, true) => SubmittedFile::InvalidRequest(String::from("is a link")),
            _ => classify_unread_file(&path),
        };
        if is_left_out(&path) {
            record_skipped(&path, is_folder, self.files);
        } else {
            self.files.insert(path, file);
        }
    }

    /// Reads a text file, or an archive with everything in it.
    fn add_contents(&mut self, path: PathBuf, from: impl Read) -> io::Result<()> {
        let bytes = self.read_into_memory(from)?;
        let file = if archive_stem(&path).is_none() {
            SubmittedFile::Text(bytes)
        } else {
            let length = bytes.len() as u64;
            self.depth += 1;
            let unpacked = match self.depth > MAX_ARCHIVE_DEPTH {
                true => Err(format!("is nested in {MAX_ARCHIVE_DEPTH} other archives: unpack it")),
                false => self.unpack_or_roll_back(Cursor::new(bytes), &path),
            };
            self.depth -= 1;
            self.budget.memory_bytes_left.set(self.budget.memory_bytes_left.get() + length);
            unpacked.map_or_else(SubmittedFile::InvalidRequest, |()| SubmittedFile::Folder)
        };
        self.files.insert(path, file);
        Ok(())
    }

    fn read_into_memory(&self, inner: impl Read) -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        let left = self.budget.memory_bytes_left.get();
        let inner = BudgetedReader { inner, budget: self.budget };
        inner.take(left.saturating_add(1)).read_to_end(&mut bytes)?;
        let left = left.checked_sub(bytes.len() as u64);
        self.budget
            .memory_bytes_left
            .set(left.ok_or_else(|| too_large_error("sources", self.budget.initial_bytes.1))?);
        Ok(bytes)
    }
}

/// Whether a file must be read, because it is a source, a manifest or an archive.
fn must_be_read(path: &Path) -> bool {
    !is_left_out(path) && (is_source_or_manifest(path) || archive_stem(path).is_some())
}

/// Counts the bytes that come out of a decompressor.
struct BudgetedReader<'c, R> {
    inner: R,
    budget: &'c UnpackBudget,
}

impl<R: Read> Read for BudgetedReader<'_, R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(into)?;
        let left = self.budget.unpack_bytes_left.get().checked_sub(count as u64);
        self.budget
            .unpack_bytes_left
            .set(left.ok_or_else(|| too_large_error("files", self.budget.initial_bytes.0))?);
        Ok(count)
    }
}

fn too_large_error(what: &str, most: u64) -> io::Error {
    io::Error::other(format!("it has more than {} MiB of {what}", most / MIB))
}

/// Returns a path in an archive without the parts that lead out of it: `../a` and `/a` are `a`.
fn sanitize_archive_path(path: &[u8], text: fn(&[u8]) -> String) -> PathBuf {
    // Archives from Windows may contain either separator. But in GBK, the second byte of a
    // character may be that of a backslash.
    let has_slash = path.contains(&b'/');
    let mut names = Vec::new();
    for name in path.split(|byte| *byte == b'/') {
        match has_slash && str::from_utf8(name).is_err() {
            true => names.push(text(name)),
            false => names.extend(name.split(|byte| *byte == b'\\').map(text)),
        }
    }
    let rest = names.rsplit(|name| name == "..").next().unwrap_or_default();
    rest.iter().filter(|name| !["", "."].contains(&name.as_str())).collect()
}

#[cfg(test)]
mod tests;
