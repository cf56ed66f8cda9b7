//! Part 2A: leader election (section 5.2 of the paper).

#![forbid(unsafe_code)]

use harness::{failure, graded, note};
use labrt::thread::sleep;
use labrt::time::Duration;
use raft_tests::{Cluster, ELECTION_TIMEOUT};

/// A leader is elected, and stays leader while nothing fails.
#[test]
fn initial_election_2a() {
    graded(|| {
        let cluster = Cluster::reliable(3);
        let timers = cluster.watch_election_timers();
        cluster.check_one_leader();

        // This gives the followers time to learn of the election.
        sleep(Duration::from_millis(50));
        let term = cluster.check_terms();
        cluster.ensure(term.0 >= 1, || {
            failure!(TermZero, "the servers are in term {term} after an election")
        });

        sleep(2 * ELECTION_TIMEOUT);
        let later = cluster.check_terms();
        if term != later {
            // As in the course, this does not fail the test.
            let why = timers.needless_elections().map_or(String::new(), |why| format!(": {why}"));
            note(format!("warning: term {term} became {later} although nothing had failed{why}"));
        }
        cluster.check_one_leader();
        cluster.finish()
    });
}

/// A new leader takes over from one that is disconnected. When the old leader comes back, it does
/// not disturb the new one. Without a majority, no server leads.
#[test]
fn re_election_2a() {
    graded(|| {
        let cluster = Cluster::reliable(3);
        let first = cluster.check_one_leader();

        cluster.disconnect(first);
        cluster.check_one_leader();

        cluster.connect(first);
        let second = cluster.check_one_leader();

        let follower = cluster.after(second, 1);
        cluster.disconnect(second);
        cluster.disconnect(follower);
        sleep(2 * ELECTION_TIMEOUT);
        cluster.check_no_leader();

        cluster.connect(follower);
        cluster.check_one_leader();

        cluster.connect(second);
        cluster.check_one_leader();
        cluster.finish()
    });
}

/// Up to three of seven servers are disconnected at a time, different ones in each round. There is
/// always one leader among the rest.
#[test]
fn many_elections_2a() {
    graded(|| {
        let cluster = Cluster::reliable(7);
        cluster.check_one_leader();
        for _ in 1..10 {
            // The same server may be drawn twice.
            let cut_off = [(); 3].map(|()| cluster.random_server());
            cut_off.into_iter().for_each(|server| cluster.disconnect(server));
            cluster.check_one_leader();
            cut_off.into_iter().for_each(|server| cluster.connect(server));
        }
        cluster.check_one_leader();
        cluster.finish()
    });
}

/// A scenario that is generated from the seed (`make hunt-2A`).
#[test]
fn hunt_2a() {
    graded(|| raft_tests::hunt("2A"));
}
