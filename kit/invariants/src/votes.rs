//! Votes and leaders (5.2).
//!
//! *One vote a term*: a server votes for one candidate per term, across all its incarnations. It
//! has voted for each server to which it granted its vote, and for itself if it sent RequestVote in
//! that term or led it. The order of events does not matter. But a candidate may ask for votes
//! while it saves its own, which nobody else counts. So a crash cancels that vote, unless the
//! server has led the term.
//!
//! *Leaders are elected*: a server shows that it leads a term if it sends AppendEntries or
//! InstallSnapshot, or says so in an answer to `state()` or `start()`. At the first such sign, its
//! own vote and the votes that were delivered to this incarnation for that term must be a majority
//! of the members, as its log names them ([`configurations`](crate::logs::configurations)).
//! This relies on the order in which events are recorded: a vote is recorded before the server's
//! code can count it, and the sign after the server decided to lead. Only `granted: false` says
//! that a reply is not a vote, so votes without a fact count as granted. A server learns of a vote
//! only from a message, and the rule is off once a message has no fact. It also does not apply
//! until some server has sent a RequestVote with a fact.
//!
//! A PreVote is not binding, but its fact may wrongly say that it is a vote. Two signs give it
//! away: it is sent in term 0, which has no election, or the same server is asked again in the same
//! term, for its real vote. Then the failure message asks whether this is a PreVote.

use crate::broken::{BrokenInvariant, EventStamp};
use crate::liveness::{Actor, Options, quorum};
use crate::logs::{LogRules, Members, members_suffix, names};
use course::CauseId;
use course::{SortedMap, SortedSet};
use trace::{Call, EventKind, Fact};

/// Checks the votes and leaders of a cluster.
#[derive(Debug, Default)]
pub(crate) struct VoteRules {
    options: Options,
    servers: Vec<Voter>,
    /// Whether any RequestVote had a fact.
    asked: bool,
    /// Whether a candidate asked a server twice for its vote in one term.
    asked_twice: bool,
}

#[derive(Debug, Default, Clone)]
struct Voter {
    /// The server's first vote in each term.
    voted: SortedMap<u64, Vote>,
    /// For each term: the servers that gave this incarnation their votes.
    received: SortedMap<u64, Voters>,
    /// The latest term in which this incarnation asked for votes, and the servers that it asked.
    asked: (u64, Voters),
    /// The terms in which this incarnation is known to have led. A late thread may still send in an
    /// earlier one.
    led: SortedSet<u64>,
    /// The terms in which earlier incarnations received votes.
    received_before_restart: SortedSet<u64>,
}

#[derive(Debug, Clone, Copy)]
struct Vote {
    candidate: usize,
    /// When the vote was first seen.
    since: EventStamp,
    /// Whether the vote may have been counted, so that it must survive a crash.
    is_binding: bool,
    /// Whether the server was seen to lead the term, which counts as a vote for itself.
    is_leadership: bool,
}

/// A set of servers. `None` is an unknown one, which may be any server.
type Voters = SortedSet<Option<usize>>;

impl VoteRules {
    pub(crate) fn new(options: Options) -> VoteRules {
        let servers = vec![Voter::default(); options.servers];
        VoteRules { options, servers, asked: false, asked_twice: false }
    }

    pub(crate) fn see(
        &mut self,
        what: &EventKind,
        now: Actor,
        logs: &LogRules,
    ) -> Option<BrokenInvariant> {
        let server = &mut self.servers[now.by.server];
        match what {
            EventKind::Started { .. } => {
                let mut voted = std::mem::take(&mut server.voted);
                voted.retain(|_, vote| vote.is_binding && self.options.persistence);
                let mut received_before_restart =
                    std::mem::take(&mut server.received_before_restart);
                received_before_restart.extend(server.received.keys().copied());
                *server = Voter { voted, received_before_restart, ..Voter::default() };
            }
            EventKind::Sent { call, .. } => return self.on_sent(call, now, logs),
            EventKind::Answered { call, fact: Some(Fact::Vote { granted: true, .. }), .. } => {
                let Some(Fact::RequestVote { term, .. }) = call.fact else { return None };
                let candidate = call.sender()?.server;
                let vote =
                    Vote { candidate, since: now.at, is_binding: true, is_leadership: false };
                return self.record_vote(term, vote, now);
            }
            EventKind::Delivered { fact: Some(Fact::Vote { granted: false, .. }), .. } => {}
            EventKind::Delivered { call, .. } => {
                if let Some(Fact::RequestVote { term, .. }) = call.fact
                    && now.is_up
                {
                    server.received.entry(term).or_default().insert(call.to);
                }
            }
            EventKind::Said { term, leads: true, .. } => {
                return self.record_leadership(*term, "said that it leads term", now, logs);
            }
            EventKind::Took { term, .. } => {
                return self.record_leadership(
                    *term,
                    "accepted a command as the leader of term",
                    now,
                    logs,
                );
            }
            _ => {}
        }
        None
    }

    fn on_sent(&mut self, call: &Call, now: Actor, logs: &LogRules) -> Option<BrokenInvariant> {
        match *call.fact.as_ref()? {
            Fact::RequestVote { term, .. } => {
                self.asked = true;
                let (latest, voters) = &mut self.servers[now.by.server].asked;
                if *latest != term {
                    (*latest, *voters) = (term, Voters::new());
                }
                self.asked_twice |= !voters.insert(call.to);
                let vote = Vote {
                    candidate: now.by.server,
                    since: now.at,
                    is_binding: false,
                    is_leadership: false,
                };
                self.record_vote(term, vote, now)
            }
            Fact::AppendEntries { term, .. } => {
                self.record_leadership(term, "sent AppendEntries as the leader of term", now, logs)
            }
            Fact::InstallSnapshot { term, .. } => self.record_leadership(
                term,
                "sent InstallSnapshot as the leader of term",
                now,
                logs,
            ),
            _ => None,
        }
    }

    /// Called when a server shows that it voted.
    fn record_vote(&mut self, term: u64, vote: Vote, now: Actor) -> Option<BrokenInvariant> {
        let Actor { by, at, .. } = now;
        let first = self.servers[by.server].voted.entry(term).or_insert(vote);
        if first.candidate == vote.candidate {
            first.is_binding |= vote.is_binding;
            return None;
        }
        let since = first.since;
        let name = |candidate: usize| match candidate {
            itself if itself == by.server => "itself".to_owned(),
            other => format!("S{other}"),
        };
        let why = match term == 0 || self.asked_twice {
            true => "; if one of them is a PreVote, its fact must be `Fact::Other`",
            false => "",
        };
        let earlier = match first.is_leadership {
            true => format!("led term {term}"),
            false => format!("voted for {} in term {term}", name(first.candidate)),
        };
        let later = match (first.is_leadership, vote.is_leadership) {
            (_, true) => "led that term".to_owned(),
            (true, false) => format!("voted for {}", name(vote.candidate)),
            (false, false) => format!("for {}", name(vote.candidate)),
        };
        let what = format!("{by} {earlier} at {since} and {later} at {at}");
        Some(now.contradiction(since, CauseId::OneVotePerTerm, what, ("vote", why)))
    }

    /// Called when a server shows that it leads a term.
    fn record_leadership(
        &mut self,
        term: u64,
        sign: &str,
        now: Actor,
        logs: &LogRules,
    ) -> Option<BrokenInvariant> {
        let leader = now.by;
        if !self.servers[leader.server].led.insert(term) {
            return None;
        }
        let vote =
            Vote { candidate: leader.server, since: now.at, is_binding: true, is_leadership: true };
        if let Some(violation) = self.record_vote(term, vote, now) {
            return Some(violation);
        }
        let server = &self.servers[leader.server];
        let mut voters = server.received.get(&term).cloned().unwrap_or_default();
        voters.insert(Some(leader.server));
        let configurations = logs.configurations(leader.server, term);
        let voted = |it: &usize| voters.contains(&Some(*it)) || voters.contains(&None);
        let votes =
            |members: &Members| -> Members { members.iter().copied().filter(voted).collect() };
        let is_won = |members: &Members| votes(members).len() >= quorum(members.len());
        if !self.asked || configurations.iter().any(is_won) {
            return None;
        }
        let members = configurations.last()?;
        let (votes, quorum) = (votes(members), quorum(members.len()));
        let has_lost_votes = server.received_before_restart.contains(&term);
        let had = if has_lost_votes { "since its restart it had" } else { "had" };
        let what = format!(
            "{leader} {sign} {term} at {}, but {had} only {} of the {quorum} votes that a \
             majority{} needs:{}",
            now.at,
            votes.len(),
            members_suffix(members, self.options.servers),
            names(&votes),
        );
        Some(BrokenInvariant::of(CauseId::ElectedByMajority, what, []))
    }
}
