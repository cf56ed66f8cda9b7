//! Tests of the faults that no graded test of Lab 2 uses.

use super::*;
use labrt::Simulation;
use labrt::thread::sleep;
use trace::{Event, EventKind, Reaction, Watcher};

/// Counts the replies of one server that reach their callers.
struct Replies {
    of: ServerId,
    count: usize,
}

impl Watcher for Replies {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        if let EventKind::Delivered { call, .. } = &event.what {
            self.count += usize::from(call.to == Some(self.of.0));
        }
        None
    }
}

/// Restarts a follower while the leader's requests to it are in flight. Returns how many of them
/// are answered.
fn late_answers(outlive: bool) -> usize {
    let cluster = Cluster::unreliable(3);
    cluster.network().set_reliable(true);
    cluster.network().set_requests_outlive(outlive);
    let leader = cluster.check_one_leader();
    let of = cluster.after(leader, 1);
    cluster.set_link(leader, of, LinkFaults::late_requests(Duration::from_millis(300)));
    sleep(Duration::from_millis(200));
    cluster.restart(of);
    let replies = cluster.watch_with(Replies { of, count: 0 });
    // The requests that are sent from now on arrive after this time.
    sleep(Duration::from_millis(290));
    let count = replies.lock().count;
    cluster.finish();
    count
}

#[test]
fn the_next_incarnations_answer_returns_where_requests_outlive() {
    Simulation::new().run([1], || assert!(late_answers(true) > 0));
    Simulation::new().run([1], || assert_eq!(late_answers(false), 0));
}

#[test]
fn only_the_majority_of_a_partition_counts_as_connected() {
    Simulation::new().run([1], || {
        let cluster = Cluster::reliable(5);
        cluster.server_group().partition(&[0, 1], &[2, 3, 4]);
        assert!(cluster.check_one_leader().0 >= 2);
        let index = cluster.agree_on(7, 3, crate::Retry::Yes);
        assert_eq!(cluster.applied_at(index).0, 3);
        cluster.server_group().connect_all();
        cluster.agree_on(8, 5, crate::Retry::Yes);
        cluster.finish();
    });
}
