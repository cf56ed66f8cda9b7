//! The events that a report shows if a service fails.

use crate::{Entry, FailureFocus, Picture, RunEnding};
use std::time::Duration;
use trace::EventKind;
use trace::file::Trace;

/// An operation of client 1, while Raft elects a leader and copies an entry.
const OPERATION: &str = "S0 S1 S2 connected
    client 1 called
    ask: client 1 -> S0 KV.Get arrived
    S0 -> S1 RequestVote t1 granted
    S0 -> S1 AppendEntries t1 [1] matched
    ask answered silent
    ask delivered silent
    client 1 returned";

const EXCHANGE: &str = "client 1 -> S0  Get { key: \"a\" } -> NoKey, as a leader in t1";

fn with_contents(steps: &str) -> Trace {
    let mut trace = trace_text::trace(steps);
    for event in &mut trace.events {
        match &mut event.what {
            EventKind::Called { operation, .. } => {
                *operation = String::from("get \"a\"");
                event.what.set_about(Some(trace::About::Get { key: "a".into() }));
            }
            EventKind::Answered { call, fact: None, contents, .. } => {
                trace.requests.insert(call.number, String::from("Get { key: \"a\" }"));
                *contents = Some(String::from("NoKey"));
            }
            _ => {}
        }
    }
    trace
}

/// Returns the texts of the events that a report with little room shows, and how often each
/// happened.
fn shown(trace: &Trace, room: usize) -> Vec<(String, usize)> {
    let ending = RunEnding::of(trace, FailureFocus::Check, Duration::from_secs(99));
    let lines = ending.last(ending.room_for_evidence(room).0).into_iter();
    lines.map(|line| (line.text.clone(), line.repeated.map_or(1, |(_, times)| times))).collect()
}

fn last_event(steps: &str, is_wanted: impl Fn(&EventKind) -> bool) -> u64 {
    let events = trace_text::trace(steps).events;
    events.iter().rfind(|event| is_wanted(&event.what)).expect("such an event").number
}

#[test]
fn the_service_has_its_own_messages_instead_of_those_of_raft() {
    let shown = shown(&with_contents(&format!("{OPERATION}\n!! wrong")), 12);
    let texts: Vec<&str> = shown.iter().map(|(text, _)| text.as_str()).collect();
    assert_eq!(texts, ["client 1  get \"a\"", EXCHANGE, "client 1  returns"]);
}

#[test]
fn a_request_is_shown_beside_the_exchange_of_its_copy() {
    let steps = format!("{OPERATION}\nask arrived as copy\ncopy answered silent");
    let reply = last_event(&steps, |what| matches!(what, EventKind::Answered { .. }));
    let shown = shown(&with_contents(&format!("{steps}\n!! wrong [{reply}]")), 12);
    let texts: Vec<&str> = shown.iter().map(|(text, _)| text.as_str()).collect();
    assert!(texts.contains(&"client 1 -> S0  Get { key: \"a\" }"), "{texts:?}");
    assert_eq!(texts.last().copied(), Some(&*format!("{EXCHANGE}, for the SECOND COPY")));
}

#[test]
fn a_broken_rule_of_raft_brings_its_messages_back() {
    let vote =
        last_event(OPERATION, |what| matches!(what, EventKind::Answered { fact: Some(_), .. }));
    let shown = shown(&with_contents(&format!("{OPERATION}\n!! wrong [{vote}]")), 12);
    assert!(shown.iter().any(|(text, _)| text.contains("AppendEntries t1")), "{shown:?}");
}

#[test]
fn the_operation_on_which_a_verdict_rests_is_shown_however_old_it_is() {
    let returned = last_event(OPERATION, |what| matches!(what, EventKind::Returned { .. }));
    let later: String = (0..50).map(|step| format!("-- step {step}\n")).collect();
    let shown = shown(&with_contents(&format!("{OPERATION}\n{later}!! wrong [{returned}]")), 1);
    let texts: Vec<&str> = shown.iter().map(|(text, _)| text.as_str()).collect();
    assert_eq!(texts, ["client 1  get \"a\"", "client 1  returns"]);
}

#[test]
fn the_retries_of_a_waiting_client_share_a_line() {
    let retries = "client 1 -> S0 KV.Get silent\n".repeat(30);
    let steps = format!("{OPERATION}\nclient 1 called\n{retries}at 60000\n!! it waits");
    let shown = shown(&with_contents(&steps), 12);
    assert_eq!(shown.last(), Some(&(String::from(EXCHANGE), 31)));
}

#[test]
fn a_reply_that_never_arrives_says_so() {
    let steps = OPERATION.replace("delivered silent", "lost reply") + "\n!! wrong";
    let shown = shown(&with_contents(&steps), 12);
    assert!(shown.contains(&(format!("{EXCHANGE}, REPLY LOST"), 1)), "{shown:?}");
}

#[test]
fn the_requests_of_an_operation_have_its_key_in_the_log() {
    let entries = Entry::of_trace(&with_contents(OPERATION), None);
    for entry in entries {
        let key = entry.text.contains("client 1").then_some("a");
        assert_eq!(entry.client, key.map(|_| 1));
        assert_eq!(entry.key.as_deref(), key, "{entry:?}");
    }
}

#[test]
fn the_log_and_the_picture_have_the_contents_too() {
    let trace = with_contents(OPERATION);
    assert!(
        Entry::of_trace(&trace, None)
            .iter()
            .any(|entry| entry.text == "<- client 1: Get { key: \"a\" }")
    );
    let html = Picture { trace: Some(trace), ..Picture::default() }.html();
    assert!(html.contains("reply to KV.Get: NoKey"));
}
