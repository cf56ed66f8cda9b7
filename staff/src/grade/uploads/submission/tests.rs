//! A solution is found in any folder. Only its sources are read, and nothing outside the
//! submission.

use super::{Submission, SubmissionError, find_crates, read};
use crate::grade::sample::zip;
use crate::grade::uploads::files::{self, SubmittedFile, SubmittedFiles};
use crate::sample::Folder;
use course::student_crates;
use handout::files::root;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

fn submission(folder: &Folder, path: &str) -> Result<Submission, SubmissionError> {
    read(&files::read(&folder.at(path)).expect("the submission exists"))
}

fn handed_in(why: &str) -> Result<Submission, SubmissionError> {
    Err(SubmissionError::NoSolution(why.to_owned()))
}

#[test]
fn the_sources_of_the_students_crates_are_taken_and_nothing_else() {
    let files = [
        "raft/src/lib.rs",
        "raft/src/rules/vote.rs",
        "raft/src/main.rs",
        "raft/src/bin/other.rs",
        "raft/build.rs",
        "raft/Cargo.toml",
        "raft/src/notes.txt",
        "raft/src/._lib.rs",
        "raft/src/target/mod.rs",
        "target/package/raft/src/lib.rs",
        "old/raft/src/lib.rs",
        "tests/raft-tests/src/lib.rs",
        "labrpc/src/lib.rs",
    ];
    let folder = Folder::with(&files);
    let taken = submission(&folder, "").expect("the submission is readable");
    let paths: Vec<&Path> = taken.sources.keys().map(PathBuf::as_path).collect();
    assert_eq!(paths, [files[0], files[1], files[8]].map(Path::new));
    assert_eq!(taken.manifests["raft"], "raft/Cargo.toml");
}

#[test]
fn a_solution_is_found_however_it_is_packed() {
    let text: &[u8] = b"pub use crate::message::ApplyMsg;";
    let folder = Folder::with(&[]);
    let manifest = b"[package]\nname = \"raft\"";
    folder.write("tree/Alice (1)_assignsubmission_file_/my raft/raft/src/lib.rs", text);
    folder.write("crate/my-raft/src/lib.rs", text);
    folder.write("crate/my-raft/Cargo.toml", manifest);
    folder.write("src/src/lib.rs", text);
    folder.write("flat/lib.rs", text);
    folder.write("moved/raft/lib.rs", text);
    folder.write("zip/my-raft.zip", zip(&[("src/lib.rs", text), ("__MACOSX/src/lib.rs", b"")]));
    folder.write("twice/my-raft/raft/src/lib.rs", text);
    folder.write("twice/my-raft.zip", zip(&[("my-raft/raft/src/lib.rs", text)]));
    for packed in ["tree", "crate", "src", "flat", "moved", "zip", "twice"] {
        let found = submission(&folder, packed).expect(packed);
        assert_eq!(found.sources, [("raft/src/lib.rs".into(), text.into())].into(), "{packed}");
    }
    // Archives next to the sources make no difference.
    folder.write("crate/my-raft/src/debug.log.gz", b"a log");
    folder.write("crate/my-raft/src/old.zip", b"damaged");
    assert_eq!(submission(&folder, "crate").expect("valid").sources.len(), 1);
    folder.write("labs/lab 2/raft/src/lib.rs", text);
    folder.write("labs/lab 3.zip", zip(&[("kvraft/src/lib.rs", b""), ("rsm/src/lib.rs", b"")]));
    let found = submission(&folder, "labs").expect("each lab is in its own directory");
    assert_eq!(found.sources.len(), 3);
}

#[test]
fn what_is_no_solution_has_its_reason_and_a_person_looks_at_what_may_be_one() {
    let folder = Folder::with(&["other/notes.md", "linked/raft/src/a.rs", "x/essay.rar"]);
    let none = "it has no sources: there is no mr/src, raft/src, rsm/src, kvraft/src, \
                shardctrler/src, shardkv/src";
    assert_eq!(submission(&folder, "other"), handed_in(none));
    let incomplete = handed_in("raft/src has no lib.rs: hand in the whole crate");
    assert_eq!(submission(&folder, "linked"), incomplete);
    symlink("/etc", folder.at("linked/raft/src/etc")).expect("writable");
    assert_eq!(submission(&folder, "linked"), handed_in("raft/src/etc is a link"));
    symlink("/", folder.at("other/raft")).expect("writable");
    let to_look_at = |path| match submission(&folder, path) {
        Err(SubmissionError::NeedsReview(why)) => why,
        other => panic!("{other:?}"),
    };
    assert_eq!(to_look_at("other"), "raft is a link");
    assert!(to_look_at("x").starts_with("essay.rar is an archive in an unsupported format"));
    folder.write("loose/lib-1.rs", b"");
    assert_eq!(to_look_at("loose"), "lib-1.rs belongs to no crate: put it into its crate's src");
    folder.write("two/a/raft/src/lib.rs", b"old");
    folder.write("two/b/raft/src/lib.rs", b"new");
    let two = "it has two versions of raft, a/raft/src and b/raft/src: remove one";
    assert_eq!(to_look_at("two"), two);
}

#[test]
fn a_pipe_is_refused_and_not_waited_for() {
    let folder = Folder::with(&["raft/src/lib.rs"]);
    let made = Command::new("mkfifo").arg(folder.at("raft/src/pipe.rs")).status();
    assert!(made.expect("cannot run mkfifo").success());
    let pipe = handed_in("raft/src/pipe.rs is neither a file nor a folder");
    assert_eq!(submission(&folder, ""), pipe);
}

#[test]
fn too_much_is_refused() {
    let folder = Folder::with(&["raft/src/lib.rs"]);
    let file = fs::File::create(folder.at("raft/src/data.rs")).expect("writable");
    file.set_len(1 << 40).expect("a file may have holes");
    let much = handed_in("it has more than 1000 source files, or over 10 MiB of them");
    assert_eq!(submission(&folder, ""), much);
}

#[test]
fn a_library_without_a_manifest_is_known_by_what_it_exports() {
    for &name in student_crates() {
        let text = fs::read(root().join(name).join("src/lib.rs")).expect("readable");
        // Any crate may have a type with the name that `mr` exports.
        let text = [&text[..], b"struct Coordinator;"].concat();
        let files =
            SubmittedFiles::from([(PathBuf::from("src/lib.rs"), SubmittedFile::Text(text.into()))]);
        let found = find_crates(&files).into_iter().map(|found| found.name);
        assert_eq!(found.collect::<Vec<_>>(), [name]);
    }
}

#[test]
fn an_impossible_name_is_the_students_fault_but_an_error_of_the_disk_is_not() {
    let with = |path: &str, file: SubmittedFile| {
        let library = (PathBuf::from("raft/src/lib.rs"), SubmittedFile::Text([].into()));
        read(&[library, (Path::new("raft/src").join(path), file)].into())
    };
    for path in ["lib.rs/a.rs", &format!("{}.rs", "a".repeat(300))] {
        let found = with(path, SubmittedFile::Text([].into()));
        assert_eq!(found, handed_in(&format!("raft/src/{path} is not a possible name of a file")));
    }
    let gone = SubmittedFile::OnDisk(root().join("no such file"), 1);
    for file in [gone, SubmittedFile::Unreadable(String::from("cannot be read"))] {
        assert!(matches!(with("log.rs", file), Err(SubmissionError::NeedsReview(_))));
    }
}

#[test]
fn a_submission_of_another_edition_is_named_and_not_graded() {
    let with = |crates: &[&str]| {
        let library = |name| Path::new("mine").join(name).join("src/lib.rs");
        read(&crates.iter().map(|it| (library(it), SubmittedFile::Text([].into()))).collect())
    };
    let why = "its crate kvsrv1 belongs to the edition 2026, not 2023: grade it with EDITION=2026";
    assert_eq!(with(&["raft", "kvsrv1"]), Err(SubmissionError::NeedsReview(why.to_owned())));
    assert!(with(&["raft"]).is_ok() && with(&["raft", "kvraft", "kvsrv1"]).is_ok());
}

#[test]
fn an_unusable_optional_crate_leaves_the_others_alone() {
    for files in [&["mr/src/worker.rs"][..], &["a/mr/src/lib.rs", "b/mr/src/lib.rs"]] {
        assert!(submission(&Folder::with(files), "").is_err());
        let folder = Folder::with(&[files, &["raft/src/lib.rs"]].concat());
        let taken = submission(&folder, "").expect("Raft can be graded");
        assert!(taken.sources.keys().eq([Path::new("raft/src/lib.rs")]));
        assert!(taken.unusable.contains_key("mr"));
    }
}
