//! Hashing, as in `std::hash`.

use std::fmt;

pub use std::hash::*;

/// Creates hashers from the run's seed; each `RandomState` hashes differently.
#[derive(Clone)]
pub struct RandomState {
    /// A hasher that has already hashed the seed.
    begun: DefaultHasher,
}

impl RandomState {
    /// Creates a `RandomState` that hashes differently from all others.
    #[must_use]
    pub fn new() -> RandomState {
        let mut begun = DefaultHasher::new();
        begun.write_u64(labrt::rand::hash_seed());
        RandomState { begun }
    }
}

impl BuildHasher for RandomState {
    type Hasher = DefaultHasher;
    #[inline]
    fn build_hasher(&self) -> DefaultHasher {
        labrt::watch::on_hashing();
        self.begun.clone()
    }
}

impl Default for RandomState {
    fn default() -> RandomState {
        RandomState::new()
    }
}

impl fmt::Debug for RandomState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RandomState").finish_non_exhaustive()
    }
}
