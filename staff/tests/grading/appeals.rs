//! The staff can test one student again, correct points, and learn of public code.

use crate::Office;
use course::Course;
use handout::solutions;
use handout::through::Through;
use std::fs;
use std::path::Path;

const HEADINGS: &str = "student,part,points,change,reason\n";

#[test]
fn only_the_named_student_is_tested_again() {
    let office = Office::with(&[("ann", ""), ("ben", "")]);
    office.grade("--part=2A ann ben", 0);
    let builds = office.builds();
    office.grade("--part=2A ann ben --student=ben --force", 0);
    assert_eq!(office.builds(), builds + 2, "one is for the kit");
    assert_eq!(office.rows().len(), 2);
    assert!(office.grade("--part=2A ann --student=ben", 64).contains("no upload of ben"));
}

#[test]
fn a_correction_lasts_as_long_as_its_line() {
    let office = Office::with(&[("ann", "re_election_2a=fail"), ("ben", "")]);
    office.grade("--part=2A ann ben", 0);
    let corrections = format!("{HEADINGS}ann,2a,90,,like Zoe\nann,2A,,-10,late\nben,2A,,-0.5,=x\n");
    office.write("out/corrections.csv", &corrections);
    for command in ["--part=2A", "--part=2A ann ben --force", "--part=2B ben"] {
        office.grade(command, 0);
        assert_eq!(office.column("2A"), ["80", "99.5"]);
        assert_eq!(office.column("2A tested points"), ["65", "100"]);
        assert_eq!(office.column("2A correction"), ["like Zoe; late", "'=x"]);
        assert_eq!(office.json("out/ann/results.json")["score"], 80.0);
        assert_eq!(office.read("out/corrections.csv"), corrections);
        assert!(!office.files_of("ann").contains("Zoe"));
    }
    office.write("out/corrections.csv", HEADINGS);
    office.grade("--part=2A", 0);
    assert_eq!(office.column("2A"), ["65", "100"]);
    assert!(office.read("out/ann/grade.md").starts_with("# ann: 65 of 100"));
}

#[test]
fn a_wrong_correction_stops_the_command_before_it_grades() {
    let office = Office::with(&[("ann", "")]);
    for (lines, expected) in [
        ("an,2A,5,,why", "unknown student \"an\""),
        ("ann,2,5,,why", "\"2\" is not one part"),
        ("ann,2A,5,,", "`reason` is empty"),
        ("ann,2A,-5,,why", "set either `points`"),
        ("ann,2A,5,5,why", "set either `points`"),
        ("ann,2A,inf,,why", "set either `points`"),
        ("ann,2A,5,,why\nann,2A,6,,why", "an earlier line"),
    ] {
        office.write("out/corrections.csv", &[HEADINGS, lines].concat());
        let said = office.grade("--part=2A ann", 64);
        assert!(said.contains(expected) && !office.at("out/ann").exists(), "{said}");
    }
}

#[test]
fn only_the_staff_learn_of_public_code() {
    let office = Office::with(&[("ann", "// TASK 2A: done")]);
    let file = "raft/src/election.rs";
    let reference = fs::read_to_string(course::root().join(file)).expect("readable");
    let code = reference.lines().map(str::trim).filter(|line| !line.starts_with("//"));
    let copy = Vec::from_iter(code).join("\r\n");
    office.write(&format!("ann/{file}"), &copy);
    let said = office.grade("--part=2A ann", 0);
    assert!(
        said.contains(&format!("ann handed in the same code as the reference in {file}.")),
        "{said}"
    );
    assert_eq!(office.rows(), ["ann,100,100,100,"]);
    assert!(!office.files_of("ann").contains("reference"));
    assert_eq!(office.read(&format!("out/.sources/students/ann/{file}")), copy);
    assert!(office.read(&format!("out/.sources/skeleton/guided/{file}")).contains("todo!"));
    assert!(!office.grade("--part=2A ann --through=5A", 0).contains("handed in"));
}

#[test]
fn our_code_for_the_parts_before_the_first_deadline_is_no_copy() {
    let office = Office::with(&[("ann", "// done")]);
    let file = "raft/src/election.rs";
    let course = Course::load();
    let marked = solutions::marked_sources().expect("readable");
    let given = solutions::sources(&marked, &Through::part(&course, "2A").expect("a part"));
    office.write(&format!("ann/{file}"), &given.expect("well marked")[Path::new(file)]);
    assert!(!office.grade("--part=2B ann", 0).contains("handed in"));
    assert!(office.grade("--part=2B ann --through=none", 0).contains("handed in"));
    assert!(office.grade("--part=2A ann", 0).contains("handed in"));
    assert!(office.grade("--part=2B ann", 0).contains("handed in"));
}
