//! Checks that a shell can complete targets such as `make test-2A`, and what the Makefile reports
//! before cargo runs.

use course::{Course, root};
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::slice;

#[test]
fn a_shell_can_complete_each_part() {
    // bash uses this command to complete targets, and fish and zsh use similar ones.
    let mut make = Command::new("make");
    make.args(["-npq", ".DEFAULT"]).current_dir(root());
    let printed = make.output().expect("make is installed").stdout;
    let rules = String::from_utf8_lossy(&printed).into_owned();
    for part in &Course::load().parts {
        let of_course = [format!("test-{}", part.name), format!("sim-{}", part.lab())];
        let targets = if part.is_beyond() { slice::from_ref(&part.name) } else { &of_course };
        for target in targets {
            let is_named = rules.lines().any(|line| line == format!("{target}: force"));
            assert!(is_named, "the Makefile does not name {target}");
        }
    }
}

/// Returns a folder to use as `PATH`, with links to these system programs and a fake `cargo` that
/// runs this script.
fn programs(name: &str, of_the_machine: &[&str], cargo: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("a folder");
    for program in of_the_machine {
        let found = Command::new("sh").args(["-c", &format!("command -v {program}")]).output();
        let found = String::from_utf8(found.expect("a shell").stdout).expect("a path");
        symlink(found.trim(), folder.join(program)).expect("a link");
    }
    let path = folder.join("cargo");
    fs::write(&path, format!("#!/bin/sh\n{cargo}\n")).expect("a script");
    fs::set_permissions(&path, PermissionsExt::from_mode(0o755)).expect("writable");
    folder
}

fn make(arguments: &[&str], cargo: &Path) -> Output {
    let mut make = Command::new("make");
    make.args(arguments).arg(format!("CARGO={}", cargo.join("cargo").display()));
    // Nothing is built in this folder. A make that another make calls would print extra lines.
    make.env("CARGO_TARGET_DIR", cargo.join("target")).env_remove("MAKEFLAGS");
    make.env_remove("MAKELEVEL");
    make.current_dir(root()).output().expect("make is installed")
}

fn errors(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn an_old_rust_is_told_before_cargo_reads_the_manifest() {
    let old = programs("old-rust", &[], "echo 'cargo 1.75.0 (1d8b05cdd 2023-11-20)'");
    for target in ["list", "test-2A"] {
        let output = make(&[target], &old);
        let said = errors(&output);
        let what = "error: your Rust is 1.75, but the kit needs 1.88 or later: run rustup update";
        assert!(said.starts_with(&format!("{what} (https://rustup.rs)\n")), "{said}");
        assert_eq!(output.stdout, b"", "cargo did not run");
    }
    let later = programs("later-rust", &[], "echo 'cargo 1.100.0 (1d8b05cdd 2027-11-20)'");
    assert_eq!(make(&["list"], &later).status.code(), Some(0));
}

#[test]
fn a_machine_without_a_linker_is_told_what_to_install() {
    let programs =
        programs("no-linker", &["dirname", "env", "grep", "sed", "uname"], "echo 'cargo 1.88.0'");
    let needs = |linker: &str| {
        let mut needs = Command::new("/bin/sh");
        needs.arg("kit/lab/needs.sh").current_dir(root()).env_clear().env("PATH", &programs);
        errors(&needs.env("HOME", &programs).env("RUSTFLAGS", linker).output().expect("a shell"))
    };
    assert_eq!(
        needs(""),
        "error: no C linker (cc): sudo apt install build-essential, or on macOS xcode-select \
         --install\n"
    );
    assert_eq!(needs("-Clinker=clang"), "");
}

#[test]
fn a_full_disk_is_reported_before_the_first_build() {
    let tools = ["cc", "dirname", "env", "grep", "sed", "uname"];
    let programs = programs("full-disk", &tools, "echo Filesystem; echo /dev/a 9 9 2048 99% /");
    symlink("cargo", programs.join("df")).expect("a link");
    let mut needs = Command::new("/bin/sh");
    needs.arg("kit/lab/needs.sh").current_dir(root()).env_clear().env("PATH", &programs);
    let output = needs.env("CARGO_TARGET_DIR", "/no/such/folder").output().expect("a shell");
    assert_eq!(errors(&output), "error: the disk is full (2 MiB free in /): free at least 1 GiB\n");
}

#[test]
fn a_target_is_forwarded_with_its_settings() {
    let cargo = programs("forwarded", &[], r#"echo "$* <$FILE>""#);
    for target in ["linear", "test-9Z", "beyond-2", "check"] {
        let output = make(&[target, "FILE=it's (1).edn"], &cargo);
        let said = String::from_utf8_lossy(&output.stdout);
        let (_, words) = said.split_once(&format!(" -- make {target} ")).expect("it is forwarded");
        let (names, value) = words.split_once(" <").expect("the fake prints the value");
        assert!(["CARGO FILE", "FILE CARGO"].contains(&names), "{said}");
        assert_eq!(value, "it's (1).edn>\n");
    }
}

#[test]
fn help_and_an_unknown_target_need_no_build() {
    let cargo = programs("no-build", &[], "echo cargo ran >&2");
    let help = make(&["-B", "help"], &cargo);
    assert!(String::from_utf8_lossy(&help.stdout).contains("\n  make next "));
    assert_eq!(errors(&help), "");
    for target in ["tset-2A", "tests"] {
        let said = errors(&make(&[target], &cargo));
        assert!(
            said.starts_with(&format!("error: unknown target {target}; `make help-all`")),
            "{said}"
        );
    }
}
