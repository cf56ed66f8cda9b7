//! Finds the reason why the servers do not agree although there is a leader.

use super::{Clue, ClueId, MIN_STANDSTILL, names, seconds};
use crate::cluster::{ClusterState, EventEffects};
use std::time::Duration;
use trace::{Append, Entries as _, Event, EventKind};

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
            EventKind::Sent { call } => {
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
        matched.sort_unstable();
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
    ) -> Option<Clue> {
        let header = &cluster.header;
        let is_long = |since: Duration| now.saturating_sub(since) >= MIN_STANDSTILL;
        let (known, name) = (&cluster.servers[leader], header.server_name(leader));
        if let Some((index, since)) = self.committable[leader].filter(|(_, since)| is_long(*since))
        {
            return Some(Clue::new(
                ClueId::CommitIndexStuck,
                format!(
                    "a majority has acknowledged entry {index} to {name} since {}, but its commit \
                 index is still {} (figure 2, the last rule for leaders)",
                    seconds(since),
                    known.commit
                ),
            ));
        }
        let behind_since = |server: &usize| {
            self.sees_applied_commands && self.behind_since[*server].is_some_and(is_long)
        };
        let behind_since: Vec<usize> = (0..header.servers).filter(behind_since).collect();
        if let Some(first) = behind_since.first() {
            let it = &cluster.servers[*first];
            return Some(Clue::new(
                ClueId::ApplierStuck,
                format!(
                    "entry {} is committed, but {} passed nothing beyond index {} to the \
                     service: does the commit index follow the leader's (figure 2, AppendEntries \
                     5), and does something wake the applier?",
                    it.commit,
                    names(behind_since, header),
                    it.applied,
                ),
            ));
        }
        let (index, term, at) = self.last_accepted[leader]?;
        if term != known.term || !is_long(at) || self.sent[leader] >= (term, index) {
            return None;
        }
        let sent = match self.sent[leader] {
            (its, last) if its == term => format!("the last entry that it sent is {last}"),
            _ => format!("it has sent no entry in term {term}"),
        };
        Some(Clue::new(
            ClueId::EntryNotSent,
            format!(
                "{name} accepted a command as entry {index} at {}, but has sent it to no server: \
             {sent}",
                seconds(at)
            ),
        ))
    }
}
