//! A removed server gets heartbeats for one more second after the commit, which tell it to start no
//! elections. Then its `Progress` goes, even if it never answered, and its replicator waits.

// ---- raft/src/progress.rs, at the task in Progress
/// When the peer's removal was last seen uncommitted. `None` unless we have removed it.
pub(crate) removed_at: Option<Instant>,

// ---- raft/src/progress.rs, at the task in Progress::new
removed_at: None,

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
        if let Some(progress) = self.progress(server, self.term) {
            progress.removed_at = (!joins).then_some(now);
        }
        let index = self.log.append(Entry { term: self.term, command: Bytes::new() });
        self.log.configure(Configurations::from([(index, members)]));
        self.advance_commit(); // The majority may be smaller now.
        Some((index, self.term))
    }

    /// Stops sending to the servers whose removal has been committed for a second.
    pub(crate) fn drop_removed_peers(&mut self, now: Instant) {
        let is_committed = self.log.configured_at() <= self.commit_index;
        let Role::Leader { followers } = &mut self.role else { return };
        followers.retain(|_, progress| {
            let Some(removed_at) = &mut progress.removed_at else { return true };
            if !is_committed {
                *removed_at = now;
            }
            now < *removed_at + std::time::Duration::from_secs(1)
        });
    }
}

// ---- raft/src/election.rs
impl State {
    /// What the ticker does now: start an election at the deadline (5.2), or wait for it.
    pub(crate) fn tick(&mut self, now: Instant) -> Decision<TickAction> {
        self.drop_removed_peers(now);
        if self.is_leader() && !self.has_left() {
            // Once we have left, the deadline stops moving, and we step down when it passes.
            self.reset_election_timer(now);
            return Decision::WaitUntil(now + crate::timing::HEARTBEAT_INTERVAL);
        }
        if now < self.election_deadline {
            return Decision::WaitUntil(self.election_deadline);
        }
        if self.is_leader() {
            self.become_follower(now);
            return Decision::Act(TickAction::SteppedDown);
        }
        if self.has_left() {
            self.reset_election_timer(now);
            return Decision::WaitUntil(self.election_deadline);
        }
        Decision::Act(TickAction::Election(self.start_election(now)))
    }
}

// ---- raft/src/replication.rs, assumes: State::progress
