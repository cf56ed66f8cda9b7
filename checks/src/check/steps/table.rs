//! The table of all steps. `make list-checks` prints their descriptions.

use super::Lane::{self, Alone, Copied, Grading, Handout, Oldest, Tree};
use super::{Cases, Run, Step};
use crate::check::{
    answers, book, compatibility, editions, experiments, failure_path, gradescope, grading, hunts,
    layouts, learner_loop, learners, lints, load, new_tree, originals, own_threads, packages,
    platforms, published_rafts, quiet, races, real_files, records, reference, rewrite, samples,
    second_look, stand_ins, stored_reports, systems, test_programs, tree_layouts, upgrades,
    valgrind,
};
use crate::check_course::tree_names;
use crate::cli::Command;
use course::Result;
use std::time::Duration;

/// Gives each step the comment above its row as its description.
macro_rules! described {
    ($($(#[doc = $about:literal])+ $kind:ident $row:tt $(.each $cases:tt)?,)*) => {
        &[$(Step { about: concat!($($about),+), ..$kind $row $(.each $cases)? },)*]
    };
}

/// A name may have one row, and a row with further cases in the sweep. A number is a budget in
/// seconds.
pub const STEPS: &[Step] = described! {
    /// Tidy finds nothing, and the unit tests of the central crates and of the students' crates
    /// pass.
    check("unit-tests", Alone, 360, test_programs::run_unit_tests),
    /// The reference passes each graded test of both editions with seed 0, and each run has the
    /// hash in `checks/seeds.txt`.
    check("simulated", Tree, 460, reference::simulate_graded_tests),
    /// The reference passes a short test of each part on real threads.
    check("short-real-threads", Alone, 20, reference::test_short_on_real_threads),
    /// rustfmt reports nothing.
    gate("format", Tree, 10, lints::check_formatting),
    /// Every patch of the zoo still applies.
    gate("patches", Handout, 12, samples::apply_patches),
    /// Clippy reports nothing, also about items that a later Rust will deprecate.
    gate("clippy", Tree, 420, lints::lint_workspace),
    /// rustdoc reports nothing.
    gate("rustdoc", Tree, 240, lints::check_rustdoc),
    /// The manual builds as a book, and has no dead links.
    gate("book", Tree, 30, book::build_and_follow_links),
    /// The reference passes five scenarios of each hunt, and one seed of the tests beyond the
    /// course in Labs 1 and 2. In 1A, 2A and 2B, two runs of a seed are identical.
    part_for_gate("few-seeds", Tree, 70, reference::simulate_beyond_graded_tests),
    /// The reference passes all tests with several seeds. For some seeds, a second run must be
    /// identical to the first.
    check_all("seeds", Tree, 990, reference::simulate_many_seeds),
    /// The reference passes the hunts.
    check_all("hunts", Tree, 120, hunts::hunt_on_reference),
    /// The reference passes the tests and hunts of the edition of 2026.
    check_all("editions", Tree, 290, editions::check_reference),
    /// The guided handout compiles, and its tests fail with the name of a blank.
    part_for_gate("guided-handout", Handout, 610, samples::check_guided_handout),
    /// Three handouts give the expected results: a guided one, a bare one, and one that is solved
    /// up to 2B.
    check_all("handouts", Handout, 960, samples::check_handouts),
    /// A guided and a bare solution of the last release can be upgraded. The commands and examples
    /// of its manual still work on them.
    gate("last-release", Handout, 200, compatibility::follow_manual),
    /// `make mapreduce` works as its page shows, also with faulty applications, unusual files and
    /// killed processes.
    check_all("mapreduce", Handout, 140, real_files::run_jobs),
    /// A scripted learner completes 2A in the watch, and sees the screens of "Start here".
    gate("loop", Handout, 120, learner_loop::follow_from_start),
    /// `make test-2B` fails for a solution with a hidden bug, and passes for a correct one.
    gate("second-look", Handout, 60, second_look::follow_findings),
    /// The diffs of the sample solutions and the races of the zoo still apply. The search for
    /// copied code flags the answers, but not the sample solutions.
    gate("learners", Handout, 40, learners::check_patches),
    /// The edits for the pages' experiments still apply, and each page shows its experiment's
    /// command.
    gate("lessons", Handout, 30, experiments::check_edits),
    /// A Raft with an event loop passes `make test`. The watch, the hints and the reports
    /// work for it.
    check_all("own-threads", Handout, 240, own_threads::follow_page),
    /// The tests pass a few correct variations, which `checks/src/gate_sample.rs` lists.
    check_all("variations", Handout, 420, samples::check_variations),
    /// The tests fail a few planted bugs, which the same file lists.
    check_all("bugs", Handout, 160, samples::check_bugs),
    /// The output that the pages quote is what the runner prints.
    gate("stored-reports", Handout, 230, stored_reports::compare),
    // Each change of the edition compiles the runner again, and this step ends with that of 2026.
    /// With all answers pasted in, the students' crates pass rustfmt, clippy and the step tests.
    check_all("answers", Handout, 160, answers::lint_and_test),
    /// The example on each part's page is correct, and each experiment causes the failure that the
    /// page describes.
    check_all("experiments", Handout, 660, experiments::run_experiments),
    /// Handouts work in the edition of 2026.
    check_all("edition-handout", Handout, 240, editions::check_handout),
    /// A `course.toml` alone defines a further edition.
    check_all("third-edition", Handout, 60, editions::check_third_edition),
    /// A small class is graded in the sandbox, two submissions at a time. `make appeal` replays
    /// failed runs, also those of earlier releases.
    gate("workers", Grading, 30, grading::grade_with_two_workers),
    /// A small class is graded with the optimized build, without the sandbox, and in two jobs. By
    /// default, the bug of figure 8 and a race lose points, and the feedback names them.
    check_all("grading", Grading, 170, grading::grade_sample_class),
    /// The scripts for Gradescope grade as a user who can reach neither the solutions, the seeds
    /// nor the results. This needs root.
    check_all("gradescope", Grading, 600, gradescope::check),
    /// The kit works with both layouts of Cargo's build folder.
    check_all("layouts", Grading, 460, layouts::check_both_layouts),
    /// Grading works in the edition of 2026.
    check_all("edition-grading", Grading, 20, editions::check_grading),
    /// A failure can be replayed, shrunk and saved as a regression test, in both editions.
    gate("keep", Copied, 140, failure_path::follow_in_clone),
    /// Scenarios and records that earlier releases saved still replay.
    gate("stored-runs", Copied, 120, compatibility::replay_stored_runs),
    /// The kit compiles with Rust 1.88, from rustup or from the folder that RUST_OLDEST names.
    gate("oldest-rust", Oldest, 230, platforms::test_with_oldest_rust),
    /// A fresh guided or bare handout causes no warning, with Rust 1.88 and with yours. Cargo's
    /// lints need Rust 1.96 or later, which RUST_NEWEST may name.
    check_all("quiet", Oldest, 1100, quiet::check_new_workspaces),
    /// Clippy reports nothing for ARM, macOS and Windows. The targets come from micromamba or
    /// rustup.
    check_all("other-targets", Oldest, 420, systems::lint_other_targets),
    /// The tests of `staff`, `handout`, `upgrade` and `checks` pass. They create whole copies of
    /// the project.
    gate("tree-tests", Alone, 730, test_programs::run_tree_tests),
    /// The kit's remaining tests pass, including the doc tests.
    gate("library-tests", Alone, 690, test_programs::run_library_tests),
    /// The picture of a run works in Chromium or Chrome. A failure opens with at most ten controls
    /// and one mark, and no text overlaps or is smaller than 12 pixels. Screenshots go to
    /// `target/pictures`.
    gate("browser", Alone, 100, test_programs::run_browser_tests),
    /// Particular tests catch a few planted bugs and attempts to cheat.
    check_all("selftest", Alone, 120, samples::run_selftest),
    /// The reference passes a few tests in which each server has its own process.
    check_all("processes", Alone, 10, reference::test_in_processes),
    /// A few tests run on real threads, and then replay from their records.
    check_all("records", Alone, 30, records::record_and_replay),
    /// Each stand-in has every item of its original, without stricter bounds, except the items that
    /// docs/stand-ins.md names in backticks.
    sweep("stand-ins", Tree, stand_ins::compare_with_originals),
    /// Other projects can build and install the packages of the last commit.
    sweep("packages", Tree, packages::check_packages),
    /// The example project builds against the last commit.
    sweep("example", Tree, packages::check_example),
    /// Per planted bug: the tests or the hunt fail it for a reason that its header lists, or the
    /// header says why they cannot. The results are saved for the zoo's figures.
    sweep("bugs", Handout, samples::check_bugs).each(samples::all_bugs),
    /// Per correct variation: it passes the tests with up to ten seeds, and the hunt.
    sweep("variations", Handout, samples::check_variations).each(samples::all_variations),
    /// Per edition and part: a scripted learner completes it in the watch. The earlier parts come
    /// from the reference.
    sweep("loop", Handout, learner_loop::follow).each(learner_loop::all_parts),
    /// A scripted learner pastes the answers of the earlier parts too. `make finish` must pass.
    sweep("answers", Alone, learner_loop::follow_and_finish).each(learner_loop::all_parts),
    /// In a new workspace, the watch reacts without waiting for the build in the background, and
    /// that build finishes.
    sweep("new-tree", Alone, new_tree::follow_watch).each(new_tree::all_editions),
    /// Per sample solution and crate: each answer also works when it is pasted into that solution.
    sweep("learners", Handout, learners::try_answers).each(learners::all_crates),
    /// Per sample solution: the pages' experiments cause their failures in it too, except in
    /// MapReduce, which it lacks.
    sweep("experiments", Handout, experiments::run_experiments).each(experiments::all_learners),
    /// Per sample solution: each part passes `make test`, with its second look.
    sweep("second-look", Handout, second_look::spare_learner).each(experiments::all_learners),
    /// The commands of `keep` also work in a learner's workspace.
    sweep("keep", Handout, failure_path::follow_in_learners_tree).each(|_| words("learner")),
    /// Records still replay after all of the kit's code has moved to other lines and columns.
    sweep("stored-runs", Copied, compatibility::replay_on_moved_sources).each(|_| words("moved")),
    /// raft-rs passes Lab 2 and its hunts. raftbare fails one test, because it votes for a
    /// candidate whose log is out of date. Our adapter passes rustfmt and clippy.
    sweep("published-rafts", Copied, published_rafts::check_library)
        .each(|_| words("raft-rs raftbare")),
    /// The edition of 2026 is graded correctly with the optimized build.
    sweep("edition-grading", Grading, editions::check_grading).each(|_| words("optimized")),
    /// Per release in Git's history: `make upgrade` updates its handouts, from a clone and from a
    /// newer handout.
    sweep("upgrade", Handout, upgrades::upgrade_handouts).each(upgrades::all_releases),
    /// Workspaces, handouts, upgrades and grading work from an ordinary clone, one inside another
    /// repository, one without Git, and one with vendored dependencies.
    sweep("tree-layouts", Handout, tree_layouts::check_all_layouts),
    /// For each planted bug of 4B, the report names the right groups of servers.
    sweep("shard-reports", Handout, samples::check_reports_on_shards),
    /// The reports blame no correct code in three Rafts with unusual designs.
    sweep("several", Handout, samples::check_several),
    /// Beside 30 busy loops and with pauses, a correct solution passes its second look, and each
    /// failure names the machine. A stuck group gets no second run. This needs Linux.
    sweep("load", Alone, load::check).each(load::all_cases),
    /// rust-analyzer shows no errors in the students' crates.
    sweep("editor", Alone, test_programs::run_editor_tests),
    /// The kit copes with a system that refuses to set a memory limit, or to start more threads.
    sweep("no-data-limit", Alone, platforms::test_without_data_limit),
    /// The kit works under an emulator of ARM. `checks/systems/install.sh` installs the tools for
    /// this check and the next three.
    sweep("arm", Alone, systems::arm::test_under_qemu),
    /// The kit links for macOS, and works in an imitation of it.
    sweep("macos", Alone, systems::macos::link_and_imitate),
    /// The kit's tests pass under Wine.
    sweep("wine-tests", Alone, systems::wine::run_tests),
    /// A learner's commands work under Wine.
    sweep("wine-learner", Alone, systems::wine::follow_learner),
    /// With Rust 1.88, all tests compile and the reference passes 2A.
    sweep("oldest-rust", Alone, platforms::test_with_oldest_rust).each(|_| words("2A")),
    /// Valgrind finds no memory errors in the tests of `labrt` that it runs, which are most of
    /// them.
    sweep("valgrind", Alone, valgrind::under_valgrind),
    /// The replaced crates' own tests pass with the stand-ins, except those in
    /// `checks/originals.toml`.
    sweep("originals", Alone, originals::run_upstream_tests),
    /// Per edition: the key/value service survives `make chaos`, which disturbs real processes.
    sweep("chaos", Alone, reference::run_chaos).each(new_tree::all_editions),
    /// The reference passes all graded tests on real threads.
    sweep("real-threads", Alone, reference::test_on_real_threads),
    /// The edition of 2026 passes its own long checks: real threads, handouts, the zoo, and many
    /// seeds and scenarios.
    sweep("editions", Alone, editions::check_case).each(editions::all_cases),
    /// Per planted bug or attempt to cheat: one particular test or scenario catches it.
    sweep("selftest", Alone, samples::run_selftest).each(samples::all_selftests),
    /// Per possible handout: it gives the expected results, on real threads too.
    sweep("handouts", Alone, samples::check_handouts).each(tree_names),
    /// Per lab: each graded test runs on real threads, and then replays from its record.
    sweep("records", Alone, records::record_and_replay).each(|_| words("5 2 3 4 1")),
    /// Tidy and the unit tests pass, and so do the graded tests with a few seeds (`make quick`).
    on_request("quick-tests", Alone, test_programs::run_quick_tests),
    /// Brings the generated files up to date (`make rewrite`).
    on_request("rewrite", Alone, rewrite::rewrite_all),
    /// Rewrites the output that the pages quote, even if a verdict has changed (`make reports`).
    on_request("rewrite-reports", Alone, stored_reports::rewrite),
    /// Counts the races of the zoo that `make test` finds, and saves the screens in `target/races`.
    /// `races:t` selects those for tuning, `races:h` those held out, `races:c` eight others, and
    /// `races:t01` one. All need DEADLINE=1h.
    on_request("races", Handout, races::measure).each(races::all_cases),
};

const fn on_request(name: &'static str, lane: Lane, run: Run) -> Step {
    let cases: Cases = |_| Ok(vec![String::new()]);
    Step { name, about: "", command: None, is_in_gate: false, budget: None, lane, run, cases }
}

const fn check(name: &'static str, lane: Lane, seconds: u64, run: Run) -> Step {
    let budget = Some(Duration::from_secs(seconds));
    Step { command: Some(Command::Check), budget, ..on_request(name, lane, run) }
}

const fn check_all(name: &'static str, lane: Lane, seconds: u64, run: Run) -> Step {
    Step { command: Some(Command::CheckAll), ..check(name, lane, seconds, run) }
}

/// A step of `make check-all` that CI runs too.
const fn gate(name: &'static str, lane: Lane, seconds: u64, run: Run) -> Step {
    Step { is_in_gate: true, ..check_all(name, lane, seconds, run) }
}

/// CI runs this part of a step that is too long for it. `make check-all` runs the whole step.
const fn part_for_gate(name: &'static str, lane: Lane, seconds: u64, run: Run) -> Step {
    Step { command: None, ..gate(name, lane, seconds, run) }
}

const fn sweep(name: &'static str, lane: Lane, run: Run) -> Step {
    Step { command: Some(Command::Sweep), ..on_request(name, lane, run) }
}

fn words(text: &str) -> Result<Vec<String>> {
    Ok(text.split(' ').map(String::from).collect())
}

impl Step {
    const fn each(self, cases: Cases) -> Step {
        Step { cases, ..self }
    }
}
