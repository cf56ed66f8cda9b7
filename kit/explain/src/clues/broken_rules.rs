//! Finds what a server did before it broke a rule. A rule fails where a wrong decision becomes
//! visible, which may be far from the code that made the decision.

use super::{Clue, ClueId, fitting, history, seconds};
use crate::evidence;
use course::{Cause, CauseId};
use trace::file::Header;
use trace::{Call, Event, EventKind, Fact, Incarnation, Server};

mod applying;
mod logs;
mod saving;
mod votes;

/// Creates a clue from what the events show, and the causes that fit.
fn finding(seen: &str, causes: &[&str]) -> Clue {
    Clue::with_causes(ClueId::BeforeBrokenRule, seen, causes)
}

/// Returns a clue for the violation that ends these events.
pub(super) fn clue(events: &[Event], cause: &Cause, header: &Header) -> Option<Clue> {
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
            .or_else(|| it.forgot("the log"))
            .or_else(|| it.lost_to_snapshot())
            .or_else(|| it.short_request())
            .or_else(recent),
        CauseId::VoteUpToDate => {
            (it.forgot("the log")).or_else(|| it.short_request()).or_else(|| it.wrong_comparison())
        }
        CauseId::OneVotePerTerm => (it.leads_without_election())
            .or_else(|| it.forgot("votedFor"))
            .or_else(|| it.second_vote()),
        CauseId::ElectedByMajority => it.leads_without_election().or_else(|| it.miscounted_votes()),
        CauseId::TermsInMessages | CauseId::MonotonicTerms | CauseId::StaleRequestsRefused => {
            it.forgot("currentTerm")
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

    fn events_of_all_lives(&self) -> impl Iterator<Item = &Event> {
        self.events.iter().filter(|event| event.what.server() == Some(self.server.server))
    }

    fn own_events(&self) -> impl DoubleEndedIterator<Item = &Event> {
        self.events.iter().filter(|event| event.what.incarnation() == Some(self.server))
    }

    /// Returns the replies that the server has received since it first acted in this term.
    fn replies_in(&self, term: u64) -> impl Iterator<Item = (&Call, &Fact)> {
        let is_earlier = move |event: &&Event| match &event.what {
            EventKind::Sent { call } => call.fact.as_ref().is_none_or(|it| it.term() < term),
            _ => true,
        };
        self.own_events().skip_while(is_earlier).filter_map(|event| match &event.what {
            EventKind::Delivered { call, fact: Some(reply) } => Some((&**call, reply)),
            _ => None,
        })
    }

    /// The server accepted a request that ends before its log does, and then lacked entries.
    fn short_request(&self) -> Option<Clue> {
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
        let seen = format!(
            "in between, at {}, {} accepted a request that ends before entries that it had \
             acknowledged ({})",
            seconds(arrival.at),
            self.name(),
            crate::words::request(call),
        );
        let cause = match call.fact {
            Some(Fact::InstallSnapshot { .. }) => {
                "it discards the entries that follow a snapshot (figure 13, step 6)"
            }
            _ => "it truncates its log although no entry conflicts (AppendEntries 3)",
        };
        let other = "it acknowledged entries that it had not stored, or overlooks one that it has";
        Some(finding(&seen, &[cause, other]))
    }

    /// The server acts as the leader of a term in which it was not a candidate.
    fn leads_without_election(&self) -> Option<Clue> {
        let term = led_term(self.events.last()?)?;
        let asks = |event: &Event| {
            matches!(&event.what, EventKind::Sent { call }
                if matches!(call.fact, Some(Fact::RequestVote { term: it, .. }) if it == term))
        };
        if !crate::gaps::is_whole(self.events) || self.own_events().any(asks) {
            return None;
        }
        let mut causes = vec!["a late vote makes it leader although its term has changed"];
        if self.own_events().filter_map(led_term).any(|led| led < term) {
            causes.insert(0, "it adopts a later term without becoming a follower (5.1)");
            causes.push("it reads its role and its term under separate locks");
        } else {
            causes.push("it acts as leader without checking its role");
        }
        let name = self.name();
        let seen = format!("{name} acts as the leader of term {term}, but asked for no vote in it");
        Some(finding(&seen, &causes))
    }

    fn miscounted_votes(&self) -> Option<Clue> {
        let term = led_term(self.events.last()?)?;
        let (mut old, mut refused) = (0, 0);
        for (call, reply) in self.replies_in(term) {
            match reply {
                Fact::Vote { granted: true, .. } if is_before(call, term) => old += 1,
                Fact::Vote { granted: false, .. } => refused += 1,
                _ => {}
            }
        }
        let name = self.name();
        if old > 0 {
            let seen = format!(
                "during its election of term {term}, {name} received votes that it had asked for \
                 earlier: {old} granted for earlier terms"
            );
            let causes = [
                "it counts a vote without comparing the request's term with currentTerm",
                "it miscounts in another way, or needs less than a majority",
            ];
            return Some(finding(&seen, &causes));
        }
        let has_stood = self.own_events().filter_map(|it| it.what.call()).any(|call| {
            call.sender() == Some(self.server)
                && matches!(call.fact, Some(Fact::RequestVote { term: it, .. }) if it < term)
        });
        let seen = format!(
            "in {name}'s election of term {term}, {refused} refused, and no late vote came"
        );
        let has_taken = matches!(self.events.last()?.what, EventKind::Took { .. });
        let causes = fitting([
            (has_taken, "start accepts a command although the server is only a candidate"),
            (refused > 0, "it counts a refusal"),
            (true, "it needs less than a majority, or acts as leader while it is a candidate"),
            (has_stood, "it keeps the votes of its earlier election"),
            (true, "it counts a vote twice, or a failed call"),
        ]);
        Some(finding(&seen, &causes))
    }
}

fn is_before(call: &Call, term: u64) -> bool {
    call.fact.as_ref().is_some_and(|request| request.term() < term)
}

/// Returns the term that a server leads in this event.
fn led_term(event: &Event) -> Option<u64> {
    match &event.what {
        EventKind::Said { term, leads: true, .. } | EventKind::Took { term, .. } => Some(*term),
        EventKind::Sent { call } => match call.fact {
            Some(Fact::AppendEntries { term, .. } | Fact::InstallSnapshot { term, .. }) => {
                Some(term)
            }
            _ => None,
        },
        _ => None,
    }
}
