//! `lab hunt`: plays generated scenarios until one fails, then shrinks and reports that scenario.
//!
//! The search is that of `lab stress`, with the same results and the same loop. The loop adds the
//! runs of a hunt in the order of their seeds, so the first failure does not depend on the number
//! of workers. The first scenarios are played in the unoptimized build, because a seed gives the
//! same run in both builds, and most bugs show before the optimizer would be done.

mod shrinker;
mod unsafe_steps;

use crate::cli::requests::StressArguments;
use crate::commands::stress::{lock_folder, setup};
use crate::learner::own_code::code_version;
use crate::learner::progress::{Last, Progress};
use crate::report::console::Console;
use crate::report::diagnose::Inquiry;
use crate::report::diagnosis::{Section, draw_sections};
use crate::report::failure::Failure;
use crate::report::json_file::open_json;
use crate::report::text::counted;
use crate::report::{steps, stress as report};
use crate::run::cargo::Cargo;
use crate::run::event::RunEvent;
use crate::run::interrupt::forget_interruption;
use crate::run::profile::{Profile, WHY_REPEATS_ARE_OPTIMIZED, first_scenarios};
use crate::run::reproduce::command_to_reproduce;
use crate::run::results::{Results, ShrunkScenario, TestResults};
use crate::run::scenario_files::LAST_SHRUNK_FILE;
use crate::run::session::{BuildOutput, RunLoop, Session, selected};
use course::{Course, Exit, MAKE, Result, Run, RunShare, RunVerdict, root};
use std::fs;
use std::time::{Duration, Instant};

pub(crate) fn hunt(course: &Course, arguments: &StressArguments) -> Result<Exit> {
    let StressArguments { tests, modes, time, share, .. } = arguments;
    let selected = selected(course, tests)?;
    let json = open_json(tests.json.as_deref())?;
    let session = Session::begin(tests, selected)?;
    let is_optimized = tests.optimized == Some(true);
    let mut built = session.build(Profile::optimized_if(is_optimized))?;
    // The student may rebuild the tests in the meantime, so the runs use copies of the binaries.
    built.executables.copy_to(&built.artifacts.invocation_folder)?;
    let _locked = lock_folder(&built.artifacts.root, *share)?;
    if *share == RunShare::WHOLE {
        session.mark_runs_as_outdated(&built);
    }
    let mut results = Results::unbounded(&session.tests, modes, setup(arguments)?, *share);
    if !tests.is_stage {
        Console::open_plain().print(&report::heading(&results, *time));
    }
    let numbers = results.run_numbers();
    let end_of_first_build = match tests.optimized {
        None => numbers.end.min(numbers.start + u64::from(first_scenarios(&session.tests))),
        Some(_) => numbers.end,
    };
    search(&session, &built, &mut results, *time, end_of_first_build);
    let goes_on = end_of_first_build < numbers.end
        && results.first_missing_run() == end_of_first_build
        && results.exit_by_failures() == Exit::Passed
        && time.is_none_or(|time| results.wall_seconds < time.as_secs_f64())
        && session.interrupt.signal().is_none();
    if goes_on {
        optimize(&session, &mut built, &results.setup.code)?;
        search(&session, &built, &mut results, *time, numbers.end);
    }
    let mut console = Console::open();
    console.print(&first_warning(&session, &built, &results));
    let exit = match (results.exit_by_failures(), session.interrupt.signal()) {
        (Exit::Passed, Some(signal)) => Exit::Interrupted(signal),
        _ => results.exit_of_search(),
    };
    let seconds_of_search = results.wall_seconds;
    let mut text = String::new();
    if let Some(test) = results.tests.iter_mut().find(|test| !test.failures.is_empty()) {
        let began = Instant::now();
        // The end of the search has stopped all processes.
        session.interrupt.supervisor.resume();
        let is_repeating = session.interrupt.signal().is_none()
            && session.runner(&built).probe_for_repeats(test.selected(), &test.runs[0])?;
        if is_repeating && built.profile == Profile::Unoptimized && tests.optimized.is_none() {
            eprintln!("{WHY_REPEATS_ARE_OPTIMIZED}");
            optimize(&session, &mut built, &results.setup.code)?;
        }
        text = shrink_and_report(&session, &built, test, is_repeating, &mut console)?;
        results.wall_seconds += began.elapsed().as_secs_f64();
    }
    console.close_live_display();
    let mut text = text + &report::final_summary(&results, exit, console.colors);
    if exit == Exit::Passed {
        session.remove_outdated_runs(&built)?;
        text += &passed_advice(&built, &results);
    }
    if exit != Exit::Passed || !tests.is_stage {
        console.print(&text);
    }
    if let Some(json) = json {
        // The file gives the time of the search, from which programs compute its speed.
        results.wall_seconds = seconds_of_search;
        json.write(&results)?;
    }
    Ok(exit)
}

/// Returns the warning about an unsafe step, if there is one. An error costs only the warning.
fn first_warning(session: &Session, built: &BuildOutput, results: &Results) -> String {
    let passed = results.run_numbers().start..results.first_missing_run();
    // A finish has two hunts, and warns after the second.
    let is_early = session.arguments.is_stage && passed.start == 0;
    if is_early || results.exit_of_search() != Exit::Passed {
        return String::new();
    }
    // The end of the search has stopped all processes.
    session.interrupt.supervisor.resume();
    let runner = session.runner(built);
    let tests = session.tests.iter().take_while(|_| session.interrupt.signal().is_none());
    let mut warnings = tests.filter_map(|selected| {
        let warning = unsafe_steps::warning(&runner, selected, passed.clone());
        warning
            .inspect_err(|error| eprintln!("NOTICE: the transitions were not checked: {error}"))
            .ok()
    });
    warnings.find(|warning| !warning.is_empty()).unwrap_or_default()
}

/// Switches to the optimized build. The old one stays if the sources no longer have the hash
/// `code`, because a hunt is about one version of them.
fn optimize(session: &Session, built: &mut BuildOutput, code: &str) -> Result<()> {
    let cargo = Cargo::new(&session.interrupt);
    let optimized = cargo.build_tests(&session.tests, Profile::Optimized, &built.artifacts);
    if code_version::hash(root())? != code {
        eprintln!("NOTICE: your code has changed; the hunt goes on with the earlier, slower build");
    } else if session.interrupt.signal().is_none() {
        built.executables = optimized?;
        built.profile = Profile::Optimized;
        built.executables.copy_to(&built.artifacts.invocation_folder)?;
    }
    Ok(())
}

/// Plays the missing scenarios with seeds below `end`, until one fails. `time` is for all searches
/// of these results.
fn search(
    session: &Session,
    built: &BuildOutput,
    results: &mut Results,
    time: Option<Duration>,
    end: u64,
) {
    let mut console = Console::open().within(session.arguments.outlook);
    let used = Duration::from_secs_f64(results.wall_seconds);
    let deadline = time.map(|time| Instant::now() + time.saturating_sub(used));
    let run_loop = RunLoop::new(session, built, deadline).before(end);
    run_loop.run(results, &mut |event, results| match event {
        RunEvent::Ended(job, run) if run.is_reported() => {
            console.print(&report::new_failure_line(&session.tests[job.test], run, console.colors));
        }
        RunEvent::Tick => {
            let left = deadline.map(|it| it.saturating_duration_since(Instant::now()));
            let (done, of, text) = report::progress(results, time.zip(left));
            console.progress(done, of, || text);
        }
        _ => {}
    });
    console.close_live_display();
}

/// Shrinks the failure of a test, and puts the smaller one into its results. Returns the report.
fn shrink_and_report(
    session: &Session,
    built: &BuildOutput,
    test: &mut TestResults,
    is_repeating: bool,
    console: &mut Console,
) -> Result<String> {
    let (selected, began) = (*test.selected(), Instant::now());
    let (mut run, shrunk) =
        shrinker::shrink(session, built, &selected, test.runs[0].clone(), is_repeating, console)?;
    let inquiry = Inquiry { session, built, selected: &selected };
    // Each run of a repeated exchange takes seconds, which is too long for the search for a race.
    let step = if is_repeating { inquiry.failed_step() } else { inquiry.examine(&mut run).0 };
    if shrunk.is_some() {
        // During shrinking, Ctrl-C asks for the report.
        forget_interruption();
    }
    let again = command_to_reproduce(&selected, &run);
    let as_generated = Run { seed: test.runs[0].seed, ..run.clone() };
    Progress::set(&built.artifacts.root, &test.name, Last::failed(&as_generated, again.clone()));
    let mut notes = Vec::from_iter(steps::listed(&run));
    if let Some(shrunk) = &shrunk {
        fs::write(built.artifacts.root.join(LAST_SHRUNK_FILE), text_to_keep(&run, shrunk))?;
        notes.extend(describe_shrinking(shrunk, began));
    }
    // The summary follows, and may take two rows.
    let screen = session.screen().above("\n\n");
    let failure = Failure { step: step.as_ref(), ..Failure::new(&selected, &run) };
    let diagnosis = failure.report(screen.width).diagnosis;
    let notes = draw_sections(&notes, screen.width);
    let text = format!("\n{notes}\n{}", failure.screen(&diagnosis, console.colors, screen));
    let shortest = &mut test.failures[0].shortest;
    (shortest.again, shortest.files, shortest.scenario) = (again, run.files, shrunk);
    Ok(text)
}

/// Returns the scenario with a comment that says what it found.
fn text_to_keep(run: &Run, shrunk: &ShrunkScenario) -> String {
    let what = run.in_brief();
    format!("# The hunt found: {}\n{}", crate::report::text::printable(&what), shrunk.text)
}

fn describe_shrinking(shrunk: &ShrunkScenario, began: Instant) -> [Section; 2] {
    let ShrunkScenario { steps, original_steps, failed_seeds, tried_seeds, is_minimal, .. } =
        shrunk;
    let from = counted(original_steps, "action");
    let seconds = began.elapsed().as_secs_f64();
    let early = if *is_minimal { "" } else { "; the search ended early" };
    let mut keep = String::from("this saves it as a test:");
    if *tried_seeds > 0 {
        keep = format!("it fails in {failed_seeds} of {}; {keep}", counted(tried_seeds, "seed"));
    }
    [
        Section::new(format!("shrunk from {from} to {steps} in {seconds:.1} s{early}")),
        Section::new(keep).with_text_to_copy(format!("{MAKE} keep NAME=my-bug")),
    ]
}

/// Notes that the hunts passed. Returns a line that says how to continue with other scenarios.
fn passed_advice(built: &BuildOutput, results: &Results) -> String {
    for test in results.tests.iter().filter(|test| test.runs_with(RunVerdict::Pass) > 0) {
        Progress::set(&built.artifacts.root, &test.name, Last::Passed);
    }
    match (results.first_missing_run(), results.setup.asked.as_slice(), results.share) {
        (seed, [target], RunShare::WHOLE) if seed < u32::MAX.into() => {
            format!("more  {MAKE} {target} SEED={seed} FOR=10m continues with the next scenarios\n")
        }
        _ => String::new(),
    }
}
