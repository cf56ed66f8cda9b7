//! The story of the thing that failed in a service: a key, a lock, a shard, a call or a submit.
//! Each row was seen in the run, and none blames anything.
//!
//! A story is a fixed list of rules, each of which gives a few rows. A screen shows only the first
//! six or so, so the rules whose rows decide a case come first.

use crate::shards::{self, Chain, Wanted};
use crate::{Detail, Evidence, Finding, Kind, Sentence, sentence};
use course::{Cause, CauseId, CauseKind, ThreadRow, ToldStory, sorted};
use std::collections::BTreeMap;
use subject::Subject;
use timeline::Timeline;
use trace::Event;

mod attempts;
mod chain;
mod changes;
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

const RULES: [Rule; 18] = [
    replicas::disagreements,
    moves::evidence,
    operations::first_and_last,
    changes::skipped_move,
    attempts::retries_and_writes,
    operations::named,
    moves::last_owner,
    attempts::with_same_numbers,
    moves::irregular_requests,
    moves::last_of_controllers,
    surroundings::lock_steps,
    moves::around_answers,
    surroundings::fates,
    attempts::all,
    moves::last_move,
    operations::neighbors,
    surroundings::leaders_and_partitions,
    moves::earlier_moves,
];

/// These rules show how a client came to wait for a shard.
const BEGINNING_OF_SHARDS_WAIT: [Rule; 4] =
    [moves::at_asked_group, moves::last_owner, surroundings::fate_of_asked_group, moves::last_move];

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

/// Returns the story. If a move of shards stands still, its clue comes first.
pub(crate) fn find(evidence: &Evidence<'_>) -> Vec<Finding> {
    let told = evidence.run.failed_at.as_ref().and_then(|failed| failed.story.as_ref());
    if let Some(told) = told.filter(|told| !told.rows.is_empty()) {
        return vec![told_by_test(told)];
    }
    let cause = evidence.run.failure_cause();
    let timeline = timeline(evidence, &cause);
    let subject = timeline.as_ref().and_then(|timeline| Subject::of(timeline, &cause));
    let wanted = timeline.as_ref().zip(subject.as_ref()).and_then(|(all, own)| wanted(all, own));
    let (chain, clue) = shards::find(evidence, wanted).unzip();
    let both = timeline.as_ref().zip(subject.as_ref());
    let mistakes = Vec::from_iter(both.and_then(|(all, own)| replicas::mistake(all, own)));
    let excuse = timeline.as_ref().and_then(|timeline| missing_beginning(timeline, &cause));
    let story = timeline.and_then(|timeline| story(evidence, timeline, subject, chain.as_ref()));
    let story = story.map(|story| Finding { mistakes, ..story.into_finding() });
    clue.into_iter().chain(story.or(excuse)).collect()
}

/// Says why a wait may have no story.
fn missing_beginning(timeline: &Timeline<'_>, cause: &Cause) -> Option<Finding> {
    let is_wait = CauseId::from_id(&cause.id)?.is_of_open_call();
    let text = sentence!("story-incomplete", since = timeline.complete_since);
    (is_wait && !timeline.gaps.is_empty()).then(|| Finding::new(Kind::Note, "story-missing", text))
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

/// Returns `None` unless a check of a service has failed.
fn timeline<'t>(evidence: &Evidence<'t>, cause: &Cause) -> Option<Timeline<'t>> {
    let trace = evidence.trace?;
    let is_check = matches!(cause.kind, CauseKind::Check | CauseKind::BrokenRule);
    let is_of_service = journal::is_in(trace) || crate::is_of_service(cause, &trace.events);
    if !is_of_service || !(is_check || cause.is(CauseId::TimeLimit)) {
        return None;
    }
    Some(Timeline::of(trace, crate::until_failure(&trace.events)?))
}

fn wanted(timeline: &Timeline<'_>, subject: &Subject<'_>) -> Option<Wanted> {
    let shard = subject.waiting.and(subject.shard)?;
    let (configuration, owner) = timeline.newest_owner(shard, subject.waiting)?;
    (owner != 0).then_some(Wanted { shard, owner, configuration })
}

fn story<'t>(
    evidence: &Evidence<'t>,
    timeline: Timeline<'t>,
    subject: Option<Subject<'t>>,
    chain: Option<&Chain>,
) -> Option<Story<'t>> {
    let id = CauseId::from_id(&evidence.run.failure_cause().id)?;
    let threads = evidence.run.failed_at.as_ref().map_or(&[][..], |failed| &failed.waiting.rows);
    match id {
        CauseId::LogTooLong | CauseId::SnapshotSize => disks::story(&timeline, id),
        _ if journal::is_in(timeline.trace) => {
            journal::story(&timeline, &evidence.run.failure_cause())
        }
        CauseId::OperationSpeed => slow::story(&timeline),
        CauseId::TimeLimit | CauseId::ClerkAnswered if slow::is_progressing(&timeline, id) => {
            slow::story(&timeline)
        }
        _ => Some(story_of_subject(timeline, &subject?, chain, threads)),
    }
}

fn story_of_subject<'t>(
    mut timeline: Timeline<'t>,
    subject: &Subject<'t>,
    chain: Option<&Chain>,
    threads: &[ThreadRow],
) -> Story<'t> {
    // A history is checked at the end of a test, long after the operation that was wrong.
    if let Some(last) = subject.until {
        timeline = Timeline::of(timeline.trace, timeline.between(0, last));
    }
    let heading = heading::of(&timeline, subject);
    let apply = |rules: &[Rule]| Vec::from_iter(rules.iter().flat_map(|it| it(&timeline, subject)));
    let mut rows = Vec::new();
    let mut wait = waiting::of(&timeline, subject, &heading, threads);
    rows.extend(wait.as_mut().and_then(|wait| wait.request.take()));
    // Only the client's main request matters more than the move that it may be waiting for.
    if let Some(chain) = chain.filter(|_| subject.until.is_none()) {
        rows.extend(chain::rows(&timeline, chain, subject.shard));
        return Story { heading: wait.map_or(heading, |wait| wait.heading), rows };
    }
    let Some(wait) = wait else { return Story { heading, rows: apply(&RULES) } };
    let skipped = changes::skipped_move(&timeline, subject);
    // The moves that have taken place would only distract from one that has not.
    let shows_moves = subject.shard.is_some() && skipped.is_empty();
    let beginning = if shows_moves { apply(&BEGINNING_OF_SHARDS_WAIT) } else { Vec::new() };
    rows.extend([skipped, wait.oddities, beginning].concat());
    rows.extend(wait.other_requests);
    rows.extend(surroundings::leaders_and_partitions(&timeline, subject));
    rows.extend(apply(&RULES));
    Story { heading: wait.heading, rows }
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
    /// Whether a server of this group acts in the row's event.
    fn is_at(&self, timeline: &Timeline<'_>, group: usize) -> bool {
        self.event.what.server().is_some_and(|server| timeline.group_of(server) == Some(group))
    }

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
