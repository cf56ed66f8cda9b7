//! `restore` must read exactly what `persist` wrote, so both are shown: a summary, and then the
//! entries. The commit index is not saved, because the next leader tells it.

// ---- raft/src/persist.rs
/// What the disk has before the entries of the log. Logs with the same last entry are equal (Log
/// Matching), so the state has changed only if its summary has.
#[derive(PartialEq, serde::Serialize, serde::Deserialize)]
struct Summary {
    term: crate::Term,
    voted_for: Option<crate::ServerId>,
    last: crate::Index,
    last_term: crate::Term,
}

impl State {
    /// Saves the persistent state if it has changed. To be called before the lock is released, so
    /// that it is saved before any message mentions the change (figure 2: "updated on stable
    /// storage before responding to RPCs").
    pub(crate) fn persist(&mut self, persister: &Persister) {
        let summary = Summary {
            term: self.term,
            voted_for: self.voted_for,
            last: self.log.last(),
            last_term: self.log.last_term(),
        };
        let saved = persister.state();
        let mut decoder = labgob::Decoder::new(&saved);
        let before: Option<Summary> = decoder.decode().ok();
        if before.as_ref() == Some(&summary) {
            return;
        }
        let mut bytes = labgob::encode(&summary);
        let mut index = crate::Index(0);
        // If the log has only grown, its saved entries need not be encoded again.
        if let Some(before) = before
            && self.log.has(before.last, before.last_term)
        {
            bytes.extend_from_slice(&saved[decoder.position()..]);
            index = before.last;
        }
        while index < summary.last {
            index = index.next();
            bytes.extend(labgob::encode(self.log.entry(index)));
        }
        persister.save(bytes, bytes::Bytes::new());
    }

    /// Restores the saved state, if there is one. Only what the snapshot covers is known to be
    /// committed, and the service starts from the snapshot by itself.
    ///
    /// # Panics
    /// If the saved bytes do not come from `persist`.
    pub(crate) fn restore(&mut self, persister: &Persister) {
        let saved = persister.state();
        if saved.is_empty() {
            return;
        }
        let mut decoder = labgob::Decoder::new(&saved);
        let summary: Summary = decoder.decode().expect("`persist` saves a summary first");
        self.term = summary.term;
        self.voted_for = summary.voted_for;
        while !decoder.is_empty() {
            self.log.append(decoder.decode().expect("only entries follow the summary"));
        }
    }
}

// ---- raft/src/raft.rs, at the task in Raft::new
state.restore(&persister);
