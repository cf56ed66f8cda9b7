//! The steps that check what docs/setup.md says about platforms and versions of Rust.

use super::CheckRun;
use super::programs::{lab, output, run};
use checks::tools::answer;
use course::{Error, Make, Result, about, root};
use staff::work_tree::target_directory;
use std::env;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

const OLDEST_RUST: &str = env!("CARGO_PKG_RUST_VERSION");

/// Refuses the limit on data, as macOS does. With `THREADS`, it also refuses the threads of a test
/// beyond that number; a Mac does so at a few thousand.
const MACOS_LIMITS_SHIM: &str = r#"#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
int setrlimit(int resource, const void *limit) { errno = EINVAL; return -1; }
int setrlimit64(int resource, const void *limit) { errno = EINVAL; return -1; }
int pthread_create(void *thread, void *attributes, void *start, void *argument) {
    static _Atomic int started;
    int (*real)(void *, void *, void *, void *) = dlsym(RTLD_NEXT, "pthread_create");
    int is_limited = getenv("THREADS") && strstr(program_invocation_short_name, "part_");
    if (is_limited && ++started > atoi(getenv("THREADS"))) return EAGAIN;
    return real(thread, attributes, start, argument);
}
"#;

/// The runner's exit code if the kit or the machine is at fault.
const KIT_FAULT: i32 = 4;

/// Runs 2A on a system that refuses the outer limit on memory, and then also some threads.
pub fn test_without_data_limit(_: &CheckRun) -> Result<()> {
    if !cfg!(target_os = "linux") {
        return Ok(());
    }
    let [source, library] = ["c", "so"].map(|it| target_directory().join(format!("refuse.{it}")));
    fs::write(&source, MACOS_LIMITS_SHIM).map_err(about(&source))?;
    run(Command::new("cc").args(["-shared", "-fPIC", "-o"]).args([&library, &source]).arg("-w"))?;
    for mode in ["--mode=os", "--seeds=2"] {
        run(lab(&["test", "2A", mode]).env("LD_PRELOAD", &library))?;
    }
    let mut refused = lab(&["test", "2A", "--mode=os"]);
    refused.env("LD_PRELOAD", &library).env("THREADS", "12");
    let ended = output(&mut refused)?;
    let output = String::from_utf8_lossy(&ended.stdout);
    if ended.status.code() != Some(KIT_FAULT) || !output.contains("too few threads") {
        let blamed = format!("{output}a refused thread must be the machine's fault (see above)");
        return Err(Error::found(blamed));
    }
    Ok(())
}

/// Checks that the libraries and programs compile with the oldest supported Rust. The case of the
/// sweep names a part, which must pass. It also compiles all tests.
pub fn test_with_oldest_rust(check: &CheckRun) -> Result<()> {
    let Some(programs) = oldest_toolchain(check, &format!("Rust {OLDEST_RUST}")) else {
        return Ok(());
    };
    let with_oldest = |program: &str, arguments: &[&str]| {
        let mut command = Command::new(program);
        command.args(arguments).current_dir(root());
        command.env("CARGO", programs.join("cargo")).env("RUSTC", programs.join("rustc"));
        Make::clear(command.env("CARGO_TARGET_DIR", target_directory().join("oldest")));
        command
    };
    let cargo = programs.join("cargo").display().to_string();
    let mut compile = with_oldest(&cargo, &["check", "--quiet", "--workspace"]);
    if !check.case.is_empty() {
        run(&mut with_oldest("make", &[&format!("test-{}", check.case)]))?;
        compile.arg("--tests");
    }
    run(&mut compile)
}

/// Returns the folder with the oldest `cargo` and `rustc`: `RUST_OLDEST`, or that of rustup. If
/// there is none, reports that `what` is not checked.
pub fn oldest_toolchain(check: &CheckRun, what: &str) -> Option<PathBuf> {
    let of_rustup = || {
        let mut rustup = Command::new("rustup");
        rustup.args(["which", "--toolchain", OLDEST_RUST, "rustc"]).env("RUSTUP_AUTO_INSTALL", "0");
        Some(PathBuf::from(answer(&mut rustup)?).with_file_name(""))
    };
    let is_oldest = |folder: &PathBuf| {
        let version = answer(Command::new(folder.join("rustc")).arg("--version"));
        version.is_some_and(|version| version.starts_with(&format!("rustc {OLDEST_RUST}.")))
    };
    let folder = env::var_os("RUST_OLDEST").map(PathBuf::from).or_else(of_rustup).filter(is_oldest);
    if folder.is_none() {
        check.skip(
            what,
            &format!("run `rustup toolchain install {OLDEST_RUST}`, or set RUST_OLDEST"),
        );
    }
    folder
}
