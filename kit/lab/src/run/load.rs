//! Finds out whether other programs keep the machine busy.

use labos::usage::cpu_time;
use std::hint::spin_loop;
use std::time::{Duration, Instant};

/// A thread that has slept gets its first milliseconds even on a busy machine.
const PROBE: Duration = Duration::from_millis(300);

/// Computes for a moment, and returns whether that got less than two thirds of a core. Call this
/// only when the runner's own tests have ended.
pub(crate) fn is_machine_busy() -> bool {
    let before = cpu_time();
    let began = Instant::now();
    while began.elapsed() < PROBE {
        spin_loop();
    }
    let computed = cpu_time().zip(before).map(|(after, before)| after.saturating_sub(before));
    computed.is_some_and(|computed| computed * 3 < began.elapsed() * 2)
}
