//! `persist` runs after every rule, and most rules change nothing. So the disk begins with a short
//! summary, which tells whether anything has changed, and which entries are new.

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
}

// ---- raft/src/raft.rs, at the task in Raft::finish_step
state.persist(&self.shared.persister);
