//! The functions that part 5A adds to `raft`.
//!
//! If this file does not compile, one of them has a different signature in `raft`: the comment at
//! the end of the marked line says what the tests expect.

use labdisk::Persister;
use raft::{Index, Raft, Term};
use raft_tests::{MemberFunctions, Members};

/// Takes the place of the functions in a `raft` that does not have them yet: Rust prefers a type's
/// own functions.
#[allow(dead_code, reason = "a complete raft has its own functions")]
trait Without5a {
    fn bootstrap(_: &Persister, _: Members) {
        missing()
    }

    fn members(&self) -> Members {
        missing()
    }

    fn change_members(&self, _: Members) -> Option<(Index, Term)> {
        missing()
    }
}

impl Without5a for Raft {}

#[allow(dead_code, reason = "a complete raft has its own functions")]
fn missing() -> ! {
    todo!("5A: add `bootstrap`, `members` and `change_members` (docs/5a-members.md)")
}

type Change = fn(&Raft, Members) -> Option<(Index, Term)>;

pub const BOOTSTRAP: fn(&Persister, Members) = Raft::bootstrap; // Writes the first members.
pub const MEMBERS: fn(&Raft) -> Members = Raft::members; // The last ones in the log, a `BTreeSet`.
pub const CHANGE: Change = Raft::change_members; // Returns index and term, or `None`.

pub const FUNCTIONS: MemberFunctions =
    MemberFunctions { bootstrap: BOOTSTRAP, members: MEMBERS, change: CHANGE };
