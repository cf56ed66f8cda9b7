//! A later command keeps what an earlier one has saved, and reuses only what is still valid.

use crate::{Office, expect_exit};
use course::{RecordFile, RecordHeader, TestRequest};
use std::fs;

#[test]
fn grading_another_part_keeps_the_points_of_the_first() {
    let office = Office::with(&[("ann", "re_election_2a=fail")]);
    office.grade("--part=2A ann", 0);
    office.write("ann/raft/src/lib.rs", "");
    let said = office.grade("--part=2B ann", 0);
    assert!(said.contains("ann  100 of 100  2B 100; kept from before: 2A 65\n"), "{said}");
    assert_eq!(office.rows(), ["ann,165,200,65,100,"]);
    assert_eq!(office.json("out/ann/grade.json")["parts"][0]["score"], 65.0);
    assert_eq!(office.json("out/ann/results.json")["score"], 100.0);
    assert!(office.grade("--part=2A ann", 0).contains("2A 100 (was 65)"));
    let builds = office.builds();
    let said = office.grade("--part=2B ann", 0);
    assert_eq!((office.builds(), said.contains(".~1~")), (builds, false));
    assert_eq!(office.rows(), ["ann,200,200,100,100,"]);
}

#[test]
fn a_fault_neither_shows_nor_loses_the_points_of_an_earlier_submission() {
    let office = Office::with(&[("ann", "")]);
    office.grade("--part=2A ann", 0);
    office.write("ann/raft/src/lib.rs", "COMPILER_KILLED");
    for _ in 0..2 {
        office.grade("--part=2A ann", 4);
        assert!(office.rows()[0].starts_with("ann,,100,,"));
        assert_eq!(office.json("out/ann/grade.json")["parts"][0]["earlier_score"], 100.0);
    }
}

#[test]
fn a_limit_reaches_the_tests_and_makes_a_saved_grade_invalid() {
    let office = Office::with(&[("ann", "")]);
    for (memory, row) in [("", "ann,100,100,100,"), ("1", "ann,0,100,0,"), ("", "ann,100,100,100,")]
    {
        expect_exit(office.command("--part=2A ann --out=out").env("LAB_MEMORY_MIB", memory), 0);
        assert_eq!(office.rows(), [row]);
    }
}

#[test]
fn a_later_export_keeps_one_row_per_student() {
    let office = Office::with(&[("bob_12_502_raft", ""), ("bob_LATE_12_777_raft", "")]);
    office.grade("--part=2A bob_12_502_raft", 0);
    office.grade("--part=2B bob_LATE_12_777_raft", 0);
    let uploads = "bob,12,bob_12_502_raft,bob_LATE_12_777_raft,yes";
    assert_eq!(office.rows(), [format!("bob_12_502_raft,200,200,100,100,,{uploads}")]);
}

#[test]
fn edited_files_are_kept() {
    let office = Office::with(&[("ann", "")]);
    office.grade("--part=2A ann", 0);
    for file in ["out/grades.csv", "out/ann/grade.md"] {
        office.write(file, "two days late");
        assert!(office.grade("--part=2A ann", 0).contains(&format!("contents are in {file}.~1~")));
        assert_eq!(office.read(&format!("{file}.~1~")), "two days late");
    }
}

#[test]
fn the_rules_decide_who_gets_the_record_of_a_failure() {
    let office = Office::with(&[("ann", "re_election_2a=fail")]);
    let header = RecordHeader::new("re_election_2a", 417, &TestRequest::default());
    let mut record = Vec::new();
    RecordFile::write(&mut record, &header.line(), b"entries").expect("a vector has room");
    fs::write(office.at("made.bin"), &record).expect("writable");
    let only_file = |folder: &str| {
        assert_eq!(fs::read_dir(office.at(folder)).expect("a folder").count(), 1);
        fs::read(office.at(folder).join("re_election_2a-417.bin")).expect("readable")
    };

    office.grade("--part=2A ann", 0);
    assert_eq!(only_file("out/.records/ann"), record);
    assert!(!office.at("out/ann/records").exists());
    assert!(!office.read("out/ann/grade.md").contains("417"));

    office.write("grade.toml", "parts = \"2A\"\nruns = 1\nrecords = true\n");
    office.grade("--rules=grade.toml ann", 0);
    assert_eq!(only_file("out/ann/records"), record);
    let command = "`make replay RECORD=records/re_election_2a-417.bin`";
    assert!(office.read("out/ann/grade.md").contains(command));
    assert_eq!(office.rows(), ["ann,65,100,65,"]);
}
