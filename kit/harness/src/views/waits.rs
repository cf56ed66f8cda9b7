//! Finds the line at which each operation of a client has waited longest: on the client's own
//! thread, or in a handler of its requests. A wait lasts until the thread does anything else.

use super::Site;
use crate::students_code::students_line;
use course::SortedMap;
use labrt::watch::{Action, thread_number};
use labrt::world;
use std::collections::VecDeque;
use std::time::Duration;
use trace::{Event, EventKind, LongestWait, Party};

/// A report chooses its typical operation among fewer than these.
const KEPT_OPERATIONS: usize = 64;

#[derive(Default)]
pub(super) struct Waits {
    /// The threads that work on an operation, by their numbers.
    workers: SortedMap<u64, Worker>,
    /// For each client with an open operation: its beginning, and its waits by their lines.
    open: SortedMap<usize, (Duration, Vec<Sum>)>,
    finished: VecDeque<LongestWait>,
}

struct Worker {
    client: usize,
    is_handler: bool,
    /// The wait for a reply only repeats what its handler does.
    is_in_call: bool,
    waits: Option<(Site, Duration)>,
}

struct Sum {
    site: Site,
    is_in_handler: bool,
    time: Duration,
    count: usize,
    /// The end of the last wait. Time that several threads wait side by side counts once.
    until: Duration,
}

impl Waits {
    /// Handles an event of the calling thread.
    pub(super) fn see(&mut self, event: &Event) {
        self.end_wait(event.at);
        match &event.what {
            EventKind::Called { client, .. } => {
                self.open.insert(*client, (event.at, Vec::new()));
                self.begin_work(*client, false);
            }
            EventKind::Arrived { call, .. } => {
                if let Some(Party::Client(client)) = call.from {
                    self.begin_work(client, true);
                }
            }
            EventKind::Sent { .. } => self.set_in_call(true),
            EventKind::Delivered { .. } | EventKind::Failed { .. } => self.set_in_call(false),
            EventKind::Answered { .. } => _ = self.workers.remove(&thread_number()),
            EventKind::Returned { client, .. } => {
                self.workers.remove(&thread_number());
                self.finish(*client, event.number);
            }
            _ => {}
        }
    }

    /// Handles an action of the calling thread.
    pub(super) fn on_action(&mut self, action: Action) {
        // `Rests` only follows `Waits`.
        if action == Action::Rests || !self.workers.contains_key(&thread_number()) {
            return;
        }
        let now = world::elapsed();
        self.end_wait(now);
        match (action, self.workers.get_mut(&thread_number())) {
            (Action::Waits(site), Some(worker)) if !worker.is_in_call => {
                worker.waits = Some((site, now));
            }
            (Action::Ended, _) => _ = self.workers.remove(&thread_number()),
            _ => {}
        }
    }

    pub(super) fn of_last_operations(&self) -> Vec<LongestWait> {
        self.finished.iter().cloned().collect()
    }

    fn begin_work(&mut self, client: usize, is_handler: bool) {
        let worker = Worker { client, is_handler, is_in_call: false, waits: None };
        self.workers.insert(thread_number(), worker);
    }

    fn set_in_call(&mut self, is_in_call: bool) {
        if let Some(worker) = self.workers.get_mut(&thread_number()) {
            worker.is_in_call = is_in_call;
        }
    }

    fn end_wait(&mut self, now: Duration) {
        let Some(worker) = self.workers.get_mut(&thread_number()) else { return };
        let Some((site, since)) = worker.waits.take() else { return };
        let Some((began, sums)) = self.open.get_mut(&worker.client) else { return };
        let is_in_handler = worker.is_handler;
        let known = sums.iter().position(|it| it.site == site && it.is_in_handler == is_in_handler);
        let position = known.unwrap_or_else(|| {
            sums.push(Sum { site, is_in_handler, time: Duration::ZERO, count: 0, until: *began });
            sums.len() - 1
        });
        let sum = &mut sums[position];
        sum.time += now.saturating_sub(since.max(sum.until));
        sum.count += usize::from(sum.count == 0 || since >= sum.until);
        sum.until = now;
    }

    fn finish(&mut self, client: usize, returned: u64) {
        let (_, sums) = self.open.remove(&client).unwrap_or_default();
        let own = sums.iter().filter_map(|sum| Some((sum, students_line(sum.site)?)));
        // A clerk may call on another thread, and wait for that. Then its handler says more.
        let weight = |sum: &Sum| if sum.is_in_handler { sum.time * 2 } else { sum.time };
        let Some((sum, place)) = own.max_by_key(|(sum, _)| weight(sum)) else { return };
        if self.finished.len() == KEPT_OPERATIONS {
            self.finished.pop_front();
        }
        let Sum { is_in_handler, time, count, .. } = *sum;
        self.finished.push_back(LongestWait { returned, place, is_in_handler, time, count });
    }
}
