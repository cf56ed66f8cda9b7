//! The names of threads in reports.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use crate::thread_info::{ThreadInfo, ThreadNumber};

/// The names of the threads in one report. Threads with the same name are distinguished by their
/// ids, as in `S1/replicator #17`. Under simulation, the ids are the same in every run.
pub(super) struct ThreadNames {
    threads: BTreeMap<ThreadNumber, Arc<ThreadInfo>>,
    /// The number of threads with each name.
    counts: BTreeMap<String, usize>,
}

impl ThreadNames {
    pub(super) fn of(threads: &[Arc<ThreadInfo>]) -> ThreadNames {
        let mut counts = BTreeMap::new();
        threads.iter().for_each(|info| *counts.entry(info.to_string()).or_default() += 1);
        let threads = threads.iter().map(|info| (info.number, info.clone())).collect();
        ThreadNames { threads, counts }
    }

    /// The thread's name, with its id if the name is not unique.
    pub(super) fn name(&self, number: ThreadNumber) -> String {
        let Some(info) = self.find(number) else { return "an ended thread".into() };
        let name = info.to_string();
        let shared = self.counts.get(&name).is_some_and(|count| *count > 1);
        if shared || info.always_shows_id() { format!("{name} #{}", info.id) } else { name }
    }

    /// The name without the server if both threads belong to the same server, so that it is the
    /// same on each server.
    pub(super) fn name_relative_to(&self, number: ThreadNumber, beside: &ThreadInfo) -> String {
        match self.find(number) {
            Some(info) if info.server == beside.server => name_without_server(info.name()),
            Some(info) => info.to_string(),
            None => self.name(number),
        }
    }

    fn find(&self, number: ThreadNumber) -> Option<Arc<ThreadInfo>> {
        // A lock may be held by a thread of another world.
        self.threads.get(&number).cloned().or_else(|| ThreadInfo::find(number))
    }
}

/// The common part of the names of similar threads: `replicator` for `replicator S1` and
/// `replicator S2`.
pub(super) fn name_without_server(name: &str) -> String {
    let mut parts = name.split(" S");
    let mut role = parts.next().unwrap_or_default().to_string();
    for part in parts {
        let rest = part.trim_start_matches(|character: char| character.is_ascii_digit());
        if rest.len() == part.len() || rest.starts_with(char::is_alphanumeric) {
            role += " S";
            role += part;
        } else {
            role += rest;
        }
    }
    role
}

/// The most frequent name among these threads, and how many have it.
pub(super) fn most_frequent_name(threads: &[Arc<ThreadInfo>]) -> Option<(String, usize)> {
    ThreadNames::of(threads).counts.into_iter().max_by_key(|(_, count)| *count)
}

/// The message for a refused thread: the reason, and the most frequent name among the existing
/// threads. Records that the calling thread was refused.
#[cold]
pub(crate) fn refuse_thread(why: impl fmt::Display, threads: &[Arc<ThreadInfo>]) -> String {
    ThreadInfo::current().was_refused_thread.store(true, Ordering::Relaxed);
    let most = most_frequent_name(threads);
    let most = most.map(|(name, count)| format!(": {count} of them are {name}"));
    format!("cannot spawn a thread: {why}{}", most.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::name_without_server;

    #[test]
    fn a_role_is_a_name_without_the_server_it_is_about() {
        for (name, expected) in [
            ("replicator S1", "replicator"),
            ("replicator S12 (retry)", "replicator (retry)"),
            ("the Sender", "the Sender"),
            ("thread S1b", "thread S1b"),
            ("ticker", "ticker"),
        ] {
            assert_eq!(name_without_server(name), expected);
        }
    }
}
