//! Wasteful habits of a solution: too many RPCs, threads that spin, slow saves, and waits with a
//! lock held.
//!
//! They break no rule of the paper, so they only add a note to a run, whether it passes or not. A
//! simulated run also has a budget of RPCs and of scheduling points. It fails when it has used up
//! one of them, long before it would reach its time limit on the real clock. The budgets count
//! work, so the verdict depends neither on the machine nor on the build.
//!
//! # Why the budgets spare correct solutions
//!
//! The guide forbids sending in a loop and polling without a pause. Every other design works in
//! proportion to the test's commands and to the time that passes. Each budget allows ten times what
//! the reference solution needs, a generous rate per simulated second, and a fixed amount that is
//! larger than both in most tests. A clerk may retry without a pause, so calls to a service have a
//! separate and far larger budget.

mod callers;
mod delays;
mod encoding;
mod locked_waits;
mod silence;
mod spinning;
mod traffic;

pub(crate) use encoding::sample_encoding;
pub(crate) use traffic::TrafficWatcher;

use crate::run_context::RunContext;
use crate::settings::current;
use crate::students_code::students_line;
use course::{Note, SortedMap};
use labrt::observer::{self, LockedWait, Observer};
use labrt::time::Duration;
use std::panic::Location;

type Site = &'static Location<'static>;

/// What a run has done so far, up to its last check.
#[derive(Default)]
pub(crate) struct Habits {
    traffic: traffic::Traffic,
    points: spinning::Points,
    delays: delays::Delays,
    silence: silence::Silence,
    encoding: encoding::Encoding,
    locked_waits: SortedMap<LockedWait, callers::Uses>,
    /// Whether clients have worked as fast as the machine allows, so that no count is usual.
    pub(crate) has_unpaced_clients: bool,
    /// Whether the run has used up a budget. Its failure then says what a note would say.
    is_over_budget: bool,
}

/// What the reference solution needs for a test. All is 0 for a test that the course does not list.
#[derive(Debug, Default, Clone, Copy)]
pub(crate) struct Usual {
    /// This is 0 in a test beyond the course, too.
    pub(crate) rpcs: u64,
    pub(crate) points: u64,
    pub(crate) time: Duration,
    /// Whether the test runs a service. Such a test has more servers, and the optimized build.
    pub(crate) has_service: bool,
}

impl Usual {
    fn of_this_test() -> Usual {
        current().map(|it| it.usual).unwrap_or_default()
    }

    /// A budget of `fixed`, and `per_second` more for each second that has passed.
    fn budget(self, fixed: u64, per_second: u64, elapsed: Duration) -> u64 {
        let budget = fixed + (per_second as f64 * elapsed.as_secs_f64()) as u64;
        if self.has_service { 10 * budget } else { budget }
    }
}

/// Begins to observe the threads of this process.
pub(crate) fn observe() {
    let (point, wait) = (spinning::sample, locked_waits::record);
    observer::install(Observer { point, wait, listed: crate::waiting_threads::record_callers });
}

impl RunContext {
    /// The notes on the habits of the run.
    pub(crate) fn notes_on_habits(&self) -> Vec<Note> {
        let (habits, usual) = (self.habits.lock(), Usual::of_this_test());
        let mut notes = locked_waits::notes(&habits.locked_waits);
        notes.extend(habits.delays.notes());
        notes.extend(habits.silence.note());
        if !habits.is_over_budget {
            notes.extend(habits.traffic.note(usual).filter(|_| !habits.has_unpaced_clients));
            notes.extend(habits.points.note(usual, habits.traffic.calls()));
            notes.extend(habits.encoding.note(habits.points.count));
        }
        notes
    }

    /// Describes where the run has worked most. Also returns the student's line.
    pub(crate) fn describe_work(&self) -> (String, Option<String>) {
        let (habits, usual) = (self.habits.lock(), Usual::of_this_test());
        let (calls, points) = (habits.traffic.describe(usual), habits.points.describe(usual));
        let line = match habits.points.is_due_to_calls(habits.traffic.calls()) {
            true => habits.traffic.line(usual),
            false => habits.points.busiest_line(),
        };
        (format!("{calls}\n{points}"), line)
    }

    fn has_passed_checks(&self) -> bool {
        self.passed_checks.lock().is_some()
    }
}

/// `91,432`.
fn with_commas(number: u64) -> String {
    match number {
        ..1000 => number.to_string(),
        _ => format!("{},{:03}", with_commas(number / 1000), number % 1000),
    }
}

/// ` (usually 56)`, or nothing if the usual count is not known.
fn usually(count: u64) -> String {
    if count == 0 { String::new() } else { format!(" (usually {})", with_commas(count)) }
}
