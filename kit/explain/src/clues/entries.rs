//! Finds the reason why the servers do not agree although there is a leader.

use super::{MIN_STANDSTILL, fitting, names};
use crate::{Finding, sentence};
use course::sorted;
use std::time::Duration;
use trace::{Append, Entries as _, Event, EventKind, Fact, Server};
use viewer::{ClusterState, EventEffects};

/// What the servers of one group do with entries.
pub(super) struct Entries {
    /// For each server: since when it should have passed something to its service, but has not.
    behind_since: Vec<Option<Duration>>,
    /// For each server: the index and the term of the last command that it accepted, and when.
    last_accepted: Vec<Option<(u64, u64, Duration)>>,
    /// For each server: the last entry that it has sent in the term that it leads.
    sent: Vec<(u64, u64)>,
    /// For each server: an entry from its term that a majority has acknowledged but that it has not
    /// committed, and since when.
    committable: Vec<Option<(u64, Duration)>>,
    /// For each server: the last index of the latest snapshot that it has accepted from a leader.
    installed: Vec<u64>,
    /// When each server last sent a snapshot.
    snapshot_sent: Vec<Option<Duration>>,
    /// Whether the events show what the services receive.
    sees_applied_commands: bool,
}

impl Entries {
    pub(super) fn new(servers: usize) -> Entries {
        Entries {
            behind_since: vec![None; servers],
            last_accepted: vec![None; servers],
            sent: vec![(0, 0); servers],
            committable: vec![None; servers],
            installed: vec![0; servers],
            snapshot_sent: vec![None; servers],
            sees_applied_commands: false,
        }
    }

    pub(super) fn see(&mut self, event: &Event, seen: &EventEffects, cluster: &ClusterState) {
        for (server, before) in &seen.changed {
            let (server, known) = (*server, &cluster.servers[*server]);
            let is_new_term = before.term != known.term;
            if is_new_term || before.applied != known.applied || before.is_up != known.is_up {
                self.behind_since[server] = None;
            }
            if known.is_up && known.commit.min(known.log.last()) > known.applied {
                self.behind_since[server].get_or_insert(event.at);
            }
            if is_new_term || before.commit != known.commit || before.matched != known.matched {
                self.count(server, event.at, cluster);
            }
        }
        match &event.what {
            EventKind::Took { server, index, term } => {
                self.sees_applied_commands = true;
                self.last_accepted[server.server] = Some((*index, *term, event.at));
            }
            EventKind::Applied { .. } => self.sees_applied_commands = true,
            EventKind::Answered { call, by, .. } => {
                if let Some(Fact::InstallSnapshot { term, last_index, .. }) = call.fact
                    && cluster.servers.get(by.server).is_some_and(|it| it.term == term)
                {
                    self.installed[by.server] = last_index;
                }
            }
            EventKind::Sent { call } => {
                if let (Some(from), Some(Fact::InstallSnapshot { .. })) =
                    (call.sender(), &call.fact)
                {
                    self.snapshot_sent[from.server] = Some(event.at);
                }
                if let (Some(from), Some(append)) = (call.sender(), Append::of_call(call))
                    && !append.entry_terms.is_empty()
                {
                    let sent = &mut self.sent[from.server];
                    *sent = (*sent).max((append.term, append.last()));
                }
            }
            _ => {}
        }
    }

    /// Notes whether this server could commit an entry of its term, because a majority has
    /// acknowledged it, counting the server itself.
    fn count(&mut self, server: usize, at: Duration, cluster: &ClusterState) {
        let known = &cluster.servers[server];
        let mut matched = known.matched.clone();
        matched[server] = known.log.last();
        sorted::sort(&mut matched);
        let on_majority = matched[(matched.len() - 1) / 2];
        let is_ready =
            on_majority > known.commit && known.log.term_at(on_majority) == Some(known.term);
        self.committable[server] =
            is_ready.then(|| self.committable[server].unwrap_or((on_majority, at)));
    }

    pub(super) fn clue(
        &self,
        now: Duration,
        leader: usize,
        cluster: &ClusterState,
    ) -> Option<Finding> {
        let is_long = |since: Duration| now.saturating_sub(since) >= MIN_STANDSTILL;
        if let Some((index, since)) = self.committable[leader].filter(|(_, since)| is_long(*since))
        {
            return Some(self.commit_index_stuck((index, since), leader, cluster));
        }
        let is_behind = |server: &usize| {
            self.sees_applied_commands && self.behind_since[*server].is_some_and(is_long)
        };
        let behind: Vec<usize> = (0..cluster.header.servers).filter(is_behind).collect();
        if !behind.is_empty() {
            return Some(self.applier_stuck(&behind, leader, cluster));
        }
        let (index, term, at) = self.last_accepted[leader]?;
        let known = &cluster.servers[leader];
        if term != known.term || !is_long(at) || self.sent[leader] >= (term, index) {
            return None;
        }
        let sent = match self.sent[leader] {
            (its, last) if its == term => sentence!("last-entry-sent", last),
            _ => sentence!("no-entry-sent", term),
        };
        let name = cluster.header.server_name(leader);
        let seen = sentence!("entry-not-sent", leader = name, index, at, sent);
        let mistakes = fitting([
            (self.snapshot_sent[leader] >= Some(at), "snapshot-sent-forever"),
            (true, "entries-not-sent"),
            (true, "match-index-too-high"),
            (true, "index-off-by-one"),
        ]);
        Some(Finding::clue("entry-not-sent", seen, mistakes))
    }

    fn commit_index_stuck(
        &self,
        (index, since): (u64, Duration),
        leader: usize,
        cluster: &ClusterState,
    ) -> Finding {
        let (known, servers) = (&cluster.servers[leader], cluster.header.servers);
        let has = |server: &usize| *server == leader || known.matched[*server] >= index;
        let count = (0..servers).filter(has).count();
        let seen = sentence!(
            "commit-index-stuck",
            index,
            leader = cluster.header.server_name(leader),
            since,
            count,
            servers,
            commit = known.commit,
        );
        let mistakes = fitting([
            (true, "needs-too-many-copies"),
            (true, "match-index-not-raised"),
            (true, "commit-search-missing"),
            // The commit index shows only in leaderCommit, and in what the leader applies.
            (!self.sees_applied_commands, "leader-commit-outdated"),
        ]);
        Finding::clue("commit-index-stuck", seen, mistakes)
    }

    /// Describes the leader if it is behind, because its messages show its commit index.
    fn applier_stuck(&self, behind: &[usize], leader: usize, cluster: &ClusterState) -> Finding {
        let first = if behind.contains(&leader) { leader } else { behind[0] };
        let Server { commit, applied, .. } = cluster.servers[first];
        let alike = behind.iter().copied().filter(|at| cluster.servers[*at].applied == applied);
        let servers = names(alike, &cluster.header);
        let mut seen = sentence!("applier-stuck", commit, servers, applied);
        let lacks_snapshot = first != leader && self.installed[first] > applied;
        if first == leader {
            seen = sentence!("despite-leader-commit", seen);
        } else if lacks_snapshot {
            seen = sentence!("not-even-snapshot", seen, index = self.installed[first]);
        }
        let mistakes = fitting([
            (lacks_snapshot, "snapshot-not-delivered"),
            (first != leader && !lacks_snapshot, "leader-commit-ignored"),
            (true, "applier-not-woken"),
            (true, "last-applied-wrong"),
        ]);
        Finding::clue("applier-stuck", seen, mistakes)
    }
}
