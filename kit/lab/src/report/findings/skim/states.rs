//! Reads only the last state of each server, so that the report of a long run has the numbers that
//! its picture has.

use course::{SortedMap, sorted};
use std::fs;
use std::path::Path;
use trace::states::{Record, Step, file};
use trace::{Event, EventKind, Incarnation};

/// Returns records that begin with the last states. They must not reach the rules on steps.
pub(crate) fn read_last(folder: &Path, events: &[Event]) -> Vec<Record> {
    let text = fs::read_to_string(folder.join(file::NAME)).unwrap_or_default();
    last_states(&text, events).unwrap_or_default()
}

fn last_states(text: &str, events: &[Event]) -> Option<Vec<Record>> {
    let mut lines = text.lines().rev();
    let end @ Record::End { is_early: false, .. } = serde_json::from_str(lines.next()?).ok()?
    else {
        return None;
    };
    let endings = events.iter().filter(|event| {
        matches!(event.what, EventKind::Crashed { .. } | EventKind::Violated { .. })
    });
    let endings: Vec<&Event> = endings.collect();
    // A line begins with its kind and its server.
    let mut last_steps = SortedMap::new();
    for line in lines {
        let Some((start, _)) = line.split_once('}') else { continue };
        if !last_steps.contains_key(&start)
            && let Ok(Record::Step(Step { server, after, state: Some(state), .. })) =
                serde_json::from_str(line)
            && !has_ended(server, after, &endings)
        {
            last_steps.insert(start, (after, server, state));
        }
    }
    let mut steps: Vec<_> = last_steps.into_values().collect();
    sorted::sort_by_key(&mut steps, |(after, ..)| *after);
    let first =
        |(after, server, state)| Record::First { server, after, place: String::new(), state };
    Some(steps.into_iter().map(first).chain([end]).collect())
}

/// Whether the server has crashed, or the test has failed, up to the event `last`.
fn has_ended(server: Incarnation, last: u64, endings: &[&Event]) -> bool {
    let mut earlier = endings.iter().take_while(|event| event.number <= last);
    earlier.any(|event| event.what.incarnation().is_none_or(|crashed| crashed == server))
}

#[test]
fn the_last_state_before_the_failure_counts() {
    let events = trace_text::trace("not started\n-- one\n-- two\n!! wrong").events;
    let step = |after| {
        let state = trace::states::State { commit: after, ..Default::default() };
        Record::Step(Step { after, state: Some(state), ..Step::default() })
    };
    let end = Record::End { after: 3, is_early: false, disorders: Vec::new() };
    let records = [step(1), step(2), step(3), end];
    let lines = records.map(|record| serde_json::to_string(&record).expect("JSON"));
    let last = last_states(&lines.join("\n"), &events).expect("a complete file");
    assert!(matches!(&last[..], [Record::First { state, .. }, _] if state.commit == 2));
    assert_eq!(last_states(&lines[..3].join("\n"), &events), None);
}
