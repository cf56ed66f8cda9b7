//! The arguments of `lab stress`, `lab hunt` and `lab merge`.

use super::Command;
use super::arguments::{common, refuse_real_threads};
use crate::cli::requests::StressArguments;
use course::{Call, Error, MAKE, Mode, Result, RunShare, Simulation, settings};
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::time::Duration;

/// How long a hunt takes if neither its time nor its number of scenarios is given.
const DEFAULT_HUNT_TIME: Duration = Duration::from_secs(30);

pub(crate) fn stress(call: &Call) -> Result<StressArguments> {
    let mut tests = common(call)?;
    if tests.seed.is_some() {
        return Err(Error::usage(format!(
            "LAB_SEED does not work with {MAKE} stress, where each run has its own seed: unset it"
        )));
    }
    let modes = call.get(settings::MODES).unwrap_or(vec![Mode::Sim]);
    if !modes.contains(&Mode::Sim) && tests.request.simulation != Simulation::default() {
        return Err(Error::usage(
            "simulation settings, such as PREEMPT, need MODE=sim or MODE=both",
        ));
    }
    // The results decide which of these runs are performed.
    tests.runs = Some(NonZeroU32::MAX);
    tests.request.seeds = u32::MAX.to_string().parse().ok();
    tests.request.mode = modes[modes.len() - 1];
    Ok(StressArguments {
        tests,
        modes,
        time: call.get(settings::FOR),
        runs: call.get(settings::N),
        resume: call.is_on(settings::RESUME),
        share: call.get(settings::SHARD).unwrap_or(RunShare::WHOLE),
        hunt_from: None,
    })
}

/// A part or a lab stands for its hunt.
pub(crate) fn hunt(call: &Call) -> Result<StressArguments> {
    refuse_real_threads(call, call.get(settings::MODES).and_then(|mut modes| modes.pop()))?;
    let mut tests = common(call)?;
    let runs = call.get(settings::N);
    let time = call.get(settings::FOR).or(runs.is_none().then_some(DEFAULT_HUNT_TIME));
    let share = call.get(settings::SHARD).unwrap_or(RunShare::WHOLE);
    let seed = call.get(settings::SEED).or(tests.seed.take()).unwrap_or(0);
    let fits = |seed: &u32| seed.checked_add(runs.map_or(1, u32::from)).is_some();
    let Some(seed) = u32::try_from(seed).ok().filter(fits) else {
        return Err(Error::usage(format!(
            "SEED (--seed) is {seed}, but SEED + N must be below 2^32"
        )));
    };
    if tests.part.is_some() {
        return Err(Error::usage("a hunt invents its own tests: leave TEST out"));
    }
    if tests.selectors.is_empty() {
        return Err(Error::usage(course::translated(&format!(
            "no part given: name a part or a lab, as in {MAKE} hunt-2C"
        ))));
    }
    for word in tests.selectors.iter_mut().filter(|word| !word.starts_with("hunt-")) {
        word.insert_str(0, "hunt-");
    }
    Ok(StressArguments { time, runs, share, ..StressArguments::hunt(tests, seed) })
}

pub(crate) fn merge(call: &Call) -> Result<Command> {
    let files = call.words.iter().cloned().flat_map(labos::shell::files_in_argument);
    let files: Vec<PathBuf> = files.map(PathBuf::from).collect();
    if files.is_empty() {
        return Err(Error::usage(format!(
            "no files given: name them, as in {MAKE} merge FILES=\"one.json two.json\""
        )));
    }
    Ok(Command::Merge(files, call.get(settings::JSON)))
}
