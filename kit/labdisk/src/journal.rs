//! The journal: the file that contains a server's saves.
//!
//! It begins with a sector of text that names its owner. After that comes one record per save. A
//! record fills whole [sectors](crate::sector), so no sector is written twice. It contains only the
//! bytes that no earlier record contains. It also lists which bytes of all records make up the
//! state and the snapshot. The last complete record therefore describes the current save, and the
//! cost of a save depends only on its new bytes.
//!
//! The file is replaced if most of its bytes are out of date, or if a crash truncated its last
//! record. The new file contains only the current save. It gets the old file's name once it is on
//! the disk.
//!
//! A database would not fit here. It must know which entries have changed, and `save` receives
//! only the whole state.

use crate::Saved;
use crate::directory::{Directory, File};
use crate::error::{IoFailure, OpenError};
use crate::layout::{Extent, Layout};
use crate::recovery::{Recovered, recover};
use crate::sector::{FORMAT, SECTOR_BYTES, TITLE, seal};
use std::path::PathBuf;

pub(crate) const JOURNAL_FILE: &str = "journal";
/// The name of the replacement file until it is complete.
const REPLACEMENT_FILE: &str = "journal.next";

/// The file is replaced when it is longer than twice the current save plus this many bytes.
const STALE_BYTES_ALLOWED: u64 = if cfg!(test) { 4 << 10 } else { 4 << 20 };
/// The file grows in steps of this many bytes, filled with zeros, so that most syncs do not have to
/// write a new file length to the disk.
const GROWTH_STEP_BYTES: u64 = if cfg!(test) { 2 << 10 } else { 256 << 10 };

#[derive(Debug)]
pub(crate) struct Journal<D: Directory> {
    directory: D,
    owner: String,
    /// Whether a save waits until its bytes are on the disk.
    syncs: bool,
    records: Records<D::File>,
}

/// The file and the records in it.
#[derive(Debug)]
struct Records<F> {
    file: F,
    path: PathBuf,
    /// The number of records.
    count: u64,
    /// The offset at which the last record ends.
    end: u64,
    /// The length of the file.
    length: u64,
    /// The total number of bytes that the records contain.
    payload_bytes: u64,
    /// The location of the bytes of the last save.
    saved: Vec<Extent>,
}

/// Reads the journal in a directory. Returns `None` if there is none.
pub(crate) fn read(directory: &impl Directory) -> Result<Option<Recovered>, OpenError> {
    let path = directory.path().join(JOURNAL_FILE);
    let bytes = directory.read(JOURNAL_FILE).map_err(IoFailure::of("read", &path))?;
    bytes.map(|bytes| recover(&path, &bytes)).transpose()
}

impl<D: Directory> Journal<D> {
    /// Opens the journal in this directory, or creates it.
    pub(crate) fn open(
        directory: D,
        owner: &str,
        syncs: bool,
    ) -> Result<(Journal<D>, Saved), OpenError> {
        let found = read(&directory)?;
        if let Some(found) = found.as_ref().filter(|found| found.owner != owner) {
            let (owner, wanted) = (found.owner.clone(), owner.to_owned());
            return Err(OpenError::OtherOwner {
                directory: directory.path().into(),
                owner,
                wanted,
            });
        }
        let next = directory.path().join(REPLACEMENT_FILE);
        directory.remove(REPLACEMENT_FILE).map_err(IoFailure::of("remove", &next))?;
        if syncs && found.is_none() {
            let above = directory.path().join("..");
            directory.sync_own_name().map_err(IoFailure::of("sync", &above))?;
        }
        let saved = found.as_ref().map(|found| found.saved.clone()).unwrap_or_default();
        // A file with a single record may be new, and the sync of its name may have failed. The
        // name then exists only in the OS's memory, but the OS believes that it is on the disk. So
        // replace such a file.
        let records = match found.filter(|found| found.count > 1 && !found.is_torn) {
            Some(found) => Records::resume(&directory, syncs, found)?,
            None => Records::create_file(&directory, owner, syncs, &saved)?,
        };
        Ok((Journal { directory, owner: owner.to_owned(), syncs, records }, saved))
    }

    /// Replaces the last save. After a failure the content of the disk is unknown, and the caller
    /// must not save again.
    pub(crate) fn save(&mut self, saved: &Saved) -> Result<(), IoFailure> {
        let records = &mut self.records;
        let layout = Layout::new(&records.saved, saved.pieces(), records.payload_bytes);
        if records.end + layout.new_bytes() > 2 * saved.len() as u64 + STALE_BYTES_ALLOWED {
            *records = Records::create_file(&self.directory, &self.owner, self.syncs, saved)?;
            return Ok(());
        }
        records.append(layout, saved.state.len(), self.syncs)
    }
}

impl<F: File> Records<F> {
    /// Continues with the file that another process wrote.
    fn resume(
        directory: &impl Directory<File = F>,
        syncs: bool,
        found: Recovered,
    ) -> Result<Records<F>, IoFailure> {
        let path = directory.path().join(JOURNAL_FILE);
        let file = directory.open(JOURNAL_FILE).map_err(IoFailure::of("open", &path))?;
        let Recovered { count, payload_bytes: brought, end, extents: saved, last_record, .. } =
            found;
        if syncs {
            // After a failed sync, the last save may exist only in the OS's memory, so write it
            // again.
            let start = end - last_record.len() as u64;
            file.write_at(&last_record, start).map_err(IoFailure::of("write to", &path))?;
            file.sync().map_err(IoFailure::of("sync", &path))?;
            directory.sync().map_err(IoFailure::of("sync", directory.path()))?;
        }
        Ok(Records { file, path, count, end, length: end, payload_bytes: brought, saved })
    }

    /// Writes a new file that contains only this save, and replaces the current file with it.
    fn create_file(
        directory: &impl Directory<File = F>,
        owner: &str,
        syncs: bool,
        saved: &Saved,
    ) -> Result<Records<F>, IoFailure> {
        let path = directory.path().join(REPLACEMENT_FILE);
        let file = directory.create(REPLACEMENT_FILE).map_err(IoFailure::of("create", &path))?;
        let title = format!("{TITLE}\nformat {FORMAT}\nowner {owner}\n");
        let title = seal(0, 0, title.as_bytes());
        file.write_at(&title, 0).map_err(IoFailure::of("write to", &path))?;
        let end = title.len() as u64;
        let saved_before = Vec::new();
        let mut records = Records {
            file,
            path,
            count: 0,
            end,
            length: end,
            payload_bytes: 0,
            saved: saved_before,
        };
        records.append(Layout::new(&[], saved.pieces(), 0), saved.state.len(), syncs)?;

        directory
            .rename(REPLACEMENT_FILE, JOURNAL_FILE)
            .map_err(IoFailure::of("rename", &records.path))?;
        if syncs {
            directory.sync().map_err(IoFailure::of("sync", directory.path()))?;
        }
        records.path = directory.path().join(JOURNAL_FILE);
        Ok(records)
    }

    fn append(
        &mut self,
        layout: Layout,
        state_length: usize,
        syncs: bool,
    ) -> Result<(), IoFailure> {
        let new_bytes = layout.new_bytes();
        let extents = layout.extents.iter().flat_map(|it| [it.offset, it.bytes.len() as u64]);
        let numbers = [new_bytes, state_length as u64, layout.extents.len() as u64];
        let numbers = numbers.into_iter().chain(extents);
        let mut record: Vec<u8> = numbers.flat_map(u64::to_le_bytes).collect();
        layout.new_pieces.iter().for_each(|piece| record.extend_from_slice(piece));
        let mut bytes = seal(self.count + 1, self.end as usize / SECTOR_BYTES, &record);

        let start = self.end;
        self.end += bytes.len() as u64;
        if syncs && self.end > self.length {
            self.length = self.end.next_multiple_of(GROWTH_STEP_BYTES);
            bytes.resize((self.length - start) as usize, 0);
        }
        self.file.write_at(&bytes, start).map_err(IoFailure::of("write to", &self.path))?;
        if syncs {
            self.file.sync().map_err(IoFailure::of("sync", &self.path))?;
        }
        self.count += 1;
        self.payload_bytes += new_bytes;
        self.saved = layout.extents;
        Ok(())
    }
}

#[cfg(test)]
mod tests;
