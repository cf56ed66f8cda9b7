//! Hand-made events that show what counts as an election, and what counts as a round of a conflict.

use super::*;
use crate::shared_watcher::test_events::{append, call, first, request_vote, see};

/// The counts of three servers after these events, each with its time in milliseconds.
fn counts_at(events: impl IntoIterator<Item = (u64, EventKind)>) -> ProtocolCounts {
    let mut counts = CountsWatcher::new(3);
    events.into_iter().for_each(|(at, what)| see(&mut counts, Duration::from_millis(at), what));
    Watched::new(counts)
}

fn counts(events: impl IntoIterator<Item = EventKind>) -> ProtocolCounts {
    counts_at(events.into_iter().map(|what| (0, what)))
}

#[test]
fn requests_of_one_term_are_one_election() {
    let requests = [(0, 3), (0, 3), (0, 4), (1, 4)];
    let request = |(from, term)| EventKind::Sent {
        call: call(from, 1 - from, request_vote(term)),
        contents: None,
    };
    let counts = counts(requests.map(request));
    assert_eq!(counts.elections_without(ServerId(1)), 2);
    assert_eq!(counts.elections_without(ServerId(0)), 1);
}

#[test]
fn refusals_in_the_leaders_term_are_rounds_of_a_conflict() {
    let counts = counts([(3, false), (3, true), (4, false)].map(|(term, matched)| {
        let (call, fact) = (call(0, 1, append(3)), Some(Fact::Appended { term, matched }));
        EventKind::Answered { call, arrival: 1, by: first(1), fact, contents: None, denies: false }
    }));
    assert_eq!(counts.conflicts_of(ServerId(1)), 1);
    assert_eq!(counts.conflicts_of(ServerId(0)), 0);
}

#[test]
fn a_server_is_told_the_latest_term_of_the_replies_that_reach_it() {
    assert_eq!(counts([]).told_by_replies(ServerId(0)), Term(0));
    let counts = counts([5, 0].map(|term| {
        let fact = Some(Fact::Vote { term, granted: false });
        EventKind::Delivered { call: call(0, 1, request_vote(3)), fact, contents: None }
    }));
    assert_eq!(counts.told_by_replies(ServerId(0)), Term(5));
    assert_eq!(counts.told_by_replies(ServerId(1)), Term(0));
}

/// Server 0 leads term 2, and stands for election in term 3 at 1 s. Only if a majority has just
/// answered it, and it cannot have heard of a later term, that counts, and then once.
#[test]
fn a_leader_that_is_answered_does_not_stand() {
    let sent = |fact: Fact| EventKind::Sent { call: call(0, 1, fact), contents: None };
    let reply = |fact: Option<Fact>| EventKind::Delivered {
        call: call(0, 1, append(2)),
        fact,
        contents: None,
    };
    let appended = |term| reply(Some(Fact::Appended { term, matched: true }));
    let asked =
        EventKind::Arrived { call: call(1, 0, request_vote(3)), arrival: 1, at_server: first(0) };
    let crash = EventKind::Crashed { server: first(0) };
    for (before, expected, what) in [
        (vec![(900, appended(2))], 1, "an answer"),
        (vec![], 0, "no answer"),
        (vec![(700, appended(2))], 0, "an answer too long ago"),
        (vec![(950, asked), (960, appended(2))], 0, "a request of a later term"),
        (vec![(900, appended(2)), (950, appended(4))], 0, "a reply of a later term"),
        (vec![(900, appended(2)), (950, reply(None))], 0, "a reply without facts"),
        (vec![(900, appended(2)), (950, crash)], 0, "a crash"),
    ] {
        let stands = || (1000, sent(request_vote(3)));
        let events = [(0, sent(append(2)))].into_iter().chain(before).chain([stands(), stands()]);
        assert_eq!(counts_at(events).elections_of_answered_leaders(), expected, "{what}");
    }
}
