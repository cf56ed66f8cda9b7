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

/// A few delays can cost far more than their length, because each may start an election or a retry.
/// They explain a missed limit of up to this many times the longest one.
const COST_OF_A_DELAY: f64 = 50.0;

/// On an idle machine, a correct solution may use this share of a limit, but at most
/// [`LONGEST_RECOVERY`]. Many short delays explain a missed limit if they add up to the rest.
const USUAL_SHARE_OF_LIMIT: f64 = 0.75;

/// The network holds a call to a server that is down for up to 7 s, and an election may follow.
const LONGEST_RECOVERY: Duration = Duration::from_secs(10);

/// With delays during this share of a long wait, every message is slow, and a correct solution may
/// stall too. One of ours does so in 4B, beside 30 busy loops that delay half of its wait.
const DOUBTFUL_SHARE: f64 = 1.0 / 3.0;

/// A wait of a test that has ended at its limit.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct MissedLimit {
    pub seconds: f64,
    /// The sum of the delays during the wait.
    pub late_seconds: f64,
}

#[derive(Debug, Clone, Copy, PartialEq, Default, Serialize, Deserialize)]
pub struct WakeupDelays {
    pub worst_seconds: f64,
    pub late_wakeups: u64,
    /// The share of the cores that other processes used in the seconds with late wake-ups, from 0
    /// to 1; `None` if the system does not report it.
    pub others_share: Option<f64>,
    /// The share that the test's process used in those seconds. Earlier releases did not store it.
    pub own_share: Option<f64>,
    /// The sum of the delays, as a share of those seconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delay_share: Option<f64>,
    /// `None` if the test has failed in another way, for example with too many RPCs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missed_limit: Option<MissedLimit>,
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

    /// Whether the machine was busy, and its delays were long enough to cause the failure.
    pub fn may_explain_failure(&self) -> bool {
        self.is_machine_busy() && self.unexplained_limit().is_none()
    }

    /// Whether the delays are too short to excuse a missed limit, but too many to blame the code.
    pub fn leaves_doubt(&self) -> bool {
        let is_much = |it: MissedLimit| it.late_seconds >= it.seconds * DOUBTFUL_SHARE;
        self.is_machine_busy()
            && self.unexplained_limit().is_some()
            && self.missed_limit.is_some_and(is_much)
    }

    /// Returns the missed limit in seconds, if the delays have left enough time to meet it.
    fn unexplained_limit(&self) -> Option<f64> {
        let MissedLimit { seconds, late_seconds } = self.missed_limit?;
        let needed = (seconds * USUAL_SHARE_OF_LIMIT).min(LONGEST_RECOVERY.as_secs_f64());
        let has_long_delay = self.worst_seconds * COST_OF_A_DELAY >= seconds;
        let has_too_little_time = seconds - late_seconds <= needed;
        (!has_long_delay && !has_too_little_time).then_some(seconds)
    }

    pub fn were_others_busy(&self) -> bool {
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
        if let Some(seconds) =
            self.unexplained_limit().filter(|_| self.is_machine_busy() && !self.leaves_doubt())
        {
            return write!(
                f,
                ": the machine was busy, but that cannot explain a wait of {seconds:.0} s"
            );
        }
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

#[cfg(test)]
mod tests {
    use super::*;

    fn delays(worst_seconds: f64, late_seconds: f64, limit: Option<f64>) -> WakeupDelays {
        WakeupDelays {
            worst_seconds,
            late_wakeups: 31,
            others_share: Some(0.9),
            own_share: Some(0.1),
            delay_share: None,
            missed_limit: limit.map(|seconds| MissedLimit { seconds, late_seconds }),
        }
    }

    #[test]
    fn delays_explain_only_a_limit_of_their_own_size() {
        for (worst, sum, limit, is_explained) in [
            (0.05, 1.0, 60.0, false),
            (0.05, 1.0, 10.0, false),
            (0.05, 0.2, 2.0, true),
            (0.05, 3.0, 10.0, true),
            (0.7, 0.7, 10.0, true),
            (0.7, 15.0, 60.0, false),
            (0.7, 55.0, 60.0, true),
            (12.0, 12.0, 60.0, true),
        ] {
            let delays = delays(worst, sum, Some(limit));
            assert_eq!(delays.may_explain_failure(), is_explained, "{delays:?}");
            assert_eq!(delays.to_string().contains("cannot explain"), !is_explained, "{delays}");
        }
    }

    #[test]
    fn constant_delays_neither_excuse_a_stall_nor_prove_it() {
        let constant = delays(0.2, 30.0, Some(60.0));
        assert!(constant.leaves_doubt() && !constant.may_explain_failure());
        assert!(!constant.to_string().contains("cannot explain"), "{constant}");
        assert!(!delays(0.2, 15.0, Some(60.0)).leaves_doubt());
        assert!(!delays(0.2, 55.0, Some(60.0)).leaves_doubt(), "it is repeated");
    }

    #[test]
    fn any_delay_may_explain_a_failure_without_a_limit() {
        assert!(delays(0.03, 0.1, None).may_explain_failure());
    }
}
