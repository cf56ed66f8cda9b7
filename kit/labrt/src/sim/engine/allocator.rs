//! The atomics of a program's own allocator, such as one that counts. The scheduler ignores them,
//! because labrt allocates in the middle of its operations, where no other thread may run.

use std::hint::black_box;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};

use super::{Engine, WaitKey};
use crate::sim::guard::runs_simulated_code;

/// An allocator has a few counters, or a few for each size.
const MAX_ATOMICS: usize = 64;

/// The largest block with which the allocator is tried is 2 to this power.
const LARGEST_TRIAL_BLOCK_LOG2: u32 = 16;

/// Nothing here allocates. Relaxed: the threads of a world run one at a time.
pub(super) struct AllocatorAtomics {
    is_searching: AtomicBool,
    count: AtomicUsize,
    addresses: [AtomicUsize; MAX_ATOMICS],
}

impl Default for AllocatorAtomics {
    fn default() -> AllocatorAtomics {
        let addresses = [const { AtomicUsize::new(0) }; MAX_ATOMICS];
        AllocatorAtomics { is_searching: false.into(), count: 0.into(), addresses }
    }
}

impl Engine {
    /// Uses the allocator in each way, to see which atomics it touches.
    pub(in crate::sim) fn find_atomics_of_allocator(&self) {
        let known = &self.allocator_atomics;
        known.is_searching.store(true, Relaxed);
        for power in 0..=LARGEST_TRIAL_BLOCK_LOG2 {
            let mut block = black_box(vec![0_u8; 1 << power]);
            block.reserve(1);
            drop(black_box((block.clone(), block)));
            if known.count.load(Relaxed) == 0 {
                break;
            }
        }
        known.is_searching.store(false, Relaxed);
    }

    /// Is this an atomic of the allocator? Those that the search has missed show up when the engine
    /// itself allocates.
    #[inline]
    pub(crate) fn detect_allocator(&self, atomic: WaitKey) -> bool {
        let AllocatorAtomics { is_searching, count, addresses } = &self.allocator_atomics;
        let known = count.load(Relaxed);
        if addresses[..known].iter().any(|address| address.load(Relaxed) == atomic.0) {
            return true;
        }
        let is_new = is_searching.load(Relaxed) || self.state_cell().try_borrow_mut().is_err();
        if is_new && known < MAX_ATOMICS {
            addresses[known].store(atomic.0, Relaxed);
            count.store(known + 1, Relaxed);
        }
        is_new || !runs_simulated_code()
    }
}
