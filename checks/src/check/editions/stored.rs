//! Compares the edition with what earlier releases printed and stored (`kit/lab/tests/stored`).

use super::{EDITION, make};
use crate::check::compatibility::{WITH_CLIENTS, unpack_stored};
use crate::check::grading::require_text;
use crate::check::programs::{expect, run};
use crate::check::{CheckRun, seed_hashes};
use crate::places;
use checks::tree::{read_text, write_file};
use course::{Result, about};
use staff::results::Results;
use staff::work_tree::{remove, target_directory};
use std::fs;
use std::path::Path;

const ARCHIVE: &str = "b2e19dd-2026";

pub fn compare_with_release(check: &CheckRun) -> Result<()> {
    let stored = unpack_stored(ARCHIVE, "editions")?;
    let path = |setting: &str, name: &str| format!("{setting}={}", stored.join(name).display());
    let passes = |words: &[&str], output: &str| expect(&mut make(words), true, output);

    // The stored list has MIT's points, and today's has those of the default policy.
    let words = |text: &str| {
        let is_word =
            |it: &&str| it.contains(char::is_alphabetic) && !["no", "points"].contains(it);
        Vec::from_iter(text.split([' ', '(', ')', '\n']).filter(is_word)).join(" ")
    };
    let list = words(&passes(&["list"], "")?);
    // The stored list has another title for the examples, which then came only from the paper.
    let stored_list = read_text(&stored.join("list.txt"))?;
    for line in stored_list.replace("scenarios from the paper", "scenarios of the guide").lines() {
        require_text("make list", &list, &words(line))?;
    }

    let tests = "TEST=2 3 4 5 6 beyond-3 hunt-2 hunt-3 hunt-4 hunt-5 hunt-6 examples-3 examples-4";
    run(&mut make(&["sim", tests, "SEEDS=1", "OPTIMIZED=1", &path("JSON", "today.json")]))?;
    let results = Results::read(read_text(&stored.join("today.json"))?.as_bytes())?;
    seed_hashes::compare(&results, EDITION)?;
    check.add_passed(results.all().count());

    // No controller dies with seed 0.
    passes(&["sim", "TEST=hunt_5b", "SEEDS=150", "OPTIMIZED=1"], "PASS")?;
    passes(&["replay", "TEST=hunt_5b", "SEED=5", "OPTIMIZED=1"], "")?;
    passes(&["log"], "dies")?;

    passes(&["merge", &path("FILES", "stress.json")], "PASS")?;
    passes(&["log", &path("FILE", "kept-threads")], "votes for")?;
    passes(&["replay", &path("RECORD", "kept-threads/record.bin")], "followed to its end")?;
    replay_clients()?;

    play_scenarios(&stored)?;

    // This submission has no sources, so nothing is compiled.
    write_file(&stored.join("zoe/notes.txt"), "")?;
    let [upload, out] = [path("DIRS", "zoe"), path("OUT", "grades")];
    passes(&["grade", &upload, "PARTS=3A", &out, "SANDBOX=optional"], "graded")?;
    require_text("grades.csv", &read_text(&stored.join("grades/grades.csv"))?, "\nalice,100,100,")?;
    // `make clean` would keep a folder with grades.
    remove(&stored)
}

/// Replays records in which the histories of both editions take their locks.
fn replay_clients() -> Result<()> {
    let stored = unpack_stored("b2e19dd-clients", "editions")?;
    for (edition, file) in WITH_CLIENTS {
        let record = format!("RECORD={}", stored.join(file).display());
        let mut replay = make(&["replay", &record]);
        expect(replay.arg(format!("EDITION={edition}")), true, "followed to its end")?;
    }
    Ok(())
}

/// Plays the stored scenarios from the folder to which `make keep` wrote them in 2026.5.
fn play_scenarios(stored: &Path) -> Result<()> {
    let later = unpack_stored("e1ff83c", "editions")?;
    let latest = unpack_stored("eb60174", "editions")?;
    let kept = format!("editions/{EDITION}/scenarios/stored-by-a-release.txt");
    let scenario = target_directory().join(kept);
    for (file, words) in [
        (stored.join("scenarios/one-vote-short.txt"), "move them to editions/2026/scenarios"),
        (later.join("edition-2026/one-vote-short.txt"), "scenarios-3A"),
        (later.join("edition-2026/part-5b.txt"), "action 6 (kill the controller)"),
        (latest.join("scenarios/kill-the-controller.txt"), "scenarios-5B"),
    ] {
        write_file(&scenario, read_text(&file)?)?;
        let mut play = make(&["sim", "TEST=stored-by-a-release", "SEEDS=2", "OPTIMIZED=1"]);
        let played = expect(&mut play, true, "1 of 1 tests passed");
        fs::remove_file(&scenario).map_err(about(&scenario))?;
        require_text("make sim", &played?, words)?;
    }
    remove(&later)?;
    remove(&latest)
}

/// Checks that the handout in the work tree has each test under its earlier name.
pub fn compare_cargo_tests() -> Result<()> {
    let stored = unpack_stored(ARCHIVE, "edition-handout")?;
    let work_tree = places::for_handout()?;
    let (_, listed) = work_tree.cargo(&["test", "--", "--list"])?;
    for line in read_text(&stored.join("cargo-tests.txt"))?.lines() {
        // An example has its line in its name.
        let name = line.split(" (").next().unwrap_or_default().trim();
        if line.ends_with(": test") {
            require_text("cargo test -- --list", &listed, name)?;
        }
    }
    remove(&stored)
}
