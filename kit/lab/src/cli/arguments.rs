//! The arguments of the commands that run tests: `lab test`, `lab replay` and `lab shrink`.

use super::{ParsedArgs, UsageError, options, usage_error};
use course::{MAKE, MEMORY_MIB, Mode, Role, Seeds, TIME_LIMIT_SECONDS, TestRequest};
use std::env;
use std::num::NonZeroU32;
use std::path::PathBuf;

#[derive(Debug, Clone, Default, PartialEq)]
pub struct TestArguments {
    /// Parts, labs and names of tests to run.
    pub selectors: Vec<String>,
    /// All selected tests must belong to this part or lab.
    pub part: Option<String>,
    /// The request that every test process receives: the mode, the seeds to simulate each test with
    /// (without them, each test draws one), the limits and what to log.
    pub request: TestRequest,
    /// The seed of every run on real threads. Without it, each run draws its own.
    pub seed: Option<u64>,
    pub check_determinism: bool,
    /// The record to follow: the choices of a simulated run, or that of a run on real threads.
    pub choices: Option<PathBuf>,
    /// How many tests run at a time. By default, the number of cores decides.
    pub jobs: Option<NonZeroU32>,
    /// How often each test runs on real threads. The default is once.
    pub runs: Option<NonZeroU32>,
    pub json: Option<PathBuf>,
    /// Whether to stop at the first failure.
    pub first: bool,
    /// Whether to keep the files of runs that passed.
    pub keep: bool,
    /// Whether failures are only counted, without the work that their reports need.
    pub skips_reports: bool,
    /// Whether to show the lines that the solution prints.
    pub shows_printed: bool,
    /// Whether the student's scenarios run with the parts that the selectors name.
    pub with_scenarios: bool,
    /// Whether to run the optimized build. By default, the amount of work decides.
    pub optimized: Option<bool>,
    /// Whether this is a stage of `lab finish`, which says little unless it fails.
    pub is_stage: bool,
}

/// Reads the words after `lab test`.
pub fn test(parsed: ParsedArgs) -> Result<TestArguments, UsageError> {
    if parsed.has(options::RECORD) {
        return usage_error(&format!(
            "RECORD (--record) works only with {MAKE} replay (lab replay)"
        ));
    }
    if parsed.has(options::CHOICES) {
        return usage_error(&format!(
            "CHOICES (--choices) works only with {MAKE} replay (lab replay)"
        ));
    }
    let mode = parsed.get(options::MODE)?;
    parse_test_options(parsed)?.resolve_mode(mode)
}

/// Reads the words after `lab finish`. Its stages choose their modes and seeds themselves.
pub fn finish(parsed: ParsedArgs) -> Result<TestArguments, UsageError> {
    let arguments = TestArguments::from_environment(&["MODE", "LAB_SEED"])?.with(parsed)?;
    let setting = arguments.request.simulation.iter().find(|(name, _)| *name != "ALONE");
    if let Some((name, _)) = setting {
        return Err(format!("{MAKE} finish uses the usual simulation: leave {name} out").into());
    }
    Ok(arguments)
}

/// Reads the words after `lab replay` and `lab shrink`, which only simulate.
pub fn simulated(parsed: ParsedArgs) -> Result<TestArguments, UsageError> {
    if parsed.has(options::PART) {
        return usage_error("--part works only with lab test and lab stress");
    }
    if parsed.has(options::FIRST) {
        return usage_error(&format!(
            "FIRST (--first) works only with {MAKE} test, {MAKE} sim and {MAKE} stress"
        ));
    }
    if parsed.has(options::REPORTS) {
        return usage_error(&format!(
            "REPORTS (--reports) works only with {MAKE} test, sim and beyond"
        ));
    }
    let mode = parsed.get(options::MODE)?.unwrap_or(Mode::Sim);
    let arguments = parse_test_options(parsed)?.resolve_mode(Some(mode))?;
    if mode != Mode::Sim && arguments.seed.is_some() {
        return usage_error(
            "replay and shrink always simulate a seed: leave out --mode, or use lab test",
        );
    }
    Ok(arguments)
}

fn parse_test_options(parsed: ParsedArgs) -> Result<TestArguments, UsageError> {
    let mut arguments = TestArguments::from_environment(&[])?;
    let seed = parsed.get(options::SEED)?;
    let seeds = parsed.get(options::SEEDS)?.map(|text| parse_seeds(&text)).transpose()?;
    if seed.is_some() || seeds.is_some() {
        (arguments.seed, arguments.request.seeds) = (seed, seeds);
    }
    let arguments = TestArguments {
        check_determinism: parsed.get(options::CHECK)?.is_some(),
        runs: parsed.get(options::RUNS)?,
        choices: parsed.get(options::RECORD)?.or(parsed.get(options::CHOICES)?),
        keep: parsed.has(options::KEEP) || parsed.has(options::NOCAPTURE),
        skips_reports: parsed.get(options::REPORTS)? == Some(false),
        shows_printed: parsed.has(options::NOCAPTURE),
        with_scenarios: parsed.has(options::SCENARIOS),
        ..arguments
    };
    arguments.with(parsed)
}

impl TestArguments {
    /// Reads the settings in the environment, without the `ignored` ones. Options override them. No
    /// test is selected yet.
    pub fn from_environment(ignored: &[&str]) -> Result<TestArguments, UsageError> {
        // If a test started this process, these variables belong to that test.
        let is_of_a_test = |name: &str| ["LAB_CHILD", "LAB_HOST"].contains(&name);
        let is_ignored = |name: &str| ignored.contains(&name) || is_of_a_test(name);
        let variable = |name: &str| env::var_os(name).filter(|_| !is_ignored(name));
        let from_user = TestRequest::from_variables(variable).map_err(|it| it.problem)?;
        let request = TestRequest {
            role: Role::Child,
            seeds: None,
            time_limit_seconds: from_user.time_limit_seconds.or(Some(TIME_LIMIT_SECONDS)),
            memory_mib: from_user.memory_mib.or(Some(MEMORY_MIB)),
            log_file: None,
            scenario: None,
            ..from_user
        };
        let seed = from_user.seeds.map(Seeds::first);
        Ok(TestArguments { request, seed, ..TestArguments::default() })
    }

    /// Adds the selected tests, and the options that all commands for running tests share.
    pub fn with(self, parsed: ParsedArgs) -> Result<TestArguments, UsageError> {
        let mut request = self.request;
        if let Some(backend) = parsed.get(options::BACKEND)? {
            request.simulation = request.simulation.with("BACKEND", &backend);
        }
        request.time_limit_seconds =
            parsed.get(options::TIME_LIMIT)?.or(request.time_limit_seconds);
        request.memory_mib = parsed.get(options::MEMORY)?.or(request.memory_mib);
        Ok(TestArguments {
            request,
            part: parsed.get(options::PART)?,
            first: parsed.has(options::FIRST),
            optimized: parsed.get(options::OPTIMIZED)?,
            jobs: parsed.get(options::JOBS)?,
            json: parsed.get(options::JSON)?,
            selectors: parsed.words()?,
            ..self
        })
    }

    /// Determines the mode, and refuses arguments that contradict it or each other. `--seeds` and
    /// `--check` select simulation.
    fn resolve_mode(mut self, mode: Option<Mode>) -> Result<TestArguments, UsageError> {
        let request = &mut self.request;
        let simulates = request.seeds.is_some() || self.check_determinism;
        request.mode = mode.unwrap_or(if simulates { Mode::Sim } else { request.mode });
        let setting = request.simulation.iter().next().map(|(name, _)| name);
        match (request.mode, request.seeds, self.seed) {
            (Mode::Os | Mode::Process, ..) if simulates => {
                return usage_error(
                    "SEEDS (--seeds) and CHECK (--check) need MODE=sim (--mode sim)",
                );
            }
            (Mode::Os | Mode::Process, ..) if setting.is_some() => {
                let setting = setting.unwrap_or_default();
                return Err(format!("{setting} needs MODE=sim (--mode sim)").into());
            }
            (Mode::Sim, ..) if self.runs.is_some_and(|runs| runs != NonZeroU32::MIN) => {
                return usage_error(
                    "RUNS (--runs) needs real threads; with MODE=sim, use SEEDS (--seeds)",
                );
            }
            (_, Some(_), Some(_)) => {
                return usage_error(
                    "SEED (--seed) and SEEDS (--seeds) are mutually exclusive: set only one",
                );
            }
            (Mode::Sim, None, Some(seed)) => request.seeds = Some(Seeds::one(seed)),
            _ => {}
        }
        Ok(self)
    }

    /// How often each test runs. In simulation, this is the number of seeds.
    pub fn runs(&self) -> u32 {
        match self.request.mode {
            Mode::Os | Mode::Process => self.runs.map_or(1, NonZeroU32::get),
            Mode::Sim => self.request.seeds.and_then(Seeds::count).unwrap_or(1),
        }
    }
}

fn parse_seeds(text: &str) -> Result<Seeds, UsageError> {
    match text.parse::<Seeds>() {
        Ok(seeds) if seeds.count().is_some() => Ok(seeds),
        Ok(_) => usage_error("SEEDS (--seeds): at most 4294967295 seeds are possible"),
        Err(problem) => Err(format!("SEEDS (--seeds): {problem}").into()),
    }
}
