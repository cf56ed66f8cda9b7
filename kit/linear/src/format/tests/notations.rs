//! The same events give the same history in every notation.

use super::file;
use crate::format::{AnyHistory, FailedCas, File, Format};
use crate::limits::Limits;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use std::collections::BTreeMap;

/// An event in EDN: its process, type, operation and value.
type Event = (usize, &'static str, &'static str, String);

/// The values of the registers: numbers, and strings that are hard to quote.
const VALUES: [&str; 6] = ["0", "-7", "\"v0\"", "\"0\"", "\"a \\\" \\\\ b\"", "\"é\""];

/// Generates the events of processes that call and return in turn.
fn events() -> impl Strategy<Value = Vec<Event>> {
    let choice = (0..3_usize, 0..3_usize, 0..VALUES.len(), 0..VALUES.len(), 0..8_usize);
    prop::collection::vec(choice, 0..16).prop_map(|choices| {
        let mut open: BTreeMap<usize, (&str, String)> = BTreeMap::new();
        let event = |(process, verb, one, other, end): (usize, usize, usize, usize, usize)| {
            let Some((verb, asked)) = open.remove(&process) else {
                let (one, other) = (VALUES[one], VALUES[other]);
                let asked = [String::from("nil"), one.into(), format!("[{one}, {other}]")];
                let (verb, asked) = (["read", "write", "cas"][verb], asked[verb].clone());
                open.insert(process, (verb, asked.clone()));
                return (process, "invoke", verb, asked);
            };
            let outcome = ["fail", "info", "ok", "ok", "ok", "ok", "ok", "ok"][end];
            let is_told = verb == "read" && outcome == "ok" && end > 2;
            let value = if is_told { VALUES[one].into() } else { asked };
            (process, outcome, verb, value)
        };
        choices.into_iter().map(event).collect()
    })
}

fn in_edn((process, outcome, verb, value): &Event) -> String {
    format!("{{:process {process}, :type :{outcome}, :f :{verb}, :value {value}}}\n")
}

fn in_json((process, outcome, verb, value): &Event) -> String {
    // JSON separates the two values of a list with a comma, which EDN also allows.
    let value = if value == "nil" { "null" } else { value };
    let value = value.replace('é', "\\u00e9");
    format!("{{\"process\":{process},\"type\":\"{outcome}\",\"f\":\"{verb}\",\"value\":{value}}}\n")
}

fn in_log(logger: &str, (process, outcome, verb, value): &Event) -> String {
    format!(
        "2026-03-01 10:00:00,001\tINFO\t[worker] {logger}{process}\t:{outcome}\t:{verb}\t{value}\n"
    )
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn events_are_the_same_in_every_notation(events in events()) {
        let all = |written: &dyn Fn(&Event) -> String| -> Vec<String> {
            events.iter().map(written).collect()
        };
        let lines = all(&in_edn);
        let read = |text: &str| file(text, FailedCas::Compared);
        let held = |file: &File| match &file.recording.history {
            AnyHistory::Register(history) => Some((history.clone(), file.values.clone())),
            AnyHistory::KeyValue(_) => None,
        };
        let expected = read(&lines.concat());
        prop_assume!(!expected.recording.history.is_empty());
        let json = all(&in_json);
        let texts = [
            format!("[{}]", lines.concat()),
            json.concat(),
            format!("[{}]", json.join(",")),
            all(&|event| in_log("jepsen.util: ", event)).concat(),
            all(&|event| in_log("jepsen.util - ", event)).concat(),
            all(&|event| in_log("jepsen.print: ", event)).concat(),
        ];
        for text in texts {
            prop_assert_eq!(held(&read(&text)), held(&expected), "{}", text);
        }
        // Writing the history again preserves the verdict, although the format of this crate has
        // different times and processes.
        let verdict = |file: &File| file.check(&Limits::default()).verdict.name();
        for format in [Format::Json, Format::Jepsen] {
            let text = expected.write(format).unwrap();
            let again = file(&text, FailedCas::default());
            prop_assert_eq!(verdict(&again), verdict(&expected), "{}", text);
        }
    }
}
