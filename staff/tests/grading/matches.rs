//! An upload reaches a student for certain, or with a notice, or not at all.

use crate::{Office, notices};

const HEADINGS: &str = "Identifier,Full name,Email address,Status,Group,Grade\n";

const GROUPS: &str = "\
Participant 301,A,a@example.edu,Submitted,T1-11,
Participant 302,B,b@example.edu,Submitted,T11-1,
Participant 303,C,c@example.edu,Submitted,T2-1,
Participant 304,D,d@example.edu,Submitted,,
";

#[test]
fn a_group_matches_exactly_or_alone() {
    let uploads = ["T1-11_31", "T2.1_33", "T111_34", "!_35"];
    let [exact, loose, unclear, empty] = uploads.map(|it| format!("{it}_assignsubmission_file"));
    let office = Office::with(&[(&exact, ""), (&loose, ""), (&unclear, ""), (&empty, "")]);
    office.write("r.csv", &[HEADINGS, GROUPS].concat());
    let said = office.grade(&format!("--part=2A {exact} {unclear} --roster=r.csv"), 64);
    assert!(said.contains(r#"fits the groups "T1-11" and "T11-1": spell the group"#), "{said}");

    let said = office.grade(&format!("--part=2A {exact} {loose} {empty} --roster=r.csv"), 0);
    assert!(said.contains(&format!("check them: {loose} goes to C (c@example.edu). ")), "{said}");
    assert_eq!(office.column("student"), ["", "A", "B", "C", "D"]);
    assert_eq!(office.column("2A"), ["100", "100", "", "100", ""]);
}

#[test]
fn saved_points_from_the_upload_of_another_group_are_named() {
    let upload = "T1-11_31_assignsubmission_file";
    let office = Office::with(&[(upload, "")]);
    office.write("r.csv", &[HEADINGS, &GROUPS.replace("T11-1", "T1-11")].concat());
    office.grade(&format!("--part=2A {upload} --roster=r.csv"), 0);
    office.write("r.csv", &[HEADINGS, GROUPS].concat());
    let said = office.grade(&format!("--part=2A {upload} --roster=r.csv"), 0);
    assert!(said.contains(&format!("assign to them: B (b@example.edu) from {upload}.")), "{said}");

    office.write("out/corrections.csv", "student,part,points,reason\nB,2A,0,wrong match");
    let said = office.grade("--part=2A --roster=r.csv", 0);
    assert!(!said.contains("assign to them"), "{said}");
}

#[test]
fn a_namesake_of_a_student_who_has_left_and_a_reversed_name_are_named() {
    let upload = "Wei-Li_7_assignsubmission_file";
    let other = "Bo_9_assignsubmission_file";
    let office = Office::with(&[(upload, ""), (other, "")]);
    let worksheet = "Identifier,Name,Grade\nParticipant 8,Wei Li,\nParticipant 9,Bo,\n";
    office.write("r.csv", &format!("{worksheet}Participant 7,Wei Li,"));
    office.grade(&format!("--part=2A {upload} {other} --roster=r.csv"), 0);
    office.write("r.csv", worksheet);
    let said = office.grade("--part=2A --roster=r.csv", 0);
    assert!(said.contains(&format!("assign to them: Wei Li from {upload}.")), "{said}");

    office.write("out/corrections.csv", "student,part,points,reason\nLi Wei,2A,0,left");
    let said = office.grade("--part=2A", 0);
    assert!(said.contains("check them: Li Wei goes to Wei-Li"), "{said}");
}

#[test]
fn decomposed_accents_are_the_same_name_everywhere() {
    let decomposed = "Hu\u{300}ng";
    let office = Office::with(&[(decomposed, ""), ("Hùng", "")]);
    office.grade(&format!("--part=2A {decomposed}"), 0);
    office.write("out/corrections.csv", "student,part,change,reason\nHùng,2A,-10,late");
    let said = office.grade("--part=2B Hùng", 0);
    assert!(matches!(notices(&said)[..], [only] if only.contains("have fallen")), "{said}");
    assert_eq!(office.column("name"), [decomposed]);

    office.write("r.csv", "id,name\n1,Hùng\n2,Hung\n");
    office.grade(&format!("--part=2A {decomposed} --roster=r.csv"), 0);
    assert!(office.read("out/gradebook.csv").ends_with("1,Hùng,90\n2,Hung,\n"));
}

#[test]
fn an_export_may_have_a_single_student() {
    for (upload, roster) in [
        ("A_101_assignsubmission_file", "Identifier,Name,Grade\nParticipant 101,A,"),
        ("a_11_501_raft", "Student,ID,Section,Lab 2A (70)\nA,11,S,"),
        ("1001", "id,name,points\n1001,A,"),
    ] {
        let office = Office::with(&[(&format!("export/{upload}"), "")]);
        office.write("r.csv", roster);
        office.grade("--part=2A export --roster=r.csv", 0);
        assert_eq!(office.column("student"), ["A"]);
        assert!(office.read("out/gradebook.csv").ends_with(",100\n"), "{upload}");
    }
}

#[test]
fn a_folder_in_a_students_upload_names_no_other_student() {
    let office = Office::with(&[("1002/1001", "")]);
    office.write("r.csv", "id,name\n1001,A\n1002,B\n");
    office.grade("--part=2A 1002 --roster=r.csv", 0);
    assert_eq!(office.column("2A"), ["", "100"]);
}

#[test]
fn a_submitter_without_an_id_keeps_one_row() {
    let office = Office::with(&[("c/submission_1", "")]);
    let submitter = "{':name': Al Li, ':sid': '', ':email': al@example.org}";
    office.write(
        "c/submission_metadata.yml",
        &format!("submission_1:\n  :submitters: [{submitter}]"),
    );
    office.grade("--part=2A c", 0);
    office.write("r.csv", "Student,ID,Section,Lab 2B (70)\n\"Li, Al\",11,S,");
    let said = office.grade("--part=2B c --roster=r.csv", 0);
    assert_eq!(notices(&said), [""; 0]);
    assert_eq!(office.column("points"), ["200"]);
}

#[test]
fn lateness_in_an_unknown_language_is_unknown() {
    let uploads = ["c/A_1_assignsubmission_file", "c/B_2_assignsubmission_file"];
    let office = Office::with(&uploads.map(|upload| (upload, "")));
    let rows = "Participant 1,A,,Submitted,,\nParticipant 2,B,,Submitted - 2 uur te laat,,";
    office.write("r.csv", &[HEADINGS, rows].concat());
    let said = office.grade("--part=2A c --roster=r.csv", 0);
    assert!(said.contains("the lateness of 1 of the uploads is unknown"), "{said}");
    assert_eq!(office.column("2A late"), ["no", ""]);
}
