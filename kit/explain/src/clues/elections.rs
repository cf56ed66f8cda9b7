//! Finds the reason why nobody is elected.

use super::{fitting, names};
use crate::{Finding, sentence};
use course::{SortedMap, SortedSet};
use invariants::NeedlessElections;
use std::time::Duration;
use trace::file::Header;
use trace::{Event, EventKind, Fact};
use viewer::ClusterState;

/// Servers that start elections this close together cannot have heard from each other.
const SIMULTANEOUS_WITHIN: Duration = Duration::from_millis(5);

/// Something that happens in fewer terms may be an accident of the network.
const MIN_TERMS: usize = 3;

/// The winner of an election sends its first heartbeat within this time.
const MAX_REQUEST_GAP: Duration = Duration::from_millis(100);

/// The elections of one group.
#[derive(Default)]
pub(super) struct Elections {
    /// By term and candidate: the servers that it asked, and when.
    asked: SortedMap<(u64, usize), Vec<(usize, Duration)>>,
    /// The votes that servers gave, including the candidates' votes for themselves.
    voted: SortedSet<(u64, usize)>,
    /// By voter and candidate: the terms in which the voter refused, although the candidate's log
    /// was as good as its own.
    refused: SortedMap<(usize, usize), Vec<Refusal>>,
    /// The servers that have voted for another server, although they had voted in an earlier term.
    voted_again: SortedSet<usize>,
    /// The latest term in which each server is known to have been before the current event.
    terms: SortedMap<usize, u64>,
    /// By term and candidate: the servers whose votes have arrived, and when the last of these
    /// votes did.
    won: SortedMap<(u64, usize), (SortedSet<usize>, Duration)>,
    /// The terms in which a server acted as the leader.
    led: SortedSet<u64>,
    /// The terms in which a server said that it leads.
    claimed: SortedSet<u64>,
    /// When each server last sent a request without a fact, which may have been a heartbeat.
    last_without_fact: SortedMap<usize, Duration>,
}

/// A vote that was refused although the candidate's log was up to date.
struct Refusal {
    term: u64,
    /// The last entries of the candidate and of the voter: the term, then the index.
    last_entries: [(u64, u64); 2],
    /// Whether the voter learned of the term from this request.
    is_new_term: bool,
}

impl Elections {
    pub(super) fn see(&mut self, event: &Event, cluster: &ClusterState) {
        if let EventKind::Said { term, leads: true, .. } = event.what {
            self.claimed.insert(term);
        }
        self.see_message(event, cluster);
        if let Some(server) = event.what.server().filter(|it| *it < cluster.servers.len()) {
            self.terms.insert(server, cluster.servers[server].term);
        }
    }

    fn see_message(&mut self, event: &Event, cluster: &ClusterState) {
        let Some(call) = event.what.call() else { return };
        let (Some(from), Some(to)) = (call.sender().map(|it| it.server), call.to) else { return };
        match (&event.what, &call.fact) {
            (EventKind::Sent { .. }, None) => {
                self.last_without_fact.insert(from, event.at);
            }
            (EventKind::Sent { .. }, Some(Fact::AppendEntries { term, .. })) => {
                self.led.insert(*term);
            }
            (EventKind::Sent { .. }, Some(Fact::RequestVote { term, .. })) => {
                self.voted.insert((*term, from));
                self.asked.entry((*term, from)).or_default().push((to, event.at));
            }
            (EventKind::Answered { fact: Some(Fact::Vote { term, granted: true }), .. }, _) => {
                if self.has_voted_before(*term, to) {
                    self.voted_again.insert(to);
                }
                self.voted.insert((*term, to));
            }
            (
                EventKind::Answered { fact: Some(Fact::Vote { term: voters_term, .. }), .. },
                &Some(Fact::RequestVote { term, last_index, last_term, .. }),
            ) if term == *voters_term => {
                let last_entries = [(last_term, last_index), cluster.servers[to].log.end()];
                let is_new_term = self.terms.get(&to).is_none_or(|known| *known < term);
                if last_entries[0] >= last_entries[1] {
                    let refusal = Refusal { term, last_entries, is_new_term };
                    self.refused.entry((to, from)).or_default().push(refusal);
                }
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

    pub(super) fn clue(&self, now: Duration, header: &Header) -> Option<Finding> {
        self.silent_winner(now, header)
            .or_else(|| self.unjustified_refusals(header))
            .or_else(|| self.simultaneous_elections(header))
    }

    fn has_voted_before(&self, term: u64, voter: usize) -> bool {
        self.voted.range(..(term, 0)).any(|(_, by)| *by == voter)
    }

    /// Returns when the candidate started its next election, or `now` if it has not.
    fn election_end(&self, (term, candidate): (u64, usize), now: Duration) -> Duration {
        let later = self.asked.iter().filter(|((it, by), _)| *by == candidate && *it > term);
        later.map(|(_, asked)| asked[0].1).min().unwrap_or(now)
    }

    /// A candidate has votes from a majority, but has not become leader.
    fn silent_winner(&self, now: Duration, header: &Header) -> Option<Finding> {
        let elected = |(key, (voters, at)): &(&(u64, usize), &(SortedSet<usize>, Duration))| {
            // The candidate also has its own vote.
            (voters.len() + 1) * 2 > header.servers
                && !self.led.contains(&key.0)
                && self.last_without_fact.get(&key.1).is_none_or(|last| last < at)
                && self.election_end(**key, now) > *at + MAX_REQUEST_GAP
        };
        let ((term, candidate), (voters, _)) = self.won.iter().rfind(elected)?;
        let mut seen = sentence!(
            "winner-is-silent",
            winner = header.server_name(*candidate),
            term = *term,
            voters = names(voters.iter().copied(), header),
        );
        let has_claimed = self.claimed.contains(term);
        let led = self.won.iter().filter(|((term, _), _)| self.led.contains(term));
        let fewest = led.map(|(_, (voters, _))| voters.len()).min();
        if let Some(fewest) = fewest.filter(|fewest| *fewest > voters.len() && !has_claimed) {
            seen = sentence!(
                "leaders-had-more-votes",
                seen,
                needed = fewest + 1,
                servers = header.servers,
                got = voters.len() + 1,
            );
        }
        let mistakes = fitting([
            (!has_claimed, "needs-too-many-votes"),
            (!has_claimed, "waits-for-all-votes"),
            (true, "winner-sends-nothing"),
        ]);
        Some(Finding::clue("winner-sends-no-heartbeat", seen, mistakes))
    }

    /// A server refuses its vote, although it has given it to nobody.
    fn unjustified_refusals(&self, header: &Header) -> Option<Finding> {
        self.refused.iter().find_map(|(&(voter, candidate), refusals)| {
            let is_free = |it: &&Refusal| !self.voted.contains(&(it.term, voter));
            let refusals: SortedMap<u64, &Refusal> =
                refusals.iter().filter(is_free).map(|it| (it.term, it)).collect();
            let last = refusals.values().last().filter(|_| refusals.len() >= MIN_TERMS)?;
            let [theirs, own] = last.last_entries.map(|(term, index)| format!("{index} (t{term})"));
            let seen = sentence!(
                "refused-free-vote",
                voter = header.server_name(voter),
                candidate = header.server_name(candidate),
                count = refusals.len(),
                term = last.term,
                theirs,
                own,
            );
            let mistakes = self.mistakes_of_refusal(voter, last);
            Some(Finding::clue("vote-refused-without-reason", seen, mistakes))
        })
    }

    fn mistakes_of_refusal(&self, voter: usize, refusal: &Refusal) -> Vec<&'static str> {
        let [theirs, own] = refusal.last_entries;
        let has_voted = self.has_voted_before(refusal.term, voter);
        // A server that has voted again does clear votedFor, at least if a request brings the term.
        let clears_vote = self.voted_again.contains(&voter) && refusal.is_new_term;
        let comparison = match theirs {
            _ if theirs == own => "equal-log-refused",
            (_, index) if index <= own.1 => "logs-compared-by-length",
            _ => "logs-not-compared",
        };
        fitting([
            (true, comparison),
            (!has_voted, "vote-refused-wrongly"),
            (has_voted && !clears_vote, "vote-kept-in-new-term"),
        ])
    }

    /// All servers start elections at the same moment.
    fn simultaneous_elections(&self, header: &Header) -> Option<Finding> {
        let mut began: SortedMap<u64, Vec<(usize, Duration)>> = SortedMap::new();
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
        let who: SortedSet<usize> = together.last()?.iter().map(|(server, _)| *server).collect();
        (together.len() >= MIN_TERMS && together.len() * 2 > began.len()).then(|| {
            let seen = sentence!(
                "simultaneous-elections",
                servers = names(who, header),
                count = together.len(),
                terms = began.len(),
            );
            let mistakes = ["timeout-not-random", "timeout-range-narrow"];
            Finding::clue("simultaneous-elections", seen, mistakes)
        })
    }
}

/// Followers start elections although they hear from their leader.
pub(super) fn needless(elections: &NeedlessElections, header: &Header) -> Option<Finding> {
    let candidates = elections.reported_candidates()?;
    let servers: SortedSet<usize> = candidates.iter().copied().collect();
    let seen =
        sentence!("needless-elections", servers = names(servers, header), count = candidates.len());
    let mistakes = ["leader-message-keeps-timer", "timeout-too-short"];
    Some(Finding::hunch("needless-elections", seen, mistakes))
}
