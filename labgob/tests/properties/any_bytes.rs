//! Any byte string either decodes or is refused, and allocates no more than a small multiple of its
//! length.
#![expect(clippy::disallowed_types, reason = "hash maps are decoded, too")]

use crate::allocation;
use crate::types::{Everything, Shape, bytes, everything, shape};
use bytes::Bytes;
use labgob::{decode, encode};
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;
use serde::{Serialize, de::DeserializeOwned};
use std::collections::{BTreeMap, HashMap, LinkedList, VecDeque};
use std::hash::{BuildHasherDefault, DefaultHasher};

/// The limit of all allocations together, per byte of input. It depends on how much memory the
/// target type needs for an element that takes one byte in the input. The hash map needs the most:
/// its elements take 32 bytes, and it keeps free slots.
const BYTES_PER_BYTE: usize = 96;

/// Allowed for any input, for an error message and the smallest node of a tree.
const BYTES_AT_LEAST: usize = 4096;

/// The ways in which the tests damage bytes.
#[derive(Clone, Debug)]
enum Damage {
    Truncated(Index),
    BitsFlipped(Vec<(Index, u8)>),
    /// A byte, which may be a length, is replaced by a large number.
    BlownUp(Index, u64),
    Replaced(Vec<u8>),
}

fn damage() -> impl Strategy<Value = Damage> {
    prop_oneof![
        any::<Index>().prop_map(Damage::Truncated),
        prop::collection::vec((any::<Index>(), 0..8_u8), 1..4).prop_map(Damage::BitsFlipped),
        (any::<Index>(), (0..64, any::<u64>()))
            .prop_map(|(place, (shift, number))| Damage::BlownUp(place, number >> shift)),
        any::<Vec<u8>>().prop_map(Damage::Replaced),
    ]
}

impl Damage {
    /// Damages `valid`, but not its fingerprint, because such damage is always noticed.
    fn of(&self, valid: &[u8]) -> Vec<u8> {
        let (fingerprint, value) = valid.split_at(4);
        let mut value = value.to_vec();
        match self {
            Self::Truncated(place) => value.truncate(place.index(value.len() + 1)),
            Self::BitsFlipped(places) if !value.is_empty() => {
                for (place, bit) in places {
                    value[place.index(valid.len() - 4)] ^= 1 << bit;
                }
            }
            Self::BlownUp(place, number) if !value.is_empty() => {
                let place = place.index(value.len());
                let varint = [&[253][..], &number.to_le_bytes()].concat();
                value.splice(place..=place, varint);
            }
            Self::BitsFlipped(_) | Self::BlownUp(..) => {}
            Self::Replaced(other) => value.clone_from(other),
        }
        [fingerprint, &value].concat()
    }
}

/// Decodes `bytes` as `T`, successfully or not, and checks how much memory that allocated.
fn check<T: DeserializeOwned>(bytes: &[u8]) -> Result<(), TestCaseError> {
    let (result, allocated) = allocation::during(|| decode::<T>(bytes));
    let bound = BYTES_PER_BYTE * bytes.len() + BYTES_AT_LEAST;
    prop_assert!(allocated <= bound, "{} bytes allocate {}", bytes.len(), allocated);
    if let Err(error) = result {
        prop_assert!(error.position <= bytes.len());
    }
    Ok(())
}

fn check_damaged<T: Serialize + DeserializeOwned>(
    value: &T,
    damage: &Damage,
) -> Result<(), TestCaseError> {
    let valid = encode(value);
    check::<T>(&valid)?;
    check::<T>(&damage.of(&valid))
}

/// Generates short lists of lists of lists. proptest's default would have up to a million numbers.
fn short_lists() -> impl Strategy<Value = Vec<VecDeque<Vec<u64>>>> {
    let numbers = prop::collection::vec(any::<u64>(), 0..6);
    prop::collection::vec(prop::collection::vec_deque(numbers, 0..6), 0..6)
}

/// A hash map that has the same order in every run, so that the same bytes are damaged.
type FixedMap = HashMap<u16, Vec<u8>, BuildHasherDefault<DefaultHasher>>;

macro_rules! properties {
    ($($test:ident: $type:ty = $strategy:expr;)*) => {
        proptest! {
            #![proptest_config(ProptestConfig {
                rng_seed: RngSeed::Fixed(1),
                ..Default::default()
            })]
            $(
                #[test]
                fn $test(value in $strategy, damage in damage(), anything: Vec<u8>) {
                    check::<$type>(&anything)?;
                    check_damaged::<$type>(&value, &damage)?;
                }
            )*
        }
    };
}

properties! {
    number: u64 = any::<u64>();
    wide_number: i128 = any::<i128>();
    letter: char = any::<char>();
    text: String = any::<String>();
    byte_string: Bytes = bytes();
    list_of_bytes: Vec<u8> = any::<Vec<u8>>();
    list_of_nothings: Vec<()> = prop::collection::vec(any::<()>(), 0..5);
    list_of_lists_of_nothings: Vec<Vec<()>> = prop::collection::vec(Just(vec![()]), 0..3);
    linked_list_of_nothings: LinkedList<()> = Just(LinkedList::from([(), ()]));
    list_of_texts: Vec<String> = any::<Vec<String>>();
    list_of_lists: Vec<VecDeque<Vec<u64>>> = short_lists();
    nested_options: Option<Option<Option<u32>>> = any::<Option<Option<Option<u32>>>>();
    tuple: (u8, [u16; 4], Option<String>) = any::<(u8, [u16; 4], Option<String>)>();
    sorted_map: BTreeMap<String, u64> = any::<BTreeMap<String, u64>>();
    hash_map: FixedMap = any::<BTreeMap<u16, Vec<u8>>>().prop_map(FixedMap::from_iter);
    enumeration: Shape = shape();
    structure: Everything = everything();
}
