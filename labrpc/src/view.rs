//! Shows the kit which of your values is which variable of figure 2. The report of a simulated
//! failure then names the step of your code that departs from the paper.
//!
//! A view is optional, and never affects a verdict. It is called only when a failure is replayed.
//!
//! If locks or atomics guard your state, call [`watch`] once, in `Raft::new`:
//!
//! ```
//! use labrpc::view::{self, Role, View};
//! # use labrt::sync::Mutex;
//! # use std::sync::Arc;
//! # #[derive(Default)]
//! # struct State { term: u64, voted_for: Option<usize>, leads: bool, log: Vec<(u64, Vec<u8>)> }
//! let state = Arc::new(Mutex::new(State::default()));
//! view::watch(&state, |state| {
//!     let state = state.lock();
//!     View {
//!         current_term: state.term,
//!         voted_for: state.voted_for,
//!         role: if state.leads { Role::Leader } else { Role::Follower },
//!         log_terms: state.log.iter().map(|entry| entry.0).collect(),
//!         ..View::default()
//!     }
//! });
//! ```
//!
//! If one thread owns your state, that thread calls [`show`] instead.

use labrt::time::Instant;
use std::panic::Location;
use std::sync::Arc;
use trace::EntryTerms;

pub use trace::Role;
pub use trace::states::Digest;

/// The variables of figures 2 and 13. Leave out those that you do not have yet, with
/// `..View::default()`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct View {
    /// currentTerm.
    pub current_term: u64,
    /// votedFor, in the current term.
    pub voted_for: Option<usize>,
    /// Follower, candidate or leader. A server that only asks for pre-votes is a follower.
    pub role: Role,
    /// An instant that changes whenever you reset the election timer: its deadline, or the time of
    /// the reset.
    pub election_timer: Option<Instant>,
    /// The terms of the entries after `snapshot_index`, without a sentinel.
    pub log_terms: EntryTerms,
    /// commitIndex.
    pub commit_index: u64,
    /// lastApplied.
    pub last_applied: u64,
    /// nextIndex, as pairs of a server and its index. It counts only on a leader.
    pub next_index: Vec<(usize, u64)>,
    /// matchIndex, as pairs of a server and its index. It counts only on a leader.
    pub match_index: Vec<(usize, u64)>,
    /// The index of the last entry that the snapshot covers, or 0.
    pub snapshot_index: u64,
    /// The term of that entry.
    pub snapshot_term: u64,
    /// [`Digest::of`] the snapshot, if your state holds it.
    pub snapshot: Option<Digest>,
    /// The members of the group, if they can change.
    pub members: Option<Vec<usize>>,
}

/// Lets the kit call `view` whenever a thread has released a lock or changed an atomic that `view`
/// uses. `view` takes the locks that it needs, and only reads. If one of them is held, the kit
/// stops `view` there, and calls it again later.
#[track_caller]
pub fn watch<T: Send + Sync + 'static>(
    shared: &Arc<T>,
    view: impl Fn(&T) -> View + Send + Sync + 'static,
) {
    if let Some(observer) = crate::view_observer::get() {
        // The server must end as it would without a view.
        let shared = Arc::downgrade(shared);
        let look = move || Some(view(shared.upgrade()?.as_ref()));
        (observer.watch)(Arc::new(look), Location::caller());
    }
}

/// For the thread that owns a server's state: shows the state before the first event, and after
/// each one. An event is a request, a reply, a call of the service, or a timeout.
#[track_caller]
pub fn show(view: impl Fn() -> View) {
    if let Some(observer) = crate::view_observer::get() {
        (observer.show)(&view, Location::caller());
    }
}
