//! Without options, nothing of the staff's is lost, leaked or stored under a wrong name.

use crate::{Office, expect_exit};
use std::fs;
use std::os::unix::fs::PermissionsExt;

#[test]
fn without_a_sandbox_nothing_is_compiled() {
    let office = Office::with(&[("ann", "rejoin_2b=fail")]);
    let mut staff = office.staff("grade --part=2B ann --out=out");
    let said = expect_exit(staff.env("SANDBOX", "optional"), 4);
    assert!(said.contains("sudo apt install bubblewrap"), "{said}");
    assert!(!office.at("builds").exists() && !office.at("out/ann").exists());

    office.grade("--part=2B ann", 0);
    let builds = office.builds();
    let said = expect_exit(&mut office.staff("appeal --student=ann --out=out"), 4);
    assert!(said.contains("needs a sandbox") && office.builds() == builds, "{said}");
}

#[test]
fn a_message_that_may_quote_a_file_reaches_no_student() {
    let office = Office::with(&[("ann", "include_str!(\"../notes.txt\");")]);
    office.grade("--part=2A ann", 0);
    let files = office.files_of("ann");
    assert!(
        files.contains("`include_str` in raft/src/lib.rs") && !files.contains("PRIVATE"),
        "{files}"
    );
    assert_eq!(office.column("2A"), ["0"]);
}

#[test]
fn a_fault_of_the_kit_is_no_score_of_zero_even_if_the_upload_has_a_flaw() {
    let office = Office::with(&[("ann", "RUNNER_KILLED")]);
    office.write("ann/lab3.rar", "Rar!");
    office.grade("--part=2A --part=3A ann", 4);
    assert_eq!(office.json("out/ann/results.json").get("score"), None);
}

#[test]
fn the_grades_leave_the_target_directory_with_their_hidden_files() {
    let office = Office::with(&[("ann", ""), ("ben", "")]);
    let said = expect_exit(
        &mut office.command("--part=2A --rules=recommended ann --out=target/grades"),
        0,
    );
    assert!(said.contains("OUT is target/grades, which `cargo clean` deletes"), "{said}");
    let seeds = office.read("target/grades/.seeds.toml");

    let said = expect_exit(&mut office.staff("grade --part=2A ben --sandbox=optional"), 0);
    assert!(said.ends_with("1 submission graded: grades/grades.csv\n"), "{said}");
    assert!(office.read("grades/grades.csv").contains("\nann,100,"));
    assert!(office.read("grades/.seeds.toml") == seeds && !office.at("target/grades").exists());
    expect_exit(&mut office.command("--part=2A ann --out=target/course/tree"), 64);
}

#[test]
fn only_the_owner_can_read_the_seeds() {
    let office = Office::with(&[("ann", "rejoin_2b=fail")]);
    let mode =
        |path| fs::metadata(office.at(path)).expect("it exists").permissions().mode() & 0o777;
    office.grade_by_default("--part=2B ann", 0);
    let secrets = ["out/.seeds.toml", "out/.appeals", "out/.records", "target/course/grade-0"];
    assert_eq!(secrets.map(mode), [0o600, 0o700, 0o700, 0o700]);

    fs::set_permissions(office.at(secrets[0]), PermissionsExt::from_mode(0o644)).expect("writable");
    office.grade_by_default("--part=2B", 0);
    assert_eq!(mode(secrets[0]), 0o600);
}

#[test]
fn a_row_is_never_named_after_a_crate_or_a_class() {
    let office = Office::with(&[
        ("class/ann", ""),
        ("cs425/ben", ""),
        ("cy/my-raft", ""),
        ("2a/dan-2a", ""),
        ("late/eve-late", ""),
        ("fay/fay-raft", ""),
    ]);
    for upload in ["class/ann/raft", "class/ann/raft/src", "cy/my-raft"] {
        let said = office.grade(&format!("--part=2A {upload}"), 64);
        assert!(said.contains("is not the name of a student"), "{said}");
    }
    assert!(office.grade("--part=2A cs425", 64).contains(r#"STUDENT="cs425" or STUDENT="ben""#));
    office.grade("--part=2A late", 64);
    for uploads in ["2a", "fay", "class", "cs425 --student=ben", "cs425", "cy"] {
        office.grade(&format!("--part=2A {uploads}"), 0);
    }
    assert_eq!(office.column("name"), ["ann", "ben", "cy", "dan-2a", "fay"]);
}

#[test]
fn a_second_folder_named_as_in_gradescope_does_not_replace_the_first() {
    let office = Office::with(&[("ann/submission", ""), ("bob/submission", "re_election_2a=fail")]);
    office.grade("--part=2A ann/submission", 0);
    assert!(office.grade("--part=2A bob/submission", 64).contains("not the name of a student"));
    assert_eq!(office.column("points"), ["100"]);
}
