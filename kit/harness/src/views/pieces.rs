//! Joins the changes that looks have seen into steps. If a state has several locks or atomics, a
//! thread may need several changes for one step of the paper, and other threads may come between.

use course::SortedSet;
use trace::states::{State, Step, Variable};

/// The changes of one server since all its threads were last at rest.
#[derive(Default)]
pub(super) struct Pieces {
    pieces: Vec<Piece>,
    /// The threads that have changed something, and may change more.
    at_work: SortedSet<u64>,
}

struct Piece {
    thread: u64,
    step: Step,
    changed: Vec<Variable>,
}

impl Pieces {
    pub(super) fn is_empty(&self) -> bool {
        self.pieces.is_empty()
    }

    /// Adds a change from `before` to the step's state, which these threads have made.
    pub(super) fn add_change(&mut self, threads: &SortedSet<u64>, before: &State, mut step: Step) {
        let changed = step.state.as_ref().map(|after| before.changes(after)).unwrap_or_default();
        let thread = threads.first().copied().unwrap_or_default();
        let continues = self.at_work.contains(&thread);
        self.at_work.extend(threads.iter().copied());
        step.is_mixed |= threads.len() > 1;
        let last =
            self.pieces.iter().rposition(|piece| piece.thread == thread && piece.is_change());
        let Some(last) = last.filter(|_| continues) else {
            return self.pieces.push(Piece { thread, step, changed });
        };
        let (own, others) = self.pieces[last..].split_at_mut(1);
        let own = &mut own[0];
        // Joining must not hide a value, because a message may rely on it.
        let hides = changed.iter().any(|variable| own.changed.contains(variable));
        if hides || others.iter().any(Piece::is_change) {
            self.pieces.push(Piece { thread, step, changed });
            self.pieces[last..].iter_mut().for_each(|piece| piece.step.is_mixed = true);
            return;
        }
        own.changed.extend(changed);
        own.step.places.retain(|place| !step.places.contains(place));
        own.step.places.append(&mut step.places);
        step.places = std::mem::take(&mut own.step.places);
        step.is_mixed |= own.step.is_mixed;
        let mut joined = self.pieces.remove(last);
        joined.step = Step { after: joined.step.after, ..step };
        self.pieces.push(joined);
    }

    /// A thread has finished. `unchanged` is its step, if it has changed nothing. Returns the steps
    /// that are complete now.
    pub(super) fn finish(&mut self, thread: u64, unchanged: Option<Step>) -> Vec<Step> {
        if !self.at_work.remove(&thread) {
            self.pieces.extend(unchanged.map(|step| Piece { thread, step, changed: Vec::new() }));
        }
        if self.at_work.is_empty() { self.take() } else { Vec::new() }
    }

    /// Returns all steps. Those whose threads are still at work may be incomplete.
    pub(super) fn take(&mut self) -> Vec<Step> {
        let at_work = std::mem::take(&mut self.at_work);
        let step = |piece: Piece| {
            let is_mixed = piece.step.is_mixed || at_work.contains(&piece.thread);
            Step { is_mixed, ..piece.step }
        };
        self.pieces.drain(..).map(step).collect()
    }
}

impl Piece {
    fn is_change(&self) -> bool {
        self.step.state.is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Plays changes of a thread to a term and a commit index. Returns those of each step, and
    /// whether it is mixed.
    fn steps(changes: &[(u64, u64, u64)]) -> Vec<(u64, u64, bool)> {
        let mut pieces = Pieces::default();
        let mut before = State::default();
        for &(thread, term, commit) in changes {
            let after = State { term, commit, ..State::default() };
            let step = Step { state: Some(after.clone()), ..Step::default() };
            pieces.add_change(&SortedSet::from_iter([thread]), &before, step);
            before = after;
        }
        let steps = [1, 2].into_iter().flat_map(|thread| pieces.finish(thread, None));
        let values = |step: Step| step.state.map(|state| (state.term, state.commit, step.is_mixed));
        steps.filter_map(values).collect()
    }

    #[test]
    fn the_changes_of_one_thread_are_one_step() {
        assert_eq!(steps(&[(1, 1, 0), (1, 1, 1), (2, 2, 1)]), [(1, 1, false), (2, 1, false)]);
    }

    #[test]
    fn no_value_is_lost_and_interleaved_steps_are_mixed() {
        assert_eq!(steps(&[(1, 1, 0), (1, 2, 0)]), [(1, 0, true), (2, 0, true)]);
        let interleaved = steps(&[(1, 1, 0), (2, 2, 0), (1, 2, 1)]);
        assert_eq!(interleaved, [(1, 0, true), (2, 0, true), (2, 1, true)]);
    }
}
