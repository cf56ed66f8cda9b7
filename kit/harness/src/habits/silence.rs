//! A note on a leader that sends nothing to one follower, until that follower starts an election.
//! The election usually repairs what the leader has left undone, so no test fails.
//!
//! This is never a failure, because a correct leader may back off. A leader that waits for a reply
//! gets no note, and neither does one that may have removed the follower, or that is merely late.
//! A thread that the test stalls may miss the rest of its term, so such a run gets no note either.

use course::{Note, NoteId, SortedMap};
use labrt::sim;
use labrt::time::Duration;
use trace::{Call, EventKind, Fact};

/// A leader has had its chance once it has sent to others for this long.
const SILENCE: Duration = Duration::from_millis(150);

#[derive(Default)]
pub(super) struct Silence {
    /// By the leader and the follower.
    links: SortedMap<(usize, usize), Link>,
    is_excused: bool,
    /// The first silent leader, its follower, and its term.
    found: Option<(usize, usize, u64)>,
}

#[derive(Default)]
struct Link {
    term: u64,
    last_sent: Duration,
    /// When the last call has ended, unless one is open.
    idle_since: Duration,
    open_calls: u32,
}

impl Silence {
    pub(super) fn see(&mut self, what: &EventKind, at: Duration) {
        match what {
            EventKind::AskedMembers { .. } => self.is_excused = true,
            EventKind::Crashed { server } => self.links.retain(|link, _| link.0 != server.server),
            EventKind::Sent { call, .. } => _ = self.on_sent(call, at),
            EventKind::Delivered { call, .. } | EventKind::Failed { call, .. } => {
                if let Some(link) = ends(call).and_then(|ends| self.links.get_mut(&ends))
                    && term_of_leader(call) == Some(link.term)
                {
                    link.open_calls = link.open_calls.saturating_sub(1);
                    link.idle_since = at;
                }
            }
            _ => {}
        }
    }

    fn on_sent(&mut self, call: &Call, at: Duration) -> Option<()> {
        let (from, to) = ends(call)?;
        let Some(term) = term_of_leader(call) else {
            let Some(Fact::RequestVote { term, .. }) = call.fact else { return None };
            let silent = || self.silent_towards(from, term).filter(|_| !sim::has_stalled_thread());
            self.found = self.found.or_else(silent);
            return None;
        };
        // A late thread sends after all.
        self.found.take_if(|found| *found == (from, to, term));
        let link = self.links.entry((from, to)).or_default();
        if link.term < term {
            *link = Link { term, ..Link::default() };
        }
        link.last_sent = at;
        link.open_calls += u32::from(link.term == term);
        Some(())
    }

    fn silent_towards(&self, candidate: usize, term: u64) -> Option<(usize, usize, u64)> {
        let is_idle = |link: &Link| link.term.checked_add(1) == Some(term) && link.open_calls == 0;
        let mut idle =
            self.links.iter().filter(|(ends, link)| ends.1 == candidate && is_idle(link));
        let (&(leader, _), link) = idle.next()?;
        let goes_on = |(ends, other): (&(usize, usize), &Link)| {
            ends.0 == leader
                && other.term == link.term
                && other.last_sent > link.idle_since + SILENCE
        };
        self.links.iter().any(goes_on).then_some((leader, candidate, link.term))
    }

    pub(super) fn note(&self) -> Option<Note> {
        let (leader, follower, term) = self.found.filter(|_| !self.is_excused)?;
        let text = format!(
            "silent leader: S{leader} led term {term} and kept sending to others, but sent nothing \
             to S{follower} until S{follower} started an election. Does it send again after a \
             call has failed?"
        );
        Some(Note::new(NoteId::SilentLeader, text))
    }
}

fn ends(call: &Call) -> Option<(usize, usize)> {
    Some((call.sender()?.server, call.to?))
}

fn term_of_leader(call: &Call) -> Option<u64> {
    match call.fact {
        Some(Fact::AppendEntries { term, .. } | Fact::InstallSnapshot { term, .. }) => Some(term),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// After S0 has sent this to S1, it sends only to S2, and S1 starts an election.
    fn is_noted(to_follower: &str, later: &str) -> bool {
        let steps = format!(
            "a: S0 -> S1 AppendEntries t1{to_follower}\nat 400\nS0 -> S2 AppendEntries t1 matched\n\
             S1 -> S2 RequestVote t2{later}"
        );
        let mut silence = Silence::default();
        trace_text::trace(&steps).events.iter().for_each(|it| silence.see(&it.what, it.at));
        silence.note().is_some()
    }

    #[test]
    fn a_leader_is_silent_only_if_it_neither_waits_nor_sends_late_nor_changes_members() {
        assert!(is_noted(" matched", ""));
        assert!(!is_noted("", ""));
        assert!(!is_noted(" matched", "\nS0 -> S1 AppendEntries t1"));
        assert!(!is_noted(" matched", "\nS0 asked S0 S2"));
        assert!(!is_noted(" matched\nat 300\nS0 -> S1 AppendEntries t1 matched", ""));
    }
}
