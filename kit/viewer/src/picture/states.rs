//! What was known about each server, row by row: for each field, the rows at which it changed and
//! its new values.

use crate::picture::rows::Row;
use serde::Serialize;
use trace::{Entries, Log, Role, Server};

/// Consecutive entries with the same term: the term, and the last index.
type Runs = Vec<(u64, u64)>;

/// The fields of a server. Every element begins with the row at which the field changed.
#[derive(Debug, Default, Serialize)]
pub(super) struct States {
    up: Vec<(usize, u8)>,
    connected: Vec<(usize, u8)>,
    term: Vec<(usize, u64)>,
    /// 0 follower, 1 candidate, 2 leader: the order of [`Role`].
    role: Vec<(usize, u8)>,
    vote: Vec<(usize, Option<usize>)>,
    commit: Vec<(usize, u64)>,
    applied: Vec<(usize, u64)>,
    snapshot: Vec<(usize, u64)>,
    members: Vec<(usize, Vec<usize>)>,
    /// For a leader: the row, the peer, and the peer's match index. `next` contains the peer's next
    /// index.
    matched: Vec<(usize, usize, u64)>,
    next: Vec<(usize, usize, u64)>,
    /// The first known index, the index from which on the log changed, and the terms of the entries
    /// from there on. The first run may begin earlier.
    log: Vec<(usize, u64, u64, Runs)>,
}

/// Returns the states of all servers at the rows that are kept. A change in a row that is left out
/// is shown in the next row that is kept.
pub(super) fn states(rows: &[Row<'_>], kept: &[bool], servers: usize) -> Vec<States> {
    let unknown = vec![0; servers];
    let first = Server { matched: unknown.clone(), next: unknown, ..Server::default() };
    let mut known = vec![&first; servers];
    let mut states: Vec<States> = Vec::new();
    states.resize_with(servers, States::default);
    let mut place = 0;
    for (row, is_kept) in rows.iter().zip(kept) {
        for (server, now) in &row.servers {
            let before = std::mem::replace(&mut known[*server], now);
            states[*server].add(place, before, now);
        }
        place += usize::from(*is_kept);
    }
    states
}

impl States {
    /// Adds the fields that have changed. If a field changes several times at one row, the last
    /// value counts.
    fn add(&mut self, row: usize, before: &Server, now: &Server) {
        push_change(&mut self.up, row, [before, now].map(|it| u8::from(it.is_up)));
        push_change(&mut self.connected, row, [before, now].map(|it| u8::from(it.is_connected)));
        push_change(&mut self.term, row, [before, now].map(|it| it.term));
        push_change(&mut self.role, row, [before, now].map(|it| it.role as u8));
        push_change(&mut self.vote, row, [before, now].map(|it| it.vote));
        push_change(&mut self.commit, row, [before, now].map(|it| it.commit));
        push_change(&mut self.applied, row, [before, now].map(|it| it.applied));
        push_change(&mut self.snapshot, row, [before, now].map(|it| it.snapshot));
        push_change(&mut self.members, row, [before, now].map(|it| it.members.clone()));
        push_peer_changes(&mut self.matched, row, &before.matched, &now.matched);
        push_peer_changes(&mut self.next, row, &before.next, &now.next);
        if before.log != now.log {
            self.record_log_change(row, &before.log, &now.log);
        }
    }

    fn record_log_change(&mut self, row: usize, before: &Log, now: &Log) {
        let mut from = match before.first_difference(now) {
            _ if before.first() != now.first() => now.first(),
            Some(different) => different,
            None => before.last().min(now.last()) + 1,
        };
        if let Some((_, _, earlier, _)) = self.log.pop_if(|last| last.0 == row) {
            from = from.min(earlier);
        }
        // Index 0 is not an entry.
        let (first, from) = (now.first().max(1), from.max(1));
        let runs = now.runs_from(from).map(|run| (run.term, run.last)).collect();
        self.log.push((row, first, from, runs));
    }

    /// Returns the rows at which the server becomes the leader.
    pub(super) fn elections(&self) -> impl Iterator<Item = usize> + '_ {
        let leads = |(_, role): &&(usize, u8)| *role == Role::Leader as u8;
        self.role.iter().filter(leads).map(|(row, _)| *row)
    }
}

fn push_change<V: PartialEq>(column: &mut Vec<(usize, V)>, row: usize, [before, now]: [V; 2]) {
    if before != now {
        column.pop_if(|last| last.0 == row);
        column.push((row, now));
    }
}

fn push_peer_changes(
    column: &mut Vec<(usize, usize, u64)>,
    row: usize,
    before: &[u64],
    now: &[u64],
) {
    let peers = before.iter().zip(now).enumerate();
    for (peer, (_, now)) in peers.filter(|(_, (before, now))| before != now) {
        let same = column.iter_mut().rev().take_while(|it| it.0 == row).find(|it| it.1 == peer);
        match same {
            Some(it) => it.2 = *now,
            None => column.push((row, peer, *now)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// At each of these rows, a server has entries of these terms, and these next indexes.
    fn states(rows: &[(usize, &[u64], [u64; 3])]) -> States {
        let mut states = States::default();
        let mut before = Server { next: vec![0; 3], ..Server::default() };
        for (row, terms, next) in rows {
            let mut now = Server { next: next.to_vec(), ..Server::default() };
            (1..).zip(*terms).for_each(|(index, term)| now.log.push(index, *term));
            states.add(*row, &before, &now);
            before = now;
        }
        states
    }

    #[test]
    fn changes_at_one_row_are_one_change() {
        let [three, four] = [&[3; 10][..], &[3, 3, 3, 3, 3, 3, 3, 4, 4, 4]];
        let next = [[4, 0, 4], [5, 0, 4], [6, 0, 4]];
        let all = states(&[(0, three, next[0]), (0, three, next[1]), (2, &four[..9], next[2])]);
        assert_eq!(all.next, [(0, 0, 5), (0, 2, 4), (2, 0, 6)]);
        let all = states(&[(0, three, [0; 3]), (2, &four[..9], [0; 3]), (2, four, [0; 3])]);
        assert_eq!(all.log, [(0, 1, 1, vec![(3, 10)]), (2, 1, 8, vec![(4, 10)])]);
        let all = states(&[(5, three, [0; 3]), (5, &three[..3], [0; 3])]);
        assert_eq!(all.log, [(5, 1, 1, vec![(3, 3)])], "entries were dropped");
    }
}
