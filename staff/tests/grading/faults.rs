//! A student gets 0 points only for the student's faults.

use crate::Office;
use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::process::Command;

#[test]
fn a_fault_of_the_machine_gives_no_points_and_the_class_goes_on() {
    let office = Office::with(&[
        ("ann", "COMPILER_KILLED"),
        ("ben", "LINKER_FAILS"),
        ("cy", "RUNNER_KILLED"),
        ("dan", "re_election_2a=fail rejoin_2b=kit"),
        ("eve", "FILE_VANISHES"),
        ("fay", "TYPO"),
        ("gil", "ENDLESS"),
        ("hal", "rejoin_2b=undecided"),
    ]);
    let said = office.grade("--part=2A --part=2B ann ben cy dan eve fay gil hal", 4);
    assert!(said.contains("5 of 8 submissions could not be graded"), "{said}");
    let expected = [
        "ann,,200,,,\"it could not be graded: error: could not compile `raft`: rustc (signal: 9",
        "ben,,200,,,it could not be graded: error: linking with cc failed",
        "cy,,200,,,it could not be graded: the runner stopped: Killed",
        "dan,,200,65,,2B: it could not be graded: rejoin_2b: the reason",
        "eve,200,200,100,100,",
        "fay,0,200,0,0,it does not compile: error: mismatched types",
        "gil,0,200,0,0,it takes more than 60 s of CPU time or 4096 MiB to compile",
        "hal,,200,100,,2B: it could not be graded: rejoin_2b: the reason",
    ];
    for (row, expected) in office.rows().iter().zip(expected) {
        assert!(row.starts_with(expected), "{row}");
    }
    for file in ["out/ann/grade.json", "out/ann/results.json", "out/dan/results.json"] {
        assert!(office.json(file)["score"].is_null(), "{file}");
    }
    assert!(office.read("out/ann/junit.xml").contains("errors=\"2\""));
}

#[test]
fn a_kit_that_does_not_build_is_tried_once_and_explained_in_one_line() {
    let office = Office::with(&[("ann", ""), ("ben", "")]);
    office.write("broken", "");
    office.grade("--part=2A ann ben", 4);
    assert_eq!(office.builds(), 1);
    let expected = "# ben: not graded\n\nThe points are not known: it could not be graded: the kit \
                    does not build: error: could not compile `raft`: rustc cannot start a thread \
                    in target/course/grade-0/build\n";
    assert_eq!(office.read("out/ben/grade.md"), expected);
    fs::remove_file(office.at("broken")).expect("writable");
    office.grade("--part=2A ann ben", 0);
    assert_eq!(office.rows(), ["ann,100,100,100,", "ben,100,100,100,"]);
}

#[test]
fn a_machine_that_is_too_slow_for_the_handout_blames_nobody() {
    let office = Office::with(&[("ann", "")]);
    office.write("slow", "");
    let said = office.grade("--part=2A ann", 4);
    assert!(said.contains("the handout fails to build within the same limits"), "{said}");
}

#[test]
fn an_archive_that_cannot_be_read_spoils_only_the_labs_that_are_missing() {
    let office = Office::with(&[("ann", "")]);
    office.write("ann/lab3.rar", "Rar!");
    office.grade("--part=2A --part=3A ann", 4);
    let expected = "ann,,200,100,,\"3A: it could not be graded: it has no kvraft, and lab3.rar is";
    assert!(office.rows()[0].starts_with(expected), "{:?}", office.rows());
    assert_eq!(office.json("out/ann/results.json")["score"], 0.0, "the student must see why");
}

#[test]
fn a_compressed_log_spoils_nothing() {
    let office = Office::with(&[("ann", "")]);
    office.write("ann/log.txt.gz", "gz");
    office.grade("--part=2A --part=3A ann", 0);
}

#[test]
fn a_folder_with_the_name_of_a_source_does_not_stop_the_next_student() {
    let office = Office::with(&[("ann", ""), ("ben", "")]);
    office.write("ann/raft/src/log.rs/mod.rs", "");
    office.write("ben/raft/src/log.rs", "");
    office.grade("--part=2A ann ben", 0);
}

#[test]
fn a_second_command_waits_for_the_first() {
    for out in ["out", "other"] {
        let office = Office::with(&[("ann", "WAITS"), ("ben", "")]);
        let made = Command::new("mkfifo").arg(office.at("gate")).status();
        assert!(made.expect("mkfifo runs").success());
        let mut first = office.command("--part=2A ann --out=out").spawn().expect("staff runs");
        // This returns when the first command is compiling, which lasts until the gate is closed.
        let gate = File::options().write(true).open(office.at("gate")).expect("writable");
        let second = office.command(&format!("--part=2A ben --out={out}")).spawn();
        let mut second = second.expect("staff runs");
        let mut lines = BufReader::new(second.stderr.take().expect("a pipe")).lines();
        let waits = lines.any(|line| line.is_ok_and(|line| line.starts_with("Waiting for")));
        drop(gate);
        let ended = [first.wait(), second.wait()].map(|status| status.expect("staff ends").code());
        assert_eq!((waits, ended), (true, [Some(0), Some(0)]));
        assert!(office.read("out/grades.csv").contains("\nann,100,"));
        assert!(office.read(&format!("{out}/grades.csv")).contains("\nben,100,"));
    }
}

#[test]
fn an_interrupted_build_of_the_kit_is_continued_but_that_of_a_submission_is_not() {
    let office = Office::with(&[("ann", "WAITS"), ("ben", "")]);
    let made = Command::new("mkfifo").arg(office.at("gate")).status();
    assert!(made.expect("mkfifo runs").success());
    let interrupt = || {
        let mut staff = office.command("--part=2A ann --out=out").spawn().expect("staff runs");
        // This returns when the command is compiling.
        let _gate = File::options().write(true).open(office.at("gate")).expect("writable");
        staff.kill().and_then(|()| staff.wait()).expect("staff ends");
    };
    let is_kept = |name| office.at("target/course/grade-0/kept-build").join(name).exists();
    office.write("kit-waits", "");
    interrupt();
    std::fs::remove_file(office.at("kit-waits")).expect("writable");
    office.grade("--part=2A ben", 0);
    assert!(is_kept("half of the kit"));

    interrupt();
    office.write("target/course/grade-0/build/of ann", "");
    office.grade("--part=3A ben", 0);
    assert!(is_kept("half of the kit") && !is_kept("of ann"));
}

#[test]
fn rustup_may_install_nothing_and_all_builds_have_one_toolchain() {
    let office = Office::with(&[("ann", ""), ("ben", "")]);
    let mut staff = office.command("--part=2A ann ben --out=out");
    staff.env("RUSTUP_AUTO_INSTALL", "1").env_remove("RUSTUP_TOOLCHAIN").env_remove("RUSTUP_HOME");
    crate::expect_exit(&mut staff, 0);
    let calls = office.read("environments");
    assert!(calls.lines().all(|call| call.split(' ').nth(1) == Some("0")), "{calls}");
    assert_eq!(calls.matches("test 0 mock\n").count(), office.builds(), "{calls}");
}
