//! The gradebook changes no grade, and misses no change, without a notice.

use crate::{Office, expect_exit, notices};

const ROSTER: &str = "\
Student,ID,Section,Notes,Lab 2A (70),Lab 2B (71)
    Points Possible,,,,100.00,100.00
A,11,S,- see appeal,85.00,
B,12,S,=1+1,100.00,
\"Student, Test\",13,S,,,
";

const CORRECTION: &str = "student,part,points,reason\n11,2A,80,appeal\n";

fn office() -> Office {
    let office = Office::with(&[("c/a_11_501_raft.zip", ""), ("c/b_12_502_raft.zip", "")]);
    office.write("r.csv", ROSTER);
    office
}

#[test]
fn the_file_has_no_other_grades_and_replaces_a_foreign_one_only_on_request() {
    let office = office();
    let head = "Student,ID,Section,Lab 2A (70)\n    Points Possible,,,100.00\n";
    for _ in 0..2 {
        let said = office.grade("--part=2A c --roster=r.csv", 0);
        assert!(said.contains("stay as they are: A (11) (100 here), who keeps 85.00."), "{said}");
        assert_eq!(office.read("out/gradebook.csv"), format!("{head}B,12,S,100\n"));
    }
    let said = office.grade("--part=2A --roster=r.csv --overwrite", 0);
    assert!(said.contains(r#"had: A (11) from 85.00 to 100 in "Lab 2A (70)"."#), "{said}");
    assert_eq!(office.read("out/gradebook.csv"), format!("{head}A,11,S,100\nB,12,S,100\n"));

    office.write("r.csv", "id,name,sum,points\n11,A,=D2,A-\n12,B,=D3,-\n");
    office.grade("--part=2A --roster=r.csv", 0);
    assert!(office.read("out/gradebook.csv").ends_with("id,name,points\n11,A,A-\n12,B,100\n"));
}

#[test]
fn a_grade_from_any_earlier_gradebook_is_replaced() {
    let office = office();
    office.grade("--part=2A c --roster=r.csv", 0);
    for points in ["80", "70"] {
        office.write(
            "out/corrections.csv",
            &format!("student,part,points,reason\n12,2A,{points},why"),
        );
        office.grade("--part=2A --roster=r.csv", 0);
        assert!(office.read("out/gradebook.csv").ends_with(&format!("B,12,S,{points}\n")));
    }
}

#[test]
fn each_cell_that_stays_has_its_reason() {
    let office = Office::with(&[("c/1", ""), ("c/2", "COMPILER_KILLED"), ("c/3", "")]);
    office.write("r.csv", "id,name,points\n1,A,\n2,B,7\n3,C,EX\n4,D,\n");
    for (uploads, exit_code) in [("c ", 4), ("", 0)] {
        let said = office.grade(&format!("--part=2A {uploads}--roster=r.csv"), exit_code);
        for expected in [
            "not known, so their cells stay as they are: B (2) (it could not be graded: ",
            "are excused, so their cells stay as they are: C (3).",
            "no upload, so their cells stay as they are: D (4).",
        ] {
            assert!(said.contains(expected), "{said}");
        }
        assert!(office.read("out/gradebook.csv").ends_with("1,A,100\n2,B,7\n3,C,EX\n4,D,\n"));
    }
}

#[test]
fn an_outdated_gradebook_is_named_until_its_command_is_repeated() {
    let office = office();
    office.grade("--part=2A c --roster=r.csv", 0);
    office.write("out/corrections.csv", CORRECTION);
    for command in ["--part=2B c --roster=r.csv", "--part=2A"] {
        let said = office.grade(command, 0);
        assert!(said.contains("are not in gradebook.csv: 2A for A_11. "), "{said}");
        assert!(
            said.contains("run `make grade OUT=out PARTS=2A RULES=mit ROSTER=r.csv`"),
            "{said}"
        );
        assert_eq!(said.contains("Import this command's file"), command.contains("roster"));
    }
    let said = office.grade("--part=2A --roster=r.csv --overwrite", 0);
    assert!(!said.contains("have changed"), "{said}");
    assert!(office.read("out/gradebook.csv").contains("A,11,S,80\n"));

    office.write("c/b_12_502_raft.zip/raft/src/lib.rs", "rejoin_2b=fail");
    assert!(office.grade("--part=2B c", 0).contains("gradebook.csv: 2B for B_12. "));
}

/// Earlier releases kept no record of their gradebooks.
#[test]
fn a_change_is_noticed_without_a_record_of_the_export() {
    let office = office();
    assert_eq!(notices(&office.grade("--part=2A c", 0)), [""; 0]);
    office.write("out/gradebook.csv", ROSTER);
    office.write("out/corrections.csv", CORRECTION);
    let said = office.grade("--part=2A", 0);
    assert!(said.contains("2A for a_11. Repeat your `make grade` for 2A with"), "{said}");
}

#[test]
fn points_under_another_maximum_are_not_exported() {
    let office = office();
    office.write("out/corrections.csv", &CORRECTION.replace("80", "45"));
    office.grade("--part=2A c --roster=r.csv", 0);
    let earlier = office.read("out/gradebook.csv");
    office.write("fifty.toml", "parts = '2A'\nruns = 1\n[part.2A]\npoints = 50");
    let said = office.grade("--rules=fifty.toml --roster=r.csv", 64);
    assert!(said.contains("worth 50 points, but was graded out of 100 for A_11, B_12."), "{said}");
    assert!(!office.at("out/gradebook.csv").exists());
    assert_eq!(office.read("out/gradebook.csv.~1~"), earlier);

    let said = office.grade("--rules=fifty.toml c --roster=r.csv", 0);
    assert!(said.contains("for A_11 was made when the part had another maximum"), "{said}");
    assert!(office.read("out/gradebook.csv").contains("B,12,S,50\n"));
}

#[test]
fn a_refused_export_does_not_ask_for_an_import() {
    let office = office();
    office.grade("--part=2A c --roster=r.csv", 0);
    office.grade("--part=2B c --roster=r.csv", 0);
    office.write("out/corrections.csv", &CORRECTION.replace("2A", "2B"));
    office.write("fifty.toml", "parts = '2A'\nruns = 1\n[part.2A]\npoints = 50");
    let said = office.grade("--rules=fifty.toml --roster=r.csv", 64);
    assert!(said.contains("are not in gradebook.csv: 2B for A_11. "), "{said}");
    assert!(!said.contains("Import this command's file"), "{said}");
}

#[test]
fn the_folder_of_the_grades_may_begin_with_a_tilde() {
    let office = office();
    expect_exit(&mut office.command("--part=2A c --out=~/grades"), 0);
    assert!(office.at("grades/grades.csv").exists() && !office.at("~").exists());
}

#[test]
fn another_parts_column_takes_points_only_on_purpose() {
    let office = office();
    let grade = |part: &str, column: &str, exit_code| {
        let mut staff = office.command(&format!("--part={part} c --roster=r.csv --out=out"));
        expect_exit(staff.arg(format!("--column={column}")), exit_code)
    };
    let said = grade("2A", "Lab 2B", 64);
    assert!(said.contains("its heading names 2B") && said.contains("\"2A=Lab 2B\""), "{said}");
    assert!(!office.at("out/grades.csv").exists(), "nobody is tested");
    grade("2A", "2A=Lab 2B", 0);
    assert!(grade("2B", "Lab 2B", 64).contains("it last received 2A"));
    assert!(grade("2A", "Lab 2A", 0).contains(r#"2A was last exported to "Lab 2B (71)""#));
    grade("2B", "Lab 2B", 0);

    office.write("r.csv", "id,name,Homework 3\n11,A,\n12,B,\n");
    grade("2A", "Homework 3", 0);
    grade("2B", "Homework 3", 64);
}

#[test]
fn a_correction_is_named_until_a_roster_shows_it() {
    let office = office();
    office.grade("--part=2A c --roster=r.csv", 0);
    office.write("out/corrections.csv", CORRECTION);
    office.grade("--part=2A --roster=r.csv --overwrite", 0);
    let notice = "the roster does not show the corrected points of 2A for A_11";
    office.write("section.csv", &ROSTER.replace("A,11,S,- see appeal,85.00,\n", ""));
    office.grade("--part=2B c/b_12_502_raft.zip --roster=section.csv", 0);
    assert!(office.grade("--part=2B c --roster=r.csv", 0).contains(notice));
    office.write("r.csv", &ROSTER.replace("85.00", "80.00"));
    assert!(!office.grade("--part=2B c --roster=r.csv", 0).contains(notice));

    office.write("r.csv", &ROSTER.replace("A,11,S,- see appeal,85.00,\n", ""));
    let said = office.grade("--part=2A --roster=r.csv", 0);
    assert!(said.contains("their corrections are not in gradebook.csv: A_11"), "{said}");
}

#[test]
fn a_broken_late_upload_is_named_with_the_points_that_it_replaces() {
    let office = office();
    office.grade("--part=2A c --roster=r.csv", 0);
    office.write("late/a_LATE_11_900_raft/raft/src/log.rs", "");
    let said = office.grade("--part=2A late --roster=r.csv", 0);
    let fall = "A_11 in 2A from 100 (a_11_501_raft.zip) to 0 (a_LATE_11_900_raft, late)";
    assert!(said.contains(fall) && said.contains("2A 0 late (was 100): "), "{said}");
    assert!(!office.grade("--part=2A late --roster=r.csv", 0).contains("have fallen"));
}

#[test]
fn a_forgotten_part_is_refused_for_a_whole_lab_and_in_moodle() {
    let office = office();
    office.write("r.csv", "id,name,Lab 2,Lab 3\n11,A,,\n12,B,,\n");
    let mut staff = office.command("--part=2 c --roster=r.csv --out=out");
    assert!(expect_exit(staff.arg("--column=Lab 3"), 64).contains("its heading names Lab 3"));

    let grade = |part: &str, participant: u32, exit_code| {
        let upload = format!("Al_{participant}_assignsubmission_file");
        office.write(&format!("{upload}/raft/src/lib.rs"), "");
        let headings = "Identifier,Full name,Email address,Grade";
        office.write("r.csv", &format!("{headings}\nParticipant {participant},Al,al@example.edu,"));
        office.grade(&format!("--part={part} {upload} --roster=r.csv"), exit_code)
    };
    grade("2A", 1, 0);
    assert!(grade("2A", 2, 64).contains("exported to another assignment's worksheet"));
    assert!(grade("2B", 1, 64).contains("it last received 2A"));
    assert_eq!(notices(&grade("2B", 2, 0)), [""; 0]);
}
