//! The steps of docs/2c-persistence.md.

use labdisk::Persister;

use super::*;

/// Changes the log, the term, the vote and the log again. Calls `check` after each save.
fn after_each_change(mut check: impl FnMut(&str, &State, &Persister)) {
    let (mut state, disk) = (follower(0, 0), Persister::new());
    let mut save = |what: &str, state: &mut State| {
        state.persist(&disk);
        check(what, state, &disk);
    };
    receive(&mut state, 1, (0, 0), &[1], 0);
    save("a first entry", &mut state);
    receive(&mut state, 1, (1, 1), &[1], 0);
    save("an appended entry", &mut state);
    assert!(!grants(&mut state, 2, 1, (0, 0)));
    save("a later term", &mut state);
    assert!(grants(&mut state, 2, 1, (2, 1)));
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
        assert!(disk.state() != before, "{what} did not change the disk");
        before = disk.state();
    });
}

#[test]
fn step_2_a_new_server_restores_nothing() {
    let mut state = follower(0, 0);
    state.restore(&Persister::new());
    assert_eq!((state.term, state.voted_for, state.log.last()), (Term(0), None, Index(0)));
}

#[test]
fn step_2_a_restarted_server_has_its_term_its_vote_and_its_log() {
    after_each_change(|what, state, disk| {
        let mut restarted = follower(0, 0);
        restarted.restore(disk);
        let kept = |it: &State| (it.term, it.voted_for, terms_of(&it.log));
        assert_eq!(kept(&restarted), kept(state), "after {what}");
        assert_eq!(restarted.log.entry(Index(1)), &entry(1, 1), "after {what}");
    });
}
