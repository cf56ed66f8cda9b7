//! A student with several uploads gets one grade, whichever service exported them.

use crate::grade::results::sheet::Grade;
use crate::grade::sample::zip;
use crate::grade::students::rows;
use crate::grade::uploads::class::{self, Class, Student};
use crate::grade::uploads::submission::SubmissionError;
use crate::sample::Folder;

/// Writes a class in which each archive contains one crate. Returns the class as it is read from
/// its folder, from an archive, and from a path per entry.
fn read_in_each_way(uploads: &[(&str, &str)]) -> [Class; 3] {
    let folder = Folder::with(&[]);
    let archive =
        |(path, name): &(&str, &str)| zip(&[(&format!("{name}/src/lib.rs"), path.as_bytes())]);
    let archives: Vec<Vec<u8>> = uploads.iter().map(archive).collect();
    let entries: Vec<(&str, &[u8])> =
        uploads.iter().zip(&archives).map(|((path, _), bytes)| (*path, &bytes[..])).collect();
    entries.iter().for_each(|(path, bytes)| folder.write(format!("class/{path}"), bytes));
    folder.write("class.zip", zip(&entries));
    let each = folder.at("class").read_dir().expect("readable").flatten().map(|entry| entry.path());
    [vec![folder.at("class")], vec![folder.at("class.zip")], each.collect()]
        .map(|paths| class::read(&paths, &|_, _| Ok(false)).expect("the paths exist"))
}

/// Returns each name with the number of its crates.
fn summary(class: &Class) -> Vec<(&str, usize)> {
    let crates = |student: &Student| student.submission().map_or(0, |found| found.sources.len());
    class.students.iter().map(|student| (student.name.as_str(), crates(student))).collect()
}

#[test]
fn an_archive_per_crate_is_one_submission() {
    for ([alice, raft, kvraft], name) in [
        (["alice_11_501_raft", "bob_12_502_raft", "bob_12_503_kvraft"], "bob_12"),
        (["alice_11_501_raft", "bob_12_502_first", "bob_LATE_12_503_second"], "bob_12"),
        (["alice-raft", "bob-raft", "bob-kvraft"], "bob"),
        (
            [
                "Al_1_assignsubmission_file_raft",
                "Bo_2_assignsubmission_file_raft",
                "Bo_2_assignsubmission_file_kvraft",
            ],
            "Bo_2",
        ),
        (
            [
                "Lab_al_attempt_2026-01-31-23-59-00_raft",
                "Lab_bo_attempt_2026-01-30-10-00-00_raft",
                "Lab_bo_attempt_2026-01-31-10-00-00_kvraft",
            ],
            "Lab_bo",
        ),
        (
            [
                "1-70 - Al - Jan 31, 2026 1159 PM - raft",
                "2-70 - Bo - Jan 30, 2026 900 AM - raft",
                "2-70 - Bo - Jan 31, 2026 900 AM - kvraft",
            ],
            "2-70 - Bo",
        ),
    ] {
        let paths = [alice, raft, kvraft].map(|stem| format!("{stem}.zip"));
        let uploads = [(&*paths[0], "raft"), (&paths[1], "raft"), (&paths[2], "kvraft")];
        for class in read_in_each_way(&uploads) {
            assert_eq!(summary(&class), [(alice, 1), (name, 2)]);
            assert!(class.notices[0].ends_with("count as one student"), "{:?}", class.notices);
        }
    }
}

#[test]
fn two_versions_of_one_student_need_a_review() {
    for [alice, one, other] in [
        ["alice_11_501_a.zip", "bob_12_502_first.zip", "bob_12_503_second.zip"],
        ["alice.zip", "bob.zip", "bob/my.zip"],
        ["alice.zip", "bob.zip", "bob - Copy.zip"],
    ] {
        for class in read_in_each_way(&[(alice, "raft"), (one, "raft"), (other, "raft")]) {
            let [_, bob] = &class.students[..] else { panic!("{:?}", summary(&class)) };
            assert!(matches!(bob.submission(), Err(SubmissionError::NeedsReview(_))), "{bob:?}");
        }
    }
}

#[test]
fn a_comment_in_moodle_is_not_a_student() {
    let [al, bo] = ["Al_1_assignsubmission_file", "Bo_2_assignsubmission_file"];
    let folder = Folder::with(&["Bo_2_assignsubmission_onlinetext/onlinetext.html"]);
    [al, bo].iter().for_each(|name| folder.write(format!("{name}/raft/src/lib.rs"), ""));
    let class = class::read(&[folder.at("")], &|_, _| Ok(false)).expect("the folder exists");
    assert_eq!(summary(&class), [(al, 1), (bo, 1)]);
}

#[test]
fn loose_files_are_joined_with_each_other_and_with_an_archive() {
    let folder = Folder::with(&["al_1_2_log.rs"]);
    folder.write("al_1_3_lib.rs", "pub struct ApplyMsg;");
    folder.write("bo_4_5_raft.zip", zip(&[("raft/src/lib.rs", b"")]));
    folder.write("bo_4_6_lib.rs", "pub struct KvServer;");
    let each = folder.at("").read_dir().expect("readable").flatten().map(|entry| entry.path());
    for paths in [vec![folder.at("")], each.collect()] {
        assert_eq!(
            summary(&class::read(&paths, &|_, _| Ok(false)).expect("readable")),
            [("al_1", 2), ("bo_4", 2)]
        );
    }
}

#[test]
fn a_guess_about_who_is_who_is_announced() {
    for (paths, count, notice) in [
        (["bob/raft", "bob (1)/raft"], 2, "bob and bob (1) count as different students"),
        (["ann/raft", "bob/kvraft"], 1, "If ann, bob belongs to another"),
        (["raft", "ann/raft"], 1, "If ann belongs to another"),
    ] {
        let folder = Folder::with(&[]);
        paths.iter().for_each(|path| folder.write(format!("{path}/src/lib.rs"), ""));
        let class = class::read(&[folder.at("")], &|_, _| Ok(false)).expect("the folder exists");
        assert_eq!(class.students.len(), count);
        assert!(class.notices.concat().contains(notice), "{:?}", class.notices);
    }
}

fn rows_and_notices(class: Class, saved: &[&str]) -> (Vec<String>, Vec<String>) {
    let saved = saved.iter().map(|name| Grade { name: name.to_string(), ..Grade::default() });
    let assigned = rows::assign(class, None, &Vec::from_iter(saved), &[]).expect("no ambiguity");
    (assigned.works.iter().map(|work| work.rows[0].name.clone()).collect(), assigned.notices)
}

#[test]
fn two_students_never_get_the_same_saved_name() {
    let folder = Folder::with(&["a_1_2_x/raft/src/lib.rs", "a_1_3_y/raft/src/lib.rs"]);
    let class = class::read(&[folder.at("")], &|_, _| Ok(false)).expect("the folder exists");
    assert_eq!(rows_and_notices(class, &["a_1"]).0, ["a_1_2_x", "a_1_3_y"]);
}

#[test]
fn a_saved_name_is_adopted_only_in_an_export_of_several_people() {
    for (name, saved, expected) in [
        ("cs_425_1002_raft", ["cs_425_1001_raft", "CS_425_1003_raft"], "cs_425_1002_raft"),
        ("bob_12_777_fixed", ["al_11_501_raft", "bob_12_502_submission"], "bob_12_502_submission"),
    ] {
        let folder = Folder::with(&[&format!("{name}/raft/src/lib.rs")]);
        let class = class::read(&[folder.at(name)], &|_, _| Ok(false)).expect("the folder exists");
        let (rows, notices) = rows_and_notices(class, &saved);
        assert_eq!(rows, [expected]);
        assert_eq!(notices.len(), 1, "either decision is announced");
    }
}
