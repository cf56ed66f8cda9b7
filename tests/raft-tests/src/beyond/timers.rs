//! Checks which messages reset the election timer (5.2; figure 2, rules for followers), in
//! simulated time and relative to the solution's own timeouts.
//!
//! Authors may choose how long a follower waits before it stands for election. But it must wait as
//! long after granting a vote as after a heartbeat, and messages that it refuses must not make it
//! wait longer. So each test here first measures about 24 gaps from the last heartbeat to the
//! candidacy. Then it measures about twelve such gaps in a special situation, and compares them.
//!
//! # Why no correct solution fails
//!
//! If a solution treats both situations alike, its gaps come from one distribution, and each order
//! of their lengths is equally likely, whatever the distribution is. A test fails if at least half
//! of ten or more gaps lie outside the range of all 24 usual ones (below the shortest, or above the
//! longest). Then the five most extreme of 34 gaps are all among those ten. The probability of that
//! is at most C(10, 5) / C(34, 5), or 9 in 10,000. The gaps must also lie outside that range by a
//! margin, which bounded timeouts rarely reach. With timeouts drawn uniformly from 300 to 600 ms,
//! the probability that five of ten are below three quarters of the shortest of 24 is 3 in a
//! billion. The probability that five are a tenth above the longest is 5 in a million (integrated
//! over the shortest, or the longest, of 24).
//!
//! The usual gaps also reveal a server that draws its timeout only once. That alone is not a bug:
//! servers that wait for different times by design never collide. It is a bug if two servers keep
//! waiting for the same time, because then each election between them ends in a split vote. So a
//! test fails if the gaps of two servers, `MIN_GAPS_PER_SERVER` or more of each, overlap and all
//! lie within `SPLIT_VOTE_WINDOW`. If a solution draws each timeout from at least ten lengths, that
//! happens less than about once in a billion runs: 11 gaps would have to equal the first.
//!
//! Some tickers sleep for a random time, and then check whether they have heard anything in the
//! meantime. Such a ticker waits for the rest of one sleep and the whole of the next. That is never
//! less than its shortest sleep, after a vote as well as after a heartbeat.

use super::{silent, wait_until};
use crate::{Cluster, ElectionTimers, Gap, Retry, Since, Value};
use harness::{CauseId, CheckFailure, Figures, failure, note_nothing_measured, step};
use labrpc::{Cut, LinkFaults};
use labrt::rand::random_range;
use labrt::thread::sleep;
use labrt::time::Duration;
use labrt::world;
use raft::ServerId;
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::fmt;

/// The maximum number of rounds that measure gaps, both usual gaps and those of a situation. Each
/// round yields one to four gaps.
const USUAL_GAP_ROUNDS: usize = 6;
const MAX_SITUATION_ROUNDS: usize = 8;

/// If there are fewer gaps than this, usual ones or those of a situation, the test draws no
/// conclusion.
const MIN_USUAL_GAPS: usize = 20;
const MIN_SITUATION_GAPS: usize = 10;

/// How many gaps of one server are enough to show whether it always waits for the same time.
const MIN_GAPS_PER_SERVER: usize = 6;

/// If the timers of two servers elapse this close together, the servers split the vote, because a
/// request takes longer than this on an unreliable network.
const SPLIT_VOTE_WINDOW: Duration = Duration::from_millis(10);

/// The latest time at which a round that measures usual gaps may begin, from the start of the test.
const LAST_USUAL_ROUND: Duration = Duration::from_secs(50);

/// The latest time at which a round that measures a situation may begin, from the start of the
/// test. The test has 120 s.
pub const LAST_ROUND: Duration = Duration::from_secs(85);

/// How long it may take to bring a situation about. That is enough for several elections.
const SITUATION_TIMEOUT: Duration = Duration::from_secs(5);

/// Replies take this long while votes are cast, so that the voters are disconnected before anyone
/// is elected.
const VOTE_DELAY: Duration = Duration::from_millis(30);

/// The time in which all messages in flight arrive.
const DELIVERY_TIME: Duration = Duration::from_millis(6);

/// Measured lengths, shortest first.
pub struct Lengths(Vec<Duration>);

/// Checks that a granted vote resets the timer.
pub fn granted_vote(cluster: Cluster) -> Figures {
    let what = (CauseId::TimerNotResetByVote, "after a server had granted a vote");
    compare_gaps(cluster, "granted votes", gaps_after_vote, Ordering::Less, what)
}

/// Checks that a refused request for a vote does not reset the timer.
pub fn refused_candidates(cluster: Cluster) -> Figures {
    let what = (CauseId::TimerResetByRefusal, "when a server kept refusing votes");
    compare_gaps(cluster, "refused votes", gaps_while_refusing, Ordering::Greater, what)
}

/// Checks that messages from a leader of an earlier term do not reset the timer.
pub fn old_leader(cluster: Cluster) -> Figures {
    let what =
        (CauseId::TimerResetByOldLeader, "when a server heard only a leader of an earlier term");
    let situation = "heartbeats of an earlier term";
    compare_gaps(cluster, situation, gaps_with_stale_heartbeats, Ordering::Greater, what)
}

/// Measures the usual gaps, then the gaps in a situation. Fails the test if at least half of these
/// are clearly shorter than all usual ones, or longer, as `failing_order` says: `what` is the bug
/// that this shows. If a situation does not come about, the test tries again.
fn compare_gaps(
    cluster: Cluster,
    situation: &str,
    round: fn(&Cluster, &ElectionTimers, &Lengths) -> Vec<Gap>,
    failing_order: Ordering,
    what: (CauseId, &str),
) -> Figures {
    // This makes calls to a disconnected server fail soon, so that the cluster recovers
    // immediately.
    cluster.network().set_long_delays(false);
    if !world::simulated() {
        cluster.check_one_leader();
        note_nothing_measured("election timers are measured under simulation only (MODE=sim)");
        return cluster.finish();
    }
    let timers = cluster.watch_election_timers();
    let mut gaps = gaps_after_heartbeats(&cluster, &timers, USUAL_GAP_ROUNDS);
    if elapse_together(&gaps, MIN_GAPS_PER_SERVER / 2).is_some() {
        gaps.extend(gaps_after_heartbeats(&cluster, &timers, USUAL_GAP_ROUNDS));
        check_not_together(&cluster, &gaps);
    }
    let usual = Lengths::of(&gaps);
    step!("after a heartbeat the next candidacy comes after {usual}");
    let mut gaps = Vec::new();
    for _ in 0..MAX_SITUATION_ROUNDS {
        if usual.0.len() < MIN_USUAL_GAPS
            || gaps.len() >= MIN_SITUATION_GAPS
            || world::elapsed() > LAST_ROUND
        {
            break;
        }
        await_common_leader(&cluster, &timers);
        gaps.extend(round(&cluster, &timers, &usual));
        cluster.fix_links();
        cluster.servers().for_each(|server| cluster.connect(server));
    }
    // A server that ignores its leader stands for election at any time after a heartbeat. Then no
    // gap proves anything.
    check_needless_elections(&cluster, &timers);
    let unusual = Lengths::of(&gaps);
    step!("{situation}: the next candidacy comes after {unusual}");
    if unusual.0.len() < MIN_SITUATION_GAPS {
        note_nothing_measured(format!(
            "{situation}: could not measure their effect on the election timer"
        ));
    } else {
        check_gap_lengths(&cluster, &gaps, &usual, failing_order, what);
    }
    cluster.check_one_leader();
    cluster.finish()
}

fn check_gap_lengths(
    cluster: &Cluster,
    gaps: &[Gap],
    usual: &Lengths,
    failing_order: Ordering,
    what: (CauseId, &str),
) {
    let (than, limit) = match failing_order {
        Ordering::Less => ("less than", usual.shortest() * 3 / 4),
        _ => ("more than", usual.longest() * 11 / 10),
    };
    let unusual = Lengths::of(gaps);
    let failing = Vec::from_iter(gaps.iter().filter(|gap| gap.length.cmp(&limit) == failing_order));
    let cases = failing.len();
    let (all, limit) = (unusual.0.len(), limit.as_secs_f64());
    cluster.ensure(2 * cases < all, || {
        let (id, when) = what;
        let text = format!(
            "{when}, it stood for election after {unusual}; otherwise it did so after {usual}\n  \
             cases      {cases} of {all} took {than} {limit:.3} s; \
             {} ordinary waits were measured for comparison",
            usual.0.len()
        );
        let example = failing.last().expect("half of the gaps fail");
        CheckFailure::new(id, text)
            .with_source("5.2; figure 2, rules for followers")
            .with_evidence(example.events.clone())
    });
}

/// Measures the time from the last heartbeat to each follower's candidacy. Each round disconnects
/// all servers at some moment between two heartbeats. There are `rounds` rounds, or fewer if time
/// runs out.
pub fn usual_gaps(cluster: &Cluster, timers: &ElectionTimers, rounds: usize) -> Lengths {
    Lengths::of(&gaps_after_heartbeats(cluster, timers, rounds))
}

fn gaps_after_heartbeats(cluster: &Cluster, timers: &ElectionTimers, rounds: usize) -> Vec<Gap> {
    let mut usual = Vec::new();
    for _ in 0..rounds {
        if world::elapsed() > LAST_USUAL_ROUND {
            break;
        }
        await_common_leader(cluster, timers);
        sleep(Duration::from_millis(random_range(0..150)));
        timers.forget_ended();
        cluster.servers().for_each(|server| cluster.disconnect(server));
        wait_until(SITUATION_TIMEOUT, || timers.gaps().iter().all(|gap| gap.ended));
        let gaps = timers.gaps().into_iter();
        usual.extend(gaps.filter(|gap| gap.ended && gap.since == Since::Heartbeat));
        cluster.servers().for_each(|server| cluster.connect(server));
    }
    usual
}

/// Returns two servers whose gaps overlap and all lie within [`SPLIT_VOTE_WINDOW`], with at least
/// `enough` gaps of each, and the lengths of those gaps.
fn elapse_together(gaps: &[Gap], enough: usize) -> Option<([ServerId; 2], Lengths)> {
    let of = |server: ServerId| gaps.iter().filter(move |gap| gap.server == server);
    let servers: BTreeSet<ServerId> = gaps.iter().map(|gap| gap.server).collect();
    let servers: Vec<_> = servers.into_iter().filter(|it| of(*it).count() >= enough).collect();
    let pairs = servers
        .iter()
        .enumerate()
        .flat_map(|(at, one)| servers[at + 1..].iter().map(move |other| [*one, *other]));
    let overlap = |[one, other]: [ServerId; 2]| {
        let (one, other) = (Lengths::of(of(one)), Lengths::of(of(other)));
        one.shortest() <= other.longest() && other.shortest() <= one.longest()
    };
    let pairs = pairs.filter(|pair| overlap(*pair));
    let mut pairs = pairs.map(|pair| (pair, Lengths::of(pair.into_iter().flat_map(of))));
    pairs.find(|(_, lengths)| lengths.longest() - lengths.shortest() <= SPLIT_VOTE_WINDOW)
}

fn check_not_together(cluster: &Cluster, gaps: &[Gap]) {
    let together = elapse_together(gaps, MIN_GAPS_PER_SERVER);
    cluster.ensure(together.is_none(), || {
        let ([one, other], lengths) = together.expect("two timers should elapse together");
        failure!(
            TimersElapseTogether,
            "{one} and {other} stood for election {} times, each time {lengths} after the last \
             heartbeat; does each election timer draw a new timeout?",
            lengths.0.len()
        )
        .with_source("5.2")
    });
}

/// Fails the test if followers stood for election although they heard from their leader.
#[track_caller]
pub fn check_needless_elections(cluster: &Cluster, timers: &ElectionTimers) {
    if let Some(needless) = timers.needless_elections() {
        cluster.fail(failure!(NeedlessElections, "{needless}"));
    }
}

/// Waits until all servers follow one leader, or until it is clear that something else is wrong.
fn await_common_leader(cluster: &Cluster, timers: &ElectionTimers) {
    cluster.check_one_leader();
    wait_until(SITUATION_TIMEOUT, || {
        let terms = || cluster.servers().filter_map(|server| timers.follows_in(server));
        let latest = terms().max();
        terms().filter(|term| Some(*term) == latest).count() + 1 >= cluster.size()
    });
}

/// Disconnects the leader. As soon as a server has voted for the first candidate, disconnects all
/// other servers, before the candidate hears of the vote. Returns the voters' gaps.
fn gaps_after_vote(cluster: &Cluster, timers: &ElectionTimers, usual: &Lengths) -> Vec<Gap> {
    let leader = cluster.check_one_leader();
    let others = || cluster.others(leader);
    for (from, to) in others().flat_map(|from| others().map(move |to| (from, to))) {
        cluster.set_link(from, to, LinkFaults::late_replies(VOTE_DELAY));
    }
    sleep(Duration::from_millis(random_range(0..150)));
    cluster.disconnect(leader);
    wait_until(SITUATION_TIMEOUT, || others().any(|server| timers.has_voted(server)));
    sleep(DELIVERY_TIME);
    timers.forget_ended();
    others().for_each(|server| cluster.disconnect(server));
    sleep(DELIVERY_TIME);
    let voters: Vec<ServerId> = others().filter(|server| timers.has_voted(*server)).collect();
    wait_for_candidates(timers, &voters, usual);
    let gaps = gaps_of(timers, &voters).filter(|gap| gap.since == Since::Vote);
    gaps.collect()
}

/// Returns the gaps of servers that refuse their votes. Two servers lack an entry that the other
/// three have agreed on. The leader of the three is disconnected, and the two keep asking its
/// followers for their votes. No other messages get through.
fn gaps_while_refusing(cluster: &Cluster, timers: &ElectionTimers, usual: &Lengths) -> Vec<Gap> {
    let leader = cluster.check_one_leader();
    let [one, other, behind, far_behind] = [1, 2, 3, 4].map(|steps| cluster.after(leader, steps));
    let (voters, candidates) = ([one, other], [behind, far_behind]);
    candidates.into_iter().for_each(|candidate| cluster.disconnect(candidate));
    cluster.agree_on(Value::random(), 3, Retry::Yes);
    // By then, the two are standing for election.
    sleep(usual.longest() + Duration::from_millis(random_range(0..150)));
    timers.forget_ended();
    cluster.cut_link(one, other);
    cluster.cut_link(behind, far_behind);
    for (voter, candidate) in voters.into_iter().flat_map(|voter| candidates.map(|c| (voter, c))) {
        cluster.set_link(voter, candidate, silent());
    }
    cluster.disconnect(leader);
    candidates.into_iter().for_each(|candidate| cluster.connect(candidate));
    wait_for_candidates(timers, &voters, usual);
    let gaps = gaps_of(timers, &voters).filter(|gap| gap.since == Since::Heartbeat);
    gaps.filter(|gap| gap.refused_votes > 0).collect()
}

/// Returns the gaps of servers that hear only an old leader. The leader is disconnected, and the
/// others elect a new leader and follow it. Then its followers hear only the old leader, which does
/// not know of the later term because it gets no replies. (If the old leader steps down and stands
/// for election itself, a follower that votes for it is not counted.)
fn gaps_with_stale_heartbeats(
    cluster: &Cluster,
    timers: &ElectionTimers,
    usual: &Lengths,
) -> Vec<Gap> {
    let old_leader = cluster.check_one_leader();
    let others: [ServerId; 4] = [1, 2, 3, 4].map(|steps| cluster.after(old_leader, steps));
    let before = others.iter().filter_map(|server| timers.follows_in(*server)).max();
    others.iter().for_each(|other| cluster.cut_link(old_leader, *other));
    let follow = |server: &ServerId| timers.follows_in(*server) > before;
    wait_until(SITUATION_TIMEOUT, || others.iter().filter(|server| follow(server)).count() == 3);
    let followers: Vec<ServerId> = others.iter().copied().filter(follow).collect();
    sleep(Duration::from_millis(random_range(20..120)));
    timers.forget_ended();
    for (from, to) in others.iter().flat_map(|from| others.map(|to| (*from, to))) {
        cluster.set_link(from, to, silent());
    }
    for follower in &followers {
        cluster.set_link(old_leader, *follower, LinkFaults::cut(Cut::Replies));
    }
    wait_for_candidates(timers, &followers, usual);
    let gaps = gaps_of(timers, &followers).filter(|gap| gap.since == Since::Heartbeat);
    gaps.filter(|gap| gap.stale_heartbeats > 0).collect()
}

/// Waits until these servers have stood for election, or until they have clearly waited too long.
fn wait_for_candidates(timers: &ElectionTimers, servers: &[ServerId], usual: &Lengths) {
    let stood = |server: &ServerId| gaps_of(timers, &[*server]).any(|gap| gap.ended);
    wait_until(usual.longest() * 2, || servers.iter().all(stood));
}

/// The first gap of each of these servers.
fn gaps_of(timers: &ElectionTimers, servers: &[ServerId]) -> impl Iterator<Item = Gap> {
    let gaps = timers.gaps();
    let first = |server: &ServerId| gaps.iter().find(|gap| gap.server == *server).cloned();
    servers.iter().filter_map(first).collect::<Vec<_>>().into_iter()
}

impl Lengths {
    fn of<'a>(gaps: impl IntoIterator<Item = &'a Gap>) -> Lengths {
        Lengths::new(gaps.into_iter().map(|gap| gap.length).collect())
    }

    fn new(mut lengths: Vec<Duration>) -> Lengths {
        lengths.sort_unstable();
        Lengths(lengths)
    }

    fn shortest(&self) -> Duration {
        self.0.first().copied().unwrap_or_default()
    }

    fn longest(&self) -> Duration {
        self.0.last().copied().unwrap_or_default()
    }

    /// The median length, or zero if there is none.
    pub fn median(&self) -> Duration {
        self.0.get(self.0.len() / 2).copied().unwrap_or_default()
    }
}

/// For example `0.021 to 0.310 s (median 0.140 s)`.
impl fmt::Display for Lengths {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [shortest, longest, median] =
            [self.shortest(), self.longest(), self.median()].map(|length| length.as_secs_f64());
        write!(formatter, "{shortest:.3} to {longest:.3} s (median {median:.3} s)")
    }
}
