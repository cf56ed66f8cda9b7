//! Lets a test harness find the pauses of a simulated thread, and try one at another place.

use std::time::Duration;

use super::LISTENER;
use crate::output::is_unobserved;
use crate::process_lock::ProcessLock;
use crate::runtime::current_sim;
use crate::sim::Choices;
use crate::thread_info::ThreadInfo;
use crate::wait::Site;
use crate::{thread, world};

/// A moment of one thread, in a simulated run that records its choices.
#[derive(Debug, Clone, Copy)]
pub struct Position {
    identity: u64,
    /// How many choices the run has recorded so far.
    pub choices: usize,
    /// How many scheduling points the run has passed.
    pub points: u64,
}

impl Position {
    /// The indexes of the choices that have interrupted this thread or made it late, between an
    /// earlier moment and this one.
    #[must_use]
    pub fn pauses_since(self, earlier: Position, choices: &Choices) -> Vec<usize> {
        (earlier.choices..self.choices).filter(|it| choices.pauses(*it, self.identity)).collect()
    }
}

/// The present moment of the calling thread.
#[must_use]
pub fn position() -> Position {
    let (choices, points) = current_sim().and_then(|sim| sim.progress()).unwrap_or_default();
    Position { identity: ThreadInfo::current().seed, choices, points }
}

/// A pause that the schedule does not have. Unlike listening and looking, it changes the run.
#[derive(Debug, Clone, Copy)]
pub struct ExtraPause {
    /// The thread, and the moment from which it may be paused.
    pub after: Position,
    /// The thread is paused when it is about to lock a mutex at this line.
    pub site: Site,
    /// The time of the world at which it goes on.
    pub until: Duration,
}

static EXTRA_PAUSE: ProcessLock<Option<ExtraPause>> = ProcessLock::new(None);

/// Sets the extra pause of this process's next run. It needs a listener.
pub fn set_extra_pause(pause: Option<ExtraPause>) {
    EXTRA_PAUSE.with(|extra| *extra = pause);
}

/// Called when a simulated thread is about to lock a mutex.
#[inline(always)]
pub(crate) fn before_lock(site: Site) {
    if LISTENER.get().is_some() {
        pause_if_due(site);
    }
}

#[cold]
fn pause_if_due(site: Site) {
    let is_due = |pause: &mut ExtraPause| {
        let now = position();
        let is_its_turn = now.identity == pause.after.identity && now.points >= pause.after.points;
        is_its_turn && site == pause.site && !is_unobserved()
    };
    if let Some(pause) = EXTRA_PAUSE.with(|extra| extra.take_if(is_due)) {
        thread::sleep(pause.until.saturating_sub(world::elapsed()) + Duration::from_nanos(1));
    }
}
