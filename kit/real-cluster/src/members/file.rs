//! The file that contains a server's record of its cluster.

use super::{ClusterRecord, LOST_DATA_GUIDE, RECORD_FILE, RECORD_VERSION};
use serde::Deserialize;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::Path;
use std::process::exit;

/// The fields that all versions of the file have.
#[derive(Deserialize)]
struct VersionHeader {
    version: u32,
}

/// Whether the directory contains a record.
pub(crate) fn has_record(directory: &Path) -> bool {
    directory.join(RECORD_FILE).exists()
}

/// Whether the data in the directory replaces lost data.
pub(crate) fn is_replacement(directory: &Path) -> Result<bool, String> {
    Ok(read_record(directory)?.is_some_and(|known| known.replaces_lost_data))
}

/// Ends the process like any failed save if the disk is full. Otherwise returns `problem`.
pub(crate) fn exit_if_disk_full(error: &io::Error, problem: String) -> String {
    use ErrorKind::{FileTooLarge, QuotaExceeded, StorageFull};
    if matches!(error.kind(), StorageFull | QuotaExceeded | FileTooLarge) {
        // The log may be on the same disk, and `eprintln!` panics if it cannot write.
        let _ = writeln!(io::stderr(), "error: {problem}");
        exit(labdisk::CANNOT_SAVE)
    }
    problem
}

/// Deletes the record of earlier data, because new data begins here. Call this before the journal
/// exists. Otherwise a server that is killed in between would use the old number for its new data.
pub(crate) fn delete_record(directory: &Path) -> Result<(), String> {
    let file = directory.join(RECORD_FILE);
    let forgotten = match fs::remove_file(&file) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        removed => removed.and_then(|()| File::open(directory)?.sync_all()),
    };
    forgotten.map_err(|error| format!("cannot remove `{}`: {error}", file.display()))
}

/// Reads the file. Returns `None` if it does not exist, because the data is new or comes from a
/// version without this file.
pub(super) fn read_record(directory: &Path) -> Result<Option<ClusterRecord>, String> {
    let file = directory.join(RECORD_FILE);
    let text = match fs::read_to_string(&file) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        text => text.map_err(|error| format!("cannot read `{}`: {error}", file.display()))?,
    };
    let damaged =
        |error| format!("`{}` is damaged: {error}. Read {LOST_DATA_GUIDE}", file.display());
    let VersionHeader { version } = serde_json::from_str(&text).map_err(damaged)?;
    if version > RECORD_VERSION {
        return Err(format!(
            "`{}` has version {version}, but this program reads versions up to \
             {RECORD_VERSION}: use the kit that wrote it",
            file.display()
        ));
    }
    serde_json::from_str(&text).map(Some).map_err(damaged)
}

/// Replaces the file atomically, even if the machine crashes.
pub(super) fn write_record(directory: &Path, known: &ClusterRecord) -> Result<(), String> {
    let (file, next) = (directory.join(RECORD_FILE), directory.join("members.json.next"));
    let text = serde_json::to_string_pretty(known).expect("plain data") + "\n";
    let write = || -> io::Result<()> {
        let mut written = File::create(&next)?;
        written.write_all(text.as_bytes())?;
        written.sync_all()?;
        fs::rename(&next, &file)?;
        File::open(directory)?.sync_all()
    };
    write().map_err(|error| {
        exit_if_disk_full(&error, format!("cannot write `{}`: {error}", file.display()))
    })
}
