//! A request carries the changes among its entries. It also carries the one at its previous index,
//! because that is how a new server learns the first members, which are at index 0.

// ---- raft/src/message.rs, at the task in AppendEntries
/// The changes of the members at `previous_index` and among the entries.
pub configurations: Configurations,

// ---- raft/src/replication.rs
impl State {
    /// A request with the entries from `next` on, or with the snapshot if the first of them is
    /// discarded (part 2D). `room` limits the bytes of entries: pass 0 for none, or else
    /// [`MAX_MESSAGE_BYTES`]. No other function builds an AppendEntries.
    fn request_from(&self, next: Index, room: usize) -> PeerRequest {
        if next <= self.log.snapshot_index() {
            return PeerRequest::Snapshot(self.snapshot_request());
        }
        let previous = next.previous();
        let entries = self.log.entries_from(next, room);
        let end = next + entries.len();
        PeerRequest::Entries(AppendEntries {
            term: self.term,
            leader: self.me,
            previous_index: previous,
            previous_term: self.log.term_at(previous).expect("the log has the entry before `next`"),
            entries,
            leader_commit: self.commit_index,
            configurations: self.log.configurations(previous..end),
        })
    }

    /// Appends the leader's entries if our log has the entry before them (rules 2 to 4), and
    /// commits up to min(leaderCommit, index of last new entry) (rule 5).
    fn append_after(&mut self, request: AppendEntries) -> AppendOutcome {
        let previous = request.previous_index;
        // What the snapshot covers is committed, so it equals the leader's.
        let is_covered = previous < self.log.snapshot_index();
        if !is_covered && !self.log.has(previous, request.previous_term) {
            return AppendOutcome::Conflict(self.conflict_at(previous));
        }
        let last_new = previous + request.entries.len();
        self.log.merge(previous, request.entries);
        self.log.configure(request.configurations);
        self.commit_index = self.commit_index.max(request.leader_commit.min(last_new));
        AppendOutcome::Matched
    }
}

// ---- raft/src/replication.rs, assumes: State::request_from, State::conflict_at

// ---- raft/src/log.rs, assumes: Log::configure, Log::configurations
