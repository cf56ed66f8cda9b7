//! The steps of docs/2c-persistence.md.

use std::sync::Arc;
use std::thread;

use labdisk::Persister;
use labrpc::{Network, Simulation};

use super::network::{ELECTION, start_server};
use super::*;

/// Changes the log, the term, the vote and the log again. Calls `check` after each save.
fn after_each_change(mut check: impl FnMut(&str, &State, &Persister)) {
    let mut state = follower(0, 0);
    let disk = Persister::new();
    let mut save = |what: &str, state: &mut State| {
        state.persist(&disk);
        check(what, state, &disk);
    };
    receive(&mut state, 1, (0, 0), &[1], 0);
    save("a first entry", &mut state);
    receive(&mut state, 1, (1, 1), &[1], 0);
    save("an appended entry", &mut state);
    // By then, the server no longer expects to hear from its leader.
    let later = Instant::now() + LONG;
    let reply = state.on_request_vote(&vote_request(2, 1, (0, 0)), later);
    assert!(!reply.granted, "an empty log must not get the vote");
    save("a later term", &mut state);
    let reply = state.on_request_vote(&vote_request(2, 1, (2, 1)), later);
    assert!(reply.granted, "an equal log must get the vote");
    save("a vote in the same term", &mut state);
    receive(&mut state, 2, (1, 1), &[2], 0);
    save("an entry that replaces another", &mut state);
    state.start_election(Instant::now());
    save("an election", &mut state);
}

#[test]
fn step_1_each_change_is_saved() {
    let mut before = Vec::new();
    after_each_change(|what, _, disk| {
        assert!(disk.state() != before, "{what} must be saved, but the disk did not change");
        before = disk.state();
    });
}

#[test]
fn step_1_a_running_server_saves_its_state() {
    Simulation::new().run(0..1, || {
        let network = Network::new();
        let disk = Arc::new(Persister::new());
        let _server = start_server(&network, 0, 1, Arc::clone(&disk));
        thread::sleep(ELECTION);
        assert!(disk.state_size() > 0, "an election must be saved: persist in `finish_step`");
    });
}

#[test]
fn step_2_a_new_server_restores_nothing() {
    let mut state = follower(0, 0);
    state.restore(&Persister::new());
    let restored = (state.term, state.voted_for, state.log.last());
    assert_eq!(restored, (Term(0), None, Index(0)), "an empty disk has no term, vote or entry");
}

#[test]
fn step_2_a_restarted_server_has_its_term_its_vote_and_its_log() {
    after_each_change(|what, state, disk| {
        let mut restarted = follower(0, 0);
        restarted.restore(disk);
        let kept = |server: &State| (server.term, server.voted_for, terms_of(&server.log));
        assert_eq!(kept(&restarted), kept(state), "term, vote and log must survive {what}");
        assert_eq!(restarted.log.entry(Index(1)), &entry(1, 1), "commands must survive {what}");
    });
}

#[test]
fn step_2_a_server_starts_from_its_disk() {
    Simulation::new().run(0..1, || {
        let disk = Persister::new();
        let mut state = follower(0, 6);
        state.start_election(Instant::now());
        state.persist(&disk);
        let network = Network::new();
        let (raft, _applied) = start_server(&network, 0, 3, Arc::new(disk));
        assert!(raft.state().0 >= Term(7), "the disk has term 7: restore it in `Raft::new`");
    });
}
