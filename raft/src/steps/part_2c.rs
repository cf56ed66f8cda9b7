//! The steps of docs/2c-persistence.md.

use std::sync::Arc;
use std::thread;

use labdisk::Persister;
use labrpc::Network;
use labrpc::step_test::simulate;

use super::network::{ELECTION, start_server};
use super::*;

const LOST_TERM: &str =
    "After a restart, the server can vote again in an old term, or follow a replaced leader.";
const LOST_VOTE: &str =
    "After a restart, the server can vote twice in one term, so two servers can lead it.";
const LOST_ENTRY: &str =
    "A restart loses entries that the leader has counted, so a committed command can vanish.";

/// Names the scenario too, if one shows this harm.
fn case_of(situation: &str, harm: &str) -> Case {
    let case = Case::new(situation, harm);
    if harm == LOST_VOTE { case.shown_by("paper-saved-vote", "2C") } else { case }
}

/// Changes the log, the term, the vote and the log again. Calls `check` after each save, with the
/// change and the harm of losing it.
fn after_each_change(mut check: impl FnMut(&str, &str, &State, &Persister)) {
    let mut state = follower(0, 0);
    let disk = Persister::new();
    let mut save = |what: &str, harm: &str, state: &mut State| {
        state.persist(&disk);
        check(what, harm, state, &disk);
    };
    receive(&mut state, 1, (0, 0), &[1], 0);
    save("appends its first entry", LOST_ENTRY, &mut state);
    receive(&mut state, 1, (1, 1), &[1], 0);
    save("appends a second entry", LOST_ENTRY, &mut state);
    // By then, the server no longer expects to hear from its leader.
    let later = Instant::now() + LONG;
    let reply = state.on_request_vote(&vote_request(2, 1, (0, 0)), later);
    let case = Case::new(
        "S0 has two entries. A candidate with an empty log asks for its vote.",
        "A server that lacks committed entries can become leader, and overwrite them.",
    );
    case.expect("`granted`", reply.granted, false);
    save("adopts a later term", LOST_TERM, &mut state);
    let reply = state.on_request_vote(&vote_request(2, 1, (2, 1)), later);
    let case = Case::new(
        "S0 has not voted in term 2. A candidate of that term with an equal log asks for its vote.",
        "Elections can fail although a majority is up.",
    );
    case.expect("`granted`", reply.granted, true);
    save("votes without changing its term", LOST_VOTE, &mut state);
    receive(&mut state, 2, (1, 1), &[2], 0);
    save("replaces its last entry with another", LOST_ENTRY, &mut state);
    state.start_election(Instant::now());
    save("starts an election", LOST_TERM, &mut state);
}

#[test]
fn step_1_each_change_is_saved() {
    let mut before = Vec::new();
    after_each_change(|what, harm, _, disk| {
        let case = case_of(&format!("A server {what}, and calls `persist`."), harm);
        case.require(disk.state() != before, "the disk is unchanged", "the change is on the disk");
        before = disk.state();
    });
}

#[test]
fn step_1_a_running_server_saves_its_state() {
    simulate(0..1, || {
        let network = Network::new();
        let disk = Arc::new(Persister::new());
        let _server = start_server(&network, 0, 1, Arc::clone(&disk));
        thread::sleep(ELECTION);
        let case = Case::new(
            "A server runs for 5 s, which is long enough to start an election.",
            LOST_TERM,
        );
        case.require(
            disk.state_size() > 0,
            "the disk is empty",
            "the election is saved: persist in `finish_step`",
        );
    });
}

#[test]
fn step_2_a_new_server_restores_nothing() {
    let mut state = follower(0, 0);
    let situation = "A server starts for the first time, and calls `restore` with an empty disk.";
    without_panic(situation, || state.restore(&Persister::new()));
    let restored = (state.term, state.voted_for, state.log.last());
    let case =
        Case::new(situation, "The server acts on a term, a vote or an entry that never existed.");
    case.expect("its (term, vote, last index)", restored, (Term(0), None, Index(0)));
}

#[test]
fn step_2_a_restarted_server_has_its_term_its_vote_and_its_log() {
    after_each_change(|what, _, state, disk| {
        let situation = format!("A server {what}, calls `persist`, and restarts from its disk.");
        let mut restarted = follower(0, 0);
        without_panic(&situation, || restarted.restore(disk));
        case_of(&situation, LOST_TERM).expect("its term", restarted.term, state.term);
        case_of(&situation, LOST_VOTE).expect("its vote", restarted.voted_for, state.voted_for);
        let case = case_of(&situation, LOST_ENTRY);
        case.expect(
            "the list of its entries' terms",
            terms_of(&restarted.log),
            terms_of(&state.log),
        );
        case.expect("entry 1", restarted.log.entry(Index(1)), &entry(1, 1));
    });
}

#[test]
fn step_2_a_server_starts_from_its_disk() {
    simulate(0..1, || {
        let disk = Persister::new();
        let mut state = follower(0, 6);
        state.start_election(Instant::now());
        state.persist(&disk);
        let network = Network::new();
        let (raft, _applied) = start_server(&network, 0, 3, Arc::new(disk));
        let term = raft.state().0;
        let case = Case::new("A server starts from a disk that has term 7.", LOST_TERM);
        case.require(
            term >= Term(7),
            format!("it is in term {term}"),
            "term 7 or later: restore the state in `Raft::new`",
        );
    });
}
