//! Changes the members of a cluster, unless the change would leave it without a majority.
//!
//! New members count as soon as the leader appends them. If no majority of them answers, the change
//! is never committed, and no later change can undo it.

use crate::admin::{Admin, Status};
use crate::client::ClusterClient;
use crate::program::{DEFAULT_TIMEOUT, run_with_timeout};
use labrt::thread;
use labrt::time::{Duration, Instant};
use raft::ServerId;
use std::collections::BTreeSet;

/// How long a server that a change needs may be silent before the change is refused.
const SILENCE_LIMIT: Duration = Duration::from_secs(2);

/// The state of a cluster whose last change of members is committed.
pub(crate) struct CommittedMembers {
    leader: usize,
    pub(crate) term: u64,
    pub(crate) members: BTreeSet<ServerId>,
}

impl ClusterClient {
    /// Makes server `id` a member, or removes it if `joins` is false. Waits until a majority of the
    /// new members has agreed, for at most 8 s.
    ///
    /// # Errors
    /// The reason why the change is impossible or unsafe, or was not made in time.
    pub fn change_members(&self, id: usize, joins: bool) -> Result<(), String> {
        self.change_members_within(id, joins, DEFAULT_TIMEOUT)
    }

    /// Works like [`ClusterClient::change_members`], with this time limit.
    ///
    /// # Errors
    /// The reason why the change is impossible or unsafe, or was not made in time.
    pub fn change_members_within(
        &self,
        id: usize,
        joins: bool,
        limit: Duration,
    ) -> Result<(), String> {
        let (began, mut has_asked, mut unsafe_since) = (Instant::now(), false, None);
        let left = || limit.saturating_sub(began.elapsed());
        let mut obstacle = None;
        while let Some(now) = self.committed_members(left()) {
            if has_asked && now.members.contains(&ServerId(id)) == joins {
                return Ok(());
            }
            let wanted = members_after_change(&now.members, id, joins)?;
            let servers = self.clone();
            let Some(statuses) = run_with_timeout(left(), move || servers.statuses()) else {
                break;
            };
            obstacle = find_obstacle(&now, &wanted, &statuses);
            if obstacle.is_none() {
                let request = Admin::ChangeMembers(wanted);
                let _ = self.ends[now.leader].call_within(&request, left().min(SILENCE_LIMIT));
                (has_asked, unsafe_since) = (true, None);
            } else if unsafe_since.get_or_insert_with(Instant::now).elapsed() >= SILENCE_LIMIT {
                break;
            }
        }
        let change = format!("{} S{id}", if joins { "add" } else { "remove" });
        Err(match (has_asked, obstacle) {
            (true, _) => format!(
                "`{change}` was not confirmed in time, but may still take effect: check `status`"
            ),
            (false, Some(obstacle)) => format!("cannot {change}: {obstacle}"),
            (false, None) => format!(
                "cannot {change}: no leader answered within {} s. A majority of the members must \
                 be up and connected",
                limit.as_secs()
            ),
        })
    }

    /// Returns the committed members, or `None` if no leader confirms them within `limit`.
    pub(crate) fn committed_members(&self, limit: Duration) -> Option<CommittedMembers> {
        let (servers, began) = (self.clone(), Instant::now());
        let settle = move || {
            let (mut clerk, mut before) = (servers.clerk(), None);
            while began.elapsed() < limit {
                thread::sleep(Duration::from_millis(50));
                // A leader changes the members only after an entry of its own term is committed.
                clerk.get("");
                let now = servers.leader().map(|(leader, it)| (leader, it.term, it.members));
                // If nothing changed during the Get, these members are committed.
                if now.is_some() && now == before {
                    return now.map(|(leader, term, members)| CommittedMembers {
                        leader,
                        term,
                        members,
                    });
                }
                before = now;
            }
            None
        };
        run_with_timeout(limit, settle).flatten()
    }
}

/// Returns the members after the change, or the reason why there is nothing to change.
fn members_after_change(
    members: &BTreeSet<ServerId>,
    id: usize,
    joins: bool,
) -> Result<BTreeSet<ServerId>, String> {
    let (server, mut wanted) = (ServerId(id), members.clone());
    let differs = if joins { wanted.insert(server) } else { wanted.remove(&server) };
    let problem = match differs {
        _ if members.is_empty() => "needs your Raft's optional part on changing the members",
        true if wanted.is_empty() => "is the only member: add another server first",
        true => return Ok(wanted),
        false if joins => "is already a member",
        false => "is not a member",
    };
    Err(format!("S{id} {problem}"))
}

/// Returns the reason why the cluster cannot continue with the members `wanted`, if there is one.
fn find_obstacle(
    now: &CommittedMembers,
    wanted: &BTreeSet<ServerId>,
    statuses: &[Option<Status>],
) -> Option<String> {
    let is_silent = |server: &&ServerId| {
        let status = statuses.get(server.0).and_then(Option::as_ref);
        // A member in another term answers the operator, but does not hear from the leader.
        let follows = |status: &Status| status.term == now.term || !now.members.contains(server);
        !status.is_some_and(|status| !status.cut && follows(status))
    };
    if let Some(joining) = wanted.difference(&now.members).find(is_silent) {
        return Some(format!("S{} does not answer. Start or reconnect it first", joining.0));
    }
    let silent: Vec<&ServerId> = wanted.iter().filter(is_silent).collect();
    (2 * silent.len() >= wanted.len()).then(|| {
        format!(
            "the members {} would have no majority without an answer from {}. Start or remove \
             the silent servers first",
            format_servers(wanted),
            format_servers(silent)
        )
    })
}

fn format_servers<'a>(servers: impl IntoIterator<Item = &'a ServerId>) -> String {
    servers.into_iter().map(|server| format!("S{}", server.0)).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests;
