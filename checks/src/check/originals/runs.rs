//! Runs a test in a process of its own, simulated or on real threads.

use crate::check::programs::output;
use course::Result;
use std::path::Path;
use std::process::Command;
use std::thread;

/// A test that is not long is simulated with this many seeds.
const SEEDS_PER_TEST: u32 = 8;

/// See [`compare_with_original`].
pub const MAX_COMPARISONS: usize = 15;

/// The error is the command that repeats the failure, followed by the output.
pub type TestResult = Result<()>;

#[derive(Clone, Copy)]
pub struct UpstreamTest<'t> {
    pub name: &'t str,
    pub program: &'t Path,
}

impl UpstreamTest<'_> {
    pub fn run_on_real_threads(self) -> TestResult {
        self.run("real")
    }

    /// Also returns whether the test is long. If a seed needs more than a few thousand steps, that
    /// seed is the last, and runs again on coroutines, which are much faster.
    pub fn run_simulated(self) -> (TestResult, bool) {
        let outcome = self.run(&format!("seeds {SEEDS_PER_TEST}"));
        match outcome.as_ref().err().and_then(|output| seed_out_of_steps(&output.message)) {
            Some(seed) => (self.run(&format!("long {seed}")), true),
            None => (outcome, false),
        }
    }

    /// `support/main.rs` has the modes.
    fn run(self, mode: &str) -> TestResult {
        let path = self.name.split_once("::").map_or(self.name, |(_, path)| path);
        let mut command = Command::new(self.program);
        command.args(["--exact", path, "--nocapture"]).env_clear().env("RUN_AS", mode);
        let output = output(&mut command)?;
        if output.status.success() {
            return Ok(());
        }
        let (program, errors) = (self.program.display(), String::from_utf8_lossy(&output.stderr));
        Err(format!("RUN_AS='{mode}' {program} --exact {path}\n{errors}{}", output.status).into())
    }
}

/// Reads the line that `support/main.rs` writes for a seed that does not end.
fn seed_out_of_steps(output: &str) -> Option<&str> {
    output.lines().find_map(|line| line.strip_prefix("LIVELOCK_SEED="))
}

/// What repeating a failure on real threads has shown.
#[derive(Debug, PartialEq)]
pub enum Comparison {
    Passed,
    /// The test also fails with the original, so it says nothing about the stand-in.
    BothFail,
    OnlyOursFails,
}

/// Runs a test with the stand-in and with the original at the same time, up to [`MAX_COMPARISONS`]
/// times.
///
/// Many tests assert real times, so a busy machine can fail them. Suppose that it fails both sides
/// of a pair alike, each with any chance p. Then only ours fails with a chance of p(1 - p), at most
/// 1/4. In all 15 pairs, that is 4^-15, or less than 1 in a million for 1,000 tests.
pub fn compare_with_original(
    ours: impl Fn() -> bool,
    original: impl Fn() -> bool + Sync,
) -> Comparison {
    for _ in 0..MAX_COMPARISONS {
        let passed = thread::scope(|scope| {
            let original = scope.spawn(&original);
            (ours(), original.join().expect("running a test does not panic"))
        });
        match passed {
            (true, _) => return Comparison::Passed,
            (false, false) => return Comparison::BothFail,
            (false, true) => {}
        }
    }
    Comparison::OnlyOursFails
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::{AtomicUsize, Ordering};

    #[test]
    fn a_failure_is_ours_only_if_every_pair_says_so() {
        let at_last = |result| {
            let calls = AtomicUsize::new(1);
            move || (calls.fetch_add(1, Ordering::Relaxed) == MAX_COMPARISONS) == result
        };
        assert_eq!(compare_with_original(|| false, || true), Comparison::OnlyOursFails);
        assert_eq!(compare_with_original(at_last(true), || true), Comparison::Passed);
        assert_eq!(compare_with_original(|| false, at_last(false)), Comparison::BothFail);
    }
}
