//! Finds a single member that waits for a reply, and a server that its leader does not let join.

use super::fitting;
use crate::{Finding, sentence};
use course::{Cause, CauseId, SortedMap};
use std::collections::BTreeSet;
use std::time::Duration;
use trace::{Entries as _, Event, EventKind, Role};
use viewer::ClusterState;

/// A shorter standstill does not count.
const MIN_STANDSTILL: Duration = Duration::from_millis(500);

/// A single member that has not led in this many terms is not just slow.
const MIN_TERMS: u64 = 3;

#[derive(Default)]
pub(super) struct Members {
    /// For each server: the last term in which it led or had company.
    last_excused_term: SortedMap<usize, u64>,
    /// By server, term and index: when the server accepted the entry.
    accepted: SortedMap<(usize, u64, u64), Duration>,
    /// The members that a server was last asked for.
    asked: BTreeSet<usize>,
    refused: Option<RefusedJoiner>,
}

/// One leader's refusals to add one server, since the last accepted change.
struct RefusedJoiner {
    leader: usize,
    joiner: usize,
    refusals: Repeats,
    /// How often the joiner had not acknowledged the last committed entry.
    lacking: usize,
    /// How often it had acknowledged the leader's whole log, all of which was committed.
    complete: usize,
}

/// Whether this server is the only member, according to its own log.
pub(crate) fn is_only_member(server: usize, cluster: &ClusterState) -> bool {
    cluster.header.servers == 1 || cluster.servers[server].members == [server]
}

impl Members {
    pub(super) fn see(&mut self, event: &Event, cluster: &ClusterState) {
        let Some(server) = event.what.server() else { return };
        let Some(known) = cluster.servers.get(server) else { return };
        if known.role == Role::Leader || !is_only_member(server, cluster) {
            self.last_excused_term.insert(server, known.term);
        }
        match &event.what {
            EventKind::Took { index, term, .. } => {
                self.accepted.insert((server, *term, *index), event.at);
            }
            EventKind::AskedMembers { members, .. } => {
                self.asked = members.iter().copied().collect();
            }
            EventKind::AnsweredMembers { entry: Some(_), .. } => self.refused = None,
            EventKind::AnsweredMembers { entry: None, .. } if known.role == Role::Leader => {
                self.on_refusal(server, event.at, cluster);
            }
            _ => {}
        }
    }

    fn on_refusal(&mut self, leader: usize, at: Duration, cluster: &ClusterState) {
        let known = &cluster.servers[leader];
        let members: BTreeSet<usize> = known.members.iter().copied().collect();
        let changed: Vec<usize> = members.symmetric_difference(&self.asked).copied().collect();
        let [joiner] = changed[..] else { return };
        let Some(&matched) = known.matched.get(joiner).filter(|_| !members.contains(&joiner))
        else {
            return;
        };
        self.refused.take_if(|refused| (refused.leader, refused.joiner) != (leader, joiner));
        let refusals = Repeats::none_since(at);
        let first = RefusedJoiner { leader, joiner, refusals, lacking: 0, complete: 0 };
        let refused = self.refused.get_or_insert(first);
        refused.refusals.add(at);
        refused.lacking += usize::from(matched < known.commit);
        let is_settled =
            known.commit == known.log.last() && known.log.term_at(known.commit) == Some(known.term);
        refused.complete += usize::from(is_settled && matched == known.commit);
    }

    pub(super) fn clue(
        &self,
        now: Duration,
        cause: &Cause,
        cluster: &ClusterState,
    ) -> Option<Finding> {
        let is_alone =
            |server: &usize| cluster.servers[*server].is_up && is_only_member(*server, cluster);
        let alone = (0..cluster.servers.len()).filter(is_alone);
        let only_member = alone.max_by_key(|server| cluster.servers[*server].term);
        let waits = only_member.and_then(|server| {
            self.does_not_lead(server, cluster)
                .or_else(|| self.does_not_commit(server, now, cluster))
        });
        let is_about_change =
            cause.is(CauseId::MembersNotChanged) || cause.is(CauseId::NoAgreementOnMembers);
        waits.or_else(|| self.refused.as_ref().filter(|_| is_about_change)?.clue(cluster))
    }

    fn does_not_lead(&self, server: usize, cluster: &ClusterState) -> Option<Finding> {
        let term = cluster.servers[server].term;
        let excused = self.last_excused_term.get(&server).copied().unwrap_or(0);
        let server = cluster.header.server_name(server);
        let seen = sentence!("only-member-does-not-lead", server, term);
        (term.saturating_sub(excused) >= MIN_TERMS)
            .then(|| Finding::clue("only-member-waits", seen, ["votes-counted-on-reply"]))
    }

    fn does_not_commit(
        &self,
        server: usize,
        now: Duration,
        cluster: &ClusterState,
    ) -> Option<Finding> {
        let known = &cluster.servers[server];
        let mut unapplied = self.accepted.range((server, known.term, known.applied + 1)..);
        // A service need not receive the entries that name members.
        let is_command = |index: u64| !cluster.members.contains_key(&(index, known.term));
        let (&(by, term, index), &at) = unapplied.find(|((.., index), _)| is_command(*index))?;
        if (by, term) != (server, known.term) || now.saturating_sub(at) < MIN_STANDSTILL {
            return None;
        }
        let server = cluster.header.server_name(server);
        let seen = sentence!("only-member-does-not-commit", server, index, at);
        Some(Finding::clue("only-member-waits", seen, ["commits-on-reply", "applier-not-woken"]))
    }
}

impl RefusedJoiner {
    fn clue(&self, cluster: &ClusterState) -> Option<Finding> {
        let known = &cluster.servers[self.joiner];
        if !(known.is_up && known.is_connected && self.refusals.is_standstill()) {
            return None;
        }
        let leader = cluster.header.server_name(self.leader);
        let joiner = cluster.header.server_name(self.joiner);
        let count = self.refusals.count;
        if self.complete >= Repeats::FEW {
            let seen = sentence!("joiner-had-log", leader, joiner, count, complete = self.complete);
            return Some(Finding::clue("joiner-refused", seen, ["joiner-refused-wrongly"]));
        }
        let has_heard = known.term == cluster.servers[self.leader].term;
        let mistakes = fitting([
            (has_heard, "joiner-left-behind"),
            (known.log.last() == 0, "joiner-not-sent-log"),
        ]);
        let seen = sentence!("joiner-lacked-entry", leader, joiner, count);
        (self.lacking == count).then(|| Finding::clue("joiner-refused", seen, mistakes))
    }
}

/// Something that happens again and again.
#[derive(Debug, Clone, Copy)]
struct Repeats {
    since: Duration,
    last: Duration,
    count: usize,
}

impl Repeats {
    /// After a reply, a leader's threads may still send a few messages that they had prepared.
    const FEW: usize = 5;

    /// A leader that answers each reply with a request may send this many in almost no time.
    const MANY: usize = 500;

    fn none_since(since: Duration) -> Repeats {
        Repeats { since, last: since, count: 0 }
    }

    fn add(&mut self, at: Duration) {
        (self.count, self.last) = (self.count + 1, at);
    }

    fn is_standstill(self) -> bool {
        let lasts = self.last.saturating_sub(self.since) >= MIN_STANDSTILL;
        self.count >= if lasts { Repeats::FEW } else { Repeats::MANY }
    }
}
