//! The step that runs the tests of crossbeam-channel, parking_lot and std with the stand-ins, on
//! real threads and simulated. It copies their code to `target/originals`; none of it is committed.

mod expected;
mod package;
mod rewrite;
mod runs;
mod suites;

use super::Check;
use crate::parallel;
use crate::problem::Problem;
use course::root;
use expected::{Expected, Fails};
use runs::{Comparison, Outcome, PAIRS, Test, compare};
use staff::tree::{about, read_text};
use std::time::Instant;
use suites::Suite;

const LIST: &str = "staff/originals.toml";

/// On real threads, this many tests share a core, unless they are long. They mostly sleep.
const SLEEPERS_PER_CORE: usize = 12;

/// The failures so far.
struct Verdicts {
    expected: Expected,
    /// With another version of Rust, std has other tests than the list describes.
    is_other_rust: bool,
    failed: Vec<(String, Fails)>,
    unexpected: Vec<String>,
}

pub fn their_tests(check: &Check) -> Result<(), Problem> {
    let (mut verdicts, mut suites) = (Verdicts::new()?, suites::all(check)?);
    let began = Instant::now();
    let done = |what| println!("{what}, after {} s", began.elapsed().as_secs());
    let found = package::build(&suites, package::STAND_INS).or_else(|error| {
        let std = suites.pop_if(|suite| suite.name == "std" && verdicts.is_other_rust);
        std.ok_or_else(|| error.clone())?;
        check.skip("std's test suite", &format!("with this version of Rust, {error}"));
        package::build(&suites, package::STAND_INS)
    })?;
    done("built");
    let mut tests = Vec::new();
    for (name, program) in &found {
        match program {
            Ok(program) => tests.push(Test { name, program }),
            Err(errors) => verdicts.fail(name, Fails::ToCompile, errors),
        }
    }
    let cores = parallel::cores();
    let (mut long, mut short) = (Vec::new(), Vec::new());
    for (test, (outcome, is_long)) in
        tests.iter().zip(parallel::map(&tests, cores, |it| it.simulated()))
    {
        if is_long { &mut long } else { &mut short }.push(*test);
        outcome.unwrap_or_else(|output| verdicts.fail(test.name, Fails::Simulated, &output));
    }
    done("simulated");
    let mut doubtful = failures(&short, SLEEPERS_PER_CORE * cores);
    doubtful.extend(failures(&long, 2 * cores));
    done("run on real threads");
    verdicts.judge_real_threads(check, &suites, doubtful)?;

    let passed = |how| tests.len() - verdicts.failed.iter().filter(|it| it.1 == how).count();
    let (real, simulated) = (passed(Fails::OnRealThreads), passed(Fails::Simulated));
    let (all, compiled) = (found.len(), tests.len());
    verdicts.report_outdated(&found.keys().map(String::as_str).collect::<Vec<_>>());
    print!("{all} tests found, {compiled} compile, ");
    println!("{real} pass on real threads, {simulated} pass simulated");
    check.count(real + simulated);
    let advice = format!(" (see above); fix the stand-in, or add the test and a reason to {LIST}");
    Problem::of(&verdicts.unexpected).map_err(|problem| problem.and(&advice))
}

/// Runs tests on real threads, this many at a time. Returns those that fail, with their output.
fn failures<'t>(tests: &[Test<'t>], at_once: usize) -> Vec<(Test<'t>, String)> {
    let outcomes: Vec<Outcome> = parallel::map(tests, at_once, |test| test.on_real_threads());
    tests.iter().zip(outcomes).filter_map(|(test, it)| Some((*test, it.err()?))).collect()
}

impl Verdicts {
    fn new() -> Result<Verdicts, String> {
        let path = root().join(LIST);
        let expected: Expected = toml::from_str(&read_text(&path)?).map_err(about(&path))?;
        let version = suites::ask_rustc("--version");
        let is_other_rust = !version.starts_with(&format!("rustc {}.", expected.rust));
        Ok(Verdicts { expected, is_other_rust, failed: Vec::new(), unexpected: Vec::new() })
    }

    fn is_excused(&self, test: &str) -> bool {
        self.is_other_rust && test.starts_with("std::")
    }

    fn fail(&mut self, test: &str, how: Fails, output: &str) {
        self.failed.push((test.to_owned(), how));
        if self.expected.contains(test, how) {
            return;
        }
        let what = match how {
            Fails::ToCompile => format!("{test} does not compile"),
            Fails::OnRealThreads => format!("{test} fails on real threads"),
            Fails::Simulated | Fails::WithSomeSeeds => format!("{test} fails simulated"),
        };
        if self.is_excused(test) {
            println!("NOTICE: {what}, but {LIST} describes Rust {}", self.expected.rust);
        } else {
            println!("\n{what}: {output}\n");
            self.unexpected.push(what);
        }
    }

    /// Decides which failures on real threads are the stand-ins' fault. The originals are built
    /// only if a test also fails twice when it runs alone.
    fn judge_real_threads(
        &mut self,
        check: &Check,
        suites: &[Suite],
        doubtful: Vec<(Test, String)>,
    ) -> Result<(), String> {
        let mut originals = None;
        for (test, output) in doubtful {
            let (name, passes) = (test.name, || test.on_real_threads().is_ok());
            let mut comparison = Comparison::OnlyOursFails;
            // A comparison can take long, so it is left out if it cannot change the step's verdict.
            if self.expected.contains(name, Fails::OnRealThreads) {
                // One failure confirms the list.
            } else if passes() || passes() {
                comparison = Comparison::Passed;
            } else if self.unexpected.is_empty() && !self.is_excused(name) {
                println!("comparing {name} with the original, up to {PAIRS} times");
                if originals.is_none() {
                    originals = Some(package::build(suites, package::ORIGINALS)?);
                }
                let program = originals.as_ref().and_then(|it| it.get(name)?.as_ref().ok());
                let original = program.map(|program| Test { name, program });
                comparison =
                    compare(passes, || original.is_some_and(|it| it.on_real_threads().is_ok()));
            }
            match comparison {
                Comparison::Passed => {
                    let start: Vec<&str> = output.lines().skip(1).take(3).collect();
                    println!("NOTICE: {name} passed only when repeated:{}", start.join(" "));
                }
                Comparison::OnlyOursFails => self.fail(name, Fails::OnRealThreads, &output),
                Comparison::BothFail => {
                    self.failed.push((name.to_owned(), Fails::OnRealThreads));
                    check.skip(name, "it also fails with the original; is the machine busy?");
                }
            }
        }
        Ok(())
    }

    fn report_outdated(&self, tests: &[&str]) {
        let has_std = tests.iter().any(|test| test.starts_with("std::"));
        let failed = |test: &str, how| self.failed.contains(&(test.to_owned(), how));
        let notices = self.expected.outdated(tests, failed).into_iter();
        for notice in notices.filter(|it| has_std || !it.contains("std::")) {
            println!("NOTICE: {notice}; update {LIST}");
        }
    }
}
