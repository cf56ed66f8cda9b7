//! Writes versioned histories and reads them back.

use linear::format::{FailedCas, File, read_versioned};
use linear::versioned::{Action, Operation, Status, to_json};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use proptest::{collection, option, sample};
use std::time::Duration;

fn text() -> impl Strategy<Value = String> {
    collection::vec(any::<char>(), 0..5).prop_map(String::from_iter)
}

fn number() -> impl Strategy<Value = u64> {
    prop_oneof![0..3_u64, any::<u64>(), Just(u64::MAX)]
}

fn action() -> impl Strategy<Value = Action> {
    let status = sample::select(&[Status::Ok, Status::NoKey, Status::Version, Status::Maybe]);
    let put = |(value, version, status)| Action::Put { value, version, status };
    prop_oneof![
        option::of((text(), number())).prop_map(|read| Action::Get { read }),
        (text(), number(), status).prop_map(put),
    ]
}

fn operation() -> impl Strategy<Value = Operation> {
    let parts = (number(), text(), action(), number(), option::of(number()));
    parts.prop_map(|(client, key, action, call, length)| Operation {
        client,
        key,
        action,
        call: Duration::from_nanos(call),
        returned: length.map(|length| Duration::from_nanos(call.saturating_add(length))),
    })
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_history_is_read_as_it_was_written(history in collection::vec(operation(), 0..6)) {
        prop_assert_eq!(read_versioned(to_json(&history).as_bytes()), Some(Ok(history)));
    }
}

#[test]
fn the_stored_file_is_what_the_writer_writes() {
    let stored = include_str!("../histories/versioned.jsonl");
    assert_eq!(to_json(&read_versioned(stored.as_bytes()).unwrap().unwrap()), stored);
}

#[test]
fn other_formats_are_left_to_their_readers() {
    for text in ["", "[1]", "{:process 0}", r#"{"version":1,"client":1,"call":0,"op":"read"}"#] {
        assert_eq!(read_versioned(text.as_bytes()), None, "{text}");
    }
}

#[test]
fn a_history_without_its_header_is_not_read_as_a_plain_one() {
    let get = r#"{"client":2,"call":5,"return":8,"op":"get","key":"k"}"#;
    let put = |fields: &str| {
        format!(r#"{{"client":1,"call":0,"return":9,"op":"put","key":"k","value":"x",{fields}}}"#)
    };
    let read = |text: &str| File::read(text.as_bytes(), FailedCas::NotDone).map(drop);
    for (version, status) in [(0, "ok"), (2, "ok"), (1, "no_key"), (0, "version"), (1, "maybe")] {
        let put = put(&format!(r#""version":{version},"status":"{status}""#));
        for (text, line) in [(format!("{get}\n{put}"), 2), (format!("[{put},\n{get}]"), 1)] {
            let error = read(&text).unwrap_err();
            assert_eq!(error.line, line, "{text}");
            assert!(error.problem.ends_with(to_json(&[]).trim_end()), "{error}");
        }
    }
    let plain =
        [r#""status":"maybe""#, r#""version":1,"status":"ok""#, r#""version":1,"status":200"#];
    for fields in plain {
        assert_eq!(read(&format!("{}\n{get}", put(fields))), Ok(()), "{fields}");
    }
}

#[test]
fn bad_input_is_refused_with_its_line() {
    let error = |bytes: &[u8]| read_versioned(bytes).unwrap().unwrap_err().to_string();
    let header = to_json(&[]);
    for (fields, expected) in [
        (r#""op":"get","return":4"#, "returns before it is called"),
        (r#""op":"get","value":"x""#, "both a value and a version, or neither"),
        (r#""op":"get","status":"maybe""#, "a get has no status"),
        (r#""op":"put","value":"x""#, "a put needs a value and a version"),
        (r#""op":"put","value":"x","version":0,"return":6"#, "needs a status"),
        (r#""op":"put","value":"x","version":0,"status":"done""#, r#"status is "done""#),
        (r#""op":"put","value":"x","version":-1"#, "expected u64"),
        (r#""op":"append""#, "it must be get or put"),
        (r#""value":"x""#, "missing field `op`"),
    ] {
        let text = format!("{header}\n{{\"client\":1,\"call\":5,\"key\":\"k\",{fields}}}\n");
        let error = error(text.as_bytes());
        assert!(error.starts_with("line 3: ") && error.contains(expected), "{error}");
    }
    let newer = header.replace('1', "2");
    assert!(error(newer.as_bytes()).starts_with("line 1: the history has version 2"));
    assert!(
        error(&[header.as_bytes(), b"\xFF"].concat()).starts_with("line 2: a byte is not UTF-8")
    );
}
