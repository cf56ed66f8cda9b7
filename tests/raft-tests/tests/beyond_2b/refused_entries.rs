//! A request of the leader resets the election timer, even if its entries are refused (5.2).
//!
//! The test fails only on needless elections, which a timer that every such request resets cannot
//! start (`invariants::NeedlessElections`). A leader that stops sending causes none.

use harness::{Figures, step};
use labrpc::{Cut, LinkFaults};
use labrt::thread::sleep;
use raft_tests::beyond::{agree, agree_all, timers};
use raft_tests::{Cluster, ELECTION_TIMEOUT};

pub fn refused_entries(cluster: Cluster) -> Figures {
    cluster.network().set_long_delays(false);
    let leader = cluster.check_one_leader();
    let behind = cluster.after(leader, 1);
    cluster.disconnect(behind);
    agree(&cluster, cluster.size() - 1);
    // The next leader begins at the end of its log, and never learns where it should begin.
    cluster.disconnect(leader);
    step!(OneWayCuts, "{behind} lacks an entry, and its replies are lost");
    for other in cluster.others(behind) {
        cluster.set_link(other, behind, LinkFaults::cut(Cut::Replies));
    }
    let watched = cluster.watch_election_timers();
    cluster.connect(behind);
    sleep(ELECTION_TIMEOUT * 10);
    timers::check_needless_elections(&cluster, &watched);
    cluster.fix_links();
    // The old leader's return may cause an election, which would rescue a follower that is stuck.
    agree(&cluster, cluster.size() - 1);
    cluster.connect(leader);
    agree_all(&cluster);
    cluster.finish()
}
