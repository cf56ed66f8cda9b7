//! The ground truth of a group: every server's real state, and the entries that are committed. The
//! rules use it to accept a value that is true, although no message justifies it.

use crate::group::Group;
use crate::incarnation::Change;
use crate::members::Members;
use crate::server::{Server, has_entry};
use course::SortedMap;
use std::cell::RefCell;
use std::collections::BTreeSet;
use trace::states::{Record, State};
use trace::{Entries as _, EventKind, Role};

/// The facts about a whole group, whether a server knows them or not.
pub(crate) struct GroundTruth<'r> {
    pub(crate) servers: usize,
    pub(crate) persistence: bool,
    /// Whether the view tells candidates from followers.
    pub(crate) shows_candidates: bool,
    /// Whether leaders append entries of their own, so that a service's numbers may be smaller than
    /// the indexes in the log.
    pub(crate) may_renumber: bool,
    pub(crate) members: Members,
    /// The latest state of each server.
    pub(crate) states: Vec<Option<&'r State>>,
    /// For each term and server: the server's last state in that term.
    pub(crate) states_by_term: SortedMap<(u64, usize), &'r State>,
    /// The term of each entry that is committed.
    committed: SortedMap<u64, u64>,
    /// The voter and the candidate of each refusal between equal logs
    /// ([`GroundTruth::is_refusal_mutual`]).
    refusals_of_equals: RefCell<BTreeSet<(usize, usize)>>,
    /// When each stall of the test begins and ends.
    stalls: Vec<(f64, f64)>,
}

impl<'r> GroundTruth<'r> {
    pub(crate) fn new(group: &Group<'r>, steps: &[Change]) -> GroundTruth<'r> {
        let stalls = group.records.iter().filter_map(|record| match record {
            Record::Stall { at, until } => Some((*at, *until)),
            _ => None,
        });
        let of_leaders = steps.iter().filter(|change| change.after.role == Role::Leader);
        let growth = |it: &Change| it.after.log.last().saturating_sub(it.before.log.last());
        let appended = of_leaders.map(growth).fold(0, u64::saturating_add);
        let started = group.events.iter().filter(|it| matches!(it.what, EventKind::Took { .. }));
        GroundTruth {
            // Any growth beyond the test's commands comes from the leaders' own entries.
            may_renumber: appended > started.count() as u64,
            servers: group.numbers.len(),
            persistence: group.persistence,
            shows_candidates: steps.iter().any(|change| change.after.role == Role::Candidate),
            members: Members::of(group.events, &group.numbers),
            states: vec![None; group.numbers.len()],
            states_by_term: SortedMap::new(),
            committed: SortedMap::new(),
            refusals_of_equals: RefCell::default(),
            stalls: stalls.collect(),
        }
    }

    /// Records that a server has refused a free vote to a peer with an equal log. Returns whether
    /// the peer has done the same to it.
    pub(crate) fn is_refusal_mutual(&self, voter: usize, candidate: usize) -> bool {
        let mut refusals = self.refusals_of_equals.borrow_mut();
        refusals.insert((voter, candidate));
        refusals.contains(&(candidate, voter))
    }

    /// Whether a server's log really has this entry.
    pub(crate) fn has(&self, server: usize, index: u64, term: u64) -> bool {
        let state = self.states.get(server).copied().flatten();
        state.is_some_and(|state| has_entry(state, index, term))
    }

    /// Whether a server's log really has the committed entry at this index. If that entry is
    /// unknown, the server gets the benefit of the doubt.
    pub(crate) fn has_committed_entry(&self, server: usize, index: u64) -> bool {
        self.committed_term(index).is_none_or(|term| self.has(server, index, term))
    }

    /// Whether the entry of this state at this index is committed.
    pub(crate) fn is_committed(&self, state: &State, index: u64) -> bool {
        let term = state.log.term_at(index);
        let is_in_snapshot = index <= state.log.snapshot_index;
        is_in_snapshot || (term.is_some() && term == self.committed_term(index))
    }

    pub(crate) fn committed_term(&self, index: u64) -> Option<u64> {
        self.committed.get(&index).copied()
    }

    pub(crate) fn add_committed(&mut self, state: &State) {
        let known = self.committed.last_key_value().map_or(0, |(index, _)| *index);
        let first = known.max(state.log.snapshot_index).saturating_add(1);
        for run in state.log.runs_from(first) {
            let indexes = run.first.max(first)..=run.last.min(state.commit);
            self.committed.extend(indexes.map(|index| (index, run.term)));
        }
    }

    /// A server that is a majority by itself may go on committing while it crashes. Such an entry
    /// was never saved, so another one may take its place.
    pub(crate) fn forget_lost_commits(&mut self, crashed: &Server) {
        let history = crashed.history;
        let finished = history.changes_before(history.crashed).iter();
        let finished = finished.rev().find(|change| change.step.until < history.crashed);
        let certain = finished.map_or(history.start, |change| change.after).commit;
        let doubtful = self.committed.iter().map(|(index, term)| (*index, *term));
        let doubtful = doubtful.filter(|(index, _)| *index > certain);
        let is_kept = |index, term| (0..self.servers).any(|server| self.has(server, index, term));
        let lost: Vec<_> = doubtful.filter(|(index, term)| !is_kept(*index, *term)).collect();
        for (index, _) in lost.into_iter().filter(|(index, _)| *index <= crashed.state.commit) {
            self.committed.remove(&index);
        }
    }

    /// Whether the servers that `agrees` accepts are a majority of this state's members. `None` if
    /// the members are unknown.
    pub(crate) fn is_majority(
        &self,
        state: &State,
        agrees: impl Fn(usize) -> bool,
    ) -> Option<bool> {
        let (count, of) = self.count(state, agrees)?;
        Some(2 * count > of)
    }

    /// Returns how many of this state's members `agrees` accepts, and the number of members.
    pub(crate) fn count(
        &self,
        state: &State,
        agrees: impl Fn(usize) -> bool,
    ) -> Option<(u64, u64)> {
        let members = match self.members.may_change() {
            true => state.members.clone()?,
            false => (0..self.servers).collect(),
        };
        let count = members.iter().filter(|member| agrees(**member)).count();
        Some((count as u64, members.len() as u64))
    }

    /// Whether the test has delayed any threads between two times.
    pub(crate) fn was_stalled(&self, from: f64, to: f64) -> bool {
        self.stalls.iter().any(|(at, until)| *at <= to && from <= *until)
    }
}
