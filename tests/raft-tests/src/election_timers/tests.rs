//! Hand-made events that show what begins a wait, what ends it, and what does neither.

use super::*;
use crate::shared_watcher::test_events::{append, call, first, request_vote, see};

const HEARTBEAT: Duration = Duration::from_millis(100);

/// Server 1 sends a request.
fn sends(fact: Option<Fact>) -> EventKind {
    EventKind::Sent { call: call(1, 0, fact), contents: None }
}

/// Server 1 answers a request.
fn answers(request: Fact, reply: Fact) -> EventKind {
    answers_told(Some(request), Some(reply))
}

fn answers_told(request: Option<Fact>, fact: Option<Fact>) -> EventKind {
    EventKind::Answered {
        call: call(0, 1, request),
        arrival: 1,
        by: first(1),
        fact,
        contents: None,
        denies: false,
    }
}

fn accepts(term: u64) -> EventKind {
    answers(append(term), Fact::Appended { term, matched: true })
}

fn votes(term: u64, granted: bool) -> EventKind {
    answers(request_vote(term), Fact::Vote { term, granted })
}

/// The gaps after these events, which are 0.1 s apart, beginning at 0.1 s. The gaps are measured
/// 0.1 s after the last event.
fn gaps(events: impl IntoIterator<Item = EventKind>) -> Vec<Gap> {
    let mut timers = TimersWatcher::new(2);
    let mut at = Duration::ZERO;
    for what in events {
        at += HEARTBEAT;
        see(&mut timers, at, what);
    }
    let without_events = |gap: Gap| {
        assert_eq!(gap.events.len(), if gap.ended { 2 } else { 1 });
        Gap { events: Vec::new(), ..gap }
    };
    timers.gaps_at(at + HEARTBEAT).into_iter().map(without_events).collect()
}

fn gap(since: Since, length: Duration) -> Gap {
    let (server, ended) = (ServerId(1), true);
    Gap { server, since, length, ended, refused_votes: 0, stale_heartbeats: 0, events: Vec::new() }
}

#[test]
fn a_wait_is_from_the_last_heartbeat_or_granted_vote_to_the_candidacy() {
    let stands = |term| sends(Some(request_vote(term)));
    let refuses = |asked, term| answers(append(asked), Fact::Appended { term, matched: false });
    let waits = |heartbeats: u32, refused_votes, stale_heartbeats| {
        let gap = gap(Since::Heartbeat, heartbeats * HEARTBEAT);
        Gap { refused_votes, stale_heartbeats, ..gap }
    };
    for (events, expected) in [
        // A heartbeat begins a wait.
        (vec![accepts(3), accepts(3), stands(4)], waits(1, 0, 0)),
        // A granted vote begins one, too.
        (vec![accepts(3), votes(4, true), stands(5)], gap(Since::Vote, HEARTBEAT)),
        // Refused messages are counted and begin nothing.
        (vec![accepts(3), votes(3, false), refuses(2, 3), stands(4)], waits(3, 1, 1)),
        // So are those whose refusal says no term.
        (vec![accepts(3), refuses(2, 0), stands(4)], waits(2, 0, 1)),
        // A request that was late ends nothing.
        (
            vec![accepts(3), stands(3), sends(Some(append(2)))],
            Gap { ended: false, ..waits(3, 0, 0) },
        ),
        // A candidacy counts although a later term was refused in the meantime.
        (vec![accepts(3), votes(9, false), stands(4)], waits(2, 1, 0)),
    ] {
        assert_eq!(gaps(events), [expected]);
    }
}

#[test]
fn a_crash_and_an_answer_that_is_unclear_end_a_wait_that_does_not_count() {
    let crash = EventKind::Crashed { server: first(1) };
    let refusal = answers(append(3), Fact::Appended { term: 3, matched: false });
    let own_message = answers(Fact::Other, Fact::Other);
    let unclear = [answers_told(None, None), answers_told(Some(append(3)), None), sends(None)];
    for end in unclear.into_iter().chain([refusal, own_message, crash]) {
        assert_eq!(gaps([accepts(3), end, sends(Some(request_vote(4)))]), []);
    }
}
