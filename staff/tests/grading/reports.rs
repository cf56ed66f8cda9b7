//! A student gets the report of each failure, or the compiler's whole message.

use crate::Office;

const FILES: [&str; 4] = ["grade.md", "grade.json", "results.json", "junit.xml"];

#[test]
fn a_report_stays_text_and_has_no_seed_and_no_path_of_the_machine() {
    let office = Office::with(&[("ann", "re_election_2a=timeout")]);
    let said = office.grade("--part=2A ann", 0);
    assert!(said.contains("compiling raft-tests\n  compiling the runner\n"), "{said}");
    let line = "waits at ./raft/src/a.rs:7, seed #";
    for file in FILES {
        assert!(office.read(&format!("out/ann/{file}")).contains(line), "{file}");
    }
    let page = office.read("out/ann/grade.md");
    assert!(page.ends_with(&format!("````text\n{line}\n```\n<b>\\u{{1b}}[2J\n````\n")), "{page}");
}

#[test]
fn the_compilers_message_is_in_each_file_of_the_student_but_not_in_the_table() {
    let office = Office::with(&[("ann", "TYPO")]);
    office.grade("--part=2A --part=2B ann", 0);
    let count = |file: &str| office.read(&format!("out/{file}")).matches("found u64").count();
    assert_eq!(FILES.map(|file| count(&format!("ann/{file}"))), [1, 2, 2, 2]);
    assert_eq!(count("grades.csv"), 0);
}
