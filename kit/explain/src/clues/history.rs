//! Finds what last rearranged a server's log: a snapshot, a restart or a truncation. Wrong
//! arithmetic on indexes usually shows soon after one of them.

use super::fitting;
use crate::{Finding, Sentence, sentence};
use course::Cause;
use std::time::Duration;
use trace::file::Header;
use trace::{Append, Entries as _, Event, EventKind, Fact, Server};
use viewer::ClusterState;

/// What happened longer ago than this did not happen just before a failure.
const RECENT: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// Its service took a snapshot. In Lab 3, the events do not show the index.
    Compacted(Option<u64>),
    /// A leader's snapshot up to this index arrived.
    Received(u64),
    Restarted,
    /// A leader's entry arrived that conflicts with the server's entry at this index.
    Conflict(u64),
}

/// An event that rearranges a server's log.
pub(super) struct Change {
    pub kind: Kind,
    pub event: u64,
    pub at: Duration,
    /// The server before the event.
    pub before: Server,
    /// The size of the Raft state in the next save.
    saved: Option<usize>,
}

/// Returns the servers after these events.
pub(super) fn replay(events: &[Event], header: &Header) -> ClusterState {
    let mut cluster = ClusterState::new(header);
    for event in events {
        cluster.see(event);
    }
    cluster
}

/// Returns the changes of one server, in order.
pub(super) fn changes(events: &[Event], server: usize, header: &Header) -> Vec<Change> {
    let (mut cluster, mut found) = (ClusterState::new(header), Vec::<Change>::new());
    let mut has_started = false;
    for event in events {
        let known = cluster.servers.get(server).filter(|_| event.what.server() == Some(server));
        if let Some(known) = known {
            let is_unsaved = found.last().is_some_and(|last| last.saved.is_none());
            let kind = match &event.what {
                EventKind::Started { .. } => {
                    std::mem::replace(&mut has_started, true).then_some(Kind::Restarted)
                }
                EventKind::TookSnapshot { index, .. } => Some(Kind::Compacted(Some(*index))),
                EventKind::Saved { snapshot_bytes, .. } if !is_unsaved && known.applied == 0 => {
                    let is_new = *snapshot_bytes > 0 && *snapshot_bytes != known.saved.1;
                    is_new.then_some(Kind::Compacted(None))
                }
                EventKind::Arrived { call, .. } => call.fact.as_ref().and_then(|it| of(it, known)),
                _ => None,
            };
            if let Some(kind) = kind {
                let before = known.clone();
                found.push(Change { kind, event: event.number, at: event.at, before, saved: None });
            }
            if let (EventKind::Saved { state_bytes, .. }, Some(it)) =
                (&event.what, found.last_mut())
            {
                it.saved.get_or_insert(*state_bytes);
            }
        }
        cluster.see(event);
    }
    found
}

/// Returns the change that a request asks of this server.
fn of(request: &Fact, known: &Server) -> Option<Kind> {
    match request {
        _ if request.term() < known.term => None,
        Fact::InstallSnapshot { last_index, .. } => Some(Kind::Received(*last_index)),
        _ => {
            let append = Append::of(request)?;
            let index = known.log.first_difference(&append)?;
            (index > append.previous_index).then_some(Kind::Conflict(index))
        }
    }
}

impl Change {
    /// Whether a leader's snapshot brought nothing that the server had not committed.
    pub(super) fn is_old_snapshot(&self) -> bool {
        matches!(self.kind, Kind::Received(index) if index <= self.before.commit)
    }

    /// Whether the next save was smaller than the one before.
    pub(super) fn shrinks(&self) -> bool {
        self.saved.is_some_and(|bytes| bytes < self.before.saved.0)
    }

    /// `at 1.200 s, S1 took a snapshot up to 9, when its log ended at 10`.
    pub(super) fn sentence(&self, server: &str) -> Sentence {
        let Server { log, commit, term, snapshot, saved, .. } = &self.before;
        let did = match self.kind {
            Kind::Compacted(Some(index)) => match log.term_at(index) {
                Some(its) if its != *term => {
                    sentence!("took-snapshot-in-later-term", index, its, term = *term)
                }
                _ => sentence!("took-snapshot", index),
            },
            Kind::Compacted(None) => sentence!("saved-snapshot"),
            Kind::Received(index) if self.is_old_snapshot() => {
                sentence!("got-old-snapshot", index, commit = *commit)
            }
            Kind::Received(index) => sentence!("got-snapshot-up-to", index),
            Kind::Restarted if *snapshot > 0 => sentence!("restarted-from", index = *snapshot),
            Kind::Restarted if saved.1 > 0 => sentence!("restarted-from-snapshot"),
            Kind::Restarted => sentence!("restarted"),
            Kind::Conflict(index) => sentence!("got-conflict", index),
        };
        let change = sentence!("log-changed", at = self.at, server, did, last = log.last());
        match self.saved.filter(|_| self.shrinks()) {
            Some(after) => sentence!("state-shrank", change, before = saved.0, after),
            None => change,
        }
    }

    /// Returns the mistakes that leave a wrong log after this change.
    pub(super) fn mistakes(&self) -> Vec<&'static str> {
        let Server { log, term, saved, .. } = &self.before;
        match self.kind {
            Kind::Compacted(index) => {
                let its_term = index.and_then(|index| log.term_at(index));
                fitting([
                    (its_term.is_some_and(|its| its != *term), "snapshot-term-not-recorded"),
                    (index.is_none_or(|index| index < log.last()), "snapshot-drops-tail"),
                    (true, "offset-ignored"),
                ])
            }
            Kind::Received(index) => fitting([
                (self.is_old_snapshot(), "old-snapshot-installed"),
                (index < log.last(), "snapshot-drops-tail"),
                (true, "snapshot-last-applied-wrong"),
                (true, "offset-ignored"),
            ]),
            Kind::Restarted => fitting([
                (saved.1 > 0, "snapshot-last-applied-wrong"),
                (saved.1 > 0, "snapshot-end-not-restored"),
                (true, "log-not-restored"),
            ]),
            Kind::Conflict(_) => {
                vec!["conflicts-kept", "truncates-without-conflict", "index-outdated"]
            }
        }
    }
}

/// Describes the last change of a server, if it came just before the end of these events.
pub(super) fn recent(events: &[Event], server: usize, header: &Header) -> Option<Finding> {
    let now = events.last()?.at;
    let last = changes(events, server, header).pop();
    let last = last.filter(|it| now.saturating_sub(it.at) <= RECENT)?;
    let seen = sentence!("just-before", change = last.sentence(&header.server_name(server)));
    Some(Finding::hunch("log-rearranged", seen, last.mistakes()))
}

/// Returns a clue for the panic that ends these events, if it happened in a server's thread.
pub(super) fn before_panic(
    events: &[Event],
    cause: &Cause,
    thread: &str,
    header: &Header,
) -> Option<Finding> {
    let (name, _) = thread.split_once('/')?;
    let server = header.server_called(name)?;
    recent(events, server, header).or_else(|| {
        let is_about_index = ["index", "subtract"].iter().any(|it| cause.headline.contains(it));
        let is_snapshot = |it: &&Change| matches!(it.kind, Kind::Compacted(_) | Kind::Received(_));
        let changes = changes(events, server, header);
        let last = changes.iter().rfind(is_snapshot).filter(|_| is_about_index)?;
        Some(Finding::hunch("log-rearranged", last.sentence(name), ["offset-ignored"]))
    })
}
