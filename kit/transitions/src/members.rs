//! The rule for the members (6): a server goes by the last entry in its log that names them.

use crate::ground_truth::GroundTruth;
use crate::incarnation::Change;
use crate::{Blame, Fault, Value};
use course::{SortedMap, sorted};
use std::ops::Range;
use trace::states::{State, Variable};
use trace::{Entries as _, Event, EventKind, Role};

/// The entries that change the members of a group, known in advance.
#[derive(Debug, Default)]
pub(crate) struct Members {
    may_change: bool,
    /// The members that each entry names, by its index and its term.
    entries: SortedMap<(u64, u64), Vec<usize>>,
    /// Whether the test has not learned the result of a change, which may have made an entry.
    has_unknown_entry: bool,
}

impl Members {
    pub(crate) fn of(events: &[Event], group: &Range<usize>) -> Members {
        let mut all = Members::default();
        let mut asked = SortedMap::new();
        for event in events {
            match &event.what {
                EventKind::AskedMembers { server, members } if group.contains(&server.server) => {
                    let mut members: Vec<usize> =
                        members.iter().map(|member| member.wrapping_sub(group.start)).collect();
                    sorted::sort(&mut members);
                    all.may_change = true;
                    all.has_unknown_entry |= asked.insert(*server, members).is_some();
                }
                EventKind::AnsweredMembers { server, entry } => {
                    let members = asked.remove(server);
                    all.entries.extend(entry.filter(|(index, _)| *index > 0).zip(members));
                }
                _ => {}
            }
        }
        all.has_unknown_entry |= !asked.is_empty();
        all
    }

    pub(crate) fn may_change(&self) -> bool {
        self.may_change
    }

    pub(crate) fn check(&self, truth: &GroundTruth, change: Change) -> Option<Fault> {
        let Change { before, after, step } = change;
        if step.is_mixed {
            return None;
        }
        let blame = match before.members == after.members {
            true => Blame::Missing(Variable::Members),
            false => Blame::Value(Variable::Members),
        };
        self.new_entry(truth, change)
            .or_else(|| self.check_state(truth, after, blame))
            .or_else(|| self.overwritten(truth, change, blame))
    }

    /// The conditions under which a leader may append a change (dissertation, 4.1).
    fn new_entry(&self, truth: &GroundTruth, change: Change) -> Option<Fault> {
        let Change { before, after, .. } = change;
        let has_appended = before.role == Role::Leader && after.log.last() > before.log.last();
        let is_change = has_appended && before.members != after.members;
        let new = after.members.as_ref().filter(|_| is_change && before.term == after.term)?;
        let old = before.members.as_ref()?;
        let moved =
            (0..truth.servers).filter(|server| old.contains(server) != new.contains(server));
        let last_change = self.last_entry(truth, before);
        let fault = |id| Fault::new(id, Blame::Call("change_members"));
        // A change of one server is safe, because every old majority overlaps every new one.
        if moved.count() > 1 {
            let fault =
                fault("changes-several-members").with("members", Value::Servers(old.clone()));
            return Some(fault.with("named", Value::Servers(new.clone())));
        }
        if let Some((last, _)) = last_change.filter(|(last, _)| *last > before.commit) {
            return Some(fault("changes-members-twice").number("index", last));
        }
        // Until the leader commits an entry of its own term, an earlier leader's change may still
        // be pending on other servers.
        let has_committed_in_term =
            after.log.term_at(before.commit).is_none_or(|term| term == after.term);
        (!has_committed_in_term)
            .then(|| fault("changes-members-too-early").number("term", after.term))
    }

    /// Without such an entry, a server that joins may assume any members.
    pub(crate) fn check_state(
        &self,
        truth: &GroundTruth,
        state: &State,
        blame: Blame,
    ) -> Option<Fault> {
        let members = state.members.as_ref().filter(|_| !self.has_unknown_entry)?;
        let (index, named) = self.last_entry(truth, state)?;
        let fault = Fault::new("members-differ", blame).number("index", index);
        let fault = fault.with("members", Value::Servers(members.clone()));
        (members != named).then(|| fault.with("named", Value::Servers(named.clone())))
    }

    /// If the only entry that names the members is overwritten, the server must stop using them.
    fn overwritten(&self, truth: &GroundTruth, change: Change, blame: Blame) -> Option<Fault> {
        let Change { before, after, .. } = change;
        let (index, named) = self.last_entry(truth, before)?;
        let stays =
            after.members.as_ref() == Some(named) && self.last_entry(truth, after).is_none();
        // A server that joins assumes all servers, which the entry may also have named.
        let fault = Fault::new("members-of-lost-entry", blame).number("index", index);
        (stays && !self.has_unknown_entry && named.len() < truth.servers).then_some(fault)
    }

    fn last_entry(&self, truth: &GroundTruth, state: &State) -> Option<(u64, &Vec<usize>)> {
        let term_at = |index: u64| match index < state.log.snapshot_index {
            true => truth.committed_term(index),
            false => state.log.term_at(index),
        };
        let mut entries = self.entries.iter().rev();
        let found = entries.find(|((index, term), _)| term_at(*index) == Some(*term));
        found.map(|((index, _), members)| (*index, members))
    }
}
