//! The story of the thing that failed in a service: a key, a lock, a shard or a controller's call.
//! It lists what has touched that thing. Each row was seen in the run, and none blames anything.

use crate::{Detail, Evidence, Finding, Kind, Sentence, sentence};
use course::{CauseKind, sorted};
use std::collections::BTreeMap;
use subject::Subject;
use timeline::Timeline;
use trace::Event;

mod contents;
mod heading;
mod requests;
mod subject;
mod surroundings;
#[cfg(test)]
mod tests;
mod timeline;
mod weights;

/// A story has at most this many rows. `make log` has the others.
const MAX_ROWS: usize = 16;

/// So many rows may be there only as background.
const MAX_BACKGROUND: usize = 5;

/// Fewer equal rows stay apart, because their order may matter.
const MIN_FOLDED: usize = 4;

/// The role of a row in a story. If space is short, the last roles in this list are cut first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Weight {
    /// The failure itself, and the last good state.
    Failure,
    /// A lost reply, a late request or a restart.
    Trouble,
    Change,
    Routine,
}

struct Row<'t> {
    event: &'t Event,
    weight: Weight,
    text: Sentence,
}

pub(crate) fn find(evidence: &Evidence<'_>) -> Vec<Finding> {
    Vec::from_iter(story(evidence))
}

fn story(evidence: &Evidence<'_>) -> Option<Finding> {
    let trace = evidence.trace?;
    let cause = evidence.run.failure_cause();
    let is_check = matches!(cause.kind, CauseKind::Check | CauseKind::BrokenRule);
    if !is_check || !crate::is_of_service(&cause, &trace.events) {
        return None;
    }
    let timeline = Timeline::of(trace, crate::until_failure(&trace.events)?);
    let subject = Subject::of(&timeline, &cause)?;
    // A history is checked at the end of a test, long after the operation that was wrong.
    let timeline = match subject.last_event(&timeline) {
        Some(last) => {
            let end = timeline.events.partition_point(|event| event.number <= last);
            Timeline::of(trace, &timeline.events[..end])
        }
        None => timeline,
    };
    let mut rows = requests::rows(&timeline, &subject);
    rows.extend(surroundings::rows(&timeline, &subject));
    let mut finding = Finding::new(Kind::Story, "story", heading::of(&timeline, &subject));
    let spoiled = subject.spoiled.and_then(|write| timeline.operations[write].returned);
    finding.details = chosen(rows, subject.since, spoiled.or(timeline.events.last())?.number);
    Some(finding)
}

/// Ranks the rows, and returns the best ones in the order of their events. What has happened before
/// the event `since` is background. Among equals, the nearest to the event `focus` counts most.
fn chosen(mut rows: Vec<Row<'_>>, since: u64, focus: u64) -> Vec<Detail> {
    let is_background = |row: &Row| row.event.number < since && row.weight != Weight::Failure;
    rows.retain(|row| !(is_background(row) && row.weight == Weight::Routine));
    sorted::sort_by_key(&mut rows, |row| {
        let weight = if is_background(row) { Weight::Change } else { row.weight };
        (weight, row.event.number.abs_diff(focus))
    });
    let mut background = 0;
    rows.retain(|row| {
        background += usize::from(is_background(row));
        !is_background(row) || background <= MAX_BACKGROUND
    });
    let mut ranked: Vec<(usize, Row)> = rows.into_iter().take(MAX_ROWS).enumerate().collect();
    sorted::sort_by_key(&mut ranked, |(_, row)| row.event.number);
    let detail = |(rank, row): (usize, Row)| {
        let time = format!("{:7.3}", row.event.at.as_secs_f64());
        let label = sentence!("verbatim", text = time);
        Detail { label, text: row.text, place: None, rank, event: Some(row.event.number) }
    };
    ranked.into_iter().map(detail).collect()
}

/// Returns the items in groups, in the order of their likeness. Only frequent ones share a group.
fn folded<T, L: Ord>(items: impl Iterator<Item = T>, likeness: impl Fn(&T) -> L) -> Vec<Vec<T>> {
    let mut alike: BTreeMap<L, Vec<T>> = BTreeMap::new();
    for item in items {
        alike.entry(likeness(&item)).or_default().push(item);
    }
    let mut groups = Vec::new();
    for group in alike.into_values() {
        if group.len() >= MIN_FOLDED {
            groups.push(group);
        } else {
            groups.extend(group.into_iter().map(|item| vec![item]));
        }
    }
    groups
}

fn repeated(row: Sentence, count: usize) -> Sentence {
    if count == 1 { row } else { sentence!("story-repeated", row, count) }
}
