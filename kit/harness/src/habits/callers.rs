//! Finds the line of the tested crate that has called a helper from an earlier lab. Every RPC of a
//! service may pass through one line of such a helper, so that line alone says nothing.
//!
//! A backtrace is captured for a few uses of a line. Its source lines are looked up only if a note
//! names that line, because the lookup is slow. Neither is a scheduling point.

use super::{Site, students_line};
use crate::panics::frames_of_thread;
use std::backtrace::Backtrace;
use std::path::Path;

/// A line that is used less often than this is never the busiest one in a note.
const FIRST_SAMPLED_USE: u64 = 32;

/// The uses of one source line.
#[derive(Default)]
pub(super) struct Uses {
    pub(super) count: u64,
    samples: Vec<Backtrace>,
}

impl Uses {
    /// Returns the present use by the calling thread, with its callers.
    pub(super) fn single(site: Site) -> Uses {
        Uses { count: 1, samples: Vec::from_iter(capture_in_helper(site)) }
    }

    /// Counts a use by the calling thread. Keeps its callers each time the count has doubled.
    pub(super) fn add(&mut self, site: Site) {
        self.count += 1;
        if self.count >= FIRST_SAMPLED_USE && self.count.is_power_of_two() {
            self.samples.extend(capture_in_helper(site));
        }
    }

    /// Returns the innermost line of the tested crate in most samples. Returns `None` if the used
    /// line is in that crate itself, or if most samples do not pass through the crate.
    pub(super) fn caller(&self) -> Option<String> {
        let folder = tested_crate()?;
        let in_sample = |sample: &Backtrace| innermost_line(&sample.to_string(), folder);
        let callers: Vec<Option<String>> = self.samples.iter().map(in_sample).collect();
        let frequency = |caller: &&Option<String>| callers.iter().filter(|it| it == caller).count();
        callers.iter().max_by_key(frequency)?.clone()
    }

    /// Returns the [`caller`](Uses::caller), or else the used line if it is the student's.
    pub(super) fn line(&self, site: Site) -> Option<String> {
        self.caller().or_else(|| students_line(site))
    }

    /// Like [`line`](Uses::line), but names both lines if there is a caller.
    pub(super) fn describe(&self, site: Site) -> Option<String> {
        let used = students_line(site)?;
        Some(match self.caller() {
            Some(caller) => format!("{caller} (through {used})"),
            None => used,
        })
    }
}

fn tested_crate() -> Option<&'static str> {
    Some(crate::running_part()?.student_crate())
}

fn capture_in_helper(site: Site) -> Option<Backtrace> {
    let folder = tested_crate()?;
    let line = students_line(site)?;
    (!Path::new(&line).starts_with(folder)).then(Backtrace::force_capture)
}

fn innermost_line(backtrace: &str, folder: &str) -> Option<String> {
    let mut places = frames_of_thread(backtrace).into_iter().map(|frame| frame.place);
    places.find(|place| Path::new(place).starts_with(folder))
}

#[test]
fn the_caller_is_the_innermost_line_of_the_tested_crate() {
    let backtrace = "   1: rsm::servers::Servers::ask
             at rsm/src/servers.rs:36:9
   2: shardkv::leader::transfer::{{closure}}
             at shardkv/src/leader.rs:102:3
   3: rsm::server::Rsm::look
             at rsm/src/server.rs:154:1
   4: shardkv::leader::transfer
             at shardkv/src/leader.rs:100:5
   5: corosensei::resume
   6: kvraft::server::start
             at kvraft/src/server.rs:4:5";
    assert_eq!(innermost_line(backtrace, "shardkv").as_deref(), Some("shardkv/src/leader.rs:102"));
    assert_eq!(innermost_line(backtrace, "shard"), None);
    assert_eq!(innermost_line(backtrace, "kvraft"), None);
}
