//! Finds a leader that does not commit what a majority has acknowledged.

use super::{MIN_STANDSTILL, fitting};
use crate::{Finding, sentence};
use course::sorted;
use std::time::Duration;
use trace::{Entries as _, Event, EventKind};
use viewer::{ClusterState, EventEffects};

/// What the servers of one group do with entries.
pub(super) struct Entries {
    /// For each server: an entry from its term that a majority has acknowledged but that it has not
    /// committed, and since when.
    committable: Vec<Option<(u64, Duration)>>,
    /// Whether the events show what the services receive.
    sees_applied_commands: bool,
}

impl Entries {
    pub(super) fn new(servers: usize) -> Entries {
        Entries { committable: vec![None; servers], sees_applied_commands: false }
    }

    pub(super) fn see(&mut self, event: &Event, seen: &EventEffects, cluster: &ClusterState) {
        for (server, before) in &seen.changed {
            let (server, known) = (*server, &cluster.servers[*server]);
            let is_new_term = before.term != known.term;
            if is_new_term || before.commit != known.commit || before.matched != known.matched {
                self.count(server, event.at, cluster);
            }
        }
        self.sees_applied_commands |=
            matches!(event.what, EventKind::Took { .. } | EventKind::Applied { .. });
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
        let (index, since) = self.committable[leader].filter(|(_, since)| is_long(*since))?;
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
        Some(Finding::clue("commit-index-stuck", seen, mistakes))
    }
}
