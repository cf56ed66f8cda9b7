//! The user's files stay what they are: after `make clean`, and when results are written to them.

use crate::bench::{Bench, Ran};
use course::root;
use std::fs;
use std::os::unix::fs::{FileTypeExt, PermissionsExt, symlink};
use std::process::{Command, Stdio};

const BUILT: [&str; 8] = [
    "debug/anything",
    "optimized/anything",
    "aarch64-apple-darwin/CACHEDIR.TAG",
    "course/tree/Makefile",
    "book/index.html",
    "lab/rejoin_2b/seed-7/log.txt",
    "lab/rejoin_2b/run-1-seed-7/log.txt",
    ".rustc_info.json",
];

const KEPT: [&str; 6] = [
    "CACHEDIR.TAG",
    "cluster/cluster.toml",
    "grades/grades.csv",
    "my class/a",
    "lab/progress.json",
    "lab/stress.json",
];

fn create(bench: &Bench, folder: &str, files: &[&str]) {
    for file in files.iter().map(|file| bench.file(folder).join(file)) {
        fs::create_dir_all(file.parent().expect("a file's path")).expect("writable");
        fs::write(file, "text").expect("writable");
    }
}

/// Runs `make clean` in the bench, which has no other files of the kit.
fn clean(bench: &Bench, settings: &[(&str, &str)]) -> Ran {
    fs::create_dir_all(bench.file("kit/lab")).expect("writable");
    for file in ["Cargo.toml", "Makefile", "kit/lab/clean.sh"] {
        fs::copy(root().join(file), bench.file(file)).expect("writable");
    }
    Ran::from(bench.program("make", &["clean"], settings).output().expect("make is installed"))
}

#[test]
fn clean_keeps_what_cannot_be_made_again_wherever_cargo_builds() {
    for (title, setting, cargo) in [
        ("clean-configured", "FAKE_TARGET", root().join("kit/lab/tests/fake/cargo")),
        ("clean-broken", "CARGO_TARGET_DIR", "false".into()),
    ] {
        let bench = Bench::new(title);
        for folder in ["target", "other place"] {
            create(&bench, folder, &[&BUILT[..], &KEPT].concat());
        }
        let ran = clean(&bench, &[(setting, "other place"), ("CARGO", cargo.to_str().unwrap())]);
        for folder in ["target", "other place"] {
            let kept = "grades, my class, lab/progress.json, lab/stress.json\n";
            ran.exits(0).says(&format!("kept in {folder}: cluster, {kept}"));
            let exists = |file: &str| bench.file(folder).join(file).exists();
            assert_eq!(BUILT.map(exists), [false; 8]);
            assert_eq!(KEPT.map(exists), [true; 6]);
        }
    }
}

#[test]
fn clean_deletes_no_folder_by_its_name_alone_in_a_directory_of_the_user() {
    let bench = Bench::new("clean-home");
    create(&bench, "home", &["debug/lab", "doc/a", "course/b", "lab/notes/c"]);
    clean(&bench, &[("FAKE_TARGET", "home")]).says("kept in home: course, doc, lab/notes\n");
}

#[test]
fn clean_keeps_grades_in_any_folder_and_the_disks_of_a_chaos_run() {
    let bench = Bench::new("clean-grades");
    let files = ["chaos/server-0/journal", "doc/2026/grades.csv", "tmp/check-grading/grades.csv"];
    create(&bench, "target", &files);
    clean(&bench, &[("FAKE_TARGET", "target")]).says("kept in target: chaos, doc\n");
}

#[test]
fn results_are_written_through_a_link_or_a_pipe_and_not_to_a_read_only_file() {
    let bench = Bench::new("json-kinds");
    let test = |json: &str| bench.run(&["test", "re_election_2a", "--json", json], &[]);
    create(&bench, ".", &["real.json", "first.json", "locked.json"]);
    symlink("real.json", bench.file("link.json")).unwrap();
    symlink("new.json", bench.file("dangling.json")).unwrap();
    fs::hard_link(bench.file("first.json"), bench.file("second.json")).unwrap();
    for (link, file) in [("link", "real"), ("dangling", "new"), ("second", "first")] {
        test(&format!("{link}.json")).exits(0);
        assert_eq!(bench.json(&format!("{file}.json"))["ended"], "passed");
    }
    assert!(bench.file("link.json").is_symlink());

    let pipe = bench.file("pipe");
    assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    let mut reader = Command::new("cat").arg(&pipe).stdout(Stdio::piped()).spawn().unwrap();
    let has_used_pipe =
        test("pipe").code == Some(0) && pipe.metadata().unwrap().file_type().is_fifo();
    if !has_used_pipe {
        reader.kill().unwrap();
    }
    assert!(reader.wait_with_output().unwrap().stdout.starts_with(b"{\n  \"version\""));

    fs::set_permissions(bench.file("locked.json"), PermissionsExt::from_mode(0o444)).unwrap();
    assert!(test("locked.json").exits(64).stderr.contains("locked.json: the file is read-only"));
    assert_eq!(fs::read_to_string(bench.file("locked.json")).unwrap(), "text");
}

#[test]
fn an_invalid_scenario_of_the_part_leaves_the_result_unfinished() {
    let bench = Bench::new("invalid-scenario");
    create(&bench, ".", &["kit/course/Cargo.toml", "scenarios/2A/typo"]);
    symlink(root().join("tests"), bench.file("tests")).unwrap();
    fs::write(bench.file("scenarios/2A/typo"), "raftlab scenario 1\npart 2A\nstrat").unwrap();
    let tree = [("CARGO_MANIFEST_DIR", bench.directory.to_str().unwrap())];
    let ran = bench.run(&["test", "--mode=sim", "--scenarios", "2A"], &tree);
    let count = course::Course::load().parts_named("2A")[0].tests.len();
    let verdict = format!("{count} tests passed, but 1 scenario file could not be played");
    ran.exits(64).says(&format!("\nUNFINISHED  {verdict}\n"));
    assert!(ran.stderr.contains("error: scenarios/2A/typo:3: no action begins with `strat`"));
}
