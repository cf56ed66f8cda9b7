//! Beyond 2B: figure 8 without a crash, logs that differ while messages are delayed and reordered,
//! commands in quick succession, candidates whose logs are behind, and the costs of a failover, a
//! conflict and an idle second. No server restarts.

#![forbid(unsafe_code)]

mod costs;
mod refused_entries;

use harness::checks::stop_if_failed;
use harness::{Figures, failure, graded, random_text, step};
use labrpc::{Faults, LinkFaults};
use labrt::rand::random_range;
use labrt::thread::{self, sleep};
use labrt::time::{Duration, Instant};
use raft::ServerId;
use raft_tests::beyond::{agree, agree_all, figure_8, silent, start_some, timers, wait_until};
use raft_tests::{Cluster, ELECTION_TIMEOUT, Value};

/// How long a server may take to stand for election: as long as an agreement may take.
const CANDIDACY_LIMIT: Duration = Duration::from_secs(10);

/// Enough time for two elections and the steps between them.
const STORY: Duration = Duration::from_secs(6);

/// The size of a large command in bytes. A follower that lacks [`MANY`] of them lacks more than one
/// message may carry.
const LARGE: usize = 100_000;
const MANY: usize = 12;

/// Commands in quick succession must reach every service, even if no later command follows to push
/// them along.
#[test]
fn every_command_arrives_beyond_2b() {
    graded(|| {
        let cluster = Cluster::reliable(3);
        for _ in 0..5 {
            let leader = cluster.check_one_leader();
            for _ in 0..20 {
                let last = thread::scope(|scope| {
                    let start = || {
                        sleep(Duration::from_micros(random_range(0..1500)));
                        cluster.start_command(leader, &Value::random())
                    };
                    let clients: Vec<_> = (0..3).map(|_| scope.spawn(start)).collect();
                    let started = clients.into_iter().filter_map(|client| client.join().ok()?);
                    started.max_by_key(|(index, term)| (index.0, *term))
                });
                // If the leader has changed in the meantime, the commands may be lost.
                let arrived = last.and_then(|(index, term)| cluster.wait_for(index, 3, Some(term)));
                if arrived.is_none() {
                    break;
                }
            }
        }
        agree(&cluster, 3);
        cluster.finish()
    });
}

/// A server that refuses its vote must stand for election as soon as if nobody had asked for the
/// vote.
#[test]
fn refused_vote_keeps_timer_beyond_2b() {
    graded(|| timers::refused_candidates(Cluster::reliable(5)));
}

#[test]
fn refused_entries_reset_timer_beyond_2b() {
    graded(|| refused_entries::refused_entries(Cluster::reliable(5)));
}

#[test]
fn killed_leader_beyond_2b() {
    graded(|| raft_tests::beyond::killed::start_after_kill(Cluster::reliable(3)));
}

/// Measures the costs of a failover, a conflict and an idle second. No cost fails the test, but the
/// report notes each cost that is at least three times the reference solution's.
#[test]
fn costs_beyond_2b() {
    graded(|| costs::costs(Cluster::reliable(5)));
}

/// Figure 8 step by step, by cutting links: an entry from an earlier term is on a majority, and is
/// overwritten. It must not be applied before that (5.4.2).
#[test]
fn figure_8_beyond_2b() {
    graded(|| figure_8::step_by_step(Cluster::reliable(5), |_| {}));
}

/// A follower is disconnected while the others agree on a megabyte. A Raft may send all of it in
/// one message. If it limits the size of its messages, it must also send the rest (5.3).
#[test]
fn far_behind_beyond_2b() {
    graded(|| far_behind(Cluster::reliable(3)));
}

fn far_behind(cluster: Cluster) -> Figures {
    for _ in 0..3 {
        agree_all(&cluster);
        let leader = cluster.check_one_leader();
        let follower = cluster.after(leader, random_range(1..3));
        cluster.disconnect(follower);
        for _ in 0..MANY {
            let text = random_text(20).repeat(LARGE / 20);
            cluster.start_command(leader, &Value::Text(text));
        }
        agree(&cluster, 2);
        cluster.connect(follower);
        agree_all(&cluster);
    }
    cluster.finish()
}

/// Only one of seven servers can be elected, the one with the longest log. It must stand for
/// election, although the others keep asking it for its vote (5.2, 5.4.1).
#[test]
fn refused_requests_beyond_2b() {
    graded(|| refused_requests(Cluster::reliable(7)));
}

fn refused_requests(cluster: Cluster) -> Figures {
    for _ in 0..2 {
        agree_all(&cluster);
        let leader = cluster.check_one_leader();
        step!(OneWayCuts, "requests pass to {leader} only");
        for (from, to) in pairs(&cluster).filter(|(_, to)| *to != leader) {
            cluster.set_link(from, to, silent());
        }
        let longest = cluster.start_command(leader, &Value::random()).is_some();
        sleep(ELECTION_TIMEOUT);
        step!("the requests of {leader} pass, too");
        let (counts, led) = (cluster.count_protocol(), cluster.led_by(leader));
        for (from, to) in pairs(&cluster).filter(|(from, _)| *from == leader) {
            cluster.set_link(from, to, LinkFaults::default());
        }
        if longest && led.is_none() {
            stands_for_election(&cluster, leader, || counts.elections_of(leader));
        }
        agree_all(&cluster);
        cluster.fix_links();
    }
    agree_all(&cluster);
    cluster.finish()
}

/// Checks that the server, which refuses its vote to all others, stands for election itself. If its
/// messages carry no facts, the test can see that only when it is elected.
fn stands_for_election(cluster: &Cluster, server: ServerId, elections: impl Fn() -> usize) {
    let stood = || elections() > 0 || cluster.led_by(server).is_some();
    wait_until(CANDIDACY_LIMIT, stood);
    cluster.ensure(stood(), || {
        failure!(
            TimerResetByRefusal,
            "{server} has the longest log, so only it can be elected, and its requests get \
             through; yet it did not stand for election for {} s, while it refused its vote to \
             all others",
            CANDIDACY_LIMIT.as_secs()
        )
        .with_source("5.2; figure 2, rules for followers")
    });
}

/// A disconnected leader accepts commands. When it comes back, its successor's messages arrive out
/// of order, and some of them twice: a commit index arrives before the entries that it refers to,
/// and entries arrive again after later ones. The server must not apply its own entries (5.3).
#[test]
fn overtaken_entries_beyond_2b() {
    graded(|| overtaken_entries(Cluster::reliable(3)));
}

fn overtaken_entries(cluster: Cluster) -> Figures {
    let jumble = Duration::from_millis(350);
    let faults = Faults {
        request_delay_limit: jumble,
        request_loss: 0.0,
        reply_loss: 0.0,
        duplication: 0.5,
        ..Faults::default()
    };
    cluster.network().set_faults(faults);
    for _ in 0..8 {
        agree_all(&cluster);
        let old = cluster.check_one_leader();
        cluster.disconnect(old);
        start_some(&cluster, old, 1..8);
        for _ in 0..random_range(1..5) {
            agree(&cluster, cluster.size() - 1);
        }
        step!("{old} comes back, messages overtake each other");
        cluster.network().set_reliable(false);
        cluster.connect(old);
        for _ in 0..8 {
            cluster.servers().for_each(|server| start_some(&cluster, server, 0..3));
            sleep(jumble / 2);
        }
        stop_if_failed();
        cluster.network().set_reliable(true);
    }
    agree_all(&cluster);
    cluster.finish()
}

/// A leader is disconnected before the commands that it accepted reach any other server. Then the
/// next leader's entries reach only this server, so they are not committed. After that, it gets the
/// entries of a third leader. The commands that reached no other server must never be applied
/// (5.3).
#[test]
fn cut_off_leader_beyond_2b() {
    graded(|| cut_off_leader(Cluster::reliable(5)));
}

fn cut_off_leader(cluster: Cluster) -> Figures {
    for _ in 0..6 {
        agree_all(&cluster);
        let old = cluster.check_one_leader();
        let Some(term) = cluster.led_by(old) else { continue };
        step!("{old} is disconnected with commands that reach no one");
        let others = || cluster.others(old);
        others().for_each(|other| cluster.cut_link(old, other));
        start_some(&cluster, old, 5..15);
        let next = || others().find(|other| cluster.led_by(*other).is_some_and(|led| led > term));
        wait_until(3 * ELECTION_TIMEOUT, || next().is_some());
        let Some(next) = next() else {
            cluster.fix_links();
            continue;
        };
        step!("{next}, the next leader, can reach {old} only");
        others().filter(|other| *other != next).for_each(|other| cluster.cut_link(next, other));
        start_some(&cluster, next, 1..8);
        cluster.set_link(next, old, LinkFaults::default());
        cluster.set_link(old, next, LinkFaults::default());
        sleep(ELECTION_TIMEOUT / 2);
        stop_if_failed();
        if random_range(0..2) == 0 {
            step!("the others elect a third");
            others().for_each(|other| cluster.cut_link(old, other));
            wait_until(2 * ELECTION_TIMEOUT, || {
                others().any(|other| other != next && cluster.led_by(other).is_some())
            });
            others().for_each(|other| start_some(&cluster, other, 0..4));
            sleep(ELECTION_TIMEOUT / 10);
        }
        cluster.fix_links();
    }
    agree_all(&cluster);
    cluster.finish()
}

/// A follower acknowledges many entries to a leader, and another leader replaces them. When the
/// first leader leads again, in a later term, the acknowledgements must not count: neither those
/// that arrive only now (in every other round), nor those that it already had (5.3).
#[test]
fn earlier_acknowledgements_beyond_2b() {
    graded(|| earlier_acknowledgements(Cluster::reliable(5)));
}

fn earlier_acknowledgements(cluster: Cluster) -> Figures {
    for round in 0..6 {
        agree_all(&cluster);
        let leader = cluster.check_one_leader();
        let [follower, others @ ..] = [1, 2, 3, 4].map(|steps| cluster.after(leader, steps));
        let late = round % 2 == 0;
        let reply_delay = if late { STORY } else { Duration::ZERO };
        step!(
            "{leader}, {follower} are disconnected, replies {reply_delay:?} \
                                  late"
        );
        cut_off(&cluster, leader, &others);
        cut_off(&cluster, follower, &others);
        cluster.set_link(leader, follower, LinkFaults::late_replies(reply_delay));
        let began = Instant::now();
        start_some(&cluster, leader, 10..20);
        wait_until(2 * ELECTION_TIMEOUT, || others.iter().any(|it| cluster.led_by(*it).is_some()));
        let commands = if late { 1..2 } else { 20..30 };
        others.into_iter().for_each(|other| start_some(&cluster, other, commands.clone()));
        sleep(ELECTION_TIMEOUT / 10);
        cluster.fix_links();
        if !late {
            // The follower still has the entries that it acknowledged.
            cut_off(&cluster, follower, &others);
            cut_off(&cluster, follower, &[leader]);
        }
        sleep(ELECTION_TIMEOUT / 2);

        step!("only {leader} can be elected");
        for (from, to) in pairs(&cluster) {
            let faults = if from == leader { LinkFaults::default() } else { silent() };
            cluster.set_link(from, to, faults);
        }
        sleep((STORY - ELECTION_TIMEOUT / 20).saturating_sub(began.elapsed()));
        if late {
            step!("what {leader} takes now reaches {} only", others[0]);
            for other in [follower, others[1], others[2]] {
                cluster.set_link(leader, other, silent());
            }
            start_some(&cluster, leader, 30..40);
            sleep(ELECTION_TIMEOUT / 2);
        }
        stop_if_failed();
        cluster.fix_links();
    }
    agree_all(&cluster);
    cluster.finish()
}

/// Cuts the links between the server and these others.
fn cut_off(cluster: &Cluster, server: ServerId, others: &[ServerId]) {
    others.iter().for_each(|other| cluster.cut_link(server, *other));
}

/// All pairs of two different servers, in both orders.
fn pairs(cluster: &Cluster) -> impl Iterator<Item = (ServerId, ServerId)> {
    let servers = || cluster.servers();
    let pairs: Vec<_> = servers().flat_map(|from| servers().map(move |to| (from, to))).collect();
    pairs.into_iter().filter(|(from, to)| from != to)
}
