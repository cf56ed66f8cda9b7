//! A class that is divided among jobs gets the same grades as from one command.

use crate::{Office, expect_exit};
use handout::files::{copy_with_times, files_below};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;

const CLASS: [(&str, &str); 7] = [
    ("c/ann", "WAITS"),
    ("c/ben", "hunt_2b=fail"),
    ("c/cy", "TYPO"),
    ("c/dan", "rejoin_2b=timeout"),
    ("c/eve", ""),
    ("c/fay", "rejoin_2b=fail"),
    ("c/gil", ""),
];

fn job(office: &Office, number: u32) -> Command {
    office.command(&format!("--part=2B --rules=recommended c --out=out --shard={number}/3"))
}

fn files_in(folder: &Path) -> BTreeMap<PathBuf, String> {
    let paths = files_below(folder, Path::is_dir, |path| path.starts_with(".jobs"));
    let read = |path: PathBuf| {
        let text = fs::read_to_string(folder.join(&path)).expect("readable");
        (path, text)
    };
    paths.expect("readable").into_iter().map(read).collect()
}

#[test]
fn jobs_work_side_by_side_and_a_killed_one_is_repeated() {
    let office = Office::with(&CLASS);
    assert!(Command::new("mkfifo").arg(office.at("gate")).status().expect("it runs").success());
    let mut first = job(&office, 1).spawn().expect("staff runs");
    // This returns when the first job compiles a submission, which lasts until the gate is closed.
    let gate = File::options().write(true).open(office.at("gate")).expect("writable");
    for number in [2, 3] {
        assert!(expect_exit(&mut job(&office, number), 0).contains("has graded 2 of its 2"));
    }
    first.kill().and_then(|()| first.wait()).expect("staff ends");
    drop(gate);
    assert!(!office.at("out/ann").exists() && !office.at("out/grades.csv").exists());

    fs::remove_file(office.at("gate")).expect("writable");
    office.write("gate", "");
    expect_exit(&mut job(&office, 1), 0);
    let tested = office.read("tested");
    office.grade_by_default("--part=2B c", 0);
    assert_eq!(office.read("tested"), tested, "the merge runs no test");

    office.write("whole/.seeds.toml", &office.read("out/.seeds.toml"));
    expect_exit(&mut office.command("--part=2B --rules=recommended c --out=whole"), 0);
    assert_eq!(files_in(&office.at("out")), files_in(&office.at("whole")));
}

#[test]
fn grades_from_other_seeds_are_not_merged() {
    let office = Office::with(&[("ann", ""), ("ben", "")]);
    office.write("out/.seeds.toml", "2B = 1000000001");
    office.write("other/.seeds.toml", "2B = 1000000002");
    office.grade_by_default("--part=2B ann", 0);
    expect_exit(&mut office.command("--part=2B --rules=recommended ben --out=other"), 0);
    copy_with_times(&office.at("other/ben"), &office.at("out/ben")).expect("writable");
    assert!(office.grade_by_default("--part=2B", 64).contains("with different seeds"));
    assert!(
        office.grade_by_default("--part=2B ann", 64).contains("ben was graded in 2B with other")
    );
    office.grade_by_default("--part=2B ann ben", 0);
    office.grade_by_default("--part=2B", 0);
}
