//! Follows a wait to its end: from a move to the group that it waits for, and on to the move that
//! this group waits for. Each link has an earlier configuration than the last, so a chain ends.

use super::groups::Groups;
use viewer::Move;

/// Who waits for whom. The clue and the story both come from it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Chain {
    /// Each move waits for a group that has not finished the next one.
    pub moves: Vec<Move>,
    /// The group that is behind, although no group owes it a shard. Without one, the last move
    /// itself makes no progress.
    pub idle_group: Option<u64>,
}

impl Chain {
    pub(super) fn from_move(first: Move, groups: &Groups<'_>) -> Option<Chain> {
        let mut chain = match first.lagging_group() {
            Some(group) => Chain::from_group(group, groups)?,
            None => Chain { moves: Vec::new(), idle_group: None },
        };
        chain.moves.insert(0, first);
        Some(chain)
    }

    /// Begins at a group that is behind. Returns `None` if a group waits for a shard whose sender
    /// is unknown, because no group has reported the configuration before the move.
    pub(super) fn from_group(group: u64, groups: &Groups<'_>) -> Option<Chain> {
        let first = groups.moves_of(group).into_iter().next();
        match first.or_else(|| groups.awaited_deletion(group)) {
            Some(first) => Chain::from_move(first, groups),
            None if groups.shards().waits_for_any_shard(group) => None,
            None => Some(Chain { moves: Vec::new(), idle_group: Some(group) }),
        }
    }

    /// Returns the groups that wait for nobody else, so that one of them has to act.
    pub(crate) fn last_groups(&self) -> Vec<u64> {
        match (self.idle_group, self.moves.last()) {
            (Some(group), _) => vec![group],
            (None, Some(last)) => vec![last.from, last.to],
            (None, None) => Vec::new(),
        }
    }
}
