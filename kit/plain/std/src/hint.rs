//! Hints, as in `std::hint`.

pub use std::hint::*;

/// Says that the thread is spinning. Under simulation, other threads run first.
#[inline]
#[track_caller]
pub fn spin_loop() {
    if labrt::world::simulated() { labrt::thread::yield_now() } else { std::hint::spin_loop() }
}
