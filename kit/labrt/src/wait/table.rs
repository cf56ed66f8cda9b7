//! What the threads of a world are doing, for reports: a table that begins with the thread that
//! others are waiting for. Threads that do the same thing share a line, even if they work for
//! different servers.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use super::names::most_frequent_name;
use super::rows::{ThreadRow, ThreadTable};
use super::snapshot::{Activity, ThreadSnapshot, WantedLock, snapshot_threads};
use super::suspicious::{LONG_WAIT, suspicious_waits};
use super::{Site, file_line, line_in_report};
use crate::runtime::live_worlds;
use crate::thread_info::ThreadInfo;
use crate::world::World;

/// The approximate maximum number of lines in a table; the remaining threads are only counted.
const MAX_LINES: usize = 12;

/// The maximum number of lines for threads that only wait for a lock whose holder is listed above.
const MAX_BLOCKED_LINES: usize = 3;

/// With more threads than this, a report says which kind is the most frequent, because it may be a
/// leak.
const MANY_THREADS: usize = 300;

/// Describes what the threads of `world` are doing (or all threads, if it is `None`). Threads that
/// others are waiting for come first, then running threads, then threads that wait without a
/// deadline, then the rest; longer waits come first.
pub(crate) fn report(world: Option<&Arc<World>>) -> ThreadTable {
    let threads = threads_of(world);
    let snapshots = snapshot_threads(&threads);
    let all = (0..snapshots.len()).collect();
    table(&threads, &snapshots, &all)
}

/// The threads of `world` that may be the reason why something did not happen in time: threads that
/// have waited a long time for a lock, its holder, the test's open calls, their handlers, and
/// [some](suspicious_waits) that wait without a deadline.
pub(crate) fn report_stuck(world: &Arc<World>) -> ThreadTable {
    let threads = world.suspect_threads();
    let snapshots = snapshot_threads(&threads);
    let mut told = suspicious_waits(&snapshots);
    let mut holders = BTreeSet::new();
    for (index, thread) in
        snapshots.iter().enumerate().filter(|(_, thread)| thread.duration > LONG_WAIT)
    {
        if let Some(WantedLock { holder, .. }) = &thread.wanted_lock {
            holders.insert(*holder);
            told.insert(index);
        }
    }
    let matters = |thread: &ThreadSnapshot| {
        holders.contains(&thread.info.number)
            || thread.info.endless_loop.get().is_some()
            || thread.is_in_call()
            || thread.is_waiting_handler()
    };
    told.extend((0..snapshots.len()).filter(|index| matters(&snapshots[*index])));
    table(&threads, &snapshots, &told)
}

/// The table's line about a lock that its holder keeps during a call or a send, while other threads
/// wait for it.
pub(crate) fn lock_held_in_call(world: &Arc<World>) -> Option<String> {
    let snapshots = snapshot_threads(&world.suspect_threads());
    let mut holders: Vec<&ThreadSnapshot> =
        snapshots.iter().filter(|thread| thread.is_communicating).collect();
    holders.sort_by_key(|thread| Reverse((thread.awaited_by, thread.duration)));
    let lock_of = |holder| ThreadGroup(vec![holder]).held_lock_lines(&snapshots).into_iter().next();
    holders.into_iter().find_map(lock_of)
}

/// Returns the threads of `world`, or of all worlds if it is `None`.
pub(crate) fn threads_of(world: Option<&Arc<World>>) -> Vec<Arc<ThreadInfo>> {
    match world {
        Some(world) => world.threads(),
        None => {
            let listed = ThreadInfo::all().into_iter().filter(|info| info.world.is_some());
            listed.chain(live_worlds().iter().flat_map(|engine| engine.thread_infos())).collect()
        }
    }
}

fn thread_leak_line(threads: &[Arc<ThreadInfo>]) -> Option<String> {
    let (name, count) = most_frequent_name(threads).filter(|_| threads.len() > MANY_THREADS)?;
    Some(format!("{} threads are alive: {count} are {name}", threads.len()))
}

/// The table of the threads in `told`. Similar threads share a line.
fn table(
    threads: &[Arc<ThreadInfo>],
    snapshots: &[ThreadSnapshot],
    told: &BTreeSet<usize>,
) -> ThreadTable {
    let mut groups: BTreeMap<_, Vec<&ThreadSnapshot>> = BTreeMap::new();
    for thread in told.iter().map(|index| &snapshots[*index]) {
        let ThreadSnapshot {
            activity: state,
            role,
            generic_description: alike,
            site,
            awaited_by,
            ..
        } = thread;
        groups.entry((state, *awaited_by > 0, role, alike, site)).or_default().push(thread);
    }
    let mut groups: Vec<ThreadGroup<'_>> = groups.into_values().map(ThreadGroup).collect();
    groups.sort_by_key(|group| group.sort_key(snapshots));
    let mut table = ThreadTable::default();
    let mut lines = 0;
    let mut victims = 0;
    let mut left = 0;
    for group in groups {
        let locks = group.held_lock_lines(snapshots);
        victims += usize::from(group.only_waits_for_lock());
        let too_many = group.only_waits_for_lock() && victims > MAX_BLOCKED_LINES;
        if too_many || lines + 1 + locks.len() > MAX_LINES {
            left += group.0.len();
            continue;
        }
        lines += 1 + locks.len();
        table.rows.push(group.row(locks, snapshots));
    }
    table.remarks.extend((left > 0).then(|| format!("and {left} more")));
    table.remarks.extend(thread_leak_line(threads));
    table
}

/// Threads that do the same thing.
struct ThreadGroup<'a>(Vec<&'a ThreadSnapshot>);

impl ThreadGroup<'_> {
    /// Groups are sorted by this value.
    fn sort_key(&self, snapshots: &[ThreadSnapshot]) -> impl Ord + use<> {
        let awaited_by = self.0.iter().map(|thread| thread.awaited_by).max().unwrap_or(0);
        let tenths = self.longest_waiting().duration.as_millis() / 100;
        let holds_nothing = awaited_by > 0 && self.held_lock_lines(snapshots).is_empty();
        // The test's own threads come first: they show what never happened.
        let of_a_server = (self.0[0].info.name() != "test", !self.0[0].is_in_call());
        let (state, count) = (self.0[0].activity, self.0.len());
        (Reverse(awaited_by), holds_nothing, of_a_server, state, Reverse(tenths), Reverse(count))
    }

    fn only_waits_for_lock(&self) -> bool {
        self.0[0].activity == Activity::WantsLock && self.0[0].awaited_by == 0
    }

    fn longest_waiting(&self) -> &ThreadSnapshot {
        self.0.iter().max_by_key(|thread| thread.duration).expect("a group has a thread")
    }

    fn servers(&self) -> BTreeSet<&str> {
        self.0.iter().filter_map(|thread| thread.info.server.as_deref()).collect()
    }

    fn row(&self, details: Vec<String>, snapshots: &[ThreadSnapshot]) -> ThreadRow {
        let first = self.0[0];
        let longest = self.longest_waiting();
        let is_long = longest.duration > LONG_WAIT && longest.limit.is_none();
        let waits_for_work = first.activity == Activity::Waits && !first.is_communicating;
        ThreadRow {
            name: self.label(),
            family: self.family(),
            doing: self.doing(),
            waited: self.duration_text(),
            place: first.site.map(file_line),
            details,
            is_call: first.is_in_call(),
            is_test: first.info.server.is_none() && first.info.name() == "test",
            servers: self.servers().into_iter().map(String::from).collect(),
            is_resting: waits_for_work && first.awaited_by == 0 && first.awaited_threads.is_empty(),
            received_type: first.received_type,
            long_wait: (is_long || first.is_in_call())
                .then_some((longest.info.id, longest.duration)),
            held_locks: self.held_locks(snapshots),
            waits_for_lock: first.activity == Activity::WantsLock,
            is_in_cycle: self.0.iter().any(|thread| thread.is_in_cycle),
        }
    }

    /// Where this group has taken the locks that a thread has awaited for long, or in a cycle.
    fn held_locks(&self, snapshots: &[ThreadSnapshot]) -> Vec<String> {
        let blocked = snapshots.iter().filter(|it| it.is_in_cycle || it.duration > LONG_WAIT);
        let wanted = blocked.filter_map(|thread| thread.wanted_lock.as_ref());
        let ours = wanted.filter(|lock| self.0.iter().any(|it| it.info.number == lock.holder));
        let places: BTreeSet<String> = ours.filter_map(|it| it.taken_at.map(file_line)).collect();
        places.into_iter().collect()
    }

    fn doing(&self) -> String {
        let first = self.0[0];
        let same = self.0.iter().all(|thread| thread.description == first.description);
        let what = if same { &first.description } else { &first.generic_description };
        let limit = self.0.iter().map(|thread| thread.limit).max().flatten();
        let limit = limit.map(|limit| format!(" up to {:.3} s", limit.as_secs_f64()));
        let site = first.site.map(|site| format!(", in {}", line_in_report(site)));
        format!("{what}{}{}", limit.unwrap_or_default(), site.unwrap_or_default())
    }

    /// See [`ThreadRow::family`]. A thread without a given name has none, because its name is a
    /// source line.
    fn family(&self) -> Option<String> {
        let [thread] = &self.0[..] else { return None };
        thread.info.given_name()?;
        let name = thread.info.to_string();
        let stem = name.trim_end_matches(|character: char| character.is_ascii_digit());
        (stem != name).then(|| stem.to_owned())
    }

    /// The group's name, such as `S1/ticker`, `S1/replicator (x4)` or `S0 to S6/replicator (x42)`.
    fn label(&self) -> String {
        let first = self.0[0];
        if let [one] = &self.0[..] {
            return one.name.clone();
        }
        let servers = list_servers(self.servers().into_iter().collect());
        let slash = if servers.is_empty() { "" } else { "/" };
        format!("{servers}{slash}{} (x{})", first.role, self.0.len())
    }

    /// How long the threads have been doing this, such as `2.300 s`. For several threads, this
    /// gives the shortest and the longest time, and the server with the longest.
    fn duration_text(&self) -> Option<String> {
        let longest = self.longest_waiting();
        if longest.activity == Activity::Runs {
            return None;
        }
        let seconds = |time: Duration| match time.as_secs_f64() {
            long @ 10.0.. => format!("{long:.1}"),
            short => format!("{short:.3}"),
        };
        let most = seconds(longest.duration);
        let least = self.0.iter().map(|thread| thread.duration).min().map_or(most.clone(), seconds);
        let servers: BTreeSet<_> = self.0.iter().map(|thread| &thread.info.server).collect();
        Some(match &longest.info.server {
            _ if least == most => format!("{most} s"),
            Some(server) if servers.len() > 1 => {
                format!("{least} to {most} s, longest on {server}")
            }
            _ => format!("{least} to {most} s"),
        })
    }

    /// A line for each lock that this group holds and other threads are waiting for.
    fn held_lock_lines(&self, snapshots: &[ThreadSnapshot]) -> Vec<String> {
        if self.0[0].awaited_by == 0 {
            return Vec::new();
        }
        let ours = |wanted: &&WantedLock| self.0.iter().any(|it| it.info.number == wanted.holder);
        let mut waiting: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for thread in snapshots {
            if let Some(wanted) = thread.wanted_lock.as_ref().filter(ours) {
                waiting.entry(&wanted.description).or_default().push(&thread.name);
            }
        }
        let line = |(what, names): (&str, Vec<&str>)| match &names[..] {
            [one] => format!("and holds {what}: {one} waits for it"),
            more => format!("and holds {what}: {} threads wait for it", more.len()),
        };
        waiting.into_iter().map(line).collect()
    }
}

/// Lists servers, such as `S0 to S6` or `S0, S2`.
fn list_servers(mut servers: Vec<&str>) -> String {
    // S10 comes after S9.
    servers.sort_by_key(|server| (server.len(), *server));
    let number = |server: &str| server.strip_prefix('S')?.parse::<usize>().ok();
    let follow = servers.windows(2).all(|pair| match (number(pair[0]), number(pair[1])) {
        (Some(one), Some(next)) => next == one + 1,
        _ => false,
    });
    match &servers[..] {
        [first, _, .., last] if follow => format!("{first} to {last}"),
        few => few.join(", "),
    }
}

/// The number of threads in the current world, and what most of them are doing, in one line: "5815
/// of 5871 threads work for S2 and sleep, in raft/src/replication.rs:110". Outside a world, this
/// covers all worlds. Allocates little apart from the list of threads.
#[must_use]
pub fn largest_group_of_threads() -> String {
    let threads = threads_of(ThreadInfo::current().world.as_ref());
    let mut groups: BTreeMap<(Option<&str>, &str, Option<Site>), usize> = BTreeMap::new();
    for info in &threads {
        let slot = info.wait_slot.lock();
        let (doing, site) = match &slot.wait {
            Some(wait) => (wait.kind.short_description(), Some(wait.site)),
            None => ("run", None),
        };
        *groups.entry((info.server.as_deref(), doing, site)).or_default() += 1;
    }
    let total = threads.len();
    let Some(((server, doing, site), count)) = groups.into_iter().max_by_key(|(_, count)| *count)
    else {
        return format!("{total} threads");
    };
    let server = server.map_or(String::new(), |server| format!(" work for {server} and"));
    let site = site.map_or(String::new(), |site| format!(", in {}", line_in_report(site)));
    format!("{count} of {total} threads{server} {doing}{site}")
}
