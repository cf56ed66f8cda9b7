//! Records the [`paths`] that the runner asks for, in a simulation or in the replay of
//! a record. This does not change the run.

mod walk;

use crate::events::thread_name;
use crate::run_context::RunContext;
use crate::settings::current;
use crate::students_code::students_line;
use course::SortedMap;
use labrt::record::off_the_record;
use labrt::watch::{self, Action, Object, thread_number};
use labrt::{thread, world};
use std::backtrace::Backtrace;
use std::collections::VecDeque;
use std::panic::Location;
use trace::paths::{self, Anchor, Did, Lead, ThreadPath};
use trace::{Event, EventKind, Reaction, Stream, Watcher};

/// Reading this many stacks takes about half a second.
const MAX_STEPS: usize = 20_000;

/// A map that grows hashes all its keys again, so only the first lookups in a row count.
const MAX_LOOKUPS_IN_A_ROW: usize = 4;

/// After its period, a thread that waits this often counts as one that never stalls.
const MAX_LATER_WAITS: usize = 300;

/// A step refers to other steps by their positions in the list.
struct Step {
    thread: u64,
    did: Did,
    /// The lock or the channel.
    object: Object,
    at: f64,
    stack: Backtrace,
    /// The thread's step before this one, in the same call of the test or the network.
    previous: Option<usize>,
    /// The step of another thread that has sent the message, notified, or started this thread.
    source: Option<usize>,
    /// Whether the thread has waited for anything but a lock since its previous step.
    follows_rest: bool,
}

#[derive(Default)]
struct Thread {
    has_rested: bool,
    last: Option<usize>,
    /// The source of its next step.
    source: Option<usize>,
    /// Its last step, if that was about to send or to spawn.
    offer: Option<usize>,
    /// The condvar on which it waits.
    awaits: Option<Object>,
    lookups: usize,
    /// The wait that it is in.
    wait: Option<usize>,
    later_waits: usize,
}

struct Search {
    lead: Lead,
    /// The last step of the path, and how far its time is from that of the lead.
    found: Option<(Option<usize>, f64)>,
    /// The thread whose further steps extend the path.
    follows: Option<u64>,
}

#[derive(Default)]
pub(crate) struct Paths {
    searches: Vec<Search>,
    steps: Vec<Step>,
    threads: SortedMap<u64, Thread>,
    /// The source of each message in a channel, and of each in a rendezvous.
    queued: SortedMap<Object, VecDeque<Option<usize>>>,
    offered: SortedMap<u32, Option<usize>>,
    students_files: SortedMap<&'static str, bool>,
}

/// Begins to follow the threads, if the runner has named leads. Views cannot be recorded then.
pub(crate) fn begin(context: &RunContext, stream: &Stream) {
    let Some(folder) = current().and_then(|it| it.request.paths.as_deref()) else { return };
    let search = |path: ThreadPath| Search { lead: path.lead, found: None, follows: None };
    off_the_record(|| {
        context.paths.lock().get_or_insert_with(|| {
            let searches = paths::read(folder).into_iter().map(search).collect();
            Paths { searches, ..Paths::default() }
        });
    });
    watch::listen_with_hashing(|action| with_paths(|paths| paths.on_action(action)));
    stream.watch(Events);
}

/// Answers the runner, after the run has failed at this time.
pub(crate) fn end(context: &RunContext, seconds: f64) {
    if let Some(paths) = context.paths.try_lock().and_then(|mut paths| paths.take()) {
        paths.write(seconds);
    }
}

struct Events;

impl Watcher for Events {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        with_paths(|paths| {
            paths.on_event(&event.what);
            // The run may go on for a minute, and nobody waits for its outcome.
            if paths.searches.iter().all(|it| !it.lead.is_stall && it.lead.period.1 < now()) {
                labrt::sim::unwatched(|| paths.write(now()));
                std::process::exit(0);
            }
        });
        None
    }
}

fn with_paths(change: impl FnOnce(&mut Paths)) {
    off_the_record(|| {
        if let Some(Some(paths)) = RunContext::current().paths.try_lock().as_deref_mut() {
            change(paths);
        }
    });
}

fn now() -> f64 {
    world::elapsed().as_secs_f64()
}

impl Paths {
    fn write(&self, end: f64) {
        let Some(folder) = current().and_then(|it| it.request.paths.as_deref()) else { return };
        let path = |search: &Search| {
            let steps = walk::from(self, search.found?.0?, end);
            Some(ThreadPath { lead: search.lead.clone(), steps })
        };
        // Without the file, the report has no paths.
        let _ = paths::write(folder, &Vec::from_iter(self.searches.iter().filter_map(path)));
    }

    fn current(&mut self) -> &mut Thread {
        self.threads.entry(thread_number()).or_default()
    }

    fn on_action(&mut self, action: Action) {
        let waited = self.current().wait;
        // The other actions are the beginning of the same wait, or part of it.
        if !matches!(action, Action::Rests | Action::Delayed(_) | Action::WasLate(_)) {
            self.current().wait = None;
        }
        match action {
            Action::Took(lock, site) | Action::TookToRead(lock, site) => {
                self.add_at(site, Did::Lock, lock);
            }
            Action::Waits(site) => self.on_wait(site),
            Action::Rests => self.current().has_rested = true,
            Action::AwaitsNotification(condvar, _) => {
                let thread = self.current();
                (thread.awaits, thread.has_rested) = (Some(condvar), true);
            }
            Action::Notifies(condvar, site) => {
                let step = self.add_at(site, Did::Notify, condvar);
                let woken = self.threads.values_mut().filter(|it| it.awaits == Some(condvar));
                woken.for_each(|thread| (thread.source, thread.awaits) = (step, None));
            }
            Action::Sends(to, site) => self.current().offer = self.add_at(site, Did::Send, to),
            Action::Spawns(site) => self.current().offer = self.add_at(site, Did::Spawn, 0),
            Action::Spawned(child) => {
                let source = self.current().offer.take();
                self.threads.insert(child, Thread { source, ..Thread::default() });
            }
            Action::Hashed if self.current().lookups < MAX_LOOKUPS_IN_A_ROW => {
                self.add(Did::Lookup, 0);
            }
            // A wait on a condvar releases the lock.
            Action::Released(_) => self.current().wait = waited,
            Action::Ended => _ = self.threads.remove(&thread_number()),
            _ => self.follow_message(action),
        }
        self.find_thread();
    }

    fn follow_message(&mut self, action: Action) {
        let source = match action {
            Action::Queued(channel, behind) => {
                let offer = self.current().offer.take();
                let queue = self.queued.entry(channel).or_default();
                // An earlier channel with this address may have left messages.
                queue.resize(behind, None);
                return queue.push_back(offer);
            }
            Action::Offered(ticket) => {
                let offer = self.current().offer.take();
                self.offered.insert(ticket, offer);
                return;
            }
            Action::Met(ticket) => self.offered.remove(&ticket),
            Action::Dequeued(channel, _) => self.queued.entry(channel).or_default().pop_front(),
            Action::Removed { channel, position, is_received } => {
                let source = self.queued.entry(channel).or_default().remove(position);
                source.filter(|_| is_received)
            }
            _ => None,
        };
        if let Some(source @ Some(_)) = source {
            self.current().source = source;
            self.add(Did::Receive, 0);
        }
    }

    /// A thread that has had a part in a period may stall at any later time.
    fn on_wait(&mut self, site: &'static Location<'static>) {
        let mut step = self.add_at(site, Did::Wait, 0);
        let thread = self.current();
        let may_stall = thread.last.is_some() && thread.later_waits < MAX_LATER_WAITS;
        if step.is_none() && may_stall && self.is_students(site) {
            self.current().later_waits += 1;
            step = self.push(Did::Wait, 0, None);
        }
        self.current().wait = step;
    }

    fn on_event(&mut self, what: &EventKind) {
        use EventKind::*;
        match what {
            Sent { .. } => _ = self.add(Did::Call, 0),
            Saved { .. } => _ = self.add(Did::Save, 0),
            Arrived { .. } | Called { .. } => *self.current() = Thread::default(),
            // Several threads may have the name of the one that fails.
            Violated { .. } => self.find_thread(),
            _ => {}
        }
        let (me, last, at) = (thread_number(), self.current().last, now());
        let ends_work = matches!(what, Answered { .. } | Returned { .. } | Took { .. });
        for search in &mut self.searches {
            search.follows.take_if(|thread| ends_work && *thread == me);
            let Anchor::Event(wanted) = &search.lead.anchor else { continue };
            let distance = (at - search.lead.at).abs();
            if wanted.fits(what) && search.found.is_none_or(|(_, best)| distance < best) {
                let begins_work = matches!(what, Arrived { .. } | Called { .. } | Delivered { .. });
                search.found = Some((last, distance));
                search.follows = begins_work.then_some(me);
            }
        }
        if ends_work {
            self.current().last = None;
        }
    }

    fn find_thread(&mut self) {
        let (last, at) = (self.threads.get(&thread_number()).and_then(|it| it.last), now());
        // A thread of the test belongs to a server while it calls that server.
        let is_own =
            |name: &String| name.starts_with(&thread_name()) || name == thread::current().name();
        for search in self.searches.iter_mut().filter(|it| is_during(&it.lead, at)) {
            if let (Anchor::Thread(name), Some(_)) = (&search.lead.anchor, last)
                && is_own(name)
            {
                search.found = Some((last, 0.0));
            }
        }
    }

    fn is_students(&mut self, site: &'static Location<'static>) -> bool {
        *self.students_files.entry(site.file()).or_insert_with(|| students_line(site).is_some())
    }

    fn add_at(&mut self, site: &'static Location<'_>, did: Did, object: Object) -> Option<usize> {
        self.is_students(site).then(|| self.add(did, object))?
    }

    /// Adds a step of the calling thread, if any lead may need it.
    fn add(&mut self, did: Did, object: Object) -> Option<usize> {
        let source = self.current().source.take();
        let at = now();
        let is_own = |lead: &Lead| {
            let is_anywhere = lead.server.is_none() && matches!(lead.anchor, Anchor::Thread(_));
            let server = thread::current().server();
            is_anywhere || server.is_none_or(|own| lead.server.as_deref() == Some(&*own))
        };
        self.searches.iter().find(|it| is_during(&it.lead, at) && is_own(&it.lead))?;
        let step = self.push(did, object, source)?;
        // A wait that is the first step after a reply is one for the lock.
        let rests = did == Did::Wait
            && self.steps[step].previous.is_some_and(|it| self.steps[it].did != Did::Call);
        let thread = self.current();
        thread.lookups = if did == Did::Lookup { thread.lookups + 1 } else { 0 };
        thread.last = Some(step);
        for search in self.searches.iter_mut().filter(|it| it.follows == Some(thread_number())) {
            // The thread that handles a reply goes on to other work.
            let has_reply =
                matches!(&search.lead.anchor, Anchor::Event(mark) if mark.delivers_reply);
            if has_reply && (did == Did::Call || rests) {
                search.follows = None;
            } else {
                search.found = search.found.map(|(_, distance)| (Some(step), distance));
            }
        }
        Some(step)
    }

    fn push(&mut self, did: Did, object: Object, source: Option<usize>) -> Option<usize> {
        (self.steps.len() < MAX_STEPS).then(|| {
            let (thread, previous) = (thread_number(), self.current().last);
            let (at, stack) = (now(), Backtrace::force_capture());
            let follows_rest = std::mem::take(&mut self.current().has_rested);
            self.steps.push(Step {
                thread,
                did,
                object,
                at,
                stack,
                previous,
                source,
                follows_rest,
            });
            self.steps.len() - 1
        })
    }
}

fn is_during(lead: &Lead, at: f64) -> bool {
    (lead.period.0..=lead.period.1).contains(&at)
}
