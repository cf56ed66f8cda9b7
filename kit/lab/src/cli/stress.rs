//! The arguments of `lab stress` and `lab merge`.

use super::arguments::TestArguments;
use super::parsed::must_be;
use super::{Command, ParsedArgs, UsageError, options, usage_error};
use crate::run::share::RunShare;
use course::{Mode, Simulation};
use std::env;
use std::ffi::OsString;
use std::num::NonZeroU32;
use std::time::Duration;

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
}

pub fn stress(parsed: ParsedArgs) -> Result<StressArguments, UsageError> {
    // MODE is read separately, because only this command accepts `both`.
    let from_user = TestArguments::from_environment(&["MODE"])?;
    if from_user.seed.is_some() {
        return usage_error(
            "LAB_SEED does not work with make stress, where each run has its own seed: unset it",
        );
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
    Ok(StressArguments { tests, modes, time, runs, resume, share })
}

pub fn merge(parsed: ParsedArgs) -> Result<Command, UsageError> {
    let (json, files) = (parsed.get(options::JSON)?, parsed.files());
    if files.is_empty() {
        return usage_error(
            "no files given: name them, as in make merge FILES=\"one.json two.json\"",
        );
    }
    Ok(Command::Merge(files, json))
}
