//! Tells the kinds of the user's files apart, so that the kit neither misreads nor replaces one.

use crate::report::text::short;
use crate::run::artifacts::cannot_write;
use course::{Error, Result};
use std::fs::{self, File};
use std::io::Read;
use std::path::Path;

/// The start of a file tells its kind.
const START_BYTES: u64 = 512;

/// Writes a file, unless that would replace a file of another kind. Every file of this kind has
/// `mark` near its start.
pub(crate) fn write(path: &Path, text: &str, mark: &str) -> Result<()> {
    let earlier = start_of(path);
    if !earlier.is_empty() && !String::from_utf8_lossy(&earlier).contains(mark) {
        let path = short(path);
        let problem = "already exists, and the kit did not write it: rename or delete it";
        return Err(Error::usage(format!("{} {problem}", path.display())));
    }
    Ok(fs::write(path, text).map_err(|error| cannot_write(path, &error))?)
}

/// Returns the first bytes of a regular file. Returns none for a pipe, because reading removes
/// them.
pub(crate) fn start_of(path: &Path) -> Vec<u8> {
    let mut start = Vec::new();
    if path.is_file() {
        // The caller meets the same error when it uses the file.
        let _ = File::open(path).and_then(|file| file.take(START_BYTES).read_to_end(&mut start));
    }
    start
}

/// Refuses a file that gzip has compressed.
pub(crate) fn refuse_compressed(path: &Path) -> Result<()> {
    if !start_of(path).starts_with(b"\x1f\x8b") {
        return Ok(());
    }
    Err(Error::usage(format!(
        "{}: the file is compressed: unpack it with `gzip -dk`",
        path.display()
    )))
}
