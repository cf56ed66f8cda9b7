//! A scenario that fails under simulation fails immediately, with its own message. Its world ends
//! cleanly, even if clients are waiting for answers that never come.

#![forbid(unsafe_code)]

use harness::{failures, simulated};
use kvraft_tests::beyond::Waiting;
use kvraft_tests::{Cluster, NetworkMode, Scenario};
use labrt::thread::{self, sleep};
use labrt::time::Duration;
use labrt::world::FailureKind;
use std::ops::Range;

const SEEDS: Range<u64> = 0..3;

#[test]
fn a_client_that_reads_something_else_ends_the_test_at_once() {
    let scenario = || {
        let cluster = Cluster::reliable(3);
        let mut client = cluster.make_client(7, cluster.servers());
        let _running = thread::spawn(move || {
            client.put("k", "one");
            client.check("k", "other");
        });
        sleep(Duration::from_secs(100));
        cluster.finish()
    };
    for (failure, elapsed) in failures(SEEDS, scenario) {
        assert_eq!(failure.kind, FailureKind::Violation);
        let first = failure.message.lines().next().unwrap_or_default();
        assert_eq!(
            first,
            "a client reads what was written last: client 7 read key \"k\": got \"one\", \
             expected \"other\""
        );
        let servers = failure.message.lines().filter(|line| line.contains(" bytes of Raft state"));
        assert_eq!(servers.count(), 3, "{failure}");
        assert!(failure.place.is_some_and(|place| place.contains("failing.rs")));
        assert!(elapsed < Duration::from_secs(20), "{elapsed:?}");
    }
}

#[test]
fn clients_that_wait_for_ever_do_not_outlive_the_world() {
    let scenario = || {
        let cluster = Cluster::reliable(3);
        for number in 0..3 {
            let mut client = cluster.make_client(number, []);
            thread::spawn(move || client.put("k", "never"));
        }
        sleep(Duration::from_secs(2));
        cluster.servers().for_each(|server| cluster.shut_down(server));
        cluster.fail(harness::failure!(NoLeader, "nobody is served"))
    };
    for (failure, _) in failures(SEEDS, scenario) {
        assert!(failure.message.starts_with("nobody is served\n  S0       down, "), "{failure}");
    }
}

#[test]
fn a_clerk_that_is_not_answered_fails_the_test_before_the_time_is_over() {
    let scenario = || {
        let cluster = Cluster::reliable(3);
        let mut client = cluster.make_client(4, []);
        thread::spawn(move || client.append("k", "never"));
        sleep(Duration::from_secs(100));
        cluster.finish()
    };
    for (failure, elapsed) in failures(SEEDS, scenario) {
        let told = "every clerk is answered: client 4 has waited 60s for its append of key \"k\"\n";
        assert!(failure.message.starts_with(told), "{failure}");
        assert!(elapsed < Duration::from_secs(61), "{elapsed:?}");
    }
}

#[test]
fn what_still_waits_when_all_is_well_is_named() {
    let scenario = || {
        let cluster = Cluster::reliable(3);
        let mut waiting = Waiting::new();
        waiting.start(cluster.make_client(0, cluster.servers()), "a put", |it| it.put("k", "v"));
        waiting.start(cluster.make_client(1, []), "a get", |it| drop(it.get("k")));
        waiting.all_done(&cluster);
        cluster.finish()
    };
    for (failure, _) in failures(SEEDS, scenario) {
        let told = "every clerk is answered: 10 s after all servers were up and connected, clients \
                    are still waiting for: a get\n";
        assert!(failure.message.starts_with(told), "{failure}");
    }
}

#[test]
fn a_log_that_grows_is_told_with_its_size() {
    let scenario = || {
        let cluster = Cluster::new(3, NetworkMode::Reliable, Some(100_000));
        let mut client = cluster.make_client(0, cluster.servers());
        (0..100).for_each(|_| client.put("k", "v"));
        cluster.check_raft_state(125);
        cluster.finish()
    };
    for (failure, _) in failures(SEEDS, scenario) {
        let told = "snapshots keep the log short: a server's Raft state is ";
        assert!(failure.message.starts_with(told), "{failure}");
    }
}

/// A scenario that passes ends cleanly, too.
#[test]
fn a_scenario_that_holds_leaves_no_thread_behind() {
    let scenario = || {
        let crowded = Scenario { clients: 3, servers: 3, restarts: true, ..Scenario::default() };
        Scenario { partitions: true, random_keys: true, ..crowded }.play()
    };
    let ended = simulated(1, scenario);
    assert!(ended.leaked.is_empty(), "{:?}", ended.leaked);
    ended.result.expect("the scenario passes");
}
