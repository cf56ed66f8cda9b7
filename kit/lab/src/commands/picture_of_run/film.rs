//! Plays a failed scenario on past its broken rule, until the harm.
//!
//! The rules on messages and the solution's invariants end a run before anything bad has happened.
//! A film simulates the same seed again without them. It only explains: its result is not stored,
//! and the verdict stays the broken rule.

use crate::cli::requests::TestArguments;
use crate::run::artifacts::CHOICES_FILE;
use crate::run::origin::Origin;
use crate::run::profile::Profile;
use crate::run::select::select;
use crate::run::session::Session;
use course::{
    CauseId, ChoicesFile, Course, Error, Mode, Result, Role, Run, RunVerdict, Seeds, TestRequest,
};
use std::path::Path;
use std::slice::from_ref;
use std::time::Duration;
use trace::EventKind;
use trace::file::{self, Trace};

/// What follows a broken rule.
pub(crate) enum Sequel {
    /// The events up to the harm, and the failure that it is.
    Harm(Box<Trace>, Box<Run>),
    NoHarm,
    /// The run ends at the same failure, or has gone another way before it.
    Unknown,
}

/// Whether this run is of a current scenario, and may have ended before any harm.
pub(crate) fn can_play_on(origin: &Origin, run: &Run) -> bool {
    let is_early = || {
        let cause = run.failure_cause();
        cause.is_panic() || CauseId::from_id(&cause.id).is_some_and(CauseId::is_rule_on_messages)
    };
    let is_current = origin.test.scenario.is_some() && origin.warning().is_none();
    let has_failed = run.verdict == RunVerdict::Fail && run.open_task().is_none();
    is_current && run.simulated.is_some() && has_failed && is_early()
}

/// Simulates the failed run in `folder` again. `failed` are its events.
pub(crate) fn play_on(
    course: &Course,
    origin: &Origin,
    folder: &Path,
    run: &Run,
    failed: &Trace,
) -> Result<Sequel> {
    eprintln!("playing {} on past the failure, to show what it leads to", origin.test.name);
    let seeds = Seeds::one(run.seed);
    let simulation = ChoicesFile::read(&folder.join(CHOICES_FILE))
        .map_err(Error::usage)?
        .header
        .simulation()
        .map_err(Error::usage)?;
    let request = TestRequest {
        role: Role::Child,
        mode: Mode::Sim,
        simulation,
        plays_on: true,
        ..TestRequest::default()
    };
    let arguments = TestArguments { request, ..TestArguments::default() };
    let session = Session::begin(&arguments, select(course, from_ref(&origin.test.name))?)?;
    let built = session.build(Profile::Film)?;
    let played = session.runner(&built).simulate_with_log(&session.tests[0], seeds)?;
    let Some(played) = played else { return Ok(Sequel::Unknown) };
    let Ok(film) = file::read(&played.files.file(file::NAME)) else {
        return Ok(Sequel::Unknown);
    };
    let result = played.result;
    Ok(if !begins_like(&film, failed, time_of_failure(run)) {
        Sequel::Unknown
    } else if result.verdict == RunVerdict::Pass {
        Sequel::NoHarm
    } else if result.failed_at.is_some() && result.what != run.what {
        Sequel::Harm(Box::new(film), Box::new(result))
    } else {
        Sequel::Unknown
    })
}

pub(crate) fn time_of_failure(run: &Run) -> Duration {
    Duration::from_secs_f64(run.failed_at.as_ref().map_or(0.0, |failed| failed.seconds))
}

/// Whether two runs have the same events before this time, or before the broken rule. A film marks
/// that at once, but other threads may run before a test fails.
fn begins_like(film: &Trace, failed: &Trace, end: Duration) -> bool {
    let count = failed.events.partition_point(|event| event.at < end);
    let mark =
        film.events.iter().position(|event| matches!(event.what, EventKind::Violated { .. }));
    film.events.starts_with(&failed.events[..count.min(mark.unwrap_or(count))])
}
