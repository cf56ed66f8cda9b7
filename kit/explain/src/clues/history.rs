//! Finds what last rearranged a server's log: a snapshot, a restart or a truncation. Wrong
//! arithmetic on indexes usually shows soon after one of them.

use super::{Clue, ClueId, fitting, seconds};
use crate::cluster::ClusterState;
use course::Cause;
use std::time::Duration;
use trace::file::Header;
use trace::{Append, Entries as _, Event, EventKind, Fact, Server};

/// What happened longer ago than this did not happen just before a failure.
const RECENT: Duration = Duration::from_secs(1);

const OFFSET: &str = "an index is used without the snapshot's offset, or lies inside the snapshot";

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
    pub(super) fn text(&self, name: &str) -> String {
        let Server { log, commit, term, snapshot, saved, .. } = &self.before;
        let did = match self.kind {
            Kind::Compacted(Some(index)) => match log.term_at(index) {
                Some(its) if its != *term => {
                    format!("took a snapshot up to {index} (an entry of term {its}) in term {term}")
                }
                _ => format!("took a snapshot up to {index}"),
            },
            Kind::Compacted(None) => String::from("saved a new snapshot"),
            Kind::Received(index) if self.is_old_snapshot() => {
                format!("got InstallSnapshot up to {index}, with {commit} already committed")
            }
            Kind::Received(index) => format!("got InstallSnapshot up to {index}"),
            Kind::Restarted if *snapshot > 0 => {
                format!("restarted from a snapshot up to {snapshot}")
            }
            Kind::Restarted if saved.1 > 0 => String::from("restarted from a snapshot"),
            Kind::Restarted => String::from("restarted"),
            Kind::Conflict(index) => format!("got entries that conflict with its entry {index}"),
        };
        let text = format!("at {}, {name} {did}; its log reached {}", seconds(self.at), log.last());
        match self.saved.filter(|_| self.shrinks()) {
            Some(now) => {
                format!("{text}, and its saved state shrank from {} to {now} bytes", saved.0)
            }
            None => text,
        }
    }

    /// Returns the mistakes that leave a wrong log after this change.
    pub(super) fn causes(&self) -> Vec<&'static str> {
        let Server { log, term, saved, .. } = &self.before;
        match self.kind {
            Kind::Compacted(index) => fitting([
                (
                    index.and_then(|index| log.term_at(index)).is_some_and(|its| its != *term),
                    "snapshot() records currentTerm instead of that entry's term",
                ),
                (
                    index.is_none_or(|index| index < log.last()),
                    "snapshot() drops entries after its index",
                ),
                (true, OFFSET),
            ]),
            Kind::Received(index) => fitting([
                (
                    self.is_old_snapshot(),
                    "InstallSnapshot installs a snapshot that is not beyond commitIndex",
                ),
                (index < log.last(), "it discards the entries after the snapshot (figure 13, 6)"),
                (true, "it leaves commitIndex, lastApplied or the log's start wrong"),
                (true, OFFSET),
            ]),
            Kind::Restarted => fitting([
                (saved.1 > 0, "commitIndex and lastApplied do not restart at the snapshot's index"),
                (saved.1 > 0, "the snapshot's index and term are not saved or not restored"),
                (true, "the state is not read back as it was saved"),
            ]),
            Kind::Conflict(_) => vec![
                "the log is not cut exactly at the first conflict (AppendEntries 3)",
                "an index from before the truncation is still used",
            ],
        }
    }
}

/// Describes the last change of a server, if it came just before the end of these events.
pub(super) fn recent(events: &[Event], server: usize, header: &Header) -> Option<Clue> {
    let now = events.last()?.at;
    let last = changes(events, server, header).pop();
    let last = last.filter(|it| now.saturating_sub(it.at) <= RECENT)?;
    let seen = format!("just before, {}", last.text(&header.server_name(server)));
    Some(Clue::with_hunches(ClueId::LogRearranged, &seen, &last.causes()))
}

/// Returns a clue for the panic that ends these events, if it happened in a server's thread.
pub(super) fn before_panic(
    events: &[Event],
    cause: &Cause,
    thread: &str,
    header: &Header,
) -> Option<Clue> {
    let (name, _) = thread.split_once('/')?;
    let server = header.server_called(name)?;
    recent(events, server, header).or_else(|| {
        let is_about_index = ["index", "subtract"].iter().any(|it| cause.headline.contains(it));
        let is_snapshot = |it: &&Change| matches!(it.kind, Kind::Compacted(_) | Kind::Received(_));
        let changes = changes(events, server, header);
        let last = changes.iter().rfind(is_snapshot).filter(|_| is_about_index)?;
        Some(Clue::with_hunches(ClueId::LogRearranged, &last.text(name), &[OFFSET]))
    })
}
