//! Stalls: a test makes the threads of one server late, for much longer than a seed would.

use std::sync::Arc;

use super::lateness::LateOccasion;
use super::schedule::SplitMix;
use crate::runtime::current_sim;
use crate::time::Duration;

/// How the threads of a server are stalled.
#[doc(hidden)]
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stall {
    /// No thread begins or wakes up until the stall is over.
    Pause,
    /// Now and then, a thread is late by up to this time. This happens most often when it retakes a
    /// lock that it has just released.
    UpTo(Duration),
}

/// Stalls the threads of this server for `duration`. No thread stays late beyond that time. This
/// has no effect on the OS, or if lateness is turned off.
#[doc(hidden)]
pub fn stall_server(server: &str, stall: Stall, duration: Duration) {
    if let Some(sim) = current_sim() {
        sim.stall_server(server.into(), stall, duration);
    }
}

/// Stalls no more threads. Threads that are already late keep waiting.
#[doc(hidden)]
pub fn end_stalls() {
    if let Some(sim) = current_sim() {
        sim.end_stalls();
    }
}

/// Lets all threads that are late run now.
#[doc(hidden)]
pub fn release_late_threads() {
    if let Some(sim) = current_sim() {
        sim.release_late_threads();
    }
}

/// Lets all threads that are late run after at most this time.
#[doc(hidden)]
pub fn release_late_threads_within(time: Duration) {
    if let Some(sim) = current_sim() {
        sim.release_late_threads_within(time);
    }
}

/// Keeps the sleeps and timeouts of these servers from ending, until [`release_timers`], but for
/// no longer than `longest`. Their threads still wake for what they wait for.
/// This has no effect on the OS.
#[doc(hidden)]
pub fn hold_timers(servers: &[String], longest: Duration) {
    if let Some(sim) = current_sim() {
        sim.hold_timers(servers.iter().map(|name| name.as_str().into()).collect(), longest);
    }
}

/// Ends the sleeps and timeouts that [`hold_timers`] has held.
#[doc(hidden)]
pub fn release_timers() {
    if let Some(sim) = current_sim() {
        sim.release_timers();
    }
}

/// The stalls that a test has asked for. Each has its server and the time at which it ends.
#[derive(Default)]
pub(super) struct Stalls(pub(super) Vec<(Arc<str>, Stall, u64)>);

impl Stalls {
    /// How late a thread of this server is now, if at all.
    pub(super) fn draw_delay(
        &self,
        server: &str,
        occasion: LateOccasion,
        now: u64,
        rng: &mut SplitMix,
    ) -> Option<u64> {
        let one_in = match occasion {
            LateOccasion::Relock => 3,
            LateOccasion::Spawned => 8,
            LateOccasion::Woken => 32,
            LateOccasion::Point => return None,
        };
        let in_force = self.0.iter().filter(|(name, _, end)| **name == *server && now < *end);
        let delays = in_force.filter_map(|(_, stall, end)| match stall {
            Stall::Pause => Some(end - now),
            Stall::UpTo(longest) => (rng.below(one_in) == 0).then(|| {
                let micros = usize::try_from(longest.as_micros()).unwrap_or(usize::MAX);
                (1 + rng.below(micros.max(1)) as u64).saturating_mul(1000).min(end - now)
            }),
        });
        delays.max()
    }
}
