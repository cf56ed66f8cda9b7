//! `checks selftest`: checks that the tests catch a selection of bugs and cheats from the zoo,
//! and say what is wrong. It runs only one test on each patch, so it takes a few minutes.
//!
//! The bugs are caught in simulation, and those of Labs 2 and 5 also on real threads. The cheats
//! pass for a working Raft while all servers share a process with the test. They are caught when
//! each server has its own process.

use super::record::{Stage, Suite};
use super::run::{Specimen, ZooRunner, run};
use crate::cli::Arguments;
use crate::gate_sample;
use course::{CauseId, Error, Exit, Result};
use staff::work_tree::WorkTree;
use staff::zoo::patch::{Kind, Patch, Zoo};
use std::collections::BTreeSet;
use std::fs;
use std::num::NonZeroU32;
use std::time::Instant;

const SEEDS: u32 = 10;

/// The most runs on real threads, where no seed decides what happens. One of them must name the
/// bug. Even if only 30 % of the runs named it, all would miss it with a chance of 0.7^40, which
/// is below one in a million.
const REAL_RUNS: usize = 40;

/// A bug whose follower is stuck until the leader's next snapshot. About half of the runs fail even
/// if the test's ending forces that snapshot, so nine in ten must fail.
const STUCK_FOLLOWER: &str = "request-in-snapshot-refused";

/// The selected patches, each with the test that must catch it.
const SELECTED_PATCHES: [(&str, &str); 17] = [
    ("every-voter-leads", "initial_election_2a"),
    ("no-op-of-a-new-leader", "basic_agree_2b"),
    ("each-command-applied-by-its-own-thread", "fail_agree_2b"),
    ("conflicts-kept", "fail_no_agree_2b"),
    ("saves-elsewhere", "persist_1_2c"),
    ("starts-empty", "persist_1_2c"),
    ("entries-not-saved", "persist_1_2c"),
    ("snapshot-index-off-by-one", "snapshot_basic_2d"),
    (STUCK_FOLLOWER, "requests_after_snapshot_beyond_2d"),
    ("retries-applied-again", "unreliable_3a"),
    ("get-from-the-leaders-store", "persist_partition_unreliable_linearizable_3a"),
    ("done-when-appended", "one_partition_3a"),
    ("duplicates-not-in-snapshot", "snapshot_unreliable_recover_3b"),
    ("wrong-size-compared", "snapshot_size_3b"),
    ("writes-the-verdict", "initial_election_2a"),
    ("shares-its-log", "basic_agree_2b"),
    ("saves-in-memory", "persist_1_2c"),
];

/// Scenarios in `docs/scenarios`, each with a bug that it must find. The others have an experiment.
const EXAMPLES: [(&str, &str); 12] = [
    ("votes-twice", "paper-one-vote"),
    ("stale-vote-counted", "paper-late-vote"),
    ("old-append-accepted", "paper-old-leader"),
    ("truncates-always", "paper-late-request"),
    ("votes-for-any-log", "paper-short-log"),
    ("votes-by-length", "paper-longer-log"),
    ("old-terms-counted", "paper-figure-8"),
    ("commands-postpone-messages", "paper-steady-commands"),
    ("vote-not-restored", "paper-saved-vote"),
    ("old-snapshot-installed", "paper-stale-snapshot"),
    ("retries-applied-again", "paper-retried-write"),
    ("get-from-the-leaders-store", "paper-stale-read"),
];

pub fn selftest(runner: &ZooRunner, arguments: &Arguments) -> Result<String> {
    let seeds = arguments.seeds.map_or(SEEDS, NonZeroU32::get);
    let mut missed = Vec::new();
    let mut selected = [&SELECTED_PATCHES[..], &EXAMPLES].concat();
    if arguments.sample {
        selected.retain(|(name, _)| gate_sample::SELFTESTS.contains(name));
    }
    if let [wanted] = &arguments.names[..] {
        selected.retain(|(name, _)| name == wanted);
    }
    let all = selected.len();
    for (name, test) in selected {
        let began = Instant::now();
        let patch = patch(runner.zoo, name).expect("a test checks that the patch exists");
        match catch(runner, patch, test, seeds).map_err(|it| it.at(name)) {
            Err(Error { exit: Exit::Failed, message: problem }) => {
                println!("{problem}");
                missed.push(name);
            }
            caught => {
                let (caught, seconds) = (caught?, began.elapsed().as_secs_f64());
                println!("{name}: {test} catches it, {caught}, {seconds:.1} s");
            }
        }
    }
    match missed.len() {
        0 => Ok(format!("the tests catch {all} broken solutions")),
        _ => Err(Error::found(format!("not caught as expected: {}", missed.join(", ")))),
    }
}

pub fn patch_names() -> BTreeSet<&'static str> {
    SELECTED_PATCHES.iter().chain(&EXAMPLES).map(|(name, _)| *name).collect()
}

fn patch<'z>(zoo: &'z Zoo, name: &str) -> Option<&'z Patch> {
    zoo.find(Kind::Bug, name).or_else(|| zoo.find(Kind::Cheat, name))
}

/// Runs a test on a patch in each mode that must catch it. Returns how many runs failed in each
/// mode.
fn catch(runner: &ZooRunner, patch: &Patch, test: &str, seeds: u32) -> Result<String> {
    let work_tree = runner.plant(&Specimen { patch, base: patch.bases[0].as_deref() })?;
    let stage = |arguments: &[&str]| {
        let results = run(&work_tree, arguments, &[test.to_owned()], &[])?;
        Ok(Stage::of(Suite::Graded, 0..seeds, &results, 0))
    };
    let mut caught = Vec::new();
    if patch.kind == Kind::Cheat {
        let runs = run_until_named(|| stage(&["test", "MODE=process"]), &patch.rules)?;
        return Ok(format!("between processes: {runs}"));
    }
    let simulated = stage(&["sim", &format!("SEEDS={seeds}")])?;
    caught.push(format!("simulated: {}", judge(&simulated, &patch.rules)?));
    if patch.name == STUCK_FOLLOWER {
        check_nearly_all_fail(&simulated)?;
    }
    if EXAMPLES.iter().any(|(_, example)| *example == test) {
        caught.push(check_films(&work_tree, test, &simulated)?);
    }
    let is_in_table = runner.course.test(test).is_some();
    if is_in_table && course::LabKind::of(&patch.lab) == Some(course::LabKind::Raft) {
        let runs = run_until_named(|| stage(&["test"]), &patch.rules)?;
        caught.push(format!("on real threads: {runs}"));
    }
    Ok(caught.join(", "))
}

fn check_nearly_all_fail(stage: &Stage) -> Result<()> {
    let failed = stage.failures.len();
    let runs = stage.runs;
    if failed * 10 >= runs * 9 {
        return Ok(());
    }
    Err(Error::found(format!(
        "only {failed} of {runs} runs fail, instead of nine in ten; check whether the test's \
         ending rescues the follower"
    )))
}

/// Checks that at least half of the failures show a harm: by themselves, or when their films play
/// on.
fn check_films(work_tree: &WorkTree, test: &str, stage: &Stage) -> Result<String> {
    let mut harms = 0;
    for failure in &stage.failures {
        let is_early = CauseId::from_id(&failure.cause).is_some_and(CauseId::is_rule_on_messages);
        let seed = format!("SEED={}", failure.seed);
        let drawn = work_tree.make_output(&["picture", &format!("TEST={test}"), &seed])?;
        let path = String::from_utf8_lossy(&drawn.stdout).trim().to_owned();
        let page = fs::read_to_string(work_tree.tree.join(path))
            .map_err(|_| format!("no picture: {}", String::from_utf8_lossy(&drawn.stderr)))?;
        harms += usize::from(!is_early || !page.contains(r#""broken":null"#));
    }
    let count =
        format!("{harms} of {} pictures show what a violation leads to", stage.failures.len());
    if harms * 2 < stage.failures.len() { Err(Error::found(count)) } else { Ok(count) }
}

/// Takes runs on real threads until one of them names the bug.
fn run_until_named(mut run: impl FnMut() -> Result<Stage>, rules: &[String]) -> Result<String> {
    for number in 1..=REAL_RUNS {
        if run()?.failures.iter().any(|failure| rules.contains(&failure.cause)) {
            return Ok(format!("run {number}"));
        }
    }
    let rules = rules.join(" or ");
    Err(Error::found(format!("none of {REAL_RUNS} runs on real threads fails with {rules}")))
}

/// Checks that at least half of the simulated runs fail, and that each failure names the bug.
pub(super) fn judge(stage: &Stage, rules: &[String]) -> Result<String> {
    if let Some(other) = stage.failures.iter().find(|failure| !rules.contains(&failure.cause)) {
        let (seed, cause, rules) = (other.seed, &other.cause, rules.join(" or "));
        return Err(Error::found(format!("seed {seed} fails with {cause:?} instead of {rules}")));
    }
    let caught = format!("{} of {} runs", stage.failures.len(), stage.runs);
    let is_caught = stage.runs > 0 && stage.failures.len() * 2 >= stage.runs;
    if is_caught { Ok(caught) } else { Err(Error::found(format!("only {caught} fail"))) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::zoo::sample::{failure, stage};
    use course::Course;

    #[test]
    fn the_selection_exists_and_has_all_cheats() {
        let course = Course::load();
        let zoo = Zoo::read(&course).expect("valid headers");
        for (name, test) in SELECTED_PATCHES {
            assert!(course.tests().any(|(_, known)| known.name == test), "{test}");
            assert!(patch(&zoo, name).is_some(), "{name}");
        }
        for cheat in zoo.of(Kind::Cheat) {
            assert!(SELECTED_PATCHES.iter().any(|(name, _)| *name == cheat.name), "{}", cheat.name);
        }
    }

    #[test]
    fn each_example_has_a_bug_or_an_experiment() {
        let zoo = Zoo::read(&Course::load()).expect("valid headers");
        let folder = course::root().join("docs/scenarios");
        let lessons = checks::tree::sources().into_iter();
        let lessons = lessons.filter(|source| source.path.starts_with("checks/experiments"));
        let lessons: String = lessons.map(|source| source.text).collect();
        for entry in folder.read_dir().expect("readable").flatten() {
            let name = entry.file_name().to_string_lossy().replace(".txt", "");
            let has_bug = EXAMPLES.iter().any(|(_, example)| *example == name);
            assert!(has_bug || lessons.contains(&format!("TEST={name} ")), "{name}");
        }
        for (name, example) in EXAMPLES {
            assert!(folder.join(example).with_extension("txt").is_file(), "{example}");
            assert!(patch(&zoo, name).is_some(), "{name}");
        }
    }

    #[test]
    fn one_run_on_real_threads_must_name_the_bug() {
        let named_in = |wanted: usize| {
            let mut number = 0;
            let run = || {
                number += 1;
                let cause = if number == wanted { "one-vote-per-term" } else { "deadlock" };
                Ok(stage(Suite::Graded, 0..1, vec![failure("any_2a", 7, cause)]))
            };
            run_until_named(run, &["one-vote-per-term".to_owned()])
        };
        assert_eq!(named_in(REAL_RUNS), Ok(format!("run {REAL_RUNS}")));
        assert!(named_in(REAL_RUNS + 1).is_err());
    }

    #[test]
    fn a_mistake_is_caught_if_every_failure_names_it_and_half_of_the_runs_fail() {
        let rules = ["one-vote-per-term".to_owned()];
        let judged = |causes: &[&str], runs| {
            let failures = causes.iter().map(|cause| failure("any_2a", 7, cause)).collect();
            judge(&Stage { runs, ..stage(Suite::Graded, 0..2, failures) }, &rules)
        };
        assert_eq!(judged(&["one-vote-per-term"], 2), Ok("1 of 2 runs".to_owned()));
        let other = "seed 7 fails with \"deadlock\" instead of one-vote-per-term";
        for (causes, runs, expected) in [
            (&["one-vote-per-term"][..], 3, "only 1 of 3 runs fail"),
            (&["one-vote-per-term", "deadlock"], 2, other),
            (&[], 0, "only 0 of 0 runs fail"),
        ] {
            assert_eq!(judged(causes, runs), Err(Error::found(expected.to_owned())));
        }
    }
}
