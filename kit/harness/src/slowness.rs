//! Slow services and slow disks, in some seeds of a simulation. Computing takes no virtual time, so
//! without these delays nothing would ever arrive while a service is busy with a message, or a disk
//! with a save.
//!
//! Only some messages and saves are slow. If all of them were slow, a correct solution would be too
//! slow for the tests, because the course's limits assume machines that keep up.

use crate::run_context::RunContext;
use crate::views;
use labrt::rand::{RngExt, random_range, seeded};
use labrt::thread;
use labrt::time::Duration;
use labrt::world;

/// The longest delays: for a slow message to a service, and for a slow save to a disk.
const MAX_SERVICE_DELAY: Duration = Duration::from_millis(60);
const MAX_DISK_DELAY: Duration = Duration::from_millis(10);

/// The simulation setting that turns slowness off.
pub(crate) const SETTING: &str = "SLOW";

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Slowness {
    pub service: Slow,
    pub disk: Slow,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Slow {
    /// One message or save in `one_in` is slow. 0 means none.
    pub one_in: u32,
    pub longest: Duration,
}

impl Slowness {
    /// The slowness that the seed of the calling thread's world chooses: services are slow in every
    /// other seed, and so are disks. On the OS, there is no slowness.
    pub fn of_world() -> Slowness {
        if !world::simulated() || RunContext::current().is_slowness_off {
            return Slowness::default();
        }
        let mut dice = seeded(world::seed_for("slowness"));
        let mut slow = |one_in: std::ops::RangeInclusive<u32>, longest| {
            let (is_slow, one_in) = (dice.random_bool(0.5), dice.random_range(one_in));
            if is_slow { Slow { one_in, longest } } else { Slow::default() }
        };
        Slowness { service: slow(10..=50, MAX_SERVICE_DELAY), disk: slow(20..=100, MAX_DISK_DELAY) }
    }
}

impl Slow {
    #[track_caller]
    pub fn pause(self) {
        if self.one_in > 0 && random_range(0..self.one_in) == 0 {
            let delay = random_range(Duration::ZERO..=self.longest);
            // The rules on steps allow for the delays of a seed, but not for those of a scenario.
            if delay > MAX_SERVICE_DELAY {
                views::on_delay(delay);
            }
            thread::sleep(delay);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::simulated;
    use labrt::time::Instant;

    #[test]
    fn each_is_slow_in_half_the_seeds_and_neither_on_the_os() {
        assert_eq!(Slowness::of_world(), Slowness::default());
        let (mut services, mut disks, mut both) = (0, 0, 0);
        for seed in 0..400 {
            let drawn = simulated(seed, Slowness::of_world);
            let slowness = drawn.result.expect("nothing fails");
            let (service, disk) = (slowness.service.one_in, slowness.disk.one_in);
            assert!(service == 0 || (10..=50).contains(&service));
            assert!(disk == 0 || (20..=100).contains(&disk));
            services += u32::from(service > 0);
            disks += u32::from(disk > 0);
            both += u32::from(service > 0 && disk > 0);
        }
        for (count, expected) in [(services, 200), (disks, 200), (both, 100)] {
            assert!(u32::abs_diff(count, expected) < 40, "{services}, {disks}, {both}");
        }
    }

    #[test]
    fn a_share_of_messages_is_slow() {
        let ended = simulated(1, || {
            let slow = Slow { one_in: 10, longest: MAX_SERVICE_DELAY };
            let pauses = (0..10_000).map(|_| {
                let before = Instant::now();
                slow.pause();
                before.elapsed()
            });
            // Reading the clock takes a few microseconds.
            let pauses: Vec<_> = pauses.filter(|pause| *pause > MAX_SERVICE_DELAY / 1000).collect();
            (pauses.len(), pauses.into_iter().max().expect("some are slow"))
        });
        let (count, longest) = ended.result.expect("nothing fails");
        assert!((850..1150).contains(&count), "{count}");
        assert!(
            longest > MAX_SERVICE_DELAY / 2 && longest < MAX_SERVICE_DELAY * 11 / 10,
            "{longest:?}"
        );
    }
}
