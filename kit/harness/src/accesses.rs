//! Lists what the solution's threads do with locks, channels and disks in a simulated run, for the
//! search for a race. This does not change the run.

use crate::events::thread_name;
use crate::run_context::RunContext;
use crate::students_code::students_line;
use crate::views::state_of;
use course::{ActionKind, SortedMap, SortedSet};
use labrpc::view_observer::{self, Look, ViewObserver};
use labrt::record::off_the_record;
use labrt::watch::{self, Action, Object, Part, Position, thread_number};
use labrt::world;
use std::backtrace::Backtrace;
use std::panic::Location;
use std::time::Duration;
use trace::states::State;
use trace::{Event, EventKind, Reaction, Stream, Watcher};

pub(crate) type Site = &'static Location<'static>;

pub(crate) struct Access {
    pub(crate) thread: u64,
    pub(crate) kind: ActionKind,
    /// The lock, the channel, the server that saves, or the new thread.
    pub(crate) object: Object,
    pub(crate) site: Option<Site>,
    pub(crate) at: Duration,
    pub(crate) position: Position,
    /// After an unlock: what the lock guards, if a view shows it.
    pub(crate) state: Option<Box<State>>,
    /// The thread's name and stack, if they are wanted.
    pub(crate) caller: Option<Box<(String, Backtrace)>>,
}

#[derive(Default)]
pub(crate) struct Accesses {
    pub(crate) list: Vec<Access>,
    /// The indexes of the accesses that get a caller. A backtrace for each would be too slow.
    wanted: SortedSet<usize>,
    /// The solution's locks, without those of the tests.
    locks: SortedSet<Object>,
    /// The channel and the line at which each thread is about to send or spawn.
    announced: SortedMap<u64, (Object, Site)>,
    views: SortedMap<Object, Look>,
    /// The views whose locks are not known yet.
    new_views: Vec<Look>,
    students_files: SortedMap<&'static str, bool>,
}

/// From now on, each run whose context has [`Accesses`] fills them. This process then cannot record
/// views in any other way.
pub(crate) fn listen() {
    watch::listen(on_action);
    view_observer::install(ViewObserver { watch: on_view, show: |_, _| {} });
}

pub(crate) fn watch_saves(context: &RunContext, stream: &Stream) {
    if context.accesses.is_some() {
        stream.watch(Saves);
    }
}

struct Saves;

impl Watcher for Saves {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        if let EventKind::Saved { server, .. } = event.what {
            with_accesses(|accesses| accesses.add(ActionKind::Save, server.server, None));
        }
        None
    }
}

fn on_view(look: Look, _: Site) {
    with_accesses(|accesses| accesses.new_views.push(look));
}

fn on_action(action: Action) {
    with_accesses(|accesses| accesses.on_action(action));
}

fn with_accesses(change: impl FnOnce(&mut Accesses)) {
    off_the_record(|| {
        let context = RunContext::current();
        // The list is locked while a view runs, whose own actions are not part of the run.
        if let Some(mut accesses) = context.accesses.as_ref().and_then(|it| it.try_lock()) {
            change(&mut accesses);
        }
    });
}

impl Accesses {
    pub(crate) fn with_callers_of(wanted: SortedSet<usize>) -> Accesses {
        Accesses { wanted, ..Accesses::default() }
    }

    fn on_action(&mut self, action: Action) {
        match action {
            Action::Took(lock, site) if self.is_students(site) => {
                self.locks.insert(lock);
                self.add(ActionKind::Lock, lock, Some(site));
            }
            Action::Took(lock, _) => _ = self.locks.remove(&lock),
            Action::Released(lock) | Action::Unwound(lock) if self.locks.contains(&lock) => {
                self.add(ActionKind::Unlock, lock, None);
            }
            Action::Sends(channel, site) => self.announce(channel, site),
            Action::Spawns(site) => self.announce(0, site),
            Action::Queued(..) | Action::Offered(_) => {
                if let Some((channel, site)) = self.announced.remove(&thread_number()) {
                    self.add(ActionKind::Send, channel, Some(site));
                }
            }
            Action::Spawned(child) => {
                if let Some((_, site)) = self.announced.remove(&thread_number()) {
                    self.add(ActionKind::Spawn, child as Object, Some(site));
                }
            }
            Action::Rests | Action::Ended => self.add(ActionKind::Wait, 0, None),
            _ => {}
        }
    }

    fn announce(&mut self, channel: Object, site: Site) {
        self.announced.remove(&thread_number());
        if self.is_students(site) {
            self.announced.insert(thread_number(), (channel, site));
        }
    }

    fn is_students(&mut self, site: Site) -> bool {
        *self.students_files.entry(site.file()).or_insert_with(|| students_line(site).is_some())
    }

    fn add(&mut self, kind: ActionKind, object: Object, site: Option<Site>) {
        let is_wanted = self.wanted.contains(&self.list.len());
        let access = Access {
            thread: thread_number(),
            kind,
            object,
            site,
            at: world::elapsed(),
            position: watch::position(),
            state: if kind == ActionKind::Unlock { self.state_behind(object) } else { None },
            caller: is_wanted.then(|| Box::new((thread_name(), Backtrace::force_capture()))),
        };
        self.list.push(access);
    }

    fn state_behind(&mut self, lock: Object) -> Option<Box<State>> {
        self.new_views.retain(|look| {
            let (view, parts) = watch::look(&**look);
            for part in parts {
                if let Part::Lock(lock) = part {
                    self.views.insert(lock, look.clone());
                }
            }
            matches!(view, Err(watch::Interruption::Busy))
        });
        let (view, parts) = watch::look(&**self.views.get(&lock)?);
        let mut view = view.ok()??;
        // A timer that is computed from the clock changes without a reset.
        view.election_timer.take_if(|_| parts.contains(&Part::Clock));
        Some(Box::new(state_of(view)))
    }
}
