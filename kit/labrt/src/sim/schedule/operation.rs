//! What a thread is about to do at a scheduling point, as far as it matters for the order of
//! threads.

use crate::sim::trace::{ObjectNumber, Op};

/// An operation, and what it touches.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Operation {
    pub(crate) op: Op,
    /// The object's number, if it has one.
    pub(crate) object: ObjectNumber,
    /// Distinguishes the object from all others that exist now; 0 if the operation concerns no
    /// other thread.
    conflict_key: u64,
}

/// Distinguishes the address of an atomic from the number of an object.
const ADDRESS_BIT: u64 = 1 << 63;

impl Operation {
    /// A thread's first operation, which concerns no other thread.
    pub(super) const THREAD_START: Operation =
        Operation { op: Op::Yield, object: 0, conflict_key: 0 };

    #[inline]
    pub(crate) fn on(op: Op, object: ObjectNumber) -> Operation {
        let touches = match op {
            // At this scheduling point, the operation is over, or it concerns only its own thread.
            Op::Unlock | Op::Done | Op::Spawn | Op::Join => 0,
            _ => object.into(),
        };
        Operation { op, object, conflict_key: touches }
    }

    /// An operation on an atomic. The atomic lives as long as the operation is pending, so no other
    /// object can have its address. Addresses may only be compared for equality.
    #[inline]
    pub(crate) fn on_atomic(op: Op, address: usize) -> Operation {
        Operation { op, object: 0, conflict_key: address as u64 | ADDRESS_BIT }
    }

    /// Does the operation concern no other thread?
    #[inline]
    pub(super) fn is_thread_local(self) -> bool {
        self.conflict_key == 0
    }

    /// Does the order of the two operations matter? It does if they touch the same object and at
    /// least one of them changes it.
    #[inline]
    pub(super) fn conflicts_with(self, other: Operation) -> bool {
        let reads = |op| matches!(op, Op::Read | Op::Load);
        !self.is_thread_local()
            && self.conflict_key == other.conflict_key
            && !(reads(self.op) && reads(other.op))
    }

    /// Does a thread that waits in this operation wait for a lock? Then it simply goes on once it
    /// has the lock.
    #[inline]
    pub(super) fn acquires_lock(self) -> bool {
        matches!(self.op, Op::Lock | Op::Read | Op::Write)
    }

    /// The object's number, which a seed may use for its choices. All atomics count as one object.
    #[inline]
    pub(super) fn object(self) -> u64 {
        self.object.into()
    }
}
