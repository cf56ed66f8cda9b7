//! The first line of a story: what it is about, and how that thing stands at the failure.

use super::subject::{Subject, put_of_value};
use super::timeline::Timeline;
use crate::{Sentence, sentence};
use course::StepKind;
use trace::EventKind;
use viewer::mentions;

pub(super) fn of(timeline: &Timeline<'_>, subject: &Subject<'_>) -> Sentence {
    if let Some(lock) = subject.key.filter(|_| subject.is_lock).and_then(|it| of_lock(timeline, it))
    {
        return lock;
    }
    let thing = match (subject.key, subject.shard, subject.waiting) {
        (Some(key), Some(shard), _) => sentence!("story-of-key-in-shard", key, shard),
        (Some(key), None, _) => sentence!("story-of-key", key),
        (None, Some(shard), _) => sentence!("story-of-shard", shard),
        (None, None, Some(client)) => sentence!("story-of-client", client),
        (None, None, None) => sentence!("story-of-changes"),
    };
    let Some(latest) = timeline.configurations.last() else { return thing };
    let number = latest.number;
    let owner = subject.shard.and_then(|shard| timeline.group_with_id(*latest.owners.get(shard)?));
    match owner {
        Some(group) => sentence!("story-owner", thing, owner = &timeline.groups[group].0, number),
        None => sentence!("story-configuration", thing, number),
    }
}

/// Says who has written the value of a lock that clients wait for, and who holds that lock.
fn of_lock(timeline: &Timeline<'_>, key: &str) -> Option<Sentence> {
    let put = &timeline.operations[put_of_value(timeline, Some(key))?];
    let steps = timeline.events.iter().filter_map(|event| match &event.what {
        EventKind::Step { text } if mentions::key(text) == Some(key) => Some((
            event.number,
            mentions::client(text)?,
            viewer::steps::kind(timeline.trace, event)?,
        )),
        _ => None,
    });
    let steps: Vec<(u64, usize, StepKind)> = steps.collect();
    let holder = match steps.last() {
        Some((_, client, StepKind::LockAcquired)) => sentence!("lock-held", key, client = *client),
        Some((.., StepKind::LockReleased)) | None => sentence!("lock-not-held", key),
        Some(_) => return None,
    };
    let client = put.client;
    let written = sentence!("lock-written", holder, client, result = put.result);
    let has_gone_on = steps.iter().any(|step| step.1 == client && step.0 > put.called.number);
    // A put of `release` follows the step that announces it, and is that client's first put since.
    let released = steps.iter().rfind(|step| step.1 == client && step.0 < put.called.number);
    let is_of_acquire = released.is_none_or(|(released, ..)| {
        let mut own =
            timeline.operations.iter().filter(|it| it.client == client && it.key == put.key);
        own.any(|it| {
            !it.is_read()
                && it.value() != put.value()
                && it.called.number > *released
                && it.called.number < put.called.number
        })
    });
    Some(if is_of_acquire && !has_gone_on { sentence!("lock-awaited", written) } else { written })
}
