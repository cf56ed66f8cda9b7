//! Chooses the build in which tests run. The request decides whether the solution is optimized.
//! There are two exceptions. A run that repeats an exchange without end moves a replay or a hunt's
//! shrinking to the optimized build, and the second look uses that build if it exists. A seed gives
//! the same run in every build.

use crate::cli::requests::TestArguments;
use crate::run::marks::is_optimized_kit_ready;
use crate::run::select::SelectedTest;
use course::{Mode, OPTIMIZED_BUILD, SortedSet, edition, student_crates};
use std::path::Path;

/// The most scheduling points that are simulated without optimization. On the answers, they take
/// about a quarter of the CPU time that the optimized build takes to compile.
const MAX_UNOPTIMIZED_POINTS: u64 = 2_000_000;

/// The most points of one such run. A `persist` may encode the whole log, so that a longer run
/// takes far longer, and comes close to the limit on CPU time.
const MAX_POINTS_OF_ONE_RUN: u64 = 250_000;

/// A hunt plays this many scenarios before it needs the optimizer, if they have at most this many
/// scheduling points. Most bugs show by then.
const FIRST_SCENARIOS: u64 = 100;
const POINTS_OF_FIRST_SCENARIOS: u64 = 3_000_000;

pub(crate) const WHY_REPEATS_ARE_OPTIMIZED: &str =
    "this run repeats a request without end, so it needs the optimized build";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Profile {
    /// Compiles quickly. Plain `cargo test` uses this build, too.
    Unoptimized,
    /// Simulates ten to twenty times as fast.
    Optimized,
    /// Keeps every variable, for a debugger.
    Debugger,
    /// Unoptimized, and without Raft's invariants, which would end a film before the harm. Only
    /// `raft` and the crates above it are compiled for it.
    Film,
}

impl Profile {
    pub(crate) fn of(arguments: &TestArguments, tests: &[SelectedTest]) -> Profile {
        // The clients of a replicated service keep the cores busy. The other tests mostly sleep.
        let has_service = tests.iter().any(|it| it.part.student_crates().len() > 1);
        let points: u64 = tests.iter().map(|it| it.test.scheduling_points).sum();
        let times = u64::from(arguments.runs()) * if arguments.check_determinism { 2 } else { 1 };
        let has_long_test =
            tests.iter().any(|it| it.test.scheduling_points > MAX_POINTS_OF_ONE_RUN);
        let is_heavy = match arguments.request.mode {
            Mode::Sim => has_long_test || points.saturating_mul(times) > MAX_UNOPTIMIZED_POINTS,
            Mode::Os | Mode::Process => has_service,
        };

        Profile::optimized_if(arguments.optimized.unwrap_or(is_heavy))
    }

    /// The build for a search with an unknown number of runs, such as `stress` and `shrink`.
    pub(crate) fn for_search(arguments: &TestArguments) -> Profile {
        Profile::optimized_if(arguments.optimized.unwrap_or(true))
    }

    pub(crate) fn optimized_if(is_optimized: bool) -> Profile {
        if is_optimized { Profile::Optimized } else { Profile::Unoptimized }
    }

    /// Returns Cargo's options for unoptimized tests on top of the optimized kit, once that exists.
    /// A seed spends most of its time in the kit, and the solution compiles as quickly as before.
    pub(crate) fn options_on_optimized_kit(
        self,
        package: &str,
        target: &Path,
    ) -> Option<Vec<String>> {
        let is_ready = self == Profile::Unoptimized
            && !(is_grading() || is_appeal())
            && is_optimized_kit_ready(package, target);
        let tests = edition().course.parts.iter().map(|part| part.package.as_str());
        let edited = SortedSet::from_iter(student_crates().iter().copied().chain(tests));
        let plain = edited.iter().flat_map(|name| {
            ["opt-level=0", "codegen-units=256"]
                .map(|it| format!("--config=profile.optimized.package.{name}.{it}"))
        });
        is_ready.then(|| [String::from("--profile=optimized")].into_iter().chain(plain).collect())
    }

    pub(crate) fn cargo_options(self) -> &'static [&'static str] {
        match self {
            Profile::Unoptimized => &["--profile", "test"],
            Profile::Optimized if is_grading() || is_appeal() => &OPTIMIZED_BUILD,
            // This build has its own folder, and thus its own lock. So the watch can compile it in
            // the background, while a save is compiled without optimization.
            Profile::Optimized => &["--profile", "optimized"],
            Profile::Debugger => &["--profile", "debugger"],
            Profile::Film => &[
                "--profile",
                "test",
                "--config",
                "profile.dev.package.raft.debug-assertions=false",
            ],
        }
    }
}

/// Whether the grader has started this program.
pub(crate) fn is_grading() -> bool {
    std::env::var_os("LAB_GRADING").is_some_and(|value| value == "1")
}

/// Whether the grader replays a run for the staff, in its own build and with the usual reports.
pub(crate) fn is_appeal() -> bool {
    std::env::var_os("LAB_GRADING").is_some_and(|value| value == "appeal")
}

/// How many scenarios of each of these hunts are played in the unoptimized build.
pub(crate) fn first_scenarios(hunts: &[SelectedTest]) -> u32 {
    let points: u64 = hunts.iter().map(|it| it.test.scheduling_points).sum();
    (POINTS_OF_FIRST_SCENARIOS / points.max(1)).clamp(1, FIRST_SCENARIOS) as u32
}
