//! The rules on logs: entries, acknowledgements, commit indexes and snapshots. This module passes
//! each event to the rules that it concerns.

mod ack_matches_log;
mod acked_entries_kept;
mod acknowledged;
mod commit_knowledge;
mod configurations;
mod follower_commits;
mod knowledge;
mod leader_commits;
mod leader_logs;
mod log_matching;
mod own_entries;
mod refusals;
mod snapshots;
#[cfg(test)]
mod tests;
mod up_to_date;

pub(crate) use configurations::{Members, members_suffix, names};

use crate::broken::BrokenInvariant;
use crate::liveness::{Actor, Options, quorum};
use ack_matches_log::ReceivedRanges;
use acknowledged::{AckHistory, AckedEntry, Handler};
use commit_knowledge::CommitKnowledge;
use configurations::Configurations;
use course::{CauseId, SortedMap, SortedSet};
use follower_commits::FollowerCommits;
use leader_commits::{LastAcknowledged, LeaderCommits};
use leader_logs::LeaderLogs;
use log_matching::LogMatching;
use own_entries::OwnEntries;
use refusals::KeptRequests;
use snapshots::Snapshots;
use std::sync::Arc;
use trace::{Append, Call, Entries as _, EventKind, Fact, TermRun};

#[derive(Debug, Default)]
pub(crate) struct LogRules {
    options: Options,
    servers: Vec<ServerLogState>,
    /// The leader of each term.
    leaders: SortedMap<u64, usize>,
    leader_logs: LeaderLogs,
    log_matching: LogMatching,
    configurations: Configurations,
    /// Whether a server lost all its state, as it may in the parts before persistence. Then it may
    /// go through the same terms again, so nothing more can be concluded.
    is_disabled: bool,
    /// Whether the events show which commands the services apply.
    sees_applied_commands: bool,
    /// The numbers with which the services have taken snapshots.
    snapshots_taken: SortedSet<u64>,
}

/// What the server of an event has claimed, apart from the event's fact.
#[derive(Debug, Default, Clone, Copy)]
pub(crate) struct Claims {
    /// Whether the event is a reply that denies the previous entry of its request.
    pub denies: bool,
    /// A term that the server had reached before the event.
    pub term: u64,
}

/// What the rules remember about one server.
#[derive(Debug, Default, Clone)]
struct ServerLogState {
    known: CommitKnowledge,
    acknowledged: AckHistory,
    last_acknowledged: LastAcknowledged,
    has: ReceivedRanges,
    kept: KeptRequests,
    /// The entries of the requests that it has refused for a reason of its own.
    may_append_later: ReceivedRanges,
    leader_commits: LeaderCommits,
    follower_commits: FollowerCommits,
    own_entries: OwnEntries,
    snapshots: Snapshots,
}

impl LogRules {
    pub(crate) fn new(options: Options) -> LogRules {
        let leader_commits = LeaderCommits::new(options.servers);
        let configurations = Configurations::new(options.servers);
        let known = CommitKnowledge {
            is_alone: options.servers == 1,
            is_majority_with_leader: configurations.may_two_decide(),
            ..CommitKnowledge::default()
        };
        let member = ServerLogState { known, leader_commits, ..ServerLogState::default() };
        let servers = vec![member; options.servers];
        LogRules { options, servers, configurations, ..LogRules::default() }
    }

    /// Returns the configurations that a server may use as the candidate or leader of this term.
    pub(crate) fn configurations(&self, server: usize, term: u64) -> Vec<Members> {
        self.configurations.of(server, term, &self.log_matching)
    }

    /// See [`Groups::unmet_condition_for_change`](crate::Groups::unmet_condition_for_change).
    pub(crate) fn unmet_condition_for_change(
        &self,
        leader: usize,
        term: u64,
    ) -> Option<(CauseId, u64)> {
        let (cause, index) = match self.configurations.log_end(leader, term)? {
            (index, of) if of == term => (CauseId::OneChangeAtATime, index),
            (index, _) => (CauseId::CommitsBeforeChange, index + 1),
        };
        let is_unmet = !self.is_disabled && self.servers[leader].known.committed() < index;
        is_unmet.then_some((cause, index))
    }

    pub(crate) fn see(
        &mut self,
        what: &EventKind,
        now: Actor,
        claims: Claims,
    ) -> Option<BrokenInvariant> {
        if self.is_disabled {
            return None;
        }
        self.pass_on_knowledge(what, now);
        let server = &mut self.servers[now.by.server];
        match *what {
            EventKind::Sent { ref call, .. } => return self.on_sent(call.fact.as_ref()?, now),
            EventKind::Arrived { ref call, arrival, .. } => {
                server.on_arrived(call, arrival, claims.term, now)
            }
            EventKind::Answered { arrival, ref fact, .. } => {
                let handler = server.acknowledged.on_handler_returned(arrival)?;
                return self.on_answered(&handler, fact.as_ref(), claims.denies, now);
            }
            EventKind::Delivered { ref call, ref fact, .. } => {
                self.on_delivered(call, fact.as_ref(), now)
            }
            EventKind::Saved { .. } => server.own_entries.saves += 1,
            EventKind::Took { .. } => self.sees_applied_commands = true,
            EventKind::Applied { index, .. } => {
                self.sees_applied_commands = true;
                let is_known =
                    server.may_apply(index) || self.may_know_committed_entry(now.by.server, index);
                return self.servers[now.by.server].on_applied(index, is_known, now);
            }
            EventKind::TookSnapshot { index, .. } => {
                self.snapshots_taken.insert(index);
                server.on_snapshot_received(index);
            }
            EventKind::Restored { index, .. } => {
                server.snapshots.received.insert(index);
                server.snapshots.on_applied(index, now.at);
            }
            EventKind::AppliedSnapshot { index, .. } => {
                return server.snapshots.on_snapshot_applied(index, &self.snapshots_taken, now);
            }
            EventKind::AskedMembers { .. } | EventKind::AnsweredMembers { .. } => {
                self.on_members_changed(what)
            }
            EventKind::Started { .. } => {
                server.forget_handlers();
                server.snapshots.latest = Default::default();
                self.configurations.forget_log_end(now.by.server);
                self.is_disabled = !self.options.persistence && now.crashed.is_some();
            }
            EventKind::Crashed { .. } => server.forget_handlers(),
            _ => {}
        }
        None
    }

    fn on_sent(&mut self, fact: &Fact, now: Actor) -> Option<BrokenInvariant> {
        let server = &mut self.servers[now.by.server];
        if let Fact::AppendEntries { term, .. } | Fact::InstallSnapshot { term, .. } = *fact {
            let by = now.by.server;
            self.leaders.entry(term).or_insert(by);
            if server.leader_commits.record_leadership(now.by, term) {
                server.leader_commits.configurations =
                    self.configurations.of(by, term, &self.log_matching);
                server.leader_commits.count(by, &mut server.known);
            }
        }
        match *fact {
            Fact::AppendEntries { term, .. } => {
                let append = &Append::of(fact)?;
                server.has.add(append);
                if server.known.is_alone {
                    server.known.counted = server.known.counted.max(append.last());
                }
                server.leader_commits.record_commit_sent(append, now);
                self.leader_logs
                    .on_sent(term, append.runs(), now)
                    .or_else(|| self.log_matching.on_sent(append, now))
                    .or_else(|| {
                        acked_entries_kept::on_leader_entries(append, &server.acknowledged, now)
                    })
                    .or_else(|| {
                        server.leader_commits.on_sent(append.commit, &server.known_by_now(), now)
                    })
                    .or_else(|| server.committed(("sent commit index", append.commit), now))
            }
            Fact::InstallSnapshot { term, last_index: index, last_term, .. } => {
                let last = TermRun { term: last_term, first: index, last: index };
                self.leader_logs
                    .on_sent(term, std::iter::once(last), now)
                    .or_else(|| self.log_matching.record_term_start(last_term, index, None, now))
            }
            Fact::RequestVote { term, last_index, last_term, .. } => {
                // A late thread may name an entry that the server has appended as the leader.
                if last_term < term {
                    let last = (last_index, last_term);
                    self.configurations.record_log_end(now.by.server, term, last);
                }
                let logs = (&server.acknowledged, &server.snapshots);
                acked_entries_kept::on_candidacy(term, (last_term, last_index), logs, now)
            }
            _ => None,
        }
    }

    fn on_answered(
        &mut self,
        handler: &Handler,
        reply: Option<&Fact>,
        denies: bool,
        now: Actor,
    ) -> Option<BrokenInvariant> {
        let server = &mut self.servers[now.by.server];
        match (handler.call.fact.as_ref()?, reply) {
            (Fact::RequestVote { .. }, Some(Fact::Vote { granted: true, .. })) => {
                up_to_date::on_granted(handler, now)
            }
            (Fact::AppendEntries { .. }, Some(Fact::Appended { matched: true, .. })) => {
                server.on_request_accepted(&handler.call);
                server.acknowledged.add(handler, now.at);
                server.has.on_acknowledged(handler, &self.leaders, server.known.snapshot, now)
            }
            (Fact::AppendEntries { term, .. }, Some(Fact::Appended { term: own, .. }))
                if denies && own == term =>
            {
                server.on_denied(handler, self.sees_applied_commands, now)
            }
            (Fact::AppendEntries { .. }, _) => {
                server.on_refused(handler, &self.leaders, now);
                None
            }
            _ => None,
        }
    }

    /// Called when the test asks for other members, and when it has the answer.
    fn on_members_changed(&mut self, what: &EventKind) {
        self.configurations.see(what);
        for (number, ServerLogState { leader_commits: commits, known, own_entries, .. }) in
            self.servers.iter_mut().enumerate()
        {
            commits.configurations =
                self.configurations.of(number, commits.term, &self.log_matching);
            commits.count(number, known);
            known.is_alone = self.configurations.may_be_alone(number);
            known.is_majority_with_leader = self.configurations.may_two_decide();
            own_entries.is_disabled = true;
        }
    }

    /// Called when a server is about to see a reply.
    fn on_delivered(&mut self, call: &Call, reply: Option<&Fact>, now: Actor) {
        if let Some(Fact::RequestVote { .. }) = call.fact {
            if self.options.persistence {
                let own_entries = &mut self.servers[now.by.server].own_entries;
                own_entries.on_delivered(call, reply, quorum(self.options.servers), now);
            }
        } else if let Some(Fact::Appended { matched: true, .. }) = reply
            && let Some(append) = &Append::of_call(call)
        {
            let server = &mut self.servers[now.by.server];
            server.leader_commits.on_delivered(append, call.to, &mut server.known, now);
        }
    }
}

impl ServerLogState {
    fn on_arrived(&mut self, call: &Arc<Call>, arrival: u64, own_term: u64, now: Actor) {
        let Some(fact) = &call.fact else { return };
        if let Some(append) = Append::of(fact) {
            self.known.heard = self.known.heard.max(append.commit);
            self.has.add(&append);
            self.follower_commits.on_arrived(&append, now.at);
        }
        if let Fact::InstallSnapshot { term, last_index, .. } = *fact {
            self.snapshots.last_from_leader = self.snapshots.last_from_leader.max(last_index);
            self.on_snapshot_received(last_index);
            self.on_log_reaches(term, last_index);
        }
        let trusted_up_to = self.acknowledged.on_arrived(fact);
        if now.is_up {
            let claim = claim(fact, &self.acknowledged);
            let is_stale = fact.term() < own_term;
            let handler = Handler { arrival, call: call.clone(), is_stale, trusted_up_to, claim };
            self.acknowledged.open.push(handler);
        } else {
            self.on_request_accepted(call);
        }
    }

    /// Called when the server has received a snapshot from a leader, or from its service.
    fn on_snapshot_received(&mut self, index: u64) {
        self.known.snapshot = self.known.snapshot.max(index);
        self.snapshots.received.insert(index);
    }

    /// Called when the server has accepted a request, or may have.
    fn on_request_accepted(&mut self, call: &Call) {
        self.follower_commits.on_accepted(call);
        self.last_acknowledged.add(call);
        self.known.on_accepted(call);
        if let Some(append) = Append::of_call(call) {
            self.on_log_reaches(append.term, append.last());
        }
    }

    /// Returns the requests that the server's running handlers may have accepted.
    fn open_requests(&self) -> impl Iterator<Item = &Call> {
        self.acknowledged.open.iter().map(|handler| self.kept.furthest(&handler.call))
    }

    /// Forgets the handlers that were running when the server crashed. They may have accepted their
    /// requests.
    fn forget_handlers(&mut self) {
        for handler in std::mem::take(&mut self.acknowledged.open) {
            self.on_request_accepted(&handler.call);
        }
    }

    /// Returns the last entry that the server may report to the leader of this term.
    fn reportable_entry(&self, term: u64) -> (u64, u64) {
        self.last_acknowledged.reportable_entry(term, self.open_requests())
    }

    /// Whether the server may apply this index as a follower.
    fn may_apply(&self, index: u64) -> bool {
        self.follower_commits.allows(index, self.open_requests(), &self.known)
    }

    /// `is_known` says whether the server may know the entry to be committed, whatever its role.
    fn on_applied(&mut self, index: u64, is_known: bool, now: Actor) -> Option<BrokenInvariant> {
        self.snapshots.on_applied(index, now.at);
        let (leads, heard) = (self.leader_commits.term(now.by), self.follower_commits.term);
        // A leader's log contains everything that it knew to be committed in earlier terms (5.4.3).
        let has_what_it_heard = leads > Some(heard) && index <= self.known.committed();
        let did = ("applied entry", index);
        if has_what_it_heard || is_known {
            return self.committed(did, now);
        }
        match leads {
            Some(term) if term >= heard => self.leader_commits.violation(did, now),
            _ => Some(self.follower_commits.violation(index, now)),
        }
    }

    /// Called when a current or former leader shows that it has committed an entry.
    fn committed(&self, did: (&str, u64), now: Actor) -> Option<BrokenInvariant> {
        self.own_entries.committed(did, &self.leader_commits, &self.known, now)
    }
}

/// Returns the claim by which the answer to a request will be judged.
fn claim(fact: &Fact, logs: &AckHistory) -> Option<AckedEntry> {
    match *fact {
        Fact::RequestVote { term, last_index, last_term, .. } => {
            up_to_date::claim(term, (last_term, last_index), logs)
        }
        _ => acked_entries_kept::claim(&Append::of(fact)?, logs),
    }
}
