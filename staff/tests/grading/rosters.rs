//! A row is a student, and the points go back into the table that a service has exported.

use crate::Office;
use std::fs::{self, File};

const CANVAS: &str = "\
Student,ID,SIS User ID,SIS Login ID,Section,Elections (70),Lab 2B (71),Current Score
,,,,,Manual Posting,,
    Points Possible,,,,,100.00,50.00,(read only)
\"Ames, Al\",11,0042,al,A,,,
=Bo,12,0043,bo,A,EX,,
\"Ames, Al\",13,0044,al2,A,7.00,,
";

const GRADESCOPE: &str = "---
submission_1:
  :submitters:
  - {':name': Al Li, ':sid': '007'}
  - {':name': Bo Wu, ':sid': '008'}
  :created_at: 2027-02-02 05:00:00.000000000 Z
";

fn feedback_files(office: &Office) -> Vec<String> {
    let file = File::open(office.at("out/feedback.zip")).expect("readable");
    let mut archive = zip::ZipArchive::new(file).expect("an archive");
    let count = archive.len();
    let name = |at| archive.by_index(at).expect("a file").name_raw().escape_ascii().to_string();
    (0..count).map(name).collect()
}

#[test]
fn canvas_gets_its_gradebook_back() {
    let uploads = ["c/amesal_11_501_raft.zip", "c/bo_LATE_12_502_raft", "c/amesal_99_503_raft"];
    let office = Office::with(&uploads.map(|upload| (upload, "")));
    office.write("r.csv", CANVAS);
    let said = office.grade("--part=2A c --roster=r.csv", 64);
    assert!(said.contains(r#"set COLUMN to one of ["Elections (70)", "Lab 2B (71)"]"#), "{said}");

    let said = office.grade("--part=2A c --roster=r.csv --column=Elections", 0);
    assert!(said.contains("no listed student: amesal_99_503_raft."), "{said}");
    assert!(said.contains("stay as they are: Ames, Al (13), who keeps 7.00."), "{said}");
    let expected = "Student,ID,SIS User ID,SIS Login ID,Section,Elections (70)\n\
        ,,,,,Manual Posting\n    Points Possible,,,,,100.00\n\"Ames, Al\",11,0042,al,A,100\n";
    assert_eq!(office.read("out/gradebook.csv"), expected);
    assert_eq!(office.column("name"), ["Ames-Al_11", "Ames-Al_13", "Bo_12", "amesal_99"]);
    assert_eq!(office.column("reason"), ["", "2A: no upload", "", ""]);
    assert_eq!(feedback_files(&office), ["amesal_11_501_raft.zip"]);
    assert!(said.contains("feedback.zip has no feedback for Bo_12,"), "{said}");

    office.grade("--part=2B c", 0);
    let said = office.grade("--part=2B --roster=r.csv", 0);
    assert!(said.contains("up to 100 points, but the assignment's maximum is 50"), "{said}");
    assert!(office.read("out/gradebook.csv").contains("al,A,100\n"));
    assert_eq!(office.column("points"), ["200", "", "200", "200"]);
}

#[test]
fn moodle_numbers_its_participants_anew_in_each_assignment() {
    let office = Office::with(&[
        ("one/Li Ming_1_assignsubmission_file", "re_election_2a=fail"),
        ("one/Li Ming_2_assignsubmission_file", ""),
        ("two/Red_3_assignsubmission_file", ""),
        ("two/Cy_4_assignsubmission_file", "rejoin_2b=fail"),
    ]);
    let worksheet = |first: u32, second: u32| {
        format!(
            "Identifier,Full name,Email address,Status,Group,Grade,Last modified (grade)\n\
             Participant {first},Li Ming,a@example.edu,Submitted - 2 days late,Red,,-\n\
             Participant {second},Li Ming,b@example.edu,Submitted,Red,,-\n"
        )
    };
    office.write("r.csv", &worksheet(1, 2));
    office.grade("--part=2A one --roster=r.csv", 0);
    let expected = worksheet(1, 2).replacen(",,", ",65,", 1).replace(",,", ",100,");
    assert_eq!(office.read("out/gradebook.csv"), expected);
    assert_eq!(feedback_files(&office)[0], "Li Ming_1_assignsubmission_file_/grade.md");

    office.write("r.csv", &worksheet(4, 3));
    assert!(office.grade("--part=2A --roster=r.csv", 64).contains("this assignment's worksheet"));
    office.grade("--part=2B two --roster=r.csv", 0);
    assert_eq!(office.column("points")[1..], ["165", "200"]);
    assert_eq!(office.column("2A late")[1..], ["yes", "no"]);
    assert!(feedback_files(&office).is_empty(), "the first assignment's files are gone");
}

#[test]
fn a_plain_table_adopts_saved_rows_and_refuses_a_guess() {
    let office = Office::with(&[("ann", ""), ("007-raft", ""), ("li-ming", "")]);
    office.write("r.csv", "学号;姓名\n007;Ann\n;\n1;Li Ming\n2;Li Ming\n");
    office.grade("--part=2A ann", 0);
    let said = office.grade("--part=2B 007-raft li-ming --roster=r.csv", 64);
    assert!(said.contains("li-ming fits Li Ming (1) and Li Ming (2)"), "{said}");
    let said = office.grade("--part=2B 007-raft ann --roster=r.csv", 64);
    assert!(said.contains("007-raft and ann both belong to ann"), "{said}");
    assert_eq!(office.rows(), ["ann,100,100,100,"]);

    office.grade("--part=2B 007-raft --roster=r.csv", 0);
    assert_eq!(office.json("out/ann/grade.json")["score"], 200.0);
    let expected = "\u{feff}学号;姓名;points\n007;Ann;100\n;;\n1;Li Ming;\n2;Li Ming;\n";
    assert_eq!(office.read("out/gradebook.csv"), expected);
}

#[test]
fn a_team_is_tested_once_and_each_member_keeps_a_row() {
    let office = Office::with(&[("c/submission_1", "")]);
    office.write("c/submission_metadata.yml", GRADESCOPE);
    office.write("grade.toml", "parts = '2A'\nruns = 1\ndeadline = 2027-02-01T23:59:59-05:00");
    office.grade("--rules=grade.toml c", 0);
    assert_eq!(office.builds(), 2, "one is for the kit");
    assert_eq!(office.column("id"), ["007", "008"]);
    assert_eq!(office.column("2A late"), ["yes", "yes"]);
    assert!(!office.files_of("Al-Li_007").contains("Bo"));

    fs::rename(office.at("c/submission_1"), office.at("c/submission_2")).expect("writable");
    let other_team = GRADESCOPE.replace("_1", "_2").replace("008", "009");
    office.write("c/submission_metadata.yml", &other_team);
    office.grade("--part=2B c/submission_2", 0);
    assert_eq!(office.column("points"), ["200", "100", "100"]);
}

#[test]
fn the_table_shows_a_late_upload_and_the_punctual_one() {
    let office = Office::with(&[
        ("one/a_LATE_11_501_raft", ""),
        ("one/b_12_502_raft", "re_election_2a=fail"),
        ("a_11_601_raft", ""),
        ("b_LATE_12_503_raft", ""),
    ]);
    office.grade("--part=2A one", 0);
    office.grade("--part=2B a_11_601_raft", 0);
    let expected = "\u{feff}name,points,possible,2A,2B,reason,student,id,2A upload,2A late,\
        2A replaced upload,2A replaced points,2B upload,2B late\n\
        a_11,200,200,100,100,,a,11,a_LATE_11_501_raft,yes,,,a_11_601_raft,no\n\
        b_12,100,200,100,,2B: no upload,b,12,b_LATE_12_503_raft,yes,b_12_502_raft,65,,\n";
    for _ in 0..2 {
        office.grade("--part=2A b_LATE_12_503_raft", 0);
        assert_eq!(office.read("out/grades.csv"), expected);
    }
}

#[test]
fn another_submitter_inherits_neither_a_row_nor_its_history() {
    let office = Office::with(&[("c/submission_1", "re_election_2a=fail")]);
    let alone = GRADESCOPE.replace("  - {':name': Bo Wu, ':sid': '008'}\n", "");
    for metadata in [&alone, &alone.replace("007", "009"), &alone, GRADESCOPE] {
        office.write("c/submission_metadata.yml", metadata);
        office.grade("--part=2A c", 0);
        office.write("c/submission_1/raft/src/lib.rs", "");
    }
    assert_eq!(office.column("id"), ["007", "009", "008"]);
    let earlier = |name| office.files_of(name).contains("earlier_score");
    assert_eq!(["Al-Li_007", "Al-Li_009", "Bo-Wu_008"].map(earlier), [true, false, false]);
}

#[test]
fn a_roster_may_come_after_two_deadlines_and_a_worksheet_after_its_uploads() {
    let [one, two] = ["Al_1_assignsubmission_file", "Al_2_assignsubmission_file"];
    let office = Office::with(&[(one, "re_election_2a=fail"), (two, "")]);
    office.grade(&format!("--part=2A {one}"), 0);
    office.grade(&format!("--part=2B {two}"), 0);
    office.write(&format!("{one}/raft/src/lib.rs"), "");
    for status in ["Submitted", "1 day late"] {
        office.write("r.csv", &format!("Identifier,Name,Status,Grade\nParticipant 1,Al,{status},"));
        let said = office.grade(&format!("--part=2A {one} --roster=r.csv"), 0);
        assert!(said.contains(&format!("{one} and {two} both fit Al")), "{said}");
    }
    assert_eq!(office.column("2A late"), ["yes", ""]);
    assert_eq!(office.column("2A replaced points"), ["65", ""]);
}

#[test]
fn a_student_without_an_upload_can_get_points() {
    let office = Office::with(&[("cs_425_1001_raft", "")]);
    office.write("r.csv", "id,name\n1001,Al\n1002,\"Wu, Bo\"\n");
    for (line, points) in [("Bo Wu,2A,80,oral exam", "80"), ("", "")] {
        office.write("out/corrections.csv", &format!("student,part,points,reason\n{line}"));
        office.grade("--part=2A cs_425_1001_raft --roster=r.csv", 0);
        assert!(office.read("out/gradebook.csv").ends_with(&format!("Bo\",{points}\n")));
        office.grade("--part=2A", 0);
        assert_eq!(office.column("points"), ["100", points]);
    }
}

#[test]
fn points_without_an_upload_follow_the_policy_and_stay_in_their_assignment() {
    let office = Office::with(&[("1001", "")]);
    office.write("1002/notes.txt", "");
    office.write("r.csv", "id,name\n1001,Al\n1002,Bo\n");
    office.write("grade.toml", "parts = ['2B', '2C']\nruns = 1\n[part.2B]\npoints = 20");
    office.grade("--part=2A 1001 1002 --roster=r.csv", 0);
    office.write("out/corrections.csv", "student,part,points,reason\n1002,2B,15,oral exam");
    let said = office.grade("--rules=grade.toml 1001 --roster=r.csv", 0);
    assert!(said.contains("stay as they are: Bo (1002) for 2C."), "{said}");
    office.grade("--part=2A", 0);
    assert_eq!(office.column("possible"), ["220", "220"]);
    assert_eq!(office.json("out/Bo_1002/results.json")["score"], 0.0);
}

#[test]
fn a_group_passes_no_row_to_a_member() {
    let upload = "Red_7_assignsubmission_file";
    let office = Office::with(&[(upload, "")]);
    office.grade(&format!("--part=2A {upload}"), 0);
    for (part, member) in [("2B", "1,Al,al@example.edu"), ("2C", "2,Bo,bo@example.edu")] {
        let headings = "Identifier,Full name,Email address,Group,Grade";
        office.write("r.csv", &format!("{headings}\nParticipant {member},Red,"));
        let said = office.grade(&format!("--part={part} {upload} --roster=r.csv"), 0);
        assert!(said.contains(&format!("{upload}, which is named after a group")), "{said}");
    }
    assert_eq!(office.column("name"), ["Al_al", "Bo_bo", upload]);
    assert_eq!(office.column("points"), ["100", "100", "100"]);
}

#[test]
fn a_damaged_grade_is_replaced_in_its_own_row() {
    let upload = "Al-Li_1_assignsubmission_file";
    let office = Office::with(&[(upload, "")]);
    let headings = "Identifier,Full name,Email address,Grade";
    office.write("r.csv", &format!("{headings}\nParticipant 1,Al Li,al@example.edu,"));
    office.write("out/Al-Li_al/grade.json", "{");
    office.grade(&format!("--part=2A {upload} --roster=r.csv"), 0);
    assert_eq!(office.column("name"), ["Al-Li_al"]);
}

#[test]
fn canvas_finds_a_renamed_student_and_spares_another_assignment() {
    let office = Office::with(&[("c/amesal_11_501_raft", ""), ("c/bo_12_502_raft", "")]);
    office.grade("--part=2A c", 0);
    for (title, exit_code) in
        [("HW1", 64), ("Lab2B", 64), ("Lab 3", 64), ("Raft Lab2", 0), ("实验2A", 0)]
    {
        office.write("r.csv", &format!("Student,ID,Section,{title} (70)\nCy Dee,11,A,8"));
        office.grade("--part=2A --roster=r.csv --overwrite", exit_code);
    }
    assert!(office.read("out/gradebook.csv").ends_with("Cy Dee,11,A,100\n"));
}

#[test]
fn groups_tell_namesakes_apart() {
    let office = Office::with(&[
        ("c/A_7_assignsubmission_file", ""),
        ("c/Ä_8_assignsubmission_file", "re_election_2a=fail"),
    ]);
    let worksheet = "Identifier,Name,Group,Grade\nParticipant 1,Li,A,\nParticipant 2,Li,Ä,\n";
    office.write("r.csv", worksheet);
    office.grade("--part=2A c --roster=r.csv", 0);
    office.grade("--part=2A --roster=r.csv", 0);
    let expected = worksheet.replace("A,", "A,100").replace("Ä,", "Ä,65");
    assert_eq!(office.read("out/gradebook.csv"), expected);
}

#[test]
fn a_guessed_encoding_gets_a_notice_and_a_corrected_name_keeps_its_row() {
    let office = Office::with(&[("1001", ""), ("1002", "")]);
    let roster = |names: [&str; 2]| format!("id,name\n1001,{}\n1002,{}\n", names[0], names[1]);
    let saved = encoding_rs::EUC_KR.encode(&roster(["김민준", "이서연"])).0.into_owned();
    fs::write(office.at("roster.csv"), saved).expect("writable");
    let said = office.grade("--part=2A --roster=roster.csv 1001 1002", 0);
    assert!(said.contains("read as EUC-KR. If \"김민준\" is spelled wrongly"), "{said}");

    office.write("roster.csv", &roster(["张三", "李四"]));
    let said = office.grade("--part=2B --roster=roster.csv 1001 1002", 0);
    assert!(
        said.contains("김민준_1001 goes to 张三 (1001)") && !said.contains("Unicode"),
        "{said}"
    );
    assert_eq!(office.column("points"), ["200", "200"]);

    office.write("roster.csv", &roster(["Иван", "Анна"]));
    assert!(!office.grade("--part=2B --roster=roster.csv", 0).contains("no listed student"));
    assert_eq!(office.column("id"), ["1001", "1002"]);
}
