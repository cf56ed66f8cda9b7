//! How late a machine woke sleeping threads. This distinguishes a slow solution from a busy
//! machine.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::time::Duration;

/// A wake-up counts as late if it is delayed by more than this. A message and its reply take less
/// than 1 ms, and a solution may resend a request after a few tens of milliseconds. A delay of this
/// length can therefore already cause additional messages. On an idle machine, threads wake within
/// 2 ms.
pub const LATE_WAKEUP_DELAY: Duration = Duration::from_millis(20);

/// The number of late wake-ups that may affect a test. The harness measures 50 wake-ups per second.
const MIN_LATE_WAKEUPS: u64 = 3;

/// A single delay of this length may affect a test, because election timers elapse meanwhile.
const LONG_PAUSE: Duration = Duration::from_millis(150);

/// The machine counts as busy if other processes used at least this share of the cores, or the test
/// itself used less. Otherwise the test's own threads may just as well have delayed each other.
const BUSY_CPU_SHARE: f64 = 0.5;

#[derive(Debug, Clone, Copy, PartialEq, Default, Serialize, Deserialize)]
pub struct WakeupDelays {
    pub worst_seconds: f64,
    pub late_wakeups: u64,
    /// The share of the cores that other processes used in the seconds with late wake-ups, from 0
    /// to 1; `None` if the system does not report it.
    pub others_share: Option<f64>,
    /// The share that the test's process used in those seconds. Earlier releases did not store it.
    pub own_share: Option<f64>,
}

impl WakeupDelays {
    /// Whether wake-ups were late often enough or long enough to affect the test.
    pub fn may_affect_test(&self) -> bool {
        self.late_wakeups >= MIN_LATE_WAKEUPS || self.worst_seconds >= LONG_PAUSE.as_secs_f64()
    }

    /// Whether a test may have failed because of the machine: threads were late, and not because
    /// of the test. A pause or a CPU quota shows only in the test's own small share.
    pub fn is_machine_busy(&self) -> bool {
        self.may_affect_test() && (self.were_others_busy() || self.was_test_idle())
    }

    fn were_others_busy(&self) -> bool {
        self.others_share.is_some_and(|share| share >= BUSY_CPU_SHARE)
    }

    fn was_test_idle(&self) -> bool {
        self.own_share.is_some_and(|share| share < BUSY_CPU_SHARE)
    }
}

/// For example `threads woke up to 0.70 s late (31 times by more than 20 ms): the machine was busy
/// (other processes took 83 % of it)`.
impl fmt::Display for WakeupDelays {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let WakeupDelays { worst_seconds, late_wakeups, others_share, .. } = self;
        let times = if *late_wakeups == 1 { "time" } else { "times" };
        let limit = LATE_WAKEUP_DELAY.as_millis();
        write!(
            f,
            "threads woke up to {worst_seconds:.2} s late ({late_wakeups} {times} by more than \
             {limit} ms)"
        )?;
        let percent = others_share.map(|share| (share * 100.0).round());
        match percent {
            Some(percent) if self.were_others_busy() => {
                write!(f, ": the machine was busy (other processes took {percent} % of it)")
            }
            _ if self.was_test_idle() => write!(f, ": the machine was paused, limited or busy"),
            Some(percent) => write!(f, "; other processes took {percent} % of the machine"),
            None => Ok(()),
        }
    }
}
