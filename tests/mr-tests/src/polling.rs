//! Notes a worker that asks for a task again and again without a pause.

use crate::journal::{Site, place_of};
use course::{Note, NoteId};
use labrt::time::Duration;

/// A worker that pauses for even a millisecond, or waits that long for each reply, needs more than
/// this time for this many calls.
const CALLS: usize = 50;
const TIME: Duration = Duration::from_millis(40);

#[derive(Default)]
pub(crate) struct Polling {
    /// The time of the first call since the worker last did anything else.
    since: Duration,
}

impl Polling {
    /// `in_a_row` counts the calls since the worker last did anything else, including this one.
    pub(crate) fn see_call(
        &mut self,
        in_a_row: usize,
        now: Duration,
        site: Option<Site>,
    ) -> Option<Note> {
        if in_a_row == 1 {
            self.since = now;
        }
        let time = now - self.since;
        (in_a_row == CALLS && time < TIME).then(|| {
            let place = site.map(place_of);
            let at = place.as_ref().map(|place| format!(" at {place}")).unwrap_or_default();
            let text = format!(
                "many RPCs: a worker made {CALLS} calls in {} ms{at}, and did nothing else. Does \
                 it ask for a task without a pause? That makes the tests slow",
                time.as_millis()
            );
            Note::new(NoteId::ManyRpcs, text).at(place)
        })
    }
}

#[test]
fn calls_without_a_pause_get_one_note_and_a_pause_of_a_millisecond_gets_none() {
    let notes = |gap: Duration| {
        let mut polling = Polling::default();
        let time = |call: usize| Duration::from_secs(7) + gap * call as u32;
        (1..=200).filter_map(|call| polling.see_call(call, time(call), None)).count()
    };
    assert_eq!(notes(Duration::from_micros(100)), 1);
    assert_eq!(notes(Duration::from_millis(1)), 0);
}
