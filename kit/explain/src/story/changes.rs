//! A change of the configuration that a controller has published without moving a shard.

use super::exchange::{self, Exchange};
use super::subject::Subject;
use super::timeline::{Configuration, Timeline};
use super::{Row, contents, moves};
use crate::sentence;
use std::ops::Range;
use trace::{About, EventKind};

/// The story shows this many kinds of requests of the change.
const MAX_REQUESTS: usize = 2;

/// The move of one shard between two consecutive configurations.
struct Move<'m, 't> {
    shard: usize,
    old: &'m Configuration<'t>,
    new: &'m Configuration<'t>,
    receiver: usize,
    /// The numbers of the events from the test's request for the change until the next change.
    during: Range<u64>,
}

/// Returns the first and the last move of the shard in which its new owner has acted on no request,
/// with the requests that were sent instead. After the first, correct groups may refuse later ones.
pub(super) fn skipped_move<'t>(timeline: &Timeline<'t>, subject: &Subject<'t>) -> Vec<Row<'t>> {
    let shards = shards_of(timeline, subject);
    let pairs = timeline.configurations.windows(2);
    let all = pairs.flat_map(|pair| shards.iter().map(move |shard| (pair, *shard)));
    let mut skipped = all.filter_map(|(pair, shard)| {
        Move::of(timeline, &pair[0], &pair[1], shard).filter(|own| own.is_skipped(timeline))
    });
    let ends = [skipped.next(), skipped.next_back()];
    ends.iter().flatten().flat_map(|skipped| skipped.rows(timeline)).collect()
}

/// A controller that waits or gives up does so at the shard of its last request.
fn shards_of(timeline: &Timeline<'_>, subject: &Subject<'_>) -> Vec<usize> {
    if subject.shard.is_some() {
        return Vec::from_iter(subject.shard);
    }
    let last = timeline.exchanges.iter().rfind(|exchange| is_for_move(timeline, exchange));
    let count = timeline.configurations.last().map_or(0, |latest| latest.owners.len());
    let concerns =
        |shard: &usize| last.is_some_and(|last| contents::may_concern_shard(last.request, *shard));
    (0..count).filter(concerns).collect()
}

fn is_for_move(timeline: &Timeline<'_>, exchange: &Exchange<'_>) -> bool {
    !timeline.is_store(exchange.to) && !exchange.is_for_key(timeline)
}

/// Returns the event in which the test first asks a controller for this configuration. Only a
/// controller that moves the shards itself is asked in this way.
fn beginning(timeline: &Timeline<'_>, wanted: u64) -> Option<u64> {
    let is_request = |event: u64| {
        let found = timeline.between(event, event).first();
        found.is_some_and(|found| !matches!(found.what, EventKind::Returned { .. }))
    };
    timeline.trace.about().find_map(|(event, about)| {
        let About::Configuration { number, .. } = about else { return None };
        (*number == wanted && is_request(event)).then_some(event)
    })
}

impl<'m, 't> Move<'m, 't> {
    /// Returns `None` unless the shard moves, and the events show all of the change.
    fn of(
        timeline: &Timeline<'t>,
        old: &'m Configuration<'t>,
        new: &'m Configuration<'t>,
        shard: usize,
    ) -> Option<Move<'m, 't>> {
        let owner = *new.owners.get(shard)?;
        let is_moved = old.number + 1 == new.number && *old.owners.get(shard)? != owner;
        let receiver = timeline.group_with_id(owner).filter(|_| is_moved)?;
        let first = beginning(timeline, new.number)?;
        let published = new.event.number;
        // A controller may move the shard after it has published the configuration.
        let end = beginning(timeline, new.number + 1).map_or(u64::MAX, |next| next.max(published));
        // A rival may have begun the change in a gap, after the configuration before it appeared.
        let is_known = timeline.gaps.is_complete(first.min(old.event.number), published);
        is_known.then_some(Move { shard, old, new, receiver, during: first..end })
    }

    /// Returns the requests to or from the new owner that may be about the shard.
    fn receivers_requests<'e>(&self, timeline: &'e Timeline<'t>) -> Vec<&'e Exchange<'t>> {
        let involves_receiver = |exchange: &Exchange| {
            let sender = exchange.call.sender().map(|sender| sender.server);
            let mut ends = sender.into_iter().chain([exchange.to]);
            ends.any(|server| timeline.group_of(server) == Some(self.receiver))
        };
        let requests = timeline.exchanges.iter().filter(|exchange| {
            self.during.contains(&exchange.sent.number)
                && is_for_move(timeline, exchange)
                && involves_receiver(exchange)
                && !self.is_for_other_shard(exchange.request)
        });
        requests.collect()
    }

    /// A request need not name its shards, so it must name another one of this change to count.
    fn is_for_other_shard(&self, request: &str) -> bool {
        let owners = self.old.owners.iter().zip(self.new.owners).enumerate();
        let mut moving = owners.filter(|(_, (old, new))| old != new);
        contents::excludes_shard(request, self.shard)
            && moving.any(|(other, _)| contents::may_concern_shard(request, other))
    }

    fn is_skipped(&self, timeline: &Timeline<'t>) -> bool {
        !self.receivers_requests(timeline).iter().any(|request| request.may_have_effect(timeline))
    }

    fn rows(&self, timeline: &Timeline<'t>) -> Vec<Row<'t>> {
        let mut rows = Vec::new();
        if self.receivers_requests(timeline).is_empty() {
            let text = sentence!(
                "story-no-install",
                number = self.new.number,
                group = &timeline.groups[self.receiver].0,
                shard = self.shard,
            );
            rows.push(Row { event: self.new.event, text });
        }
        let mut requests = moves::requests(timeline, Some(self.shard));
        requests.retain(|alike| {
            self.during.contains(&alike[0].sent.number) && !timeline.is_store(alike[0].to)
        });
        let latest = requests.iter().rev().take(MAX_REQUESTS);
        rows.extend(latest.map(|alike| self.request_row(timeline, alike)));
        rows.extend(moves::new_owner(timeline, self.old, self.new, self.shard));
        rows
    }

    fn request_row(&self, timeline: &Timeline<'t>, alike: &[&Exchange<'t>]) -> Row<'t> {
        let Row { event, text } = exchange::row(timeline, alike);
        let parties = [timeline.group_with_id(self.old.owners[self.shard]), Some(self.receiver)];
        let is_stray = !parties.contains(&timeline.group_of(alike[0].to))
            && contents::names_shard(alike[0].request, self.shard);
        if !is_stray {
            return Row { event, text };
        }
        let group = timeline.group_name(alike[0].to);
        Row { event, text: sentence!("story-other-group", row = text, group) }
    }
}
