//! What a diagnosis says about the path of a failure.

use super::*;
use crate::report::failure::path::caller;
use trace::paths::{Anchor, Did, Lead, PathStep, ThreadPath};

fn step(did: Did, stack: &[&String]) -> PathStep {
    let stack = stack.iter().map(|place| place.to_string()).collect();
    PathStep { thread: 1, did, at: 1.5, stack, gap: None }
}

fn lock() -> String {
    line_with("raft/src/raft.rs", "let mut state = self.shared.state.lock()")
}

fn words(id: CauseId, is_stall: bool, steps: Vec<PathStep>) -> String {
    let anchor = Anchor::Thread("test".into());
    let lead =
        Lead { anchor, at: 2.0, period: (1.0, 2.0), server: None, transition: None, is_stall };
    let run = failed(CauseKind::Check, id, Vec::new());
    let paths = vec![ThreadPath { lead, steps }];
    let text = drawn(&Explanation { paths, ..explained(run, Vec::new(), None) }, None);
    assert!(!text.contains("has not found") && !text.contains("cause, in"), "{text}");
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[test]
fn a_wrapper_around_the_lock_stands_for_its_caller() {
    assert_eq!(caller(&[lock(), vote()]).map(|line| line.place()), Some(vote()));
    let handler = line_with("raft/src/election.rs", "state.on_request_vote(");
    assert_eq!(caller(&[lock(), handler.clone(), vote()]).map(|it| it.place()), Some(handler));
    assert_eq!(caller(&[lock()]).map(|line| line.place()), Some(lock()));
}

#[test]
fn a_wait_that_never_ends_is_quoted_only_after_a_stall() {
    let wait = line_with("raft/src/applier.rs", "apply.send");
    let steps = vec![step(Did::WaitForever, &[&wait]), step(Did::Lock, &[&lock(), &vote()])];
    let stalled = words(CauseId::NoAgreement, true, steps.clone());
    assert!(stalled.contains("seen, in `run_applier`: not woken since 1.500 s"), "{stalled}");
    let other = words(CauseId::NoAgreement, false, steps);
    assert!(!other.contains("run_applier") && other.contains("`on_request_vote`"), "{other}");
}

#[test]
fn two_locks_of_a_function_are_quoted_with_who_ran_between_them() {
    let first = line_with("raft/src/election.rs", "let candidate = request.candidate");
    let gap = Some((vec![lock(), first.clone()], vec![vec![lock(), first]]));
    let second = PathStep { gap, ..step(Did::Lock, &[&lock(), &vote()]) };
    let text = words(CauseId::NoAgreement, false, vec![second]);
    assert!(text.contains("1. took a lock") && text.contains("2. took a lock"), "{text}");
    assert!(text.contains("not proven to be the cause: another `on_request_vote` ran"), "{text}");
}

#[test]
fn the_path_of_a_wrong_result_leaves_out_raft() {
    let clerk = line_with("kvraft/src/clerk.rs", "self.ask(");
    let steps = vec![step(Did::Lock, &[&lock(), &vote()]), step(Did::Call, &[&clerk])];
    let text = words(CauseId::ReadsLastWrite, false, steps);
    assert!(text.contains(&clerk) && !text.contains("election.rs"), "{text}");
}

#[test]
fn the_caller_of_a_deadlocked_function_is_not_said_to_hold_a_wrappers_lock() {
    let thread = ThreadRow {
        callers: vec![vote()],
        held_locks: vec![lock()],
        is_in_cycle: true,
        ..applier()
    };
    let text = on_screen(&failed(CauseKind::Hang, CauseId::Deadlock, vec![thread]));
    assert!(text.contains("waits with the lock held") && !text.contains("calls"), "{text}");
    assert!(!text.contains("raft.rs"), "{text}");
}

#[test]
fn a_race_names_no_thread_if_several_may_have_mattered() {
    let mut race = race_in_vote();
    let reader = ThreadAction { place: lock(), function: "state".into(), ..race.after.clone() };
    race.meanwhile.insert(0, reader);
    let text = words_for(RaceSearch::Found(Box::new(race)));
    assert!(text.contains("race: another thread ran between"), "{text}");
}
