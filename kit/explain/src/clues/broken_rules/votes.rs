//! Clues for votes that a server should have refused.

use super::{Accused, Clue, finding, fitting, seconds};
use trace::{Event, EventKind, Fact};

impl Accused<'_> {
    /// The server voted twice in a term, without a restart.
    pub(super) fn second_vote(&self) -> Option<Clue> {
        let term = self.events.last()?.what.call()?.fact.as_ref()?.term();
        let first = self.own_events().find(|event| event.number == self.first)?;
        let stood = matches!(first.what, EventKind::Sent { .. });
        let is_leaders = |event: &&Event| match &event.what {
            EventKind::Arrived { call, .. } if event.number > self.first => {
                matches!(call.fact, Some(Fact::AppendEntries { term: it, .. }) if it == term)
            }
            _ => false,
        };
        let heard = self.own_events().find(is_leaders);
        let between = heard.map_or(String::from("heard from no leader of that term"), |event| {
            format!("got an AppendEntries of the same term at {}", seconds(event.at))
        });
        let seen = format!("between its two votes, {} did not restart, and {between}", self.name());
        let stands = matches!(self.events.last()?.what, EventKind::Sent { .. });
        let causes = fitting([
            (stands, "it asks for votes with a term that it has not just incremented"),
            (heard.is_some(), "becoming a follower clears votedFor although the term is the same"),
            (stood, "a candidate does not set votedFor to itself"),
            (!stood, "granting a vote does not set votedFor"),
            (true, "RequestVote does not check votedFor, or clears it in the same term"),
        ]);
        Some(finding(&seen, &causes))
    }

    /// The server voted for a log that is behind its own.
    pub(super) fn wrong_comparison(&self) -> Option<Clue> {
        let request = self.events.last()?.what.call()?.fact.as_ref()?;
        let Fact::RequestVote { last_index, last_term, .. } = *request else { return None };
        let known = self.state_before();
        let (term, index) = known.log.end();
        let (has, cause) = match (last_term < term, last_index < index) {
            _ if (last_term, last_index) >= (term, index) => return None,
            (true, false) => (
                "an earlier last term, but is not shorter",
                "the comparison lets the length decide although the last terms differ (5.4.1)",
            ),
            (false, _) => (
                "the same last term, but is shorter",
                "the comparison ignores the length when the last terms are equal (5.4.1)",
            ),
            (true, true) => {
                ("an earlier last term, and is shorter", "the comparison is missing or reversed")
            }
        };
        let seen = format!("compared with {}'s, the candidate's log has {has}", self.name());
        let causes = fitting([
            (true, cause),
            (known.saved.1 > 0, "its own last entry is computed without the snapshot"),
            (true, "it compares other values, such as the candidate's term or commitIndex"),
        ]);
        Some(finding(&seen, &causes))
    }
}
