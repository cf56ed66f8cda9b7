//! The messages: for each call, the rows of its events, and what the network did to the call.

use crate::picture::rows::{Row, lane_of_server};
use course::SortedMap;
use serde::Serialize;
use serde::ser::Serializer;
use trace::EventKind;
use trace::file::Trace;

/// A message that takes longer is drawn as a delayed one. (On an unreliable network, delays up to
/// 27 ms are normal, and reordered messages take 200 ms or more.)
const LATE_SECONDS: f64 = 0.05;

/// A call. `sent` is the distance from the row in which the previous call was sent. The other rows
/// are distances from the row in which this call was sent, or 0 if there is no such row.
#[derive(Debug, Clone, Default)]
pub(super) struct Arrow {
    sent: usize,
    to_lane: usize,
    /// Why no reply came (1 closed, 2 unreachable, 3 request lost, 4 reply lost, 5 receiver gone, 6
    /// given up: the order of [`Failure`](trace::Failure)), plus 8 if the request is delayed, plus
    /// 16 if the reply is delayed.
    fate: u8,
    arrived: usize,
    answer_row: usize,
    ended: usize,
    arrived_again: usize,
    answered_again: usize,
    /// The number of the first arrival. An answer names the arrival that it belongs to.
    arrival: u64,
}

/// Returns the calls whose sending has a row, in the order of these rows.
pub(super) fn arrows(trace: &Trace, rows: &[Row<'_>]) -> Vec<Arrow> {
    let mut arrows: Vec<Arrow> = Vec::new();
    let mut places: SortedMap<u64, usize> = SortedMap::new();
    for (row, event) in rows.iter().map(|row| &row.event.what).enumerate() {
        if let EventKind::Sent { call, .. } = event {
            places.insert(call.number, arrows.len());
            let to_lane = call.to.map_or(0, lane_of_server);
            arrows.push(Arrow { sent: row, to_lane, ..Arrow::default() });
        } else if let Some(place) = event.call().and_then(|call| places.get(&call.number)) {
            let arrow = &mut arrows[*place];
            arrow.add(event, row - arrow.sent);
        }
    }
    for event in &trace.events {
        if let EventKind::Planned { call, request_delay, reply_delay, .. } = &event.what
            && let Some(place) = places.get(&call.number)
        {
            arrows[*place].fate |= 8 * u8::from(*request_delay > LATE_SECONDS)
                + 16 * u8::from(*reply_delay > LATE_SECONDS);
        }
    }
    let mut before = 0;
    for arrow in &mut arrows {
        arrow.sent -= std::mem::replace(&mut before, arrow.sent);
    }
    arrows
}

impl Arrow {
    fn add(&mut self, event: &EventKind, row: usize) {
        match event {
            EventKind::Arrived { arrival, .. } if self.arrived == 0 => {
                self.arrived = row;
                self.arrival = *arrival;
            }
            EventKind::Arrived { .. } => self.arrived_again = row,
            EventKind::Answered { arrival, .. } if *arrival == self.arrival => {
                self.answer_row = row
            }
            EventKind::Answered { .. } => self.answered_again = row,
            EventKind::Delivered { .. } => self.ended = row,
            EventKind::Failed { why, .. } => {
                self.ended = row;
                self.fate |= *why as u8 + 1;
            }
            _ => {}
        }
    }
}

/// Serialized as a list of numbers, without trailing zeros.
impl Serialize for Arrow {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let fields = [
            self.sent,
            self.to_lane,
            usize::from(self.fate),
            self.arrived,
            self.answer_row,
            self.ended,
            self.arrived_again,
            self.answered_again,
        ];
        let count = fields.iter().rposition(|field| *field > 0).map_or(0, |last| last + 1);
        serializer.collect_seq(&fields[..count])
    }
}
