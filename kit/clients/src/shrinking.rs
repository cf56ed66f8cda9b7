//! Waits for disks that hold too much data to shrink.
//!
//! A correct solution may hold too much for a while. A shard that has just arrived may be one long
//! log entry, a shard that has left is deleted later, and a follower may lag behind with applying.
//!
//! The kit's own delays must not fail such a solution. They can make a follower's backlog grow for
//! as long as clients work, so no fixed deadline is long enough. The wait has three parts instead:
//!
//! - The deadline starts again whenever the disks hold less than before. So it limits the time for
//!   one snapshot or deletion, whatever the backlog is. The wait ends, because sizes are integers.
//! - Threads are no longer late when they retake a lock. That is the only delay that can hit every
//!   step of every command, so it could make a backlog outlast the time limit of the test.
//! - The deadline includes the longest remaining delays for each of [`DELETION_STEPS`] steps.
//!
//! A solution that never takes a snapshot or deletes a shard still fails after one deadline.

use harness::Slowness;
use labrt::sim::set_late_relocks;
use labrt::thread::sleep;
use labrt::time::{Duration, Instant};
use labrt::world;

/// The time that a solution itself may take for the next snapshot or deletion.
const SOLUTION_TIME_LIMIT: Duration = Duration::from_secs(1);

/// The steps of a deletion, which has more steps than a snapshot. Each of the two groups takes
/// about ten to handle a request, agree on an entry, apply it and reply. On average, at most half
/// of all steps are delayed, and most delays are short. That leaves room for many more steps.
const DELETION_STEPS: u32 = 20;

/// The longest time that a simulation lets a thread be late.
const LONGEST_LATENESS: Duration = Duration::from_millis(30);

const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Waits until `excess` returns 0, or until it stops decreasing. `excess` returns the number of
/// bytes by which the disks exceed their limit. The wait allows for the delays of a simulation.
pub fn await_shrinking(excess: impl Fn() -> usize) {
    let (mut since, mut least) = (Instant::now(), excess());
    if least == 0 {
        return;
    }
    set_late_relocks(Some(Duration::from_micros(1)..Duration::from_micros(2)));
    let due = SOLUTION_TIME_LIMIT + injected_delays();
    while least > 0 && since.elapsed() < due {
        sleep(POLL_INTERVAL);
        let now = excess();
        if now < least {
            (since, least) = (Instant::now(), now);
        }
    }
    set_late_relocks(None);
}

/// The total delay if every step has a late thread and a slow save. Real threads get no delays.
fn injected_delays() -> Duration {
    match world::simulated() {
        true => DELETION_STEPS * (LONGEST_LATENESS + Slowness::of_world().disk.longest),
        false => Duration::ZERO,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks how many virtual seconds the wait takes, if the excess depends on these seconds.
    fn assert_waits(seconds: u64, excess: fn(u64) -> u64) {
        labrt::Simulation::new().run(0..3, move || {
            await_shrinking(|| excess(world::elapsed().as_secs()) as usize);
            assert_eq!(world::elapsed().as_secs(), seconds);
        });
    }

    #[test]
    fn the_wait_lasts_as_long_as_the_disks_shrink() {
        assert_waits(10, |seconds| 10_u64.saturating_sub(seconds));
    }

    #[test]
    fn the_wait_ends_if_the_disks_grow() {
        assert_waits(1, |seconds| 5 + seconds);
    }
}
