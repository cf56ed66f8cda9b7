//! Which thread has sent each message that a service receives. If a message comes out of order,
//! this module also finds the second thread that is involved.

use super::Site;
use crate::events::thread_name;
use course::SortedMap;
use labrt::source::from_workspace_root;
use labrt::watch::{Action, Object, thread_number};
use std::collections::VecDeque;
use std::ops::RangeInclusive;
use trace::states::{Disorder, Relation, Sender};
use trace::{Event, EventKind, Incarnation};

#[derive(Default)]
pub(super) struct Senders {
    /// Counts the actions, to put them in order.
    clock: u64,
    threads: SortedMap<u64, Thread>,
    /// The sender of each message in a rendezvous, by its ticket.
    offered: SortedMap<u32, Thread>,
    /// The sender of each message in a channel.
    queued: SortedMap<Object, VecDeque<Thread>>,
    /// For each thread: the sender of the last message that it has received.
    received: SortedMap<u64, Thread>,
    services: SortedMap<Incarnation, Service>,
}

/// A thread. A message keeps a copy, because its sender may end before it arrives.
#[derive(Clone, Default)]
struct Thread {
    number: u64,
    name: String,
    server: Option<Incarnation>,
    /// Its start, as long as it has had no part in a call and has taken no lock. Such a thread may
    /// exist only to send what its parent has given it.
    errand: Option<Moment>,
    taken: Option<Taken>,
    /// What its parent had taken and not sent, unless it has turned to other work.
    given: Option<Taken>,
    /// The threads that it has started since it last took a lock or sent.
    children: Vec<u64>,
    /// Its last send.
    send: Option<(Object, Moment)>,
    /// Whether a service has received the message of that send.
    is_delivered: bool,
    spawns_at: Option<Site>,
}

/// The indexes past which a thread has moved lastApplied, and when.
#[derive(Clone)]
struct Taken {
    indexes: RangeInclusive<u64>,
    clock: u64,
}

#[derive(Clone, Copy, PartialEq)]
struct Moment {
    clock: u64,
    site: Site,
}

#[derive(Default)]
struct Service {
    last: u64,
    last_sender: Option<Thread>,
    disorder: Option<Disorder>,
}

impl Senders {
    /// Handles an action of the calling thread, which works for `server`.
    pub(super) fn on_action(&mut self, action: Action, server: Option<Incarnation>) {
        self.clock += 1;
        let clock = self.clock;
        match action {
            Action::Spawns(site) => self.current().spawns_at = Some(site),
            Action::Spawned(number) => self.on_spawned(number, server),
            Action::Sends(channel, site) => {
                let thread = self.current();
                thread.name = thread_name();
                thread.send = Some((channel, Moment { clock, site }));
                thread.is_delivered = false;
                thread.children.clear();
            }
            // A thread that takes a lock may choose its message there.
            Action::Took(..) => {
                self.current().errand = None;
                self.current().children.clear();
            }
            Action::Ended => {
                self.threads.remove(&thread_number());
                self.received.remove(&thread_number());
            }
            _ => self.follow_message(action),
        }
    }

    fn on_spawned(&mut self, number: u64, server: Option<Incarnation>) {
        let clock = self.clock;
        let parent = self.current();
        parent.children.push(number);
        let errand = parent.spawns_at.take().map(|site| Moment { clock, site });
        let last_send = parent.send.map_or(0, |(_, moment)| moment.clock);
        let given = parent.taken.clone().filter(|taken| taken.clock > last_send);
        self.threads.insert(number, Thread { number, server, errand, given, ..Thread::default() });
    }

    fn follow_message(&mut self, action: Action) {
        match action {
            Action::Offered(ticket) => {
                let sender = self.current().clone();
                self.offered.insert(ticket, sender);
            }
            Action::Met(ticket) => {
                let sender = self.offered.remove(&ticket).unwrap_or_default();
                self.received.insert(thread_number(), sender);
            }
            Action::Queued(channel, behind) => {
                let sender = self.current().clone();
                let queue = self.queued.entry(channel).or_default();
                // An earlier channel with this address may have left messages.
                queue.resize_with(behind, Thread::default);
                queue.push_back(sender);
            }
            Action::Dequeued(channel, _) => self.dequeue(channel, 0),
            Action::Removed { channel, position, .. } => self.dequeue(channel, position),
            _ => {}
        }
    }

    fn dequeue(&mut self, channel: Object, position: usize) {
        let queue = self.queued.entry(channel).or_default();
        self.received.insert(thread_number(), queue.remove(position).unwrap_or_default());
        if queue.is_empty() {
            self.queued.remove(&channel);
        }
    }

    /// The calling thread has moved a server's lastApplied past these indexes.
    pub(super) fn on_taken(&mut self, server: Incarnation, indexes: RangeInclusive<u64>) {
        let taken = Taken { indexes, clock: self.clock };
        let thread = self.current();
        thread.name = thread_name();
        thread.server = Some(server);
        thread.taken = Some(taken.clone());
        thread.errand = None;
        thread.given = None;
        // A change shows only when the lock is released.
        for number in std::mem::take(&mut thread.children) {
            if let Some(child) =
                self.threads.get_mut(&number).filter(|child| child.errand.is_some())
            {
                child.given = Some(taken.clone());
            }
        }
    }

    /// Handles an event of the calling thread.
    pub(super) fn see(&mut self, event: &Event) {
        match event.what {
            EventKind::Sent { .. } | EventKind::Arrived { .. } => {
                self.current().errand = None;
                self.current().given = None;
            }
            EventKind::Answered { .. } => self.current().taken = None,
            EventKind::Restored { server, index } => self.service(server).last = index,
            EventKind::Applied { server, index } => {
                let is_in_order = index.checked_sub(1) == Some(self.service(server).last);
                self.on_delivery(event.number, server, index, is_in_order);
            }
            EventKind::AppliedSnapshot { server, index } => {
                let is_in_order = index >= self.service(server).last;
                self.on_delivery(event.number, server, index, is_in_order);
            }
            _ => {}
        }
    }

    pub(super) fn disorders(&self) -> Vec<Disorder> {
        self.services.values().filter_map(|service| service.disorder.clone()).collect()
    }

    fn on_delivery(&mut self, event: u64, server: Incarnation, index: u64, is_in_order: bool) {
        let sender = self.received.remove(&thread_number());
        let service = self.service(server);
        let last = std::mem::replace(&mut service.last, index);
        let previous = std::mem::replace(&mut service.last_sender, sender.clone());
        let Some(sender) = sender else { return };
        let Some((channel, _)) = sender.send else { return };
        if let Some(thread) = self.threads.get_mut(&sender.number) {
            thread.is_delivered = thread.send == sender.send;
        }
        if is_in_order {
            return;
        }
        let previous = previous.filter(|previous| previous.number != sender.number);
        let previous = previous.as_ref().map(|previous| {
            let has_overtaken = index < last && sender.has_since(index) <= previous.has_since(last);
            (if has_overtaken { Relation::Overtook } else { Relation::SentLast }, previous)
        });
        let other = self.left_behind(&sender, index, last).or(previous);
        let other = other.map(|(relation, thread)| (relation, thread.as_sender(channel)));
        let sender = sender.as_sender(channel);
        self.service(server).disorder = Some(Disorder { event, index, last, sender, other });
    }

    /// If a message has skipped an index, returns the thread that may still have that one.
    fn left_behind(&self, sender: &Thread, index: u64, last: u64) -> Option<(Relation, &Thread)> {
        let missing = last.checked_add(1).filter(|missing| *missing < index)?;
        let (channel, _) = sender.send?;
        let took_earlier = |other: &Thread| {
            other.server == sender.server
                && other.took_at(missing).is_some()
                && sender.took_at(index).is_some()
        };
        let was_given = |other: &Thread| {
            let is_later = sender.given_at(missing).is_some() && other.number > sender.number;
            other.server == sender.server
                && other.given_at(missing).is_some()
                && !other.is_delivered
                && !is_later
        };
        let sends_too = |other: &Thread| other.site_on(channel).is_some() && !other.is_delivered;
        let find = |relation, fits: &dyn Fn(&Thread) -> bool| {
            let mut others = self.threads.values().filter(|other| other.number != sender.number);
            others.find(|other| fits(other)).map(|other| (relation, other))
        };
        find(Relation::TookEarlier, &took_earlier)
            .or_else(|| find(Relation::StartedEarlier, &|other| other.has_errand_before(sender)))
            .or_else(|| find(Relation::StartedByTaker, &was_given))
            .or_else(|| find(Relation::SendsToo, &sends_too))
    }

    fn service(&mut self, server: Incarnation) -> &mut Service {
        self.services.entry(server).or_default()
    }

    fn current(&mut self) -> &mut Thread {
        let number = thread_number();
        self.threads.entry(number).or_insert_with(|| Thread { number, ..Thread::default() })
    }
}

impl Taken {
    fn time_of(&self, index: u64) -> Option<u64> {
        self.indexes.contains(&index).then_some(self.clock)
    }
}

impl Thread {
    fn took_at(&self, index: u64) -> Option<u64> {
        self.taken.as_ref()?.time_of(index)
    }

    fn given_at(&self, index: u64) -> Option<u64> {
        self.given.as_ref()?.time_of(index)
    }

    /// Returns the earliest time at which it is known to have had the message that it sends.
    fn has_since(&self, index: u64) -> Option<u64> {
        self.took_at(index).or(self.given_at(index)).or(self.send.map(|(_, moment)| moment.clock))
    }

    fn has_errand_before(&self, sender: &Thread) -> bool {
        let Some((own, later)) = self.errand.zip(sender.errand) else { return false };
        self.server == sender.server
            && own.site == later.site
            && own.clock < later.clock
            && !self.is_delivered
    }

    fn site_on(&self, channel: Object) -> Option<Site> {
        self.send.filter(|(own, _)| *own == channel).map(|(_, moment)| moment.site)
    }

    fn as_sender(&self, channel: Object) -> Sender {
        let place = self
            .site_on(channel)
            .map(|site| format!("{}:{}", from_workspace_root(site.file()).display(), site.line()));
        Sender { thread: self.name.clone(), place }
    }
}
