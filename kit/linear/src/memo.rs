//! The memo of dead ends (Lowe's). A dead end consists of the set of placed operations and the
//! value that they led to. A search that reaches it again need not continue.
//!
//! A dead end is remembered as 128 bits: the exclusive or of one random number per placed operation
//! and one for the value (Zobrist hashing). This takes 16 bytes, and adding or removing an
//! operation is one exclusive or. Two different dead ends may have the same 128 bits. Among n dead
//! ends, the probability of this is at most n^2 / 2^129, which is about 2^-83 for the default limit
//! of six million. So a search can also remember them in full.

use std::hash::{BuildHasherDefault, Hash, Hasher};

/// The hashes of dead ends.
#[expect(clippy::disallowed_types, reason = "nothing depends on its order")]
pub(crate) type DeadEndHashes = std::collections::HashSet<u128, BuildHasherDefault<LowBitsHasher>>;

/// Uses the low bits of a number as its hash, because the number is already random.
#[derive(Default)]
pub(crate) struct LowBitsHasher(u64);

impl Hasher for LowBitsHasher {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, _: &[u8]) {
        unreachable!("only numbers are hashed");
    }

    fn write_u128(&mut self, number: u128) {
        self.0 = number as u64;
    }
}

/// Returns a pseudorandom number that depends only on `number`.
pub(crate) fn zobrist_key(number: u64) -> u128 {
    let high = mix_bits(number.wrapping_mul(2).wrapping_add(1));
    let low = mix_bits(!high ^ number);
    (u128::from(high) << 64) | u128::from(low)
}

/// Permutes the 64-bit numbers. Every bit of the result depends on every bit of `number`.
fn mix_bits(number: u64) -> u64 {
    let number = number.wrapping_mul(0xD6E8_FEB8_6659_FD93);
    let number = (number ^ (number >> 32)).wrapping_mul(0xD6E8_FEB8_6659_FD93);
    let number = (number ^ (number >> 32)).wrapping_mul(0xD6E8_FEB8_6659_FD93);
    number ^ (number >> 32)
}

/// Hashes a value to 128 bits, with the same result on every machine. Two different values are as
/// unlikely to have the same hash as two random numbers are to be equal.
pub(crate) fn fingerprint(value: &impl Hash) -> u128 {
    let mut mixer = FingerprintHasher(1);
    value.hash(&mut mixer);
    mixer.0
}

struct FingerprintHasher(u128);

impl FingerprintHasher {
    fn mix(&mut self, word: u64) {
        let mixed =
            (self.0 ^ zobrist_key(word)).wrapping_mul(0x0DA9_42FC_1B4C_6D5E_9F3B_27A1_83C7_5E35);
        self.0 = mixed ^ (mixed >> 61);
    }
}

impl Hasher for FingerprintHasher {
    fn finish(&self) -> u64 {
        self.0 as u64
    }

    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.mix(u64::from_le_bytes(word));
        }
        self.mix(bytes.len() as u64);
    }

    fn write_u32(&mut self, number: u32) {
        self.mix(number.into());
    }
}

#[test]
fn random_numbers_differ_in_about_half_their_bits() {
    let numbers: std::collections::BTreeSet<u128> = (0..10_000).map(zobrist_key).collect();
    assert_eq!(numbers.len(), 10_000);
    for number in 0..1000 {
        let different = (zobrist_key(number) ^ zobrist_key(number + 1)).count_ones();
        assert!((30..98).contains(&different), "{number}: {different}");
    }
}
