//! The steps that use the kit as another project would: as packages, and from its repository.

use super::CheckRun;
use super::programs::{cannot_start, cargo, cargo_minor_version, empty_folder, run};
use checks::tools::answer;
use checks::tree::{read_text, write_file};
use course::{Error, Result, about, root};
use handout::manifests;
use staff::work_tree::remove;
use std::fs;
use std::process::Command;
use std::time::UNIX_EPOCH;

/// The packages that others may want to use, with all packages of the kit that they depend on.
const LIBRARY_PACKAGES: [&str; 7] =
    ["labdisk", "labgob", "labos", "labrpc", "labrt", "linear", "trace"];

/// The packages with programs. raftlab is not packaged, because it depends on the students' crates.
const PROGRAM_PACKAGES: [&str; 2] = ["linear", "raftlab"];

/// The exit code with which `threadpool.sh` says that it cannot fetch the crate.
const FETCH_FAILED_EXIT_CODE: i32 = 3;

/// Builds each package from its own contents, and installs the programs of the last commit.
pub fn check_packages(check: &CheckRun) -> Result<()> {
    // Cargo unpacks each package once per build folder, into its own home. If the folder had the
    // same path as before, Cargo would build the files of an earlier run.
    let folder = empty_folder("packages/elsewhere")?;
    let now = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
    let build = folder.join(format!("build-{now}"));
    if cargo_minor_version() < Some(90) {
        check.skip("packaging", "packages that depend on each other need Cargo 1.90");
    } else {
        let mut package = cargo(&["package", "--quiet", "--allow-dirty", "--target-dir"]);
        run(package.arg(&build).args(LIBRARY_PACKAGES.map(|name| format!("--package={name}"))))?;
    }
    let mut install = cargo(&["install", "--quiet", "--locked", "--debug", "--root=."]);
    install
        .args(["--git", &repository_url(), "--rev", &head_commit()?, "--target-dir"])
        .arg(&build);
    run(install.args(PROGRAM_PACKAGES).current_dir(&folder))?;
    remove(&build)?;
    let programs = folder.join("bin");
    for program in fs::read_dir(&programs).map_err(about(&programs))?.flatten() {
        run(Command::new(program.path()).arg("--version"))?;
    }
    Ok(())
}

/// Tests the example of docs/any-threads.md in its own folder, with the kit of the last commit.
pub fn check_example(check: &CheckRun) -> Result<()> {
    let (folder, commit) = (empty_folder("packages/example")?, head_commit()?);
    let mut git = Command::new("git");
    let archive = git.args(["archive", "HEAD:kit/plain/example"]).current_dir(root()).output();
    let archive = archive.map_err(cannot_start(&git))?.stdout;
    tar::Archive::new(archive.as_slice()).unpack(&folder).map_err(about(&folder))?;
    let kit = format!("git = \"{}\", rev = \"{commit}\"", repository_url());
    let manifest = folder.join("Cargo.toml");
    let text = manifests::edit(&read_text(&manifest)?, |entry| match entry.path {
        [.., "dependencies" | "dev-dependencies", _, "path"]
            if entry.value.as_str()?.starts_with("..") =>
        {
            Some(kit.clone())
        }
        _ => None,
    });
    write_file(&manifest, text.map_err(about(&manifest))?)?;
    let mut fetch = Command::new("sh");
    let status = fetch.args(["threadpool.sh", &kit]).current_dir(&folder).status();
    match status.map_err(cannot_start(&fetch))?.code() {
        Some(0) => return run(cargo(&["test", "--quiet"]).current_dir(&folder)),
        Some(FETCH_FAILED_EXIT_CODE) => {
            check.skip("the example", "the crate threadpool cannot be fetched")
        }
        _ => return Err(Error::found("threadpool.sh failed (see above)")),
    }
    Ok(())
}

fn repository_url() -> String {
    format!("file://{}", root().display())
}

fn head_commit() -> Result<String> {
    let commit = answer(Command::new("git").args(["rev-parse", "HEAD"]).current_dir(root()));
    Ok(commit
        .ok_or_else(|| String::from("this tree has no commit: run this check in a Git clone"))?)
}
