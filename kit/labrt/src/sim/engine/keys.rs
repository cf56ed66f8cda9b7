//! What a simulated thread waits for, and why its wait ends.

use std::hash::Hasher;

use super::TaskId;

/// What a thread waits for: the address of an object, which lives as long as any thread waits for
/// it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct WaitKey(pub(super) usize);

impl WaitKey {
    pub(crate) fn of<T: ?Sized>(object: &T) -> WaitKey {
        WaitKey(std::ptr::from_ref(object).cast::<u8>() as usize)
    }

    /// The object's address, which no other object has at the same time.
    pub(crate) fn address(self) -> usize {
        self.0
    }

    /// A second key for an object that is larger than one byte.
    pub(crate) fn successor(self) -> WaitKey {
        WaitKey(self.0 + 1)
    }
}

/// Hashes keys. Nothing depends on the resulting order, because their map is never iterated.
#[derive(Default)]
pub(super) struct AddressHasher(u64);

impl Hasher for AddressHasher {
    #[inline]
    fn write_usize(&mut self, address: usize) {
        self.0 = (address as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(26);
    }

    fn write(&mut self, _: &[u8]) {
        unreachable!("a key is hashed as a single address");
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

/// One wait of one thread.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct WaitToken {
    pub(crate) task: TaskId,
    pub(super) epoch: u64,
}

/// Why a wait ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum WakeReason {
    /// This key was woken.
    By(WaitKey),
    /// The thread itself was woken, by its token.
    #[default]
    Directly,
    /// The deadline has passed.
    TimedOut,
    /// The world is ending.
    Ending,
}
