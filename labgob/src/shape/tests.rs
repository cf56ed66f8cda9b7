use crate::serializer::Serializer;
use serde::Serialize;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

fn shape<T: Serialize + ?Sized>(value: &T) -> super::Shape {
    value
        .serialize(Serializer::new(&mut vec![], &mut Default::default()))
        .expect("the value can be encoded")
}

#[derive(Serialize)]
struct Term(u64);

#[derive(Serialize)]
struct Entry {
    term: Term,
    command: Vec<u8>,
}

#[test]
fn what_leaves_no_trace_in_the_bytes_makes_no_difference() {
    let expected = shape(&(1_u64, Some("text".to_owned()), vec![2_u32]));
    assert_eq!(shape(&(&1_u64, &Some("text"), &[2_u32][..])), expected);
    assert_eq!(shape(&(Box::new(1_u64), Some(&Cow::Borrowed("text")), Rc::new([2_u32]))), {
        shape(&(1_u64, Some("text"), [2_u32])) // an array has no length before it
    });
    assert_eq!(shape(&(Arc::new(Term(1)), Some("text"), BTreeSet::from([2_u32]))), expected);
    assert_eq!(shape(&BTreeMap::from([(1_u8, 'a')])), shape(&vec![(1_u8, 'a')]));
    assert_eq!(shape(&bytes::Bytes::from(vec![7, 8])), shape(&vec![7_u8, 8]));
}

#[test]
fn look_alikes_differ() {
    assert_ne!(shape(&1_u8), shape(&1_i8));
    assert_ne!(shape(&1_u32), shape(&1_u64));
    assert_ne!(shape(&1_u64), shape(&(1_u64,)));
    assert_ne!(shape("a"), shape(&vec![b'a']));
    assert_ne!(shape(&(1_u8, 2_u16)), shape(&(1_u16, 2_u8)));
    assert_ne!(shape(&vec![1_u64]), shape(&vec![true]));
    assert_ne!(shape(&Some(1_u64)), shape(&Some(true)));
}

/// All values of a type have the same frame, whatever they contain.
#[test]
fn what_a_value_holds_is_not_in_its_frame() {
    let state = |vote: Option<u64>, log: Vec<Entry>| shape(&(7_u64, vote, log)).frame();
    let log = vec![Entry { term: Term(1), command: vec![] }];
    assert_eq!(state(None, vec![]), state(Some(1), log));
    assert_ne!(state(None, vec![]), shape(&(7_u64, Vec::<Entry>::new(), None::<u64>)).frame());
}

/// Compares about 11,000 types of two to four fields, each of one of ten kinds.
#[test]
fn different_shapes_have_different_fingerprints() {
    let kinds: Vec<Box<dyn Fn() -> super::Shape>> = vec![
        Box::new(|| shape(&1_u8)),
        Box::new(|| shape(&1_u32)),
        Box::new(|| shape(&1_u64)),
        Box::new(|| shape(&1_i64)),
        Box::new(|| shape(&true)),
        Box::new(|| shape("a")),
        Box::new(|| shape(&Some(1_u64))),
        Box::new(|| shape(&vec![1_u64])),
        Box::new(|| shape(&vec!["a"])),
        Box::new(|| shape(&(1_u64, 1_u64))),
    ];
    let kinds: Vec<_> = kinds.iter().map(|kind| kind()).collect();
    let (mut fingerprints, mut frames, mut types) = (BTreeSet::new(), BTreeSet::new(), 0);
    for count in 2..=4_u32 {
        for number in 0..10_usize.pow(count) {
            let mut fields = super::ShapeBuilder::of_fields(count as usize);
            (0..count).for_each(|place| fields.add(kinds[number / 10_usize.pow(place) % 10]));
            fingerprints.insert(fields.shape().fingerprint());
            frames.insert(fields.shape().frame());
            types += 1;
        }
    }
    // A perfect hash of 24 bits would have about four collisions.
    assert!(types - fingerprints.len() < 16, "{types} types, {} fingerprints", fingerprints.len());
    assert_eq!(frames.len(), 256);
}
