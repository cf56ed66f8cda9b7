//! Finds the callers of a failed run's last operations.
//!
//! A backtrace at every operation would slow down every seed. So a copy of the process repeats the
//! failed seed, takes backtraces only at the last operations, and ends at the very last one.

use std::backtrace::Backtrace;
use std::ops::Range;
use std::sync::OnceLock;

use super::fork_server;
use super::operations::Stacks;
use super::report::{RunFailure, Verdict, report_and_exit};
use crate::frames::{Frame, users_frames};
use crate::sim::guard::bypass;
use crate::sim::unwatched;
use crate::source::is_users_site;
use crate::spin_lock::SpinLock;

/// Precedes each backtrace in the report of the copy.
const SEPARATOR: &str = "\0";

const DIFFERENT_RUN: &str = "the seed did something else when it was repeated";
const NO_DEBUG_LINES: &str =
    "the build has no debug lines; set `debug = \"line-tables-only\"` in its profile";

/// The numbers of the events that need a backtrace, if this process repeats a failed seed.
static WANTED: OnceLock<Range<usize>> = OnceLock::new();

static BACKTRACES: SpinLock<Vec<Backtrace>> = SpinLock::new(Vec::new());

/// Repeats the seed with `run`, and returns the stacks of the failure's events.
pub(super) fn find(seed: u64, failure: &RunFailure, run: fork_server::RunSeed<'_>) -> Stacks {
    let events = &failure.events;
    if events.is_empty() {
        return Ok(Vec::new());
    }
    let repeat = |seed| {
        WANTED.get_or_init(|| failure.event_count - events.len()..failure.event_count);
        run(seed)
    };
    let ended = fork_server::run_each(&mut [seed].into_iter(), &repeat, false);
    let Err((_, repeated)) = ended else { return Err(DIFFERENT_RUN) };
    let backtraces = repeated.report.strip_prefix(SEPARATOR).filter(|_| repeated.events == *events);
    let stacks: Vec<Vec<Frame>> =
        backtraces.ok_or(DIFFERENT_RUN)?.split(SEPARATOR).map(users_frames).collect();
    let has_users_site = events.iter().any(|event| is_users_site(event.site));
    if has_users_site && stacks.iter().all(Vec::is_empty) {
        return Err(NO_DEBUG_LINES);
    }
    Ok(stacks)
}

/// Called by the thread that causes the event with this number. Ends the process after the last
/// event that needs a backtrace.
pub(crate) fn on_event(number: usize) {
    let Some(wanted) = WANTED.get().filter(|wanted| wanted.contains(&number)) else { return };
    let mut backtraces = BACKTRACES.lock();
    backtraces.push(bypass(Backtrace::force_capture));
    if number + 1 == wanted.end {
        let texts = backtraces.iter().map(|backtrace| format!("{SEPARATOR}{backtrace}"));
        // Finding the lines of a large program takes seconds.
        unwatched(|| report_and_exit(Verdict::Failed, &bypass(|| texts.collect::<String>())));
    }
}
