//! The fingerprints of kit 2026.2: a hash of the type's name, as the compiler spelled it.
//!
//! Disks of that release contain such values until something replaces them: in a Raft's log, in the
//! commands within the log, and in snapshots.

use crate::shape::{FINGERPRINT_MARKER, Fingerprint};
// Off the record: a program sets the flag before it starts a server.
use std::sync::atomic::{AtomicBool, Ordering};

static ACCEPTS_RENAMED_TYPES: AtomicBool = AtomicBool::new(false);

/// Makes this process accept values of kit 2026.2 whose type has been renamed since.
///
/// Kit 2026.2 wrote a hash of the type's name before each value. Without this call, labgob reads
/// such a value only if the type still has that name. Renaming the type, or a compiler that spells
/// names differently, would make the value unreadable. Call this first in a program that opens
/// disks of that release.
///
/// The price is that labgob may mistake bytes that it did not write for such a value. Values from
/// later releases are checked as always.
///
/// One name in 256 has a hash that begins like a fingerprint of later releases. If such a type is
/// renamed, labgob refuses its old values.
pub fn read_renamed_types() {
    ACCEPTS_RENAMED_TYPES.store(true, Ordering::Relaxed);
}

/// Whether kit 2026.2 may have written `found` before a value of the type with this name.
#[cold]
pub(crate) fn is_legacy_fingerprint(name: &str, found: Fingerprint) -> bool {
    found == legacy_fingerprint(name)
        || found[0] != FINGERPRINT_MARKER && ACCEPTS_RENAMED_TYPES.load(Ordering::Relaxed)
}

/// Returns the fingerprint that kit 2026.2 wrote before a value of the type with this name.
pub(crate) fn legacy_fingerprint(name: &str) -> Fingerprint {
    hash_type_name(name).to_le_bytes()
}

/// Hashes a name by the scheme of FNV-1a (xor, then multiply), eight bytes per step, with a shift
/// that moves differences to the lower bits.
fn hash_type_name(name: &str) -> u32 {
    const OFFSET_BASIS: u64 = 0xcbf2_9ce4_8422_2325;
    const MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;

    let mix = |state: u64, word: u64| {
        let product = (state ^ word).wrapping_mul(MULTIPLIER);
        product ^ (product >> 32)
    };
    let (words, rest) = name.as_bytes().as_chunks::<8>();
    let mut last = [0; 8];
    last[..rest.len()].copy_from_slice(rest);
    let state = words.iter().map(|word| u64::from_le_bytes(*word)).fold(OFFSET_BASIS, mix);
    (mix(mix(state, u64::from_le_bytes(last)), 0) >> 32) as u32
}
