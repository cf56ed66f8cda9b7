//! The step `macos`: links the students' programs for Apple Silicon, and imitates on Linux what is
//! known to differ there.

use super::{FILE_WITH_FAULTS, MACOS, OF_STUDENTS, command_in, copy_of_kit, cross_cargo};
use super::{install, install_targets, tools, with_faults};
use crate::check::CheckRun;
use crate::check::programs::{build_artifacts, expect, run};
use checks::tree::{files_below, read_text, write_file};
use course::{Error, Result, about};
use std::fs;
use std::path::Path;
use std::process::Command;

const ONE_TEST: &str = "lab sim TEST=initial_election_2a SEED=0";

pub fn link_and_imitate(check: &CheckRun) -> Result<()> {
    if !install_targets(check)? || !install(check, "macos")? {
        return Ok(());
    }
    let tree = copy_of_kit("unix", with_faults)?;
    run(&mut link(&tree))?;
    check_object_files(&tree)?;
    let mut large_pages = cross_cargo(&tree, ONE_TEST);
    large_pages.env("LD_PRELOAD", tools().join("macos/large-pages.so"));
    expect(large_pages.env("FAULT", "overflow"), false, "/ticker has overflowed its stack")?;
    let mut few_files = command_in(&tree, "sh");
    few_files.arg("-c").arg(format!("ulimit -Sn 256 && cargo {ONE_TEST}"));
    expect(few_files.env("FAULT", "files"), true, "PASS").map(drop)
}

fn link(tree: &Path) -> Command {
    let mut cargo = cross_cargo(tree, &format!("build --quiet {OF_STUDENTS} --test=part*"));
    cargo.args(["--target", MACOS]).env("SDKROOT", tools().join("macos"));
    cargo.env("CARGO_TARGET_AARCH64_APPLE_DARWIN_LINKER", "rust-lld");
    cargo
}

/// An edit leaves no more object files, and a test still names the library with its lines.
fn check_object_files(tree: &Path) -> Result<()> {
    let count = || {
        let built = tree.join("target").join(MACOS);
        let files = files_below(&built, Path::is_dir, |path| path.ends_with("incremental"))?;
        Ok::<_, Error>(files.iter().filter(|it| it.extension() == Some("o".as_ref())).count())
    };
    let before = count()?;
    let source = tree.join(FILE_WITH_FAULTS);
    write_file(&source, read_text(&source)?.replace("planted", "edited"))?;
    let built = build_artifacts(&mut link(tree))?;
    let after = count()?;
    println!("{before} object files before an edit, and {after} after it");
    if after > before {
        return Err(Error::found("object files pile up"));
    }
    let program = built.into_iter().find(|it| it.name == "part_2c").and_then(|it| it.program);
    let program = program.ok_or(String::from("part_2c was not built"))?;
    let bytes = fs::read(&program).map_err(about(&program))?;
    if !String::from_utf8_lossy(&bytes).contains(".rlib(raft-") {
        return Err(Error::found("backtraces would lack the student's lines"));
    }
    Ok(())
}
