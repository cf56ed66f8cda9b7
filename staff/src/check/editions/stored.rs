//! Compares an edition with what it printed and stored in 2026.5 (`kit/lab/tests/stored`).

use super::make;
use crate::check::compatibility::unpack_stored;
use crate::check::grading::require_text;
use crate::check::programs::{expect, run};
use crate::check::{CheckRun, seed_hashes};
use crate::problem::Problem;
use crate::results::Results;
use staff::tree::{about, read_text, write_file};
use std::fs;
use std::path::Path;

pub fn compare_with_release(check: &CheckRun, edition: &str, tree: &Path) -> Result<(), Problem> {
    let stored = unpack_stored(&format!("b2e19dd-{edition}"))?;
    let path = |setting: &str, name: &str| format!("{setting}={}", stored.join(name).display());
    let passes = |words: &[&str], output: &str| expect(&mut make(edition, words), true, output);

    let list = passes(&["list"], "")?;
    for line in read_text(&stored.join("list.txt"))?.lines() {
        require_text("make list", &list, line)?;
    }

    let json = path("JSON", "today.json");
    run(&mut make(edition, &["sim", "TEST=2 3 4 5 6", "SEEDS=1", "OPTIMIZED=0", &json]))?;
    let results = Results::read(read_text(&stored.join("today.json"))?.as_bytes())?;
    seed_hashes::compare_with_record(&results, &format!("editions/{edition}/staff"))?;
    check.add_passed(results.all().count());

    passes(&["merge", &path("FILES", "stress.json")], "PASS")?;
    passes(&["log", &path("FILE", "kept-threads")], "votes for")?;
    passes(&["replay", &path("RECORD", "kept-threads/record.bin")], "followed to its end")?;

    let scenario = tree.join("scenarios/stored-by-a-release.txt");
    write_file(&scenario, read_text(&stored.join("scenarios/one-vote-short.txt"))?)?;
    let played = passes(&["sim", "TEST=stored-by-a-release", "SEEDS=2"], "1 of 1 tests passed");
    fs::remove_file(&scenario).map_err(about(&scenario))?;
    played?;

    // This submission has no sources, so nothing is compiled.
    write_file(&stored.join("zoe/notes.txt"), "")?;
    passes(&["grade", &path("DIRS", "zoe"), "PARTS=3A", &path("OUT", "grades")], "graded")?;
    require_text("grades.csv", &read_text(&stored.join("grades/grades.csv"))?, "\nalice,100,100,")
}
