//! Beyond 2A: votes and requests that arrive several terms late, links that are slow or fail in one
//! direction, and bugs that make elections slow but not wrong. No test here gives a command, so all
//! of them can run as soon as 2A is done. No server crashes.

#![forbid(unsafe_code)]

use harness::checks::stop_if_failed;
use harness::{CheckFailure, Figures, failure, graded, step};
use labrpc::{Cut, Faults, LinkFaults};
use labrt::rand::random_range;
use labrt::sim::set_late_relocks;
use labrt::thread::sleep;
use labrt::time::Duration;
use raft::{ServerId, Term};
use raft_tests::beyond::{silent, timers, wait_until};
use raft_tests::{Cluster, ELECTION_TIMEOUT, ProtocolCounts};
use std::ops::Range;

/// The time within which a leader has sent a message and a server has handled the reply.
const REPLY_LIMIT: Duration = Duration::from_secs(3);

/// How long a server is disconnected so that its term gets far ahead. The others cannot reach that
/// term within REPLY_LIMIT, even if they hold one election after another.
const AHEAD: Duration = Duration::from_secs(6);

/// How long the cluster runs without faults.
const QUIET: Duration = Duration::from_secs(10);

/// How long a thread is delayed when it takes a lock again. That is longer than an election
/// timeout.
const RELOCK: Range<Duration> = Duration::from_millis(400)..Duration::from_millis(1600);

/// The time within which a vote reaches its candidate.
const VOTE_ARRIVES: Duration = Duration::from_millis(6);

/// From this number on, a leader's candidacies within QUIET are more than a harmless race.
const MANY_CANDIDACIES: usize = 3;

/// After a server has granted its vote, it must wait as long as after a heartbeat before it stands
/// for election itself (5.2).
#[test]
fn granted_vote_resets_timer_beyond_2a() {
    graded(|| timers::granted_vote(Cluster::reliable(5)));
}

/// Heartbeats from an earlier term must not keep a server from standing for election.
#[test]
fn old_leader_keeps_timer_beyond_2a() {
    graded(|| timers::old_leader(Cluster::reliable(5)));
}

/// A candidate that hears no other server stands for election term after term. Two votes, enough
/// for a majority with its own, reach it only when it is already standing in a later term. They
/// must not count (5.2).
#[test]
fn late_votes_beyond_2a() {
    graded(|| late_votes(Cluster::reliable(5)));
}

fn late_votes(cluster: Cluster) -> Figures {
    for _ in 0..4 {
        let leader = cluster.check_one_leader();
        let [candidate, one, other, silent_one] = [1, 2, 3, 4].map(|it| cluster.after(leader, it));
        step!(LateMessages, "votes for {candidate} are late");
        deafen(&cluster, candidate);
        let reply_delay = Duration::from_millis(random_range(700..2500));
        for voter in [one, other] {
            cluster.set_link(candidate, voter, LinkFaults::late_replies(reply_delay));
        }
        for unreachable in [leader, silent_one] {
            cluster.set_link(candidate, unreachable, silent());
        }
        sleep(reply_delay + 2 * ELECTION_TIMEOUT);
        stop_if_failed();
        cluster.fix_links();
    }
    cluster.check_one_leader();
    cluster.finish()
}

/// A candidate's requests reach the voter seconds late, after the candidate has been elected in a
/// later term. All of them are stale, and the voter must refuse them, although it has voted for no
/// other candidate (5.1).
#[test]
fn late_requests_beyond_2a() {
    graded(|| late_requests(Cluster::reliable(3)));
}

fn late_requests(cluster: Cluster) -> Figures {
    for _ in 0..4 {
        let leader = cluster.check_one_leader();
        let [candidate, voter] = [1, 2].map(|steps| cluster.after(leader, steps));
        step!("the requests of {candidate} reach {voter} late");
        let request_delay = Duration::from_millis(random_range(3000..4000));
        deafen(&cluster, candidate);
        cluster.set_link(candidate, leader, silent());
        cluster.set_link(candidate, voter, LinkFaults::late_requests(request_delay));
        wait_for_term(&cluster, candidate, 2, 3 * ELECTION_TIMEOUT);

        step!("only {candidate} can be elected");
        for other in [leader, voter] {
            cluster.servers().for_each(|server| cluster.set_link(other, server, silent()));
            cluster.set_link(candidate, other, LinkFaults::default());
        }
        sleep(request_delay + ELECTION_TIMEOUT / 5);
        stop_if_failed();
        cluster.fix_links();
    }
    cluster.check_one_leader();
    cluster.finish()
}

/// No requests from other servers reach a leader and a candidate. Both must learn of a later term
/// from the replies to their own requests (5.1). Only a term that a reply really carried counts,
/// because a refusal may legally name an earlier term.
#[test]
fn later_term_in_replies_beyond_2a() {
    graded(|| later_term_in_replies(Cluster::reliable(3)));
}

fn later_term_in_replies(cluster: Cluster) -> Figures {
    // This makes calls to a disconnected server fail soon.
    cluster.network().set_long_delays(false);
    let replies = cluster.count_protocol();
    for _ in 0..3 {
        leader_learns(&cluster, &replies);
        candidate_learns(&cluster, &replies);
    }
    cluster.check_one_leader();
    cluster.finish()
}

/// A leader is disconnected until a new one has been elected. Then its requests get through again,
/// and so do the replies.
fn leader_learns(cluster: &Cluster, replies: &ProtocolCounts) {
    let old = cluster.check_one_leader();
    let Some(term) = cluster.led_by(old) else { return };
    step!("{old} is disconnected");
    let others = || cluster.others(old);
    others().for_each(|other| cluster.cut_link(old, other));
    let later = || others().find_map(|other| cluster.led_by(other)).filter(|led| *led > term);
    wait_until(3 * ELECTION_TIMEOUT, || later().is_some());
    if let Some(later) = later() {
        step!("{old}, leader of term {term}, can reach the others again");
        others().for_each(|other| cluster.set_link(old, other, LinkFaults::default()));
        wait_until(REPLY_LIMIT, || replies.told_by_replies(old) > term);
        if replies.told_by_replies(old) > term {
            wait_until(REPLY_LIMIT, || cluster.led_by(old) != Some(term));
            cluster.ensure(cluster.led_by(old) != Some(term), || {
                not_adopted(&format!("{old} still led term {term}"), later)
            });
        }
    }
    cluster.fix_links();
}

/// A server is disconnected and keeps standing for election. Then a follower can no longer hear the
/// leader, and asks that server for its vote.
fn candidate_learns(cluster: &Cluster, replies: &ProtocolCounts) {
    let leader = cluster.check_one_leader();
    let [candidate, ahead] = [1, 2].map(|steps| cluster.after(leader, steps));
    step!("{ahead} is disconnected, its term rises");
    cluster.cut_link(ahead, leader);
    cluster.cut_link(ahead, candidate);
    sleep(AHEAD);
    let terms = (cluster.term_of(candidate), cluster.term_of(ahead));
    let (Some(term), Some(later)) = terms else { return };
    step!("{candidate} can reach {ahead}, which is in term {later}");
    cluster.cut_link(candidate, leader);
    cluster.set_link(candidate, ahead, LinkFaults::default());
    wait_for_term(cluster, candidate, 1, 3 * ELECTION_TIMEOUT);
    // A server that asks beforehand whether it would be elected (PreVote) may not be in a later
    // term.
    let is_ahead = cluster.term_of(candidate) > Some(term) && later > Term(term.0 + 8);
    wait_until(REPLY_LIMIT, || !is_ahead || replies.told_by_replies(candidate) >= later);
    if is_ahead && replies.told_by_replies(candidate) >= later {
        wait_until(REPLY_LIMIT, || cluster.term_of(candidate) >= Some(later));
        let now = cluster.term_of(candidate);
        cluster.ensure(now >= Some(later), || {
            let now = now.map_or(0, |term| term.0);
            not_adopted(&format!("{candidate}, a candidate, was still in term {now}"), later)
        });
    }
    cluster.fix_links();
}

fn not_adopted(what: &str, later: Term) -> CheckFailure {
    failure!(
        LaterTermAdopted,
        "{what} {} s after a reply with a later term, while others were in term {later}",
        REPLY_LIMIT.as_secs()
    )
    .with_source("5.1; figure 2, rules for all servers")
}

/// Threads are delayed when they take a lock again that they have just released. A candidate has
/// just received the vote that it needed, and then no server hears it any more. If it counts the
/// vote in one step and becomes leader in another, its own next election may start in between. Then
/// it leads a term in which it has no votes.
///
/// No delay breaks a correct Raft, no matter how long it is (5.6: safety must not depend on
/// timing). The test requires nothing else until the delays are over.
#[test]
fn late_leader_beyond_2a() {
    graded(|| late_leader(Cluster::reliable(3)));
}

fn late_leader(cluster: Cluster) -> Figures {
    let timers = cluster.watch_election_timers();
    for _ in 0..6 {
        let leader = cluster.check_one_leader();
        set_late_relocks(Some(RELOCK));
        cluster.disconnect(leader);
        let voter = || cluster.others(leader).find(|server| timers.has_voted(*server));
        wait_until(3 * ELECTION_TIMEOUT, || voter().is_some());
        if let Some(voter) = voter() {
            sleep(VOTE_ARRIVES);
            step!("{voter} has voted, and is disconnected");
            cluster.disconnect(voter);
            sleep(RELOCK.end);
        }
        stop_if_failed();
        set_late_relocks(None);
        sleep(RELOCK.end);
        cluster.servers().for_each(|server| cluster.connect(server));
    }
    cluster.check_one_leader();
    cluster.finish()
}

/// Nothing fails, so a leader must stay the leader: only a follower becomes a candidate (figure 4),
/// and not while it hears from its leader (5.2).
///
/// A candidacy counts if the leader has heard of no later term, and the replies of a majority are
/// at most 200 ms old. No rule allows such a candidacy. A leader that steps down for lack of
/// replies has no recent replies, and neither has a leader that stepped down a while ago. If a
/// leader is elected just as its timer elapses, a harmless race may make it stand once more, so a
/// few candidacies are ignored.
#[test]
fn leader_stays_beyond_2a() {
    graded(|| leader_stays(Cluster::reliable(3)));
}

fn leader_stays(cluster: Cluster) -> Figures {
    cluster.check_one_leader();
    let (counts, timers) = (cluster.count_protocol(), cluster.watch_election_timers());
    sleep(QUIET);
    timers::check_needless_elections(&cluster, &timers);
    let candidacies = counts.elections_of_answered_leaders();
    cluster.ensure(candidacies < MANY_CANDIDACIES, || {
        failure!(
            LeaderStays,
            "in {} s, a leader stood for election {candidacies} times, although no server was in \
             a later term",
            QUIET.as_secs()
        )
        .with_source("figure 4")
    });
    cluster.check_one_leader();
    cluster.finish()
}

/// Servers and links keep failing and recovering: in both directions, only for requests or only for
/// replies, and with long delays. Once the faults are over, there must be one leader.
#[test]
fn flapping_links_beyond_2a() {
    graded(|| flapping_links(Cluster::unreliable(7)));
}

fn flapping_links(cluster: Cluster) -> Figures {
    let default = Faults::default();
    cluster.network().set_faults(Faults { duplication: 0.2, reordering: 0.3, ..default });
    for _ in 0..80 {
        stop_if_failed();
        let [one, other] = [(); 2].map(|()| cluster.random_server());
        let delay = Duration::from_millis(random_range(0..1500));
        match random_range(0..8) {
            0 => cluster.disconnect(one),
            1 => cluster.servers().for_each(|server| cluster.connect(server)),
            2 => cluster.set_link(one, other, silent()),
            3 => cluster.set_link(one, other, LinkFaults::cut(Cut::Replies)),
            4 => late(&cluster, one, other, LinkFaults::late_requests(delay)),
            5 => late(&cluster, one, other, LinkFaults::late_replies(delay)),
            6 => deafen(&cluster, one),
            _ => cluster.fix_links(),
        }
        sleep(Duration::from_millis(random_range(0..250)));
    }
    cluster.fix_links();
    cluster.servers().for_each(|server| cluster.connect(server));
    cluster.network().set_reliable(true);
    cluster.check_one_leader();
    cluster.finish()
}

fn late(cluster: &Cluster, one: ServerId, other: ServerId, faults: LinkFaults) {
    cluster.set_link(one, other, faults.clone());
    cluster.set_link(other, one, faults);
}

/// Blocks all requests from other servers to this one.
fn deafen(cluster: &Cluster, server: ServerId) {
    let others = cluster.others(server);
    others.for_each(|other| cluster.set_link(other, server, silent()));
}

/// Waits until the server's term has risen by `by`, for at most `limit`.
fn wait_for_term(cluster: &Cluster, server: ServerId, by: u64, limit: Duration) {
    let Some(Term(term)) = cluster.term_of(server) else { return };
    wait_until(limit, || cluster.term_of(server) >= Some(Term(term + by)));
}
