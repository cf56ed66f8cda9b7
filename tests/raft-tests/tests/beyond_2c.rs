//! Beyond 2C: votes and acknowledgements that arrive after their sender has crashed, or when they
//! no longer count; crashes in the middle of an election, at a reply and at each step of figure 8;
//! messages that arrive at the same moment; individual links that fail; requests that arrive twice,
//! or after their receiver has restarted.

#![forbid(unsafe_code)]

use harness::checks::stop_if_failed;
use harness::{Figures, graded, step};
use labrpc::{Faults, LinkFaults};
use labrt::rand::{random_bool, random_range};
use labrt::thread::{self, sleep};
use labrt::time::{Duration, Instant};
use raft::ServerId;
use raft_tests::beyond::{
    agree, agree_after_crashes, agree_all, everything_at_once, figure_8, silent, start_some,
    wait_until,
};
use raft_tests::{Cluster, ELECTION_TIMEOUT, Promise, Service, Value};
use std::cell::Cell;
use std::ops::Range;

/// Two candidates that cannot hear each other ask the same voter. The voter crashes after it has
/// answered the first, and must still know its vote after the restart (5.2, figure 2).
#[test]
fn vote_survives_crash_beyond_2c() {
    graded(|| {
        let cluster = Cluster::reliable(3);
        for _ in 0..6 {
            agree(&cluster, 3);
            let voter = cluster.random_server();
            let before = cluster.term_of(voter);
            // The vote is still on its way when the voter crashes.
            between_two_candidates(&cluster, voter, 20..50);
            cluster.servers().for_each(|server| cluster.restart(server));
            wait_until(ELECTION_TIMEOUT, || cluster.term_of(voter) > before);
            cluster.restart(voter);
            sleep(ELECTION_TIMEOUT);
            cluster.fix_links();
        }
        agree(&cluster, 3);
        cluster.finish()
    });
}

/// Two candidates that cannot hear each other ask the same voter, term after term. Its votes reach
/// them only when they are already standing in a later term, and must not count (5.2).
#[test]
fn late_votes_beyond_2c() {
    graded(|| {
        let cluster = Cluster::reliable(3);
        for _ in 0..4 {
            agree(&cluster, 3);
            let voter = cluster.random_server();
            between_two_candidates(&cluster, voter, 150..900);
            cluster.servers().for_each(|server| cluster.restart(server));
            sleep(4 * ELECTION_TIMEOUT);
            stop_if_failed();
            cluster.fix_links();
        }
        agree(&cluster, 3);
        cluster.finish()
    });
}

/// A follower crashes while its acknowledgement is in flight, and the leader crashes after
/// receiving the acknowledgement. The entry is committed by then, so it must be on both disks (5.2,
/// figure 2).
#[test]
fn acknowledged_survives_crash_beyond_2c() {
    graded(|| {
        let cluster = Cluster::reliable(3);
        for _ in 0..6 {
            agree(&cluster, 3);
            let leader = cluster.check_one_leader();
            let (follower, absent) = (cluster.after(leader, 1), cluster.after(leader, 2));
            cluster.disconnect(absent);
            let late = LinkFaults::late_replies(Duration::from_millis(20));
            cluster.set_link(leader, follower, late);
            cluster.start_command(leader, &Value::random());
            sleep(Duration::from_millis(random_range(2..20)));
            cluster.restart(follower);
            sleep(Duration::from_millis(random_range(20..60)));
            cluster.restart(leader);
            cluster.fix_links();

            // The remaining server must have the entry, because the absent one lacks it.
            let away = if random_bool(0.5) { leader } else { follower };
            cluster.disconnect(away);
            cluster.connect(absent);
            agree(&cluster, 2);
            cluster.connect(away);
        }
        agree(&cluster, 3);
        cluster.finish()
    });
}

/// All these faults at once, with a service that takes no snapshots. Once they are over, the
/// servers must agree.
#[test]
fn everything_at_once_beyond_2c() {
    graded(|| everything_at_once(Service::Plain));
}

/// While commands are being replicated, two candidates that cannot hear each other, or a candidate
/// and a leader, contact the same server at the same moment. The server must check and record its
/// vote in one step. It must not accept an old leader's message after it has voted in a later term
/// (5.2).
#[test]
fn addressed_at_once_beyond_2c() {
    graded(|| {
        let cluster = Cluster::reliable(3);
        for _ in 0..10 {
            agree(&cluster, 3);
            let voter = cluster.random_server();
            let [one, other] = [1, 2].map(|steps| cluster.after(voter, steps));
            cluster.cut_link(one, other);
            if random_bool(0.5) {
                cluster.restart(one);
                cluster.restart(other);
            }
            // The voter begins later, so it is not the first to stand for election.
            sleep(Duration::from_millis(random_range(150..300)));
            cluster.restart(voter);
            pile_up_among_commands(&cluster, voter, random_range(150..350));
            sleep(ELECTION_TIMEOUT / 5);
            cluster.fix_links();
        }
        agree(&cluster, 3);
        cluster.finish()
    });
}

/// A candidate receives its votes and hears of a later term at the same moment. It must not lead a
/// term for which it was not elected (5.2).
#[test]
fn elected_too_late_beyond_2c() {
    graded(|| {
        let cluster = Cluster::reliable(3);
        for _ in 0..8 {
            agree(&cluster, 3);
            let candidate = cluster.random_server();
            let others = [1, 2].map(|steps| cluster.after(candidate, steps));
            let delay_ms = random_range(320..560);
            for other in others {
                let late = LinkFaults::late_replies(Duration::from_millis(delay_ms));
                cluster.set_link(candidate, other, late);
            }
            cluster.restart(candidate);
            // The others begin later, so they are not the first to stand for election.
            sleep(Duration::from_millis(random_range(150..300)));
            others.into_iter().for_each(|other| cluster.restart(other));
            let before = cluster.term_of(candidate);
            wait_until(ELECTION_TIMEOUT, || cluster.term_of(candidate) > before);
            pile_up_among_commands(&cluster, candidate, delay_ms);
            sleep(ELECTION_TIMEOUT / 5);
            cluster.fix_links();
        }
        agree(&cluster, 3);
        cluster.finish()
    });
}

/// Figure 8 step by step, with a crash of all servers after each step (5.4.2; figure 2, persistent
/// state).
#[test]
fn figure_8_with_crashes_beyond_2c() {
    graded(|| {
        figure_8::step_by_step(Cluster::reliable(5), |cluster| {
            cluster.servers().for_each(|server| cluster.restart(server));
        })
    });
}

/// Delays all messages to the server for `milliseconds`, while every server is given occasional
/// commands. When the messages arrive, several clients give commands without a pause, mostly to
/// this server.
fn pile_up_among_commands(cluster: &Cluster, server: ServerId, milliseconds: u64) {
    let duration = Duration::from_millis(milliseconds);
    let began = Instant::now();
    thread::scope(|scope| {
        scope.spawn(|| {
            while began.elapsed() < duration {
                cluster.servers().for_each(|server| start_some(cluster, server, 0..2));
                sleep(Duration::from_millis(random_range(0..60)));
            }
        });
        cluster.pile_up(server, duration);
        for _ in 0..16 {
            scope.spawn(|| {
                for _ in 0..16 {
                    let any = cluster.random_server();
                    start_some(cluster, if random_bool(0.5) { server } else { any }, 1..2);
                }
            });
        }
    });
}

/// Lets the voter communicate with the two other servers, but not these two with each other. Delays
/// the voter's answers by a number of milliseconds from `delay`.
fn between_two_candidates(cluster: &Cluster, voter: ServerId, delay: Range<u64>) {
    let candidates = [1, 2].map(|steps| cluster.after(voter, steps));
    cluster.cut_link(candidates[0], candidates[1]);
    for candidate in candidates {
        let reply_delay = Duration::from_millis(random_range(delay.clone()));
        cluster.set_link(candidate, voter, LinkFaults::late_replies(reply_delay));
    }
}

/// A candidate crashes as soon as it has won. Another server, which has not heard from it, stands
/// in the same term and asks it for its vote. The first must refuse, because it has counted its own
/// vote (5.2; figure 2, votedFor).
#[test]
fn candidate_crashes_beyond_2c() {
    graded(|| candidate_crashes(Cluster::reliable(3)));
}

fn candidate_crashes(cluster: Cluster) -> Figures {
    for _ in 0..6 {
        agree_all(&cluster);
        let leader = cluster.check_one_leader();
        let candidates = [1, 2].map(|steps| cluster.after(leader, steps));
        // The old leader can vote, but cannot ask for votes.
        candidates.into_iter().for_each(|to| cluster.set_link(leader, to, silent()));
        cluster.cut_link(candidates[0], candidates[1]);
        let first = || candidates.into_iter().find(|it| cluster.led_by(*it).is_some());
        wait_until(3 * ELECTION_TIMEOUT, || first().is_some());
        if let Some(first) = first() {
            step!("{first} wins an election, and crashes");
            cluster.disconnect(leader);
            cluster.restart(first);
            let others = candidates.into_iter().filter(|other| *other != first);
            others.for_each(|other| cluster.set_link(other, first, LinkFaults::default()));
            sleep(ELECTION_TIMEOUT);
            stop_if_failed();
        }
        cluster.fix_links();
        cluster.connect(leader);
    }
    agree_all(&cluster);
    cluster.finish()
}

/// A leader and one follower agree on commands, and the leader crashes. Then it forms a majority
/// with the server that was absent, and must still have those commands (5.4.1; figure 2, log).
#[test]
fn leader_crashes_beyond_2c() {
    graded(|| leader_crashes(Cluster::reliable(3)));
}

fn leader_crashes(cluster: Cluster) -> Figures {
    for _ in 0..6 {
        agree_all(&cluster);
        let leader = cluster.check_one_leader();
        let (follower, absent) = (cluster.after(leader, 1), cluster.after(leader, 2));
        cluster.disconnect(absent);
        for _ in 0..random_range(1..5) {
            agree(&cluster, 2);
        }
        step!("{leader} crashes, and is to lead {absent}");
        cluster.disconnect(follower);
        cluster.restart(leader);
        cluster.connect(absent);
        agree(&cluster, 2);
        cluster.connect(follower);
    }
    agree_all(&cluster);
    cluster.finish()
}

/// Servers keep crashing at a reply: the reply is the last message that they send. Whatever it
/// promises must be on the disk (figure 2: updated on stable storage before responding to RPCs).
///
/// In each round, some servers crash at their next reply of one kind, and restart immediately or a
/// little later. In rounds about votes, all servers are restarted first, so that there is an
/// election.
///
/// A correct Raft has saved everything that a reply promises by the time its handler returns.
/// Nobody hears the crashed incarnation any more, so the next one can keep every promise. The test
/// requires nothing else: rounds in which no server crashes pass, and the servers have to agree
/// only at the end, when all faults are over.
#[test]
fn crash_at_a_reply_beyond_2c() {
    graded(|| crash_at_a_reply(Cluster::reliable(3)));
}

fn crash_at_a_reply(cluster: Cluster) -> Figures {
    for round in 0..16 {
        stop_if_failed();
        let promise = if round % 2 == 0 { Promise::Vote } else { Promise::Entries };
        if promise == Promise::Vote {
            cluster.servers().for_each(|server| cluster.restart(server));
        }
        cluster.servers().for_each(|server| cluster.crash_at_reply(server, promise));
        let crashed = || cluster.servers().any(|server| cluster.has_crashed(server));
        // No server crashes if it acknowledges entries only in its reply to a later heartbeat. The
        // log must stay short enough to be applied again after the last restart.
        let commands_left = Cell::new(30);
        wait_until(ELECTION_TIMEOUT, || {
            for server in cluster.servers() {
                if random_range(0..2_usize) == 1
                    && commands_left.get() > 0
                    && cluster.start_command(server, &Value::random()).is_some()
                {
                    commands_left.set(commands_left.get() - 1);
                }
            }
            crashed()
        });
        if random_bool(0.5) {
            sleep(Duration::from_millis(random_range(0..30)));
        }
        for server in cluster.servers().filter(|server| cluster.has_crashed(*server)) {
            cluster.restart(server);
        }
        sleep(Duration::from_millis(random_range(0..400)));
    }
    finish_with_restart(cluster)
}

/// Servers restart at any moment, some at a reply. Requests in flight to them reach their next
/// incarnations, late and twice, and the answers return to the callers.
///
/// A request contains everything that its receiver needs: term, previous entry, last entry (5.1,
/// 5.2, 5.3). To a correct Raft, it does not matter when the request was sent, or to which
/// incarnation.
#[test]
fn requests_outlive_receivers_beyond_2c() {
    graded(|| requests_outlive_receivers(Cluster::unreliable(5)));
}

fn requests_outlive_receivers(cluster: Cluster) -> Figures {
    let request_delay_limit = Duration::from_millis(150);
    cluster.network().set_faults(Faults {
        request_delay_limit,
        duplication: 0.3,
        ..Faults::default()
    });
    cluster.network().set_requests_outlive(true);
    for _ in 0..60 {
        stop_if_failed();
        match random_range(0..8) {
            0 => cluster.servers().for_each(|server| cluster.restart(server)),
            1..4 => cluster.restart(cluster.random_server()),
            4 => cluster.crash_at_reply(cluster.random_server(), Promise::Vote),
            5 => cluster.crash_at_reply(cluster.random_server(), Promise::Entries),
            _ => {}
        }
        cluster.servers().for_each(|server| start_some(&cluster, server, 0..3));
        sleep(Duration::from_millis(random_range(0..300)));
        for server in cluster.servers().filter(|server| cluster.has_crashed(*server)) {
            cluster.restart(server);
        }
    }
    cluster.network().set_reliable(true);
    finish_with_restart(cluster)
}

/// Requires agreement both before and after a restart of all servers. The restart reveals what a
/// server has not saved, but it would also rescue a server that is stuck.
#[track_caller]
fn finish_with_restart(cluster: Cluster) -> Figures {
    agree_after_crashes(&cluster);
    cluster.servers().for_each(|server| cluster.restart(server));
    agree_all(&cluster);
    cluster.finish()
}
