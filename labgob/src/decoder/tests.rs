use crate::{DecodeError, Decoder, Encoder, MAX_DEPTH, Problem, decode, encode};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::any::type_name;
use std::borrow::Cow;
use std::collections::LinkedList;
use std::fmt::Debug;
use std::sync::Arc;

/// Returns the fingerprint of type `T`, followed by `bytes`.
fn claimed_to_be<T>(bytes: &[u8]) -> Vec<u8> {
    [&crate::legacy_fingerprint::legacy_fingerprint(type_name::<T>()), bytes].concat()
}

/// Checks that `bytes` do not decode as `T`, and that the error has this position and problem.
#[track_caller]
fn assert_refused<T: DeserializeOwned + Debug>(bytes: &[u8], position: usize, problem: Problem) {
    let error = decode::<T>(bytes).expect_err("these bytes are malformed");
    let expected = type_name::<T>();
    assert_eq!(error, DecodeError { expected, position, length: bytes.len(), problem });
}

fn invalid(reason: &str) -> Problem {
    Problem::Invalid(reason.to_owned())
}

/// Encodes a number in eight bytes, in the way that the length of a collection or a string is
/// encoded.
fn huge(number: u64) -> Vec<u8> {
    [&[253][..], &number.to_le_bytes()].concat()
}

#[test]
fn values_come_back_in_order() {
    let mut encoder = Encoder::new();
    encoder.encode(&7_u64);
    encoder.encode(&Some(true));
    let bytes = encoder.into_bytes();

    let mut decoder = Decoder::new(&bytes);
    assert_eq!(decoder.decode::<u64>(), Ok(7));
    assert_eq!((decoder.position(), decoder.remaining()), (5, &bytes[5..]));
    assert!(!decoder.is_empty());
    assert_eq!(decoder.decode::<Option<bool>>(), Ok(Some(true)));
    assert!(decoder.is_empty());
    assert_eq!(decoder.finish(), Ok(()));
}

#[test]
fn after_an_error_the_decoder_is_where_it_was() {
    let bytes = encode("text");
    let mut decoder = Decoder::new(&bytes);
    assert!(decoder.decode::<u64>().is_err());
    assert_eq!((decoder.position(), decoder.remaining()), (0, &bytes[..]));

    let oversized = claimed_to_be::<Vec<u8>>(&[3, 1, 2]);
    let mut decoder = Decoder::new(&oversized);
    assert!(decoder.decode::<Vec<u8>>().is_err());
    assert_eq!(decoder.decode::<Vec<u8>>().unwrap_err().position, 7, "the same error once more");
}

#[test]
fn another_type_is_refused() {
    assert_refused::<String>(&encode(&7_u64), 0, Problem::ForeignType);
    assert_refused::<String>(&encode(&vec![b'a']), 0, Problem::ForeignType);
    assert_refused::<u64>(b"no labgob", 0, Problem::ForeignType);
    assert_refused::<u64>(b"hello", 0, Problem::ForeignType);
    assert_refused::<Vec<String>>(&encode(&vec![0_u64, 0]), 0, Problem::ForeignType);
}

/// Reads a term, a vote and a log in a different order from that in which they were written.
#[test]
fn fields_in_another_order_are_refused() {
    type Saved = (u64, Option<usize>, Vec<(u64, Vec<u8>)>);
    for (vote, log) in [(None, vec![]), (Some(1), vec![]), (Some(1), vec![(1, vec![9; 300]); 3])] {
        let bytes = encode(&(7_u64, &log, vote));
        assert_refused::<Saved>(&bytes, 0, Problem::ForeignType);
        assert_eq!(decode::<Saved>(&encode(&(7_u64, vote, &log))), Ok((7, vote, log)));
    }
}

/// Types with the same bytes are interchangeable.
#[test]
fn a_reference_or_a_box_makes_no_difference_anywhere() {
    let log = [String::from("x = 1")];
    let written = encode(&(&7_u64, Some(&*log[0]), &log[..], Box::new(Cow::Borrowed("a"))));
    let read = decode::<(Box<u64>, Option<String>, Vec<Arc<str>>, String)>(&written);
    assert_eq!(read, Ok((Box::new(7), Some("x = 1".into()), vec!["x = 1".into()], "a".into())));
}

#[test]
fn damage_is_told_from_another_type() {
    let mut bytes = encode(&(7_u64, true));
    *bytes.last_mut().unwrap() = 9;
    assert_refused::<(u64, bool)>(&bytes, 5, invalid("invalid bool 9 (must be 0 or 1)"));
    assert_refused::<(u64, String)>(&bytes, 0, Problem::ForeignType);
}

/// Kit 2026.2 put a hash of the type's name before each value.
#[test]
fn values_of_the_first_release_are_read() {
    let written = [0x85, 0xef, 0x00, 0x10, 7];
    assert_eq!(decode::<u64>(&written), Ok(7));
    assert_refused::<u32>(&written, 0, Problem::ForeignType);
}

/// serde omits such a field either when it encodes or when it decodes.
#[test]
fn a_field_skipped_on_one_side_is_refused() {
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Unwritten {
        term: u64,
        #[serde(skip_serializing)]
        vote: Option<u64>,
    }
    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    struct Unread {
        term: u64,
        #[serde(skip_deserializing)]
        vote: Option<u64>,
    }
    let [term, vote] = [7, 1];
    let in_a_row = [encode(&Unwritten { term, vote: Some(vote) }), encode(&0_u64)].concat();
    let read = Decoder::new(&in_a_row).decode::<Unwritten>();
    assert_eq!(read.map_err(|error| error.problem), Err(Problem::ForeignType));
    let error = decode::<Unread>(&encode(&Unread { term, vote: Some(vote) })).unwrap_err();
    assert_eq!(
        format!("{error:?}"),
        "expected labgob::decoder::tests::a_field_skipped_on_one_side_is_refused::Unread but \
         stopped at byte 0 of 7: the value here was encoded as another type, or with other \
         fields or variants (check their names, their order, and serde's skip and alias)"
    );
}

#[test]
fn truncation_is_refused() {
    assert_refused::<u64>(&[], 0, Problem::Truncated { missing: 4 });
    assert_refused::<u64>(&encode(&7_u64)[..3], 0, Problem::Truncated { missing: 1 });
    assert_refused::<u64>(&encode(&7_u64)[..4], 4, Problem::Truncated { missing: 1 });
    assert_refused::<u64>(&encode(&300_u64)[..5], 4, Problem::Truncated { missing: 2 });
    let pair = encode(&(7_u64, 'x'));
    assert_refused::<(u64, char)>(&pair[..5], 5, Problem::Truncated { missing: 1 });
}

#[test]
fn leftovers_are_refused() {
    let bytes = [encode(&7_u64), vec![1, 2, 3]].concat();
    assert_refused::<u64>(&bytes, 5, Problem::Trailing);

    let mut decoder = Decoder::new(&bytes);
    assert_eq!(decoder.decode::<u64>(), Ok(7));
    let error = decoder.finish().expect_err("three bytes are left");
    assert_eq!(
        error.to_string(),
        "expected the end of the input but stopped at byte 5 of 8: bytes are left over"
    );
}

#[test]
fn a_length_beyond_the_input_is_refused() {
    let oversized = |claimed| Problem::Oversized { claimed };
    let thirteen_bytes = claimed_to_be::<String>(&huge(8_600_000_000));
    assert_refused::<String>(&thirteen_bytes, 4, oversized(8_600_000_000));
    assert_refused::<String>(&encode(&String::from("text"))[..8], 4, oversized(4));
    assert_refused::<Vec<u64>>(&claimed_to_be::<Vec<u64>>(&huge(1 << 40)), 4, oversized(1 << 40));
    assert_refused::<Vec<u8>>(&claimed_to_be::<Vec<u8>>(&[6, 0]), 5 + 1, {
        Problem::Truncated { missing: 1 } // a length of 6 passes, because the input has 6 bytes
    });
}

#[test]
fn elements_without_bytes_do_not_loop() {
    let endless = huge(1 << 60);
    let oversized = Problem::Oversized { claimed: 1 << 60 };
    assert_refused::<Vec<()>>(&claimed_to_be::<Vec<()>>(&endless), 4, oversized.clone());
    assert_refused::<LinkedList<()>>(&claimed_to_be::<LinkedList<()>>(&endless), 4, oversized);
}

/// If each list could have as many elements as the input has bytes, decoding this input would loop
/// 10^10 times.
#[test]
fn elements_without_bytes_are_counted_together() {
    let lists = 100_000_u32;
    let mut bytes = [&[252][..], &lists.to_le_bytes()].concat();
    for _ in 0..lists {
        bytes.extend([252]);
        bytes.extend(lists.to_le_bytes());
    }
    let error = decode::<Vec<Vec<()>>>(&claimed_to_be::<Vec<Vec<()>>>(&bytes)).unwrap_err();
    assert_eq!(error.problem, Problem::Oversized { claimed: lists.into() });
}

#[test]
fn bytes_that_mean_nothing_are_refused() {
    let not_a_bool = invalid("invalid bool 7 (must be 0 or 1)");
    assert_refused::<bool>(&claimed_to_be::<bool>(&[7]), 4, not_a_bool.clone());
    assert_refused::<Option<u8>>(&claimed_to_be::<Option<u8>>(&[7, 0]), 4, not_a_bool);
    let no_character = invalid("not a Unicode character");
    assert_refused::<char>(&claimed_to_be::<char>(&[0xff]), 4, no_character);
    let too_wide = invalid("found a U64, expected a U16");
    assert_refused::<u16>(&claimed_to_be::<u16>(&huge(0)), 4, too_wide);
    let no_text = "this string is not UTF-8: invalid utf-8 sequence of 1 bytes from index 1";
    assert_refused::<String>(&claimed_to_be::<String>(&[2, b'a', 0xff]), 4, invalid(no_text));
}

#[derive(Debug, Serialize, Deserialize)]
enum Vote {
    Yes,
    No,
}

#[test]
fn a_variant_that_does_not_exist_is_refused() {
    let error = decode::<Vote>(&claimed_to_be::<Vote>(&[2])).unwrap_err();
    assert_eq!(
        error.to_string(),
        "expected labgob::decoder::tests::Vote but stopped at byte 5 of 5: \
         invalid value: integer `2`, expected variant index 0 <= i < 2"
    );
}

#[test]
fn a_type_that_asks_what_the_bytes_hold_is_refused() {
    #[derive(Debug, Serialize, Deserialize)]
    #[serde(untagged)]
    enum Untagged {
        Number(u64),
    }
    let bytes = encode(&Untagged::Number(7));
    assert_refused::<Untagged>(&bytes, 4, Problem::NotSelfDescribing);

    #[derive(Debug, Serialize, Deserialize)]
    #[serde(tag = "kind")]
    enum Tagged {
        Number { value: u64 },
    }
    let bytes = encode(&Tagged::Number { value: 7 });
    assert_refused::<Tagged>(&bytes, 4, Problem::NotSelfDescribing);
}

#[derive(Debug, Serialize, Deserialize)]
enum Tree {
    Leaf,
    Branch(Vec<Option<Tree>>),
}

/// Decodes 1 MiB of deeply nested input on a small stack.
#[test]
fn deep_input_does_not_overflow_the_stack() {
    let branches = [1, 1, 1].repeat(350_000); // a `Branch` of one element, which is `Some`
    let bytes = claimed_to_be::<Tree>(&branches);
    let decoding = std::thread::Builder::new()
        .stack_size(256 * 1024)
        .spawn(move || decode::<Tree>(&bytes).unwrap_err())
        .expect("a thread can be started");
    let error = decoding.join().expect("decoding does not panic");
    assert_eq!(error.problem, Problem::TooDeep);
    assert!(error.position <= 4 + 3 * MAX_DEPTH);
}

/// Every value of this type would be infinite, so no bytes contain one. But the type compiles.
#[derive(Debug, Deserialize)]
#[expect(dead_code, reason = "no value can exist")]
struct Endless(Box<Endless>);

#[test]
fn a_type_without_values_is_refused() {
    assert_refused::<Endless>(&claimed_to_be::<Endless>(&[]), 4, Problem::TooDeep);
}
