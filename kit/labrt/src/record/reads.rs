//! How a replay tells a recorded read from one that a new log line has added.
//!
//! A read in the user's code is known by its column, which stays the same when lines are added. The
//! kit's sources change between releases, so their columns never count. A read there is known by
//! its kind alone, unless a log line can cause it. Such a read must be part of a [`Query`].

use std::cell::Cell;

use super::{Kind, Operation, is_on};
use crate::scope_guard::ScopeGuard;
use crate::source::is_in_kit;

/// A question that the user's code may ask the kit without an effect on the run.
#[derive(Debug, Clone, Copy)]
#[non_exhaustive]
pub enum Query {
    /// The contents or the size of a disk.
    Disk,
    /// The number of cores.
    Cores,
    /// The time since the world began.
    Elapsed,
    /// `Debug` of a lock or a cell.
    Formatting,
}

thread_local! {
    static QUERY: Cell<Option<Query>> = const { Cell::new(None) };
}

impl Query {
    /// Makes the calling thread's reads a part of this query, until the result is dropped.
    #[must_use]
    #[inline]
    pub fn begin(self) -> impl Sized {
        // Simulated threads would share the variable.
        is_on().then(|| {
            let before = QUERY.replace(Some(self));
            ScopeGuard(move || QUERY.set(before))
        })
    }

    /// These numbers take the place of a column, and are a part of the format.
    fn check(self) -> u8 {
        match self {
            Query::Disk | Query::Cores => 20,
            Query::Elapsed => 51,
            Query::Formatting => 5,
        }
    }

    fn has_check(check: u8) -> bool {
        let all = [Query::Disk, Query::Cores, Query::Elapsed, Query::Formatting];
        all.map(Query::check).contains(&check)
    }
}

impl Operation {
    /// The check that a recording writes for this operation.
    #[inline(always)]
    pub(super) fn stored_check(self) -> u8 {
        match QUERY.get() {
            Some(query) if self.is_read_in_kit() => query.check(),
            // A replay would take this read for a query.
            None if Query::has_check(self.check) && self.is_read_in_kit() => 0,
            _ => self.check,
        }
    }

    /// Whether an entry with this kind and check can be of this operation.
    pub(super) fn fits(self, kind: Kind, check: u8) -> bool {
        let is_known_by_kind = || QUERY.get().is_none() && self.is_read_in_kit();
        self.kind == kind && (self.stored_check() == check || is_known_by_kind())
    }

    fn is_read_in_kit(self) -> bool {
        self.kind.is_read() && is_in_kit(self.site.file())
    }
}
