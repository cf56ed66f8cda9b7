use super::*;
use crate::Language;
use std::time::Duration;

/// Checks files of cases. All events of a run belong to one thread.
fn check(files: &[(&str, &str)], actual_value: impl Fn(&Trace, &str) -> String) {
    let begin = |header: &Header| Trace::new(header.clone(), Vec::new());
    let see = |trace: &mut Trace, event: &Event| {
        trace.events.push(Event { thread: Some("S0/ticker".to_owned()), ..event.clone() });
    };
    trace_text::check(files, begin, see, actual_value);
}

/// Returns what was seen, then the ids of the mistakes in brackets.
fn text(clue: &Finding) -> String {
    let seen = clue.seen.text(Language::English);
    if clue.mistakes.is_empty() { seen } else { format!("{seen} [{}]", clue.mistakes.join(" ")) }
}

/// The clues of a run in which a check fails 0.9 seconds after the last event.
fn clues_of(trace: &Trace) -> String {
    let last = trace.events.last().map_or(Duration::ZERO, |event| event.at);
    let at = last + Duration::from_millis(900);
    clues_at(trace, at, &Cause::default())
}

fn clues_at(trace: &Trace, at: Duration, cause: &Cause) -> String {
    let what = EventKind::Violated {
        text: "no leader".to_owned(),
        evidence: Vec::new(),
        index: None,
        about: None,
        cause: None,
    };
    let mut trace = trace.clone();
    trace.events.push(Event { number: 9000, at, thread: None, what });
    let clues: Vec<_> = clues(&trace, cause, "").iter().map(text).collect();
    if clues.is_empty() { "no clue".to_owned() } else { clues.join("; ") }
}

#[test]
fn a_clue_explains_a_standstill() {
    let cases = [("clues/cases.txt", include_str!("cases.txt"))];
    check(&cases, |trace, _| clues_of(trace));
}

#[test]
fn a_clue_explains_a_standstill_of_the_members() {
    let cause = Cause::new(CauseKind::Check, CauseId::NoAgreementOnMembers, "no agreement");
    check(&[("clues/members.txt", include_str!("members.txt"))], |trace, _| {
        let last = trace.events.last().expect("an event").at;
        clues_at(trace, last + Duration::from_millis(900), &cause)
    });
}

#[test]
fn a_clue_explains_a_broken_rule() {
    let cases = [("clues/broken_rules.txt", include_str!("broken_rules.txt"))];
    check(&cases, |trace, expected| {
        let id = expected.split(' ').next().and_then(CauseId::from_id).expect("the id of a rule");
        let clues = clues(trace, &Cause::new(CauseKind::BrokenRule, id, "broken"), "");
        format!("{} {}", id.as_str(), clues.first().map_or("no clue".to_owned(), text))
    });
}

#[test]
fn a_clue_says_what_came_before_a_failure() {
    let cases = [("clues/before.txt", include_str!("before.txt"))];
    check(&cases, |trace, expected| {
        let id = expected.split(' ').next().and_then(CauseId::from_id).expect("an id");
        let kind = match id {
            CauseId::Panic => CauseKind::Panic,
            _ => CauseKind::BrokenRule,
        };
        // The evidence is the event before each step `-- evidence`.
        let is_marked = |pair: &&[Event]| matches!(pair[1].what, EventKind::Step { .. });
        let marked = trace.events.windows(2).filter(is_marked).map(|pair| pair[0].number).collect();
        let mut trace = trace.clone();
        if let Some(EventKind::Violated { evidence, .. }) =
            trace.events.last_mut().map(|it| &mut it.what)
        {
            *evidence = marked;
        }
        let cause = Cause::new(kind, id, "broken");
        let clues = clues(&trace, &cause, "S0/ticker");
        format!("{} {}", id.as_str(), clues.first().map_or("no clue".to_owned(), text))
    });
}

/// The steps of three terms.
fn three_terms(term: impl Fn(u64) -> String) -> String {
    let steps: String = (1..=3).map(term).collect();
    clues_of(&trace_text::trace(&format!("no persistence\nS0 S1 S2 connected\n{steps}")))
}

#[test]
fn all_stand_for_election_at_the_same_moment() {
    let run = |apart: u64| {
        let stands = |term: u64, server: u64| {
            let (at, [one, other]) =
                (term * 300 + server * apart, [1, 2].map(|it| (server + it) % 3));
            let ask = |peer| format!("S{server} -> S{peer} RequestVote t{term}\n");
            format!("at {at}\n{}{}", ask(one), ask(other))
        };
        three_terms(|term| (0..3).map(|server| stands(term, server)).collect())
    };
    let clue = run(2);
    assert!(clue.starts_with("S0 S1 S2 started elections at the same moment in 3 of 3"), "{clue}");
    assert_eq!(run(40), "no clue");
}

/// In each of three terms, S0 leads and sends heartbeats to S1, `between` milliseconds apart. S1
/// starts an election `timeout` milliseconds after the third heartbeat.
fn heartbeats(between: u64, reply: &str, timeout: u64) -> String {
    three_terms(|term| {
        let beat = |beat: u64| {
            let at = term * 10_000 + beat * between;
            format!("at {at}\nS0 -> S1 AppendEntries t{term} {reply}\n")
        };
        let beats: String = (0..3).map(beat).collect();
        let at = term * 10_000 + 2 * between + timeout;
        // S1 asks two servers, but this counts as one election.
        let ask = |peer| format!("S1 -> {peer} RequestVote t{}\n", term + 1);
        format!("{beats}at {at}\n{}{}", ask("S0"), ask("S2"))
    })
}

#[test]
fn followers_stand_for_election_amid_heartbeats() {
    let needless = "S1 started 3 elections although they had just heard from their leader";
    for reply in ["matched", "refused"] {
        let clue = heartbeats(100, reply, 60);
        assert!(clue.contains(needless), "{clue}");
    }
    // The paper's shortest and longest timeouts, a shorter timeout with more frequent heartbeats,
    // and a leader whose earlier heartbeats were delayed.
    for (between, timeout) in [(100, 150), (100, 300), (30, 60), (3000, 150)] {
        let clue = heartbeats(between, "matched", timeout);
        assert!(
            !clue.contains("just heard from their leader"),
            "these elections were not needless: {clue}"
        );
    }
}
