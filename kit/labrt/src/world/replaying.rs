//! Runs a world that follows a record, and ends it as the recorded world ended.

use std::sync::Arc;
use std::time::Duration;

use super::hang_detector::{CHECK_INTERVAL, HangDetector};
use super::{Failure, FailureKind, Options, World};
use crate::record::{Departure, Progress, Reason, Record, Replay, Side};
use crate::sim::guard::watchdog_limit;

/// Time is measured in ticks, not by the clock, because a debugger may stop the process.
const TICK: Duration = Duration::from_millis(50);

/// A thread is detached if it keeps the turn for this many ticks after its last entry. It was in an
/// endless loop, or in a long computation, when the record ended.
const TICKS_FOR_LAST_STEP: u32 = 20;

/// Any other thread may wait for a lock that the record does not know.
const TICKS_FOR_A_STEP: u32 = 200;

/// If detaching has not helped either, the replay has left its record.
const TICKS_FOR_A_STALL: u32 = 300;

/// An endless loop is reported after a few checks.
const MAX_CHECKS_FOR_A_LOOP: u32 = 30;

/// Why a replay has no value.
#[derive(Debug)]
pub enum ReplayEnd {
    /// The world has failed where the recorded one did.
    Failed(Box<Failure>),
    /// The record ends after this time, although the world has not.
    RecordEnded(Duration),
    /// The world has done something else than the recorded one.
    Departed(Departure),
}

/// Like [`run`](super::run), but follows the record of an earlier run with the same options. The
/// threads that are left at the end wait forever.
///
/// # Errors
/// If `body` has not returned.
pub fn replay<T: Send + 'static>(
    options: Options,
    replay: Replay,
    body: impl FnOnce() -> T + Send + 'static,
) -> Result<T, ReplayEnd> {
    let record = Record::new(Side::Replay(Box::new(replay)));
    let (world, value) = super::begin(options, Some(record.clone()), body);
    let Side::Replay(replay) = &record.side else { unreachable!("this is a replay") };
    world.wait_for_replay(replay)?;
    Ok(value.lock().take().expect("a finished test has stored its value"))
}

impl World {
    fn wait_for_replay(self: &Arc<World>, replay: &Replay) -> Result<(), ReplayEnd> {
        let mut last_position = 0;
        let mut idle_ticks = 0;
        loop {
            let progress = replay.wait(TICK);
            if let Some(failure) = self.failure() {
                if failure.kind == FailureKind::Panic {
                    // A listener looks at the state while the thread unwinds.
                    replay.wait(TICK * TICKS_FOR_LAST_STEP);
                }
                return Err(ReplayEnd::Failed(failure.into()));
            }
            if self.outcome.lock().is_finished {
                return Ok(());
            }
            match progress {
                Progress::Departed(departure) => return Err(ReplayEnd::Departed(departure)),
                Progress::AtEnd { is_declared: true } => return Err(self.declare_failure(replay)),
                Progress::AtEnd { .. } => return Err(ReplayEnd::RecordEnded(self.elapsed())),
                Progress::Running { position, is_in_last_step } => {
                    idle_ticks = if position == last_position { idle_ticks + 1 } else { 0 };
                    last_position = position;
                    let limit =
                        if is_in_last_step { TICKS_FOR_LAST_STEP } else { TICKS_FOR_A_STEP };
                    if idle_ticks > 0 && idle_ticks % limit == 0 {
                        replay.detach();
                    }
                    if idle_ticks >= TICKS_FOR_A_STALL && !self.may_pause() {
                        return Err(self.departed(Reason::Stalls));
                    }
                }
            }
        }
    }

    /// Finds the hang or the time limit again, with the checks that ended the recorded world.
    fn declare_failure(self: &Arc<World>, replay: &Replay) -> ReplayEnd {
        let mut hang_detector = HangDetector::default();
        if self.elapsed() >= self.options.time_limit {
            self.fail_at_time_limit();
        } else {
            hang_detector.check_at_rest(self);
        }
        for _ in 0..MAX_CHECKS_FOR_A_LOOP {
            if self.failure().is_some() || !replay.has_detached_threads() {
                break;
            }
            std::thread::sleep(CHECK_INTERVAL);
            hang_detector.check(self);
        }
        match self.failure() {
            Some(failure) => ReplayEnd::Failed(failure.into()),
            None => self.departed(Reason::NothingHangs),
        }
    }

    /// Whether a person may be debugging, or the kit is in one of its long computations.
    fn may_pause(self: &Arc<World>) -> bool {
        watchdog_limit().is_none() || self.threads().iter().any(|info| info.computes_for_kit())
    }

    fn departed(&self, reason: Reason) -> ReplayEnd {
        ReplayEnd::Departed(Departure::new(self.elapsed(), reason, None))
    }
}
