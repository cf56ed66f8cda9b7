//! A crash is recorded once, and a server crashes at a reply that makes the chosen promise.

use super::*;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use trace::Source;

const SERVER: Incarnation = Incarnation { server: 1, number: 3 };

/// A life, its events, and how many of them were recorded when its disk was cut off.
type Life = (ServerLife, Stream, Arc<AtomicUsize>);

fn life() -> Life {
    let stream = Stream::new(Source { now: || Duration::ZERO, thread: String::new });
    stream.keep(10);
    let recorded = Arc::new(AtomicUsize::new(0));
    let (events, then) = (stream.clone(), recorded.clone());
    let life = ServerLife::begin(SERVER, 0..usize::MAX, stream.clone(), move || {
        then.fetch_add(events.recent().unwrap().len(), Ordering::SeqCst);
    });
    (life, stream, recorded)
}

/// The crash is recorded once, and before the disk is cut off.
fn check_crash((life, stream, recorded): Life) {
    assert!(life.is_over());
    life.end();
    let events = stream.recent().unwrap().into_iter();
    let events: Vec<EventKind> = events.map(|event| event.what).collect();
    assert_eq!(events, [EventKind::Crashed { server: SERVER }]);
    assert_eq!(recorded.load(Ordering::SeqCst), 1);
}

#[test]
fn a_promise_is_made_by_granting_a_vote_or_acknowledging_entries() {
    assert!(!makes_promise(0, None, None), "nobody asked for a crash");
    let asks = Fact::RequestVote { term: 1, candidate: 0, last_index: 0, last_term: 0 };
    let append = |entries: &[u64]| Fact::AppendEntries {
        term: 1,
        leader: 0,
        previous_index: 0,
        previous_term: 0,
        entry_terms: entries.iter().copied().collect(),
        commit: 0,
    };
    let (entry, heartbeat) = (append(&[1]), append(&[]));
    let vote = |granted| Some(Fact::Vote { term: 1, granted });
    let appended = |matched| Some(Fact::Appended { term: 1, matched });
    for (request, reply, is_vote, is_entries) in [
        (Some(&asks), vote(true), true, false),
        (Some(&asks), vote(false), false, false),
        (Some(&entry), appended(true), false, true),
        (Some(&entry), appended(false), false, false),
        (Some(&heartbeat), appended(true), false, false),
        (Some(&Fact::Other), Some(Fact::Other), false, false),
        // A message without facts may promise anything.
        (Some(&entry), None, true, true),
        (None, None, true, true),
    ] {
        let made = [Promise::Vote, Promise::Entries];
        let made = made.map(|promise| makes_promise(promise as u8, request, reply.as_ref()));
        assert_eq!(made, [is_vote, is_entries], "{request:?}, {reply:?}");
    }
}

#[test]
fn an_end_is_recorded_once() {
    let ended = life();
    assert!(!ended.0.is_over());
    ended.0.end();
    check_crash(ended);
}

/// The server crashes at a save that makes its state smaller, and only if asked to.
#[test]
fn a_crash_at_a_smaller_save_comes_once() {
    let crashes = life();
    crashes.0.saved(30, 20);
    assert!(!crashes.0.is_over(), "nobody asked for it");
    crashes.0.crash_at_smaller_save();
    crashes.0.saved(20, 20);
    assert!(!crashes.0.is_over(), "the state is not smaller");
    crashes.0.saved(20, 10);
    crashes.0.saved(10, 5);
    check_crash(crashes);
}

#[test]
fn a_crash_after_some_saves_comes_whatever_they_save() {
    let crashes = life();
    crashes.0.crash_after_saves(2);
    crashes.0.saved(0, 10);
    assert!(!crashes.0.is_over());
    crashes.0.saved(10, 20);
    check_crash(crashes);
}
