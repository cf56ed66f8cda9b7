//! A value of one type never decodes as another type, unless its bytes mean the same there.

use crate::types::{Entry, Everything, Shape, bytes, everything, shape};
use bytes::Bytes;
use labgob::{DecodeError, Problem, decode, encode};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::any::type_name;
use std::collections::{BTreeMap, BTreeSet};

/// Decodes the bytes and encodes the value again.
type Reader = fn(&[u8]) -> Result<Vec<u8>, DecodeError>;

macro_rules! readers {
    ($($type:ty),* $(,)?) => {
        [$((type_name::<$type>(), (|bytes| Ok(encode(&decode::<$type>(bytes)?))) as Reader)),*]
    };
}

/// Returns a reader for each type. Many of these types have the same bytes after the fingerprint.
fn readers() -> impl Iterator<Item = (&'static str, Reader)> {
    readers![
        (), u8, u16, u32, u64, i64, bool, char, String, Bytes, Vec<u8>, Vec<u64>, Vec<()>,
        Option<u64>, (u64,), (u8, u8), [u8; 2], Vec<(u64, u64)>, BTreeMap<String, u64>,
        Result<u64, u8>, Shape, Entry, Everything,
    ]
    .into_iter()
}

/// Whether an empty value of this type may have the same fingerprint as an empty value of another
/// type. The fingerprint of an empty list or enum does not say what other values may contain.
fn may_hold_anything(name: &str) -> bool {
    ["Vec", "Bytes", "BTree", "Result", "Shape"].iter().any(|part| name.contains(part))
}

/// Checks that `encoded`, a value of the type `written`, can be read as that type. Other types may
/// read it only if they encode the value in the same way.
fn check(written: &str, encoded: &[u8]) -> Result<(), TestCaseError> {
    for (name, read) in readers() {
        match read(encoded) {
            Ok(again) => prop_assert_eq!(&*again, encoded, "{} as {}", written, name),
            Err(error) => {
                prop_assert_ne!(name, written);
                let is_named = error.problem == Problem::ForeignType;
                let alike = may_hold_anything(name) && may_hold_anything(written);
                prop_assert!(is_named || alike, "{written} as {name}: {error}");
            }
        }
    }
    Ok(())
}

macro_rules! properties {
    ($($test:ident: $type:ty = $strategy:expr;)*) => {
        proptest! {
            #![proptest_config(ProptestConfig {
                rng_seed: RngSeed::Fixed(1),
                ..Default::default()
            })]
            $(
                #[test]
                fn $test(value in $strategy) {
                    check(type_name::<$type>(), &encode::<$type>(&value))?;
                }
            )*
        }
    };
}

properties! {
    unit: () = any::<()>();
    byte: u8 = any::<u8>();
    number: u64 = any::<u64>();
    signed_number: i64 = any::<i64>();
    flag: bool = any::<bool>();
    text: String = any::<String>();
    byte_string: Bytes = bytes();
    list_of_bytes: Vec<u8> = any::<Vec<u8>>();
    list_of_numbers: Vec<u64> = any::<Vec<u64>>();
    option: Option<u64> = any::<Option<u64>>();
    pair: (u8, u8) = any::<(u8, u8)>();
    array: [u8; 2] = any::<[u8; 2]>();
    set: BTreeSet<u64> = any::<BTreeSet<u64>>();
    map: BTreeMap<u64, u64> = any::<BTreeMap<u64, u64>>();
    enumeration: Shape = shape();
    structure: Everything = everything();
}
