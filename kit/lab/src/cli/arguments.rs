//! The arguments of the commands that run tests: `lab test`, `lab replay` and `lab shrink`.

use super::{Given, Wrong, wrong};
use course::{MEMORY_MIB, Mode, Role, SETTINGS, Seeds, TIME_LIMIT_SECONDS, TestRequest};
use std::env;
use std::num::NonZeroU32;
use std::path::PathBuf;

pub const OPTIONS: &str = "mode= seeds= check= runs= choices= seed= keep backend= part= first \
    jobs= json= time-limit= memory= optimized=";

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
    /// A file of recorded choices that the simulation follows.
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
    /// Whether to run the optimized build. By default, the amount of work decides.
    pub optimized: Option<bool>,
}

/// Reads the words after `lab test`.
pub fn test(given: Given) -> Result<TestArguments, Wrong> {
    if given.has("choices") {
        return wrong("CHOICES (--choices) works only with make replay (lab replay)");
    }
    let mode = given.read_with("mode", str::parse)?;
    tests(given)?.settle(mode)
}

/// Reads the words after `lab replay` and `lab shrink`, which only simulate.
pub fn simulated(given: Given) -> Result<TestArguments, Wrong> {
    if given.has("part") {
        return wrong("--part works only with lab test and lab stress");
    }
    if given.has("first") {
        return wrong("FIRST (--first) works only with make test, make sim and make stress");
    }
    let mode = given.read_with("mode", str::parse)?.unwrap_or(Mode::Sim);
    let arguments = tests(given)?.settle(Some(mode))?;
    if mode != Mode::Sim && arguments.seed.is_some() {
        return wrong(
            "replay and shrink always simulate a seed: leave out --mode, or use lab test",
        );
    }
    Ok(arguments)
}

fn tests(given: Given) -> Result<TestArguments, Wrong> {
    let mut arguments = TestArguments::from_environment(&[])?;
    let seed = |text: &str| text.parse().map_err(|_| "a whole number below 2^64");
    let seed = given.read_with("seed", seed)?;
    let seeds = given.value("seeds").map(|text| seeds(&text.to_string_lossy())).transpose()?;
    if seed.is_some() || seeds.is_some() {
        (arguments.seed, arguments.request.seeds) = (seed, seeds);
    }
    let check = |text: &str| if text == "determinism" { Ok(()) } else { Err("determinism") };
    let arguments = TestArguments {
        check_determinism: given.read_with("check", check)?.is_some(),
        runs: given.count("runs")?,
        choices: given.path("choices"),
        keep: given.has("keep"),
        ..arguments
    };
    arguments.with(given)
}

impl TestArguments {
    /// Reads the settings in the environment, without the `ignored` ones. Options override them. No
    /// test is selected yet.
    pub fn from_environment(ignored: &[&str]) -> Result<TestArguments, Wrong> {
        // If a test started this process, these variables belong to that test.
        let is_of_a_test = |name: &str| ["LAB_CHILD", "LAB_HOST"].contains(&name);
        let is_ignored = |name: &str| ignored.contains(&name) || is_of_a_test(name);
        let variable = |name: &str| env::var_os(name).filter(|_| !is_ignored(name));
        let by_hand = TestRequest::from_variables(variable).map_err(|it| it.problem)?;
        let request = TestRequest {
            role: Role::Child,
            seeds: None,
            time_limit_seconds: by_hand.time_limit_seconds.or(Some(TIME_LIMIT_SECONDS)),
            memory_mib: by_hand.memory_mib.or(Some(MEMORY_MIB)),
            log_file: None,
            ..by_hand
        };
        let seed = by_hand.seeds.map(Seeds::first);
        Ok(TestArguments { request, seed, ..TestArguments::default() })
    }

    /// Adds the selected tests, and the options that all commands for running tests share.
    pub fn with(self, given: Given) -> Result<TestArguments, Wrong> {
        let mut request = self.request;
        let backend = SETTINGS.iter().find(|setting| setting.name == "BACKEND");
        let read = |text: &str| backend.expect("BACKEND is in the table").read(text);
        if let Some(backend) = given.read_with("backend", read)? {
            request.simulation = request.simulation.with("BACKEND", &backend);
        }
        let optimized = given.read_with("optimized", |text| match text {
            "0" | "1" => Ok(text == "1"),
            _ => Err("0 or 1"),
        })?;
        let jobs = given.count("jobs")?;
        request.time_limit_seconds = given.count("time-limit")?.or(request.time_limit_seconds);
        request.memory_mib = given.count("memory")?.or(request.memory_mib);
        Ok(TestArguments {
            request,
            part: given.text("part"),
            first: given.has("first"),
            jobs,
            optimized,
            json: given.path("json"),
            selectors: given.words()?,
            ..self
        })
    }

    /// Determines the mode, and refuses arguments that contradict it or each other. `--seeds` and
    /// `--check` select simulation.
    fn settle(mut self, mode: Option<Mode>) -> Result<TestArguments, Wrong> {
        let request = &mut self.request;
        let simulates = request.seeds.is_some() || self.check_determinism;
        request.mode = mode.unwrap_or(if simulates { Mode::Sim } else { request.mode });
        let setting = request.simulation.iter().next().map(|(name, _)| name);
        match (request.mode, request.seeds, self.seed) {
            (Mode::Os | Mode::Process, ..) if simulates => {
                return wrong("SEEDS (--seeds) and CHECK (--check) need MODE=sim (--mode sim)");
            }
            (Mode::Os | Mode::Process, ..) if setting.is_some() => {
                let setting = setting.unwrap_or_default();
                return Err(format!("{setting} needs MODE=sim (--mode sim)").into());
            }
            (Mode::Sim, ..) if self.runs.is_some_and(|runs| runs != NonZeroU32::MIN) => {
                return wrong(
                    "RUNS (--runs) needs real threads; with MODE=sim, use SEEDS (--seeds)",
                );
            }
            (_, Some(_), Some(_)) => {
                return wrong(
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

fn seeds(text: &str) -> Result<Seeds, Wrong> {
    match text.parse::<Seeds>() {
        Ok(seeds) if seeds.count().is_some() => Ok(seeds),
        Ok(_) => wrong("SEEDS (--seeds): at most 4294967295 seeds are possible"),
        Err(problem) => Err(format!("SEEDS (--seeds): {problem}").into()),
    }
}
