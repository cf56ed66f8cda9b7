//! Runs a program isolated from the machine, in a sandbox (bubblewrap) if the system has it. The
//! program has no network, no other processes and no secrets in its environment. It sees only its
//! own files, the compiler's and the system's. Without bubblewrap, only the environment is
//! isolated.

use crate::toolchain;
use handout::Vendor;
use std::env;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The system folders that a compiler and make need. Some of them may not exist.
const SYSTEM_FOLDERS: [&str; 8] =
    ["/bin", "/etc", "/lib", "/lib32", "/lib64", "/opt", "/sbin", "/usr"];

/// The parts of Cargo's folder that a build needs. The folder also contains credentials for
/// registries.
const CARGO_HOME_ENTRIES: [&str; 4] = ["bin", "config.toml", "git", "registry"];

const INHERITED_VARIABLES: [&str; 7] =
    ["CARGO", "CARGO_HOME", "HOME", "LANG", "PATH", "RUSTUP_HOME", "RUSTUP_TOOLCHAIN"];

#[derive(Debug, Clone)]
pub struct Isolation {
    /// The folders that the program may write to.
    writable_folders: Vec<PathBuf>,
    /// The folders of the compiler and of vendored crates, which the program may read.
    toolchain: Vec<PathBuf>,
    has_bubblewrap: bool,
}

impl Isolation {
    /// Isolates programs that write to these folders. If only their environment can be isolated,
    /// also returns the reason.
    pub fn new(writable_folders: Vec<PathBuf>) -> (Isolation, Option<String>) {
        let mut toolchain = toolchain::sysroot().map_or_else(Vec::new, toolchain_folders);
        toolchain.extend(Vendor::of(course::root()).folders);
        let mut isolation = Isolation { writable_folders, toolchain, has_bubblewrap: true };
        // A sandbox in which the compiler cannot start would fail every submission.
        let mut attempt = isolation.command("rustc");
        attempt.arg("--version");
        let why = match attempt.stdin(Stdio::null()).output() {
            Ok(output) if output.status.success() => None,
            Ok(output) => Some(String::from_utf8_lossy(&output.stderr).trim().to_owned()),
            Err(error) => Some(format!("bubblewrap (bwrap) cannot be started: {error}")),
        };
        isolation.has_bubblewrap = why.is_none();
        (isolation, why)
    }

    pub fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let outermost = if self.has_bubblewrap { "bwrap".as_ref() } else { program.as_ref() };
        let mut command = Command::new(outermost);
        command.env_clear();
        command
            .envs(INHERITED_VARIABLES.iter().filter_map(|name| Some((name, env::var_os(name)?))));
        toolchain::pin(&mut command);
        if !self.has_bubblewrap {
            return command;
        }
        command.args(["--unshare-all", "--die-with-parent", "--new-session"]);
        command.args(["--proc", "/proc", "--dev", "/dev", "--tmpfs", "/tmp"]);
        let of_cargo = CARGO_HOME_ENTRIES.iter().map(|name| cargo_home().join(name));
        let of_rust = of_cargo.chain([rustup_home()]).chain(self.toolchain.iter().cloned());
        for path in SYSTEM_FOLDERS.iter().map(PathBuf::from).chain(of_rust) {
            command.arg("--ro-bind-try").arg(&path).arg(&path);
        }
        for path in &self.writable_folders {
            command.arg("--bind").arg(path).arg(path);
        }
        command.arg("--").arg(program);
        command
    }
}

/// Returns the folders of a compiler, which may come from conda or an archive instead of rustup.
/// The folder around them may be a home directory, so it stays hidden.
fn toolchain_folders(sysroot: &Path) -> Vec<PathBuf> {
    match sysroot.starts_with(rustup_home()) {
        true => Vec::new(),
        false => vec![sysroot.join("bin"), sysroot.join("lib")],
    }
}

pub fn cargo_home() -> PathBuf {
    tool_home("CARGO_HOME", ".cargo")
}

pub fn rustup_home() -> PathBuf {
    tool_home("RUSTUP_HOME", ".rustup")
}

fn tool_home(variable: &str, folder: &str) -> PathBuf {
    let home = || PathBuf::from(env::var_os("HOME").unwrap_or_default()).join(folder);
    env::var_os(variable).map_or_else(home, PathBuf::from)
}

#[test]
fn the_sandbox_shows_a_compiler_from_anywhere_but_not_the_folder_around_it() {
    let toolchain = toolchain_folders("/ada/conda".as_ref());
    let command = Isolation { writable_folders: Vec::new(), toolchain, has_bubblewrap: true }
        .command("cargo");
    let words: Vec<_> = command.get_args().map(OsStr::to_string_lossy).collect();
    let shown = words.windows(2).filter(|it| it[0] == "--ro-bind-try" && it[1].starts_with("/ada"));
    assert_eq!(shown.map(|it| &*it[1]).collect::<Vec<_>>(), ["/ada/conda/bin", "/ada/conda/lib"]);
}
