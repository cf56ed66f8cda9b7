//! Lets a test harness find the pauses of a simulated thread, and experiment with them.

use std::time::Duration;

use crate::process_lock::ProcessLock;
use crate::runtime::current_sim;
use crate::sim::Choices;
use crate::thread_info::ThreadInfo;
use crate::wait::Site;

/// A moment of one thread, in a simulated run that records its choices.
#[derive(Debug, Clone, Copy)]
pub struct Position {
    identity: u64,
    /// How many choices the run has recorded so far.
    pub choices: usize,
    /// How many scheduling points the run has passed.
    pub points: u64,
}

impl Position {
    /// The indexes of the choices that have interrupted this thread or made it late, between an
    /// earlier moment and this one.
    #[must_use]
    pub fn pauses_since(self, earlier: Position, choices: &Choices) -> Vec<usize> {
        (earlier.choices..self.choices).filter(|it| self.is_paused_by(*it, choices)).collect()
    }

    /// Whether the choice with this index interrupts this thread or makes it late.
    #[must_use]
    pub fn is_paused_by(self, index: usize, choices: &Choices) -> bool {
        choices.pauses(index, self.identity)
    }
}

/// The present moment of the calling thread.
#[must_use]
pub fn position() -> Position {
    let (choices, points) = current_sim().and_then(|sim| sim.progress()).unwrap_or_default();
    Position { identity: ThreadInfo::current().seed, choices, points }
}

/// Changes to a simulated run that records its choices. The pauses of an experiment become choices
/// of that run, which only another experiment can follow.
#[derive(Debug, Clone, Copy, Default)]
pub struct Experiment {
    /// One more pause.
    pub extra_pause: Option<ExtraPause>,
    /// Random pauses in one kind of gap.
    pub only_gap: Option<OnlyGap>,
    /// No condvar wakes a thread spuriously once the run has passed this many scheduling points.
    pub spurious_until: Option<u64>,
}

/// The operation before which a thread is paused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GapEnd {
    /// The one at this line.
    At(Site),
    /// Any save.
    Save,
}

/// A pause that the schedule does not have.
#[derive(Debug, Clone, Copy)]
pub struct ExtraPause {
    /// The thread, and the moment from which it may be paused.
    pub after: Position,
    /// The thread is paused before its operation at this line.
    pub site: Site,
    /// The time of the world at which it goes on.
    pub until: Duration,
}

impl ExtraPause {
    pub(crate) fn is_due(&self, identity: u64, points: u64, next: GapEnd) -> bool {
        identity == self.after.identity
            && points >= self.after.points
            && next == GapEnd::At(self.site)
    }
}

/// The gaps with one end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GapKind {
    /// Where they end.
    pub end: GapEnd,
    /// Whether they begin at the start of a thread. Other gaps may have the same end, in a helper.
    pub starts_thread: bool,
}

/// Pauses of any thread in one kind of gap.
#[derive(Debug, Clone, Copy)]
pub struct OnlyGap {
    /// That kind.
    pub kind: GapKind,
    /// A thread pauses there one time in this many.
    pub one_in: usize,
    /// The longest pause.
    pub longest: Duration,
    /// Each number gives other pauses.
    pub variant: u64,
}

static EXPERIMENT: ProcessLock<Option<Experiment>> = ProcessLock::new(None);

/// Sets the experiment for the runs that this process begins from now on.
pub fn set_experiment(experiment: Experiment) {
    EXPERIMENT.with(|current| *current = Some(experiment));
}

pub(crate) fn experiment() -> Option<Experiment> {
    EXPERIMENT.with(|current| *current)
}
