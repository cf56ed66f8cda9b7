//! Records the steps of each server through the solution's view (`labrpc::view`), in the replay of
//! a run. This module calls the solution's code, and [`Recorder`] keeps the books.

use crate::run_context::RunContext;
use crate::settings::{beside, current};
use course::Views;
use labrpc::view::{Role, View};
use labrpc::view_observer::{self, Look, ViewObserver};
use labrt::record::{self, Mutex, off_the_record};
use labrt::time::Instant;
use labrt::watch::{self, Action, Interruption, Part};
use labrt::world;
use output::{Kept, Output};
use recorder::Recorder;
use std::panic::Location;
use std::sync::Arc;
use std::time::Duration;
use trace::file::Header;
use trace::states::{State, StateLog, file};
use trace::{About, Event, Reaction, Stream, Watcher};

mod output;
mod pieces;
mod recorder;
mod senders;
mod server;
mod threads;
mod waits;

type Site = &'static Location<'static>;

/// What a look at a view has found.
struct Sight {
    /// `None` if the server no longer exists.
    state: Result<Option<State>, Interruption>,
    parts: Vec<Part>,
    /// In real time.
    took: Duration,
}

/// The recording of a cluster's views.
#[derive(Clone)]
pub(crate) struct ViewRecording(Arc<Mutex<Recorder>>);

impl ViewRecording {
    /// Begins to record, if this run is simulated or replayed, and its states are wanted.
    pub(crate) fn begin(stream: &Stream, header: &Header) -> Option<ViewRecording> {
        let views = current().filter(|_| header.simulated || record::is_replay())?.request.views;
        let path = beside(file::NAME).filter(|_| views != Views::Off);
        let is_judged = matches!(views, Views::Required | Views::Safe);
        if path.is_none() && !is_judged {
            return None;
        }
        watch::listen(on_action);
        view_observer::install(ViewObserver { watch: on_watch, show: on_show });
        let output = Output::new(path.as_deref(), is_judged);
        let recording = ViewRecording(Arc::new(Mutex::new(Recorder::new(output))));
        stream.watch(recording.clone());
        Some(recording)
    }

    /// Ends the recording, unless it has ended. A report must not wait, so this does nothing while
    /// the recorder is locked.
    pub(crate) fn end(&self) {
        if let Some(mut recorder) = self.0.try_lock() {
            recorder.end();
        }
    }

    /// Returns where the last operations of clients have waited longest.
    pub(crate) fn longest_waits(&self) -> Option<About> {
        Some(About::LongestWaits(self.0.try_lock()?.waits.of_last_operations()))
    }

    /// With `LAB_VIEWS=required` or `safe`: returns an error unless the views show a correct Raft.
    pub(crate) fn check(&self, header: &Header) -> Result<(), String> {
        self.end();
        let Some(Kept { events, records }) = self.0.lock().output.take_kept() else {
            return Ok(());
        };
        let is_only_safety = current().is_some_and(|test| test.request.views == Views::Safe);
        // A long run takes seconds to judge.
        match labrt::sim::unwatched(|| transitions::judge(header, &events, &records)) {
            transitions::Judgement::Follows { .. } => Ok(()),
            transitions::Judgement::Departs { departures, .. }
                if is_only_safety && !departures.iter().any(transitions::Departure::is_unsafe) =>
            {
                Ok(())
            }
            // One run may say too little about a variable.
            transitions::Judgement::DoubtedView { .. } if is_only_safety => Ok(()),
            // Servers that never call each other have no Raft.
            transitions::Judgement::NoView if !events.iter().any(is_call_by_server) => Ok(()),
            judgement => Err(format!("LAB_VIEWS=required: {}", judgement.name())),
        }
    }

    fn current() -> Option<ViewRecording> {
        let recording = RunContext::current().views.lock().clone()?;
        let is_running = recording.0.lock().output.is_open();
        is_running.then_some(recording)
    }

    /// Runs the solution's view. It may log, so the recorder must not be locked meanwhile.
    fn look(&self, site: Site, view: impl FnOnce() -> Option<View>) -> Sight {
        self.0.lock().begin_look(site);
        let began = watch::real_time();
        let (mut view, mut parts) = watch::look(view);
        let took = watch::real_time().saturating_duration_since(began);
        self.0.lock().looking_at = None;
        // A timer that is computed from the clock changes without a reset.
        if let (Ok(Some(view)), true) = (&mut view, parts.contains(&Part::Clock)) {
            view.election_timer = None;
        }
        parts.retain(|part| *part != Part::Clock);
        Sight { state: view.map(|view| view.map(state_of)), parts, took }
    }
}

impl Watcher for ViewRecording {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        self.0.lock().see(event);
        None
    }
}

fn is_call_by_server(event: &Event) -> bool {
    event.what.call().is_some_and(|call| call.sender().is_some())
}

fn on_action(action: Action) {
    let Some(recording) = ViewRecording::current() else { return };
    let due = recording.0.lock().on_action(action);
    for (server, site, look) in due {
        let sight = recording.look(site, &*look);
        match action {
            Action::Unwound(_) => recording.0.lock().on_sight_after_panic(server, sight),
            _ => recording.0.lock().on_sight(server, sight),
        }
    }
}

/// Records that the test is about to delay the calling thread. What a server leaves undone
/// meanwhile is not its fault.
pub(crate) fn on_delay(duration: Duration) {
    off_the_record(|| on_action(Action::Delayed(duration)));
}

fn on_watch(look: Look, site: Site) {
    off_the_record(|| {
        let Some(recording) = ViewRecording::current() else { return };
        let sight = recording.look(site, &*look);
        recording.0.lock().on_watch(look, site, sight);
    });
}

fn on_show(view: &dyn Fn() -> View, site: Site) {
    off_the_record(|| {
        let Some(recording) = ViewRecording::current() else { return };
        let sight = recording.look(site, || Some(view()));
        recording.0.lock().on_show(site, sight);
    });
}

pub(crate) fn state_of(mut view: View) -> State {
    if view.role != Role::Leader {
        view.next_index.clear();
        view.match_index.clear();
    }
    view.next_index.sort_unstable();
    view.match_index.sort_unstable();
    view.members.iter_mut().for_each(|members| members.sort_unstable());
    let View { snapshot_index, snapshot_term, log_terms, .. } = view;
    State {
        term: view.current_term,
        vote: view.voted_for,
        role: view.role,
        log: StateLog { snapshot_index, snapshot_term, terms: log_terms },
        commit: view.commit_index,
        applied: view.last_applied,
        next: view.next_index,
        matched: view.match_index,
        timer: view.election_timer.map(nanoseconds_in_world),
        snapshot: view.snapshot,
        members: view.members,
    }
}

fn nanoseconds_in_world(instant: Instant) -> i64 {
    let beginning = Instant::now_internal() - world::elapsed();
    let nanoseconds = |time: Duration| i64::try_from(time.as_nanos()).unwrap_or(i64::MAX);
    nanoseconds(instant.duration_since(beginning)) - nanoseconds(beginning.duration_since(instant))
}
