//! Compares the edition with what it printed and stored in 2026.5 (`kit/lab/tests/stored`).

use super::{EDITION, make};
use crate::check::compatibility::unpack_stored;
use crate::check::grading::require_text;
use crate::check::programs::{expect, optimized_test_program, output, run};
use crate::check::{CheckRun, seed_hashes};
use crate::problem::Problem;
use crate::results::Results;
use crate::work_tree::{WorkTree, remove, target_directory};
use course::{Mode, Part, Role, Seeds, TestRequest};
use handout::editions;
use staff::tree::{about, read_text, write_file};
use std::fs;
use std::num::NonZeroU32;
use std::path::Path;

const ARCHIVE: &str = "b2e19dd-2026";

pub fn compare_with_release(check: &CheckRun) -> Result<(), Problem> {
    let stored = unpack_stored(ARCHIVE, "editions")?;
    let path = |setting: &str, name: &str| format!("{setting}={}", stored.join(name).display());
    let passes = |words: &[&str], output: &str| expect(&mut make(words), true, output);

    let list = passes(&["list"], "")?;
    for line in read_text(&stored.join("list.txt"))?.lines() {
        // The stored list has other points for 5C.
        let name = line.split_whitespace().next().filter(|name| name.ends_with("_5c"));
        require_text("make list", &list, name.unwrap_or(line))?;
    }

    let tests = "TEST=2 3 4 5 6 beyond-3 hunt-2 hunt-3 hunt-4 hunt-5 hunt-6 examples-3 examples-4";
    run(&mut make(&["sim", tests, "SEEDS=1", "OPTIMIZED=1", &path("JSON", "today.json")]))?;
    let results = Results::read(read_text(&stored.join("today.json"))?.as_bytes())?;
    seed_hashes::compare_with_record(&results, &format!("editions/{EDITION}/staff"))?;
    check.add_passed(results.all().count());

    let edition = editions::all()?.iter().filter(|edition| edition.name() == EDITION);
    for hunt in edition.flat_map(|edition| &edition.course.parts).filter(|part| part.is_hunt()) {
        compare_generated_scenarios(hunt, &stored)?;
    }

    // No controller dies with seed 0.
    passes(&["sim", "TEST=hunt_5b", "SEEDS=150", "OPTIMIZED=1"], "PASS")?;
    passes(&["replay", "TEST=hunt_5b", "SEED=8", "OPTIMIZED=1"], "")?;
    passes(&["log"], "dies")?;

    passes(&["merge", &path("FILES", "stress.json")], "PASS")?;
    passes(&["log", &path("FILE", "kept-threads")], "votes for")?;
    passes(&["replay", &path("RECORD", "kept-threads/record.bin")], "followed to its end")?;
    replay_clients()?;

    // `make keep` wrote its files here.
    let kept = format!("editions/{EDITION}/scenarios/stored-by-a-release.txt");
    let scenario = target_directory().join(kept);
    write_file(&scenario, read_text(&stored.join("scenarios/one-vote-short.txt"))?)?;
    let played = passes(&["sim", "TEST=stored-by-a-release", "SEEDS=2"], "1 of 1 tests passed");
    fs::remove_file(&scenario).map_err(about(&scenario))?;
    require_text("make sim", &played?, "move them to editions/2026/scenarios")?;

    // This submission has no sources, so nothing is compiled.
    write_file(&stored.join("zoe/notes.txt"), "")?;
    passes(&["grade", &path("DIRS", "zoe"), "PARTS=3A", &path("OUT", "grades")], "graded")?;
    require_text("grades.csv", &read_text(&stored.join("grades/grades.csv"))?, "\nalice,100,100,")?;
    // `make clean` would keep a folder with grades.
    Ok(remove(&stored)?)
}

/// Replays records in which the histories of both editions take their locks.
fn replay_clients() -> Result<(), Problem> {
    let stored = unpack_stored("b2e19dd-clients", "editions")?;
    for (edition, test) in [("2023", "one_partition_3a"), (EDITION, "one_client_unreliable_2b")] {
        let record = format!("RECORD={}.bin", stored.join(test).display());
        let mut replay = make(&["replay", &record]);
        expect(replay.arg(format!("EDITION={edition}")), true, "followed to its end")?;
    }
    Ok(())
}

fn compare_generated_scenarios(hunt: &Part, stored: &Path) -> Result<(), Problem> {
    let test = &hunt.tests[0];
    let Ok(scenarios) = read_text(&stored.join(format!("generated/{}.txt", test.name))) else {
        return Ok(());
    };
    let program = optimized_test_program(hunt)?;
    for (block, seed) in scenarios.split("# seed ").skip(1).zip(0..) {
        // The scenario is saved before it is played, so the run need not end well.
        let request = TestRequest {
            role: Role::Child,
            mode: Mode::Sim,
            seeds: Some(Seeds::one(seed)),
            time_limit_seconds: NonZeroU32::new(1),
            log_file: Some(stored.join("log.txt")),
            ..TestRequest::default()
        };
        output(request.command(&program, &test.function).env("EDITION", EDITION))?;
        let generated = format!("{seed}\n{}", read_text(&stored.join("scenario.txt"))?);
        let mut lines = generated.lines();
        // The stored scenarios of 5B lack the steps that kill controllers.
        let is_kept = match hunt.in_course() {
            "5B" => block.trim_end().lines().all(|stored| lines.any(|line| line == stored)),
            _ => generated.trim_end() == block.trim_end(),
        };
        if !is_kept {
            return Err(Problem::Found(format!("{} now has for seed {generated}", test.name)));
        }
    }
    println!("{}: the same scenarios", test.name);
    Ok(())
}

/// Checks that the handout in the work tree has each test under its earlier name.
pub fn compare_cargo_tests() -> Result<(), Problem> {
    let stored = unpack_stored(ARCHIVE, "edition-handout")?;
    let work_tree = WorkTree::in_folder(&target_directory().join("course"))?;
    let (_, listed) = work_tree.cargo(&["test", "--", "--list"])?;
    for line in read_text(&stored.join("cargo-tests.txt"))?.lines() {
        // An example has its line in its name, and a program has a hash in its path.
        let name = line.split(" (").next().unwrap_or_default().trim();
        if line.ends_with(": test") || name.starts_with("Running") {
            require_text("cargo test -- --list", &listed, name)?;
        }
    }
    Ok(remove(&stored)?)
}
