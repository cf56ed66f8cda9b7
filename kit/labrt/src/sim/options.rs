//! How a world is simulated: the back end, the scheduling policy, and which threads are late.

use std::fmt;
use std::io::Write;

use super::script::Replay;

/// What carries the simulated threads.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Backend {
    /// Coroutines, all on one OS thread: fast.
    #[default]
    Coroutines,
    /// One OS thread per simulated thread, running one at a time: for debuggers, and as a
    /// cross-check.
    Threads,
}

/// How the scheduler chooses the next thread.
#[derive(Debug, Clone, Copy, PartialEq)]
#[non_exhaustive]
pub enum Policy {
    /// At every scheduling point another thread may run, with this probability.
    Random {
        /// From 0 to 1.
        preemption: f64,
    },
    /// Probabilistic concurrency testing (Burckhardt et al., ASPLOS 2010): threads have random
    /// priorities, which change at `depth - 1` random points.
    Pct {
        /// The number of ordered events that the bug needs.
        depth: u32,
    },
    /// Partial order sampling (Yuan, Yang and Gu, CAV 2018): every operation has a random priority,
    /// drawn again when another thread's operation on the same object comes first.
    Pos,
    /// A selectively uniform random walk (Zhao, Wolff, Mathur and Roychoudhury, ASPLOS 2025): a
    /// thread's chance to run next is proportional to the number of operations it has left.
    Surw {
        /// One object in this many is of interest; with 1, all are.
        one_in: u32,
    },
}

impl Policy {
    /// Returns the policy that a setting selects, if the name and the value are valid.
    fn from_setting(name: &str, value: &str) -> Option<Policy> {
        let number = || value.parse().ok().filter(|number| *number > 0);
        let probability = || value.parse().ok().filter(|it| (0.0..=1.0).contains(it));
        match (name, value) {
            ("PREEMPT", _) => Some(Policy::Random { preemption: probability()? }),
            ("PCT", _) => Some(Policy::Pct { depth: number()? }),
            ("POS", "1") => Some(Policy::Pos),
            ("SURW", _) => Some(Policy::Surw { one_in: number()? }),
            _ => None,
        }
    }
}

/// Prints the policy as a setting: `PREEMPT=0.3`.
impl fmt::Display for Policy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Policy::Random { preemption } => write!(f, "PREEMPT={preemption}"),
            Policy::Pct { depth } => write!(f, "PCT={depth}"),
            Policy::Pos => f.write_str("POS=1"),
            Policy::Surw { one_in } => write!(f, "SURW={one_in}"),
        }
    }
}

/// How a simulated world's network delivers messages that are in flight at the same time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Reorder {
    /// All messages take about the same time.
    #[default]
    Off,
    /// Some messages are overtaken by others, even on the same link.
    Messages,
    /// Each link has its own constant speed in each direction.
    Links,
}

/// Which threads are late: only servers' threads, never the test's own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum LateKind {
    /// No threads are late.
    #[default]
    Off,
    /// Some threads start late when they are spawned.
    Spawned,
    /// Some threads start late when they are spawned, or resume late after a wait.
    Woken,
    /// Some threads are late when they retake a mutex that they have just released.
    Relock,
    /// Some threads are late at any scheduling point.
    Points,
    /// All of these, each less often.
    Mixed,
}

/// Late threads. As on a busy machine, a thread that could run does not run for a while, and time
/// passes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct LatenessSettings {
    /// Which threads are late. If `None`, the seed chooses, possibly [`LateKind::Off`].
    pub kind: Option<LateKind>,
    /// Threads are late by up to 30 ms instead of 10, and with more seeds.
    pub severe: bool,
}

/// The names of the values in settings.
const BACKEND_NAMES: [(&str, Backend); 2] =
    [("coroutines", Backend::Coroutines), ("threads", Backend::Threads)];
const REORDER_NAMES: [(&str, Reorder); 3] =
    [("off", Reorder::Off), ("messages", Reorder::Messages), ("links", Reorder::Links)];
pub(super) const LATE_KIND_NAMES: [(&str, LateKind); 6] = [
    ("off", LateKind::Off),
    ("spawned", LateKind::Spawned),
    ("woken", LateKind::Woken),
    ("relock", LateKind::Relock),
    ("points", LateKind::Points),
    ("mixed", LateKind::Mixed),
];

fn value_named<T: Copy>(names: &[(&str, T)], name: &str) -> Option<T> {
    names.iter().find(|(known, _)| *known == name).map(|(_, value)| *value)
}

fn name_of<T: PartialEq>(names: &[(&'static str, T)], value: &T) -> &'static str {
    names.iter().find(|(_, known)| known == value).map_or("", |(name, _)| name)
}

impl fmt::Display for Reorder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(name_of(&REORDER_NAMES, self))
    }
}

impl fmt::Display for LateKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(name_of(&LATE_KIND_NAMES, self))
    }
}

/// How to simulate a world.
#[derive(Default)]
pub struct Schedule {
    /// What the simulated threads run on: coroutines or OS threads. The choice does not change the
    /// run.
    pub backend: Backend,
    /// How to choose the next thread. If `None`, the seed decides.
    pub policy: Option<Policy>,
    /// Which threads are late, and how late. If `None`, no thread is late.
    pub lateness: Option<LatenessSettings>,
    /// The order in which messages arrive.
    pub reorder: Reorder,
    /// Whether the network is reliable, even if the test has made it unreliable.
    pub reliable_network: bool,
    /// The approximate number of scheduling points in the run, over which PCT spreads its priority
    /// changes. 0 if unknown.
    pub expected_points: u64,
    /// Whether the time that it takes a thread to read the clock depends only on that thread.
    /// Otherwise it comes from a stream that all threads share, so leaving out one choice changes
    /// all later times.
    pub steady_clock: bool,
    /// The choices to follow: all or some of those from an earlier run.
    pub follow: Option<Replay>,
    /// Whether to record this run's choices.
    pub records: bool,
    /// Where to write every event, one per line, to compare two runs.
    pub trace: Option<Box<dyn Write + Send>>,
}

impl Schedule {
    /// Changes a setting, such as `LATE` to `relock`. Returns `None` if the name or the value is
    /// invalid.
    pub fn set(&mut self, name: &str, value: &str) -> Option<()> {
        match (name, value) {
            ("BACKEND", _) => self.backend = value_named(&BACKEND_NAMES, value)?,
            ("LATE", _) => {
                self.lateness.get_or_insert_default().kind =
                    Some(value_named(&LATE_KIND_NAMES, value)?);
            }
            ("REORDER", _) => self.reorder = value_named(&REORDER_NAMES, value)?,
            ("NETWORK", "reliable") => self.reliable_network = true,
            ("CLOCK", "steady") => self.steady_clock = true,
            _ => self.policy = Some(Policy::from_setting(name, value)?),
        }
        Some(())
    }
}

impl fmt::Debug for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Schedule { backend, policy, lateness, reorder, reliable_network, .. } = self;
        f.debug_struct("Schedule")
            .field("backend", backend)
            .field("policy", policy)
            .field("lateness", lateness)
            .field("reorder", reorder)
            .field("reliable_network", reliable_network)
            .finish_non_exhaustive()
    }
}
