//! The search for an order of one partition's operations (a linearization).
//!
//! The algorithm is Wing and Gong's (1993). An operation may come next if it was called before any
//! unplaced operation had returned. The search places such an operation and continues. At a dead
//! end it undoes the last operation and tries another one, in the order of their returns. Lowe
//! (2017) added the memo of dead ends ([`crate::memo`]): if a set of placed operations and a value
//! have failed before, they are not searched again. This implementation adds the greedy step. If
//! placing an operation cannot rule out an order ([`Placement::Greedily`]), the search places it
//! and tries no other in its place.
//!
//! A search can be stopped after any step and resumed.

use crate::frugal::Frugal;
use crate::memo::{DeadEndHashes, fingerprint, zobrist_key};
use crate::search_state::{Placement, SearchState};
use crate::timeline::{Interval, Timeline};
use std::collections::BTreeSet;

/// The result of running a search for some steps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SearchStatus {
    /// All operations that returned have been placed.
    Linearized,
    /// All possibilities were tried, and there is no order.
    Exhausted,
    Paused,
}

pub(crate) struct Search<S: SearchState> {
    state: S,
    timeline: Timeline,
    path: Vec<Move>,
    /// The set of placed operations, as the exclusive or of a random number for each.
    placed_hash: u128,
    /// Whether dead ends are remembered in `exact` and not in `hashes`.
    is_exact: bool,
    hashed_dead_ends: DeadEndHashes,
    /// Dead ends in full: one bit per operation, and the value.
    exact_dead_ends: BTreeSet<(Vec<u64>, S::Value)>,
    /// Present in a frugal search, which keeps its dead ends there.
    frugal: Option<Frugal<S::Value>>,
    /// Candidates are tried in the order of their returns. This is the rank of the last one tried
    /// here, or 0 if none has been tried.
    last_tried_rank: u32,
    /// The longest order found so far.
    longest_order: Vec<usize>,
    /// The number of candidates considered so far.
    pub steps: u64,
}

/// An operation to place next, or a placed one.
#[derive(Clone, Copy)]
struct Move {
    operation: usize,
    is_greedy: bool,
}

impl<S: SearchState> Search<S> {
    /// Starts a search with nothing placed. If `is_exact` is true, it remembers dead ends in full.
    pub(crate) fn new(mut state: S, times: Vec<Interval>, is_exact: bool) -> Search<S> {
        state.begin(&times);
        let mut timeline = Timeline::new(times);
        for operation in 0..timeline.times.len() {
            if timeline.times[operation].is_pending() && state.is_droppable(operation) {
                timeline.remove(operation);
            }
        }
        Search {
            state,
            timeline,
            path: Vec::new(),
            placed_hash: 0,
            is_exact,
            hashed_dead_ends: DeadEndHashes::default(),
            exact_dead_ends: BTreeSet::new(),
            frugal: None,
            last_tried_rank: 0,
            longest_order: Vec::new(),
            steps: 0,
        }
    }

    /// Makes a new search frugal, if its state allows that. It then finds an order whenever there
    /// is one, but its longest order may be shorter.
    pub(crate) fn frugal(mut self) -> Search<S> {
        let twins = self.state.become_frugal();
        self.frugal = twins.map(|twins| Frugal::new(twins, &mut self.timeline));
        self
    }

    /// Returns the number of remembered dead ends.
    pub(crate) fn dead_end_count(&self) -> usize {
        match &self.frugal {
            Some(frugal) => frugal.dead_end_count(),
            None => self.hashed_dead_ends.len() + self.exact_dead_ends.len(),
        }
    }

    /// Searches until there is a result, or until the total number of steps reaches `until`.
    /// Remembers up to `memory` dead ends.
    pub(crate) fn run(&mut self, until: u64, memory: usize) -> SearchStatus {
        loop {
            if self.timeline.first_to_return().is_none() {
                return SearchStatus::Linearized;
            }
            if self.steps >= until {
                return SearchStatus::Paused;
            }
            let is_open = match self.next_candidate() {
                Some(next) => self.try_next(next),
                None => {
                    self.remember_dead_end(memory);
                    false
                }
            };
            if !is_open && !self.backtrack() {
                return SearchStatus::Exhausted;
            }
        }
    }

    /// Returns the longest order found.
    pub(crate) fn longest_order(&mut self) -> Vec<usize> {
        self.update_longest();
        self.longest_order.clone()
    }

    /// Places these operations first. The search never undoes them.
    pub(crate) fn place_prefix(&mut self, order: &[usize]) {
        for &operation in order {
            let next = Move { operation, is_greedy: true };
            if self.state.can_place(operation) == Placement::No || !self.place(next) {
                return;
            }
        }
    }

    /// Returns the next candidate to try, or `None` if this is a dead end.
    fn next_candidate(&mut self) -> Option<Move> {
        let mut best = (u32::MAX, None);
        for operation in self.timeline.candidates() {
            self.steps += 1;
            match self.state.can_place(operation) {
                Placement::Greedily => return Some(Move { operation, is_greedy: true }),
                Placement::No => {}
                Placement::Yes => {
                    let rank = self.timeline.deadline_rank(operation);
                    if rank > self.last_tried_rank && rank < best.0 {
                        best = (rank, Some(Move { operation, is_greedy: false }));
                    }
                }
            }
        }
        best.1
    }

    /// Tries a candidate. Returns `false` if it leads to a known dead end.
    fn try_next(&mut self, next: Move) -> bool {
        if !next.is_greedy && self.last_tried_rank == 0 && self.is_known_dead_end() {
            return false;
        }
        if !self.place(next) {
            debug_assert!(!next.is_greedy, "a greedily chosen operation can be placed");
            self.last_tried_rank = self.timeline.deadline_rank(next.operation);
        }
        true
    }

    fn place(&mut self, next: Move) -> bool {
        let is_placed = self.state.place(next.operation);
        if is_placed {
            self.timeline.remove(next.operation);
            if let Some(frugal) = &mut self.frugal {
                frugal.place(next.operation, &mut self.timeline);
            }
            self.placed_hash ^= zobrist_key(next.operation as u64);
            self.path.push(next);
            self.last_tried_rank = 0;
        }
        is_placed
    }

    /// Goes back to the last choice. Returns `false` if there is none.
    fn backtrack(&mut self) -> bool {
        self.update_longest();
        while let Some(Move { operation, is_greedy }) = self.path.pop() {
            self.state.undo(operation);
            self.timeline.put_back(operation);
            if let Some(frugal) = &mut self.frugal {
                frugal.undo(operation, &mut self.timeline);
            }
            self.placed_hash ^= zobrist_key(operation as u64);
            if !is_greedy {
                self.last_tried_rank = self.timeline.deadline_rank(operation);
                return true;
            }
        }
        false
    }

    fn update_longest(&mut self) {
        if self.path.len() > self.longest_order.len() {
            self.longest_order.clear();
            self.longest_order.extend(self.path.iter().map(|step| step.operation));
        }
    }

    fn is_known_dead_end(&self) -> bool {
        if let Some(frugal) = &self.frugal {
            return frugal.is_known_dead_end(self.state.value());
        }
        match self.is_exact {
            true => {
                !self.exact_dead_ends.is_empty() && self.exact_dead_ends.contains(&self.exact_key())
            }
            false => self.hashed_dead_ends.contains(&self.dead_end_hash()),
        }
    }

    /// Remembers this dead end if the limit allows it.
    fn remember_dead_end(&mut self, memory: usize) {
        // If no operation is placed, this dead end ends the search, so there is no need to remember
        // it.
        if self.dead_end_count() >= memory || self.path.is_empty() {
            return;
        }
        if let Some(frugal) = &mut self.frugal {
            frugal.remember_dead_end(self.state.value());
        } else if self.is_exact {
            self.exact_dead_ends.insert(self.exact_key());
        } else {
            self.hashed_dead_ends.insert(self.dead_end_hash());
        }
    }

    fn dead_end_hash(&self) -> u128 {
        self.placed_hash ^ fingerprint(self.state.value())
    }

    fn exact_key(&self) -> (Vec<u64>, S::Value) {
        let mut bits = vec![0; self.timeline.times.len().div_ceil(64)];
        for step in &self.path {
            bits[step.operation / 64] |= 1 << (step.operation % 64);
        }
        (bits, self.state.value().clone())
    }
}
