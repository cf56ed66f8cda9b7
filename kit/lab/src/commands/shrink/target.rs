//! Finds the failure that `lab shrink` is asked for: a seed, a record, or else the last failure.

use crate::cli::requests::TestArguments;
use crate::commands::replay::{last_kept, with_choices};
use crate::report::findings::run_in;
use crate::report::text::counted;
use crate::run::artifacts::{CHOICES_FILE, OUTCOME_FILE};
use crate::run::kept_runs;
use crate::run::profile::Profile;
use crate::run::select::select;
use crate::run::session::Session;
use course::{Course, Error, MAKE, RecordFile, Result, Run, Seeds};
use std::path::Path;

/// Returns the arguments with the test, the seed and the settings of that failure.
pub(crate) fn complete(course: &Course, given: &TestArguments) -> Result<TestArguments> {
    let folder = match &given.choices {
        Some(file) if RecordFile::is_record(file) => {
            let header = RecordFile::read(file)?.header;
            let folder = kept_runs::with_seed(&header.test, header.seed);
            Some(
                folder
                    .ok_or(format!("replay this record first, then run {MAKE} shrink"))
                    .map_err(Error::usage)?,
            )
        }
        None if given.request.seeds.is_some() => return Ok(given.clone()),
        None if last_kept(course, &given.selectors, CHOICES_FILE).is_none() => {
            last_kept(course, &given.selectors, OUTCOME_FILE).map(|it| it.with_file_name(""))
        }
        _ => None,
    };
    let Some((test, run)) = folder.as_deref().and_then(failure_in) else {
        return Ok(with_choices(course, given.clone())?.0);
    };
    let mut arguments = TestArguments { selectors: vec![test], choices: None, ..given.clone() };
    if run.simulated.is_none() {
        return with_similar_seed(course, &arguments, &run);
    }
    arguments.request.seeds = Some(Seeds::one(run.seed));
    Ok(arguments)
}

/// Returns the test and the run that a folder belongs to, if that run failed.
fn failure_in(folder: &Path) -> Option<(String, Run)> {
    let folder = labos::files::canonical(folder).ok()?;
    let test = folder.parent()?.file_name()?.to_string_lossy().into_owned();
    Some((test, run_in(&folder).filter(|run| run.verdict.is_failure())?))
}

/// Looks for a seed that fails like a run on real threads, also with more pauses between locks.
fn with_similar_seed(course: &Course, given: &TestArguments, run: &Run) -> Result<TestArguments> {
    let session = Session::begin(given, select(course, &given.selectors)?)?;
    let built = session.build(Profile::for_search(given))?;
    let selected = &session.tests[0];
    let name = &selected.test.name;
    eprintln!("{name} failed on real threads; looking for a simulated seed that fails like it");
    let mut runner = session.runner(&built);
    let usual = given.request.simulation.clone();
    let mut tried = 0;
    for simulation in [usual.clone(), usual.with("LATE", "relock")] {
        runner.request.simulation = simulation;
        let (seeds, similar) = runner.search_seed_thoroughly(selected, run, built.profile);
        if let Some(similar) = similar {
            runner.request.seeds = Some(Seeds::one(similar.seed));
            return Ok(TestArguments { request: runner.request, ..given.clone() });
        }
        tried += seeds;
    }
    Err(Error::usage(format!(
        "cannot shrink {name}: no such failure in {}. {MAKE} sim TEST={name} SEEDS=10000 tries \
         more, and {MAKE} replay repeats the run on real threads",
        counted(tried, "simulated run")
    )))
}
