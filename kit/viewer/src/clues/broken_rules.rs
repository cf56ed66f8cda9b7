//! Finds what a server did before it broke a rule. A rule fails where a wrong decision becomes
//! visible, which may be far from the code that made the decision.

use super::{Clue, ClueId, seconds};
use crate::evidence;
use course::{Cause, CauseId};
use trace::file::Header;
use trace::{Call, Event, EventKind, Fact, Incarnation};

/// What the events show, and the causes that fit.
type Finding = (String, Vec<&'static str>);

/// Returns a clue for the violation that ends these events.
pub(super) fn clue(events: &[Event], cause: &Cause, header: &Header) -> Option<Clue> {
    let (seen, causes) = if cause.is(CauseId::AppliedOrder) {
        applied_out_of_order(events, header)?
    } else {
        let last = evidence::of(events).iter().max()?;
        let end = events.iter().rposition(|event| event.number == *last)?;
        let server = events[end].what.incarnation()?;
        let accused = Accused { events: &events[..=end], server, header };
        match CauseId::from_id(&cause.id)? {
            CauseId::AckedEntriesKept | CauseId::VoteUpToDate => accused.short_request(events)?,
            CauseId::OneVotePerTerm => accused.leads_without_election()?,
            CauseId::ElectedByMajority => {
                accused.leads_without_election().or_else(|| accused.miscounted_votes())?
            }
            CauseId::CommitsMajority => accused.miscounted_entries()?,
            _ => return None,
        }
    };
    Some(Clue::with_causes(ClueId::BeforeBrokenRule, &seen, &causes))
}

/// The server that broke a rule in the last of these events.
struct Accused<'a> {
    events: &'a [Event],
    server: Incarnation,
    header: &'a Header,
}

impl Accused<'_> {
    fn name(&self) -> String {
        self.header.server_name(self.server.server)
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
    fn short_request(&self, events: &[Event]) -> Option<Finding> {
        let requests = evidence::requests_between(events);
        let request = requests.iter().rfind(|it| it.is_short && it.is_accepted)?;
        let arrival = self.own_events().find(|event| event.number == request.arrived)?;
        // After a crash, the rule itself asks whether the entry was saved.
        let first = *evidence::of(events).iter().min()?;
        let is_start = |event: &Event| matches!(event.what, EventKind::Started { .. });
        if self.own_events().any(|event| event.number > first && is_start(event)) {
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
        Some((seen, vec![cause, other]))
    }

    /// The server acts as the leader of a term in which it was not a candidate.
    fn leads_without_election(&self) -> Option<Finding> {
        let term = led_term(self.events.last()?)?;
        let asks = |event: &Event| {
            matches!(&event.what, EventKind::Sent { call }
                if matches!(call.fact, Some(Fact::RequestVote { term: it, .. }) if it == term))
        };
        let is_whole = self.events.last()?.number == self.events.len() as u64;
        if !is_whole || self.own_events().any(asks) {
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
        Some((
            format!("{name} acts as the leader of term {term}, but asked for no vote in it"),
            causes,
        ))
    }

    fn miscounted_votes(&self) -> Option<Finding> {
        let term = led_term(self.events.last()?)?;
        let (mut old, mut refused) = (0, 0);
        for (call, reply) in self.replies_in(term) {
            match reply {
                Fact::Vote { granted: true, .. } if is_before(call, term) => old += 1,
                Fact::Vote { granted: false, .. } => refused += 1,
                _ => {}
            }
        }
        let seen = format!(
            "{} miscounted its votes. Received in term {term}: {old} granted for earlier terms, \
             {refused} refused",
            self.name()
        );
        let causes = [
            (old > 0, "it counts a vote from an earlier election"),
            (refused > 0, "it counts a refusal"),
            (
                true,
                "it keeps votes from an earlier election, or counts a vote twice or a failed call",
            ),
            (true, "it needs less than a majority, or acts as leader while it is a candidate"),
        ];
        Some((seen, fitting(causes)))
    }

    fn miscounted_entries(&self) -> Option<Finding> {
        let term = self.own_events().filter_map(led_term).max()?;
        let is_old = |(call, reply): &(&Call, &Fact)| {
            is_before(call, term) && !matches!(reply, Fact::Vote { .. })
        };
        let old = self.replies_in(term).filter(is_old).count();
        let mut seen = format!("{} advanced commitIndex too far", self.name());
        if old > 0 {
            seen += ", after a reply to a request of an earlier term had arrived";
        }
        let causes = [
            (old > 0, "it uses such a reply without comparing the request's term with its own"),
            (true, "matchIndex is not prevLogIndex + the number of entries in an accepted request"),
            (true, "it counts half of the servers as a majority, or itself twice"),
            (true, "matchIndex is not reset to 0 after an election"),
            (true, "it sends or applies another index than commitIndex"),
        ];
        Some((seen, fitting(causes)))
    }
}

fn fitting(causes: impl IntoIterator<Item = (bool, &'static str)>) -> Vec<&'static str> {
    causes.into_iter().filter_map(|(fits, cause)| fits.then_some(cause)).collect()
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

/// A service received an entry that does not follow what it received before.
fn applied_out_of_order(events: &[Event], header: &Header) -> Option<Finding> {
    let EventKind::Violated { index: Some(wrong), .. } = events.last()?.what else { return None };
    let (place, server) =
        events.iter().enumerate().rev().find_map(|(place, it)| match it.what {
            EventKind::Applied { server, index } if index == wrong => Some((place, server)),
            _ => None,
        })?;
    let mut earlier =
        events[..place].iter().rev().filter(|it| it.what.incarnation() == Some(server));
    let (before, index, cause) = earlier.find_map(|event| match event.what {
        EventKind::Applied { index, .. } => Some((format!("entry {index}"), index, None)),
        EventKind::AppliedSnapshot { index, .. } => {
            let cause = "a snapshot does not set lastApplied to its last index";
            Some((format!("a snapshot up to {index}"), index, Some(cause)))
        }
        EventKind::Restored { index, .. } => {
            let cause = "after a restart, lastApplied is not the snapshot's last index";
            Some((format!("the snapshot up to {index} on its disk"), index, Some(cause)))
        }
        EventKind::Started { .. } => {
            Some((String::from("nothing"), 0, Some("lastApplied does not begin at 0")))
        }
        _ => None,
    })?;
    // Another server may have applied the same index correctly in the meantime.
    if index.checked_add(1) == Some(wrong) {
        return None;
    }
    let seen = format!(
        "{}'s service had received {before}, so look at the code that sends on the apply channel",
        header.server_name(server.server)
    );
    let is_snapshot = |event: &Event| match &event.what {
        EventKind::Arrived { call, at_server, .. } if *at_server == server => {
            matches!(call.fact, Some(Fact::InstallSnapshot { last_index: it, .. }) if it > index)
        }
        _ => false,
    };
    let skips = wrong > index;
    let causes = cause.map(|cause| (true, cause)).into_iter().chain([
        (skips && events.iter().any(is_snapshot), "later entries overtake a leader's snapshot"),
        (skips, "lastApplied advances by more than the entries that were sent"),
        (!skips, "lastApplied goes back, or does not advance with each entry"),
        (true, "the message has the wrong index, or several threads send at once"),
    ]);
    Some((seen, fitting(causes)))
}
