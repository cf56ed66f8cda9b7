//! The budget of scheduling points of a simulated run, and the line that uses most of them.

use super::callers::Uses;
use super::{Site, Usual, students_line, usually, with_commas};
use crate::failing;
use crate::failure;
use crate::run_context::RunContext;
use course::{Note, NoteId, SortedMap};
use labrt::observer::POINTS_PER_SAMPLE;
use labrt::time::Duration;
use labrt::world;

/// The fixed part of the budget, and the part per second. The second part alone lets 50 threads
/// poll every millisecond.
const BUDGET: (u64, u64) = (4_000_000, 250_000);

/// Like [`BUDGET`], for a note.
const WITHOUT_NOTE: (u64, u64) = (500_000, 50_000);

/// RPCs have their own budget, so each brings this many points with it. A call takes about 20.
const POINTS_PER_CALL: u64 = 50;

const ADVICE: &str = "Does it poll without a pause?";

#[derive(Default)]
pub(super) struct Points {
    pub(super) count: u64,
    /// The time of the last sample.
    elapsed: Duration,
    /// The samples of each line, and the thread of the latest one.
    lines: SortedMap<Site, (Uses, String)>,
}

/// Counts a sampled point of the calling thread, and fails the run if it is over its budget.
pub(super) fn sample(site: Site) {
    let (context, usual) = (RunContext::current(), Usual::of_this_test());
    let mut habits = context.habits.lock();
    let calls = habits.traffic.calls();
    let points = &mut habits.points;
    (points.count, points.elapsed) = (points.count + POINTS_PER_SAMPLE, world::elapsed());
    let (samples, thread) = points.lines.entry(site).or_default();
    samples.add(site);
    *thread = crate::events::thread_name();
    if points.exceeds(BUDGET, usual, calls) {
        let failure = failure!(Livelock, "livelock: {}. {ADVICE}", points.describe(usual));
        failing::blame_line(points.busiest_line());
        habits.is_over_budget = true;
        drop(habits);
        failing::fail(failure.into_details(), String::new());
    }
}

impl Points {
    fn exceeds(&self, (fixed, per_second): (u64, u64), usual: Usual, calls: u64) -> bool {
        let earned = 10 * usual.points + POINTS_PER_CALL * calls;
        self.count > earned + usual.budget(fixed, per_second, self.elapsed)
    }

    pub(super) fn is_due_to_calls(&self, calls: u64) -> bool {
        self.count <= POINTS_PER_CALL * calls
    }

    pub(super) fn note(&self, usual: Usual, calls: u64) -> Option<Note> {
        self.exceeds(WITHOUT_NOTE, usual, calls).then(|| {
            let text = format!("busy thread: {}. {ADVICE}", self.describe(usual));
            Note::new(NoteId::BusyThread, text).at(self.busiest_line())
        })
    }

    /// The student's line with the most samples, these samples, and a thread that ran it.
    fn busiest(&self) -> Option<(Site, &Uses, &str)> {
        let lines = self.lines.iter().filter(|(site, _)| students_line(site).is_some());
        let (site, (samples, thread)) = lines.max_by_key(|(_, (samples, _))| samples.count)?;
        Some((site, samples, thread))
    }

    pub(super) fn busiest_line(&self) -> Option<String> {
        let (site, samples, _) = self.busiest()?;
        samples.line(site)
    }

    fn describe_busiest(&self) -> Option<String> {
        let (site, samples, thread) = self.busiest()?;
        Some(format!(", most at {} in {thread}", samples.describe(site)?))
    }

    pub(super) fn describe(&self, usual: Usual) -> String {
        let (count, usually) = (with_commas(self.count), usually(usual.points));
        let seconds = self.elapsed.as_secs_f64();
        let most = self.describe_busiest().unwrap_or_default();
        format!("{count} scheduling points in {seconds:.1} s{usually}{most}")
    }
}
