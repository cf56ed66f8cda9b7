//! Step tests that run in a simulation. A deadlock, a hang or a panic in a solution's thread gets
//! the form of a failed [`Case`], with rows for the solution's lines.

use std::path::{Path, PathBuf};
use std::time::Duration;

use labrt::Simulation;
use labrt::frames::users_frames;
use labrt::source::{Owner, from_workspace_root, owner_of};
use labrt::world::{CycleThread, Failure, FailureKind, ThreadRow};

use super::{CRASHES, Case, HARM_ROW};

/// The runner skips a test whose message contains these words.
const DOES_NOT_APPLY: &str = "does not apply to this design";

/// The watchdog must find an endless loop before the runner ends the test, after two CPU seconds.
const ENDLESS_LOOP: Duration = Duration::from_secs(1);

/// The folders of the workspace that students do not write.
const KIT_FOLDERS: [&str; 4] = ["kit", "labgob", "labrpc", "tests"];

/// The labels for a line that the failure needs, and for one at which it has only shown.
const CAUSE: &str = "cause:    ";
const PLACE: &str = "at:       ";

const MAX_LINES: usize = 4;

/// A label with a longer name of a function would not fit beside the quoted line.
const MAX_NAME_IN_LABEL: usize = 13;

const HANGS: &str = "The server hangs, and its clients get no answer.";

/// A place (`file:line`), and what happens there.
type Line = (String, String);

/// Runs a step test once per seed, on simulated threads and in virtual time.
///
/// # Panics
/// At the first seed that fails.
#[track_caller]
pub fn simulate(seeds: impl IntoIterator<Item = u64>, test: impl Fn() + Clone + Send + 'static) {
    let mut simulation = Simulation::new();
    // Elsewhere, the watchdog counts real time, and a busy machine would look like a loop.
    if cfg!(target_os = "linux") && std::env::var_os("LAB_WATCHDOG").is_none() {
        simulation = simulation.watchdog(ENDLESS_LOOP);
    }
    let Err(report) = simulation.try_run(seeds, test, describe) else { return };
    assert!(!is_complete(&report), "{report}");
    let situation = "The test's process ends before the test does. Look for an endless loop or \
        recursion, or for a call that never returns.";
    let yours = report.lines().next().unwrap_or_default();
    Case::new(situation, HANGS).fail(yours, "the test ends within its limits of time and memory")
}

/// Whether a message needs no further explanation.
fn is_complete(message: &str) -> bool {
    message.contains(HARM_ROW) || message.contains(DOES_NOT_APPLY)
}

fn describe(failure: &Failure) -> String {
    if let Some(cycle) = &failure.cycle {
        return match &cycle.threads()[..] {
            [thread] if thread.wanted_lock.is_some() => double_lock(thread),
            threads => cycle_of_waits(threads),
        };
    }
    match failure.kind {
        FailureKind::Panic if is_complete(&failure.message) => failure.message.clone(),
        FailureKind::Panic | FailureKind::Violation => panic_in_thread(failure),
        FailureKind::Deadlock | FailureKind::TimeLimit => endless_wait(&failure.threads.rows),
        FailureKind::Livelock | FailureKind::Stuck => endless_loop(failure),
        FailureKind::Misuse => misuse(failure),
    }
}

fn double_lock(thread: &CycleThread) -> String {
    let (again, label) = waiting_line(thread, "takes the lock again");
    let first = match &thread.took_at {
        Some(place) => format!("Line {}", line_in_words(place, &again)),
        None => String::from("It"),
    };
    let number = line_in_words(&again, thread.took_at.as_deref().unwrap_or_default());
    let second = match solutions_call(thread) {
        Some((_, function)) => format!("`{function}`, called at line {number},"),
        None => format!("line {number}"),
    };
    let situation =
        format!("A thread locks twice. {first} took the lock, and {second} takes it again.");
    let mut lines = vec![(again, label)];
    lines.extend(labelled(thread.took_at.as_ref(), "the lock is taken here, and is still held"));
    let lock = thread.wanted_lock.as_deref().unwrap_or_default();
    with_lines(&situation, CAUSE, lines, HANGS).message(
        format!("the thread waits forever for the `{lock}` that it holds"),
        "code that runs under the lock uses the locked value, and does not lock again",
    )
}

fn cycle_of_waits(threads: &[CycleThread]) -> String {
    let mut lines = Vec::new();
    for (index, thread) in threads.iter().enumerate() {
        let number = index + 1;
        let next = number % threads.len() + 1;
        let wait = match thread.wanted_lock {
            Some(_) => format!("waits for thread {next}'s lock"),
            None => format!("waits for thread {next} to end"),
        };
        let place = solutions_call(thread).map_or(&thread.waits_at, |(place, _)| place);
        lines.push((place.clone(), format!("thread {number} {wait}")));
        lines.extend(labelled(thread.took_at.as_ref(), &format!("thread {number} took its lock")));
    }
    let expected = if threads.iter().all(|thread| thread.wanted_lock.is_some()) {
        "all threads take their locks in the same order"
    } else {
        "a thread releases its locks before it waits for another thread"
    };
    let situation = format!("{} threads wait for each other.", threads.len());
    with_lines(&situation, CAUSE, lines, HANGS).message("none of these threads can go on", expected)
}

/// Returns the place and the name of the solution's call in which the thread waits.
fn solutions_call(thread: &CycleThread) -> Option<&(String, String)> {
    thread.call.as_ref().filter(|(place, _)| is_in_solution(place))
}

/// Prefers the call to the line that waits, which is often in a correct helper.
fn waiting_line(thread: &CycleThread, action: &str) -> Line {
    match solutions_call(thread) {
        Some((place, function)) if function.len() <= MAX_NAME_IN_LABEL => {
            (place.clone(), format!("this calls `{function}`, which {action}"))
        }
        Some((place, _)) => (place.clone(), format!("this call {action}")),
        None => (thread.waits_at.clone(), format!("this {action}")),
    }
}

/// Returns `56`, or `56 of raft/src/election.rs` if the other place is in another file.
fn line_in_words(place: &str, other: &str) -> String {
    let Some((file, line)) = place.rsplit_once(':') else { return place.to_owned() };
    let is_same_file = other.rsplit_once(':').is_some_and(|(other, _)| other == file);
    if is_same_file { line.to_owned() } else { format!("{line} of {file}") }
}

fn panic_in_thread(failure: &Failure) -> String {
    let line = labelled(innermost_line(failure).as_ref(), "the thread panics here");
    with_lines("A thread panics while the test runs your code.", PLACE, line, CRASHES)
        .message(format!("a panic: {}", failure.message), "no panic")
}

fn endless_wait(rows: &[ThreadRow]) -> String {
    // A thread that only waits for work is not the cause.
    let stuck = rows.iter().filter(|row| row.is_test || !row.is_resting);
    let lines = stuck.filter_map(|row| labelled(row.place.as_ref(), "a thread waits here forever"));
    with_lines("The test waits for your code, which makes no more progress.", PLACE, lines, HANGS)
        .message(
            "every thread waits, and none wakes the others",
            "each wait ends: a thread notifies or sends after each change that another waits for",
        )
}

fn endless_loop(failure: &Failure) -> String {
    let line =
        labelled(innermost_line(failure).as_ref(), "the thread was here when it was stopped");
    let harm = "The thread occupies a core, and can keep other threads from its lock.";
    with_lines("A thread loops without a pause.", PLACE, line, harm)
        .message("the loop does not end", "the loop ends, or waits or sleeps in each round")
}

fn misuse(failure: &Failure) -> String {
    let line = labelled(innermost_line(failure).as_ref(), "the simulation cannot control this");
    let harm = "The tests cannot simulate your code, or repeat a run from its seed.";
    with_lines("A thread bypasses the simulation.", PLACE, line, harm)
        .message(&failure.message, "threads, locks and clocks come from the kit's stand-ins")
}

/// Returns the solution's line that is nearest to the failure, which may be in a library.
fn innermost_line(failure: &Failure) -> Option<String> {
    let frames = users_frames(failure.backtrace.as_deref().unwrap_or_default());
    let callers = frames.into_iter().map(|frame| frame.place);
    failure.place.clone().into_iter().chain(callers).find(|place| is_in_solution(place))
}

fn labelled(place: Option<&String>, label: &str) -> Option<Line> {
    Some((place?.clone(), label.to_owned()))
}

/// Returns a case whose situation ends with a row for each line that belongs to the solution.
fn with_lines(
    situation: &str,
    row: &str,
    lines: impl IntoIterator<Item = Line>,
    harm: &str,
) -> Case {
    let mut rows = vec![situation.to_owned()];
    for (place, label) in lines.into_iter().filter(|(place, _)| is_in_solution(place)) {
        let row = format!("{row}{place}: {label}");
        if !rows.contains(&row) && rows.len() <= MAX_LINES {
            rows.push(row);
        }
    }
    Case::new(rows.join("\n"), harm)
}

fn is_in_solution(place: &str) -> bool {
    let file = from_workspace_root(place.rsplit_once(':').map_or(place, |(file, _)| file));
    let in_crate: PathBuf = file.with_extension("").iter().skip(1).collect();
    // The tests of this module play the student.
    let is_own_test = file == Path::new("labrpc/tests/step_tests.rs");
    let is_in_kit = KIT_FOLDERS.iter().any(|folder| file.starts_with(folder)) && !is_own_test;
    owner_of(&file) == Owner::User && !is_in_kit && !in_crate.starts_with("src/steps")
}
