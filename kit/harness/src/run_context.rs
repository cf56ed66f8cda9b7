//! The state of one run of a scenario.
//!
//! Whoever starts a run creates a [`RunContext`], attaches it to the run's world, and reads it when
//! the world has ended. The threads of the world find it with [`RunContext::current`]. The next run
//! gets a new context, so nothing has to be reset between two seeds.

use crate::accesses::Accesses;
use crate::events::Recording;
use crate::failing::{Findings, Storyteller};
use crate::graded::PassedChecks;
use crate::habits::Habits;
use crate::log::ShownTerms;
use crate::paths::Paths;
use crate::views::ViewRecording;
use crate::waiting_threads::FramesOfRows;
use course::{Playback, Reached};
use labrt::record::Mutex;
use labrt::record::atomic::Number;
use labrt::world;
use std::sync::{Arc, OnceLock};
use trace::EventKind;

/// The context is also used outside its world, so its locks belong to none.
#[derive(Default)]
pub(crate) struct RunContext {
    /// Whether services and disks are never slow, whatever the seed says.
    pub(crate) is_slowness_off: bool,
    /// The warnings, and what is known about the failure.
    pub(crate) findings: Mutex<Findings>,
    pub(crate) habits: Mutex<Habits>,
    /// The event stream of the latest cluster.
    pub(crate) recording: Mutex<Option<Recording>>,
    /// The recording of the latest cluster's views, if they are wanted.
    pub(crate) views: Mutex<Option<ViewRecording>>,
    /// The situations that the run reached: `None` before a cluster has been watched to its end,
    /// and `Some(None)` if they are unknown, because some messages report no facts.
    pub(crate) reached: Mutex<Option<Option<Reached>>>,
    /// Whether a service has reported to a recorder that nobody observes.
    pub(crate) has_lost_reports: Mutex<bool>,
    /// The terms that the servers of the latest cluster have shown, if a log is written.
    pub(crate) terms: Mutex<Option<ShownTerms>>,
    /// How many lines the solution has printed.
    pub(crate) printed_lines: Number,
    /// How far a hunt has played its scenario.
    pub(crate) playback: Mutex<Option<Playback>>,
    /// The milestones of the run, if they are wanted.
    pub(crate) milestones: Option<Arc<Mutex<Vec<EventKind>>>>,
    /// What the solution's threads have done, if a search for a race wants that.
    pub(crate) accesses: Option<Mutex<Accesses>>,
    /// The steps of the solution's threads, if the runner has asked for paths.
    pub(crate) paths: Mutex<Option<Paths>>,
    /// Set when the story of the test is over.
    pub(crate) passed_checks: Mutex<Option<PassedChecks>>,
    /// The callers of the threads that waited long when the run failed.
    pub(crate) frames_of_rows: Mutex<FramesOfRows>,
    pub(crate) storyteller: OnceLock<Storyteller>,
}

/// Changes the record of how far a hunt has played its scenario. `change` must not take a lock.
pub fn record_playback(change: impl FnOnce(&mut Playback)) {
    let context = RunContext::current();
    change(context.playback.lock().get_or_insert_default());
}

impl RunContext {
    pub(crate) fn take_playback(&self) -> Option<Playback> {
        self.playback.lock().take()
    }

    /// The context of the calling thread's world. A world without one gets an empty context.
    pub(crate) fn current() -> Arc<RunContext> {
        world::context(Arc::default)
    }

    /// Returns the body of a world that runs `scenario` in this context.
    pub(crate) fn attach_to<T, S: FnOnce() -> T>(
        self: &Arc<RunContext>,
        scenario: S,
    ) -> impl FnOnce() -> T + use<T, S> {
        let context = self.clone();
        move || {
            world::context(|| context);
            scenario()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{note, simulated};
    use labrt::thread;

    #[test]
    fn each_run_has_its_own_warnings_from_all_its_threads() {
        let run = |warning: &'static str| {
            let context = Arc::new(RunContext::default());
            let scenario = move || thread::spawn(move || note(warning)).join().unwrap();
            simulated(1, context.attach_to(scenario)).result.expect("nothing fails");
            context
        };
        let (first, second) = (run("first"), run("second"));
        assert_eq!(first.take_warnings(), ["first"]);
        assert_eq!(second.take_warnings(), ["second"]);
    }
}
