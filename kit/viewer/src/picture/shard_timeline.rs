//! The shards of a sharded service, row by row: what each group has, what is missing, and how
//! shards move from group to group.

use crate::picture::rows::Row;
use crate::shards::{ShardState, Shards};
use course::SortedMap;
use serde::Serialize;
use trace::file::{Group, Header};
use trace::{Event, EventKind, ShardFact};

/// What the page knows about shards. The page identifies a group by its position among the groups
/// of the run.
#[derive(Debug, Default, Serialize)]
pub(super) struct ShardTimeline {
    /// The number of shards.
    count: usize,
    /// The row from which the state holds, the group, its configuration, and a letter for each
    /// shard: the group serves the shard (`s`), waits for it (`w`), still keeps what it gave up
    /// (`k`), or has nothing (`-`).
    states: Vec<(usize, usize, u64, String)>,
    /// The rows at which the missing shards change, with a description of what is missing from then
    /// on.
    missing: Vec<(usize, String)>,
    /// The shards that moved: the shard, the row and the group that gave it up, and the row (0 if
    /// there is none) and the group that received it.
    moves: Vec<[usize; 5]>,
    /// The shards that were given up and have not arrived yet: positions in `moves`.
    #[serde(skip)]
    under_way: SortedMap<usize, usize>,
    #[serde(skip)]
    known: Shards,
    /// The position of each group, by its number.
    #[serde(skip)]
    position_by_group: SortedMap<u64, usize>,
}

impl ShardTimeline {
    /// Returns the shards of a run, if its servers have reported anything about shards. A change in
    /// a row that is left out is shown in the next row that is kept.
    pub(super) fn of(rows: &[Row<'_>], kept: &[bool], header: &Header) -> Option<ShardTimeline> {
        let place = |(place, group): (usize, &Group)| Some((group.name.parse().ok()?, place));
        let mut moving = ShardTimeline {
            known: Shards::new(header),
            position_by_group: header.groups.iter().enumerate().filter_map(place).collect(),
            ..ShardTimeline::default()
        };
        let mut place = 0;
        for (row, is_kept) in rows.iter().zip(kept) {
            moving.see(place, &row.event);
            place += usize::from(*is_kept);
        }
        moving.known.has_reports().then_some(moving)
    }

    fn see(&mut self, row: usize, event: &Event) {
        let EventKind::Sharded { server, did } = &event.what else { return };
        let (true, Some(group)) = (self.known.see(event), self.known.group_of(server.server))
        else {
            return;
        };
        self.count = self.known.count();
        let (known, place) = (&self.known.groups()[&group], self.position_by_group[&group]);
        let letter = |shard| match known.held(shard).map(|held| held.hold) {
            Some(ShardState::Serves) => 's',
            Some(ShardState::Waits) => 'w',
            Some(ShardState::Keeps) => 'k',
            Some(ShardState::Deleted) | None => '-',
        };
        let letters = (0..self.count).map(letter).collect();
        self.states.push((row, place, known.configuration, letters));
        match did {
            ShardFact::GaveUp { shard, .. } => {
                self.under_way.insert(*shard, self.moves.len());
                self.moves.push([*shard, row, place, 0, place]);
            }
            ShardFact::Installed { shard, .. } => {
                if let Some(it) = self.under_way.remove(shard) {
                    (self.moves[it][3], self.moves[it][4]) = (row, place);
                }
            }
            _ => {}
        }
        // The new owner may be reported after the shard was given up.
        for (shard, it) in &self.under_way {
            let owner = self.known.owner(*shard);
            self.moves[*it][4] =
                self.position_by_group.get(&owner).copied().unwrap_or(self.moves[*it][2]);
        }
        let missing = self.known.missing().join("\n");
        if self.missing.last().map_or("", |(_, last)| last) != missing {
            self.missing.push((row, missing));
        }
    }
}
