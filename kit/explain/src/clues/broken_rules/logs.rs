//! Clues for the rules about logs, commit indexes and snapshots.

use super::super::history::{self, Change, Kind};
use super::{Accused, finding, fitting, is_before, led_term};
use crate::{Finding, sentence};
use trace::{Append, Entries as _, Event, EventKind, Fact};
use viewer::evidence;

impl Accused<'_> {
    /// The server's last entry follows a snapshot that it accepted, but has an earlier term.
    pub(super) fn kept_after_snapshot(&self) -> Option<Finding> {
        let request = self.events.last()?.what.call()?.fact.as_ref()?;
        let Fact::RequestVote { last_index, last_term, .. } = *request else { return None };
        let seen = self.events_of_all_lives().find_map(|event| {
            let EventKind::Answered { call, fact: Some(reply), .. } = &event.what else {
                return None;
            };
            let Some(Fact::InstallSnapshot {
                term, last_index: index, last_term: its_term, ..
            }) = call.fact
            else {
                return None;
            };
            (term == reply.term() && index < last_index && its_term > last_term).then(|| {
                sentence!(
                    "log-ends-before-snapshot-term",
                    at = event.at,
                    server = self.name(),
                    index,
                    its_term,
                    last_index,
                    last_term,
                )
            })
        })?;
        Some(finding(seen, ["snapshot-keeps-conflicts", "snapshot-ignored", "snapshot-not-saved"]))
    }

    fn changes(&self) -> Vec<Change> {
        history::changes(self.events, self.server.server, self.header)
    }

    /// The server lacks entries, and a snapshot came after it had acknowledged them.
    pub(super) fn lost_to_snapshot(&self) -> Option<Finding> {
        let mut changes = self.changes();
        let is_alone = self.no_append_truncated();
        changes.retain(|it| match it.kind {
            _ if it.event < self.first => false,
            Kind::Received(index) => index < it.before.log.last() && (it.shrinks() || is_alone),
            Kind::Compacted(_) => is_alone,
            _ => false,
        });
        let change = changes.iter().max_by_key(|it| (it.is_old_snapshot(), it.shrinks()))?;
        let id = if change.is_old_snapshot() {
            "snapshot-behind-commit-index"
        } else {
            "entries-after-snapshot-lost"
        };
        let seen = sentence!("in-between", change = change.sentence(&self.name()));
        Some(Finding::hunch(id, seen, change.mistakes()))
    }

    /// Whether no short AppendEntries made the server's saved state smaller since its promise.
    fn no_append_truncated(&self) -> bool {
        let requests = evidence::requests_between(self.all);
        let is_append = |number| self.request_at(number).is_some_and(|it| Append::of(it).is_some());
        !requests.iter().any(|it| it.is_short && is_append(it.arrived) && self.shrinks_in(it))
    }

    fn request_at(&self, number: u64) -> Option<&Fact> {
        self.own_events().rfind(|event| event.number == number)?.what.call()?.fact.as_ref()
    }

    /// Whether the server saved less state than before, but the same snapshot, during a request.
    pub(super) fn shrinks_in(&self, request: &evidence::RequestBetween) -> bool {
        let sizes = |event: &Event| match event.what {
            EventKind::Saved { state_bytes, snapshot_bytes, .. } => {
                Some((event.number, state_bytes, snapshot_bytes))
            }
            _ => None,
        };
        let until = request.answered.unwrap_or(u64::MAX);
        let mut saves = self.own_events().rev().filter_map(sizes).skip_while(|it| it.0 > until);
        let last = saves.next().filter(|it| it.0 > request.arrived);
        let before = saves.find(|it| it.0 < request.arrived);
        last.zip(before).is_some_and(|(last, before)| last.1 < before.1 && last.2 == before.2)
    }

    /// The server acknowledged a request although its log does not match.
    pub(super) fn false_acknowledgement(&self) -> Option<Finding> {
        let append = Append::of_call(self.events.last()?.what.call()?)?;
        let (known, index) = (self.state_before(), append.previous_index);
        let has = match known.log.term_at(index) {
            Some(term) if term == append.previous_term => return None,
            Some(term) => sentence!("its-entry-has-term", term, wanted = append.previous_term),
            None if index > known.log.last() => sentence!("its-log-ends", last = known.log.last()),
            None => return None,
        };
        let mistakes = fitting([
            (append.entry_terms.is_empty(), "heartbeat-not-checked"),
            (true, "previous-not-checked"),
        ]);
        Some(finding(sentence!("accepted-mismatch", server = self.name(), index, has), mistakes))
    }

    /// A follower applied an entry too early.
    pub(super) fn early_commit(&self) -> Option<Finding> {
        let EventKind::Applied { index, .. } = self.events.last()?.what else { return None };
        let arrived = self.own_events().filter_map(|event| match &event.what {
            EventKind::Arrived { call, .. } => Append::of_call(call).map(|it| (call.number, it)),
            _ => None,
        });
        let arrived: Vec<_> = arrived.collect();
        let server = self.name();
        let Some((call, append)) = arrived.iter().rfind(|(_, it)| it.commit >= index) else {
            let mistakes =
                ["restart-index-too-high", "leader-commit-not-limited", "applies-uncommitted"];
            let seen = sentence!("no-leader-commit-reaches", server, index);
            let is_start = |event: &&Event| matches!(event.what, EventKind::Started { .. });
            let start = self.own_events().find(is_start);
            return self.is_whole_since(start).then(|| finding(seen, mistakes));
        };
        let is_refused = self.own_events().any(|event| {
            matches!(&event.what, EventKind::Answered {
                call: it, fact: Some(Fact::Appended { matched: false, .. }), ..
            } if it.number == *call)
        });
        let commit = append.commit;
        let last = append.last();
        let seen = if is_refused {
            sentence!("commit-in-refused-request", server, commit)
        } else {
            sentence!("commit-in-short-request", server, commit, last)
        };
        let mistakes = fitting([
            (!is_refused && last < index, "leader-commit-not-limited"),
            (true, "refused-request-commits"),
            (!is_refused && append.entry_terms.is_empty(), "heartbeat-not-checked"),
        ]);
        Some(finding(seen, mistakes))
    }

    /// The service got a snapshot that ends before what it had applied.
    pub(super) fn old_snapshot(&self) -> Option<Finding> {
        let EventKind::AppliedSnapshot { index, .. } = self.events.last()?.what else {
            return None;
        };
        let is_source = |it: &&Change| it.kind == Kind::Received(index);
        let changes = self.changes();
        let change = changes.iter().rfind(is_source)?;
        let mistakes = fitting([
            (change.is_old_snapshot(), "old-snapshot-installed"),
            (true, "snapshot-overtaken"),
        ]);
        Some(Finding::clue("snapshot-behind-commit-index", change.sentence(&self.name()), mistakes))
    }

    /// A leader committed an entry that no majority has acknowledged.
    pub(super) fn miscounted_entries(&self) -> Option<Finding> {
        let term = self.own_events().filter_map(led_term).max()?;
        let index = match &self.events.last()?.what {
            EventKind::Applied { index, .. } => *index,
            what => Append::of_call(what.call()?)?.commit,
        };
        let (known, (mut old, mut refused)) = (self.state_before(), (false, false));
        let mut accepting = course::SortedSet::new();
        for (call, reply) in self.replies_in(term) {
            match reply {
                Fact::Vote { .. } | Fact::Other => {}
                _ if is_before(call, term) => old = true,
                Fact::Appended { matched: false, .. } => refused = true,
                _ => drop(accepting.insert(call.to)),
            }
        }
        let mut groups = self.header.all_groups().into_iter().map(|(_, servers)| servers);
        let group = groups.find(|servers| servers.contains(&self.server.server))?;
        let size = if known.members.is_empty() { group.len() } else { known.members.len() };
        let have = 1 + known.matched.iter().filter(|it| **it >= index).count();
        let mut seen = sentence!("had-acknowledged", have, size, index);
        let all_replied = (accepting.len() + 1) * 2 > size;
        if all_replied && have == 1 {
            seen = sentence!("majority-accepted-earlier", seen, term);
        }
        if old {
            seen = sentence!("after-old-reply", seen);
        }
        let is_one_short = have > 1 && (have + 1) * 2 > size;
        let first = self.own_events().find(|event| led_term(event) == Some(term))?.number;
        let has_led = self.own_events().any(|it| it.number < first && led_term(it).is_some());
        let mistakes = fitting([
            (old, "old-reply-counted"),
            (!known.members.is_empty(), "non-members-counted"),
            (!known.members.is_empty(), "old-members-count"),
            (is_one_short, "majority-too-small"),
            (!accepting.is_empty(), "match-index-too-high"),
            (!is_one_short, "majority-too-small"),
            (refused, "refusal-raises-match-index"),
            (has_led || known.log.term_at(index) != Some(term), "match-index-not-reset"),
            (true, "commits-unacknowledged"),
        ]);
        Some(finding(seen, mistakes))
    }
}
