//! Reads a journal. Returns the save in its last complete record, or the reason why the file is
//! damaged.
//!
//! A crash may lose any sectors of the record that was being written, but no others, because each
//! record is on the disk before the next one begins. The last complete record may therefore be
//! followed only by sectors of the next record. Anything else is damage.

use crate::error::OpenError;
use crate::layout::Extent;
use crate::sector::{FORMAT, PAYLOAD_BYTES, SECTOR_BYTES, TITLE, is_written, unseal, unseal_all};
use crate::{RaftState, Saved};
use bytes::Bytes;
use std::ops::Range;
use std::path::Path;

const MISMATCH: &str = "a checksum does not match";

/// The content of a journal.
#[derive(Debug)]
pub(crate) struct Recovered {
    pub(crate) owner: String,
    pub(crate) saved: Saved,
    /// The location of the last save in the bytes that all records contain.
    pub(crate) extents: Vec<Extent>,
    /// The total number of bytes that the records contain.
    pub(crate) payload_bytes: u64,
    /// The number of records.
    pub(crate) count: u64,
    /// The offset at which the last record ends.
    pub(crate) end: u64,
    /// The sectors of the last record.
    pub(crate) last_record: Vec<u8>,
    /// Whether an incomplete record follows, which a crash truncated.
    pub(crate) is_torn: bool,
}

/// The list of the bytes that make up a save.
struct Record {
    state_length: u64,
    /// The start and the length of each extent, in the bytes that all records contain.
    extents: Vec<u64>,
    position: Range<usize>,
}

/// Reads the bytes of this file.
pub(crate) fn recover(path: &Path, file: &[u8]) -> Result<Recovered, OpenError> {
    let (sectors, _) = file.as_chunks::<SECTOR_BYTES>();
    let owner = read_title(path, sectors)?;
    let mut brought = Vec::with_capacity(file.len());
    let (mut count, mut end) = (0, 1);
    let mut last = None;
    while let Some(record) = Record::read(sectors, count + 1, end, &mut brought) {
        count += 1;
        end = record.position.end;
        last = Some(record);
    }
    let is_torn = is_torn(path, sectors, count + 1, end)?;
    // The file gets its name only after its first record is on the disk.
    let last =
        last.ok_or_else(|| damaged_sector_error(path, 1, "the first record is incomplete"))?;
    let brought = Bytes::from(brought);
    let missing =
        || damaged_sector_error(path, last.position.start, "it refers to bytes that are missing");
    let (extents, saved) = last.contents(&brought).ok_or_else(missing)?;
    Ok(Recovered {
        owner,
        saved,
        extents,
        payload_bytes: brought.len() as u64,
        count,
        end: (end * SECTOR_BYTES) as u64,
        last_record: sectors[last.position].as_flattened().to_vec(),
        is_torn,
    })
}

/// `position` is the index of the damaged sector.
fn damaged_sector_error(path: &Path, position: usize, what: &'static str) -> OpenError {
    OpenError::Damaged { file: path.to_owned(), offset: (position * SECTOR_BYTES) as u64, what }
}

/// Whether the file contains a sector of record `number` at or after `start`. Fails if any other
/// sector there has been written.
fn is_torn(
    path: &Path,
    sectors: &[[u8; SECTOR_BYTES]],
    number: u64,
    start: usize,
) -> Result<bool, OpenError> {
    let mut is_torn = false;
    for (sector, position) in sectors[start..].iter().zip(start..) {
        match unseal(number, position, sector) {
            Some(_) => is_torn = true,
            None if is_written(sector) => {
                return Err(damaged_sector_error(path, position, MISMATCH));
            }
            None => {}
        }
    }
    Ok(is_torn)
}

pub(crate) fn read_title(path: &Path, sectors: &[[u8; SECTOR_BYTES]]) -> Result<String, OpenError> {
    let title = sectors.first().and_then(|sector| unseal(0, 0, sector));
    let title = title.ok_or_else(|| damaged_sector_error(path, 0, MISMATCH))?;
    let mut lines = str::from_utf8(title).unwrap_or_default().lines();
    let is_title = lines.next() == Some(TITLE);
    let mut value = |name| lines.next().and_then(|line| line.strip_prefix(name));
    let format = value("format ").and_then(|format| format.parse().ok()).filter(|_| is_title);
    match format {
        Some(FORMAT) => value("owner ").map(str::to_owned),
        Some(format) => return Err(OpenError::LaterFormat { file: path.to_owned(), format }),
        None => None,
    }
    .ok_or_else(|| damaged_sector_error(path, 0, "it does not begin like a journal"))
}

impl Record {
    /// Reads a record and appends its new bytes to `brought`. Returns `None` if the record is
    /// incomplete.
    fn read(
        sectors: &[[u8; SECTOR_BYTES]],
        number: u64,
        position: usize,
        brought: &mut Vec<u8>,
    ) -> Option<Record> {
        let record = unseal_all(sectors, number, position);
        let mut rest = &record[..];
        let mut next = || {
            let (number, after) = rest.split_first_chunk()?;
            rest = after;
            Some(u64::from_le_bytes(*number))
        };
        let (new_bytes, state_length) = (next()?, next()?);
        let extents = (0..2 * next()?).map(|_| next()).collect::<Option<_>>()?;
        let (new, padding) = rest.split_at_checked(usize::try_from(new_bytes).ok()?)?;
        brought.extend_from_slice(new);
        let end = position + (record.len() - padding.len()).div_ceil(PAYLOAD_BYTES);
        Some(Record { state_length, extents, position: position..end })
    }

    /// Returns the bytes that the record lists, or `None` if some are missing.
    fn contents(&self, brought: &Bytes) -> Option<(Vec<Extent>, Saved)> {
        let mut extents = Vec::new();
        let (mut length, mut state_extents) = (0, 0);
        for extent in self.extents.chunks_exact(2) {
            let (at, start) = (extent[0], usize::try_from(extent[0]).ok()?);
            let end = start.checked_add(usize::try_from(extent[1]).ok()?)?;
            let bytes = (end <= brought.len()).then(|| brought.slice(start..end))?;
            extents.push(Extent { offset: at, bytes });
            length += extent[1];
            if length <= self.state_length {
                state_extents = extents.len();
            }
        }
        let mut pieces: Vec<Bytes> = extents.iter().map(|extent| extent.bytes.clone()).collect();
        // Copied, because a slice would keep all bytes of the journal in memory.
        let snapshot = pieces.split_off(state_extents).concat().into();
        let saved = Saved { state: RaftState { pieces }, snapshot };
        (saved.state.len() as u64 == self.state_length).then_some((extents, saved))
    }
}
