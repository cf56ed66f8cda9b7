//! Reads zip and tar archives into memory. If a path leads out of its archive, the part that does
//! so is removed, as tar does. An archive whose contents are too large is refused.

use super::{SubmittedFile, SubmittedFiles, UNSUPPORTED_ARCHIVE_MESSAGE, archive_stem};
use super::{archive_or_nothing, classify_unread_file, is_left_out};
use super::{is_source_or_manifest, record_if_of_kit, record_skipped};
use crate::grade::uploads::name_encoding::decode_or_escape;
use course::Result;
use flate2::read::MultiGzDecoder;
use std::cell::Cell;
use std::io::{self, Cursor, Read, Seek};
use std::path::{Path, PathBuf};
use tar::EntryType;
use zip::{CompressionMethod, SUPPORTED_COMPRESSION_METHODS, ZipArchive};

/// How deep archives may be nested. The export of a class contains an archive for each student,
/// which may contain one for each crate.
const MAX_ARCHIVE_DEPTH: usize = 4;

const MIB: u64 = 1 << 20;

/// Sources are compressed less than this, even if an archive in an archive counts twice.
const MAX_COMPRESSION_RATIO: u64 = 32;

/// If less than this fraction of the memory is left, the class is too large, and not an upload.
const RESERVE_DIVISOR: u64 = 8;

/// How much may still be read from an archive, including the archives in it.
pub(super) struct UnpackBudget {
    /// Bytes that may still be unpacked, including those that are skipped.
    unpack_bytes_left: Cell<u64>,
    /// Bytes that may still be kept in memory.
    memory_bytes_left: Cell<u64>,
    /// The initial values of both limits, for the error message.
    initial_bytes: (u64, u64),
}

impl UnpackBudget {
    /// The work may grow with the size of the archive, but the memory may not.
    pub(crate) fn for_size(bytes: u64) -> UnpackBudget {
        UnpackBudget::new(8192 * MIB + MAX_COMPRESSION_RATIO * bytes, 1024 * MIB)
    }

    pub(super) fn new(unpacked: u64, kept: u64) -> UnpackBudget {
        UnpackBudget {
            unpack_bytes_left: Cell::new(unpacked),
            memory_bytes_left: Cell::new(kept),
            initial_bytes: (unpacked, kept),
        }
    }
}

/// Adds the contents of an archive to the files, below the archive's path. The error message
/// continues a sentence that begins with the archive's name.
pub(super) fn unpack(
    from: impl Read + Seek,
    place: &Path,
    budget: &UnpackBudget,
    files: &mut SubmittedFiles,
) -> Result<()> {
    Ok(Unpacker { budget, files, depth: 0 }.unpack_any_format(from, place).map_err(describe)?)
}

fn describe(why: io::Error) -> String {
    match why.kind() {
        io::ErrorKind::Unsupported => String::from(UNSUPPORTED_ARCHIVE_MESSAGE),
        _ => format!("cannot be unpacked: {why}"),
    }
}

struct Unpacker<'u> {
    budget: &'u UnpackBudget,
    files: &'u mut SubmittedFiles,
    depth: usize,
}

impl Unpacker<'_> {
    /// Unpacks an archive in any supported format. The first bytes show the format, because the
    /// extension may be wrong.
    fn unpack_any_format(&mut self, mut from: impl Read + Seek, place: &Path) -> io::Result<()> {
        let mut first = Vec::new();
        from.by_ref().take(2).read_to_end(&mut first)?;
        from.rewind()?;
        match first.as_slice() {
            b"PK" => self.unpack_zip(from, place).map_err(io::Error::other),
            [0x1f, 0x8b] => self.unpack_tar(MultiGzDecoder::new(from), place),
            _ => self.unpack_tar(from, place).map_err(|why| match why.kind() {
                io::ErrorKind::FileTooLarge => why,
                _ => io::ErrorKind::Unsupported.into(),
            }),
        }
    }

    fn unpack_zip(&mut self, from: impl Read + Seek, place: &Path) -> io::Result<()> {
        let mut archive = ZipArchive::new(from)?;
        for number in 0..archive.len() {
            let entry = archive.by_index_raw(number)?;
            let path = place.join(sanitize_archive_path(entry.name_raw()));
            let (is_folder, is_link) = (entry.is_dir(), entry.is_symlink());
            let method = entry.compression();
            drop(entry);
            if record_if_of_kit(&path, self.files) {
                continue;
            }
            if is_folder || is_link || !must_be_read(&path) {
                self.add_unread(path, is_folder, is_link);
            } else if !SUPPORTED_COMPRESSION_METHODS.contains(&method) {
                return Err(unknown_method_error(method));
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
            let path = place.join(sanitize_archive_path(&entry.path_bytes()));
            match entry.header().entry_type() {
                _ if record_if_of_kit(&path, self.files) => {}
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
            SubmittedFile::Text(bytes.into())
        } else {
            let length = bytes.len() as u64;
            self.depth += 1;
            let unpacked = match self.depth > MAX_ARCHIVE_DEPTH {
                true => {
                    Err(format!("is nested in {MAX_ARCHIVE_DEPTH} other archives: unpack it")
                        .into())
                }
                false => self.unpack_nested(bytes, &path),
            };
            self.depth -= 1;
            self.budget.memory_bytes_left.set(self.budget.memory_bytes_left.get() + length);
            let (_, memory) = self.budget.initial_bytes;
            if self.budget.memory_bytes_left.get() < memory / RESERVE_DIVISOR {
                return Err(too_large_error("sources", memory - memory / RESERVE_DIVISOR));
            }
            archive_or_nothing(unpacked, &path, self.files)
        };
        self.files.insert(path, file);
        Ok(())
    }

    /// Unpacks an archive in an archive, which may be one student's in the export of a class. It
    /// may use half of what is left, so that it cannot keep the others from being read.
    fn unpack_nested(&mut self, bytes: Vec<u8>, path: &Path) -> Result<()> {
        let UnpackBudget { unpack_bytes_left, memory_bytes_left, .. } = self.budget;
        let share = UnpackBudget::new(unpack_bytes_left.get() / 2, memory_bytes_left.get() / 2);
        let mut nested = Unpacker { budget: &share, files: self.files, depth: self.depth };
        let unpacked = nested.unpack_any_format(Cursor::new(bytes), path).map_err(describe);
        let (unpack_share, memory_share) = share.initial_bytes;
        if unpacked.is_ok() {
            let kept = memory_share - share.memory_bytes_left.get();
            memory_bytes_left.set(memory_bytes_left.get() - kept);
        }
        // The work within a student's archive adds up, but not that of different students.
        if self.depth > 1 {
            let work = unpack_share - share.unpack_bytes_left.get();
            unpack_bytes_left.set(unpack_bytes_left.get() - work);
        }
        Ok(unpacked?)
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

fn unknown_method_error(method: CompressionMethod) -> io::Error {
    let name = match method {
        CompressionMethod::BZIP2 => "bzip2",
        CompressionMethod::LZMA => "LZMA",
        CompressionMethod::PPMD => "PPMd",
        CompressionMethod::XZ => "xz",
        CompressionMethod::ZSTD => "Zstandard",
        _ => "an unknown method",
    };
    io::Error::other(format!(
        "it is compressed with {name}; unpack it, or ask for a zip with Deflate, without `target`"
    ))
}

fn too_large_error(what: &str, most: u64) -> io::Error {
    io::Error::new(
        io::ErrorKind::FileTooLarge,
        format!("it has more than {} MiB of {what}", most / MIB),
    )
}

/// Returns a path in an archive without the parts that lead out of it: `../a` and `/a` are `a`.
pub(crate) fn sanitize_archive_path(path: &[u8]) -> PathBuf {
    // Archives from Windows may contain either separator. But in GBK, the second byte of a
    // character may be that of a backslash.
    let has_slash = path.contains(&b'/');
    let mut names = Vec::new();
    for name in path.split(|byte| *byte == b'/') {
        match has_slash && str::from_utf8(name).is_err() {
            true => names.push(decode_or_escape(name)),
            false => names.extend(name.split(|byte| *byte == b'\\').map(decode_or_escape)),
        }
    }
    let rest = names.rsplit(|name| name == "..").next().unwrap_or_default();
    rest.iter().filter(|name| !["", "."].contains(&name.as_str())).collect()
}
