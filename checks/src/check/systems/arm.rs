//! The step `arm`: the runner and the tests for Linux on ARM, under qemu.

use super::{ARM, check_faults, check_hashes, command_in, copy_of_kit, cross_cargo};
use super::{install, install_targets, script, with_faults};
use crate::check::CheckRun;
use crate::check::programs::{expect, run};
use course::Result;
use std::path::Path;
use std::process::Command;

const VARIABLES: [(&str, &str); 3] = [
    ("CARGO_BUILD_TARGET", ARM),
    ("CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER", "aarch64-linux-gnu-gcc"),
    ("QEMU_LD_PREFIX", "/usr/aarch64-linux-gnu"),
];

pub fn test_under_qemu(check: &CheckRun) -> Result<()> {
    if !install_targets(check)? || !install(check, "arm")? {
        return Ok(());
    }
    let tree = copy_of_kit("unix", with_faults)?;
    run(cross_cargo(&tree, "build --quiet --package=lab").envs(VARIABLES))?;
    let lab = |words: &str| lab_under_qemu(&tree, words);
    for edition in handout::editions::all()? {
        // qemu is about twenty times slower, so each part gets its shortest test.
        let parts = edition.course.parts.iter().filter(|part| !part.is_beyond());
        let tests =
            parts.filter_map(|part| part.tests.iter().min_by_key(|it| it.scheduling_points));
        let names: Vec<&str> = tests.map(|test| test.name.as_str()).collect();
        check.add_passed(check_hashes(&lab, &tree, edition, &names)?);
    }
    check_faults(&lab)?;
    for (fault, is_followed, words) in
        [("", true, "this is the same run"), ("order", false, "the record is of x86_64")]
    {
        let mut here = cross_cargo(&tree, "lab test TEST=initial_election_2a SEED=0 KEEP=1");
        run(here.env("FAULT", fault))?;
        let mut replay =
            lab("replay RECORD=target/lab/initial_election_2a/run-1-seed-0/record.bin");
        expect(replay.env("FAULT", fault), is_followed, words)?;
    }
    Ok(())
}

/// Passes the words as the Makefile does, because qemu cannot let the runner start itself again.
fn lab_under_qemu(tree: &Path, words: &str) -> Command {
    let mut lab = command_in(tree, "qemu-aarch64");
    lab.envs(VARIABLES).env("CARGO", script("arm-cargo.sh"));
    lab.arg(format!("target/{ARM}/debug/lab")).arg("make");
    for word in words.split(' ') {
        match word.split_once('=') {
            Some((name, value)) => lab.arg(name).env(name, value),
            None => lab.arg(word),
        };
    }
    lab
}
