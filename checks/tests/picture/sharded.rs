//! A sharded service with three shard controllers, three groups of three servers, and ten shards.
//! At the end, a group gives up a shard that never arrives at its new group.

use super::{done, of, shown};
use crate::browser::LAPTOP;
use crate::diagnosis::line;
use crate::sample::told;
use trace::EventKind;
use trace::file::Trace;
use viewer::diagnosis::{Diagnosis, Moment};

/// The leader of each group, the other servers, and the term. The first group controls the shards.
const LEADERS: [(&str, [&str; 2], u64); 4] = [
    ("C0", ["C1", "C2"], 1),
    ("100.1", ["100.0", "100.2"], 1),
    ("101.0", ["101.1", "101.2"], 2),
    ("102.2", ["102.0", "102.1"], 1),
];

/// The owners of the shards in each configuration.
const OWNERS: [[u64; 10]; 3] = [
    [100; 10],
    [100, 100, 100, 100, 100, 101, 101, 101, 101, 101],
    [100, 100, 100, 100, 102, 101, 101, 101, 102, 102],
];

/// The tests' message for a client that gets no answer.
const WAITS: &str = "every clerk is answered: client 1 has waited 60s for its get of key \"1\"";

/// Returns a run in which shard 9 never arrives on its way from group 101 to 102.
pub fn stuck() -> Trace {
    let mut steps = String::from("groups C 100 101 102\n");
    for (leader, others, term) in LEADERS {
        steps += &format!("{leader} {} connected\n", others.join(" "));
        for message in ["RequestVote t{} granted", "AppendEntries t{} [{}] matched"] {
            let message = message.replace("{}", &term.to_string());
            for other in others {
                steps += &format!("{leader} -> {other} {message}\n");
            }
        }
    }
    let mut before = [0; 10];
    for (owners, number) in OWNERS.into_iter().zip(1..) {
        steps += &configuration(number, before, owners);
        steps += "client 1 called\nclient 1 -> 100.1 ShardKV.Get silent\nclient 1 returned\n";
        before = owners;
    }
    steps += "client 1 called\n";
    for tenth in 10..610 {
        steps += &format!("at {tenth}00\nclient 1 -> 102.2 ShardKV.Get silent\n");
    }
    let mut trace = told("join_leave_4b", &format!("{steps}!! {WAITS}"));
    for event in &mut trace.events {
        if let EventKind::Called { operation, .. } = &mut event.what {
            *operation = String::from("get \"1\"");
        }
    }
    trace
}

/// Returns the steps in which all groups adopt a configuration and move their shards.
fn configuration(number: u64, before: [u64; 10], owners: [u64; 10]) -> String {
    let mut steps = format!("-- join {}\n", 99 + number);
    let servers = |group: u64| format!("{group}.0 {group}.1 {group}.2");
    let moves = (0..10).map(|shard| (shard, before[shard], owners[shard]));
    let moves: Vec<_> = moves.filter(|(_, from, to)| *from > 0 && from != to).collect();
    let listed = format!("{owners:?}").replace(' ', "");
    for group in [100, 101, 102] {
        let all = servers(group);
        steps += &format!("{group}.0 -> C0 ShardCtrler.Query silent\n");
        steps += &format!("{all} configured c{number} {listed}\n");
        for (shard, ..) in moves.iter().filter(|(_, from, _)| *from == group) {
            steps += &format!("{all} released c{number} shard {shard}\n");
        }
    }
    // In the last configuration, shard 9 is lost on its way.
    for (shard, from, to) in moves.into_iter().filter(|(shard, ..)| number < 3 || *shard < 9) {
        steps += &format!("{from}.0 -> {to}.0 ShardKV.Install silent\n");
        steps += &format!("{} installed c{number} shard {shard}\n", servers(to));
        steps += &format!("{} deleted c{number} shard {shard}\n", servers(from));
    }
    steps
}

#[test]
fn a_shard_that_nobody_serves_is_seen_at_once() {
    let Some(mut browser) = shown("shards", &of(stuck()), LAPTOP) else { return };
    let missing = "[...document.querySelectorAll('.missing')].map((it) => it.textContent).join()";
    assert_eq!(
        browser.text(missing),
        "configuration 3 moves shard 9 from 101 to 102: on the way since 0.238 s"
    );
    let is_in_view = "(() => { const { chart, subject } = page.view;
        const rows = [...chart.past.keys()];
        const y = chart.middle(rows.find((row) => subject.text(row).includes('gives up shard 9')));
        return y > 0 && y < chart.height; })()";
    assert_eq!(browser.value(is_in_view), true, "a minute without news takes little room");
    done("shards", browser);
}

#[test]
fn a_failure_with_a_story_opens_at_its_rows() {
    let trace = stuck();
    let returned =
        trace.events.iter().filter(|event| matches!(event.what, EventKind::Returned { .. }));
    let story: Vec<u64> = returned.map(|event| event.number).collect();
    let mut picture = of(trace);
    let evidence = story.iter().map(|event| line("a get returns", Moment::Event(*event))).collect();
    let headline = WAITS.to_owned();
    picture.commentary.diagnosis = Some(Diagnosis { headline, evidence, ..Diagnosis::default() });
    let Some(mut browser) = shown("story", &picture, LAPTOP) else { return };
    assert_eq!(browser.number("page.view.chart.past.size"), story.len() as f64);
    let opens = browser.number("page.view.subject.numbers[page.view.chart.cursor]");
    assert_eq!(opens, story[story.len() - 1] as f64);
    done("story", browser);
}
