//! Which amounts of calls get a note, and which end a run.

use super::*;

const INITIAL_ELECTION: Usual =
    Usual { rpcs: 54, points: 1600, time: Duration::from_secs(3), has_service: false };

/// A leader has sent this many heartbeats to each of two followers.
fn heartbeats(calls: u64, seconds: u64) -> Traffic {
    let flow = |to: usize| {
        let names = ("S0".to_owned(), format!("S{to}"));
        let flow =
            Flow { names, is_between_peers: true, calls, heartbeats: calls, ..Flow::default() };
        ((Sender::Server(0), to, "AppendEntries".into()), flow)
    };
    let (elapsed, flows) = (Duration::from_secs(seconds), [flow(1), flow(2)].into_iter().collect());
    Traffic { peer_calls: 2 * calls, clerk_calls: 0, elapsed, flows }
}

#[test]
fn a_heartbeat_every_10_ms_gets_a_note_and_one_every_25_ms_does_not() {
    let note = "many RPCs: 520 calls in 3.0 s (usually 54). S0 sent 260 AppendEntries to S2. Most \
                were heartbeats: about 10 per second are enough.";
    assert_eq!(heartbeats(260, 3).note(INITIAL_ELECTION).as_deref(), Some(note));
    assert_eq!(heartbeats(104, 3).note(INITIAL_ELECTION), None);
    assert_eq!(heartbeats(260, 12).note(INITIAL_ELECTION), None, "a run that takes longer");
    assert_eq!(heartbeats(260, 3).note(Usual::default()), None, "no count is usual");
}

#[test]
fn only_a_storm_between_peers_uses_up_the_small_budget() {
    assert!(!heartbeats(45_000, 3).is_over_budget(INITIAL_ELECTION));
    assert!(heartbeats(100_000, 3).is_over_budget(INITIAL_ELECTION));
    assert!(!heartbeats(100_000, 3).is_over_budget(Usual::default()), "a student's own test");
    let clerks = Traffic { clerk_calls: 2_000_000, ..heartbeats(30, 3) };
    assert!(!clerks.is_over_budget(INITIAL_ELECTION));
}

#[test]
fn the_usual_gap_is_the_median() {
    let heartbeat_gaps = [(0, 2), (5, 6), (900, 1)].into_iter().collect();
    let flow = Flow { calls: 12, heartbeats: 10, heartbeat_gaps, ..Flow::default() };
    assert_eq!(flow.usual_gap().unwrap(), " The usual gap between its heartbeats was 5 ms.");
    assert_eq!(Flow { calls: 30, ..flow }.usual_gap(), None);
}

#[test]
fn only_a_prompt_request_without_a_new_index_is_a_repeat() {
    let mut flow = Flow { last_reply: Some(Duration::ZERO), ..Flow::default() };
    for (last_index, millis, repeats) in [(9, 0, 0), (9, 0, 1), (5, 0, 2), (9, 100, 2), (19, 0, 0)]
    {
        let fact = Some(Fact::InstallSnapshot { term: 1, leader: 0, last_index, last_term: 1 });
        let call = Call { number: 1, from: None, to: None, rpc: "Raft".into(), fact };
        flow.count(&call, Duration::from_millis(millis));
        assert_eq!(flow.repeats, repeats, "index {last_index} after {millis} ms");
    }
}

const JOIN_LEAVE: Usual = Usual { has_service: true, ..INITIAL_ELECTION };

/// A controller has sent 900 AppendEntries. These many had new entries, and it got these queries.
fn under_service(calls_with_new_entries: u64, queries: u64) -> String {
    let flow = |from: &str, to: &str, calls| Flow {
        names: (from.to_owned(), to.to_owned()),
        receivers_group: 0..3,
        calls,
        ..Flow::default()
    };
    let raft = Flow { is_between_peers: true, calls_with_new_entries, ..flow("C0", "C2", 900) };
    let flows = [
        ((Sender::Server(0), 2, "AppendEntries".into()), raft),
        ((Sender::Server(3), 0, "Query".into()), flow("100.0", "C0", queries)),
    ];
    let flows = flows.into_iter().collect();
    let elapsed = Duration::from_secs(2);
    let traffic = Traffic { peer_calls: 900, clerk_calls: queries, elapsed, flows };
    traffic.note(JOIN_LEAVE).expect("a note").text
}

#[test]
fn a_raft_that_only_keeps_up_with_a_service_is_not_blamed() {
    let queries = "C0 replicated new commands 450 times. 100.0 sent 450 Query to C0. Does it send \
                   them without a pause?";
    assert!(under_service(450, 450).ends_with(queries), "{}", under_service(450, 450));
    let own_commands = "450 times. Does the service submit commands without a pause?";
    assert!(under_service(450, 20).ends_with(own_commands), "{}", under_service(450, 20));
    let raft = "C0 sent 900 AppendEntries to C2.";
    assert!(under_service(20, 20).ends_with(raft), "{}", under_service(20, 20));
}

#[test]
fn an_entry_that_is_sent_again_is_not_new() {
    let mut flow = Flow::default();
    for previous_index in [0, 1, 1, 0, 2] {
        let entry_terms = [1].into_iter().collect();
        let fact = Fact::AppendEntries {
            term: 1,
            leader: 0,
            previous_index,
            previous_term: 1,
            entry_terms,
            commit: 0,
        };
        let call = Call { number: 1, from: None, to: None, rpc: "Raft".into(), fact: Some(fact) };
        flow.count(&call, Duration::ZERO);
    }
    assert_eq!(flow.calls_with_new_entries, 3);
}
