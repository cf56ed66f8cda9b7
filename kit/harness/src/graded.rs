//! Runs one graded test, in its own process.
//!
//! A test may allocate without bound, overflow its stack or leave threads behind, but it must not
//! take other tests down. So the same `#[test]` function runs twice. The runner (or the test
//! itself) starts it as the child, which runs the scenario in its own world and reports the
//! [`Run`]. `cargo test` or cargo-nextest starts it as the parent, which starts itself again as the
//! child and passes its report on. A [`TestRequest`] in the environment says whether the process is
//! the parent or the child, and has all other settings.
//!
//! The child runs the scenario on the OS or, with `MODE=sim`, in simulated worlds: one seed after
//! the other, each in its own world. It writes a [`SeedEvent`] before and after each seed, so if a
//! seed ends the process, the runner knows which one. The child stops after ten seconds, and the
//! runner starts another for the seeds that remain.
//!
//! [`SeedEvent`]: course::SeedEvent

mod child;
mod epilogue;
mod lateness;
pub(crate) mod memory;
mod overtime;
mod parent;
mod race;
mod recording;
mod replaying;
mod schedule;
mod shrink;
mod simulated;
mod test;

pub(crate) use epilogue::PassedChecks;
pub use epilogue::end_story;

pub use crate::failing::{note, proved_wrong};

pub use course::{Figures, Work};
pub use test::{Limits, ScenarioResult};

use crate::process;
use course::{
    Edition, InvalidRequest, MAKE, Mode, Part, Role, Run, RunRecord, RunVerdict, TestRequest,
    Titles,
};
use std::panic::Location;
use std::path::Path;
use std::sync::Arc;
use test::{Row, Scenario, Test};

/// Runs a test of the course. This must be called on the test's own thread, which libtest names
/// after the test: the course's table lists the test by that name. Under plain Cargo, the test is
/// simulated unless `MODE` says otherwise.
///
/// # Panics
/// If the test does not pass. The panic message gives the reason in one line, and the whole report
/// is printed before it. `cargo test` knows only passed and failed, so an undecided test panics,
/// too.
#[track_caller]
pub fn graded<H: Into<ScenarioResult>>(scenario: impl Fn() -> H + Send + Sync + 'static) {
    grade(Path::new(Location::caller().file()), Arc::new(move || scenario().into()));
}

/// Runs the scenario as the test of the course that has this thread's name. [`graded`] is compiled
/// for every scenario, and this function once.
fn grade(source: &Path, scenario: Scenario) {
    let function = test_name();
    let edition = Edition::with_test(source, &function);
    let Some(edition) = edition.unwrap_or_else(|problem| panic!("{problem}")) else {
        panic!(
            "{function} is not a test of the course: list it in course.toml, and call graded(|| \
             ..) in the #[test] function itself"
        );
    };
    // A parent may start tests of several editions, but a child has one.
    let edition = edition.install();
    let (part, test) = edition.test_in(source, &function).expect("the edition has the test");
    let request = TestRequest::from_environment_or(Mode::Sim);
    let mode = request.as_ref().map_or_else(|it| it.rest.mode, |it| it.mode);
    let row = Some(Row { edition, test });
    let run = run(request, row, part.titles(test), Limits::default(), scenario);
    if run.verdict != RunVerdict::Pass {
        let undecided = if run.verdict == RunVerdict::Undecided { "undecided: " } else { "" };
        let again = match &run.record {
            Some(RunRecord::Kept { file }) => {
                format!(
                    "{MAKE} replay RECORD={}{}",
                    course::path_in_command(file),
                    edition.setting()
                )
            }
            _ => {
                let Part { package, binary, .. } = part;
                let cargo =
                    format!("cargo test -p {package} --test {binary} -- --exact {function}");
                let mut variables = variables_of(mode, run.seed);
                variables.extend(edition.variable());
                format!(
                    "{}\n  report   {MAKE} {} TEST={} SEED={}{}",
                    labos::shell::with_variables(&variables, &cargo),
                    if mode == Mode::Sim { "replay" } else { "test" },
                    test.name,
                    run.seed,
                    edition.setting(),
                )
            }
        };
        let what = run.what.as_deref().unwrap_or("no reason is known");
        panic!("{}: {undecided}{what}\n  again    {again}", test.name);
    }
}

pub fn test_name() -> String {
    std::thread::current().name().expect("libtest names its threads").to_owned()
}

/// The variables that run a test again.
fn variables_of(mode: Mode, seed: u64) -> Vec<(&'static str, String)> {
    vec![("MODE", mode.to_string()), ("LAB_SEED", seed.to_string())]
}

/// Runs the calling `#[test]` function in its own process. The parent always returns. The child
/// returns only if the scenario passed on the OS.
pub fn outcome_of<H: Into<ScenarioResult>>(
    titles: impl Into<Titles>,
    limits: Limits,
    scenario: impl Fn() -> H + Send + Sync + 'static,
) -> Run {
    let edition = course::edition();
    let row = edition.course.test(&test_name()).map(|(_, test)| Row { edition, test });
    let scenario = Arc::new(move || scenario().into());
    run(TestRequest::from_environment(), row, titles.into(), limits, scenario)
}

fn run(
    request: Result<TestRequest, InvalidRequest>,
    row: Option<Row>,
    titles: Titles,
    limits: Limits,
    scenario: Scenario,
) -> Run {
    let (request, settings) = match request {
        Ok(request) => {
            let is_supported = request.mode.check_support();
            (request, is_supported)
        }
        Err(InvalidRequest { problem, rest }) => (*rest, Err(course::Error::usage(problem))),
    };
    labos::usage::lift_default_limits();
    crate::students_code::declare_kit();
    let name = row.map_or_else(test_name, |row| row.test.name.clone());
    let test = Test { name, row, titles, limits: limits.overridden_by(&request), scenario };
    match (request.role, request.mode) {
        (Role::Parent, _) => parent::run(&test, request, settings),
        (Role::Host, _) => {
            let Test { name, limits, scenario, .. } = test;
            process::host(name, limits.memory_mib, &request, move || drop(scenario()))
        }
        (Role::Child, Mode::Os | Mode::Process) => child::run(test, &request, settings),
        (Role::Child, Mode::Sim) => simulated::run(test, request, settings),
    }
}

#[cfg(test)]
mod tests;
