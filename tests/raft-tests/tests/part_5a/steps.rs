//! The steps that the tests share.

use crate::signatures::{BOOTSTRAP, CHANGE, MEMBERS};
use harness::{CheckFailure, failure};
use labrt::thread::sleep;
use labrt::time::{Duration, Instant};
use raft::{Index, ServerId, Term};
use raft_tests::beyond::{agree, wait_until};
use raft_tests::{Cluster, Members, NetworkMode, Service};
use std::ops::Range;

/// How many times a step starts over if the leader changes at the wrong moment.
pub const TRIES: usize = 5;

/// How long a change may take. It needs two agreements: on a command, and on the change.
const CHANGE_LIMIT: Duration = Duration::from_secs(20);

/// Starts a group of `founders` servers on a reliable network, and `spares` servers that may join.
pub fn group(founders: usize, spares: usize) -> Cluster {
    Cluster::founded((founders, spares), NetworkMode::Reliable, Service::Plain, BOOTSTRAP)
}

/// Starts a group of three servers that take snapshots, and three servers that may join.
pub fn snapshotting() -> Cluster {
    Cluster::founded((3, 3), NetworkMode::Reliable, Service::Snapshotting, BOOTSTRAP)
}

pub fn servers(numbers: Range<usize>) -> Members {
    numbers.map(ServerId).collect()
}

pub fn without(members: &Members, leaving: ServerId) -> Members {
    members.iter().copied().filter(|member| *member != leaving).collect()
}

pub fn members_of(cluster: &Cluster, server: ServerId) -> Option<Members> {
    cluster.members_of(server, MEMBERS)
}

/// Asks the server once for these members.
#[track_caller]
pub fn ask(cluster: &Cluster, server: ServerId, members: &Members) -> Option<(Index, Term)> {
    cluster.change_members(server, members, CHANGE)
}

#[track_caller]
pub fn check(cluster: &Cluster, held: bool, otherwise: &CheckFailure) {
    cluster.ensure(held, || otherwise.clone());
}

/// Checks that all these members soon name each other.
#[track_caller]
pub fn check_members(cluster: &Cluster, members: &Members, otherwise: &CheckFailure) {
    wait_until(Duration::from_secs(3), || is_known(cluster, members));
    check(cluster, is_known(cluster, members), otherwise);
}

/// Whether all these members name each other, apart from those that are disconnected.
fn is_known(cluster: &Cluster, members: &Members) -> bool {
    let mut connected = members.iter().filter(|server| cluster.is_connected(**server));
    connected.all(|server| members_of(cluster, *server).as_ref() == Some(members))
}

/// Changes the members to these, no matter who leads. Then those that are connected agree.
#[track_caller]
pub fn settle(cluster: &Cluster, members: &Members) {
    let began = Instant::now();
    let connected = || cluster.servers().filter(|server| cluster.is_connected(*server));
    while !is_known(cluster, members) {
        let failure = failure!(
            NoAgreementOnMembers,
            "no agreement on the members {members:?} within {CHANGE_LIMIT:?}"
        );
        check(cluster, began.elapsed() < CHANGE_LIMIT, &failure.after_waiting(CHANGE_LIMIT));
        // A leader can change the members once it has committed a command.
        agree(cluster, 1);
        for server in connected() {
            ask(cluster, server, members);
        }
        sleep(Duration::from_millis(20));
    }
    agree(cluster, connected().filter(|server| members.contains(server)).count());
}

/// Makes the leader remove a member while it can reach only `reached` of the others. Returns the
/// leader and the others, beginning with those that it reaches, and the index and term of the
/// change. `leaving` is a position in that list.
#[track_caller]
pub fn remove_apart(
    cluster: &Cluster,
    members: &Members,
    reached: usize,
    leaving: usize,
) -> (Vec<ServerId>, Index, Term) {
    for _ in 0..TRIES {
        settle(cluster, members);
        let leader = cluster.check_one_leader();
        let all: Vec<_> = [leader].into_iter().chain(without(members, leader)).collect();
        let near = &all[..=reached];
        for other in cluster.servers().filter(|server| !near.contains(server)) {
            near.iter().for_each(|server| cluster.cut_link(*server, other));
        }
        // If one of those that it reaches is in a later term, it may overwrite the change.
        if let Some((index, term)) = ask(cluster, leader, &without(members, all[leaving]))
            && near.iter().all(|server| cluster.term_of(*server) <= Some(term))
        {
            return (all, index, term);
        }
        cluster.fix_links();
    }
    cluster
        .fail(failure!(MembersNotChanged, "no leader began to change the members in {TRIES} tries"))
}
