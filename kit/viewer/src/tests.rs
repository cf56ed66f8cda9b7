//! The test cases of everything that explains a run. Each case contains events and what the viewer
//! concludes from them.

use crate::cluster::{ClusterState, EventEffects};
use crate::ending::{EventLine, FailureFocus, RunEnding};
use crate::entry::Entry;
use crate::steps::{is_announced, teardown};
use crate::words::{self, seconds};
use std::time::Duration;
use trace::file::{Header, Trace};
use trace::{Event, EventKind};

/// Checks files of cases. All events belong to one server's thread, except for the test's checks.
pub(crate) fn check(files: &[(&str, &str)], actual_value: impl Fn(&Trace, &str) -> String) {
    let begin = |header: &Header| Trace::new(header.clone(), Vec::new());
    let see = |trace: &mut Trace, event: &Event| {
        let thread = if is_check(event) { "test" } else { "S0/ticker" };
        trace.events.push(Event { thread: Some(thread.to_owned()), ..event.clone() });
    };
    trace_text::check(files, begin, see, actual_value);
}

#[test]
fn events_show_what_servers_are_and_why() {
    let files = [
        ("cases.txt", include_str!("cases.txt")),
        ("cluster/cases.txt", include_str!("cluster/cases.txt")),
        ("cluster/groups.txt", include_str!("cluster/groups.txt")),
        ("shards/cases.txt", include_str!("shards/cases.txt")),
    ];
    check(&files, |trace, expected| {
        let (first, rest) = expected.split_once(' ').unwrap_or((expected, ""));
        let told = format!("{first} {}", actual_value(trace, first, rest));
        told.split_whitespace().collect::<Vec<_>>().join(" ")
    });
}

/// Returns the actual value for an expectation, whose first word says what it is about: `S0 vote
/// S2`, `follows from: ..`.
fn actual_value(trace: &Trace, first: &str, rest: &str) -> String {
    let trace = &trace.clone();
    let (events, header) = (&trace.events, &trace.header);
    let mut cluster = ClusterState::new(header);
    let seen = events.iter().map(|event| cluster.see(event)).last().unwrap_or_default();
    match first {
        "moves" => if seen.moves_shards { "shards" } else { "nothing" }.to_owned(),
        "follows" => {
            let causes = events.iter().filter(|event| seen.causes.contains(&event.number));
            format!("from: {}", joined(causes.map(|event| words::line(event, header))))
        }
        "highlighted:" => {
            let causes = crate::picture::rows::rows(trace, None).pop().map(|row| row.causes);
            let is_cause =
                |it: &&Event| causes.as_ref().is_some_and(|all| all.contains(&it.number));
            joined(events.iter().filter(is_cause).map(|event| words::line(event, header)))
        }
        "missing:" => joined(cluster.shards.missing()),
        "entries:" => joined(Entry::of_trace(trace, None).into_iter().map(|it| {
            let server = it.server.unwrap_or_default();
            format!("{} {server}: {}", it.topic, it.text)
        })),
        "teardown:" => format!("{:?}", teardown(trace, events.len())),
        "announced:" => is_announced(trace, events.len() - 1).to_string(),
        "servers" | "lost:" | "events" => ended(trace, first, rest),
        name => match header.server_called(name) {
            Some(server) => {
                let server = &cluster.servers[server];
                let vote = server.vote.map(|it| header.server_name(it));
                match rest.split(' ').next() {
                    Some("vote") => format!("vote {}", vote.as_deref().unwrap_or("nobody")),
                    Some("matched") => format!("matched {:?}", server.matched),
                    Some("members") => format!("members {:?}", server.members),
                    Some("next") => format!("next {:?}", server.next),
                    _ => described(server),
                }
            }
            None => cluster.shards.groups()[&name.parse().expect("a group")].to_string(),
        },
    }
}

/// Returns the actual value for an expectation about the end of the run, which ended with a
/// violation or a panic.
fn ended(trace: &Trace, first: &str, rest: &str) -> String {
    let explained = match trace.events.iter().any(is_check) {
        true => FailureFocus::Check,
        false => FailureFocus::Panic("S0/ticker"),
    };
    let ending = RunEnding::of(trace, explained, Duration::from_secs(9));
    let moment = |it: &EventLine| {
        let mark = if it.led_to_failure { "* " } else { "" };
        let since = |(since, times)| format!(" ({times} times since {})", seconds(since));
        format!("{mark}{}{}", it.text, it.repeated.map(since).unwrap_or_default())
    };
    let about = rest.split(':').next().unwrap_or_default();
    let told = match (first, about) {
        ("lost:", _) => return format!("{:?}", ending.lost),
        ("servers", "up") => joined(ending.servers.iter().map(|it| it.is_up.to_string())),
        ("servers", "away") => joined(ending.away_since.iter().map(|it| format!("{it:?}"))),
        ("servers", _) => joined(ending.servers.iter().map(described)),
        (_, room) => {
            let room = room.parse().expect("the number of events");
            joined(ending.last(room).into_iter().map(moment))
        }
    };
    format!("{about}: {told}")
}

fn is_check(event: &Event) -> bool {
    matches!(&event.what, EventKind::Violated { text, .. } if !text.starts_with("panicked "))
}

#[test]
fn a_check_on_a_servers_thread_follows_from_the_last_change_of_its_log() {
    let mut trace = trace_text::trace("S0 took 1(t1)\nS1 took 1(t2)\n!! a snapshot is intact");
    let mut causes = |thread: &str| {
        trace.events.last_mut().expect("an event").thread = Some(thread.to_owned());
        actual_value(&trace, "follows", "")
    };
    assert_eq!(causes("S1/test-applier").matches("; ").count(), 0);
    assert!(causes("S1/test-applier").contains("S1") && causes("test").contains("S0"));
}

fn joined(texts: impl IntoIterator<Item = String>) -> String {
    texts.into_iter().collect::<Vec<_>>().join("; ")
}

#[test]
fn a_server_that_the_cluster_does_not_have_changes_nothing() {
    let mut trace = trace_text::trace("S2 crashed");
    trace.header.servers = 2;
    let mut cluster = ClusterState::new(&trace.header);
    assert_eq!(trace.events.last().map(|event| cluster.see(event)), Some(EventEffects::default()));
}

/// `t5 leader, log to 7 (t5), commit 6, applied 6`
pub(crate) fn described(server: &trace::Server) -> String {
    use trace::Entries as _;
    let trace::Server { term, role, log, commit, applied, .. } = server;
    let role = match (server.is_up, server.is_connected) {
        (false, _) if *term == 0 => return String::from("crashed"),
        (false, _) => String::from("crashed"),
        (true, false) => format!("{role}, disconnected"),
        (true, true) => role.to_string(),
    };
    let of_last = if log.last() > 0 { format!(" (t{})", log.last_term()) } else { String::new() };
    format!("t{term} {role}, log to {}{of_last}, commit {commit}, applied {applied}", log.last())
}
