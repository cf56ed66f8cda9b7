//! Keeps all builds of a command on one compiler. Otherwise, rustup would obey the toolchain file
//! of a dependency, and might install another Rust in the middle of grading.

use crate::isolation::rustup_home;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

const NO_INSTALLING: [(&str, &str); 1] = [("RUSTUP_AUTO_INSTALL", "0")];

static SYSROOT: LazyLock<Option<PathBuf>> = LazyLock::new(|| {
    let mut rustc = Command::new("rustc");
    rustc.args(["--print", "sysroot"]).envs(NO_INSTALLING).current_dir(course::root());
    let output = rustc.output().ok().filter(|output| output.status.success())?;
    Some(String::from_utf8_lossy(&output.stdout).trim().into())
});

/// The folder of the compiler that this tree had when it was first asked for.
pub(crate) fn sysroot() -> Option<&'static Path> {
    SYSROOT.as_deref()
}

/// Makes a program and its children use that compiler.
pub(crate) fn pin(command: &mut Command) {
    command.envs(NO_INSTALLING);
    let Some(sysroot) = sysroot() else { return };
    match sysroot.strip_prefix(rustup_home().join("toolchains")) {
        Ok(name) => command.env("RUSTUP_TOOLCHAIN", name),
        Err(_) => command.env("RUSTUP_TOOLCHAIN", sysroot),
    };
}
