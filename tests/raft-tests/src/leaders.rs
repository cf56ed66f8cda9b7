//! Checks terms and leaders.

use crate::cluster::Cluster;
use harness::checks::stop_if_failed;
use harness::{failure, step};
use labrt::rand;
use labrt::time::Duration;
use labrt::{thread, world};
use raft::{ServerId, Term};

/// How many times a test looks for a leader before it gives up. That takes about 5 seconds, as in
/// the course.
const LEADER_CHECKS: usize = 10;

impl Cluster {
    /// Waits until a connected server leads, and returns the leader with the highest term. A leader
    /// of an older term that has not yet heard of the newer one is tolerated.
    #[track_caller]
    pub fn check_one_leader(&self) -> ServerId {
        let since = world::elapsed();
        for _ in 0..LEADER_CHECKS {
            thread::sleep(Duration::from_millis(450 + rand::random_range(0..100)));
            // If two servers led the same term, asking both of them has already failed the test.
            let latest = self.leaders().max_by_key(|(_, term)| term.0);
            stop_if_failed();
            if let Some((leader, term)) = latest {
                step!(CheckHeld, "one leader: {leader}, in term {term}");
                return leader;
            }
        }
        let failure = failure!(NoLeader, "no leader among the connected servers within 5 s");
        self.fail_since(since, failure.after_waiting(Duration::from_secs(5)))
    }

    /// Checks that all connected servers are in the same term, and returns it.
    #[track_caller]
    pub fn check_terms(&self) -> Term {
        let mut common: Option<(ServerId, Term)> = None;
        for server in self.connected() {
            let Some(term) = self.term_of(server) else { continue };
            let (first, expected) = *common.get_or_insert((server, term));
            if term != expected {
                self.fail(failure!(
                    TermsDiffer,
                    "{first} is in term {expected}, but {server} in term {term}"
                ));
            }
        }
        let term = common.map_or(Term(0), |(_, term)| term);
        step!(CheckHeld, "all connected servers are in term {term}");
        term
    }

    /// Checks that no connected server currently claims to lead.
    #[track_caller]
    pub fn check_no_leader(&self) {
        if let Some((server, term)) = self.leaders().next() {
            self.fail(failure!(
                LeaderWithoutMajority,
                "{server} leads in term {term}, although no majority is connected"
            ));
        }
        step!(CheckHeld, "no leader");
    }

    /// The term of the server, if it is up.
    pub fn term_of(&self, server: ServerId) -> Option<Term> {
        self.group.observe(server.0).map(|seen| Term(seen.term))
    }

    /// The term that the server claims to lead, if any.
    pub fn led_by(&self, server: ServerId) -> Option<Term> {
        self.group.observe(server.0).filter(|seen| seen.leads).map(|seen| Term(seen.term))
    }

    /// The connected servers that claim to lead, with their terms.
    fn leaders(&self) -> impl Iterator<Item = (ServerId, Term)> {
        self.connected().filter_map(|server| Some((server, self.led_by(server)?)))
    }

    fn connected(&self) -> impl Iterator<Item = ServerId> {
        self.servers().filter(|server| self.is_connected(*server))
    }
}
