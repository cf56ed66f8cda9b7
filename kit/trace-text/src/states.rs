//! The states of a view, written as steps of the test: `-- S1 term=2 vote=0`.
//!
//! A line gives the variables that change. The server's last request or reply is the message that
//! the step handles. With `starts`, it gives the first state of
//! an incarnation; otherwise that is the state of a new server. A server without lines has no view.
//!
//! | word | variable |
//! |------|----------|
//! | `term=2`, `vote=0`, `vote=`, `commit=3`, `applied=3`, `timer=7` | as named |
//! | `follower`, `candidate`, `leader` | the role |
//! | `log=1,1,2`, `snapshot=4(t1)`, `bytes=abc` | the terms of the entries; the snapshot |
//! | `next1=3`, `match1=2`, `members=0,1` | as named |
//! | `mixed` | the step is mixed |
//! | `panics` | a panic cuts the step short |
//! | `keeps` | the step leaves the message to the next one |

use std::collections::BTreeMap;
use trace::states::{Digest, Record, State, Step};
use trace::{Event, EventKind, Incarnation, Role};

#[derive(Default)]
struct Shown {
    incarnation: Incarnation,
    started: u64,
    state: Option<State>,
    message: Option<u64>,
}

/// Returns the records that these events describe.
///
/// # Panics
/// If a line cannot be understood.
#[must_use]
pub fn states(events: &[Event]) -> Vec<Record> {
    let mut servers: BTreeMap<usize, Shown> = BTreeMap::new();
    let mut records = Vec::new();
    for event in events {
        let number = event.number;
        match (&event.what, event.what.incarnation()) {
            (EventKind::Started { server }, _) => {
                let shown = Shown { incarnation: *server, started: number, ..Shown::default() };
                servers.insert(server.server, shown);
            }
            (EventKind::Arrived { .. } | EventKind::Delivered { .. }, Some(server)) => {
                servers.entry(server.server).or_default().message = Some(number);
            }
            (EventKind::Step { text, .. }, _) if text == "stall" => {
                let at = event.at.as_secs_f64();
                records.push(Record::Stall { at, until: at + 10.0 });
            }
            (EventKind::Step { text, .. }, _) => {
                let words: Vec<&str> = text.split(' ').collect();
                let server = words[0].strip_prefix('S').and_then(|number| number.parse().ok());
                if let Some(shown) = server.and_then(|server| servers.get_mut(&server)) {
                    shown.add(&words[1..], event, &mut records);
                }
            }
            _ => {}
        }
    }
    records.push(Record::End {
        after: events.last().map_or(0, |last| last.number),
        is_early: false,
        disorders: Vec::new(),
    });
    records
}

impl Shown {
    fn add(&mut self, words: &[&str], event: &Event, records: &mut Vec<Record>) {
        let before = self.state.clone().unwrap_or_default();
        let mut state = before.clone();
        words.iter().for_each(|word| set(&mut state, word));
        let starts = words.contains(&"starts");
        if self.state.replace(state.clone()).is_none() {
            let first = if starts { state.clone() } else { State::default() };
            let place = String::from("src/view.rs:1");
            records.push(Record::First {
                server: self.incarnation,
                after: self.started,
                place,
                state: first,
            });
        }
        if !starts {
            let record = if words.contains(&"panics") { Record::Unfinished } else { Record::Step };
            records.push(record(Step {
                server: self.incarnation,
                after: event.number - 1,
                until: event.number,
                at: event.at.as_secs_f64(),
                thread: String::from("thread"),
                places: vec![String::from("src/lib.rs:1")],
                handles: if words.contains(&"keeps") { None } else { self.message.take() },
                serves: None,
                is_mixed: words.contains(&"mixed"),
                state: (state != before).then_some(state),
            }));
        }
    }
}

fn set(state: &mut State, word: &str) {
    let (name, value) = word.split_once('=').unwrap_or((word, ""));
    let is_digit = |character: char| character.is_ascii_digit();
    let numbers =
        || value.split(|mark| !is_digit(mark)).filter_map(|number| number.parse::<u64>().ok());
    let number = numbers().next();
    let peer = name.trim_start_matches(char::is_alphabetic).parse().unwrap_or(0);
    let put = |pairs: &mut Vec<(usize, u64)>| {
        pairs.retain(|pair| pair.0 != peer);
        pairs.push((peer, number.unwrap_or(0)));
        pairs.sort_unstable();
    };
    match name.trim_end_matches(is_digit) {
        "term" => state.term = number.unwrap_or(0),
        "vote" => state.vote = number.map(|vote| vote as usize),
        "commit" => state.commit = number.unwrap_or(0),
        "applied" => state.applied = number.unwrap_or(0),
        "timer" => state.timer = number.map(u64::cast_signed),
        "leader" => state.role = Role::Leader,
        "follower" | "candidate" => {
            state.role = if name == "follower" { Role::Follower } else { Role::Candidate };
            state.next.clear();
            state.matched.clear();
        }
        "log" => state.log.terms = numbers().collect(),
        "snapshot" => {
            state.log.snapshot_index = number.unwrap_or(0);
            state.log.snapshot_term = numbers().nth(1).unwrap_or(0);
        }
        "bytes" => state.snapshot = Some(Digest::of(value.as_bytes())),
        "next" => put(&mut state.next),
        "match" => put(&mut state.matched),
        "members" => state.members = Some(numbers().map(|member| member as usize).collect()),
        "starts" | "mixed" | "keeps" | "panics" => {}
        _ => panic!("unknown variable in {word:?}"),
    }
}
