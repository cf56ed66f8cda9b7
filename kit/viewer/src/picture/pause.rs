//! The rows of a paused thread. The events do not contain them, because only the search for a race
//! sees the locks.

use crate::picture::diagnosis::Pause;
use crate::picture::rows::{Kind, Row};
use std::borrow::Cow;
use std::time::Duration;
use trace::file::Header;
use trace::{Event, EventKind};

/// Events count up from 1, and changes of state down from the largest number.
const FIRST_ID: u64 = u64::MAX / 2;

/// The time of an action has passed through a float.
const ROUNDING: Duration = Duration::from_nanos(1);

/// Inserts a row for each action of the pause, in the lane of its server.
pub(super) fn insert(pause: &Pause, rows: &mut Vec<Row<'_>>, header: &Header) {
    let actions = [Some(&pause.before), pause.during.as_ref(), Some(&pause.after)];
    let actions = Vec::from_iter(actions.into_iter().flatten());
    // A thread of the test has no server in its name, even while it runs that server's code.
    let mut names = actions.iter().filter_map(|action| action.thread.split('/').next());
    let server = names.find(|name| header.server_called(name).is_some());
    let mut earliest = 0;
    for (action, id) in actions.iter().zip(FIRST_ID..) {
        let at = Duration::try_from_secs_f64(action.seconds).unwrap_or_default();
        // Equal times are routine. An action follows the message that its thread handles, and
        // precedes the change that it makes. Only the first action ends a piece of work.
        let is_own_change = |row: &Row<'_>| {
            row.kind == Kind::State && row.event.thread.as_ref() == Some(&action.thread)
        };
        let is_later = |row: &Row<'_>| {
            let is_effect = id > FIRST_ID && is_own_change(row) && row.event.at + ROUNDING >= at;
            let is_failure = row.kind == Kind::Violation && row.event.at + ROUNDING >= at;
            is_effect || is_failure || row.event.at > at + ROUNDING
        };
        let place =
            rows[earliest..].iter().position(is_later).map_or(rows.len(), |it| earliest + it);
        let what = EventKind::Logged {
            server: server.map(String::from),
            topic: String::new(),
            text: action.text.replace("->", "→"),
            about: None,
        };
        let number = rows[..place].last().map_or(0, |row| row.event.number);
        let event = Event { number, at, thread: Some(action.thread.clone()), what };
        let row = Row {
            event: Cow::Owned(event),
            id,
            kind: Kind::Pause,
            servers: Vec::new(),
            causes: (FIRST_ID..id).collect(),
            changes_state: true,
            appended: None,
        };
        rows.insert(place, row);
        earliest = place + 1;
    }
}
