//! The members exist only in the log, so truncating a change undoes it. A leader first commits an
//! entry of its own term, because until then an earlier leader's change might still be committed.

// ---- raft/src/members.rs
impl State {
    /// A leader changes the members by one server (dissertation, 4.1).
    pub(crate) fn change_members(
        &mut self,
        members: BTreeSet<ServerId>,
        now: Instant,
    ) -> Option<(Index, Term)> {
        let present: BTreeSet<ServerId> = self.members().collect();
        let changed: Vec<ServerId> = present.symmetric_difference(&members).copied().collect();
        let [server] = changed[..] else { return None };
        let is_possible = !members.is_empty() && server.0 < self.servers;
        let is_settled = self.log.configured_at() <= self.commit_index
            && self.log.has(self.commit_index, self.term);
        if !self.is_leader() || !is_possible || !is_settled {
            return None;
        }
        let joins = members.contains(&server);
        if joins && !self.has_caught_up(server, now) {
            return None;
        }
        let index = self.log.append(Entry { term: self.term, command: Bytes::new() });
        self.log.configure(Configurations::from([(index, members)]));
        self.advance_commit(); // The majority may be smaller now.
        Some((index, self.term))
    }
}

// ---- raft/src/log.rs, at the task in Log::truncate
self.configurations.retain(|&index, _| index < first);

// ---- raft/src/log.rs
impl Log {
    /// Merges the entries that a leader sent after `previous` (rules 3 and 4 of AppendEntries in
    /// figure 2). From the first conflicting entry on (same index, different term), ours are
    /// truncated and replaced. Entries that the log or the snapshot already has are skipped, so a
    /// late or repeated message drops nothing.
    pub(crate) fn merge(&mut self, previous: Index, entries: Vec<Entry>) {
        let mut index = previous;
        for entry in entries {
            index = index.next();
            if index <= self.snapshot_index || self.has(index, entry.term) {
                continue;
            }
            if index <= self.last() {
                self.truncate(index);
            }
            self.append(entry);
        }
    }
}

// ---- raft/src/log.rs, assumes: Log, Log::truncate, Log::configure, Log::configured_at

// ---- raft/src/members.rs, assumes: State::is_member, State::has_caught_up
