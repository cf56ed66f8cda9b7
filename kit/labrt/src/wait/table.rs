//! What the threads of a world are doing, for reports: a table that begins with the thread that
//! others are waiting for. Threads that do the same thing share a line, even if they work for
//! different servers.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use super::look::{Activity, Look, Wanted, look_at};
use super::names::most_frequent;
use super::resting::{LONG, telling};
use super::{Site, file_line};
use crate::runtime::worlds;
use crate::thread_info::ThreadInfo;
use crate::world::World;

/// The approximate maximum number of lines in a table; the remaining threads are only counted.
const LINES: usize = 12;

/// The maximum number of lines for threads that only wait for a lock whose holder is listed above.
const VICTIMS: usize = 3;

/// With more threads than this, a report says which kind is the most frequent, because it may be a
/// leak.
const MANY: usize = 300;

/// Shorter names are padded to this width, so that the descriptions line up.
const NAME_WIDTH: usize = 18;

/// Describes what the threads of `world` are doing (or all threads, if it is `None`). Threads that
/// others are waiting for come first, then running threads, then threads that wait without a
/// deadline, then the rest; longer waits come first.
pub(crate) fn report(world: Option<&Arc<World>>) -> String {
    let threads = threads_of(world);
    let looks = look_at(&threads);
    let all = (0..looks.len()).collect();
    table(&looks, &all) + &many(&threads)
}

/// The threads of `world` that may be the reason why something did not happen in time: threads that
/// have waited a long time for a lock, its holder, and [some](telling) that wait without a
/// deadline.
pub(crate) fn report_stuck(world: &Arc<World>) -> String {
    let threads = world.threads();
    let looks = look_at(&threads);
    let mut told = telling(&looks);
    let mut holders = BTreeSet::new();
    for (index, look) in looks.iter().enumerate().filter(|(_, look)| look.lasting > LONG) {
        if let Some(Wanted { holder, .. }) = &look.wants {
            holders.insert(*holder);
            told.insert(index);
        }
    }
    let matters =
        |look: &Look| holders.contains(&look.info.number) || look.info.endless_loop.get().is_some();
    told.extend((0..looks.len()).filter(|index| matters(&looks[*index])));
    table(&looks, &told) + &many(&threads)
}

/// The table's line about a lock that its holder keeps during a call or a send, while other threads
/// wait for it.
pub(crate) fn lock_held_in_call(world: &Arc<World>) -> Option<String> {
    let looks = look_at(&world.threads());
    let mut holders: Vec<&Look> = looks.iter().filter(|look| look.is_communicating).collect();
    holders.sort_by_key(|look| Reverse((look.awaited_by, look.lasting)));
    let lock_of = |holder| Group(vec![holder]).locks(&looks).into_iter().next();
    holders.into_iter().find_map(lock_of).map(|line| line.trim().to_owned())
}

/// Returns the threads of `world`, or of all worlds if it is `None`.
pub(crate) fn threads_of(world: Option<&Arc<World>>) -> Vec<Arc<ThreadInfo>> {
    match world {
        Some(world) => world.threads(),
        None => {
            let listed = ThreadInfo::all().into_iter().filter(|info| info.world.is_some());
            listed.chain(worlds().iter().flat_map(|engine| engine.thread_infos())).collect()
        }
    }
}

fn many(threads: &[Arc<ThreadInfo>]) -> String {
    let most = most_frequent(threads).filter(|_| threads.len() > MANY);
    let text =
        |(name, count)| format!("  {} threads are alive: {count} are {name}\n", threads.len());
    most.map(text).unwrap_or_default()
}

/// The table of the threads in `told`. Similar threads share a line.
fn table(looks: &[Look], told: &BTreeSet<usize>) -> String {
    let mut groups: BTreeMap<_, Vec<&Look>> = BTreeMap::new();
    for look in told.iter().map(|index| &looks[*index]) {
        let Look { state, role, alike, site, awaited_by, .. } = look;
        groups.entry((state, *awaited_by > 0, role, alike, site)).or_default().push(look);
    }
    let mut groups: Vec<Group<'_>> = groups.into_values().map(Group).collect();
    groups.sort_by_cached_key(|group| group.order(looks));
    let (mut text, mut lines, mut victims, mut left) = (String::new(), 0, 0, 0);
    for group in groups {
        let locks = group.locks(looks);
        victims += usize::from(group.is_victim());
        let too_many = group.is_victim() && victims > VICTIMS;
        if too_many || lines + 1 + locks.len() > LINES {
            left += group.0.len();
            continue;
        }
        lines += 1 + locks.len();
        text += &group.line();
        text.extend(locks);
    }
    match left {
        0 => text,
        left => text + &format!("  and {left} more\n"),
    }
}

/// Threads that do the same thing.
struct Group<'a>(Vec<&'a Look>);

impl Group<'_> {
    /// Groups are sorted by this value.
    fn order(&self, looks: &[Look]) -> impl Ord + use<> {
        let awaited_by = self.0.iter().map(|look| look.awaited_by).max().unwrap_or(0);
        let tenths = self.longest().lasting.as_millis() / 100;
        let holds_nothing = awaited_by > 0 && self.locks(looks).is_empty();
        // The test's own thread comes first: it shows what never happened.
        let of_a_server = self.0[0].info.name() != "test";
        let (state, count) = (self.0[0].state, self.0.len());
        (Reverse(awaited_by), holds_nothing, of_a_server, state, Reverse(tenths), Reverse(count))
    }

    fn is_victim(&self) -> bool {
        self.0[0].state == Activity::WantsLock && self.0[0].awaited_by == 0
    }

    fn longest(&self) -> &Look {
        self.0.iter().max_by_key(|look| look.lasting).expect("a group has a thread")
    }

    fn line(&self) -> String {
        let (first, who) = (self.0[0], self.who());
        let same = self.0.iter().all(|look| look.what == first.what);
        let what = if same { &first.what } else { &first.alike };
        let limit = self.0.iter().map(|look| look.limit).max().flatten();
        let limit = limit.map(|limit| format!(" up to {:.3} s", limit.as_secs_f64()));
        let site = first.site.map(|site| format!(", in {}", file_line(site)));
        let (limit, site) = (limit.unwrap_or_default(), site.unwrap_or_default());
        format!("  {who:<NAME_WIDTH$} {what}{limit}{site}{}\n", self.how_long())
    }

    /// The group's name, such as `S1/ticker`, `S1/replicator (x4)` or `S0 to S6/replicator (x42)`.
    fn who(&self) -> String {
        let first = self.0[0];
        if let [one] = &self.0[..] {
            return one.name.clone();
        }
        let servers: BTreeSet<&str> =
            self.0.iter().filter_map(|look| look.info.server.as_deref()).collect();
        let servers = in_words(servers.into_iter().collect());
        let slash = if servers.is_empty() { "" } else { "/" };
        format!("{servers}{slash}{} (x{})", first.role, self.0.len())
    }

    /// How long the threads have been doing this, such as `, for 2.300 s`. For several threads,
    /// this gives the shortest and the longest time, and the server with the longest.
    fn how_long(&self) -> String {
        let longest = self.longest();
        if longest.state == Activity::Runs {
            return String::new();
        }
        let seconds = |time: Duration| match time.as_secs_f64() {
            long @ 10.0.. => format!("{long:.1}"),
            short => format!("{short:.3}"),
        };
        let most = seconds(longest.lasting);
        let least = self.0.iter().map(|look| look.lasting).min().map_or(most.clone(), seconds);
        let servers: BTreeSet<_> = self.0.iter().map(|look| &look.info.server).collect();
        match &longest.info.server {
            _ if least == most => format!(", for {most} s"),
            Some(server) if servers.len() > 1 => {
                format!(", for {least} to {most} s, longest on {server}")
            }
            _ => format!(", for {least} to {most} s"),
        }
    }

    /// A line for each lock that this group holds and other threads are waiting for.
    fn locks(&self, looks: &[Look]) -> Vec<String> {
        if self.0[0].awaited_by == 0 {
            return Vec::new();
        }
        let ours = |wanted: &&Wanted| self.0.iter().any(|it| it.info.number == wanted.holder);
        let mut waiting: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for look in looks {
            if let Some(wanted) = look.wants.as_ref().filter(ours) {
                waiting.entry(&wanted.what).or_default().push(&look.name);
            }
        }
        let line = |(what, names): (&str, Vec<&str>)| match &names[..] {
            [one] => format!("    and holds {what}: {one} waits for it\n"),
            more => format!("    and holds {what}: {} threads wait for it\n", more.len()),
        };
        waiting.into_iter().map(line).collect()
    }
}

/// Lists servers, such as `S0 to S6` or `S0, S2`.
fn in_words(mut servers: Vec<&str>) -> String {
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
        let slot = info.waits.lock();
        let (doing, site) = match &slot.wait {
            Some(wait) => (wait.what.in_short(), Some(wait.site)),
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
    let site = site.map_or(String::new(), |site| format!(", in {}", file_line(site)));
    format!("{count} of {total} threads{server} {doing}{site}")
}
