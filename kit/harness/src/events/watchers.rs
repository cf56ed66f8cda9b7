//! The watchers that show a test's events to the rules.

use super::real_messages::RealMessages;
use crate::failing::{self, proved_wrong};
use crate::run_context::RunContext;
use invariants::{BrokenInvariant, Groups};
use labrt::record::Mutex;
use std::sync::Arc;
use trace::{Event, EventKind, Reaction, Watcher};

pub(super) struct Watched {
    pub(super) rules: Groups,
    /// Set after the first violation, and when the cluster begins to end. From then on, the rules
    /// check nothing.
    pub(super) ended: bool,
}

pub(super) struct RulesWatcher {
    pub(super) watched: Arc<Mutex<Watched>>,
    pub(super) broken: Arc<dyn Fn(BrokenInvariant) + Send + Sync>,
    pub(super) messages: RealMessages,
}

/// Takes the place of [`RulesWatcher`] in a film. It records the first broken rule, and the run
/// goes on.
pub(super) struct RulesMarker {
    pub(super) watched: Arc<Mutex<Watched>>,
    pub(super) has_marked: bool,
}

impl Watcher for RulesWatcher {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        self.messages.see(event);
        let mut violation = {
            let mut watched = self.watched.lock();
            if watched.ended {
                return None;
            }
            let violation = watched.rules.see(event);
            watched.ended = violation.is_some();
            violation?
        };
        violation.what += &self.messages.behind(&violation.evidence);
        proved_wrong();
        failing::note_line(&event.what);
        let broken = self.broken.clone();
        Some(Box::new(move || broken(violation)))
    }
}

impl Watcher for RulesMarker {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        let mut watched = self.watched.lock();
        // The test's own checks still ask the rules for the latest term, so they see every event.
        let violation = watched.rules.see(event).filter(|_| !self.has_marked && !watched.ended)?;
        self.has_marked = true;
        let text = violation.to_string();
        let BrokenInvariant { invariant, evidence, index, .. } = violation;
        Some(Box::new(move || {
            if let Some(recording) = RunContext::current().try_recording() {
                let cause = Some(invariant.as_str().to_owned());
                let event = || EventKind::Violated { text, evidence, index, about: None, cause };
                recording.record_for_readers(event);
            }
        }))
    }
}
