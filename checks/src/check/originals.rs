//! The step that runs the tests of crossbeam-channel, parking_lot and std with the stand-ins, on
//! real threads and simulated. It copies their code to `target/originals`; none of it is committed.

mod expected;
mod package;
mod rewrite;
mod runs;
mod suites;

use super::CheckRun;
use checks::tree::read_text;
use course::{Error, Result, about, root};
use expected::{ExpectedFailures, FailureMode};
use runs::{Comparison, MAX_COMPARISONS, TestResult, UpstreamTest, compare_with_original};
use staff::parallel;
use std::time::Instant;
use suites::Suite;

const EXPECTED_FAILURES_FILE: &str = "checks/originals.toml";

/// On real threads, this many tests share a core, unless they are long. They mostly sleep.
const SHORT_TESTS_PER_CORE: usize = 12;

/// The failures so far.
struct FailureTally {
    expected: ExpectedFailures,
    /// With another version of Rust, std has other tests than the list describes.
    is_other_rust: bool,
    failed: Vec<(String, FailureMode)>,
    unexpected: Vec<String>,
}

pub fn run_upstream_tests(check: &CheckRun) -> Result<()> {
    let (mut verdicts, mut suites) = (FailureTally::new()?, suites::load_suites(check)?);
    let began = Instant::now();
    let done = |what| println!("{what}, after {} s", began.elapsed().as_secs());
    let found = package::build(&suites, package::STAND_INS).or_else(|error| {
        let std = suites.pop_if(|suite| suite.name == "std" && verdicts.is_other_rust);
        std.ok_or_else(|| error.clone())?;
        check.leave_open("std's test suite", &format!("with this version of Rust, {error}"));
        package::build(&suites, package::STAND_INS)
    })?;
    done("built");
    let mut tests = Vec::new();
    for (name, program) in &found {
        match program {
            Ok(program) => tests.push(UpstreamTest { name, program }),
            Err(errors) => verdicts.record_failure(name, FailureMode::ToCompile, &errors.message),
        }
    }
    let cores = parallel::cores();
    let (mut long, mut short) = (Vec::new(), Vec::new());
    for (test, (outcome, is_long)) in
        tests.iter().zip(parallel::map(&tests, cores, |it| it.run_simulated()))
    {
        if is_long { &mut long } else { &mut short }.push(*test);
        outcome.unwrap_or_else(|output| {
            verdicts.record_failure(test.name, FailureMode::Simulated, &output.message)
        });
    }
    done("simulated");
    let mut doubtful = failures_on_real_threads(&short, SHORT_TESTS_PER_CORE * cores);
    doubtful.extend(failures_on_real_threads(&long, 2 * cores));
    done("run on real threads");
    verdicts.judge_real_threads(check, &suites, doubtful)?;

    let passed = |how| tests.len() - verdicts.failed.iter().filter(|it| it.1 == how).count();
    let (real, simulated) = (passed(FailureMode::OnRealThreads), passed(FailureMode::Simulated));
    let (all, compiled) = (found.len(), tests.len());
    verdicts.report_outdated(&found.keys().map(String::as_str).collect::<Vec<_>>());
    print!("{all} tests found, {compiled} compile, ");
    println!("{real} pass on real threads, {simulated} pass simulated");
    check.add_passed(real + simulated);
    let advice = format!(
        " (see above); fix the stand-in, or add the test and a reason to {EXPECTED_FAILURES_FILE}"
    );
    Error::of(&verdicts.unexpected).map_err(|problem| problem.and(&advice))
}

/// Runs tests on real threads, this many at a time. Returns those that fail, with their output.
fn failures_on_real_threads<'t>(
    tests: &[UpstreamTest<'t>],
    at_once: usize,
) -> Vec<(UpstreamTest<'t>, String)> {
    let outcomes: Vec<TestResult> =
        parallel::map(tests, at_once, |test| test.run_on_real_threads());
    tests.iter().zip(outcomes).filter_map(|(test, it)| Some((*test, it.err()?.message))).collect()
}

impl FailureTally {
    fn new() -> Result<FailureTally> {
        let path = root().join(EXPECTED_FAILURES_FILE);
        let expected: ExpectedFailures =
            toml::from_str(&read_text(&path)?).map_err(about(&path))?;
        let version = suites::query_rustc("--version");
        let is_other_rust = !version.starts_with(&format!("rustc {}.", expected.rust));
        Ok(FailureTally { expected, is_other_rust, failed: Vec::new(), unexpected: Vec::new() })
    }

    fn is_from_other_rust(&self, test: &str) -> bool {
        self.is_other_rust && test.starts_with("std::")
    }

    fn record_failure(&mut self, test: &str, how: FailureMode, output: &str) {
        self.failed.push((test.to_owned(), how));
        if self.expected.contains(test, how) {
            return;
        }
        let what = match how {
            FailureMode::ToCompile => format!("{test} does not compile"),
            FailureMode::OnRealThreads => format!("{test} fails on real threads"),
            FailureMode::Simulated | FailureMode::WithSomeSeeds => {
                format!("{test} fails simulated")
            }
        };
        if self.is_from_other_rust(test) {
            println!(
                "NOTICE: {what}, but {EXPECTED_FAILURES_FILE} describes Rust {}",
                self.expected.rust
            );
        } else {
            println!("\n{what}: {output}\n");
            self.unexpected.push(what);
        }
    }

    /// Decides which failures on real threads are the stand-ins' fault. The originals are built
    /// only if a test also fails twice when it runs alone.
    fn judge_real_threads(
        &mut self,
        check: &CheckRun,
        suites: &[Suite],
        doubtful: Vec<(UpstreamTest, String)>,
    ) -> Result<()> {
        let mut originals = None;
        for (test, output) in doubtful {
            let (name, passes) = (test.name, || test.run_on_real_threads().is_ok());
            let mut comparison = Comparison::OnlyOursFails;
            // A comparison can take long, so it is left out if it cannot change the step's verdict.
            if self.expected.contains(name, FailureMode::OnRealThreads) {
                // One failure confirms the list.
            } else if passes() || passes() {
                comparison = Comparison::Passed;
            } else if self.unexpected.is_empty() && !self.is_from_other_rust(name) {
                println!("comparing {name} with the original, up to {MAX_COMPARISONS} times");
                if originals.is_none() {
                    originals = Some(package::build(suites, package::ORIGINALS)?);
                }
                let program = originals.as_ref().and_then(|it| it.get(name)?.as_ref().ok());
                let original = program.map(|program| UpstreamTest { name, program });
                comparison = compare_with_original(passes, || {
                    original.is_some_and(|it| it.run_on_real_threads().is_ok())
                });
            }
            match comparison {
                Comparison::Passed => {
                    let start: Vec<&str> = output.lines().skip(1).take(3).collect();
                    println!("NOTICE: {name} passed only when repeated:{}", start.join(" "));
                }
                Comparison::OnlyOursFails => {
                    self.record_failure(name, FailureMode::OnRealThreads, &output)
                }
                Comparison::BothFail => {
                    self.failed.push((name.to_owned(), FailureMode::OnRealThreads));
                    check.leave_open(name, "it also fails with the original; is the machine busy?");
                }
            }
        }
        Ok(())
    }

    fn report_outdated(&self, tests: &[&str]) {
        let has_std = tests.iter().any(|test| test.starts_with("std::"));
        let failed = |test: &str, how| self.failed.contains(&(test.to_owned(), how));
        let notices = self.expected.outdated_entries(tests, failed).into_iter();
        for notice in notices.filter(|it| has_std || !it.contains("std::")) {
            println!("NOTICE: {notice}; update {EXPECTED_FAILURES_FILE}");
        }
    }
}
