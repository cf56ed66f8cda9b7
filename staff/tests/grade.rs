//! `staff grade`, run as a program on the grades of earlier releases (`kit/lab/tests/stored`). The
//! submission has no sources, so nothing is compiled. `make check-all` grades real solutions.

#![forbid(unsafe_code)]

use std::fs;
use std::process::Command;

#[test]
fn a_later_grading_keeps_the_rows_of_earlier_releases() {
    // The last column is the start of the first student's row, once 2D has been graded too.
    for (commit, names, start) in [
        ("69c7067", vec!["bob,200,", "grace,125,", "judy,0,"], "200,300,100,100,0,"),
        ("3bc8241", vec!["Alice Smith_101_", "Dave Typo_104_", "Erin Hang_105_"], "100,200,100,0,"),
        ("786efc8", vec!["Alice Smith_101_", "\"'=1+1 <b>", "张三_103_"], "120,220,100,0,20,"),
        ("b2e19dd", vec!["alice", "bob,30,", "carol,,"], "100,200,100,0,"),
        ("e1ff83c", vec!["buggy"], "30,200,30,0,"),
        ("eb60174", vec!["amesalice_", "bobo_", "cruzcarla_", "deedan_"], "100,300,0,100,0,"),
    ] {
        let folder = tempfile::tempdir().expect("writable");
        let archive = course::root().join(format!("kit/lab/tests/stored/{commit}.tar.gz"));
        let tar = Command::new("tar").arg("-xzf").arg(archive).current_dir(&folder).status();
        assert!(tar.expect("tar runs").success());
        let out = folder.path().join(commit).join("grades");
        let table = || fs::read_to_string(out.join("grades.csv")).expect("readable");
        let before = table();

        fs::create_dir(folder.path().join("zoe")).expect("writable");
        let mut staff = Command::new(env!("CARGO_BIN_EXE_staff"));
        staff.args(["grade", "zoe", "--sandbox=optional", "--out"]).arg(&out).current_dir(&folder);
        match out.join("grade.toml") {
            rules if rules.exists() => staff.arg("--rules").arg(rules),
            _ => staff.args(["--part=2A", "--part=2B"]),
        };
        let output = staff.output().expect("staff runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

        let after = table();
        assert!(after.contains("\nzoe,0,"), "the student has a row: {after}");
        let is_stored = |row: &&str| names.iter().any(|name| row.starts_with(name));
        let expected: Vec<&str> = before.lines().filter(is_stored).collect();
        let rows: Vec<&str> =
            after.lines().skip(1).filter(|row| !row.starts_with("zoe,")).collect();
        assert_eq!((rows.len(), expected.len()), (names.len(), names.len()), "{before}{after}");
        // The table of 69c7067 lacks a reason that its `grade.json` contains.
        // That of b2e19dd has an empty column, for students whose folders were not stored.
        let filled = |row: &str| row.replace(",,,", ",").replace(",,", ",");
        let is_kept = |(row, old): (&&str, &str)| match commit {
            "b2e19dd" => filled(row) == filled(old),
            _ => row.starts_with(old),
        };
        assert!(rows.iter().zip(expected).all(is_kept), "{after}");

        let graded = fs::read_dir(&out).expect("readable").flatten();
        let mut graded = graded.map(|entry| entry.file_name().into_string().expect("UTF-8"));
        let name = graded.find(|name| format!("{name},200,").starts_with(names[0]));
        let name = name.expect("the first student has a folder");
        fs::create_dir(folder.path().join(&name)).expect("writable");
        let mut staff = Command::new(env!("CARGO_BIN_EXE_staff"));
        staff
            .args(["grade", &name, "--part=2D", "--sandbox=optional", "--out"])
            .arg(&out)
            .current_dir(&folder);
        assert!(staff.output().expect("staff runs").status.success());
        assert!(table().contains(&format!("\n{name},{start}")), "{}", table());
    }
}
