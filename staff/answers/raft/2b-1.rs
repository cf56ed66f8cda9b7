//! An entry with the same index and term is the same entry, so `merge` skips it. Only a different
//! term truncates the log, because a late message may end before the log does.

// ---- raft/src/log.rs
impl Log {
    /// The entry at `index`.
    ///
    /// # Panics
    /// If the log does not have the entry. The sentinel does not count as an entry.
    pub(crate) fn entry(&self, index: Index) -> &Entry {
        assert!(index > self.snapshot_index, "the log has no entry at index {index}");
        &self.entries[index - self.snapshot_index]
    }

    /// Merges the entries that a leader sent after `previous` (rules 3 and 4 of AppendEntries in
    /// figure 2). From the first conflicting entry on (same index, different term), ours are
    /// truncated and replaced. Entries that the log or the snapshot already has are skipped, so a
    /// late or repeated message drops nothing.
    pub(crate) fn merge(&mut self, previous: Index, entries: Vec<Entry>) {
        let mut index = previous;
        for entry in entries {
            index = index.next();
            if self.has(index, entry.term) {
                continue;
            }
            if index <= self.last() {
                self.truncate(index);
            }
            self.append(entry);
        }
    }
}

// ---- raft/src/log.rs, assumes: Log::truncate
