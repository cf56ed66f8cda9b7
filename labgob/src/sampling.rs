//! Tells the tests which lines do most of the encoding. Sampling changes no bytes.

use std::cell::Cell;
use std::panic::Location;

/// A sample stands for this many structs, tuples, variants and collections.
pub const VALUES_PER_SAMPLE: usize = 4096;

/// Gets the line that has called for the encoding, and a number of samples.
pub type Sampler = fn(&'static Location<'static>, usize);

thread_local! {
    /// The sampler, and the number of values since its last sample.
    static SAMPLING: Cell<Option<(Sampler, usize)>> = const { Cell::new(None) };
}

/// Samples the encoding on the calling thread of the operating system, and counts from 0.
pub fn begin(sampler: Sampler) {
    SAMPLING.set(Some((sampler, 0)));
}

#[inline]
#[track_caller]
pub(crate) fn count(values: usize) {
    let Some((sampler, earlier)) = SAMPLING.get() else { return };
    let all = earlier + values;
    SAMPLING.set(Some((sampler, all % VALUES_PER_SAMPLE)));
    if all >= VALUES_PER_SAMPLE {
        sampler(Location::caller(), all / VALUES_PER_SAMPLE);
    }
}
