//! Which operation is in which entry of a service's log.
//!
//! The kit cannot decode a command. But if the handler of a client's request appends an entry, that
//! entry is the request's. So the commands are unknown if another thread appends them.

use super::Operation;
use crate::picture::rows::{Kind, Row};
use crate::words;
use serde::Serialize;
use std::collections::BTreeMap;
use trace::file::Header;
use trace::{Entries as _, EventKind, Party};

/// An entry that a server has committed.
#[derive(Debug, Serialize)]
pub(super) struct Command {
    /// The row from which it is known to be committed.
    committed: usize,
    /// The position of its group.
    group: usize,
    index: u64,
    term: u64,
    /// The position among the service's operations.
    pub operation: usize,
}

#[derive(Default)]
pub(super) struct Commands {
    /// The operation for which each call was sent, by the call's number.
    operations: BTreeMap<u64, usize>,
    /// The operations of the entries that are not committed, by their group, index and term.
    open: BTreeMap<(usize, u64, u64), usize>,
    pub committed: Vec<Command>,
}

impl Commands {
    /// `pending` has the position of each client's present operation.
    pub(super) fn see(
        &mut self,
        row: &Row<'_>,
        place: usize,
        pending: &BTreeMap<usize, usize>,
        operations: &[Operation],
        header: &Header,
    ) {
        if let EventKind::Sent { call, .. } = &row.event.what
            && let Some(Party::Client(client)) = call.from
            && let Some(position) = pending.get(&client)
        {
            // With several groups, a clerk also queries the controller, and a controller's
            // operation consists of several commands.
            let is_on_key = operations[*position].key.is_some() && row.kind != Kind::Poll;
            if is_on_key || header.groups.len() <= 1 {
                self.operations.insert(call.number, *position);
            }
        }
        if let Some(entry) = row.appended
            && let Some(server) = words::server(&row.event, header)
            && let Some(operation) = self.operations.get(&entry.call)
        {
            self.open.insert((group_of(server, header), entry.index, entry.term), *operation);
        }
        for (server, state) in &row.servers {
            let group = group_of(*server, header);
            let covered = self.open.range((group, 0, 0)..=(group, state.commit, u64::MAX));
            let has_entry = |(_, index, term): &_| state.log.term_at(*index) == Some(*term);
            for key in Vec::from_iter(covered.map(|(key, _)| *key).filter(has_entry)) {
                let (_, index, term) = key;
                let command =
                    |operation| Command { committed: place, group, index, term, operation };
                self.committed.extend(self.open.remove(&key).map(command));
            }
        }
    }
}

fn group_of(server: usize, header: &Header) -> usize {
    let mut end = 0;
    let mut ends = header.groups.iter().map(|group| {
        end += group.servers;
        end
    });
    ends.position(|end| server < end).unwrap_or(0)
}
