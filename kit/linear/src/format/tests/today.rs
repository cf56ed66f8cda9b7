//! Histories in the current formats of Jepsen, Maelstrom and Knossos.

use super::register;
use crate::format::{FailedCas, read};
use crate::limits::Limits;
use crate::register::Operation::{Read, Write};

/// Returns different files with the same history: a write of 1 and a read of it. They differ in
/// headers, threads, times, a nemesis and notation.
fn alike() -> Vec<&'static str> {
    include_str!("alike.txt").split("----\n").collect()
}

#[test]
fn histories_are_read_as_jepsen_writes_them_today() {
    let operations = |text: &str| -> Vec<_> {
        let history = register(text, FailedCas::NotDone);
        assert!(history.check(&Limits::default()).verdict.is_ok(), "{text}");
        assert!(history.operations[0].returned < Some(history.operations[1].call), "{text}");
        history.operations.iter().map(|timed| (timed.client, timed.operation)).collect()
    };
    for text in alike() {
        let expected = [(0, Write(1)), (1, Read(Some(1)))];
        assert_eq!(operations(text), expected, "{text}");
        assert_eq!(operations(&text.replace('\n', "\r\n")), expected, "{text}");
        let utf_16: Vec<u8> = text.encode_utf16().flat_map(|unit| unit.to_le_bytes()).collect();
        let with_mark = [&[0xFF, 0xFE], utf_16.as_slice()].concat();
        let refusal = read(&utf_16, FailedCas::NotDone).map(drop).unwrap_err();
        assert!(refusal.problem.contains("without a byte order mark"), "{refusal}");
        for bytes in [with_mark, [b"\xEF\xBB\xBF", text.as_bytes()].concat()] {
            let read = read(&bytes, FailedCas::NotDone).unwrap();
            assert_eq!(read.history.len(), 2, "{text}");
        }
    }
}

#[test]
fn what_the_nemesis_did_is_kept() {
    for (text, says) in [
        (alike()[0], "nemesis: start nil"),
        (alike()[2], "nemesis: start \"a \\\" b\""),
        (alike()[3], "nemesis: start {:n1 [\"n2\"]}"),
    ] {
        let recording = read(text.as_bytes(), FailedCas::NotDone).unwrap();
        assert_eq!(recording.events.len(), 1);
        assert_eq!(recording.events[0].says, says);
    }
}

#[test]
fn bytes_that_are_not_utf_8_are_refused_only_in_an_operation() {
    let read = |text: &str| {
        let bytes: Vec<u8> = text.bytes().map(|it| if it == b'?' { 0xD5 } else { it }).collect();
        read(&bytes, FailedCas::NotDone).map(|it| it.history.len()).map_err(|it| it.to_string())
    };
    for text in [
        "Caused by: ?\nINFO jepsen.util: 0 :invoke :write 1\nCaused by: ?",
        "0 :invoke :write 1\n0 :info :write 1\t?\n?\n:nemesis :info :start \"?\"",
        "{:process 0, :type :invoke, :f :write, :value 1, :error \"?\"} ; ?",
    ] {
        assert_eq!(read(text), Ok(1), "{text}");
    }
    for text in [
        "INFO ?\nINFO jepsen.util: 0 :invoke :write \"?\"",
        "; ?\n{:process 0, :type :invoke, :f :get, :key \"?\"}",
        "\n{\"client\":1,\"call\":1,\"op\":\"get\",\"key\":\"?\"}",
        "hello\n?",
    ] {
        let problem = read(text).unwrap_err();
        assert!(problem.starts_with("line 2: ") && problem.contains("not UTF-8"), "{problem}");
    }
}
