//! What a solution's view shows of figure 2, and how each step of a server changes it.
//!
//! Only the replay of a simulated run records this, in a [`mod@file`] beside the events. A record
//! gives its place among the events as the number of the last event before it. Servers are numbered
//! as in the events, but inside a [`State`] they have their numbers in the group.

use crate::{Entries, EntryTerms, Incarnation, Role, TermRun};
use serde::{Deserialize, Serialize};

mod disorder;
pub mod file;

pub use disorder::{Disorder, Relation, Sender};

/// The variables of figures 2 and 13 on one server.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct State {
    pub term: u64,
    pub vote: Option<usize>,
    pub role: Role,
    pub log: StateLog,
    pub commit: u64,
    pub applied: u64,
    /// nextIndex, sorted by server. Only a leader has any.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub next: Vec<(usize, u64)>,
    /// matchIndex, sorted by server. Only a leader has any.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub matched: Vec<(usize, u64)>,
    /// The instant that a reset of the election timer changes, in nanoseconds of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timer: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub snapshot: Option<Digest>,
    /// The members, sorted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub members: Option<Vec<usize>>,
}

/// A log: the last entry that the snapshot covers, and the terms of the entries after it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StateLog {
    pub snapshot_index: u64,
    pub snapshot_term: u64,
    pub terms: EntryTerms,
}

/// Tells snapshots apart, without their bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Digest {
    bytes: usize,
    sum: u32,
}

/// One variable of a [`State`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Variable {
    Term,
    Vote,
    Role,
    /// The entries after the snapshot.
    Log,
    /// The index and the term of the last entry that the snapshot covers.
    SnapshotIndex,
    Snapshot,
    Members,
    Match(usize),
    Next(usize),
    Commit,
    Applied,
    Timer,
}

/// One line of the file.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum Record {
    /// The view at this `file:line` is about to be called for the first time.
    View {
        place: String,
    },
    /// A server shows its state for the first time. `place` is the `file:line` of its view.
    First {
        server: Incarnation,
        after: u64,
        place: String,
        state: State,
    },
    Step(Step),
    /// The test delays a thread, from `at` to `until`, in seconds.
    Stall {
        at: f64,
        until: f64,
    },
    /// The recording ends in the middle of this step. If the step has a `state`, its thread has
    /// panicked and left that state, which may be half updated. Otherwise its changes are unknown.
    Unfinished(Step),
    /// The recording ends because of the view at this place.
    Problem {
        place: String,
        problem: ViewProblem,
    },
    /// The recording ends. Without this record or a problem, the file is incomplete.
    End {
        after: u64,
        is_early: bool,
        /// The last message that each service has received out of order.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        disorders: Vec<Disorder>,
    },
}

/// What a server does in one critical section, or between two views of the thread that owns its
/// state. If the state has several locks or atomics, a step lasts until its thread waits. A step
/// that neither changes anything nor handles a message is not recorded.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Step {
    pub server: Incarnation,
    /// The last event before it began.
    pub after: u64,
    /// The last event before it ended.
    pub until: u64,
    /// When it ended, in seconds.
    pub at: f64,
    pub thread: String,
    /// Where it took its locks or changed its atomics, or where the owner showed the state.
    pub places: Vec<String>,
    /// The event in which the request or the reply that it handles has arrived.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub handles: Option<u64>,
    /// The number of the client's call, if the thread is the handler of one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub serves: Option<u64>,
    /// Whether it is only a part of a step, or has the changes of several threads or messages.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_mixed: bool,
    /// The state afterwards, if it has changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<State>,
}

/// Why a view cannot be used.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ViewProblem {
    Panics {
        message: String,
        place: String,
    },
    /// It waits, sends, starts a thread or changes an atomic, at this place.
    Acts {
        place: String,
    },
    /// It needs a lock that is never free, such as one that it has taken itself.
    Blocked,
    /// It uses no lock and no atomic, so nothing tells when the state changes.
    Unguarded,
    /// Several threads show one state.
    SeveralOwners,
    /// One look at it takes this long on average.
    Slow {
        milliseconds: f64,
    },
    /// It does not return, or the run differs from one without it.
    ChangesRun,
}

impl Digest {
    /// At most this many bytes of a snapshot are read, because a view is taken after every step.
    const SAMPLES: usize = 128;

    /// Returns the digest of a snapshot.
    #[must_use]
    pub fn of(snapshot: &[u8]) -> Digest {
        let samples = snapshot.iter().step_by(snapshot.len() / Digest::SAMPLES + 1);
        let add = |sum: u32, byte: &u8| sum.wrapping_mul(257).wrapping_add(u32::from(*byte));
        Digest { bytes: snapshot.len(), sum: samples.fold(0, add) }
    }

    /// Returns the length of the snapshot.
    #[must_use]
    pub fn bytes(self) -> usize {
        self.bytes
    }
}

impl Variable {
    /// Returns the variable with peer 0, so that those of all peers are equal.
    #[must_use]
    pub fn for_any_peer(self) -> Variable {
        match self {
            Variable::Match(_) => Variable::Match(0),
            Variable::Next(_) => Variable::Next(0),
            other => other,
        }
    }
}

impl State {
    /// Returns the variables that differ in `after`. A leader that steps down loses its nextIndex
    /// and matchIndex, which is no change of theirs.
    #[must_use]
    pub fn changes(&self, after: &State) -> Vec<Variable> {
        let plain = [
            (Variable::Term, self.term != after.term),
            (Variable::Vote, self.vote != after.vote),
            (Variable::Role, self.role != after.role),
            (Variable::Log, self.log.has_other_entries(&after.log)),
            (Variable::SnapshotIndex, self.log.start() != after.log.start()),
            (Variable::Snapshot, self.snapshot != after.snapshot),
            (Variable::Members, self.members != after.members),
            (Variable::Commit, self.commit != after.commit),
            (Variable::Applied, self.applied != after.applied),
            (Variable::Timer, self.timer != after.timer),
        ];
        let mut changes: Vec<Variable> = plain
            .into_iter()
            .filter_map(|(variable, differs)| differs.then_some(variable))
            .collect();
        let matched = after.matched.iter().filter(|pair| !self.matched.contains(pair));
        changes.extend(matched.map(|(peer, _)| Variable::Match(*peer)));
        let next = after.next.iter().filter(|pair| !self.next.contains(pair));
        changes.extend(next.map(|(peer, _)| Variable::Next(*peer)));
        changes.sort_unstable();
        changes
    }

    #[must_use]
    pub fn next_of(&self, peer: usize) -> Option<u64> {
        self.next.iter().find(|pair| pair.0 == peer).map(|pair| pair.1)
    }

    #[must_use]
    pub fn match_of(&self, peer: usize) -> Option<u64> {
        self.matched.iter().find(|pair| pair.0 == peer).map(|pair| pair.1)
    }
}

impl StateLog {
    /// Returns the index and the term of the last entry that the snapshot covers.
    #[must_use]
    pub fn start(&self) -> (u64, u64) {
        (self.snapshot_index, self.snapshot_term)
    }

    /// Returns the term of the last entry.
    #[must_use]
    pub fn last_term(&self) -> u64 {
        self.terms.runs().next_back().map_or(self.snapshot_term, |(term, _)| term)
    }

    /// Whether an entry was added, removed or replaced, apart from those that a snapshot covers.
    fn has_other_entries(&self, after: &StateLog) -> bool {
        self.last() != after.last() || self.first_difference(after).is_some()
    }
}

/// The first of these entries is the last one that the snapshot covers.
impl Entries for StateLog {
    fn first(&self) -> u64 {
        self.snapshot_index
    }

    fn last(&self) -> u64 {
        self.snapshot_index.saturating_add(self.terms.len())
    }

    fn runs_from(&self, index: u64) -> impl Iterator<Item = TermRun> {
        let mut before = self.snapshot_index;
        let start = TermRun { term: self.snapshot_term, first: before, last: before };
        let runs = self.terms.runs().filter(|(_, count)| *count > 0);
        let runs = runs.map_while(move |(term, count)| {
            let first = before.checked_add(1)?;
            before = before.saturating_add(count);
            Some(TermRun { term, first, last: before })
        });
        std::iter::once(start).chain(runs).skip_while(move |run| run.last < index)
    }
}
