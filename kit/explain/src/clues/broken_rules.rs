//! Finds what a server did before it broke a rule. A rule fails where a wrong decision becomes
//! visible, which may be far from the code that made the decision.

use super::{fitting, history};
use crate::{Finding, Sentence, sentence};
use course::{Cause, CauseId};
use saving::Promise;
use trace::file::Header;
use trace::{Call, Event, EventKind, Fact, Incarnation, Server};
use viewer::evidence;

mod applying;
mod logs;
mod saving;
mod votes;

/// Creates a clue from what the events show, and the mistakes that fit.
fn finding(seen: Sentence, mistakes: impl IntoIterator<Item = &'static str>) -> Finding {
    Finding::clue("before-broken-rule", seen, mistakes)
}

/// Returns a clue for the violation that ends these events.
pub(super) fn clue(events: &[Event], cause: &Cause, header: &Header) -> Option<Finding> {
    if cause.is(CauseId::AppliedOrder) {
        return applying::clue(events, header);
    }
    let (first, last) = (evidence::of(events).iter().min()?, evidence::of(events).iter().max()?);
    let end = events.iter().rposition(|event| event.number == *last)?;
    let server = events[end].what.incarnation().filter(|it| it.server < header.servers)?;
    let it = Accused { events: &events[..=end], all: events, first: *first, server, header };
    let recent = || history::recent(it.events, server.server, header);
    match CauseId::from_id(&cause.id)? {
        CauseId::AckedEntriesKept => (it.kept_after_snapshot())
            .or_else(|| it.forgot(Promise::Log))
            .or_else(|| it.lost_to_snapshot())
            .or_else(|| it.short_request())
            .or_else(recent),
        CauseId::VoteUpToDate => (it.forgot(Promise::Log))
            .or_else(|| it.short_request())
            .or_else(|| it.wrong_comparison()),
        CauseId::OneVotePerTerm => (it.leads_without_election())
            .or_else(|| it.forgot(Promise::Vote))
            .or_else(|| it.second_vote()),
        CauseId::ElectedByMajority => it.leads_without_election().or_else(|| it.miscounted_votes()),
        CauseId::TermsInMessages | CauseId::MonotonicTerms | CauseId::StaleRequestsRefused => {
            it.forgot(Promise::Term)
        }
        CauseId::SavedBeforeReply => it.unsaved(),
        CauseId::CommitsMajority => it.miscounted_entries(),
        CauseId::CommitsMatched => it.early_commit(),
        CauseId::AckMatchesLog => it.false_acknowledgement(),
        CauseId::SnapshotMovesForward => it.old_snapshot().or_else(recent),
        CauseId::LogMatching | CauseId::LeaderLogGrows | CauseId::StateMachineSafety => recent(),
        _ => None,
    }
}

/// The server that broke a rule in the last of these events.
struct Accused<'a> {
    events: &'a [Event],
    /// The events up to the violation itself.
    all: &'a [Event],
    /// The first event of the evidence: what the server has contradicted.
    first: u64,
    server: Incarnation,
    header: &'a Header,
}

impl Accused<'_> {
    fn name(&self) -> String {
        self.header.server_name(self.server.server)
    }

    /// Returns the server as it was before it broke the rule.
    fn state_before(&self) -> Server {
        let before = &self.events[..self.events.len() - 1];
        history::replay(before, self.header).servers.swap_remove(self.server.server)
    }

    /// Whether no event is missing after this one. Without an event, the whole run must be there.
    fn is_whole_since(&self, event: Option<&Event>) -> bool {
        let first = &self.events[viewer::gaps::complete_from(self.events)];
        first.number <= event.map_or(1, |event| event.number)
    }

    fn events_of_all_lives(&self) -> impl Iterator<Item = &Event> {
        self.events.iter().filter(|event| event.what.server() == Some(self.server.server))
    }

    fn own_events(&self) -> impl DoubleEndedIterator<Item = &Event> {
        self.events.iter().filter(|event| event.what.incarnation() == Some(self.server))
    }

    /// Returns the replies that the server has received since it first acted in this term.
    fn replies_in(&self, term: u64) -> impl Iterator<Item = (&Call, &Fact)> {
        let is_earlier = move |event: &&Event| match &event.what {
            EventKind::Sent { call, .. } => call.fact.as_ref().is_none_or(|it| it.term() < term),
            _ => true,
        };
        self.own_events().skip_while(is_earlier).filter_map(|event| match &event.what {
            EventKind::Delivered { call, fact: Some(reply), .. } => Some((&**call, reply)),
            _ => None,
        })
    }

    /// The server accepted a request that ends before its log does, and then lacked entries.
    fn short_request(&self) -> Option<Finding> {
        let requests = evidence::requests_between(self.all);
        let short = requests.iter().filter(|it| it.is_short && it.is_accepted);
        let request = short.max_by_key(|it| self.shrinks_in(it))?;
        let arrival = self.own_events().find(|event| event.number == request.arrived)?;
        // After a crash, the rule itself asks whether the entry was saved.
        let is_start = |event: &Event| matches!(event.what, EventKind::Started { .. });
        if self.own_events().any(|event| event.number > self.first && is_start(event)) {
            return None;
        }
        let call = arrival.what.call()?;
        let seen = sentence!(
            "accepted-short-request",
            at = arrival.at,
            server = self.name(),
            request = viewer::words::request(call),
        );
        let likely = match call.fact {
            Some(Fact::InstallSnapshot { .. }) => "snapshot-drops-tail",
            _ => "truncates-without-conflict",
        };
        Some(finding(seen, [likely, "entries-misplaced", "matching-entry-refused"]))
    }

    /// The server acts as the leader of a term in which it was not a candidate.
    fn leads_without_election(&self) -> Option<Finding> {
        let term = led_term(self.events.last()?)?;
        let asks = |event: &Event| {
            matches!(&event.what, EventKind::Sent { call, .. }
                if matches!(call.fact, Some(Fact::RequestVote { term: it, .. }) if it == term))
        };
        if !viewer::gaps::is_whole(self.events) || self.own_events().any(asks) {
            return None;
        }
        let has_led = self.own_events().filter_map(led_term).any(|led| led < term);
        let mistakes = fitting([
            (has_led, "leads-in-later-term"),
            (has_led, "request-term-read-late"),
            (true, "old-vote-counted"),
            (true, "lock-released-midway"),
            // Its own vote may have been enough, so it led before its requests were sent.
            (!has_led, "majority-too-small"),
            (!has_led, "role-not-checked"),
        ]);
        let server = self.name();
        let seen = match self.events_of_all_lives().any(asks) {
            true => sentence!("leads-without-new-election", server, term),
            false => sentence!("leads-without-election", server, term),
        };
        Some(finding(seen, mistakes))
    }

    fn miscounted_votes(&self) -> Option<Finding> {
        let term = led_term(self.events.last()?)?;
        let mut old = 0_usize;
        let mut refused = 0_usize;
        for (call, reply) in self.replies_in(term) {
            match reply {
                Fact::Vote { granted: true, .. } if is_before(call, term) => old += 1,
                Fact::Vote { granted: false, .. } => refused += 1,
                _ => {}
            }
        }
        let server = self.name();
        if old > 0 {
            let seen = sentence!("received-old-votes", term, server, old);
            return Some(finding(seen, ["old-vote-counted", "majority-too-small"]));
        }
        let has_stood = self.own_events().filter_map(|it| it.what.call()).any(|call| {
            call.sender() == Some(self.server)
                && matches!(call.fact, Some(Fact::RequestVote { term: it, .. }) if it < term)
        });
        let mistakes = fitting([
            (matches!(self.events.last()?.what, EventKind::Took { .. }), "role-not-checked"),
            (refused > 0, "refusal-counted-as-vote"),
            (true, "non-members-counted"),
            (true, "members-not-saved"),
            (true, "snapshot-members-wrong"),
            (true, "majority-too-small"),
            (has_stood, "votes-kept"),
            (has_stood, "lock-released-midway"),
            (true, "vote-counted-twice"),
            (true, "role-not-checked"),
        ]);
        Some(finding(sentence!("no-late-vote", server, term, refused), mistakes))
    }
}

/// A request that is not in the paper shows no term.
fn is_before(call: &Call, term: u64) -> bool {
    call.fact.as_ref().is_some_and(|request| *request != Fact::Other && request.term() < term)
}

/// Returns the term that a server leads in this event.
fn led_term(event: &Event) -> Option<u64> {
    match &event.what {
        EventKind::Said { term, leads: true, .. } | EventKind::Took { term, .. } => Some(*term),
        EventKind::Sent { call, .. } => match call.fact {
            Some(Fact::AppendEntries { term, .. } | Fact::InstallSnapshot { term, .. }) => {
                Some(term)
            }
            _ => None,
        },
        _ => None,
    }
}
