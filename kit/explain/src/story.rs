//! The story of the thing that failed in a service: a key, a lock, a shard, a call or a submit.
//! Each row was seen in the run, and none blames anything.
//!
//! A story is a fixed list of rules, each of which gives a few rows. A small screen loses the rows
//! of the last rules first.

use crate::{Detail, Evidence, Finding, Kind, Sentence, sentence};
use course::{Cause, CauseId, CauseKind, ThreadRow, ToldStory, sorted};
use std::collections::BTreeMap;
use subject::Subject;
use timeline::Timeline;
use trace::Event;

mod attempts;
mod contents;
mod disks;
mod exchange;
mod group_state;
mod heading;
mod journal;
mod moves;
mod operations;
mod replicas;
mod slow;
mod spoiled;
mod subject;
mod surroundings;
#[cfg(test)]
mod tests;
mod timeline;
mod waiting;

/// A story has at most this many rows. `make log` has the others.
const MAX_ROWS: usize = 16;

type Rule = for<'t> fn(&Timeline<'t>, &Subject<'t>) -> Vec<Row<'t>>;

const RULES: [Rule; 15] = [
    replicas::disagreements,
    moves::evidence,
    operations::named,
    moves::last_owner,
    attempts::retries_and_writes,
    attempts::with_same_numbers,
    moves::irregular_requests,
    surroundings::lock_steps,
    moves::around_answers,
    surroundings::fates,
    attempts::all,
    moves::last_move,
    operations::neighbors,
    surroundings::leaders_and_partitions,
    moves::earlier_moves,
];

struct Story<'t> {
    heading: Sentence,
    /// The most important row is the first.
    rows: Vec<Row<'t>>,
}

#[derive(Clone)]
struct Row<'t> {
    event: &'t Event,
    text: Sentence,
}

pub(crate) fn find(evidence: &Evidence<'_>) -> Vec<Finding> {
    let told = evidence.run.failed_at.as_ref().and_then(|failed| failed.story.as_ref());
    let told = told.filter(|told| !told.rows.is_empty()).map(told_by_test);
    Vec::from_iter(told.or_else(|| story(evidence).map(Story::into_finding)))
}

fn told_by_test(told: &ToldStory) -> Finding {
    let heading = sentence!("verbatim", text = &told.heading);
    let mut finding = Finding::new(Kind::Story, "story", heading);
    for row in &told.rows {
        let label = time_label(row.seconds);
        let text = sentence!("verbatim", text = &row.text);
        finding.details.push(Detail { label, text, place: None, rank: row.rank, event: None });
    }
    finding
}

fn time_label(seconds: f64) -> Sentence {
    sentence!("verbatim", text = format!("{seconds:7.3}"))
}

fn story<'t>(evidence: &Evidence<'t>) -> Option<Story<'t>> {
    let trace = evidence.trace?;
    let cause = evidence.run.failure_cause();
    let id = CauseId::from_id(&cause.id)?;
    let is_check = matches!(cause.kind, CauseKind::Check | CauseKind::BrokenRule);
    let has_journals = journal::is_in(trace);
    let is_of_service = has_journals || crate::is_of_service(&cause, &trace.events);
    if !is_of_service || !(is_check || id == CauseId::TimeLimit) {
        return None;
    }
    let timeline = Timeline::of(trace, crate::until_failure(&trace.events)?);
    let threads = evidence.run.failed_at.as_ref().map_or(&[][..], |failed| &failed.waiting.rows);
    match id {
        CauseId::LogTooLong | CauseId::SnapshotSize => disks::story(&timeline, id),
        _ if has_journals => journal::story(&timeline, id),
        CauseId::OperationSpeed => slow::story(&timeline),
        CauseId::TimeLimit | CauseId::ClerkAnswered if slow::is_progressing(&timeline, id) => {
            slow::story(&timeline)
        }
        _ => story_of_subject(timeline, &cause, threads),
    }
}

fn story_of_subject<'t>(
    mut timeline: Timeline<'t>,
    cause: &Cause,
    threads: &[ThreadRow],
) -> Option<Story<'t>> {
    let subject = Subject::of(&timeline, cause)?;
    // A history is checked at the end of a test, long after the operation that was wrong.
    if let Some(last) = subject.until {
        timeline = Timeline::of(timeline.trace, timeline.between(0, last));
    }
    let heading = heading::of(&timeline, &subject);
    let mut story = waiting::story(&timeline, &subject, &heading, threads)
        .unwrap_or(Story { heading, rows: Vec::new() });
    if subject.waiting.is_some() && subject.shard.is_some() {
        // Only the client's main request matters more than the move that it may be waiting for.
        let second = story.rows.len().min(1);
        story.rows.splice(second..second, moves::last_move(&timeline, &subject));
    }
    story.rows.extend(RULES.iter().flat_map(|rule| rule(&timeline, &subject)));
    Some(story)
}

impl Story<'_> {
    /// Sorts the rows by their events. The first rule that names an event describes it.
    fn into_finding(self) -> Finding {
        let mut finding = Finding::new(Kind::Story, "story", self.heading);
        for Row { event, text } in self.rows {
            let rank = finding.details.len();
            let label = time_label(event.at.as_secs_f64());
            let event = Some(event.number);
            if rank < MAX_ROWS && finding.details.iter().all(|known| known.event != event) {
                finding.details.push(Detail { label, text, place: None, rank, event });
            }
        }
        sorted::sort_by_key(&mut finding.details, |detail| detail.event);
        finding
    }
}

impl<'t> Row<'t> {
    /// Describes what a server does, in the words of the log.
    fn of_action(event: &'t Event, name: &str) -> Row<'t> {
        let text = format!("{name} {}", viewer::words::action_text(&event.what));
        Row { event, text: sentence!("verbatim", text) }
    }
}

/// Returns the groups of alike items, in the order of their first items.
fn folded<T, L: Ord>(items: impl Iterator<Item = T>, likeness: impl Fn(&T) -> L) -> Vec<Vec<T>> {
    let mut positions = BTreeMap::new();
    let mut groups: Vec<Vec<T>> = Vec::new();
    for item in items {
        let position = *positions.entry(likeness(&item)).or_insert(groups.len());
        match groups.get_mut(position) {
            Some(group) => group.push(item),
            None => groups.push(vec![item]),
        }
    }
    groups
}

fn repeated(row: Sentence, count: usize) -> Sentence {
    if count == 1 { row } else { sentence!("story-repeated", row, count) }
}
