//! The test cases of the rules, and a test that no sequence of events makes them panic. Most of its
//! random numbers are small, so that the events refer to each other, and a few are absurd.

use crate::liveness::Liveness;
use crate::logs::Claims;
use crate::logs::LogRules;
use crate::testing::{Rng, check, options};
use crate::{Groups, Options, Rules, Situations};
use course::{CauseId, Reached, Situation};
use std::sync::Arc;
use std::time::Duration;
use trace::{Call, EntryTerms, Event, EventKind, Fact, Failure, Incarnation, Party};

#[test]
fn a_rule_is_broken_or_all_is_legal() {
    let files = [
        ("facts.txt", include_str!("facts.txt")),
        ("members.txt", include_str!("members.txt")),
        ("unusual_messages.txt", include_str!("unusual_messages.txt")),
        ("saved.txt", include_str!("saved.txt")),
        ("silence.txt", include_str!("silence.txt")),
        ("terms.txt", include_str!("terms.txt")),
        ("missing_facts.txt", include_str!("missing_facts.txt")),
        ("votes.txt", include_str!("votes.txt")),
    ];
    let see = |rules: &mut Rules, event: &Event| {
        let was_broken = rules.is_broken;
        let violation = rules.see(event);
        assert!(violation.is_none() || !was_broken, "a second violation was reported");
        violation
    };
    let untold = |rules: &Rules, expected: &str| {
        let untold = format!("untold: {}", rules.missing_facts.missing().join(", "));
        expected.starts_with("untold:").then(|| untold.trim().to_owned())
    };
    check(&files, |header| Rules::new(options(header)), see, untold);
}

#[test]
fn a_change_is_early_only_if_the_leader_cannot_have_committed_what_comes_before_it() {
    let elected = "3 servers\nS0 -> S1 RequestVote t1 granted";
    let (sent, changed) = ("S0 -> S1 AppendEntries t1 [1]", "S0 asked S0 S1\nS0 changed 2(t1)");
    let change_sent = "S0 -> S1 AppendEntries t1 after 1(t1) [1]";
    for (steps, expected) in [
        (sent.to_owned(), Some((CauseId::CommitsBeforeChange, 1))),
        (format!("{sent} matched"), None),
        (format!("{sent} matched\n{change_sent}\nS0 -> S2 RequestVote t1 last 2(t1)"), None),
        (format!("{sent} matched\n{changed}\n{change_sent}"), Some((CauseId::OneChangeAtATime, 2))),
        (format!("{sent} matched\n{changed}\n{change_sent} matched"), None),
    ] {
        let trace = trace_text::trace(&format!("{elected}\n{steps}"));
        let mut rules = Groups::new(&trace.header);
        trace.events.iter().for_each(|event| assert_eq!(rules.see(event), None));
        assert_eq!(rules.unmet_condition_for_change(0, 1), expected, "{steps}");
        assert_eq!(rules.unmet_condition_for_change(0, 2), None, "it asked for no votes");
    }
}

/// Arbitrary events about a few calls.
struct Draw {
    dice: Rng,
    calls: Vec<Arc<Call>>,
}

impl Draw {
    /// Returns a term, an index or a server's number, which is often small.
    fn number(&mut self) -> u64 {
        match self.dice.below(40) {
            0 => u64::MAX,
            1 => u64::MAX - self.dice.below(3) as u64,
            2 => u64::MAX / 2 + self.dice.below(2) as u64,
            3 => 120 + self.dice.below(20) as u64,
            _ => self.dice.below(5) as u64,
        }
    }

    fn server(&mut self) -> usize {
        usize::try_from(self.number()).unwrap_or(usize::MAX)
    }

    fn incarnation(&mut self) -> Incarnation {
        Incarnation { server: self.server(), number: self.dice.below(2) as u64 }
    }

    fn fact(&mut self) -> Option<Fact> {
        let (term, leader, index) = (self.number(), self.number(), self.number());
        let (last_index, last_term, candidate) = (index, self.number(), leader);
        let yes = self.dice.one_in(2);
        Some(match self.dice.below(9) {
            0 => Fact::RequestVote { term, candidate, last_index, last_term },
            1 => Fact::Vote { term, granted: yes },
            2..5 => {
                let mut entry_terms = EntryTerms::new();
                let runs = self.dice.below(4);
                (0..runs).for_each(|_| entry_terms.push(self.number(), self.number()));
                let (previous_index, previous_term, commit) = (index, last_term, self.number());
                Fact::AppendEntries {
                    term,
                    leader,
                    previous_index,
                    previous_term,
                    entry_terms,
                    commit,
                }
            }
            5 => Fact::Appended { term, matched: yes },
            6 => Fact::InstallSnapshot { term, leader, last_index, last_term },
            7 => Fact::Installed { term },
            _ => return None,
        })
    }

    /// Returns one of the earlier calls, or a new one.
    fn call(&mut self) -> Arc<Call> {
        if !self.calls.is_empty() && !self.dice.one_in(4) {
            return self.calls[self.dice.below(self.calls.len())].clone();
        }
        let from = match self.dice.below(9) {
            0 => None,
            1 => Some(Party::Client(self.server())),
            _ => Some(Party::Server(self.incarnation())),
        };
        let to = (!self.dice.one_in(9)).then(|| self.server());
        let (number, rpc, fact) = (self.number(), "Raft.Any".into(), self.fact());
        self.calls.push(Arc::new(Call { number, from, to, rpc, fact }));
        self.calls[self.calls.len() - 1].clone()
    }

    fn what(&mut self) -> EventKind {
        let (server, call) = (self.incarnation(), self.call());
        let (index, term, leads) = (self.number(), self.number(), self.dice.one_in(2));
        let arrival = self.dice.below(60) as u64;
        match self.dice.below(30) {
            0..4 => EventKind::Sent { call, contents: None },
            4..9 => EventKind::Arrived { call, arrival, at_server: server },
            9..14 => EventKind::Answered {
                call,
                arrival,
                by: server,
                fact: self.fact(),
                contents: None,
                denies: self.dice.one_in(2),
            },
            14..17 => EventKind::Delivered { call, fact: self.fact(), contents: None },
            17 => EventKind::Failed { call, why: Failure::RequestLost },
            18 => EventKind::Started { server },
            19 => EventKind::Crashed { server },
            20 => EventKind::Saved { server, state_bytes: 0, snapshot_bytes: 0 },
            21 => EventKind::Took { server, index, term },
            22 => EventKind::Said { server, term, leads },
            23 => EventKind::Applied { server, index },
            24 => EventKind::TookSnapshot { server, index },
            25 | 26 => {
                let members = (0..self.dice.below(5)).map(|_| self.server()).collect();
                EventKind::AskedMembers { server, members }
            }
            27 | 28 => {
                let entry = (!self.dice.one_in(4)).then_some((index, term));
                EventKind::AnsweredMembers { server, entry }
            }
            _ => EventKind::AppliedSnapshot { server, index },
        }
    }
}

#[test]
fn no_events_make_a_rule_panic() {
    let (mut broken, mut of_logs, mut all) = (0, 0, Reached::default());
    for seed in 1..=220 {
        let mut draw = Draw { dice: Rng(seed), calls: Vec::new() };
        let options = Options { servers: draw.dice.below(6), persistence: !draw.dice.one_in(4) };
        let (mut rules, mut logs) = (Rules::new(options), LogRules::new(options));
        let mut view = Liveness::new(options.servers);
        let mut situations = Situations::new(options.servers);
        for number in 1..=1_000 {
            let at = Duration::from_millis(draw.number());
            let event = Event { number, at, thread: None, what: draw.what() };
            situations.see(&event);
            let claims = Claims { denies: event.what.denies(), term: draw.number() };
            let violation = rules.see(&event);
            // Continue, even if a rule was broken.
            rules.is_broken = false;
            broken += usize::from(violation.is_some_and(|broken| !broken.to_string().is_empty()));
            // `Rules` reports only the first violation of an event, so the rules on logs find more
            // on their own.
            let now = view.see(&event);
            of_logs +=
                usize::from(now.and_then(|now| logs.see(&event.what, now, claims)).is_some());
            assert!(rules.missing_facts.missing().len() <= 3);
        }
        all = all.and(situations.reached());
    }
    assert!(
        broken.min(of_logs) > 1_000,
        "only {broken} events broke a rule, and {of_logs} a rule on logs"
    );
    let missed = Situation::ALL.into_iter().filter(|it| !all.has(*it)).collect::<Vec<_>>();
    assert!(missed.len() < 15, "these situations were not reached: {missed:?}");
}
