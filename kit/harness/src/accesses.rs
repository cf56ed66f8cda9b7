//! Lists what the solution's threads do with locks, atomics, channels and disks in a simulated run,
//! for the search for a race. This does not change the run.

use crate::events::thread_name;
use crate::run_context::RunContext;
use crate::students_code::students_line;
use crate::views::state_of;
use course::{ActionKind, SortedMap, SortedSet};
use labrpc::view::View;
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
    /// The lock, atomic, condvar or channel, the server that saves, or the new thread. For a change
    /// of an event loop, it is the channel on which the loop receives.
    pub(crate) object: Object,
    pub(crate) site: Option<Site>,
    pub(crate) at: Duration,
    pub(crate) position: Position,
    /// The state after an unlock or a change, if a view shows it.
    pub(crate) state: Option<Box<State>>,
    /// The state before a change.
    pub(crate) earlier_state: Option<Box<State>>,
    /// Whether a wait on a condvar ends without a notification.
    pub(crate) is_spurious: bool,
    /// The thread's name and stack, if they are wanted.
    pub(crate) caller: Option<Box<(String, Backtrace)>>,
}

/// A thread has sent a message or released a lock. If it then waits and receives a message, that
/// may be the answer.
struct Asker {
    has_sent: bool,
    waits: bool,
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
    /// The channel of each queue of messages.
    channels: SortedMap<Object, Object>,
    /// The channel from which each thread has received last.
    inboxes: SortedMap<u64, Object>,
    /// The state that each thread has shown last.
    shown: SortedMap<u64, State>,
    /// The queue from which each thread has received last.
    queues: SortedMap<u64, Object>,
    /// The threads whose last access was a send or an unlock, so that a wait may be for its answer.
    askers: SortedMap<u64, Asker>,
    views: SortedMap<Object, Look>,
    /// The views whose locks are not known yet.
    new_views: Vec<Look>,
    students_files: SortedMap<&'static str, bool>,
}

/// From now on, each run whose context has [`Accesses`] fills them. This process then cannot record
/// views in any other way.
pub(crate) fn listen() {
    watch::listen(on_action);
    view_observer::install(ViewObserver { watch: on_view, show: on_show });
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

fn on_show(view: &dyn Fn() -> View, site: Site) {
    with_accesses(|accesses| accesses.on_show(view, site));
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

impl Access {
    pub(crate) fn takes_lock(&self) -> bool {
        matches!(self.kind, ActionKind::Lock | ActionKind::Read)
    }

    pub(crate) fn is_atomic(&self) -> bool {
        matches!(self.kind, ActionKind::Load | ActionKind::Store)
    }

    /// New threads, servers and channels are all numbered from the start, so their kinds count too.
    pub(crate) fn has_object_of(&self, other: &Access) -> bool {
        let is_numbered_apart =
            |it: &Access| matches!(it.kind, ActionKind::Spawn | ActionKind::Save);
        self.object == other.object
            && (self.kind == other.kind || !is_numbered_apart(self) && !is_numbered_apart(other))
    }

    /// Whether the order of this access and another thread's can matter.
    pub(crate) fn conflicts_with(&self, other: &Access) -> bool {
        use ActionKind::{Await, Change, Load, Lock, Notify, Read, Save, Send, Store};
        let is_ordered = matches!(
            (self.kind, other.kind),
            (Lock, Lock | Read)
                | (Read, Lock)
                | (Store, Store | Load)
                | (Load, Store)
                | (Send, Send | Change)
                | (Save, Save)
                | (Await, Notify)
        );
        is_ordered && self.object == other.object && self.thread != other.thread
    }
}

impl Accesses {
    pub(crate) fn with_callers_of(wanted: SortedSet<usize>) -> Accesses {
        Accesses { wanted, ..Accesses::default() }
    }

    fn on_action(&mut self, action: Action) {
        let thread = thread_number();
        match action {
            Action::Took(lock, site) => self.on_lock(ActionKind::Lock, lock, site),
            Action::TookToRead(lock, site) => self.on_lock(ActionKind::Read, lock, site),
            Action::Released(lock) | Action::Unwound(lock) if self.locks.contains(&lock) => {
                self.add(ActionKind::Unlock, lock, None);
                self.askers.insert(thread, Asker { has_sent: false, waits: false });
            }
            Action::Loads(atomic, site) => self.add_if_students(ActionKind::Load, atomic, site),
            Action::Stored(atomic, site) => self.add_if_students(ActionKind::Store, atomic, site),
            Action::Notifies(condvar, site) => {
                self.add_if_students(ActionKind::Notify, condvar, site);
            }
            Action::AwaitsNotification(condvar, site) => {
                self.add_if_students(ActionKind::Await, condvar, site);
            }
            Action::WakesSpuriously(site) => {
                if let Some(wait) = self.list.last_mut().filter(|it| it.site == Some(site)) {
                    wait.is_spurious = true;
                }
            }
            Action::Sends(channel, site) => self.announce(channel, site),
            Action::Spawns(site) => self.announce(0, site),
            Action::Queued(queue, _) => self.on_send(Some(queue)),
            Action::Offered(_) => self.on_send(None),
            Action::Dequeued(queue, _) => {
                if let Some(channel) = self.channels.get(&queue) {
                    self.inboxes.insert(thread, *channel);
                }
                let is_new_queue = self.queues.insert(thread, queue) != Some(queue);
                self.on_receive(is_new_queue);
            }
            Action::Met(_) => self.on_receive(false),
            Action::Spawned(child) => {
                if let Some((_, site)) = self.announced.remove(&thread) {
                    self.add(ActionKind::Spawn, child as Object, Some(site));
                }
            }
            Action::Rests => match self.askers.get_mut(&thread).filter(|asker| !asker.waits) {
                Some(asker) => asker.waits = true,
                None => self.add(ActionKind::Wait, 0, None),
            },
            Action::Ended => self.add(ActionKind::Wait, 0, None),
            _ => {}
        }
    }

    fn on_lock(&mut self, kind: ActionKind, lock: Object, site: Site) {
        if self.is_students(site) {
            self.locks.insert(lock);
            self.add(kind, lock, Some(site));
        } else {
            self.locks.remove(&lock);
        }
    }

    fn on_send(&mut self, queue: Option<Object>) {
        if let Some((channel, site)) = self.announced.remove(&thread_number()) {
            if let Some(queue) = queue {
                self.channels.insert(queue, channel);
            }
            self.add(ActionKind::Send, channel, Some(site));
            self.askers.insert(thread_number(), Asker { has_sent: true, waits: false });
        }
    }

    /// An answer continues the thread's work. Any other message begins a new piece of work. A loop
    /// receives from one queue again and again, but an answer that follows an unlock has its own.
    fn on_receive(&mut self, is_new_queue: bool) {
        let asker = self.askers.remove(&thread_number());
        if !asker.is_some_and(|asker| asker.has_sent || is_new_queue) {
            self.add(ActionKind::Wait, 0, None);
        }
    }

    fn on_show(&mut self, view: &dyn Fn() -> View, site: Site) {
        let thread = thread_number();
        let Ok(view) = watch::look(view).0 else { return };
        let state = state_of(view);
        let earlier = self.shown.insert(thread, state.clone());
        let earlier = earlier.filter(|earlier| !earlier.changes(&state).is_empty());
        let Some((earlier, inbox)) = earlier.zip(self.inboxes.get(&thread).copied()) else {
            return;
        };
        self.add(ActionKind::Change, inbox, Some(site));
        if let Some(change) = self.list.last_mut() {
            change.state = Some(Box::new(state));
            change.earlier_state = Some(Box::new(earlier));
        }
    }

    fn add_if_students(&mut self, kind: ActionKind, object: Object, site: Site) {
        if self.is_students(site) {
            self.add(kind, object, Some(site));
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
        if self.askers.remove(&thread_number()).is_some_and(|asker| asker.waits) {
            // No answer has come, so that wait was for something else.
            self.add(ActionKind::Wait, 0, None);
        }
        let is_wanted = self.wanted.contains(&self.list.len());
        let access = Access {
            thread: thread_number(),
            kind,
            object,
            site,
            at: world::elapsed(),
            position: watch::position(),
            state: if kind == ActionKind::Unlock { self.state_behind(object) } else { None },
            earlier_state: None,
            is_spurious: false,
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
