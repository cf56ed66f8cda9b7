//! Sectors: the unit that a disk writes completely or not at all, and that the journal checks.
//!
//! A sector ends with a checksum of its bytes, its position and the number of its record. The
//! checksum's last byte is never zero in a written sector, and no single flipped bit can make it
//! zero. This distinguishes a sector that was never written because of a crash from one that was
//! damaged later.

use crc32fast::Hasher;

/// The version of the journal's format. The first sector has the same form in all versions.
pub(crate) const FORMAT: u32 = 1;
/// The first line of the first sector.
pub(crate) const TITLE: &str = "raftlab: the disk of a server";

pub(crate) const SECTOR_BYTES: usize = 512;
/// The number of bytes in a sector before its checksum.
pub(crate) const PAYLOAD_BYTES: usize = SECTOR_BYTES - size_of::<u32>();
/// Two bits that are set in the last byte of every checksum.
const WRITTEN: u32 = 0x8100_0000;

/// Returns the sectors of a record, which begins at `position`. The last sector is padded with
/// zeros.
pub(crate) fn seal(record: u64, position: usize, bytes: &[u8]) -> Vec<u8> {
    let mut sealed = Vec::with_capacity(bytes.len().div_ceil(PAYLOAD_BYTES) * SECTOR_BYTES);
    for (payload, position) in bytes.chunks(PAYLOAD_BYTES).zip(position..) {
        let start = sealed.len();
        sealed.extend_from_slice(payload);
        sealed.resize(start + PAYLOAD_BYTES, 0);
        let sum = checksum(record, position, &sealed[start..]);
        sealed.extend(sum.to_le_bytes());
    }
    sealed
}

/// Returns the bytes of a sector, if it is intact and belongs to this record and this position.
pub(crate) fn unseal(record: u64, position: usize, sector: &[u8; SECTOR_BYTES]) -> Option<&[u8]> {
    let (payload, sum) = sector.split_at(PAYLOAD_BYTES);
    (sum == checksum(record, position, payload).to_le_bytes()).then_some(payload)
}

/// Whether a sector was written, whatever has happened to it since.
pub(crate) fn is_written(sector: &[u8; SECTOR_BYTES]) -> bool {
    sector[SECTOR_BYTES - 1] != 0
}

fn checksum(record: u64, position: usize, payload: &[u8]) -> u32 {
    // The factor is odd, so no two records of a file have the same seed at the same position.
    let seed = (record as u32).wrapping_mul(0x9E37_79B1).wrapping_add(position as u32);
    let mut hasher = Hasher::new_with_initial(seed);
    hasher.update(payload);
    hasher.finalize() | WRITTEN
}

/// Returns the bytes of the record that begins at `position`, up to its first unreadable sector.
pub(crate) fn unseal_all(file: &[[u8; SECTOR_BYTES]], record: u64, position: usize) -> Vec<u8> {
    let sectors = file[position..].iter().zip(position..);
    let payloads = sectors.map_while(|(sector, position)| unseal(record, position, sector));
    payloads.collect::<Vec<_>>().concat()
}
