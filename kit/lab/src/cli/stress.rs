//! The arguments of `lab stress`, `lab hunt` and `lab merge`.

use super::arguments::TestArguments;
use super::parsed::must_be;
use super::{Command, ParsedArgs, UsageError, options, usage_error};
use crate::run::share::RunShare;
use course::{MAKE, Mode, Simulation};
use std::env;
use std::ffi::OsString;
use std::num::NonZeroU32;
use std::time::Duration;

/// How long a hunt takes if neither its time nor its number of scenarios is given.
const DEFAULT_HUNT_TIME: Duration = Duration::from_secs(30);

#[derive(Debug, PartialEq)]
pub struct StressArguments {
    pub tests: TestArguments,
    /// The modes, which take turns.
    pub modes: Vec<Mode>,
    pub time: Option<Duration>,
    /// How often each test runs, on all machines together.
    pub runs: Option<NonZeroU32>,
    pub resume: bool,
    /// The share of the runs that this machine performs.
    pub share: RunShare,
    /// The seed of a hunt's first scenario. `None` for `lab stress`.
    pub hunt_from: Option<u32>,
}

pub fn stress(parsed: ParsedArgs) -> Result<StressArguments, UsageError> {
    // MODE is read separately, because only this command accepts `both`.
    let from_user = TestArguments::from_environment(&["MODE"])?;
    if from_user.seed.is_some() {
        return usage_error(&format!(
            "LAB_SEED does not work with {MAKE} stress, where each run has its own seed: unset it"
        ));
    }
    let parse =
        |it: OsString| (options::MODES.parse)(&it).map_err(|why| must_be("MODE", &it, &why));
    let modes = match parsed.get(options::MODES)? {
        None => env::var_os("MODE").map_or(Ok(vec![Mode::Sim]), parse)?,
        Some(modes) => modes,
    };
    let (time, runs) = (parsed.get(options::FOR)?, parsed.get(options::STRESS_RUNS)?);
    let share = parsed.get(options::SHARD)?.unwrap_or(RunShare::WHOLE);
    let resume = parsed.has(options::RESUME);
    let mut tests = from_user.with(parsed)?;
    if !modes.contains(&Mode::Sim) && tests.request.simulation != Simulation::default() {
        return usage_error("simulation settings, such as PREEMPT, need MODE=sim or MODE=both");
    }
    // The results decide which of these runs are performed.
    (tests.runs, tests.request.seeds) = (Some(NonZeroU32::MAX), u32::MAX.to_string().parse().ok());
    tests.request.mode = modes[modes.len() - 1];
    Ok(StressArguments { tests, modes, time, runs, resume, share, hunt_from: None })
}

/// Reads the words after `lab hunt`. A part or a lab stands for its hunt.
pub fn hunt(parsed: ParsedArgs) -> Result<StressArguments, UsageError> {
    let from_user = TestArguments::from_environment(&["MODE"])?;
    let (time, runs) = (parsed.get(options::FOR)?, parsed.get(options::STRESS_RUNS)?);
    let time = time.or(runs.is_none().then_some(DEFAULT_HUNT_TIME));
    let share = parsed.get(options::SHARD)?.unwrap_or(RunShare::WHOLE);
    let seed = parsed.get(options::SEED)?.or(from_user.seed).unwrap_or(0);
    let fits = |seed: &u32| seed.checked_add(runs.map_or(1, u32::from)).is_some();
    let Some(seed) = u32::try_from(seed).ok().filter(fits) else {
        return Err(format!("SEED (--seed) is {seed}, but SEED + N must be below 2^32").into());
    };
    let mut tests = TestArguments { seed: None, ..from_user }.with(parsed)?;
    if tests.selectors.is_empty() {
        return usage_error(&course::translated(&format!(
            "no part given: name a part or a lab, as in {MAKE} hunt-2C"
        )));
    }
    for word in tests.selectors.iter_mut().filter(|word| !word.starts_with("hunt-")) {
        word.insert_str(0, "hunt-");
    }
    Ok(StressArguments { time, runs, share, ..StressArguments::hunt(tests, seed) })
}

impl StressArguments {
    /// A hunt without an end, from this seed.
    pub fn hunt(mut tests: TestArguments, seed: u32) -> StressArguments {
        tests.runs = Some(NonZeroU32::MAX);
        tests.request.seeds = u32::MAX.to_string().parse().ok();
        tests.request.mode = Mode::Sim;
        StressArguments {
            tests,
            modes: vec![Mode::Sim],
            time: None,
            runs: None,
            resume: false,
            share: RunShare::WHOLE,
            hunt_from: Some(seed),
        }
    }
}

pub fn merge(parsed: ParsedArgs) -> Result<Command, UsageError> {
    let (json, files) = (parsed.get(options::JSON)?, parsed.files());
    if files.is_empty() {
        return usage_error(&format!(
            "no files given: name them, as in {MAKE} merge FILES=\"one.json two.json\""
        ));
    }
    Ok(Command::Merge(files, json))
}
