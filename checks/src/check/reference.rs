//! The steps that run the graded tests on the reference solution.
//!
//! Simulated runs have fixed seeds. No seed decides a run on real threads, but the reference must
//! pass every such run, so a failure there is a bug and not bad luck.

use super::programs::{lab, run};
use super::{CheckRun, seed_hashes};
use course::{DEFAULT_EDITION, Error, NoteId, Part, Result, Run, RunVerdict, TestRequest, about};
use handout::editions;
use staff::results::Results;
use staff::work_tree::target_directory;
use std::fs;
use std::path::Path;

/// Tests that take a few seconds each, and do not measure speed. Each crate has at least one.
pub const SHORT_TESTS: &str = "2A basic_agree_2b persist_1_2c snapshot_basic_2d ask_servers_3r \
    one_partition_3a snapshot_rpc_3b basic_4a join_leave_4b grow_and_shrink_5a wc_1a";

/// Tests with crashes and snapshots, for Raft and for a service.
const MULTI_PROCESS_TESTS: &str =
    "persist_1_2c snapshot_install_crash_2d one_partition_3a snapshot_rpc_3b";

/// The seeds are few, because they are the same each time. `make sim-2 SEEDS=1000` looks for rare
/// failures.
const SEED_BATCHES: [&str; 6] = [
    "--seeds=10 1 2 5 beyond-1 beyond-2",
    "--seeds=5 3 beyond-3",
    "--seeds=3 4 beyond-4",
    "--seeds=5 --check=determinism 1 2 5 beyond-1",
    "--seeds=2 --check=determinism 3",
    "--seeds=1 --check=determinism 4",
];

/// Simulates each graded test of each edition once. A part that editions share is tested once.
pub fn simulate_graded_tests(check: &CheckRun) -> Result<()> {
    for edition in editions::all()? {
        let is_own =
            |part: &&Part| !part.is_beyond() && (edition.is_main() || !edition.shares(part));
        let parts = edition.course.parts.iter().filter(is_own);
        let names: Vec<&str> = parts.flat_map(|part| &part.tests).map(|test| &*test.name).collect();
        if !names.is_empty() {
            let arguments = format!("--optimized=0 --seeds=1 {}", names.join(" "));
            simulate_in(check, edition.name(), &arguments)?;
        }
    }
    Ok(())
}

/// A part of `seeds` and `hunts`, without the optimized build that takes most of their time.
pub fn simulate_beyond_graded_tests(check: &CheckRun) -> Result<()> {
    simulate(check, "--optimized=0 --seeds=1 beyond-1 beyond-2")?;
    simulate(check, "--optimized=0 --seeds=1 --check=determinism 1 2A 2B")?;
    // A hunt's scenarios may change with each release, so their hashes are not compared.
    let hunts = "--optimized=0 --seeds=5 hunt-2 hunt-3 hunt-4 hunt-5";
    let results = run_lab_test(check, hunts, &[], &[], &target_directory().join("check.json"))?;
    // The hunts stall threads, which must not make a correct leader look silent.
    let is_blamed = |run: &Run| run.notes.iter().any(|note| note.id == NoteId::SilentLeader);
    let blamed = results.all().filter(|(_, run)| is_blamed(run));
    Error::of(&Vec::from_iter(blamed.map(|(test, _)| format!("{test} notes a silent leader"))))
}

pub fn simulate_few_seeds(check: &CheckRun) -> Result<()> {
    let seeds = ["--seeds=5 2 5 beyond-2", "--seeds=2 3", "--seeds=1 1 4"];
    seeds.iter().try_for_each(|seeds| simulate(check, seeds))
}

pub fn simulate_many_seeds(check: &CheckRun) -> Result<()> {
    SEED_BATCHES.iter().try_for_each(|seeds| simulate(check, &format!("--optimized=1 {seeds}")))
}

pub fn test_short_on_real_threads(check: &CheckRun) -> Result<()> {
    test_in_real_time(check, &format!("--mode=os --optimized=0 --jobs=6 {SHORT_TESTS}"))
}

pub fn test_on_real_threads(check: &CheckRun) -> Result<()> {
    ["1 beyond-1", "2 5", "3", "4"]
        .iter()
        .try_for_each(|labs| test_in_real_time(check, &format!("--mode=os {labs}")))
}

pub fn test_in_processes(check: &CheckRun) -> Result<()> {
    test_in_real_time(check, &format!("--mode=process {MULTI_PROCESS_TESTS}"))
}

pub fn run_chaos(check: &CheckRun) -> Result<()> {
    run(lab(&["make", "chaos"]).env("FOR", "1m").env("EDITION", check.case))
}

fn simulate(check: &CheckRun, arguments: &str) -> Result<()> {
    simulate_in(check, DEFAULT_EDITION, arguments)
}

fn simulate_in(check: &CheckRun, edition: &str, arguments: &str) -> Result<()> {
    let json = target_directory().join("check.json");
    let results = run_lab_test(check, arguments, &[], &[("EDITION", edition)], &json)?;
    // Settings such as PCT change what a seed does.
    let request = TestRequest::from_environment();
    let is_default =
        request.is_ok_and(|request| request.seed_affecting_variables().next().is_none());
    if is_default { seed_hashes::compare(&results, edition) } else { Ok(()) }
}

fn test_in_real_time(check: &CheckRun, arguments: &str) -> Result<()> {
    let given = check.arguments;
    let jobs = given.jobs.map(|jobs| format!("--jobs={jobs}"));
    let runs = given.runs.map(|runs| format!("--runs={runs}"));
    let options: Vec<String> =
        given.runner_options.iter().cloned().chain(jobs).chain(runs).collect();
    let json = given.json.clone().unwrap_or_else(|| target_directory().join("check.json"));
    run_lab_test(check, arguments, &options, &[], &json).map(drop)
}

pub fn run_lab_test(
    check: &CheckRun,
    arguments: &str,
    options: &[String],
    variables: &[(&str, &str)],
    json: &Path,
) -> Result<Results> {
    let mut lab = lab(&["test", "--first", "--advice=0"]);
    lab.envs(variables.iter().copied());
    run(lab.args(arguments.split(' ')).args(options).arg("--json").arg(json))?;
    let results = Results::read(&fs::read(json).map_err(about(json))?)?;
    // The runner repeats a run that fails on a busy machine. That would hide a rare failure.
    if let Some((test, _)) = results.all().find(|(_, run)| run.verdict == RunVerdict::Busy) {
        return Err(Error::found(format!("{test} passed only when it ran again (BUSY above)")));
    }
    check.add_passed(results.all().count());
    Ok(results)
}
