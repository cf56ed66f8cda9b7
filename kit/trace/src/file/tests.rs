//! A file returns the events that were written. If it is damaged, the reader names the problem and
//! keeps all earlier events.

use super::*;
use std::io::Read;

/// A file with one event of each kind.
const WHOLE: &str = include_str!("every_kind.jsonl");

fn read_bytes(bytes: &[u8]) -> Result<Trace, String> {
    read_from(bytes).map_err(|error| error.to_string())
}

/// Writes a trace to a file of at most `limit` bytes.
fn written(trace: &Trace, limit: usize) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut writer = Writer::begin(&mut bytes, trace.header.clone(), limit).expect("enough memory");
    trace.events.iter().for_each(|event| writer.write(event));
    bytes
}

#[test]
fn a_file_gives_back_what_was_written() {
    let trace = read_bytes(WHOLE.as_bytes()).expect("a valid trace");
    assert_eq!((trace.events.len(), &trace.cut_off), (23, &None));
    assert_eq!(String::from_utf8(written(&trace, usize::MAX)).expect("JSON"), WHOLE);
}

#[test]
fn a_file_cut_off_anywhere_gives_every_event_before_that() {
    let bytes = WHOLE.as_bytes();
    let first_line = bytes.iter().position(|byte| *byte == b'\n').expect("a first line");
    for end in (first_line + 1)..bytes.len() {
        let whole_lines = bytes[..end].iter().filter(|byte| **byte == b'\n').count();
        let at_a_line = bytes[end - 1] == b'\n' || bytes[end] == b'\n';
        let trace = read_bytes(&bytes[..end]).expect("a readable beginning");
        let events = trace.events.len();
        assert!(events == whole_lines - 1 || (at_a_line && events == whole_lines), "{end}");
        assert_eq!(trace.cut_off.is_none(), at_a_line, "{end}: {:?}", trace.cut_off);
    }
    let cut = read_bytes(&bytes[..bytes.len() - 5]).expect("a readable start");
    let problem = cut.cut_off.expect("the trace is cut off");
    assert!(problem.starts_with("line 24 is not an event ("), "{problem}");
    assert!(problem.ends_with("The 22 events before it were read"), "{problem}");
}

#[test]
fn another_version_and_what_is_no_trace_are_refused() {
    let refused = |bytes: &[u8]| read_bytes(bytes).expect_err("the file is refused");
    assert_eq!(
        refused(WHOLE.replacen(":1,", ":2,", 1).as_bytes()),
        "trace version 2 is not supported, only version 1: read the trace with the kit that wrote \
         it"
    );
    assert_eq!(
        refused(WHOLE.replacen("s\":5", "s\":129", 1).as_bytes()),
        "the trace has too many servers: 129 (limit 128)"
    );
    let group = Group { name: String::from("100"), servers: usize::MAX };
    let header = Header { servers: 5, groups: vec![group.clone(), group], ..Header::default() };
    let damaged = Trace::new(header, Vec::new());
    let problem = refused(&written(&damaged, usize::MAX));
    assert!(problem.ends_with("5 servers, but its groups have 18446744073709551615"));
    for bytes in [&b""[..], b"\n", b"{}", b"  2.290134 S3 raft::election", &[0xff; 9]] {
        let problem = refused(bytes);
        assert!(problem.starts_with("not a trace: line 1: "), "{problem}");
    }
    let missing = read(Path::new("/no such file")).expect_err("no such file").to_string();
    assert!(missing.starts_with("No such file"), "{missing}");
}

#[test]
fn a_file_grows_no_further_than_its_limit_and_ends_with_a_whole_line() {
    let whole = read_bytes(WHOLE.as_bytes()).expect("a valid trace");
    let bytes = written(&whole, 1000);
    assert!((500..=1000).contains(&bytes.len()), "{}", bytes.len());
    let trace = read_bytes(&bytes).expect("a valid trace");
    assert_eq!(trace.cut_off, None);
    assert_eq!(trace.events[..], whole.events[..trace.events.len()]);
}

#[test]
fn blank_lines_are_skipped_but_counted() {
    let spaced = format!("\n{}", WHOLE.replace('\n', "\r\n \r\n"));
    assert_eq!(read_bytes(spaced.as_bytes()), read_bytes(WHOLE.as_bytes()));
    let damaged = read_bytes(format!("{WHOLE}\n\n{{").as_bytes()).expect("a readable start");
    assert!(damaged.cut_off.expect("a problem").starts_with("line 27 is not an event"));
}

#[test]
fn an_endless_line_ends_the_reading() {
    let read = |text: &str| read_from(BufReader::new(text.as_bytes().chain(io::repeat(b'x'))));
    let refused = read("").expect_err("the file is refused").to_string();
    assert_eq!(refused, "not a trace: line 1 is too long (limit 64 MiB)");
    let trace = read(WHOLE).expect("a readable start");
    assert_eq!(trace.events.len(), 23);
    assert!(trace.cut_off.expect("a problem").starts_with("line 25 is too long (limit 64 MiB): "));
}
