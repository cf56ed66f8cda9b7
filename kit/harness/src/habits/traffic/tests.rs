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
