//! Every student of a class has a name and a submission, however the paths are given.

use super::{Student, read, student_names};
use crate::grade::sample::{raw_tar_gz, zip};
use crate::grade::uploads::submission::SubmissionError;
use crate::sample::Folder;
use course::Result;
use std::path::PathBuf;

fn class(folder: &Folder, paths: &[&str]) -> Result<Vec<Student>> {
    read(&paths.iter().map(|path| folder.at(path)).collect::<Vec<_>>(), &|_, _| Ok(false))
        .map(|it| it.students)
}

fn notice(folder: &Folder, path: &str) -> String {
    read(&[folder.at(path)], &|_, _| Ok(false)).expect("the path exists").notices.join("\n")
}

/// Returns each name, and whether there is a solution.
fn summary(students: &[Student]) -> Vec<(&str, bool)> {
    students.iter().map(|it| (it.name.as_str(), it.submission().is_ok())).collect()
}

#[test]
fn submissions_are_told_apart_by_what_differs_in_their_paths() {
    let names =
        |paths: &[&str]| student_names(&paths.iter().map(PathBuf::from).collect::<Vec<_>>());
    let of = |paths: &[&str]| names(paths).expect("the paths differ");
    assert_eq!(of(&["/b/carol", "/a/bob.tar.gz"]), ["carol", "bob"]);
    assert_eq!(of(&["/c/alice/my-raft", "/c/bob/my-raft", "/c/eve"]), ["alice", "bob", "eve"]);
    assert_eq!(of(&["/c/1/bob/raft", "/c/2/bob/raft"]), ["1", "2"]);
    assert_eq!(of(&["/c/1/bob/raft", "/c/2/eve/raft"]), ["1-bob", "2-eve"]);
    assert_eq!(of(&["/c/dave", "/c/dave.zip"]), ["dave", "dave.zip"]);
    let problem = names(&["/a/bob", "/a/bob"]).expect_err("the paths are the same");
    assert_eq!(problem.message, "/a/bob and /a/bob are both called \"bob\": rename one");
    let problem = names(&["/a/bob", "/a/grades.csv"]).expect_err("the table has this name");
    assert!(problem.message.starts_with("/a/grades.csv has the name of a table"), "{problem}");
}

#[test]
fn a_path_that_is_not_there_is_an_error_and_no_student() {
    let folder = Folder::with(&["alice/raft/src/lib.rs"]);
    let problem = class(&folder, &["alice", "alcie"]).expect_err("`alcie` does not exist");
    assert!(problem.message.contains("alcie: No such file or directory"), "{problem}");
}

#[test]
fn paths_with_blanks_are_found_however_make_splits_them() {
    let folder = Folder::with(&["Al Li (1)/raft/src/lib.rs", "eve/raft/src/lib.rs"]);
    let [al, eve] = ["Al", "eve"].map(|name| folder.at(name).display().to_string());
    let all = format!("{al} Li (1) {eve}");
    for words in
        [vec![&*al, "Li", "(1)", &*eve], vec![&*all], vec![&*format!("{al} Li (1)"), &*eve]]
    {
        let paths: Vec<PathBuf> = words.iter().map(PathBuf::from).collect();
        let students = read(&paths, &|_, _| Ok(false)).expect("the submissions exist").students;
        assert_eq!(summary(&students), [("Al Li (1)", true), ("eve", true)], "{words:?}");
    }
    let problem = class(&folder, &["Al"]).expect_err("`Al` is only the beginning of a name");
    assert!(problem.message.contains("Al: No such file"), "{problem}");
}

#[test]
fn one_path_may_hold_the_whole_class() {
    let source: &[u8] = b"mod log;";
    let archive = zip(&[("my-raft/raft/src/lib.rs", source)]);
    let folder = Folder::with(&["class/Bob Lee_2_file_/report.pdf", "class/notes.txt"]);
    folder.write("class/Ann Li_1_file_/my-raft.zip", &archive);
    folder.write("class/eve.zip", &archive);
    folder.write("class/zoe.rar", b"Rar!");
    let students = class(&folder, &["class"]).expect("the directory exists");
    let expected =
        [("Ann Li_1_file_", true), ("Bob Lee_2_file_", false), ("eve", true), ("zoe.rar", false)];
    assert_eq!(summary(&students), expected);
    let why = students[3].submission().expect_err("the submission is unreadable");
    assert!(
        matches!(why, SubmissionError::NeedsReview(why) if why.starts_with("zoe.rar is an archive"))
    );
    let export = zip(&[("2026/Ann/my-raft.zip", &archive), ("2026/Eve/raft/src/lib.rs", source)]);
    folder.write("export.zip", &export);
    let students = class(&folder, &["export.zip"]).expect("the archive exists");
    assert_eq!(summary(&students), [("Ann", true), ("Eve", true)]);
}

#[test]
fn of_several_paths_each_is_a_student() {
    let folder = Folder::with(&["a/my-raft/raft/src/lib.rs", "b/x.txt", "c.txt"]);
    let students = class(&folder, &["a", "b", "c.txt"]).expect("the submissions exist");
    assert_eq!(summary(&students), [("a", true), ("b", false), ("c.txt", false)]);
}

#[test]
fn names_in_gbk_are_decoded() {
    let paths: [&[u8]; 2] =
        [b"\xc0\xee\xcb\xc4/raft/src/lib.rs", b"\xd5\xc5\xc8\xfd/raft/src/lib.rs"];
    let folder = Folder::with(&[]);
    folder.write("class.tar.gz", raw_tar_gz(&paths.map(|path| (path, &b""[..]))));
    // The writer accepts only UTF-8, so the names are replaced afterwards.
    let stand_ins = ["AAAA/raft/src/lib.rs", "BBBB/raft/src/lib.rs"];
    let mut zipped = zip(&stand_ins.map(|path| (path, &b""[..])));
    for (old, new) in stand_ins.iter().zip(paths) {
        while let Some(at) = zipped.windows(old.len()).position(|it| it == old.as_bytes()) {
            zipped[at..at + new.len()].copy_from_slice(new);
        }
    }
    folder.write("class.zip", zipped);
    for archive in ["class.tar.gz", "class.zip"] {
        let mut class = read(&[folder.at(archive)], &|_, _| Ok(false)).expect("the archive exists");
        assert!(class.decode_names().is_some());
        assert_eq!(summary(&class.students), [("李四", true), ("张三", true)]);
    }
}

#[test]
fn an_upload_with_copies_is_one_student() {
    for (upload, copy) in [
        ("submission", "second try"),
        ("ann", "my-raft copy"),
        ("ann", "my-raft - Copy (2)"),
        ("ann", "my-raft (1)"),
        ("ann", "my-raft 2"),
        ("ann", "my-raft_old"),
        ("ann", "Copy of my-raft"),
        ("ann", "my_raft"),
        ("ann", "lab3"),
    ] {
        let folder = Folder::with(&[]);
        let write =
            |name: &str, text| folder.write(format!("{upload}/{name}/raft/src/lib.rs"), text);
        write("my-raft", "same");
        write(copy, "same");
        assert_eq!(summary(&class(&folder, &[upload]).expect(copy)), [(upload, true)]);
        write(copy, "other");
        let students = class(&folder, &[upload]).expect(copy);
        let why = students[0].submission().expect_err("the copies differ");
        assert!(
            matches!(&why, SubmissionError::NeedsReview(why) if why.contains("two versions")),
            "{why:?}"
        );
    }
}

#[test]
fn students_with_the_same_sources_and_similar_names_are_not_copies() {
    for names in [
        ["ann", "ben"],
        ["raft-1", "raft-2"],
        ["Li (1)", "Li (2)"],
        ["new", "old"],
        ["li-ming", "li_ming"],
        ["li ming", "li.ming"],
        ["raft-li-ming", "raft-li_ming"],
        ["lab_2_1001_alice", "lab_2_1002_bob"],
        ["lab_2_1001_raft", "lab_2_1002_raft"],
        ["mit_6_824_1001", "mit_6_824_1002"],
        ["cs_425_1001_raft", "cs_425_1002_raft"],
        ["li_11_501_raft", "li_12_502_raft"],
        ["submission_1", "submission_2"],
    ] {
        let folder = Folder::with(&[]);
        names.iter().for_each(|name| folder.write(format!("class/{name}/raft/src/lib.rs"), ""));
        let students = class(&folder, &["class"]).expect("the folder exists");
        assert_eq!(summary(&students), names.map(|name| (name, true)));
    }
}

#[test]
fn loose_files_of_an_export_get_a_row_or_a_notice() {
    let folder = Folder::with(&[
        "class/ann_1_3_report.pdf",
        "class/carol_LATE_3_5_log.rs",
        "class/carol_LATE_3_6_Cargo.toml",
        "class/dan_5_6_report.pdf",
        "class/Eve Li_7_assignsubmission_file_report.pdf",
        "class/fay.rs",
    ]);
    folder.write("class/carol_LATE_3_4_lib.rs", "pub struct ApplyMsg;");
    // Only one student has handed in a whole crate.
    folder.write("class/ann_1_2_raft.zip", zip(&[("raft/src/lib.rs", b"")]));
    let students = class(&folder, &["class"]).expect("the folder exists");
    let expected =
        [("Eve Li_7", false), ("ann_1_2_raft", true), ("carol_LATE_3", true), ("dan_5", false)];
    assert_eq!(summary(&students), expected);
    assert_eq!(students[2].submission().map(|it| it.sources.len()), Ok(2));
    assert_eq!(notice(&folder, "class"), "these files are not graded: ann_1_3_report.pdf, fay.rs");
}

#[test]
fn a_folder_that_gets_no_row_is_named() {
    let folder = Folder::with(&["class/early/ann/raft/src/lib.rs", "class/late/cy/report.pdf"]);
    assert!(notice(&folder, "class").contains("counts as one student. If late belongs to another"));
    assert_eq!(notice(&folder, "class/early/ann"), "");
    folder.write("class/early/ben/raft/src/lib.rs", "");
    assert_eq!(notice(&folder, "class"), "these files are not graded: late");
}

#[test]
fn a_student_who_is_taken_for_a_part_of_another_is_named() {
    for (file, name) in [("li-new/raft/src/lib.rs", "li-new"), ("cy.rs", "cy.rs")] {
        let folder = Folder::with(&["class/li/raft/src/lib.rs", &format!("class/{file}")]);
        let notice = notice(&folder, "class");
        assert!(notice.contains(&format!("one student. If {name} belongs to another")), "{notice}");
    }
}

#[test]
fn a_student_with_a_hidden_name_or_that_of_a_build_is_named() {
    for name in ["target", ".cy", "node_modules"] {
        let hidden = format!("{name}/raft/src/lib.rs");
        let ann = ["ann/raft/src/lib.rs", "ann/target/a", ".git/HEAD", ".DS_Store", &hidden];
        let both = [&ann[..], &["ben/raft/src/lib.rs"]].concat();
        let [of_one, of_class] = [format!("If {name} belongs to"), format!("not graded: {name}")];
        for (paths, expected) in [(&ann[..], of_one), (&both, of_class)] {
            let folder = Folder::with(&[]);
            paths.iter().for_each(|path| folder.write(format!("class/{path}"), ""));
            let entries: Vec<_> = paths.iter().map(|path| (*path, &b""[..])).collect();
            folder.write("class.zip", zip(&entries));
            for notice in ["class", "class.zip"].map(|path| notice(&folder, path)) {
                let is_noisy = [".git", ".DS_Store", "ann/"].iter().any(|it| notice.contains(it));
                assert!(notice.contains(&expected) && !is_noisy, "{notice}");
            }
            let named = class(&folder, &[&format!("class/{name}")]).expect("the folder exists");
            assert_eq!(summary(&named), [(name, true)]);
        }
    }
}

#[test]
fn a_file_of_answers_gets_a_notice() {
    let folder =
        Folder::with(&["c/ann/raft/src/lib.rs", "c/ann/.solutions", "c/ben/raft/src/lib.rs"]);
    let archive = zip(&[("raft/src/lib.rs", b""), (".solutions", b"")]);
    std::fs::write(folder.at("cy.zip"), archive).expect("writable");
    for paths in [&["c"][..], &["c/ann"], &["cy.zip"], &["c/ben", "cy.zip"]] {
        let paths: Vec<PathBuf> = paths.iter().map(|path| folder.at(path)).collect();
        let notices = read(&paths, &|_, _| Ok(false)).expect("the paths exist").notices;
        assert_eq!(notices.len(), 1, "{notices:?}");
        assert!(notices[0].contains("/.solutions was handed in"), "{notices:?}");
    }
    assert_eq!(notice(&folder, "c/ben"), "");
}
