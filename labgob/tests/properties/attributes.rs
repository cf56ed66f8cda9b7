//! However two types order, name and skip their parts, a value keeps its meaning or is refused.
//!
//! The types here give equal names to parts that mean the same, and all parts have the same type.
//! So a value has kept its meaning exactly if `Debug` prints the same.

#![allow(unreachable_patterns, reason = "one enum has the same name for two variants")]

use labgob::{decode, encode};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt::Debug;

/// The `Debug` of each element of a list, with the fields in any order.
type Meaning = Vec<BTreeSet<String>>;

fn meaning<T: Debug>(values: &[T]) -> Meaning {
    let parts = |value| {
        let text = format!("{value:?}");
        text.split(['{', ',', '}']).map(|part| part.trim().to_owned()).collect()
    };
    values.iter().map(parts).collect()
}

/// Two numbers from which a version makes a value.
type Numbers = (u8, u8);

/// A version of a type.
struct Version {
    name: &'static str,
    /// Whether the type can read all its own values.
    is_usable: bool,
    /// Encodes a list with a value for each pair of numbers.
    write: fn(&[Numbers]) -> (Vec<u8>, Meaning),
    read: fn(&[u8]) -> Option<Meaning>,
}

fn written<T: Serialize + Debug>(values: Vec<T>) -> (Vec<u8>, Meaning) {
    (encode(&values), meaning(&values))
}

fn read<T: DeserializeOwned + Debug>(bytes: &[u8]) -> Option<Meaning> {
    decode::<Vec<T>>(bytes).ok().map(|values| meaning(&values))
}

macro_rules! versions {
    ($($name:literal, $is_usable:literal: $item:item $make:expr;)*) => {
        [$({
            #[derive(Debug, Serialize, Deserialize)]
            #[allow(dead_code)]
            $item
            let write = |numbers: &[_]| written(Vec::from_iter(numbers.iter().copied().map($make)));
            Version { name: $name, is_usable: $is_usable, write, read: read::<T> }
        }),*]
    };
}

macro_rules! either {
    ($first:ident, $second:ident) => {
        |(choice, value): (u8, u8)| [T::$first, T::$second][usize::from(choice % 2)](value)
    };
}

fn enums() -> impl AsRef<[Version]> {
    versions! {
        "plain", true: enum T { Put(u8), Append(u8) } either!(Put, Append);
        "extended", true: enum T { Put(u8), Append(u8), Get(u8) } either!(Put, Get);
        "reordered", true: enum T { Append(u8), Put(u8) } either!(Put, Append);
        "renamed", true: enum T { Put(u8), Delete(u8) } either!(Put, Delete);
        "inserted", true: enum T { Get(u8), Put(u8), Append(u8) } either!(Put, Append);
        "lowercase", true: #[serde(rename_all = "lowercase")]
            enum T { Put(u8), Append(u8) } either!(Put, Append);
        "last skipped", true:
            enum T { Put(u8), Append(u8), #[serde(skip)] Local } either!(Put, Append);
        "first skipped", false:
            enum T { #[serde(skip)] Local, Put(u8), Append(u8) } either!(Put, Append);
        "first never read", false:
            enum T { #[serde(skip_deserializing)] Get(u8), Put(u8), Append(u8) } either!(Get, Put);
        "first never written", true:
            enum T { #[serde(skip_serializing)] Get(u8), Put(u8), Append(u8) } either!(Put, Append);
        "alias", false:
            enum T { #[serde(alias = "Set")] Put(u8), Append(u8) } either!(Put, Append);
        "alias in place of a skipped variant", true:
            enum T { #[serde(skip)] Local, #[serde(alias = "Ask")] Put(u8), Append(u8) }
            either!(Put, Append);
        "one name twice", false:
            enum T { #[serde(rename = "X")] Put(u8), #[serde(rename = "X")] Append(u8) }
            either!(Put, Append);
        "other", true:
            enum T { Put(u8), Get(u8), #[serde(other)] Unknown } either!(Put, Get);
        "without fields", true: enum T { Get, Delete, Append }
            |(choice, _): (u8, u8)| if choice % 2 == 0 { T::Get } else { T::Append };
        "untagged", false: #[serde(untagged)] enum T { Put(u8), Append(u8) } either!(Put, Append);
        "adjacently tagged", false: #[serde(tag = "t", content = "c")]
            enum T { Put(u8), Append(u8) } either!(Put, Append);
        "fields", true: enum T { Put { term: u8, index: u8 } }
            |(term, index)| T::Put { term, index };
        "reordered fields", true: enum T { Put { index: u8, term: u8 } }
            |(term, index)| T::Put { term, index };
    }
}

fn structs() -> impl AsRef<[Version]> {
    versions! {
        "plain", true: struct T { term: u8, index: u8 } |(term, index)| T { term, index };
        "reordered", true: struct T { index: u8, term: u8 } |(term, index)| T { term, index };
        "renamed", true: struct T { term: u8, vote: u8 } |(term, vote)| T { term, vote };
        "shorter", true: struct T { term: u8 } |(term, _)| T { term };
        "default", true: struct T { term: u8, #[serde(default)] index: u8 }
            |(term, index)| T { term, index };
        "uppercase", true: #[serde(rename_all = "UPPERCASE")] struct T { term: u8, index: u8 }
            |(term, index)| T { term, index };
        "alias", false: struct T { #[serde(alias = "epoch")] term: u8, index: u8 }
            |(term, index)| T { term, index };
        "each side skips another", false: struct T {
            #[serde(skip_serializing)] a: u8,
            #[serde(skip_deserializing)] b: u8,
        } |(a, b)| T { a, b };
    }
}

fn check(versions: &[Version], numbers: &[Numbers]) -> Result<(), TestCaseError> {
    for writer in versions {
        let (bytes, meant) = (writer.write)(numbers);
        for reader in versions {
            let names = format!("written as {}, read as {}", writer.name, reader.name);
            match (reader.read)(&bytes) {
                Some(found) => prop_assert_eq!(&found, &meant, "{}", names),
                None => prop_assert!(writer.name != reader.name || !writer.is_usable, "{names}"),
            }
        }
    }
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        cases: 64,
        ..Default::default()
    })]

    #[test]
    fn a_variant_never_becomes_another(numbers in prop::collection::vec(any::<(u8, u8)>(), 1..4)) {
        check(enums().as_ref(), &numbers)?;
    }

    #[test]
    fn a_field_never_becomes_another(numbers in prop::collection::vec(any::<(u8, u8)>(), 1..4)) {
        check(structs().as_ref(), &numbers)?;
    }
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Command {
    Get(String),
    Append { key: String, value: String },
}

#[test]
fn a_type_may_get_another_name_and_more_variants() {
    #[derive(Debug, PartialEq, Deserialize)]
    enum Operation {
        Get(String),
        Append { key: String, value: String },
        Delete,
    }
    let bytes = encode(&Command::Append { key: "k".into(), value: "v".into() });
    assert_eq!(decode(&bytes), Ok(Operation::Append { key: "k".into(), value: "v".into() }));
}

#[test]
fn a_value_of_kit_2027_1_is_read() {
    let bytes = [183, 159, 4, 150, 1, 1, 107, 1, 118];
    assert_eq!(decode(&bytes), Ok(Command::Append { key: "k".into(), value: "v".into() }));
}
