//! A value that threads wait for, on the OS and under simulation.

use std::time::Duration;

use parking_lot::{Condvar, Mutex};

use super::{Site, WaitKind, with_recorded_wait};
use crate::record::{self, Kind, Operation, Reason};
use crate::runtime::current_sim;
use crate::sim::engine::{WaitKey, WakeReason};

/// A value, and the threads that wait for it to change.
#[derive(Default)]
pub(crate) struct WaitCell<T> {
    pub(crate) value: Mutex<T>,
    /// Used on the OS. A condvar is enough, because these threads wait for nothing else.
    changed: Condvar,
}

impl<T> WaitCell<T> {
    /// Called when the value has changed.
    pub(crate) fn wake(&self) {
        match current_sim() {
            Some(sim) => drop(sim.wake_all(WaitKey::of(self))),
            None => drop(self.changed.notify_all()),
        }
    }

    /// Waits until the value `is_there`, for at most `limit`. `unwinds` says whether the thread may
    /// unwind here if its simulated world ends in the meantime.
    pub(crate) fn wait(
        &self,
        is_there: impl Fn(&T) -> bool,
        what: impl Fn(&T) -> WaitKind,
        limit: Option<Duration>,
        site: Site,
        unwinds: bool,
    ) {
        let mut value = self.value.lock();
        let Some(sim) = current_sim() else {
            let woken = Operation::at(Kind::Woken, site);
            if let Some(replayer) = record::replayer() {
                let what = what(&value);
                drop(value);
                // A replayed thread is not parked until it gets a permit, but until its turn.
                let is_park = matches!(what, WaitKind::Permit);
                with_recorded_wait(what, limit, site, || replayer.take(woken));
                let has_come = || is_park || is_there(&self.value.lock());
                return replayer.ensure(has_come, Reason::ThreadGoesOn, site);
            }
            if !is_there(&value) {
                with_recorded_wait(what(&value), limit, site, || match limit {
                    None => self.changed.wait_while(&mut value, |value| !is_there(value)),
                    Some(limit) => {
                        self.changed.wait_while_for(&mut value, |value| !is_there(value), limit);
                    }
                });
            }
            drop(value);
            return record::note(woken, 0);
        };
        let (key, deadline) = (WaitKey::of(self), limit.map(|limit| sim.deadline(limit)));
        let mut woken = WakeReason::Directly;
        while !is_there(&value) && woken != WakeReason::TimedOut {
            let what = what(&value);
            drop(value);
            woken = with_recorded_wait(what, limit, site, || sim.wait_as(unwinds, key, deadline));
            value = self.value.lock();
        }
    }
}
