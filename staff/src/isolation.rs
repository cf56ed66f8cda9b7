//! Keeps students' code away from the machine. In bubblewrap's sandbox, a program has no network
//! and no other processes, and sees only its own files, the compiler's and the system's. Where that
//! cannot work, it may run as an unprivileged user. It never has secrets in its environment.

use crate::toolchain;
use course::{Error, Result, about};
use handout::Vendor;
use std::env;
use std::ffi::OsStr;
use std::os::unix::fs::MetadataExt;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::str::FromStr;

/// The system folders that a compiler and make need. Some of them may not exist.
const SYSTEM_FOLDERS: [&str; 8] =
    ["/bin", "/etc", "/lib", "/lib32", "/lib64", "/opt", "/sbin", "/usr"];

/// The parts of Cargo's folder that a build needs. The folder also contains credentials for
/// registries.
const CARGO_HOME_ENTRIES: [&str; 4] = ["bin", "config.toml", "git", "registry"];

const INHERITED_VARIABLES: [&str; 7] =
    ["CARGO", "CARGO_HOME", "HOME", "LANG", "PATH", "RUSTUP_HOME", "RUSTUP_TOOLCHAIN"];

/// What the staff ask for, with the setting `SANDBOX`.
#[derive(Debug, Default, Clone, PartialEq)]
pub enum Sandbox {
    #[default]
    Required,
    Optional,
    User(String),
}

impl FromStr for Sandbox {
    type Err = Error;

    fn from_str(word: &str) -> Result<Sandbox> {
        match (word, word.strip_prefix("user:")) {
            ("required", _) => Ok(Sandbox::Required),
            ("optional", _) => Ok(Sandbox::Optional),
            (_, Some(name)) => Ok(Sandbox::User(name.to_owned())),
            _ => {
                Err(format!("SANDBOX is {word:?}, but must be required, optional or user:NAME")
                    .into())
            }
        }
    }
}

/// A way to confine programs that works on this machine.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Confinement {
    Bubblewrap,
    User { user: u32, group: u32 },
    None,
}

impl Confinement {
    /// Tries what the staff ask for. No confined program may enter the folder of the grades.
    pub(crate) fn find(sandbox: &Sandbox, grades: &Path) -> Result<Confinement> {
        if let Sandbox::User(name) = sandbox {
            let found = Confinement::of_user(name, grades);
            return Ok(found.map_err(|why| format!("students' code cannot run as {name}: {why}"))?);
        }
        // A sandbox in which the compiler cannot start would fail every submission.
        let Err(why) = Confinement::Bubblewrap.start_compiler() else {
            refuse_if_visible(grades)?;
            return Ok(Confinement::Bubblewrap);
        };
        if *sandbox == Sandbox::Required {
            return Err(format!(
                "students' code needs a sandbox, so none was compiled: {why}\nInstall bubblewrap \
                 (sudo apt install bubblewrap), and allow user namespaces. \
                 docs/grading.md#the-sandbox says how, and what to do on other machines."
            )
            .into());
        }
        eprintln!(
            "NOTICE: submissions run without a sandbox: {why}. Only the checks at compile time \
             keep the students' code away from your files and your network, and the compiler \
             itself can read your files."
        );
        Ok(Confinement::None)
    }

    fn of_user(name: &str, grades: &Path) -> Result<Confinement> {
        let number = |option| -> Result<u32> {
            let said = answer(Command::new("id").args([option, "--", name]))?;
            Ok(said.parse().map_err(|_| format!("id has answered {said:?}"))?)
        };
        let found = Confinement::User { user: number("-u")?, group: number("-g")? };
        found.start_compiler().map_err(|why| {
            format!("{why}. Grade as root, and install Rust where that user can read it")
        })?;
        for secret in [course::root(), grades] {
            let folder = secret.canonicalize().map_err(about(secret))?;
            let mut test = Isolation::new(Vec::new(), found).command("test");
            if answer(test.arg("-x").arg(&folder).current_dir("/")).is_ok() {
                return Err(format!(
                    "that user can enter {}: run chmod 700 on it",
                    folder.display()
                )
                .into());
            }
        }
        Ok(found)
    }

    fn start_compiler(self) -> Result<String> {
        answer(Isolation::new(Vec::new(), self).command("rustc").arg("--version").current_dir("/"))
    }
}

/// The sandbox shows the system's folders, with the rights of whoever grades.
fn refuse_if_visible(secret: &Path) -> Result<()> {
    let folder = secret.canonicalize().unwrap_or_else(|_| secret.to_owned());
    match SYSTEM_FOLDERS.iter().find(|system| folder.starts_with(system)) {
        None => Ok(()),
        Some(system) => Err(format!(
            "the sandbox shows {system} to students' code, so move {} out of it",
            folder.display()
        )
        .into()),
    }
}

fn answer(command: &mut Command) -> Result<String> {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_owned();
    match command.stdin(Stdio::null()).output() {
        Ok(output) if output.status.success() => Ok(text(&output.stdout)),
        Ok(output) => Err(text(&output.stderr).into()),
        Err(error) => {
            Err(format!("{} cannot be started: {error}", command.get_program().display()).into())
        }
    }
}

#[derive(Debug, Clone)]
pub struct Isolation {
    /// The folders that the program may write to.
    writable_folders: Vec<PathBuf>,
    /// The folders of the compiler and of vendored crates, which the program may read.
    toolchain: Vec<PathBuf>,
    confinement: Confinement,
}

impl Isolation {
    pub fn new(writable_folders: Vec<PathBuf>, confinement: Confinement) -> Isolation {
        let mut toolchain = toolchain::sysroot().map_or_else(Vec::new, toolchain_folders);
        toolchain.extend(Vendor::of(course::root()).folders);
        Isolation { writable_folders, toolchain, confinement }
    }

    /// Lets the unprivileged user, if there is one, write to all that is now in the folders.
    pub(crate) fn hand_over(&self) -> Result<()> {
        let Confinement::User { user, group } = self.confinement else { return Ok(()) };
        self.writable_folders.iter().try_for_each(|folder| change_owner(folder, user, group))
    }

    /// Gives a folder back to the owner of its parent.
    pub(crate) fn take_back(&self, folder: &Path) -> Result<()> {
        let Confinement::User { .. } = self.confinement else { return Ok(()) };
        let parent = folder.join("..").metadata().map_err(about(folder))?;
        change_owner(folder, parent.uid(), parent.gid())
    }

    pub fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let has_bubblewrap = self.confinement == Confinement::Bubblewrap;
        let mut command =
            Command::new(if has_bubblewrap { "bwrap".as_ref() } else { program.as_ref() });
        command.env_clear();
        command
            .envs(INHERITED_VARIABLES.iter().filter_map(|name| Some((name, env::var_os(name)?))));
        toolchain::pin(&mut command);
        if let Confinement::User { user, group } = self.confinement {
            command.uid(user).gid(group).env("HOME", "/nonexistent");
            command.env("CARGO_HOME", cargo_home()).env("RUSTUP_HOME", rustup_home());
        }
        if !has_bubblewrap {
            return command;
        }
        command.args(["--unshare-all", "--die-with-parent", "--new-session"]);
        command.args(["--proc", "/proc", "--dev", "/dev", "--tmpfs", "/tmp"]);
        let of_cargo = CARGO_HOME_ENTRIES.iter().map(|name| cargo_home().join(name));
        let of_rust = of_cargo.chain([rustup_home()]).chain(self.toolchain.iter().cloned());
        command.args(SYSTEM_FOLDERS.iter().flat_map(|path| ["--ro-bind-try", path, path]));
        // The clone has the solutions, and may lie in one of these folders.
        command.arg("--tmpfs").arg(course::root());
        for path in of_rust {
            command.arg("--ro-bind-try").arg(&path).arg(&path);
        }
        for path in &self.writable_folders {
            command.arg("--bind").arg(path).arg(path);
        }
        command.arg("--").arg(program);
        command
    }
}

/// This follows no links.
fn change_owner(folder: &Path, user: u32, group: u32) -> Result<()> {
    answer(Command::new("chown").args(["-RP", &format!("{user}:{group}")]).arg(folder)).map(drop)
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

pub(crate) fn rustup_home() -> PathBuf {
    tool_home("RUSTUP_HOME", ".rustup")
}

fn tool_home(variable: &str, folder: &str) -> PathBuf {
    let home = || PathBuf::from(env::var_os("HOME").unwrap_or_default()).join(folder);
    env::var_os(variable).map_or_else(home, PathBuf::from)
}

#[test]
fn the_sandbox_shows_a_compiler_from_anywhere_but_not_the_folder_around_it() {
    let toolchain = toolchain_folders("/ada/conda".as_ref());
    let confinement = Confinement::Bubblewrap;
    let command =
        Isolation { writable_folders: Vec::new(), toolchain, confinement }.command("cargo");
    let words: Vec<_> = command.get_args().map(OsStr::to_string_lossy).collect();
    let shown = words.windows(2).filter(|it| it[0] == "--ro-bind-try" && it[1].starts_with("/ada"));
    assert_eq!(shown.map(|it| &*it[1]).collect::<Vec<_>>(), ["/ada/conda/bin", "/ada/conda/lib"]);
}

#[test]
fn the_grades_must_lie_outside_the_folders_that_the_sandbox_shows() {
    assert!(refuse_if_visible("/usr/bin".as_ref()).unwrap_err().message.contains("shows /usr"));
    assert_eq!(refuse_if_visible(tempfile::tempdir().unwrap().path()), Ok(()));
}
