//! Clues for the rules about logs, commit indexes and snapshots.

use super::super::history::{self, Change, Kind};
use super::{Accused, Clue, ClueId, finding, fitting, is_before, led_term, seconds};
use crate::evidence;
use trace::{Append, Entries as _, Event, EventKind, Fact};

impl Accused<'_> {
    /// The server's last entry follows a snapshot that it accepted, but has an earlier term.
    pub(super) fn kept_after_snapshot(&self) -> Option<Clue> {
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
                format!(
                    "at {}, {} accepted a snapshot up to {index} (t{its_term}), but its log \
                     ends with {last_index} (t{last_term})",
                    seconds(event.at),
                    self.name()
                )
            })
        })?;
        let causes = [
            "it keeps the entries after a snapshot although the snapshot's last entry differs from \
             its own (figure 13, steps 6 and 7)",
            "it ignores the snapshot, or does not save it",
        ];
        Some(finding(&seen, &causes))
    }

    fn changes(&self) -> Vec<Change> {
        history::changes(self.events, self.server.server, self.header)
    }

    /// The server lacks entries, and a snapshot came after it had acknowledged them.
    pub(super) fn lost_to_snapshot(&self) -> Option<Clue> {
        let mut changes = self.changes();
        let is_alone = self.no_append_truncated();
        changes.retain(|it| match it.kind {
            _ if it.event < self.first => false,
            Kind::Received(index) => index < it.before.log.last() && (it.shrinks() || is_alone),
            Kind::Compacted(_) => is_alone,
            _ => false,
        });
        let change = changes.iter().max_by_key(|it| (it.is_old_snapshot(), it.shrinks()))?;
        let id = match change.is_old_snapshot() {
            true => ClueId::OldSnapshotInstalled,
            false => ClueId::EntriesAfterSnapshotLost,
        };
        let seen = format!("in between, {}", change.text(&self.name()));
        Some(Clue::with_hunches(id, &seen, &change.causes()))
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
    pub(super) fn false_acknowledgement(&self) -> Option<Clue> {
        let append = Append::of_call(self.events.last()?.what.call()?)?;
        let (known, index) = (self.state_before(), append.previous_index);
        let (has, cause) = match known.log.term_at(index) {
            Some(term) if term == append.previous_term => return None,
            Some(term) => (
                format!("its entry there has term {term}, not {}", append.previous_term),
                "it does not compare prevLogTerm with the term of its entry (AppendEntries 2)",
            ),
            None if index > known.log.last() => (
                format!("its log ends at {}", known.log.last()),
                "it does not refuse a prevLogIndex beyond its log (AppendEntries 2)",
            ),
            None => return None,
        };
        let seen = format!("{} accepted prevLogIndex {index}, but {has}", self.name());
        let causes = fitting([
            (append.entry_terms.is_empty(), "it skips the check of the log for a heartbeat"),
            (true, cause),
            (true, "it reports success although the check failed"),
        ]);
        Some(finding(&seen, &causes))
    }

    /// A follower applied an entry too early.
    pub(super) fn early_commit(&self) -> Option<Clue> {
        let EventKind::Applied { index, .. } = self.events.last()?.what else { return None };
        let arrived = self.own_events().filter_map(|event| match &event.what {
            EventKind::Arrived { call, .. } => Append::of_call(call).map(|it| (call.number, it)),
            _ => None,
        });
        let (name, arrived) = (self.name(), arrived.collect::<Vec<_>>());
        let Some((call, append)) = arrived.iter().rfind(|(_, it)| it.commit >= index) else {
            let seen = format!("no leaderCommit that {name} got since its start reaches {index}");
            let causes = [
                "it sets commitIndex to its last entry, or to max instead of min (AppendEntries 5)",
                "it applies entries beyond commitIndex",
                "it starts with a commitIndex that is too high",
            ];
            return Some(finding(&seen, &causes));
        };
        let is_refused = self.own_events().any(|event| {
            matches!(&event.what, EventKind::Answered {
                call: it, fact: Some(Fact::Appended { matched: false, .. }), ..
            } if it.number == *call)
        });
        let (commit, last) = (append.commit, append.last());
        let how = if is_refused { "it refused".to_owned() } else { format!("ends at {last}") };
        let seen = format!("{name} got leaderCommit {commit} in a request that {how}");
        let causes = fitting([
            (
                !is_refused && last < index,
                "it limits leaderCommit by the end of its log, or not at all, instead of by \
                 prevLogIndex + the number of entries (AppendEntries 5)",
            ),
            (true, "it takes leaderCommit from a request that fails the check of prevLogIndex"),
        ]);
        Some(finding(&seen, &causes))
    }

    /// The service got a snapshot that ends before what it had applied.
    pub(super) fn old_snapshot(&self) -> Option<Clue> {
        let EventKind::AppliedSnapshot { index, .. } = self.events.last()?.what else {
            return None;
        };
        let is_source = |it: &&Change| it.kind == Kind::Received(index);
        let changes = self.changes();
        let change = changes.iter().rfind(is_source)?;
        let causes = fitting([
            (
                change.is_old_snapshot(),
                "InstallSnapshot does not ignore a snapshot that is not beyond commitIndex",
            ),
            (true, "later entries are applied while the snapshot still waits for the channel"),
            (true, "the snapshot is passed on twice"),
        ]);
        Some(Clue::with_causes(ClueId::OldSnapshotInstalled, &change.text(&self.name()), &causes))
    }

    /// A leader committed an entry that no majority has acknowledged.
    pub(super) fn miscounted_entries(&self) -> Option<Clue> {
        let term = self.own_events().filter_map(led_term).max()?;
        let index = match &self.events.last()?.what {
            EventKind::Applied { index, .. } => *index,
            what => Append::of_call(what.call()?)?.commit,
        };
        let (known, (mut old, mut refused)) = (self.state_before(), (false, false));
        let mut accepting = std::collections::BTreeSet::new();
        for (call, reply) in self.replies_in(term) {
            match reply {
                Fact::Vote { .. } => {}
                _ if is_before(call, term) => old = true,
                Fact::Appended { matched: false, .. } => refused = true,
                _ => drop(accepting.insert(call.to)),
            }
        }
        let mut groups = self.header.all_groups().into_iter().map(|(_, servers)| servers);
        let group = groups.find(|servers| servers.contains(&self.server.server))?;
        let size = if known.members.is_empty() { group.len() } else { known.members.len() };
        let have = 1 + known.matched.iter().filter(|it| **it >= index).count();
        let mut seen = format!("{have} of {size} had acknowledged entry {index}, with the leader");
        let all_replied = (accepting.len() + 1) * 2 > size;
        if all_replied && have == 1 {
            seen += &format!("; a majority had accepted requests of term {term} that end earlier");
        }
        if old {
            seen += ", after a reply to a request of an earlier term had arrived";
        }
        let is_one_short = have > 1 && (have + 1) * 2 > size;
        let too_few = "it takes too few servers for a majority: the median of matchIndex or the \
                       count is off by one";
        let first = self.own_events().find(|event| led_term(event) == Some(term))?.number;
        let has_led = self.own_events().any(|it| it.number < first && led_term(it).is_some());
        let causes = fitting([
            (old, "it uses such a reply without comparing the request's term with its own"),
            (
                !known.members.is_empty(),
                "it counts a server that is not a member, or the old members",
            ),
            (is_one_short, too_few),
            (
                !accepting.is_empty(),
                "a reply sets matchIndex from the current log or nextIndex, not to the request's \
                 prevLogIndex + its number of entries",
            ),
            (!is_one_short, too_few),
            (refused, "a refusal raises matchIndex"),
            (
                has_led || known.log.term_at(index) != Some(term),
                "an election leaves matchIndex above 0",
            ),
            (true, "it counts entries when it sends them, or uses another index than commitIndex"),
        ]);
        Some(finding(&seen, &causes))
    }
}
