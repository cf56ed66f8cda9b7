//! PreVote for any Raft (Ongaro's dissertation, 9.6): a server that no longer hears from the leader
//! does not start an election while a majority still hears from the leader, or while the server
//! cannot reach a majority.
//!
//! Such an election cannot succeed. But it starts a later term, which deposes the leader when the
//! server returns. A student's Raft must stay unchanged, so this module works from the outside.
//! Until a majority misses the leader, it delivers the leader's last heartbeat to the Raft again.
//!
//! - This is safe. Any network may deliver a message twice or late, and a Raft must tolerate that.
//!   The copy has the current term, or the Raft ignores it.
//! - Elections still happen, because only original messages from a leader count, and not the
//!   copies. When a leader is gone, all servers that can reach each other miss it within
//!   [`LEADER_MISSED_AFTER`], and say so. Then no more copies are delivered, and the first server
//!   whose timeout expires starts an election.
//!
//! For an even number of servers, half of them are enough. If two of four servers miss the leader,
//! the leader has no majority. A new leader can still be elected, because a server that hears from
//! the old leader may vote for it.
//!
//! Two cases are not covered. A Raft whose messages have no facts ([`labrpc::Rpc::fact`]) is left
//! alone. And a leader that was disconnected has no heartbeat to repeat. If it steps down and
//! starts elections, it deposes the new leader once when it returns.

#[allow(unused_imports, reason = "a complete Raft does not need it")]
use crate::membership_fallback::MembershipFallback as _;
use labrpc::{Answer, ClientEnd, Fact, Request, Rpc, Server};
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::{Duration, Instant};
use raft::{Raft, ServerId};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A server misses the leader after this silence, which is one and a half heartbeats.
const LEADER_MISSED_AFTER: Duration = Duration::from_millis(150);

/// The silence after which the first copy is delivered, unless enough other servers miss the leader
/// too. It is well below the election timeouts of the labs.
const REPEAT_HEARTBEAT_AFTER: Duration = Duration::from_millis(200);

/// The interval for asking the other servers, and for delivering copies.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Asks whether a server misses the leader.
#[derive(Serialize, Deserialize)]
struct MissesLeader;

impl Rpc for MissesLeader {
    const NAME: &'static str = "Cluster.MissesLeader";
    type Reply = bool;
}

/// What a server knows about the current leader.
pub(crate) struct PreVoteGuard {
    raft: Raft,
    leader: Mutex<LeaderContact>,
    /// The time at which each other server last said that it misses the leader, by ID. `None` if
    /// its last answer was that it does not.
    peers_missed_leader_at: Mutex<Vec<Option<Instant>>>,
}

struct LeaderContact {
    last_heard: Instant,
    heartbeat: Option<Request>,
}

impl PreVoteGuard {
    /// Creates the record for a server in a cluster of `servers` servers. Registers a handler for
    /// the other servers' questions in `students`, which also handles the RPCs of the student's
    /// Raft.
    pub(crate) fn new(raft: Raft, servers: usize, students: &mut Server) -> Arc<PreVoteGuard> {
        let leader = Mutex::new(LeaderContact { last_heard: Instant::now(), heartbeat: None });
        let heard = Arc::new(PreVoteGuard {
            raft,
            leader,
            peers_missed_leader_at: Mutex::new(vec![None; servers]),
        });
        let asked = heard.clone();
        students.on(move |MissesLeader| asked.misses_leader());
        heard
    }

    /// Records a request from a leader, if the answer shows that this server accepted it.
    pub(crate) fn record_leader_request(
        &self,
        (rpc, bytes, fact): (&str, &[u8], Option<&Fact>),
        answer: Option<&Answer>,
    ) {
        let reply = answer.and_then(|answer| answer.fact.as_ref());
        let (Some(sent), Some(reply)) = (fact, reply) else { return };
        let is_heartbeat = match sent {
            Fact::AppendEntries { entry_terms, .. } => entry_terms.is_empty(),
            Fact::InstallSnapshot { .. } => false,
            _ => return,
        };
        if sent.term() == reply.term() {
            let mut leader = self.leader.lock();
            leader.last_heard = Instant::now();
            if is_heartbeat {
                let (rpc, bytes) = (rpc.to_owned(), bytes.to_vec());
                leader.heartbeat = Some(Request { rpc, bytes, fact: None });
            }
        }
    }

    /// Starts the threads that ask the other servers while the leader is silent, and that repeat
    /// its heartbeat.
    pub(crate) fn spawn_threads(
        self: &Arc<PreVoteGuard>,
        others: Vec<(usize, ClientEnd)>,
        students: &Arc<Server>,
    ) {
        for (id, end) in others {
            let heard = self.clone();
            // Each server has its own thread, because a call may take a long time to fail.
            thread::spawn(move || {
                loop {
                    thread::sleep(POLL_INTERVAL);
                    if heard.misses_leader()
                        && let Some(misses) = end.call(&MissesLeader)
                    {
                        heard.peers_missed_leader_at.lock()[id] = misses.then(Instant::now);
                    }
                }
            });
        }
        let (heard, students) = (self.clone(), students.clone());
        thread::spawn(move || {
            loop {
                thread::sleep(POLL_INTERVAL);
                if let Some(heartbeat) = heard.heartbeat_to_repeat() {
                    // The copy has no caller, so its answer is dropped.
                    let _ = students.answer(heartbeat);
                }
            }
        });
    }

    fn misses_leader(&self) -> bool {
        self.leader.lock().last_heard.elapsed() >= LEADER_MISSED_AFTER && !self.raft.state().1
    }

    fn heartbeat_to_repeat(&self) -> Option<Request> {
        if !self.misses_leader() {
            return None;
        }
        let leader = self.leader.lock();
        let missed = self.peers_missed_leader_at.lock();
        // An answer counts as long as the silence lasts, because the next one may take a long time
        // on a slow machine.
        let members = self.raft.members();
        let counts = |server| members.is_empty() || members.contains(&ServerId(server));
        let said = missed.iter().enumerate().filter(|(server, _)| counts(*server));
        let said: Vec<_> = said.map(|(_, said)| said).collect();
        let others =
            said.iter().filter(|said| said.is_some_and(|at| at > leader.last_heard)).count();
        // The remaining members are not a majority, so the leader cannot commit anything.
        let is_enough = 2 * (others + 1) >= said.len();
        let is_time = leader.last_heard.elapsed() >= REPEAT_HEARTBEAT_AFTER;
        leader.heartbeat.clone().filter(|_| is_time && !is_enough)
    }
}

#[cfg(test)]
mod tests;
