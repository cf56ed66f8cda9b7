//! The arguments of `lab stress` and `lab merge`.

use super::arguments::TestArguments;
use super::given::must_be;
use super::{Command, Given, Wrong, wrong};
use crate::run::share::Share;
use course::{Mode, Simulation};
use std::env;
use std::ffi::OsString;
use std::num::NonZeroU32;
use std::time::Duration;

pub const OPTIONS: &str = "mode= for= runs= shard= resume backend= part= first jobs= json= \
    time-limit= memory= optimized=";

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
    pub share: Share,
}

pub fn stress(given: Given) -> Result<StressArguments, Wrong> {
    // MODE is read separately, because only this command accepts `both`.
    let by_hand = TestArguments::from_environment(&["MODE"])?;
    if by_hand.seed.is_some() {
        return wrong(
            "LAB_SEED does not work with make stress, where each run has its own seed: unset it",
        );
    }
    let by_variable = |value: OsString| {
        modes(&value.to_string_lossy()).map_err(|wanted| must_be("MODE", &value, wanted))
    };
    let modes = match given.read_with("mode", modes)? {
        None => env::var_os("MODE").map(by_variable).transpose()?,
        modes => modes,
    };
    let modes = modes.unwrap_or(vec![Mode::Sim]);
    let time = given.read_with("for", length)?;
    let runs = given.count("runs").map_err(|it| it.to_string().replacen("RUNS", "N", 1))?;
    let (resume, share) =
        (given.has("resume"), given.read_with("shard", str::parse)?.unwrap_or(Share::WHOLE));
    let mut tests = by_hand.with(given)?;
    if !modes.contains(&Mode::Sim) && tests.request.simulation != Simulation::default() {
        return wrong("simulation settings, such as PREEMPT, need MODE=sim or MODE=both");
    }
    // The results decide which of these runs are performed.
    (tests.runs, tests.request.seeds) = (Some(NonZeroU32::MAX), u32::MAX.to_string().parse().ok());
    tests.request.mode = modes[modes.len() - 1];
    Ok(StressArguments { tests, modes, time, runs, resume, share })
}

pub fn merge(given: Given) -> Result<Command, Wrong> {
    let (json, files) = (given.path("json"), given.files());
    if files.is_empty() {
        return wrong("no files given: name them, as in make merge FILES=\"one.json two.json\"");
    }
    Ok(Command::Merge(files, json))
}

/// The modes that a word selects. `both` selects two.
fn modes(text: &str) -> Result<Vec<Mode>, &'static str> {
    match text {
        "both" => Ok(vec![Mode::Os, Mode::Sim]),
        _ => text.parse().map(|mode| vec![mode]).map_err(|_| "sim, os, process or both"),
    }
}

/// Reads a duration: `30m`.
fn length(text: &str) -> Result<Duration, &'static str> {
    let read = || {
        let (end, unit) = text.char_indices().next_back()?;
        let seconds = [('s', 1), ('m', 60), ('h', 3600)].into_iter().find(|(it, _)| *it == unit)?.1;
        let number: NonZeroU32 = text[..end].parse().ok()?;
        Some(Duration::from_secs(u64::from(number.get()) * seconds))
    };
    read().ok_or("a number of seconds, minutes or hours, such as 90s, 30m or 8h")
}
