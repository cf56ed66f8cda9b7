//! The step `layouts`: grading, tests, records and `make clean` work with both layouts of Cargo's
//! builds. Before Cargo 1.100, libraries and test programs are in `debug/deps`.
//!
//! A student's commands run in the tree that grading leaves behind, so each layout needs one build.

use super::CheckRun;
use super::grading::{GradingFolder, MAJORITY_CONDITION, require_text};
use super::platforms::oldest_toolchain;
use super::programs::{cargo_minor_version, empty_folder, expect, quoted, staff_program};
use checks::tree::{read_text, write_file, write_script};
use course::{Error, Make, Result, about, root};
use staff::work_tree::{WorkTree, remove, target_directory};
use std::fs;
use std::ops::Range;
use std::path::PathBuf;
use std::process::Command;

/// The versions of Cargo that have the newer layout as an unstable option.
const WITH_OPTION: Range<u32> = 95..100;

/// The name of each student, the text in place of [`MAJORITY_CONDITION`], and a part of the row in
/// `grades.csv`. The correct one is graded last, so it stays in the tree.
const CLASS: [(&str, &str, &str); 3] = [
    ("includes", r#"include_str!("../../LICENSE").is_empty()"#, "LICENSE, which is not one of"),
    (
        "links",
        r#"{ #[path = "../../kit/course/src/limits.rs"] mod limits; false }"#,
        "limits.rs, which is not one of",
    ),
    ("passes", MAJORITY_CONDITION, "passes,100,100,100,"),
];

pub fn check_both_layouts(check: &CheckRun) -> Result<()> {
    let staff = staff_program()?;
    let cargo = PathBuf::from(course::cargo().get_program());
    let own = Layout { staff, cargo, target: target_directory() };
    let has_deps = own.check()?;
    let Some(other) = own.other(check)? else { return Ok(()) };
    if other.check()? == has_deps {
        return Err("both builds had the same layout".into());
    }
    Ok(())
}

struct Layout {
    /// A `staff` program that grades in `target`.
    staff: PathBuf,
    cargo: PathBuf,
    target: PathBuf,
}

impl Layout {
    /// Returns the layout that this Cargo does not use by default.
    fn other(&self, check: &CheckRun) -> Result<Option<Layout>> {
        let what = "Cargo's other layout";
        let version = cargo_minor_version().unwrap_or_default();
        let start = if WITH_OPTION.contains(&version) {
            let option = "RUSTC_BOOTSTRAP=1 CARGO_UNSTABLE_BUILD_DIR_NEW_LAYOUT=true";
            format!("{option} exec {}", quoted(&self.cargo))
        } else if version < WITH_OPTION.start {
            check.skip(what, &format!("use Rust 1.{} or later", WITH_OPTION.start));
            return Ok(None);
        } else {
            let Some(oldest) = oldest_toolchain(check, what) else { return Ok(None) };
            format!("RUSTC={0}/rustc exec {0}/cargo", quoted(&oldest))
        };
        let target = self.target.join("course/other-layout");
        let staff = target.join("debug/staff");
        let cargo = target.join("debug/cargo");
        write_script(&cargo, &format!("#!/bin/sh\n{start} \"$@\"\n"))?;
        fs::copy(&self.staff, &staff).map_err(about(&staff))?;
        Ok(Some(Layout { staff, cargo, target }))
    }

    /// Returns whether the build had a folder `deps`.
    fn check(&self) -> Result<bool> {
        println!("with {}", self.cargo.display());
        self.grade()?;
        let work_tree = WorkTree::in_folder(&self.target.join("course/grade-0"))?;
        let has_deps = work_tree.build.join("debug/deps").exists();
        self.act_as_student(&work_tree)?;
        Ok(has_deps)
    }

    /// Grades without a sandbox, which would hide the script that starts the other Cargo.
    fn grade(&self) -> Result<()> {
        let scratch = GradingFolder::new(empty_folder("tmp/check-grading")?)?;
        let mut staff = Command::new(&self.staff);
        staff
            .args(["grade", "--rules=grade.toml", "--out=out", "--sandbox=optional"])
            .current_dir(&scratch.path);
        for (name, text, _) in CLASS {
            scratch.write_submission(name, text)?;
            staff.arg(name);
        }
        Make::clear(staff.env("CARGO", &self.cargo).env("CARGO_MANIFEST_DIR", root()));
        scratch.put_mocks_on_path(&mut staff)?;
        expect(&mut staff, true, "3 submissions graded")?;
        let table = scratch.read("out/grades.csv")?;
        CLASS.iter().try_for_each(|(.., row)| require_text("grades.csv", &table, row))?;
        remove(&scratch.path)
    }

    fn act_as_student(&self, work_tree: &WorkTree) -> Result<()> {
        let make = |arguments: &[&str], must_pass: bool, words: &str| {
            let mut make = work_tree.command("make");
            expect(make.args(arguments).env("CARGO", &self.cargo), must_pass, words)
        };
        if make(&["test-2A", "SEEDS=1"], true, "3 of 3 tests passed")?.contains("First build") {
            return Err(Error::found("a second build is announced as the first"));
        }

        let election = work_tree.tree.join("raft/src/election.rs");
        let panic = r#"granted > 0 && panic!("planted")"#;
        write_file(&election, read_text(&election)?.replace(MAJORITY_CONDITION, panic))?;
        let mut test = work_tree.command(&self.cargo);
        test.args(["test", "--package=raft-tests", "--test=part_2a", "initial"]);
        expect(test.env("MODE", "os").env("LAB_SEED", "7"), false, "planted")?;
        let record = work_tree.build.join("lab/records/initial_election_2a-7.bin");
        make(&["replay", &format!("RECORD={}", record.display())], false, "followed to its end")?;

        make(&["clean"], true, "lab/records")?;
        if work_tree.build.join("debug").exists() {
            return Err(Error::found("make clean has left the build"));
        }
        Ok(())
    }
}
