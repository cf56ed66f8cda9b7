//! The arguments of the commands that run tests: `lab test`, `lab replay` and `lab shrink`.

use super::{selection, with_latest_followed};
use crate::cli::requests::{SEEDS, TestArguments};
use course::{
    Call, Error, MAKE, MEMORY_MIB, Mode, Result, Role, Seeds, Source, TIME_LIMIT_SECONDS,
    TestRequest, settings,
};
use std::num::NonZeroU32;

/// For `test`, `sim`, `beyond` and MIT's targets.
pub(crate) fn test(call: &Call) -> Result<TestArguments> {
    let mut arguments = with_seeds(call)?;
    if !["sim", "beyond"].contains(&call.command.name) {
        return resolve_mode(arguments, mode_of_flag(call));
    }
    refuse_real_threads(call, call.get(settings::MODE))?;
    if call.get(settings::SEED).is_none() && arguments.request.seeds.is_none() {
        arguments.seed = None;
        arguments.request.seeds = SEEDS.to_string().parse().ok();
    }
    arguments.with_scenarios |= call.command.name == "sim";
    resolve_mode(arguments, Some(Mode::Sim))
}

/// The stages of `lab finish` choose their modes and seeds themselves.
pub(crate) fn finish(call: &Call) -> Result<TestArguments> {
    let arguments = TestArguments { seed: None, ..common(call)? };
    let setting = arguments.request.simulation.iter().find(|(name, _)| *name != "ALONE");
    if let Some((name, _)) = setting {
        return Err(Error::usage(format!(
            "{MAKE} finish uses the usual simulation: leave {name} out"
        )));
    }
    Ok(arguments)
}

/// For `lab replay` and `lab shrink`, which only simulate.
pub(crate) fn simulated(call: &Call) -> Result<TestArguments> {
    refuse_real_threads(call, call.get(settings::MODE))?;
    let mode = mode_of_flag(call).unwrap_or(Mode::Sim);
    let arguments = resolve_mode(with_seeds(call)?, Some(mode))?;
    if mode != Mode::Sim && arguments.seed.is_some() {
        return Err(Error::usage(
            "replay and shrink always simulate a seed: leave out --mode, or use lab test",
        ));
    }
    Ok(arguments)
}

/// Refuses `MODE` for a target that only simulates.
pub(crate) fn refuse_real_threads(call: &Call, mode: Option<Mode>) -> Result<()> {
    let command = call.command.name;
    match mode.filter(|_| call.target.is_some()) {
        None | Some(Mode::Sim) => Ok(()),
        Some(mode) => Err(Error::usage(format!(
            "{MAKE} {command} always simulates: leave MODE={mode} out, or use {MAKE} test"
        ))),
    }
}

/// The flag is binding, while `SEEDS` and `CHECK` override the variable.
fn mode_of_flag(call: &Call) -> Option<Mode> {
    call.get(settings::MODE).filter(|_| call.source(&settings::MODE.row) == Some(Source::Flag))
}

fn with_seeds(call: &Call) -> Result<TestArguments> {
    let mut arguments = common(call)?;
    arguments.request.seeds = call.get(settings::SEEDS);
    if call.get(settings::SEED).is_some() || arguments.request.seeds.is_some() {
        arguments.seed = call.get(settings::SEED);
    }
    Ok(arguments)
}

/// Returns the selected tests, and the settings that need no more than their values.
pub(crate) fn common(call: &Call) -> Result<TestArguments> {
    let (selectors, part) = selection(call)?;
    let mut request = request(call)?;
    Ok(TestArguments {
        selectors,
        part,
        seed: request.seeds.take().map(Seeds::first),
        request,
        check_determinism: call.get(settings::CHECK).is_some(),
        choices: call.get(settings::RECORD).map(with_latest_followed),
        jobs: call.get(settings::JOBS),
        runs: call.get(settings::RUNS),
        json: call.get(settings::JSON).map(with_latest_followed),
        first: call.is_on(settings::FIRST),
        keep: call.is_on(settings::KEEP) || call.is_on(settings::NOCAPTURE),
        skips_reports: call.get(settings::REPORTS) == Some(false),
        skips_look: call.get(settings::ADVICE) == Some(false),
        shows_printed: call.is_on(settings::NOCAPTURE),
        with_scenarios: call.is_on(settings::SCENARIOS),
        optimized: call.get(settings::OPTIMIZED),
        is_stage: false,
        outlook: None,
    })
}

/// Returns what the user asks of every test's process.
pub(crate) fn request(call: &Call) -> Result<TestRequest> {
    // If a test started this process, these variables belong to that test.
    let is_of_a_test = |name: &str| ["LAB_CHILD", "LAB_HOST"].contains(&name);
    let variable = |name: &str| call.variable(name).filter(|_| !is_of_a_test(name));
    let mut request =
        TestRequest::from_variables(variable).map_err(|it| Error::usage(it.problem))?;
    if let Some(backend) = call.get(settings::BACKEND) {
        request.simulation = request.simulation.with("BACKEND", &backend);
    }
    let time_limit = call.get(settings::TIME_LIMIT).or(request.time_limit_seconds);
    Ok(TestRequest {
        role: Role::Child,
        time_limit_seconds: time_limit.or(Some(TIME_LIMIT_SECONDS)),
        memory_mib: call.get(settings::MEMORY).or(request.memory_mib).or(Some(MEMORY_MIB)),
        log_filter: call.get(settings::LOG),
        log_file: None,
        scenario: None,
        ..request
    })
}

/// Determines the mode, and refuses arguments that contradict it or each other. `--seeds` and
/// `--check` select simulation.
fn resolve_mode(mut arguments: TestArguments, mode: Option<Mode>) -> Result<TestArguments> {
    let request = &mut arguments.request;
    let simulates = request.seeds.is_some() || arguments.check_determinism;
    request.mode = mode.unwrap_or(if simulates { Mode::Sim } else { request.mode });
    let setting = request.simulation.iter().next().map(|(name, _)| name);
    match (request.mode, request.seeds, arguments.seed) {
        (Mode::Os | Mode::Process, ..) if simulates => {
            return Err(Error::usage(
                "SEEDS (--seeds) and CHECK (--check) need MODE=sim (--mode sim)",
            ));
        }
        (Mode::Os | Mode::Process, ..) if setting.is_some() => {
            let setting = setting.unwrap_or_default();
            return Err(Error::usage(format!("{setting} needs MODE=sim (--mode sim)")));
        }
        (Mode::Sim, ..) if arguments.runs.is_some_and(|runs| runs != NonZeroU32::MIN) => {
            return Err(Error::usage(
                "RUNS (--runs) needs real threads; with MODE=sim, use SEEDS (--seeds)",
            ));
        }
        (_, Some(_), Some(_)) => {
            return Err(Error::usage(
                "SEED (--seed) and SEEDS (--seeds) are mutually exclusive: set only one",
            ));
        }
        (Mode::Sim, None, Some(seed)) => request.seeds = Some(Seeds::one(seed)),
        _ => {}
    }
    Ok(arguments)
}
