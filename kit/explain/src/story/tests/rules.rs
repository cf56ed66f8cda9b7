//! One case for each rule that chooses rows about clients.

use super::*;
use trace::ShardFact;

const GET: &str = "client 1 called | get \"a\"";

fn append(client: usize, value: &str, request: &str) -> String {
    format!(
        "client {client} called | append \"a\" \"{value}\"
        client {client} -> S0 KV.Append silent | {request} | Ok
        client {client} returned |"
    )
}

fn get(server: &str, result: &str) -> String {
    format!("{GET}\nclient 1 -> {server} KV.Get silent | Get | Value\nclient 1 returned | {result}")
}

fn wrong_read(steps: &[&str]) -> Vec<String> {
    told(&steps.join("\n"), CauseId::ReadsLastWrite, "wrong")
}

#[test]
fn a_get_has_its_attempts_without_the_search_for_the_leader() {
    let attempts = "client 1 -> S2 KV.Get silent | Get | NotLeader
        a: client 1 -> S0 KV.Get arrived | Get
        a answered silent | Value
        a lost reply
        client 1 -> S1 KV.Get silent | Get | NoKey
        client 1 returned | nothing";
    let expected =
        ["client 1 to S0: Get -> Value, REPLY LOST", "client 1 to S1: sent again -> NoKey"];
    assert_eq!(wrong_read(&[GET, attempts])[1..3], expected);
}

#[test]
fn a_write_that_returns_without_a_reply_says_so() {
    let write = "client 1 called | append \"a\" \"x\"
        client 1 -> S0 KV.Append | Append
        client 1 returned |";
    assert_shows(&wrong_read(&[write, &get("S0", "old")]), &["no reply to its last request"]);
}

#[test]
fn an_earlier_write_with_the_same_numbers_is_shown() {
    let has_twin = |request| {
        let rows =
            wrong_read(&[&append(2, "x", request), &append(1, "y", "Add(7, 1)"), &get("S0", "x")]);
        rows.iter().any(|row| row.ends_with(r#"with the same numbers, for append "a" "x""#))
    };
    assert!(has_twin("Add(7, 1)"));
    assert!(!has_twin("Add(8, 1)"));
}

#[test]
fn replicas_disagree_only_if_no_write_is_in_between() {
    let disagrees = |between: &str| {
        let rows = wrong_read(&[&get("S0", "x"), between, &get("S1", "y")]);
        rows.iter().any(|row| row.contains("S1 DISAGREES"))
    };
    assert!(disagrees("-- wait"));
    assert!(!disagrees(&append(2, "y", "Add")));
}

#[test]
fn replicas_that_give_up_different_values_are_named() {
    let mut trace = annotated("groups C:1 100:3\n100.0 saved\n100.1 saved\n!! other values");
    let mut reports = Vec::new();
    for event in &mut trace.events {
        match &mut event.what {
            EventKind::Saved { server, .. } => {
                let digest = ShardFact::digest_of([("key", server.to_string())]);
                let did = ShardFact::GaveUp { shard: 3, configuration: 2, digest };
                event.what = EventKind::Sharded { server: *server, did };
                reports.push(event.number);
            }
            EventKind::Violated { evidence, .. } => evidence.clone_from(&reports),
            _ => {}
        }
    }
    let rows = texts(&trace, Cause::new(CauseKind::BrokenRule, CauseId::SameShardContents, ""));
    assert_shows(&rows, &["of shard 3", "in configuration 2", "OTHER VALUES than 100.0 had"]);
}

#[test]
fn the_move_after_a_lost_write_outlasts_later_moves() {
    let step = |number| format!("client 2 -> G1.1 KV.Move silent | Move(0, {number}) | Done\n");
    let moves: String = (2..40).map(step).collect();
    let read = format!("{moves}client 1 called | get \"k2\"\nclient 1 returned | no key");
    assert_shows(&wrong_read(&[SHARDED, &read]), &["Move(0, 2) -> Done", "Move(0, 39) -> Done"]);
}

#[test]
fn a_waiting_call_is_stuck_or_repeating() {
    let waits = |steps: &str| told(&format!("{GET}\n{steps}"), CauseId::ClerkAnswered, "it waits");
    let open = |server| waits(&format!("client 1 -> {server} KV.Wait arrived | Get"));
    assert_shows(&open("S0"), &["for one reply of S0", "a handler waits at a.rs:7"]);
    assert_shows(&open("S1"), &["for one reply of S1", "has not returned"]);
    let refused = "client 1 -> S0 KV.Get silent | Get | No";
    assert!(waits(refused)[0].contains("Stuck: client 1 has sent nothing since"));
    assert_shows(&waits("-- wait"), &["has sent no request for its call", "begins"]);
    let rounds = looped(&format!("{refused}\nS0 -> S1 AppendEntries t1 [1] matched"));
    let rows = waits(rounds.trim_end());
    assert_shows(&rows, &["In a loop: client 1 keeps asking", "times"]);
    assert!(rows.iter().any(|row| row.starts_with("S0 leads: entries sent to 1, commit 0 for at")));
}

#[test]
fn a_test_that_times_out_while_operations_return_is_slow() {
    let round = |tenth| {
        format!(
            "at {tenth}00\n{GET}\nc{tenth}: client 1 -> S0 KV.Get arrived | Get
            at {tenth}80\nS0 -> S1 AppendEntries t1 [1] matched
            c{tenth} answered silent | Value\nclient 1 returned | x\n"
        )
    };
    let steps: String = (10..50).map(round).collect();
    let rows = told(steps.trim_end(), CauseId::TimeLimit, "too long");
    assert!(rows[0].starts_with("Slow: 40 operations have returned"), "{rows:?}");
    assert_shows(&rows, &["begins on S0", "sends entry 1", "has entry 1", "returns x from S0"]);
    let stuck = format!("client 2 called | get \"b\"\n{}", steps.trim_end());
    assert!(told(&stuck, CauseId::TimeLimit, "too long")[0].contains("Stuck: client 2"));
}

/// Returns 40 gets of 80 ms. The handler of each waits for 60 ms, and then Raft saves its entry.
fn slow_gets() -> Trace {
    let round = |tenth| {
        format!(
            "at {tenth}00\n{GET}\nc{tenth}: client 1 -> S0 KV.Get arrived | Get
            at {tenth}60\nS0 saved\nat {tenth}80\nS0 -> S1 AppendEntries t1 [1] matched unsaved
            c{tenth} answered silent | Value\nclient 1 returned | x\n"
        )
    };
    let mut trace = annotated(&format!("{}!! slow", String::from_iter((10..50).map(round))));
    let mut waits = Vec::new();
    for event in &mut trace.events {
        match &mut event.what {
            EventKind::Saved { state_bytes, .. } => *state_bytes = event.number as usize,
            EventKind::Returned { .. } => waits.push(trace::LongestWait {
                returned: event.number,
                place: String::from("rsm/src/lib.rs:7"),
                is_in_handler: true,
                time: std::time::Duration::from_millis(60),
                count: 1,
            }),
            EventKind::Violated { .. } => {
                event.what.set_about(Some(About::LongestWaits(waits.clone())));
            }
            _ => {}
        }
    }
    trace
}

#[test]
fn a_slow_operation_has_its_longest_wait_and_the_time_of_its_entry() {
    let rows = texts(&slow_gets(), Cause::new(CauseKind::Check, CauseId::OperationSpeed, ""));
    let wait = "the handler waits 0.060 s at rsm/src/lib.rs:7";
    let save = "S0 saves a larger Raft state, before it sends entry 1";
    assert_shows(&rows, &[wait, "begins on S0", save, "Raft sends entry 1"]);
}

#[test]
fn a_client_that_is_never_answered_is_not_slow_because_another_has_waited_long() {
    let quick = |tenth| format!("at 4{tenth}0\n{GET}\nclient 1 returned | x\n");
    let steps = format!(
        "at 100\nclient 2 called | get \"b\"\nclient 3 called | get \"c\"\nat 4000
        client 3 returned | x\n{}",
        String::from_iter((80..100).map(quick))
    );
    let rows = told(steps.trim_end(), CauseId::ClerkAnswered, "it waits");
    assert!(rows[0].contains("Stuck: client 2"), "{rows:?}");
}

#[test]
fn a_large_state_has_the_saves_of_its_server() {
    let rows = told(&format!("{GET}\nS1 saved"), CauseId::LogTooLong, "too large");
    assert_shows(&rows, &["of S1's disk", "and a snapshot of 1"]);
}

#[test]
fn a_move_that_reaches_only_followers_is_shown_to_a_waiting_client() {
    let steps = r#"G2.0 -> G2.1 AppendEntries t1 matched
        G1.1 -> G2.1 KV.Move silent | Install { shard: 0 } | NotYet
        G1.1 -> G2.2 KV.Move silent | Install { shard: 0 } | NotYet
        client 1 called | get "k2"
        client 1 -> G2.0 KV.Use silent | Get | WrongGroup"#;
    let rows = told(&format!("{SHARDED}\n{steps}"), CauseId::ClerkAnswered, "it waits");
    assert!(rows.iter().any(|row| row.starts_with("G1 to G2.1 G2.2: Install")), "{rows:?}");
}

#[test]
fn a_client_is_silent_only_since_the_gap_in_the_events() {
    let mut trace = annotated(&format!(
        "{GET}\nclient 1 -> S0 KV.Get arrived | Get\n-- missing\n\
         at 3000\n-- wait\nat 5000\n!! waits"
    ));
    trace.events.remove(trace.events.len() - 3);
    let rows = texts(&trace, Cause::new(CauseKind::Check, CauseId::ClerkAnswered, ""));
    assert_shows(&rows, &["has sent nothing since 3.000 s"]);
}

#[test]
fn replicas_that_disagree_after_a_snapshot_suggest_the_snapshot() {
    let mistakes = |between: &str, writer: &str| {
        let mut trace = annotated(&format!(
            "groups C:1 100:2 101:1\n100.0 wrote c4\n{between}\n{writer} wrote c3\n!! they differ"
        ));
        let events = &mut trace.events;
        let writes = events.iter().filter(|it| matches!(it.what, EventKind::Sharded { .. }));
        let evidence = writes.map(|event| event.number).collect();
        let failure = events.last_mut().expect("the failure");
        failure.what = EventKind::Violated {
            text: String::new(),
            evidence,
            index: None,
            about: None,
            cause: None,
        };
        let cause = Some(Cause::new(CauseKind::BrokenRule, CauseId::WriteAcceptedOnce, ""));
        let run = Run { verdict: RunVerdict::Fail, cause, ..Run::default() };
        let evidence =
            Evidence { run: &run, trace: Some(&trace), folder: None, sources: "".as_ref() };
        find(&evidence).pop().expect("a story").mistakes
    };
    let snapshot = "100.0 -> 100.1 InstallSnapshot t1 last 7(t1) installed";
    assert_eq!(mistakes(snapshot, "100.1"), ["shard-state-not-in-snapshot"]);
    assert!(mistakes("-- wait", "100.1").is_empty());
    assert!(mistakes(snapshot, "101.0").is_empty());
}
