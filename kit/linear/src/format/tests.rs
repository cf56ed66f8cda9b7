use super::{AnyHistory, FailedCas, File, Format};
use crate::kv::{Action, History, Operation, PlainAction, PlainOperation};
use crate::limits::Limits;
use crate::model::Timed;
use crate::register;
use crate::report::Unit;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::collections::BTreeSet;
use std::time::Duration;

mod notations;
mod today;

type Record = Timed<PlainOperation>;

fn records(text: &'static str, most: usize) -> impl Strategy<Value = Vec<Record>> {
    let times = (0..1000_u64, prop::option::weighted(0.8, 0..100_u64));
    let record = (0..4_u64, "[a-c]", 0..3_u8, text, times).prop_map(
        |(client, key, verb, text, (call, length))| {
            let returned = length.map(|length| Duration::from_nanos(call + length));
            let action = match verb {
                0 if returned.is_none() => PlainAction::Get(String::new()),
                0 => PlainAction::Get(text),
                1 => PlainAction::Put(text),
                _ => PlainAction::Append(text),
            };
            let operation = PlainOperation { key, action };
            Timed { client, call: Duration::from_nanos(call), returned, operation }
        },
    );
    prop::collection::vec(record, 0..most)
}

fn history(records: &[Record]) -> AnyHistory {
    let mut history = History::new();
    records.iter().for_each(|record| history.record(record.into()));
    AnyHistory::KeyValue(history)
}

fn records_of(history: &AnyHistory) -> Vec<Record> {
    let AnyHistory::KeyValue(history) = history else { panic!("not about keys") };
    let mut records = Vec::new();
    history.for_each(|Operation { client, key, action, call, returned }| {
        let action = match action {
            Action::Get(text) => PlainAction::Get(text.to_owned()),
            Action::Put(text) => PlainAction::Put(text.to_owned()),
            Action::Append(text) => PlainAction::Append(text.to_owned()),
        };
        let operation = PlainOperation { key: key.to_owned(), action };
        records.push(Timed { client, call, returned, operation });
    });
    records
}

fn read(text: &str) -> AnyHistory {
    AnyHistory::read(text).unwrap_or_else(|malformed| panic!("{malformed} of\n{text}"))
}

fn complaint(text: &str) -> String {
    match AnyHistory::read(text) {
        Ok(_) => panic!("this history should be malformed:\n{text}"),
        Err(malformed) => malformed.to_string(),
    }
}

/// The pieces of which the generated lines consist, separated by bars.
const PIECES: &str = "\
    {:process |{\"client\":|INFO  jepsen.util - |0|7|, :type :|invoke|:invoke|ok|:ok|\t|, :f :get|\
    , :key \"|\", :value nil|}|\n|\"|[1 2]|é|:cas|:read|[|{|#_|#tag|:process 1 |\
    :type :ok |:type :invoke |:f :write |:value 1|:value [1 |:nemesis|jepsen.print: 1|\
    {\"process\":1,|\"type\":\"ok\",|\"f\":\"read\"|,\"value\":null}|]|,|\\|;";

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn json_holds_any_history(records in records(".{0,9}", 20)) {
        let text = history(&records).write(Format::Json).unwrap();
        prop_assert_eq!(records_of(&read(&text)), records);
    }

    #[test]
    fn a_porcupine_log_has_the_same_verdict(records in records("[ab]{0,2}", 9)) {
        let ours = history(&records);
        let theirs = read(&ours.write(Format::Porcupine).unwrap());
        let verdict = |history: &AnyHistory| history.check(&Limits::default()).verdict.is_ok();
        prop_assert_eq!(verdict(&ours), verdict(&theirs));
        let again = read(&theirs.write(Format::Porcupine).unwrap());
        prop_assert_eq!(verdict(&ours), verdict(&again));
    }

    #[test]
    fn any_text_is_parsed_or_refused(
        pieces in prop::collection::vec(
            prop::sample::select(PIECES.split('|').collect::<Vec<_>>()),
            0..20,
        ),
    ) {
        if let Ok(file) = File::read(pieces.concat().as_bytes(), FailedCas::Compared) {
            let checked = file.check(&Limits::default());
            file.view(&checked);
        }
    }
}

fn register_log() -> register::History {
    let timed = |client, call, returned: Option<u64>, operation| Timed {
        client,
        call: Duration::from_nanos(call),
        returned: returned.map(Duration::from_nanos),
        operation,
    };
    use register::Operation::{CompareAndSet, Read, Write};
    let cas = |succeeded| CompareAndSet { from: Some(3), to: 4, succeeded };
    let operations = vec![
        timed(0, 1, Some(2), Read(None)),
        timed(1, 3, Some(4), Write(3)),
        timed(2, 5, Some(8), cas(true)),
        timed(3, 6, Some(7), cas(false)),
        timed(4, 9, None, CompareAndSet { from: None, to: 4, succeeded: false }),
        timed(0, 10, Some(11), Read(Some(-4))),
    ];
    register::History { operations, unit: Unit::Line, ..Default::default() }
}

fn file(text: &str, cas: FailedCas) -> File {
    File::read(text.as_bytes(), cas).unwrap_or_else(|malformed| panic!("{malformed} of\n{text}"))
}

fn register(text: &str, cas: FailedCas) -> register::History {
    match file(text, cas).recording.history {
        AnyHistory::Register(history) => history,
        AnyHistory::KeyValue(_) => panic!("this history should be of a register:\n{text}"),
    }
}

#[test]
fn registers_go_through_json_and_jepsen() {
    let mut log = register_log();
    for keys in [&[][..], &["1", "1", "a b", "a\"", "1", "nil"]] {
        log.keys = keys.iter().map(|&key| String::from(key)).collect();
        for format in [Format::Json, Format::Jepsen] {
            let text = AnyHistory::Register(log.clone()).write(format).unwrap();
            let again = register(&text, FailedCas::Compared);
            let sorted = |history: &register::History| {
                let operations = history.operations.iter().enumerate();
                let mut all: Vec<_> = operations
                    .map(|(number, timed)| {
                        (timed.call, history.key(number).to_owned(), timed.operation)
                    })
                    .collect();
                all.sort_by_key(|(call, ..)| *call);
                all
            };
            assert_eq!(sorted(&again), sorted(&log), "{text}");
        }
    }
    let refused = AnyHistory::Register(log).write(Format::Porcupine).unwrap_err().to_string();
    assert!(refused.contains("has several"), "{refused}");
}

#[test]
fn an_unknown_outcome_is_pending_and_a_failure_did_not_happen() {
    let log = "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.core - a word\n\
               INFO  jepsen.util - 0\t:fail\t:write\t1\nINFO  jepsen.util - 1\t:invoke\t:write\t2\n\
               INFO  jepsen.util - 1\t:info\t:write\t:timed-out\n\
               INFO  jepsen.util - 2\t:invoke\t:cas\t[5 6]\n\
               INFO  jepsen.util - 2\t:fail\t:cas\t[5 6]\n\
               INFO  jepsen.util - 2\t:invoke\t:cas\t[5 6]\n\
               INFO  jepsen.util - 2\t:fail\t:cas\t:no-leader\n";
    let found = |cas| -> Vec<_> {
        let history = register(log, cas);
        history.operations.iter().map(|timed| (timed.operation, timed.returned)).collect()
    };
    let write = (register::Operation::Write(2), None);
    assert_eq!(found(FailedCas::NotDone), [write]);
    let refused = register::Operation::CompareAndSet { from: Some(5), to: 6, succeeded: false };
    let line_7 = Some(Duration::from_nanos(7));
    assert_eq!(found(FailedCas::Compared), [write, (refused, line_7)]);
}

#[test]
fn what_never_returned_in_a_log_is_pending() {
    let log = "{:process 4, :type :invoke, :f :append, :key \"k\", :value \"x\"}\n\
               {:process 5, :type :invoke, :f :get, :key \"k\", :value nil}\n";
    let records = records_of(&read(log));
    let record = |client, call, action| {
        let operation = PlainOperation { key: "k".into(), action };
        Timed { client, call: Duration::from_nanos(call), returned: None, operation }
    };
    let append = record(4, 1, PlainAction::Append("x".into()));
    assert_eq!(records, [append, record(5, 2, PlainAction::Get(String::new()))]);
}

#[test]
fn a_file_without_lines_is_a_history_without_operations() {
    assert!(read("\n  \n").is_empty());
}

/// Each file is in one line of the text, and the beginning of its error message in the next.
#[test]
fn a_malformed_line_is_reported_with_its_number() {
    let lines: Vec<&str> = include_str!("tests/malformed.txt").lines().collect();
    for case in lines.chunks_exact(2) {
        let found = complaint(&case[0].replace("\\n", "\n").replace("\\t", "\t"));
        assert!(found.starts_with(case[1].trim_start()), "{}\n{found}", case[0]);
    }
}

#[test]
fn overlapping_operations_of_the_last_client_get_processes_of_their_own() {
    let put = |client: u64, call: u64, returned: u64| {
        format!(
            "{{\"client\":{client},\"call\":{call},\"return\":{returned},\"op\":\"put\",\
             \"key\":\"k\",\"value\":\"v\"}}\n"
        )
    };
    let json = [put(u64::MAX, 0, 9), put(u64::MAX, 1, 8), put(0, 2, 7)].concat();
    let log = read(&json).write(Format::Porcupine).unwrap();
    let processes: BTreeSet<u64> =
        records_of(&read(&log)).iter().map(|record| record.client).collect();
    assert_eq!(processes, BTreeSet::from([0, 1, u64::MAX]));
}

#[test]
fn a_history_with_an_initial_value_is_not_written_without_it() {
    let mut file = file("0 :invoke :read nil\n0 :ok :read 0\n", FailedCas::default());
    file.begin_with("0").unwrap();
    let refused = file.write(Format::Json).unwrap_err().to_string();
    assert!(refused.starts_with("no format can represent the initial value 0"), "{refused}");
}
