//! What the ring shows besides states and messages: election timers, cut links, and the steps of
//! a scenario.

use crate::picture::rows::Row;
use serde::Serialize;
use trace::file::Trace;
use trace::states::Record;
use trace::{About, Event, EventKind};

#[derive(Debug, Default, Serialize)]
pub(super) struct Film {
    /// For each server: when its timer was set, and how long it was to run, in microseconds.
    timers: Vec<Vec<(u64, u64)>>,
    /// From each of these rows on: the links that are cut.
    cuts: Vec<(usize, Vec<Link>)>,
    /// The row of each step of a scenario, its number, and the servers that play the letters.
    scenes: Vec<(usize, Option<usize>, Vec<usize>)>,
    /// The index of the log entry that the last violation concerns.
    damaged_index: Option<u64>,
}

/// A caller, a receiver, and whether a partition is between them.
type Link = (usize, usize, bool);

#[derive(Clone, Copy)]
struct Cut {
    link: (usize, usize),
    is_partition: bool,
    /// The number of the last call that was sent before it.
    last_call: u64,
}

impl Film {
    pub(super) fn of(trace: &Trace, rows: &[Row<'_>]) -> Film {
        let mut film = Film { timers: timers(trace, rows.len()), ..Film::default() };
        let mut cuts: Vec<Cut> = Vec::new();
        let mut last_call = 0;
        let mut row = 0;
        for event in &trace.events {
            while rows.get(row).is_some_and(|it| it.event.number < event.number) {
                row += 1;
            }
            if let EventKind::Sent { call, .. } = &event.what {
                last_call = last_call.max(call.number);
            }
            if let EventKind::Violated { index, .. } = &event.what {
                film.damaged_index = *index;
            }
            let count = cuts.len();
            cuts.retain(|cut| !cut.has_ended_by(event));
            let mut has_changed = cuts.len() < count;
            match event.what.about() {
                Some(About::Links { is_partition, cuts: links }) => {
                    has_changed = true;
                    for &(from, to, is_cut) in links {
                        let cut = Cut { link: (from, to), is_partition: *is_partition, last_call };
                        cuts.retain(|it| it.link != cut.link || it.is_partition != *is_partition);
                        cuts.extend(is_cut.then_some(cut));
                    }
                }
                Some(About::Scene { number, cast })
                    if rows.get(row).is_some_and(|it| it.id == event.number) =>
                {
                    film.scenes.push((row, *number, cast.clone()));
                }
                _ => {}
            }
            if has_changed {
                film.cuts.pop_if(|last| last.0 == row);
                film.cuts.push((
                    row,
                    cuts.iter().map(|cut| (cut.link.0, cut.link.1, cut.is_partition)).collect(),
                ));
            }
        }
        film
    }
}

impl Cut {
    /// A restart renews a server's links without a step that says so. A later call that succeeds
    /// shows that a link works.
    fn has_ended_by(&self, event: &Event) -> bool {
        let (from, to) = self.link;
        match &event.what {
            EventKind::Started { server } => {
                self.is_partition && [from, to].contains(&server.server)
            }
            EventKind::Delivered { call, .. } => {
                let caller = call.sender().map(|sender| sender.server);
                call.number > self.last_call && caller == Some(from) && call.to == Some(to)
            }
            _ => false,
        }
    }
}

/// Returns about `most` changes, the last ones. A view may show the time of a reset instead of
/// a deadline. Such a timer has no length.
fn timers(trace: &Trace, most: usize) -> Vec<Vec<(u64, u64)>> {
    let mut timers = vec![Vec::new(); trace.header.servers];
    if trace.states.iter().any(|record| matches!(record, Record::Problem { .. })) {
        return timers;
    }
    let mut latest = vec![(0, None); timers.len()];
    for record in &trace.states {
        let (server, at, state) = match record {
            Record::First { server, after, state, .. } => {
                let before =
                    &trace.events[..trace.events.partition_point(|it| it.number <= *after)];
                (server, before.last().map_or(0.0, |event| event.at.as_secs_f64()), Some(state))
            }
            Record::Step(step) => (&step.server, step.at, step.state.as_ref()),
            _ => continue,
        };
        let (Some(state), Some((life, timer))) = (state, latest.get_mut(server.server)) else {
            continue;
        };
        if server.number >= *life && state.timer != *timer {
            *life = server.number;
            *timer = state.timer;
            let set = (at * 1e6) as u64;
            let deadline = state.timer.unwrap_or(0).max(0) as u64 / 1000;
            timers[server.server].push((set, deadline.saturating_sub(set)));
        }
    }
    for changes in &mut timers {
        changes.drain(..changes.len().saturating_sub(most / trace.header.servers + 1));
    }
    timers
}
