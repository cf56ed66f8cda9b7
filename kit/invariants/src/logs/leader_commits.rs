//! A leader commits by counting only entries of its own term (5.4.2, figure 8), and only what a
//! majority has (5.3; figure 2, the last rule for leaders).
//!
//! A commit index that a leader sends or applies has one of three sources: the server heard it from
//! another one, one of its snapshots covers it, or it counted replicas. Let Q be the highest index
//! that a majority has, according to the messages that the leader received in its term, and
//! counting the leader itself. A message is recorded before the leader can see it, so a correct
//! leader has counted no further than Q. [Any message](super::knowledge) may report everything that
//! the peer [may have accepted](super::refusals) in this term, also if the replies were lost or
//! are not recorded yet.
//!
//! If the members change, Q is the highest value that it ever had, under any configuration that was
//! possible at the time ([`configurations`](super::configurations)). The rule counts again at each
//! reply, and whenever a change is asked for or answered. So a leader that counts late, with the
//! members and replies of an earlier moment, counts no further either.
//!
//! No entry up to Q has a later term than the entry at Q. If that entry is not from the leader's
//! own term, the leader may not commit by counting a majority. It may still commit what every
//! member has reported, from any term, because no server without that entry is left to be
//! elected (5.4.2, last paragraphs). Entries that it counted in other terms, or in other
//! incarnations, still count.
//!
//! If the leader commits an entry up to Q that it may not commit, it has broken one of the two
//! rules. To name the right one, the code checks how fast the leader was. A leader that counts
//! entries from earlier terms commits such an entry as soon as a majority has acknowledged it. If
//! the leader still sends a lower commit index a moment later, it does not count those entries. So
//! it must have committed an entry of its own term that no majority has, and all earlier entries
//! with it.

use super::commit_knowledge::CommitKnowledge;
use super::configurations::{Members, members_suffix};
use crate::broken::{BrokenInvariant, EventStamp};
use crate::liveness::{Actor, quorum};
use course::CauseId;
use course::SortedMap;
use std::fmt::Write;
use std::time::Duration;
use trace::{Append, Call, Entries, Incarnation};

/// After this time, a leader has handled a reply that was delivered to it, even if its threads are
/// delayed.
const REPLY_HANDLING_TIME: Duration = Duration::from_millis(50);

/// The latest leadership of a server.
#[derive(Debug, Clone, Default)]
pub(crate) struct LeaderCommits {
    number: u64,
    pub term: u64,
    /// For each server: the index and the term of the last entry that it acknowledged in this term,
    /// and when the leader could first know that.
    matches: Vec<((u64, u64), EventStamp)>,
    /// For each server: the latest term in which this candidate or leader heard from it, and the
    /// index up to which it may have had this server's entries of earlier terms.
    first_contacts: SortedMap<usize, (u64, u64)>,
    /// The members that the leader may go by. The most likely ones are the last.
    pub configurations: Vec<Members>,
    /// The index Q that the first lines of this file define.
    counted: u64,
    /// The value of Q when an earlier message was sent, and the time of that message.
    earlier: (u64, EventStamp),
    /// The highest index that the leader did not commit, although a majority had acknowledged it to
    /// the leader a [`REPLY_HANDLING_TIME`] before.
    held_back: u64,
}

/// For each term: the index and the term of the last entry that a server acknowledged in it.
#[derive(Debug, Clone, Default)]
pub(crate) struct LastAcknowledged(SortedMap<u64, (u64, u64)>);

impl LastAcknowledged {
    /// Called when the server has acknowledged the entries of this call, or may have.
    pub(crate) fn add(&mut self, call: &Call) {
        let Some(append) = Append::of_call(call) else { return };
        let entry = self.0.entry(append.term).or_default();
        *entry = last(&append).max(*entry);
    }

    /// Returns the last entry that the server may report to the leader of this term. `open`
    /// contains the requests that the server's running handlers may have accepted.
    pub(crate) fn reportable_entry<'c>(
        &self,
        term: u64,
        open: impl Iterator<Item = &'c Call>,
    ) -> (u64, u64) {
        let open = open.filter_map(Append::of_call);
        let open = open.filter(|it| it.term == term).map(|it| last(&it));
        open.fold(self.0.get(&term).copied().unwrap_or_default(), Ord::max)
    }
}

fn last(append: &Append) -> (u64, u64) {
    (append.last(), append.last_term())
}

impl LeaderCommits {
    pub(crate) fn new(servers: usize) -> LeaderCommits {
        LeaderCommits { matches: vec![Default::default(); servers], ..LeaderCommits::default() }
    }

    /// Returns the term in which this incarnation leads, or led last.
    pub(crate) fn term(&self, leader: Incarnation) -> Option<u64> {
        (self.has_led() && self.number == leader.number).then_some(self.term)
    }

    /// Whether the server has ever led, in any incarnation.
    pub(crate) fn has_led(&self) -> bool {
        self.term > 0
    }

    /// Called when a server leads a term. Returns whether that is new. A delayed message from an
    /// earlier term changes nothing.
    pub(crate) fn record_leadership(
        &mut self,
        Incarnation { number, .. }: Incarnation,
        term: u64,
    ) -> bool {
        let is_new = (number, term) > (self.number, self.term);
        if is_new {
            let first_contacts = std::mem::take(&mut self.first_contacts);
            let empty = LeaderCommits::new(self.matches.len());
            *self = LeaderCommits { number, term, first_contacts, ..empty };
        }
        is_new
    }

    /// Notes whether a leader has held back a commit index that it could have sent.
    pub(crate) fn record_commit_sent(&mut self, append: &Append, Actor { by, at, .. }: Actor) {
        let (counted, since) = self.earlier;
        if (self.number, self.term) != (by.number, append.term)
            || at.since(since) < REPLY_HANDLING_TIME
        {
            return;
        }
        if append.commit < counted {
            self.held_back = counted;
        }
        self.earlier = (self.counted, at);
    }

    /// Returns the highest index that a majority acknowledged to this leader, not counting the
    /// leader itself.
    pub(crate) fn acked_by_others(&self) -> u64 {
        let mut matches: Vec<u64> = self.matches.iter().map(|((index, _), _)| *index).collect();
        matches.sort_unstable();
        let below = matches.len().saturating_sub(quorum(matches.len()));
        matches.get(below).copied().unwrap_or(0)
    }

    /// Called when a leader is about to see that a peer has acknowledged this request.
    pub(crate) fn on_delivered(
        &mut self,
        append: &Append,
        peer: Option<usize>,
        known: &mut CommitKnowledge,
        now: Actor,
    ) {
        if (self.number, self.term) != (now.by.number, append.term) {
            return;
        }
        let Some(peer) = peer.filter(|peer| *peer < self.matches.len()) else {
            // The peer is unknown, so it may have completed the majority.
            known.counted = known.counted.max(append.last());
            return;
        };
        self.record_match(peer, last(append), known, now);
    }

    pub(crate) fn is_first_contact(&self, peer: usize, term: u64) -> bool {
        self.first_contacts.get(&peer).map_or(0, |(latest, _)| *latest) < term
    }

    pub(crate) fn record_first_contact(&mut self, peer: usize, term: u64, shared_up_to: u64) {
        self.first_contacts.insert(peer, (term, shared_up_to));
    }

    /// Returns the index up to which a peer may have reported the leader's log.
    fn reported_by(&self, peer: usize) -> Option<u64> {
        let ((acknowledged, _), _) = *self.matches.get(peer)?;
        let contact = self.first_contacts.get(&peer).filter(|(term, _)| *term == self.term);
        Some(contact.map_or(0, |(_, index)| *index).max(acknowledged))
    }

    /// Called when a leader may learn that a peer has accepted its log up to an index and term.
    pub(crate) fn record_match(
        &mut self,
        peer: usize,
        found: (u64, u64),
        known: &mut CommitKnowledge,
        now: Actor,
    ) {
        let is_new = found.0 > self.matches[peer].0.0;
        if !is_new || peer == now.by.server || self.number != now.by.number {
            return;
        }
        self.matches[peer] = (found, now.at);
        self.count(now.by.server, known);
    }

    /// Counts what a majority has, and what all members have, under each possible configuration.
    pub(crate) fn count(&mut self, leader: usize, known: &mut CommitKnowledge) {
        for members in &self.configurations {
            let others = members.iter().filter(|member| **member != leader);
            let on_all = others.clone().filter_map(|member| self.reported_by(*member)).min();
            let matches = others.filter_map(|member| Some(self.matches.get(*member)?.0));
            known.counted = known.counted.max(on_all.unwrap_or(0));
            let enough = quorum(members.len()) - usize::from(members.contains(&leader));
            for (index, term) in matches.clone() {
                if matches.clone().filter(|(other, _)| *other >= index).count() >= enough {
                    self.counted = self.counted.max(index);
                    if term == self.term {
                        known.counted = known.counted.max(index);
                    }
                }
            }
        }
    }

    /// Returns the term and the index of the leader's last own entry that is on a majority once
    /// this follower has it.
    pub(crate) fn lacking_only(&self, follower: usize, leader: usize) -> (u64, u64) {
        let mut last = (0, 0);
        for &((index, term), _) in &self.matches {
            let has = |member: &&usize| {
                [follower, leader].contains(member)
                    || self.matches.get(**member).is_some_and(|((other, _), _)| *other >= index)
            };
            let is_enough = |all: &Members| all.iter().filter(has).count() >= quorum(all.len());
            if term == self.term && index > last.1 && self.configurations.iter().any(is_enough) {
                last = (term, index);
            }
        }
        last
    }

    /// Returns a violation if a leader may not send this commit index.
    pub(crate) fn on_sent(
        &self,
        commit: u64,
        known: &CommitKnowledge,
        now: Actor,
    ) -> Option<BrokenInvariant> {
        let may_send = commit <= known.committed();
        if may_send { None } else { self.violation(("sent commit index", commit), now) }
    }

    /// Reports that a leader committed an entry that it may not commit.
    pub(crate) fn violation(
        &self,
        (did, commit): (&str, u64),
        now: Actor,
    ) -> Option<BrokenInvariant> {
        let Actor { by, at, .. } = now;
        let (term, counted) = (self.term(by)?, self.counted);
        let members = self.configurations.last()?;
        let mut what = format!("{by}, leader of term {term}, {did} {commit} at {at}, but ");
        let invariant = if counted.max(self.held_back) >= commit {
            what += "no majority had confirmed an entry of its own term to it";
            if self.held_back >= commit {
                CauseId::CommitsMajority
            } else {
                CauseId::CommitsOwnTerm
            }
        } else {
            let whom = members_suffix(members, self.matches.len());
            let _ = write!(what, "a majority{whom} had confirmed entries only up to {counted}");
            CauseId::CommitsMajority
        };
        what += ". Confirmed to it in this term:";
        let others = self.matches.iter().enumerate();
        let others = others.filter(|(peer, _)| *peer != by.server && members.contains(peer));
        for (place, (peer, ((index, term), _))) in others.enumerate() {
            what += if place == 0 { " " } else { ", " };
            let _ = match index {
                0 => write!(what, "nothing by S{peer}"),
                _ => write!(what, "entry {index} of term {term} by S{peer}"),
            };
        }
        Some(BrokenInvariant::of(invariant, what, self.matches.iter().map(|(_, told)| *told)))
    }
}
