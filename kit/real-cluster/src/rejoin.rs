//! Lets a removed server return with an empty disk, in a cluster whose members can change.
//!
//! The current members no longer rely on such a server. But a server that missed the removal still
//! counts it, and the two could form a majority of earlier members. So the returning server ignores
//! leaders from before its removal. It also stays out of elections until it has the committed log.

use crate::client::ClusterClient;
use crate::config::Config;
use crate::interceptor::intercept;
use crate::members::MembershipGuard;
use crate::program::DEFAULT_TIMEOUT;
use labrpc::{ClientEnd, Fact};
use labrt::thread;
use labrt::time::Duration;
use raft::ServerId;
use std::sync::Arc;

/// A leader forgets how far a removed server's log went once the server has been silent this long.
const LEADER_FORGETS_AFTER: Duration = Duration::from_secs(2);

/// Asks the cluster whether server `id` has been removed. Returns the term in which a leader
/// confirmed that.
pub(crate) fn confirm_removal(config: &Config, id: usize) -> Result<u64, String> {
    let Some(now) = ClusterClient::connect(config)?.committed_members(DEFAULT_TIMEOUT) else {
        return Err(format!("no leader confirms that S{id} was removed: start the members first"));
    };
    if now.members.is_empty() || now.members.contains(&ServerId(id)) {
        return Err(format!(
            "S{id} is still a member: run `raftlab-client remove {id}`, start S{id} with \
             --data-is-lost, and then run `raftlab-client add {id}`"
        ));
    }
    thread::sleep(LEADER_FORGETS_AFTER);
    Ok(now.term)
}

/// Filters the requests from or to a returning server. Other servers' requests all pass.
pub(crate) fn filter_until_caught_up(end: ClientEnd, members: Arc<MembershipGuard>) -> ClientEnd {
    if members.removed_in().is_none() {
        return end;
    }
    intercept(end, move |sent, call| {
        let sent = sent.filter(|sent| **sent != Fact::Other);
        let Some((removed_in, sent)) = members.removed_in().zip(sent) else { return call() };
        if sent.term() < removed_in || matches!(sent, Fact::RequestVote { .. }) {
            return None;
        }
        let answer = call()?;
        if answer.fact.as_ref().is_some_and(|reply| completes_log(sent, reply)) {
            members.record_caught_up();
        }
        Some(answer)
    })
}

/// Whether the receiver of `sent` has all entries that the leader knows to be committed.
fn completes_log(sent: &Fact, reply: &Fact) -> bool {
    let Fact::AppendEntries { previous_index, entry_terms, commit, .. } = sent else {
        return false;
    };
    matches!(reply, Fact::Appended { matched: true, .. })
        && previous_index.saturating_add(entry_terms.len()) >= *commit
}

#[cfg(test)]
mod tests;
