//! The first line of a story: what it is about, and how that thing stands at the failure.

use super::contents;
use super::subject::{Subject, put_of_value};
use super::timeline::Timeline;
use crate::{Sentence, sentence};
use trace::{About, LockStep};

pub(super) fn of(timeline: &Timeline<'_>, subject: &Subject<'_>) -> Sentence {
    if let Some(lock) = subject.key.filter(|_| subject.is_lock).and_then(|it| of_lock(timeline, it))
    {
        return lock;
    }
    let thing = match (subject.key.map(quoted), subject.shard, subject.waiting) {
        (Some(key), Some(shard), _) => sentence!("story-of-key-in-shard", key, shard),
        (Some(key), None, _) => sentence!("story-of-key", key),
        (None, Some(shard), _) => sentence!("story-of-shard", shard),
        (None, None, Some(client)) => sentence!("story-of-client", client),
        (None, None, None) => sentence!("story-of-changes"),
    };
    let newest = subject.shard.and_then(|shard| timeline.newest_owner(shard, subject.waiting));
    let owner = newest.and_then(|(number, id)| Some((number, timeline.group_with_id(id)?)));
    match (owner, timeline.configurations.last()) {
        (Some((number, group)), _) => {
            sentence!("story-owner", thing, owner = &timeline.groups[group].0, number)
        }
        (None, Some(latest)) => sentence!("story-configuration", thing, number = latest.number),
        (None, None) => thing,
    }
}

/// Says who has written the value of a lock that clients wait for, and who holds that lock.
fn of_lock(timeline: &Timeline<'_>, key: &str) -> Option<Sentence> {
    let put = &timeline.operations[put_of_value(timeline, Some(key))?];
    let end = timeline.events.last()?.number;
    let about = timeline.trace.about().filter(|(event, _)| *event < end);
    let mut steps = about.filter_map(|(event, about)| match about {
        About::Lock { client, key: own, step } if own == key => Some((event, *client, *step)),
        _ => None,
    });
    let key = quoted(key);
    let holder = match steps.clone().rfind(|(.., step)| *step != LockStep::Asks) {
        Some((_, client, LockStep::Holds)) => sentence!("lock-held", key, client),
        _ => sentence!("lock-not-held", key),
    };
    let written = sentence!("lock-written", holder, client = put.client, result = put.result);
    Some(match steps.rfind(|(_, client, _)| *client == put.client) {
        Some((event, _, LockStep::Asks)) if event < put.called.number => {
            sentence!("lock-awaited", written)
        }
        _ => written,
    })
}

fn quoted(key: &str) -> String {
    contents::shortened(&format!("{key:?}"), &[])
}
