//! Describes the situation in which a test failed, based on the events of the run: which servers
//! were up, the state of each, and the last events.

use super::Lines;
use crate::findings::KeptRun;
use crate::text::counted;
use course::{CauseId, CauseKind};
use explain::{Finding, Kind};
use std::time::Duration;
use trace::EventKind;
use trace::file::{Header, Trace};
use viewer::{EventLine, FailureFocus, RunEnding, Shards};

/// A report shows this many of the last events, or more if a broken rule needs them.
const EVENTS: usize = 12;

/// If the test hangs, the threads explain more than the events before it.
const EVENTS_OF_HANG: usize = 5;

/// The rules that a Raft under a service can break without any event as the evidence.
const RAFT_CHECKS: [CauseId; 3] =
    [CauseId::ElectionSafety, CauseId::MonotonicTerms, CauseId::Persistence];

/// A screen shows at most this many of the events that have led to the failure.
const DECIDING_EVENTS: usize = 6;

const RECENT: Duration = Duration::from_secs(1);

pub struct Scene {
    /// The lines for the whole report.
    pub lines: Lines,
    /// Which servers are down or disconnected, if any is.
    pub away: Option<String>,
    /// The events that have led to the failure, in order. Each has its rank, its time and its text.
    pub deciding: Vec<(usize, Duration, String)>,
}

/// Returns the scene, if the run has events. A story takes the place of the last events.
pub fn describe(kept: &KeptRun, findings: &[Finding], width: usize) -> Option<Scene> {
    let has_story = findings.iter().any(|finding| finding.kind == Kind::Story);
    let progress = findings.iter().filter(|finding| finding.kind.is_about_progress());
    let cited: Vec<u64> = progress.flat_map(|it| &it.details).filter_map(|row| row.event).collect();
    let trace = kept.trace.as_ref()?;
    let failed_at = kept.run.failed_at.as_ref()?;
    let mut scene = Scene { lines: Lines::new(width), away: None, deciding: Vec::new() };
    let lines = &mut scene.lines;
    let at = Duration::try_from_secs_f64(failed_at.seconds).unwrap_or_default();
    let cause = kept.run.failure_cause();
    let (explained, room) = match cause.kind {
        _ if !cited.is_empty() => (FailureFocus::Events(&cited), EVENTS),
        CauseKind::Hang => (FailureFocus::Nothing, EVENTS_OF_HANG),
        _ if cause.is_panic() => (FailureFocus::Panic(&failed_at.thread), EVENTS),
        _ if RAFT_CHECKS.iter().any(|id| id.as_str() == cause.id) => {
            (FailureFocus::RaftCheck, EVENTS)
        }
        _ => (FailureFocus::Check, EVENTS),
    };
    let ending = match has_story {
        true => RunEnding::without_events(trace, at),
        false => RunEnding::of(trace, explained, at),
    };
    if !has_story && ending.last(1).is_empty() {
        // The test failed before anything happened.
        return Some(scene);
    }
    let missing = viewer::missing_events(trace, at).filter(|_| !kept.is_skimmed);
    add_list("missing", Vec::from_iter(missing), lines);
    let away = absent_servers(&ending, &trace.header);
    lines.add("so far", &availability_summary(&ending, &away));
    add_list("shards", shards(&ending.shards), lines);
    add_list("servers", servers(&ending, trace), lines);
    add_list("status", failed_at.leader_statuses.clone(), lines);
    let (room, left_out) = ending.room_for_evidence(room);
    events(&ending.last(room), lines);
    if left_out > 0 {
        lines.add("", &format!("the picture marks {left_out} more requests between the two times"));
    }
    scene.away = (!away.is_empty()).then(|| away.join("; "));
    scene.deciding = deciding_events(&ending);
    // A rule names its evidence, however old. Other old events are routine.
    scene.deciding.retain(|(_, own, _)| cause.kind == CauseKind::BrokenRule || *own + RECENT > at);
    Some(scene)
}

fn deciding_events(ending: &RunEnding) -> Vec<(usize, Duration, String)> {
    let ranked = |event: &EventLine| {
        let is_among = |count: &usize| ending.last(count + 1).contains(&event);
        let rank = (0..DECIDING_EVENTS).find(is_among).filter(|_| event.led_to_failure)?;
        Some((rank, event.at, event.text.clone()))
    };
    ending.last(DECIDING_EVENTS).into_iter().filter_map(ranked).collect()
}

/// Adds a line for each string. Only the first line has the label.
fn add_list(label: &str, texts: Vec<String>, lines: &mut Lines) {
    for (place, text) in texts.iter().enumerate() {
        lines.add(if place == 0 { label } else { "" }, text);
    }
}

/// `S1 down since 2.533 s`, and `S3 S4 disconnected since 3.1 s`.
fn absent_servers(ending: &RunEnding, header: &Header) -> Vec<String> {
    let mut away: Vec<(String, Vec<String>)> = Vec::new();
    for (number, (server, since)) in ending.servers.iter().zip(&ending.away_since).enumerate() {
        if let Some(since) = since {
            let how = if server.is_up { "disconnected" } else { "down" };
            let name = header.server_name(number);
            add_to_group(&mut away, format!("{how} since {:.3} s", since.as_secs_f64()), name);
        }
    }
    away.iter().map(|(how, names)| format!("{} {how}", names.join(" "))).collect()
}

/// `4 of 5 servers up; S1 down since 2.533 s; the network lost 12 messages`.
fn availability_summary(ending: &RunEnding, away: &[String]) -> String {
    let up = ending.servers.iter().filter(|server| server.is_up).count();
    let away: String = away.iter().map(|servers| format!("; {servers}")).collect();
    let lost = match ending.lost {
        None => String::new(),
        Some(0) => String::from("; the network lost no message"),
        Some(count) => format!("; the network lost {}", counted(count, "message")),
    };
    format!("{up} of {} servers up{away}{lost}", ending.servers.len())
}

/// Lists the shards that are not where they belong, then the shards of each group.
fn shards(shards: &Shards) -> Vec<String> {
    if !shards.has_reports() {
        return Vec::new();
    }
    let groups = shards.groups().iter().map(|(group, has)| format!("{group}  {has}"));
    shards.missing().into_iter().chain(groups).collect()
}

/// Describes the state of the servers. Servers with the same state share a line. If there are
/// several groups, each has its own lines, and a group with a leader shows only the leader.
fn servers(ending: &RunEnding, trace: &Trace) -> Vec<String> {
    let servers = &ending.servers;
    let applies = trace.events.iter().any(|event| matches!(event.what, EventKind::Applied { .. }));
    let has_clients = trace.events.iter().any(|event| is_of_client(&event.what));
    let groups = trace.header.all_groups();
    let mut lines = Vec::new();
    for (_, numbers) in &groups {
        // A server without Raft stays in term 0. `so far` says whether it is up.
        if has_clients && servers[numbers.clone()].iter().all(|server| server.term == 0) {
            continue;
        }
        let leader = ending.leader(numbers.clone()).filter(|_| groups.len() > 1);
        let shown = leader.map_or(numbers.clone(), |leader| leader..leader + 1);
        let mut alike = Vec::new();
        for number in shown {
            // A Lab 3 service does not report what it applies.
            let server = &servers[number];
            let mut state = if applies { server.to_string() } else { format!("{server:#}") };
            if server.snapshot > 0 {
                state += &format!(", snapshot to {}", server.snapshot);
            }
            if leader.is_some() && ending.lacks_entry_of_own_term(number) {
                let term = servers[number].term;
                state += &format!(": it commits nothing until it has an entry of t{term} (5.4.2)");
            }
            if !server.members.is_empty() {
                let names = server.members.iter().map(|member| trace.header.server_name(*member));
                state += &format!(", members {}", names.collect::<Vec<_>>().join(" "));
            }
            add_to_group(&mut alike, state, trace.header.server_name(number));
        }
        let line = |(state, names): (String, Vec<String>)| format!("{}  {state}", names.join(" "));
        lines.extend(alike.into_iter().map(line));
    }
    lines
}

fn is_of_client(what: &EventKind) -> bool {
    matches!(what, EventKind::Called { .. }) || what.call().is_some_and(|it| it.sender().is_none())
}

fn add_to_group(groups: &mut Vec<(String, Vec<String>)>, what: String, name: String) {
    match groups.iter_mut().find(|(known, _)| *known == what) {
        Some((_, names)) => names.push(name),
        None => groups.push((what, vec![name])),
    }
}

fn events(moments: &[&EventLine], lines: &mut Lines) {
    if moments.is_empty() {
        return;
    }
    let marks = moments.iter().any(|moment| moment.led_to_failure);
    lines.add("events", if marks { "newest last; * led up to the failure" } else { "newest last" });
    for moment in moments {
        let mark = if moment.led_to_failure { '*' } else { ' ' };
        let time = format!("{:>8.4} {mark}", moment.at.as_secs_f64());
        let mut text = moment.text.clone();
        if let Some((since, times)) = moment.repeated {
            text += &format!(" (the last of {times} since {:.4} s)", since.as_secs_f64());
        }
        lines.add_after(&time, &text);
    }
}
