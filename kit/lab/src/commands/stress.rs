//! `lab stress`: runs tests repeatedly until it is stopped, and reports how often they fail. Its
//! memory does not grow with the number of runs, because its results retain only the shortest
//! failure of each kind.

mod checkpoint;
mod missing_files;

use crate::cli::requests::StressArguments;
use crate::report::console::Console;
use crate::report::diagnose::print_failures;
use crate::report::json_file::open_json;
use crate::report::text::{labelled, short};
use crate::report::{failures, stress as report, table, terminal};
use crate::run::event::RunEvent;
use crate::run::interrupt::forget_interruption;
use crate::run::profile::Profile;
use crate::run::results::Results;
use crate::run::session::{BuildOutput, RunLoop, Session, selected};
use checkpoint::Checkpoint;
pub(crate) use checkpoint::setup;
use course::{Course, Error, Exit, MAKE, Result, RunShare, RunVerdict};
use labos::lock::{self, Access};
use labos::signal::SIGINT;
use std::fs::{self, File};
use std::path::Path;
use std::time::Instant;

pub(crate) fn stress(course: &Course, arguments: &StressArguments) -> Result<Exit> {
    let StressArguments { tests, modes, time, runs, resume, share, .. } = arguments;
    let selected = selected(course, tests)?;
    let json = open_json(tests.json.as_deref())?;
    let session = Session::begin(tests, selected)?;
    let mut built = session.build(Profile::for_search(tests))?;
    // The student may rebuild the tests in the meantime, so the runs use copies of the binaries.
    built.executables.copy_to(&built.artifacts.invocation_folder)?;
    let _locked = lock_folder(&built.artifacts.root, *share)?;
    // Several shares may use the same folder, so a share does not remove any files.
    if !resume && *share == RunShare::WHOLE {
        session.mark_runs_as_outdated(&built);
    }
    let mut results = Results::unbounded(&session.tests, modes, setup(arguments)?, *share);
    let mut checkpoint = Checkpoint::in_folder(&built.artifacts.root, *share);
    let mut console = Console::open();
    if *resume {
        let advice = "to start over, run again without RESUME (--resume)";
        checkpoint
            .resume(&mut results)
            .map_err(|why| format!("cannot resume: {why}; {advice}"))
            .map_err(Error::usage)?;
    } else if let Some(earlier) = checkpoint.set_aside()? {
        eprintln!(
            "NOTICE: the counts of the last stress run are now in {}",
            short(&earlier).display()
        );
    }
    console.print(&report::heading(&results, *time));
    let deadline = time.map(|time| Instant::now() + time);
    let mut announced = failure_kinds(&results);
    RunLoop::new(&session, &built, deadline).run(&mut results, &mut |event, results| {
        if let RunEvent::Ended(job, run) = event {
            if failure_kinds(results) > announced {
                announced += 1;
                console.print(&report::new_failure_line(
                    &session.tests[job.test],
                    run,
                    console.colors,
                ));
            }
            return;
        }
        let left = deadline.map(|it| it.saturating_duration_since(Instant::now()));
        let (done, of, text) = report::progress(results, time.zip(left));
        console.progress(done, of, || text);
        checkpoint.write_if_due(results);
    });
    console.close_live_display();
    missing_files::keep_after_interrupt(&session, &built, &mut results);
    // Ctrl-C asks for the diagnosis. A program that sends another signal may kill this one soon.
    if session.interrupt.signal() == Some(SIGINT) {
        forget_interruption();
    }
    let exit = match session.interrupt.signal() {
        // If the user set no limit, Ctrl-C is the normal way to stop.
        Some(signal) if time.is_some() || runs.is_some() => Exit::Interrupted(signal),
        _ => results.exit_of_search(),
    };
    print_summary(&session, &built, &mut results, exit, &console);
    if exit == Exit::Passed && results.finished_runs() > 0 {
        session.remove_outdated_runs(&built)?;
        console.print(&write_badge(&built.artifacts.root, &results));
    }
    if let Some(json) = json {
        json.write(&results)?;
    }
    checkpoint.write(&results)?;
    Ok(exit)
}

/// Returns the line that names the badge, or nothing if it cannot be written.
fn write_badge(folder: &Path, results: &Results) -> String {
    let badge = folder.join("badge.svg");
    let written = fs::write(&badge, report::badge(results));
    written.map(|()| labelled("badge", &short(&badge).display().to_string())).unwrap_or_default()
}

/// Locks the folder until the result is dropped. Several shares may use the folder at the same
/// time. Other invocations would write to the same files.
pub(crate) fn lock_folder(folder: &Path, share: RunShare) -> Result<File> {
    let file = lock::open_folder(folder)?;
    let access = if share == RunShare::WHOLE { Access::Exclusive } else { Access::Shared };
    match lock::try_lock(&file, access) {
        Ok(false) => Err(Error::usage(format!(
            "another {MAKE} stress or {MAKE} hunt is using {}: stop it, give each run its own \
             SHARD (--shard), or set a different CARGO_TARGET_DIR",
            folder.display()
        ))),
        // Some file systems do not support locks.
        _ => Ok(file),
    }
}

/// Counts the kinds of failures of all tests. The faults of the machine count as one kind.
fn failure_kinds(results: &Results) -> usize {
    results.sum(|test| test.failures.len()) + results.runs_with(RunVerdict::Kit).min(1)
}

/// Prints the table, the shortest failures and the last line.
fn print_summary(
    session: &Session,
    built: &BuildOutput,
    results: &mut Results,
    exit: Exit,
    console: &Console,
) {
    let colors = console.colors;
    console
        .print(&format!("\n{}\n", table::table(&results.tests, true, colors, terminal::width())));
    let mut last = String::new();
    let faults = results.runs_with(RunVerdict::Kit);
    if faults > 0 {
        last += &format!(
            "runs that could not be started: {faults} (the first error is above the table)\n"
        );
    }
    last += &report::final_summary(results, exit, colors);
    match failures::first(&results.tests) {
        Some(_) => print_failures(session, built, results, console, ["", &last]),
        None => console.print(&last),
    }
}
