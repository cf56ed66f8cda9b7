//! Every value survives encoding and decoding.
//!
//! The course's labgob warns about fields that begin with a small letter, which Go omits, and about
//! decoding over an old value, which Go keeps if the new one is a default. Here private fields are
//! encoded like any other, and decoding always creates a new value.

use crate::types::{Everything, everything};
use labgob::{Decoder, Encoder, decode, encode};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::collections::BTreeMap;

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn any_value_comes_back(value in everything()) {
        prop_assert_eq!(decode(&encode(&value)), Ok(value));
    }

    #[test]
    fn numbers_come_back(values in any::<(i8, u16, i16, u32, i128, f32, f64, usize)>()) {
        prop_assert_eq!(decode(&encode(&values)), Ok(values));
    }

    #[test]
    fn a_map_with_compound_keys_comes_back(value: BTreeMap<(bool, String), Box<i32>>) {
        prop_assert_eq!(decode(&encode(&value)), Ok(value));
    }

    #[test]
    fn values_in_a_row_come_back(values in prop::collection::vec(everything(), 0..4), term: u64) {
        let mut encoder = Encoder::new();
        encoder.encode(&term);
        for value in &values {
            encoder.encode(value);
        }
        let bytes = encoder.into_bytes();

        let mut decoder = Decoder::new(&bytes);
        prop_assert_eq!(decoder.decode::<u64>(), Ok(term));
        for value in values {
            prop_assert_eq!(decoder.decode::<Everything>(), Ok(value));
        }
        prop_assert_eq!(decoder.finish(), Ok(()));
    }
}
