//! Programs construct these types by their fields and match all fields. Both must keep compiling.

#![forbid(unsafe_code)]

use linear::format::{self, AnyHistory, Event, FailedCas, FailedWrite, Recording, Written};
use linear::register::{History, Operation, Register};
use linear::{Limits, Timed, Unit};
use std::time::Duration;

#[test]
fn histories_are_built_by_their_fields() {
    let at = Duration::from_nanos;
    let timed = |client, call, operation| Timed {
        client,
        call: at(call),
        returned: Some(at(call + 1)),
        operation,
    };
    let operations = vec![timed(0, 1, Operation::Write(1)), timed(1, 3, Operation::Read(None))];
    let model = Register { unit: Unit::Line };
    assert!(!linear::check(&model, &operations, &Limits::default()).verdict.is_ok());
    let history = History { operations, keys: Vec::new(), unit: Unit::Line };
    let failed = FailedWrite {
        key: String::new(),
        says: String::from("write 2"),
        call: at(1),
        written: Written::Number(2),
    };
    let events = vec![Event { at: at(2), says: String::from("nemesis: start") }];
    let history = AnyHistory::Register(history);
    let Recording { history, .. } = Recording { history, failed: vec![failed], events };
    // Here `None` means that the register was empty.
    assert!(!history.check(&Limits::default()).verdict.is_ok());
    match history {
        AnyHistory::Register(History { operations, keys, unit }) => {
            assert_eq!((operations.len(), keys.len(), unit), (2, 0, Unit::Line));
        }
        AnyHistory::KeyValue(_) => panic!("not a register"),
    }
}

#[test]
fn a_recording_has_whole_numbers_alone() {
    let log = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read nil\n";
    let recording = format::read(log.as_bytes(), FailedCas::NotDone).unwrap();
    assert!(recording.history.check(&Limits::default()).verdict.is_ok());
    let least = log.replace("write 1", &format!("write {}", i64::MIN));
    let recording = format::read(least.as_bytes(), FailedCas::NotDone).unwrap();
    let AnyHistory::Register(history) = recording.history else { panic!("not a register") };
    assert_eq!(history.operations[0].operation, Operation::Write(i64::MIN));
    let texts = log.replace(":ok :read nil", ":ok :read \"a\"");
    let problem = format::read(texts.as_bytes(), FailedCas::NotDone).err().unwrap();
    assert_eq!(problem.line, 4, "{problem}");
}
