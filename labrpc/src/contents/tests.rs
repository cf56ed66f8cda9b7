//! The lines of messages.

use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::cell::Cell;
use std::collections::BTreeMap;

#[derive(Debug, Clone, Serialize)]
enum Value {
    Unit,
    Number(i64),
    Text(String),
    Pair(Box<Value>, Option<bool>),
    List(Vec<Value>),
    Map(BTreeMap<String, Value>),
    Named { first: Box<Value>, second: (char, ()) },
}

#[derive(Serialize)]
struct Gid(u64);

#[derive(Serialize)]
struct Id {
    client: Gid,
}

#[derive(Serialize)]
struct Push<T> {
    data: T,
    shard: usize,
}

fn line(message: &impl Serialize) -> String {
    describe(message).expect("the message can be described")
}

#[test]
fn a_short_message_looks_like_its_debug_output() {
    let map = Value::Map(BTreeMap::from([(String::from("a\n"), Value::Number(-1))]));
    let pair = Value::Pair(Box::new(Value::List(vec![Value::Unit, Value::Unit])), Some(true));
    let named = Value::Named { first: Box::new(Value::List(Vec::new())), second: ('x', ()) };
    for value in [map, pair, named] {
        assert_eq!(line(&value), format!("{value:?}"));
    }
}

#[test]
fn only_the_outermost_type_is_named() {
    assert_eq!(line(&Gid(7)), "Gid(7)");
    let push = Push { data: Id { client: Gid(7) }, shard: 5 };
    assert_eq!(line(&push), "Push { data: { client: 7 }, shard: 5 }");
}

#[test]
fn the_fields_after_a_large_one_are_shown() {
    let bytes = line(&Push { data: vec![200u8; 100_000], shard: 5 });
    let first = ["200"; 7].join(", ");
    assert_eq!(bytes, format!("Push {{ data: [{first}, .. 100000 in all], shard: 5 }}"));
    let text = line(&Push { data: "é".repeat(500), shard: 5 });
    assert_eq!(text, format!("Push {{ data: {:?}.. (1000 bytes), shard: 5 }}", "é".repeat(32)));
}

#[test]
fn what_does_not_fit_is_not_visited() {
    struct Endless(Cell<usize>);
    impl Serialize for Endless {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            serializer.collect_seq((0u64..).inspect(|_| self.0.set(self.0.get() + 1)))
        }
    }
    struct Circle;
    impl Serialize for Circle {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            serializer.serialize_newtype_struct("Circle", self)
        }
    }
    let endless = Endless(Cell::new(0));
    assert!(line(&endless).ends_with("10, 11, ..]"));
    assert_eq!(endless.0.get(), 13);
    assert_eq!(line(&Circle), "Circle(..)");
}

fn values() -> impl Strategy<Value = Value> {
    let leaf = prop_oneof![
        any::<i64>().prop_map(Value::Number),
        prop::collection::vec(any::<char>(), 0..50)
            .prop_map(|text| Value::Text(text.into_iter().collect())),
    ];
    leaf.prop_recursive(20, 200, 10, |inner| {
        let named = |first| Value::Named { first: Box::new(first), second: ('\u{1b}', ()) };
        prop_oneof![
            prop::collection::vec(inner.clone(), 0..10).prop_map(Value::List),
            inner.prop_map(named),
        ]
    })
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn every_line_is_short_and_has_no_control_characters(value in values()) {
        let line = line(&value);
        prop_assert!(line.len() < 800, "{line}");
        prop_assert!(!line.contains(char::is_control), "{line}");
    }
}

#[test]
fn a_message_that_panics_does_not_fail_the_run() {
    struct Panics;
    impl Serialize for Panics {
        fn serialize<S: Serializer>(&self, _: S) -> Result<S::Ok, S::Error> {
            panic!("this message expects another serializer")
        }
    }
    labrt::Simulation::new().run(0..1, || assert_eq!(describe(&Panics), None));
}
