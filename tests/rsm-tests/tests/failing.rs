//! A scenario that fails does so immediately, with its own message. Its world ends cleanly, even if
//! submits are waiting for answers that never come.

#![forbid(unsafe_code)]

use harness::failures;
use labrt::time::Duration;
use rsm_tests::{NetworkMode, Replicas};

#[test]
fn submits_that_still_wait_are_counted() {
    let scenario = || {
        let mut replicas = Replicas::start(3, NetworkMode::Reliable, None);
        let (leader, rest) = replicas.leader_and_others().expect("a server leads");
        replicas.partition(&[leader], &rest);
        let pending = replicas.submit(leader, 7);
        pending.all_return(&mut replicas, Duration::from_secs(1), "they were submitted");
        replicas.finish()
    };
    for (failure, _) in failures(1..2, scenario) {
        let (told, _servers) = failure.message.split_once('\n').expect("the servers follow");
        assert!(told.starts_with("every submit returns: 7 of 7 calls of `submit` on S"), "{told}");
        assert!(told.ends_with(" have not returned 1 s after they were submitted"), "{told}");
    }
}

#[test]
fn an_answer_of_a_minority_is_told() {
    let scenario = || {
        let mut replicas = Replicas::start(3, NetworkMode::Reliable, None);
        let (leader, _) = replicas.leader_and_others().expect("a server leads");
        let mut pending = replicas.submit(leader, 2);
        labrt::thread::sleep(Duration::from_secs(1));
        pending.none_is_answered(&mut replicas);
        replicas.finish()
    };
    for (failure, _) in failures(1..2, scenario) {
        assert!(failure.message.starts_with("a minority makes no progress: S"), "{failure}");
        let told = " was disconnected, but answered 2 of 2 commands\n";
        assert!(failure.message.contains(told), "{failure}");
    }
}

#[test]
fn a_cluster_without_a_majority_answers_nothing() {
    let scenario = || {
        let mut replicas = Replicas::start(3, NetworkMode::Reliable, None);
        replicas.partition(&[0], &[1]);
        replicas.partition(&[1], &[2]);
        replicas.partition(&[2], &[0]);
        replicas.commit(&[0, 1, 2], 5);
        replicas.finish()
    };
    for (failure, _) in failures(1..2, scenario) {
        let told = failure.message.lines().next().unwrap_or_default();
        assert!(
            told == "a leader answers: no leader has answered 5 of 5 submitted commands in 10 s"
                || told.starts_with("every submit returns: 5 of 5 calls of `submit` on S"),
            "{failure}"
        );
    }
}
