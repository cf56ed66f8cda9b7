//! Runs the checks of a second look, and gives way to tests on real threads.

use super::look::{FailedRun, Look};
use super::stages;
use crate::arguments::TestArguments;
use crate::diagnose::Inquiry;
use crate::exit::CommandError;
use crate::report::failure::Failure;
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use crate::run::reproduce::command_to_simulate;
use crate::run::results::Results;
use crate::run::runner::Runner;
use crate::run::simulate::is_at_limit;
use crate::run::turns::{are_real_threads_running, claim_second_look};
use crate::run::unit_tests::FailedStep;
use crate::select::SelectedTest;
use crate::session::{BuildOutput, RunLoop, Session, selected};
use crate::sources::is_unedited_reference;
use crate::steps::test_steps;
use course::{CauseId, Course, Mode, Part, Run, RunVerdict, Seeds};
use std::path::Path;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

/// A stage is stopped after this time. It takes a few seconds, unless the code is very slow.
const MAX_TIME_OF_STAGE: Duration = Duration::from_secs(15);

/// How often to check whether another command has started tests on real threads.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// These checks compare random timeouts. A correct solution may fail one seed in a thousand, and
/// thus two given seeds once in a million times.
const STATISTICAL_CAUSES: [CauseId; 3] =
    [CauseId::TimerNotResetByVote, CauseId::TimerResetByRefusal, CauseId::TimerResetByOldLeader];

/// Why a second look has no result.
pub enum Skipped {
    Interrupted,
    Edited,
    /// Another command runs tests on real threads, or takes a second look.
    OtherTests,
    Error(String),
}

impl From<CommandError> for Skipped {
    fn from(error: CommandError) -> Skipped {
        Skipped::Error(error.message)
    }
}

pub fn search(
    course: &Course,
    part: &Part,
    common: &TestArguments,
    target: &Path,
) -> Result<Look, Skipped> {
    let _claim = claim_second_look(target).ok_or(Skipped::OtherTests)?;
    if are_real_threads_running(target) {
        return Err(Skipped::OtherTests);
    }
    let interrupt = &Interrupt::watch().map_err(CommandError::from)?;
    eprintln!("Taking a second look at {}. Ctrl-C or the argument ADVICE=0 skips it.", part.name);
    thread::scope(|scope| {
        let (sender, receiver) = channel();
        scope.spawn(move || sender.send(run_checks(course, part, common, interrupt)).is_ok());
        let mut has_given_way = false;
        loop {
            match receiver.recv_timeout(POLL_INTERVAL) {
                Ok(_) if has_given_way => return Err(Skipped::OtherTests),
                Ok(look) => return Ok(look?),
                Err(RecvTimeoutError::Timeout) => {}
                Err(error) => return Err(Skipped::Error(error.to_string())),
            }
            has_given_way |= are_real_threads_running(target);
            // A stage may have resumed the supervisor since the last time.
            if has_given_way || interrupt.signal().is_some() {
                interrupt.supervisor.kill();
            }
        }
    })
}

fn run_checks(
    course: &Course,
    part: &Part,
    common: &TestArguments,
    interrupt: &Interrupt,
) -> Result<Look, CommandError> {
    let cargo = Cargo::new(interrupt).silent();
    // A newcomer's first command tests our own solution, which is not worth a longer build.
    let may_compile = !is_unedited_reference(part);
    let mut look = Look { is_of_reference: !may_compile, ..Look::default() };
    if may_compile {
        look.steps = test_steps(part.student_crate(), part, interrupt, &cargo.open_artifacts()?);
    }
    for arguments in stages::of(course, part, common) {
        let tests = selected(course, &arguments)?;
        let is_compiled = tests.iter().all(|selected| selected.part.binary == part.binary);
        if look.failed_run.is_none() && (may_compile || is_compiled) {
            simulate(&Session::within(interrupt.clone(), &arguments, tests), &cargo, &mut look)?;
        }
    }
    Ok(look)
}

/// Plays a stage until its first failure, and adds the result to the look.
fn simulate(session: &Session, cargo: &Cargo, look: &mut Look) -> Result<(), CommandError> {
    let supervisor = &session.interrupt.supervisor;
    let built = session.build_with(cargo, session.profile())?;
    let mut results = Results::new(&session.tests, Mode::Sim, session.arguments.runs());
    let deadline = Instant::now() + MAX_TIME_OF_STAGE;
    RunLoop::new(session, &built, Some(deadline)).run(&mut results, &mut |_, _| {
        if Instant::now() > deadline {
            supervisor.stop();
        }
    });
    supervisor.resume();
    let passed = results.runs_with(RunVerdict::Pass);
    if session.tests[0].part.is_hunt() {
        look.scenarios += passed;
    } else {
        look.runs_beyond += passed;
    }
    look.is_incomplete |= passed < results.expected_runs();
    look.failed_run = first_failure(session, &built, &results, look.steps.failed.as_ref());
    Ok(())
}

fn first_failure(
    session: &Session,
    built: &BuildOutput,
    results: &Results,
    step: Option<&FailedStep>,
) -> Option<FailedRun> {
    let runner = session.runner(built);
    let (selected, run) = results.tests.iter().find_map(|test| {
        let failures = test.runs.iter().filter(|run| run.verdict.is_failure() && !is_at_limit(run));
        let run = failures.min_by_key(|run| run.seed)?;
        is_confirmed(&runner, test.selected(), run).then_some((test.selected(), run))
    })?;
    let mut run = run.clone();
    runner.keep_full_log(selected, &mut run);
    Inquiry { session, built, selected }.simulate(&mut run);
    let failure = Failure { step, ..Failure::new(selected, &run) };
    let diagnosis = failure.report(session.screen().width).diagnosis;
    Some(FailedRun { diagnosis, again: command_to_simulate(selected, run.seed), files: run.files })
}

/// Whether a failure is due neither to chance, nor to a `static` that an earlier seed has changed.
fn is_confirmed(runner: &Runner, selected: &SelectedTest, run: &Run) -> bool {
    let cause = run.failure_cause();
    let fails_alone = |seed| {
        let outcome = runner.simulate_batch(selected, Seeds::one(seed), &runner.request);
        let is_alike =
            |other: &Run| other.verdict.is_failure() && other.failure_cause().id == cause.id;
        outcome.is_ok_and(|outcome| outcome.results.iter().any(is_alike))
    };
    let ran_alone = run.after_seeds == Some(Seeds::one(run.seed));
    let is_statistical = STATISTICAL_CAUSES.iter().any(|id| cause.is(*id));
    (ran_alone || fails_alone(run.seed)) && (!is_statistical || fails_alone(run.seed + 1))
}
