//! Finds the reason why nobody is elected.

use super::{Clue, ClueId, names, seconds};
use crate::cluster::ClusterState;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use trace::file::Header;
use trace::{Call, Event, EventKind, Fact};

/// Servers that start elections this close together cannot have heard from each other.
const SIMULTANEOUS_WITHIN: Duration = Duration::from_millis(5);

/// Something that happens in fewer terms may be an accident of the network.
const MIN_TERMS: usize = 3;

/// A candidate asks all other servers at the same time. A request that comes this much later has
/// waited for something.
const MAX_REQUEST_GAP: Duration = Duration::from_millis(100);

/// The elections of one group.
#[derive(Default)]
pub(super) struct Elections {
    /// By term and candidate: the servers that it asked, and when.
    asked: BTreeMap<(u64, usize), Vec<(usize, Duration)>>,
    /// The votes that servers gave, including the candidates' votes for themselves.
    voted: BTreeSet<(u64, usize)>,
    /// By voter and candidate: the terms in which the voter refused, although the candidate's log
    /// was as good as its own.
    refused: BTreeMap<(usize, usize), Vec<u64>>,
    /// By term and candidate: the servers whose votes have arrived, and when the last of these
    /// votes did.
    won: BTreeMap<(u64, usize), (BTreeSet<usize>, Duration)>,
    /// The terms in which a server acted as the leader.
    led: BTreeSet<u64>,
}

impl Elections {
    pub(super) fn see(&mut self, event: &Event, cluster: &ClusterState) {
        let Some(call) = event.what.call() else { return };
        let (Some(from), Some(to)) = (call.sender().map(|it| it.server), call.to) else { return };
        match (&event.what, &call.fact) {
            (EventKind::Sent { .. }, Some(Fact::AppendEntries { term, .. })) => {
                self.led.insert(*term);
            }
            (EventKind::Sent { .. }, Some(Fact::RequestVote { term, .. })) => {
                self.voted.insert((*term, from));
                self.asked.entry((*term, from)).or_default().push((to, event.at));
            }
            (EventKind::Answered { fact: Some(Fact::Vote { term, granted: true }), .. }, _) => {
                self.voted.insert((*term, to));
            }
            (EventKind::Answered { fact: Some(Fact::Vote { term, .. }), .. }, _)
                if is_candidate_up_to_date(call, *term, to, cluster) =>
            {
                self.refused.entry((to, from)).or_default().push(*term);
            }
            (
                EventKind::Delivered { fact: Some(Fact::Vote { term, granted: true }), .. },
                Some(Fact::RequestVote { term: asked, .. }),
            ) if term == asked && cluster.servers[from].term == *term => {
                let won = self.won.entry((*term, from)).or_default();
                won.0.insert(to);
                won.1 = event.at;
            }
            _ => {}
        }
    }

    pub(super) fn clue(&self, now: Duration, header: &Header) -> Option<Clue> {
        self.silent_winner(now, header)
            .or_else(|| self.sequential_vote_requests(now, header))
            .or_else(|| self.unjustified_refusals(header))
            .or_else(|| self.simultaneous_elections(header))
    }

    /// Returns when the candidate started its next election, or `now` if it has not.
    fn election_end(&self, (term, candidate): (u64, usize), now: Duration) -> Duration {
        let later = self.asked.iter().filter(|((it, by), _)| *by == candidate && *it > term);
        later.map(|(_, asked)| asked[0].1).min().unwrap_or(now)
    }

    /// A candidate has votes from a majority, but has not become leader.
    fn silent_winner(&self, now: Duration, header: &Header) -> Option<Clue> {
        let elected = |(key, (voters, at)): &(&(u64, usize), &(BTreeSet<usize>, Duration))| {
            // The candidate also has its own vote.
            (voters.len() + 1) * 2 > header.servers
                && !self.led.contains(&key.0)
                && self.election_end(**key, now) > *at + MAX_REQUEST_GAP
        };
        let ((term, candidate), (voters, _)) = self.won.iter().rfind(elected)?;
        Some(Clue::new(
            ClueId::WinnerSendsNoHeartbeat,
            format!(
                "{} won the election of term {term} with the votes of {} and its own, but sent no \
             heartbeat (5.2)",
                header.server_name(*candidate),
                names(voters.iter().copied(), header),
            ),
        ))
    }

    /// A candidate waits for one answer before it asks the next server.
    fn sequential_vote_requests(&self, now: Duration, header: &Header) -> Option<Clue> {
        self.asked.iter().rev().find_map(|(key, asked)| {
            let (first, at) = asked[0];
            let next = asked.iter().find(|(peer, _)| *peer != first);
            let waited =
                next.map_or(self.election_end(*key, now), |next| next.1).checked_sub(at)?;
            (waited > MAX_REQUEST_GAP && header.servers > 2).then(|| {
                Clue::new(ClueId::VotesAskedOneByOne, format!(
                    "in term {}, {} asked {} for its vote, and nobody else for {}: does it wait \
                     for each reply before it sends the next request? A call may take seconds, so \
                     send them in parallel (5.2)",
                    key.0,
                    header.server_name(key.1),
                    header.server_name(first),
                    seconds(waited),
                ))
            })
        })
    }

    /// A server refuses its vote, although it has given it to nobody.
    fn unjustified_refusals(&self, header: &Header) -> Option<Clue> {
        self.refused.iter().find_map(|((voter, candidate), terms)| {
            let is_free = |term: &&u64| !self.voted.contains(&(**term, *voter));
            let terms: BTreeSet<u64> = terms.iter().filter(is_free).copied().collect();
            let last = terms.last().filter(|_| terms.len() >= MIN_TERMS)?;
            let (voter, candidate) = (header.server_name(*voter), header.server_name(*candidate));
            Some(Clue::new(ClueId::VoteRefusedWithoutReason, format!(
                "{voter} refused {candidate} its vote in {} terms (the last was {last}), although \
                 it voted for nobody else in them, and {candidate}'s log is up to date: does a \
                 later term clear votedFor? (figure 2, RequestVote 2)",
                terms.len(),
            )))
        })
    }

    /// All servers start elections at the same moment.
    fn simultaneous_elections(&self, header: &Header) -> Option<Clue> {
        let mut began: BTreeMap<u64, Vec<(usize, Duration)>> = BTreeMap::new();
        for ((term, candidate), asked) in &self.asked {
            began.entry(*term).or_default().push((*candidate, asked[0].1));
        }
        let is_together = |stood: &&Vec<(usize, Duration)>| {
            let times = || stood.iter().map(|(_, at)| *at);
            stood.len() > 1
                && times()
                    .max()
                    .zip(times().min())
                    .is_some_and(|(last, first)| last - first < SIMULTANEOUS_WITHIN)
        };
        let together: Vec<_> = began.values().filter(is_together).collect();
        let who: BTreeSet<usize> = together.last()?.iter().map(|(server, _)| *server).collect();
        (together.len() >= MIN_TERMS && together.len() * 2 > began.len()).then(|| {
            Clue::new(ClueId::SimultaneousElections, format!(
                "{} started elections at the same moment in {} of {} terms: do they all use the \
                 same timeout? (5.2)",
                names(who, header),
                together.len(),
                began.len(),
            ))
        })
    }
}

/// Whether the voter is in the term of the request, and has shown no log that is more up to date
/// than the candidate's.
fn is_candidate_up_to_date(
    call: &Call,
    voters_term: u64,
    voter: usize,
    cluster: &ClusterState,
) -> bool {
    let Some(Fact::RequestVote { term, last_index, last_term, .. }) = &call.fact else {
        return false;
    };
    *term == voters_term && cluster.servers[voter].log.end() <= (*last_term, *last_index)
}
