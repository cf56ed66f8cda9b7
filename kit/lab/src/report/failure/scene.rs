//! Describes the situation in which a test failed, based on the events of the run: which servers
//! were up, the state of each, and the last events.

use crate::report::diagnosis::{Row, Section};
use crate::report::findings::KeptRun;
use crate::report::language::say;
use crate::report::text::{counted, with_short_numbers};
use course::{CauseId, CauseKind};
use explain::{Finding, Kind};
use std::time::Duration;
use trace::file::{Header, Trace};
use trace::{Call, Entries as _, EventKind, Role, Server};
use viewer::diagnosis::Moment;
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

#[derive(Default)]
pub(crate) struct Scene {
    /// Everything, for the details of a report.
    pub all: Vec<Section>,
    /// Which servers are up, and the state of each.
    pub servers: Option<Section>,
    /// The events that have led to the failure, if any are known.
    pub deciding: Option<Section>,
}

/// Returns the scene, if the run has events. A story takes the place of the last events.
pub(crate) fn describe(kept: &KeptRun, findings: &[Finding]) -> Option<Scene> {
    let has_story = findings.iter().any(|finding| finding.kind == Kind::Story);
    let progress = findings.iter().filter(|finding| finding.kind.is_about_progress());
    let cited: Vec<u64> = progress.flat_map(|it| &it.details).filter_map(|row| row.event).collect();
    let trace = kept.trace.as_ref()?;
    let failed_at = kept.run.failed_at.as_ref()?;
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
        return Some(Scene::default());
    }
    let missing = viewer::missing_events(trace, at).filter(|_| !kept.is_skimmed);
    let mut all = Vec::from_iter(missing.map(Section::new));
    let summary = availability_summary(&ending, &absent_servers(&ending, &trace.header));
    let heading = say!("at the failure, {summary}", "失败时，{summary}");
    let servers = Section::new(heading).with_lines(servers(&ending, trace));
    all.push(servers.clone());
    let lists = [
        (say!("the shards:", "分片："), shards(&ending.shards)),
        (say!("the status of each leader:", "各领导者的状态："), failed_at.leader_statuses.clone()),
    ];
    for (heading, lines) in lists.into_iter().filter(|(_, lines)| !lines.is_empty()) {
        all.push(Section::new(heading).with_lines(lines));
    }
    let (room, left_out) = ending.room_for_evidence(room);
    all.extend(events(&ending.last(room)));
    if left_out > 0 {
        let text = format!("the picture marks {left_out} more requests between the two times");
        all.push(Section::new(text));
    }
    // A rule names its evidence, however old. Other old events are routine.
    let is_rule = cause.kind == CauseKind::BrokenRule;
    let since = if is_rule { Duration::ZERO } else { at.saturating_sub(RECENT) };
    let deciding = deciding_events(&ending, since);
    Some(Scene { all, servers: Some(servers), deciding })
}

fn deciding_events(ending: &RunEnding, since: Duration) -> Option<Section> {
    let row = |event: &EventLine| {
        let is_among = |count: &usize| ending.last(count + 1).contains(&event);
        let rank = (0..DECIDING_EVENTS).find(is_among)?;
        let margin = format!("{:.3}  ", event.at.as_secs_f64());
        let text = with_short_numbers(&event.text);
        let moment = Some(Moment::Event(event.number));
        let row = Row { margin, text, rank, is_to_copy: false, moment };
        (event.led_to_failure && event.at >= since).then_some(row)
    };
    let rows = Vec::from_iter(ending.last(DECIDING_EVENTS).into_iter().filter_map(row));
    let heading = say!("these events led to the failure:", "这些事件导致了失败：");
    (!rows.is_empty()).then_some(Section { rows, ..Section::new(heading) })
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
    let has_facts =
        trace.events.iter().any(|it| it.what.call().is_some_and(Call::is_described_by_fact));
    let groups = trace.header.all_groups();
    let mut lines = Vec::new();
    for (_, numbers) in &groups {
        // A server without Raft stays in term 0. The heading says whether it is up.
        if has_clients && servers[numbers.clone()].iter().all(|server| server.term == 0) {
            continue;
        }
        let leader = ending.leader(numbers.clone()).filter(|_| groups.len() > 1);
        let shown = leader.map_or(numbers.clone(), |leader| leader..leader + 1);
        let mut alike = Vec::new();
        for number in shown {
            let server = &servers[number];
            let mut state = known_state(server, ending.is_viewed[number], has_facts);
            // A Lab 3 service does not report what it applies.
            if applies && (server.applied > 0 || ending.lost.is_some()) {
                state += &format!(", applied {}", server.applied);
            }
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

/// `t5 leader, log to 7 (t5), commit 6`, without the values that nothing has shown.
fn known_state(server: &Server, is_viewed: bool, has_facts: bool) -> String {
    // The events that show its term may be missing.
    let is_unknown = server.term == 0 && !is_viewed;
    let role = match server.role {
        _ if !server.is_up => String::from("crashed"),
        _ if is_unknown => String::from("up"),
        // Only its requests show that a server is a candidate.
        Role::Follower if !is_viewed && !has_facts => String::from("not leader"),
        role => role.to_string(),
    };
    let mut state = if is_unknown { role } else { format!("t{} {role}", server.term) };
    if server.is_up && !server.is_connected {
        state += ", disconnected";
    }
    let end = match server.log.last() {
        0 => String::from("0"),
        last => format!("{last} (t{})", server.log.last_term()),
    };
    if is_viewed {
        state += &format!(", log to {end}, commit {}", server.commit);
    } else if has_facts && server.log.last() > 0 {
        state += &format!(", its messages show entries up to {end}");
    }
    state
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

fn events(moments: &[&EventLine]) -> Option<Section> {
    let mut heading = say!("the last events", "最后的事件");
    if moments.iter().any(|moment| moment.led_to_failure) {
        heading += &say!("; those with * led to the failure", "；带 * 的导致了失败");
    }
    let mut section = Section::new(heading + ":");
    for moment in moments {
        let mark = if moment.led_to_failure { '*' } else { ' ' };
        let mut text = moment.text.clone();
        if let Some((since, times)) = moment.repeated {
            text += &format!(" (the last of {times} since {:.4} s)", since.as_secs_f64());
        }
        section.add(format!("{:>7.4} {mark} ", moment.at.as_secs_f64()), text);
    }
    (!moments.is_empty()).then_some(section)
}

#[test]
fn a_row_states_only_what_a_view_or_a_message_has_shown() {
    let mut server = Server { is_up: true, is_connected: true, term: 5, ..Server::default() };
    server.commit = 4;
    assert_eq!(known_state(&server, false, true), "t5 follower");
    server.log.push(1, 2);
    assert_eq!(known_state(&server, false, false), "t5 not leader");
    let by_messages = "t5 follower, its messages show entries up to 1 (t2)";
    assert_eq!(known_state(&server, false, true), by_messages);
    assert_eq!(known_state(&server, true, true), "t5 follower, log to 1 (t2), commit 4");
}
