//! The table of all steps, and the choice of those that a command runs.

use super::{CheckRun, book, experiments, logs_folder, new_tree, real_files, tree_layouts};
use super::{
    answers, failure_path, learner_loop, learners, systems, test_programs, upgrades, valgrind,
};
use super::{compatibility, editions, grading, hunts, layouts, originals, packages, platforms};
use super::{load, own_threads, published_rafts, races, second_look};
use super::{quiet, records, reference, samples, screens, sources, stand_ins, stored_reports};
use crate::check_course::tree_names;
use crate::cli::{Arguments, Command};
use crate::problem::Problem;
use Lane::{Alone, Copied, Grading, Handout, Oldest, Tree};
use course::Course;
use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

/// The deadlines are several times what the longest step takes on two cores.
const USUAL_DEADLINE: Duration = Duration::from_secs(20 * 60);
const DEADLINE_IN_SWEEP: Duration = Duration::from_secs(60 * 60);

/// These names select the two parts of `make check-all`. CI runs the first after `make check`,
/// because its steps find most per minute.
pub const GATE: &str = "gate";
pub const NIGHTLY: &str = "nightly";

/// The build that a step works in. Steps of the same lane never run side by side.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Lane {
    Tree,
    /// A copy of this tree.
    Copied,
    Handout,
    Grading,
    Oldest,
    /// The step depends on real time, so a compiler would disturb it.
    Alone,
}

type Run = fn(&CheckRun) -> Result<(), Problem>;
type Cases = fn(&Course) -> Result<Vec<String>, Problem>;

pub struct Step {
    pub name: &'static str,
    /// The command that runs this step without being asked for it.
    command: Option<Command>,
    /// Whether [`GATE`] selects this step.
    is_in_gate: bool,
    /// The CPU time that the step may take before the summary names it. It includes the builds that
    /// the step makes in a clean clone. The sweep has one budget for all its steps, `FOR`.
    pub budget: Option<Duration>,
    pub lane: Lane,
    pub run: Run,
    cases: Cases,
}

/// A name may have one row, and a row with further cases in the sweep. A number is a budget in
/// seconds.
pub const STEPS: &[Step] = &[
    check("unit-tests", Alone, 360, test_programs::run_unit_tests),
    check("simulated", Tree, 460, reference::simulate_graded_tests),
    check("short-real-threads", Alone, 20, reference::test_short_on_real_threads),
    gate("format", Tree, 10, sources::check_formatting),
    gate("patches", Handout, 12, samples::apply_patches),
    gate("clippy", Tree, 420, sources::lint_workspace),
    gate("rustdoc", Tree, 240, sources::check_rustdoc),
    gate("book", Tree, 30, book::build_and_follow_links),
    gate("old-programs", Tree, 150, compatibility::check_old_programs),
    part_for_gate("few-seeds", Tree, 70, reference::simulate_beyond_graded_tests),
    check_all("seeds", Tree, 990, reference::simulate_many_seeds),
    check_all("hunts", Tree, 120, hunts::hunt_on_reference),
    check_all("editions", Tree, 290, editions::check_reference),
    part_for_gate("guided-handout", Handout, 610, samples::check_guided_handout),
    check_all("handouts", Handout, 960, samples::check_handouts),
    check_all("handout-programs", Handout, 70, compatibility::check_programs_in_handout),
    check_all("mapreduce", Handout, 140, real_files::run_jobs),
    gate("loop", Handout, 120, learner_loop::follow_from_start),
    gate("second-look", Handout, 60, second_look::follow_advice),
    gate("learners", Handout, 40, learners::check_patches),
    gate("lessons", Handout, 30, experiments::check_edits),
    check_all("own-threads", Handout, 240, own_threads::follow_page),
    check_all("variations", Handout, 420, samples::check_variations),
    check_all("bugs", Handout, 160, samples::check_bugs),
    gate("stored-reports", Handout, 230, stored_reports::compare),
    // Each change of the edition compiles the runner again, and this step ends with that of 2026.
    check_all("answers", Handout, 160, answers::lint_and_test),
    check_all("experiments", Handout, 660, experiments::run_experiments),
    check_all("edition-handout", Handout, 240, editions::check_handout),
    check_all("third-edition", Handout, 60, editions::check_third_edition),
    gate("workers", Grading, 30, grading::grade_with_two_workers),
    check_all("grading", Grading, 170, grading::grade_sample_class),
    check_all("layouts", Grading, 460, layouts::check_both_layouts),
    check_all("edition-grading", Grading, 20, editions::check_grading),
    gate("keep", Copied, 140, failure_path::follow_in_clone),
    gate("stored-runs", Copied, 80, compatibility::replay_stored_runs),
    gate("oldest-rust", Oldest, 230, platforms::test_with_oldest_rust),
    gate("api", Oldest, 70, compatibility::check_api),
    check_all("quiet", Oldest, 1100, quiet::check_new_workspaces),
    check_all("other-targets", Oldest, 420, systems::lint_other_targets),
    gate("tree-tests", Alone, 730, test_programs::run_tree_tests),
    gate("library-tests", Alone, 690, test_programs::run_library_tests),
    gate("browser", Alone, 100, test_programs::run_browser_tests),
    check_all("selftest", Alone, 120, samples::run_selftest),
    check_all("processes", Alone, 10, reference::test_in_processes),
    check_all("records", Alone, 30, records::record_and_replay),
    sweep("stand-ins", Tree, stand_ins::compare_with_originals),
    sweep("packages", Tree, packages::check_packages),
    sweep("example", Tree, packages::check_example),
    sweep("bugs", Handout, samples::check_bugs).each(samples::all_bugs),
    sweep("variations", Handout, samples::check_variations).each(samples::all_variations),
    sweep("loop", Handout, learner_loop::follow).each(learner_loop::all_parts),
    sweep("answers", Alone, learner_loop::follow_and_finish).each(learner_loop::all_parts),
    sweep("new-tree", Alone, new_tree::follow_watch).each(new_tree::all_editions),
    sweep("learners", Handout, learners::try_answers).each(learners::all_crates),
    sweep("experiments", Handout, experiments::run_experiments).each(experiments::all_learners),
    sweep("second-look", Handout, second_look::spare_learner).each(experiments::all_learners),
    sweep("keep", Handout, failure_path::follow_in_learners_tree).each(|_| words("learner")),
    sweep("stored-runs", Copied, compatibility::replay_on_moved_sources).each(|_| words("moved")),
    sweep("published-rafts", Copied, published_rafts::check_library)
        .each(|_| words("raft-rs raftbare")),
    sweep("edition-grading", Grading, editions::check_grading).each(|_| words("optimized")),
    sweep("upgrade", Handout, upgrades::upgrade_handouts).each(upgrades::all_releases),
    sweep("tree-layouts", Handout, tree_layouts::check_all_layouts),
    sweep("shard-reports", Handout, samples::check_reports_on_shards),
    sweep("several", Handout, samples::check_several),
    sweep("load", Alone, load::check).each(load::all_cases),
    sweep("editor", Alone, test_programs::run_editor_tests),
    sweep("no-data-limit", Alone, platforms::test_without_data_limit),
    sweep("arm", Alone, systems::arm::test_under_qemu),
    sweep("macos", Alone, systems::macos::link_and_imitate),
    sweep("wine-tests", Alone, systems::wine::run_tests),
    sweep("wine-learner", Alone, systems::wine::follow_learner),
    sweep("oldest-rust", Alone, platforms::test_with_oldest_rust).each(|_| words("2A")),
    sweep("valgrind", Alone, valgrind::under_valgrind),
    sweep("originals", Alone, originals::run_upstream_tests),
    sweep("chaos", Alone, reference::run_chaos).each(new_tree::all_editions),
    sweep("real-threads", Alone, reference::test_on_real_threads),
    sweep("editions", Alone, editions::check_case).each(editions::all_cases),
    sweep("selftest", Alone, samples::run_selftest).each(samples::all_selftests),
    sweep("handouts", Alone, samples::check_handouts).each(tree_names),
    sweep("records", Alone, records::record_and_replay).each(|_| words("5 2 3 4 1")),
    on_request("quick-tests", Alone, test_programs::run_quick_tests),
    on_request("rewrite-reports", Alone, stored_reports::rewrite),
    on_request("mutants", Handout, second_look::measure_mutants),
    on_request("screens", Handout, screens::write_all),
    on_request("races", Handout, races::measure).each(races::all_cases),
];

const fn on_request(name: &'static str, lane: Lane, run: Run) -> Step {
    let cases: Cases = |_| Ok(vec![String::new()]);
    Step { name, command: None, is_in_gate: false, budget: None, lane, run, cases }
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

fn words(text: &str) -> Result<Vec<String>, Problem> {
    Ok(text.split(' ').map(String::from).collect())
}

impl Step {
    const fn each(self, cases: Cases) -> Step {
        Step { cases, ..self }
    }

    fn tier(&self) -> Option<&'static str> {
        if self.is_in_gate {
            return Some(GATE);
        }
        (self.command == Some(Command::CheckAll)).then_some(NIGHTLY)
    }

    fn is_in_sweep(&self) -> bool {
        self.command == Some(Command::Sweep)
    }
}

/// A step with one of its cases, written as `bugs:votes-twice`. The case may be empty.
#[derive(Clone)]
pub struct Job {
    pub step: &'static Step,
    pub case: String,
}

impl Job {
    pub fn deadline(&self, arguments: &Arguments) -> Duration {
        let usual = if self.step.is_in_sweep() { DEADLINE_IN_SWEEP } else { USUAL_DEADLINE };
        arguments.deadline.unwrap_or(usual * arguments.runs.map_or(1, u32::from))
    }

    pub fn log_file(&self) -> PathBuf {
        logs_folder().join(format!("{self}.log").replace(':', "-"))
    }

    pub fn outcome_file(&self) -> PathBuf {
        self.log_file().with_extension("json")
    }
}

impl fmt::Display for Job {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let colon = if self.case.is_empty() { "" } else { ":" };
        write!(formatter, "{}{colon}{}", self.step.name, self.case)
    }
}

/// Returns the jobs of a command. `FULL=1` adds those of the sweep.
pub fn select(course: &Course, arguments: &Arguments) -> Result<Vec<Job>, Problem> {
    let Arguments { command, full, ref names, .. } = *arguments;
    if names.is_empty() {
        let is_added = |step: &Step| command == Command::CheckAll || step.name == "handouts";
        return jobs_of(course, |step| {
            step.command == Some(command) || (full && step.is_in_sweep() && is_added(step))
        });
    }
    let mut jobs = Vec::new();
    for name in names {
        if name == GATE || name == NIGHTLY {
            jobs.extend(jobs_of(course, |step| step.tier() == Some(name))?);
            continue;
        }
        let is_only_in_sweep = STEPS.iter().all(|step| step.name != name || step.is_in_sweep());
        let cases = if full || command == Command::Sweep || is_only_in_sweep {
            jobs_of(course, |step| step.name == name && step.is_in_sweep())?
        } else {
            Vec::new()
        };
        if cases.is_empty() || (full && !is_only_in_sweep) {
            jobs.push(job_named(course, name)?);
        }
        jobs.extend(cases);
    }
    Ok(jobs)
}

/// Returns the job with this name. The error lists all steps, or similar cases.
pub fn job_named(course: &Course, name: &str) -> Result<Job, Problem> {
    let (step_name, case) = name.split_once(':').unwrap_or((name, ""));
    let Some(step) = STEPS.iter().find(|step| step.name == step_name) else {
        let mut all: Vec<&str> = STEPS.iter().map(|step| step.name).collect();
        all.sort();
        all.dedup();
        return Err(Problem::Usage(format!(
            "unknown check {name}; name {GATE}, {NIGHTLY}, or some of {}",
            all.join(", ")
        )));
    };
    if case.is_empty() {
        return Ok(Job { step, case: String::new() });
    }
    let jobs = jobs_of(course, |step| step.name == step_name)?;
    jobs.iter().find(|job| job.case == case).cloned().ok_or_else(|| {
        let mut all: Vec<String> = jobs.iter().map(Job::to_string).collect();
        all.sort_by_key(|known| strsim::osa_distance(name, known));
        all.truncate(3);
        Problem::Usage(format!("unknown case {name}; did you mean {}?", all.join(", ")))
    })
}

fn jobs_of(course: &Course, is_wanted: impl Fn(&Step) -> bool) -> Result<Vec<Job>, Problem> {
    let mut jobs = Vec::new();
    for step in STEPS.iter().filter(|step| is_wanted(step)) {
        jobs.extend((step.cases)(course)?.into_iter().map(|case| Job { step, case }));
    }
    Ok(jobs)
}

#[cfg(test)]
mod tests;
