//! Finds a leader that does not tell a follower what it knows.

use super::{LeaderAndFollower, Repeats, leader_and_follower};
use crate::{Finding, sentence};
use course::SortedMap;
use std::time::Duration;
use trace::{Append, Event, EventKind};
use viewer::ClusterState;

/// A leader sends about ten heartbeats in this time.
const MAX_SILENCE: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(super) struct Sending {
    /// When each server last sent anything to another.
    last: SortedMap<LeaderAndFollower, Duration>,
    /// The consecutive requests with the same leaderCommit, which is below what their sender has
    /// applied.
    outdated: SortedMap<LeaderAndFollower, (u64, Repeats)>,
}

impl Sending {
    pub(super) fn see(&mut self, event: &Event, cluster: &ClusterState) {
        let EventKind::Sent { call } = &event.what else { return };
        let Some(way) = leader_and_follower(call) else { return };
        self.last.insert(way, event.at);
        let (Some(append), Some(sender)) = (Append::of_call(call), cluster.servers.get(way.0))
        else {
            return;
        };
        let known = self.outdated.remove(&way).filter(|(commit, _)| *commit == append.commit);
        // A leader may send no commit index beyond the entries of the request.
        if append.commit < sender.applied.min(trace::Entries::last(&append)) {
            let mut repeats = known.map_or(Repeats::none_since(event.at), |(_, repeats)| repeats);
            repeats.add(event.at);
            self.outdated.insert(way, (append.commit, repeats));
        }
    }

    pub(super) fn clue(
        &self,
        now: Duration,
        leader: usize,
        cluster: &ClusterState,
    ) -> Option<Finding> {
        let (known, name) = (&cluster.servers[leader], cluster.header.server_name(leader));
        let followers = cluster.servers.iter().enumerate();
        followers.filter(|(_, it)| it.is_up && it.is_connected).find_map(|(follower, it)| {
            let (way, other) = ((leader, follower), cluster.header.server_name(follower));
            let last = *self.last.get(&way).filter(|_| follower != leader)?;
            if now.saturating_sub(last) >= MAX_SILENCE {
                let seen = sentence!("sent-nothing", leader = &name, follower = other, last);
                let mistakes = [
                    "heartbeats-missing",
                    "calls-one-by-one",
                    "sender-stopped",
                    "timer-never-elapses",
                ];
                return Some(Finding::clue("follower-sent-nothing", seen, mistakes));
            }
            let (commit, repeats) = self.outdated.get(&way)?;
            let seen = sentence!(
                "commit-index-not-sent",
                leader = &name,
                applied = known.applied,
                count = repeats.count,
                follower = other,
                commit = *commit,
            );
            (repeats.is_standstill() && it.applied < known.applied)
                .then(|| Finding::clue("commit-index-not-sent", seen, ["leader-commit-outdated"]))
        })
    }
}
