//! Checks all partitions in rounds. In each round, every undecided partition may take twice as many
//! steps as in the round before.
//!
//! The history is illegal as soon as one partition is. The rounds find such a partition quickly,
//! even if the search of another one would take very long.

use crate::explain::explain;
use crate::limits::Limits;
use crate::partition::{OrderingProblem, Partition};
use crate::search::{Search, SearchStatus};
use crate::search_state::SearchState;
use crate::sole_writers::Decision;
use crate::verdict::{Checked, Verdict};

/// The number of steps in a partition's first turn.
const FIRST_ROUND_STEPS: u64 = 1 << 14;

/// The number of steps between two checks of the time limit.
const STEPS_PER_TIME_CHECK: u64 = 1 << 16;

/// Decides whether every partition has an order. If one has none, explains why.
pub(crate) fn check_partitions<P: Partition>(partitions: &[P], limits: &Limits<'_>) -> Checked {
    let mut turns = RoundRobin { limits, steps: 0, dead_ends: 0 };
    let verdict = turns.run_rounds(partitions);
    Checked { verdict, steps: turns.steps, dead_ends: turns.dead_ends }
}

struct RoundRobin<'a> {
    limits: &'a Limits<'a>,
    /// The steps taken by all searches together.
    steps: u64,
    /// The dead ends remembered by all searches together.
    dead_ends: usize,
}

impl RoundRobin<'_> {
    fn run_rounds<P: Partition>(&mut self, partitions: &[P]) -> Verdict {
        let mut open: Vec<(&P, Option<Search<P::State>>)> =
            partitions.iter().map(|partition| (partition, None)).collect();
        let mut slice = FIRST_ROUND_STEPS;
        while !open.is_empty() {
            let mut still_open = Vec::new();
            for (partition, begun) in open {
                let longest = match begun.map_or_else(|| self.start_search(partition), Ok) {
                    Err(Decision::Order(_)) => continue,
                    Err(Decision::NoOrder) => Vec::new(),
                    Ok(mut search) => match self.run_slice(&mut search, slice) {
                        None => return Verdict::Unknown,
                        Some(SearchStatus::Linearized) => continue,
                        Some(SearchStatus::Exhausted) => search.longest_order(),
                        Some(SearchStatus::Paused) => {
                            still_open.push((partition, Some(search)));
                            continue;
                        }
                    },
                };
                return Verdict::Illegal(Box::new(explain(partition, longest, self.limits)));
            }
            open = still_open;
            slice *= 2;
        }
        Verdict::Ok
    }

    /// Starts a search. If no search is needed and enough steps are left, returns the decision
    /// instead.
    fn start_search<P: Partition>(&mut self, partition: &P) -> Result<Search<P::State>, Decision> {
        let question = OrderingProblem::for_partition(partition, self.limits.prunes);
        let (took, left) = (partition.len() as u64, self.limits.steps.saturating_sub(self.steps));
        let may_decide = self.limits.may_skip_search() && took <= left;
        let Some(decision) = may_decide.then(|| question.decide_without_search()).flatten() else {
            return Ok(question.search(self.limits.is_exact));
        };
        self.steps += took;
        Err(decision)
    }

    /// Continues a search for a slice of steps. Returns `None` if it reaches the limits.
    fn run_slice<S: SearchState>(
        &mut self,
        search: &mut Search<S>,
        slice: u64,
    ) -> Option<SearchStatus> {
        let slice_end = search.steps.saturating_add(slice);
        loop {
            let (steps_before, dead_ends_before) = (search.steps, search.dead_end_count());
            let left = self.limits.steps.saturating_sub(self.steps);
            let until = slice_end.min(steps_before + left.min(STEPS_PER_TIME_CHECK));
            let memory = dead_ends_before + self.limits.dead_ends.saturating_sub(self.dead_ends);
            let progress = search.run(until, memory);
            self.steps += search.steps - steps_before;
            self.dead_ends += search.dead_end_count() - dead_ends_before;
            match progress {
                SearchStatus::Paused if self.is_limit_reached() => return None,
                SearchStatus::Paused if search.steps < slice_end => {}
                _ => return Some(progress),
            }
        }
    }

    fn is_limit_reached(&self) -> bool {
        self.steps >= self.limits.steps || self.limits.is_time_up.is_some_and(|is_up| is_up())
    }
}
