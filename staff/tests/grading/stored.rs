//! The grades that releases stored (`kit/lab/tests/stored`) are read, and keep their points.

use crate::{Office, expect_exit};
use std::fs;
use std::process::Command;

/// Returns an office with the contents of a stored folder. Its grades are in `grades`.
fn office_with(commit: &str, folder: &str) -> Office {
    let office = Office::with(&[]);
    let mut tar = Command::new("tar");
    tar.arg("-xzf").arg(course::root().join(format!("kit/lab/tests/stored/{commit}.tar.gz")));
    tar.arg("--strip-components=2").arg(format!("{commit}/{folder}"));
    assert!(tar.current_dir(&office.0).status().expect("tar runs").success());
    office
}

/// Checks that a command leaves these files as they are, and writes them again if they are gone.
fn assert_rewrites(office: &Office, staff: &mut Command, files: &[&str]) {
    let read = || Vec::from_iter(files.iter().map(|file| office.read(file)));
    let stored = read();
    expect_exit(staff, 0);
    assert_eq!(read(), stored);
    for file in files {
        fs::remove_file(office.at(file)).expect("writable");
    }
    expect_exit(staff, 0);
    assert_eq!(read(), stored);
}

#[test]
fn a_term_keeps_its_rows_its_corrections_and_its_gradebook() {
    let office = office_with("39d43d2", "term");
    let mut staff = office.command("--rules=2a.toml --out=grades --roster=roster.csv");
    staff.arg("--column=Lab 2A");
    assert_rewrites(&office, &mut staff, &["grades/grades.csv"]);
    assert!(office.read("grades/gradebook.csv").contains(",90\n"));
    assert!(office.read("grades/grades.csv").contains("\nLee-Bo_12,90,200,90,0,"));

    office.write("grades/corrections.csv", "student,part,points,change,reason\n");
    expect_exit(&mut staff, 0);
    assert!(office.read("grades/grades.csv").contains("\nLee-Bo_12,100,200,100,0,"));
}

#[test]
fn a_late_team_of_gradescope_keeps_its_rows() {
    let office = office_with("39d43d2", "gradescope");
    let mut staff = office.command("--rules=grade.toml --out=grades");
    assert_rewrites(&office, &mut staff, &["grades/grades.csv"]);
}

/// No run has this seed, so nothing is replayed. The check `workers` replays a stored run.
#[test]
fn an_appeal_lists_the_stored_seeds() {
    let office = office_with("39d43d2", "term");
    let said = expect_exit(&mut office.staff("appeal --student=12 --out=grades --seed=1"), 64);
    assert!(said.contains("2B  basic_agree_2b failed with seed 7000\n"), "{said}");
}

/// Returns the command that writes the gradebook of the first deadline in the term of 2026.9.
fn export_2a(office: &Office) -> Command {
    let mut staff = office.command("--rules=2a.toml --out=grades --roster=roster3.csv");
    staff.arg("--column=Lab 2A");
    staff
}

#[test]
fn a_term_with_points_beyond_the_course_keeps_its_rows() {
    let office = office_with("eeaa706", "term");
    assert_rewrites(&office, &mut export_2a(&office), &["grades/grades.csv"]);
    let table = office.read("grades/grades.csv");
    for row in ["_11,220,220,", "_12,139.12,220,", "_13,100,220,", "_14,110,220,", "_15,197.5,220,"]
    {
        assert!(table.contains(row), "{row} is not in {table}");
    }
}

#[test]
fn a_correction_after_a_stored_export_names_the_command_to_repeat() {
    let office = office_with("eeaa706", "term");
    let corrections = office.read("grades/corrections.csv") + "11,2B,,-5,test\n";
    office.write("grades/corrections.csv", &corrections);
    let said = expect_exit(&mut export_2a(&office), 0);
    assert!(said.contains("2B for Ames-Alice_11"), "{said}");
    assert!(said.contains("PARTS=2B ROSTER=term/roster3.csv COLUMN='Lab 2B'"), "{said}");
}

#[test]
fn an_appeal_lists_a_stored_failure_on_real_threads() {
    let office = office_with("eeaa706", "term");
    let said = expect_exit(&mut office.staff("appeal --student=15 --out=grades --seed=1"), 64);
    let is_listed = |line: &str| line.contains("rpc_bytes_2b") && line.contains("132057812");
    assert!(said.lines().any(is_listed), "{said}");
}

#[test]
fn a_term_by_the_recommended_policy_keeps_its_seeds_and_points_after_an_interruption() {
    let office = office_with("46cd361", "term");
    let interrupted = office_with("46cd361", "interrupted");
    office.write("grades/.before.json", &interrupted.read("before.json"));
    let mut staff =
        office.command("--part=2B --rules=recommended --out=grades --roster=roster.csv");
    let files = ["grades/grades.csv", "grades/.seeds.toml"];
    let stored = files.map(|file| office.read(file));
    expect_exit(staff.arg("--column=Lab 2B"), 0);
    assert_eq!(files.map(|file| office.read(file)), stored);
    assert!(!office.at("grades/.before.json").exists());
    let said = expect_exit(&mut office.staff("appeal --student=13 --out=grades --seed=1"), 64);
    assert!(said.contains("616760670324920849"), "{said}");
}

#[test]
fn a_stored_term_continues_with_its_own_policy() {
    for (commit, policy) in [("eeaa706", "mit"), ("46cd361", "recommended")] {
        let office = office_with(commit, "term");
        office.write("zoe/raft/src/lib.rs", "");
        expect_exit(&mut office.staff("grade --part=2B zoe --out=grades --sandbox=optional"), 0);
        assert_eq!(office.json("grades/zoe/grade.json")["parts"][0]["policy"]["name"], policy);
    }
}
