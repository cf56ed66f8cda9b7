//! The directory in which `staff` makes its trees, one after another, and runs Cargo and make in
//! them. The tree is in `course/tree` in the target directory, and is built into `course/build`. A
//! second command that needs the same directory waits for the first.

mod compile;
mod identity;

pub use compile::{BuildFailure, CompileLimits, Profile};

use crate::folder_lock::FolderLock;
use crate::isolation::{Confinement, Isolation};
use crate::results::Results;
use crate::toolchain;
use course::{Error, Make, OPTIMIZED_BUILD, Result, Supervisor, about};
use handout::build;
use handout::files::copy_with_times;
use handout::files::{files_below, root};
use handout::tree::{self, Tree};
use labos::files::set_modified;
use std::env;
use std::ffi::{OsStr, OsString};
use std::fs::{self, Permissions};
use std::io::{self, ErrorKind};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::{Duration, SystemTime};

/// The directory of the trees, and the directory that they are built into.
pub struct WorkTree {
    pub tree: PathBuf,
    pub build: PathBuf,
    /// The build from which [`reset_build`](WorkTree::reset_build) starts, if that folder exists.
    kept_build: PathBuf,
    /// While this file exists, the build contains only the kit. Programs in the sandbox cannot
    /// create it.
    unfinished_mark: PathBuf,
    /// The sandbox for programs that run in the tree, if there is one.
    isolation: Option<Isolation>,
    _lock: FolderLock,
}

const KEPT_BUILD: &str = "kept-build";

const NEVER_STOPPED: &str = "nobody stops this supervisor";

/// Returns the target directory in which this program was built.
pub fn target_directory() -> PathBuf {
    let built =
        env::current_exe().ok().and_then(|staff| Some(staff.parent()?.parent()?.to_owned()));
    built.unwrap_or_else(|| root().join("target"))
}

impl WorkTree {
    pub fn in_folder(folder: &Path) -> Result<WorkTree> {
        let lock = FolderLock::acquire(folder)?;
        let [tree, build] = ["tree", "build"].map(|name| folder.join(name));
        for path in [&tree, &build] {
            fs::create_dir_all(path).map_err(about(path))?;
        }
        let kept_build = folder.join(KEPT_BUILD);
        let unfinished_mark = folder.join("kit-is-unfinished");
        Ok(WorkTree { tree, build, kept_build, unfinished_mark, isolation: None, _lock: lock })
    }

    /// From now on, isolates programs in the tree from the machine. Fetches the dependencies first,
    /// because isolated builds have no network.
    pub fn isolate(&mut self, confinement: Confinement) -> Result<()> {
        // If something is missing after that, the first build reports it.
        let mut fetch = self.command(cargo());
        toolchain::pin(&mut fetch);
        self.output(fetch.args(["fetch", "--quiet"]))?;
        // The names and the logs of runs contain their seeds.
        let folder = self.tree.with_file_name("");
        let is_of_user = matches!(confinement, Confinement::User { .. });
        set_mode(&folder, if is_of_user { 0o711 } else { 0o700 })?;
        self.isolation =
            Some(Isolation::new(vec![self.tree.clone(), self.build.clone()], confinement));
        self.hand_over()
    }

    /// Lets isolated programs write to what has been put into the tree and its build.
    pub(crate) fn hand_over(&self) -> Result<()> {
        self.isolation.as_ref().map_or(Ok(()), Isolation::hand_over)
    }

    /// Prepares a build without any submission, in which only the kit may be compiled until
    /// [`end_kit`](WorkTree::end_kit). It continues such a build if that was interrupted.
    pub(crate) fn begin_kit(&self) -> Result<()> {
        if self.unfinished_mark.exists() {
            return Ok(());
        }
        self.reset_build()?;
        fs::write(&self.unfinished_mark, "").map_err(about(&self.unfinished_mark))
    }

    pub fn end_kit(&self) -> Result<()> {
        fs::remove_file(&self.unfinished_mark).map_err(about(&self.unfinished_mark))
    }

    /// Keeps the current build, without these packages, for [`reset_build`](WorkTree::reset_build).
    pub(crate) fn keep_build<'p>(&self, without: impl Iterator<Item = &'p str>) -> Result<()> {
        let packages = without.flat_map(|name| ["--package", name]);
        let mut clean = self.command(cargo());
        self.succeed(clean.args(["clean", "--quiet"]).args(OPTIMIZED_BUILD).args(packages))?;
        remove(&self.kept_build)?;
        fs::rename(&self.build, &self.kept_build).map_err(about(&self.kept_build))?;
        self.isolation.as_ref().map_or(Ok(()), |it| it.take_back(&self.kept_build))
    }

    /// Removes everything that was built. If a build was kept, starts again from a copy of it.
    pub fn reset_build(&self) -> Result<()> {
        remove(&self.build)?;
        if !self.kept_build.exists() {
            return fs::create_dir(&self.build).map_err(about(&self.build));
        }
        copy_with_times(&self.kept_build, &self.build).map_err(about(&self.build))
    }

    pub(crate) fn remove_builds(&self) -> Result<()> {
        remove(&self.build).and_then(|()| remove(&self.kept_build))
    }

    /// From now on, starts from the build that `other` has kept. That build must be of the same
    /// `tree`, apart from the students' crates.
    pub(crate) fn adopt_build(&mut self, other: &WorkTree, tree: &Tree) -> Result<()> {
        remove(&self.kept_build)?;
        self.kept_build = other.kept_build.clone();
        remove(&self.tree)?;
        fs::create_dir(&self.tree).map_err(about(&self.tree))?;
        self.replace(tree)?;
        // Cargo compiles only files that are newer than the build.
        let before_the_build = SystemTime::UNIX_EPOCH + Duration::from_secs(1 << 30);
        for path in tree.keys().filter(|path| !tree::in_student_crate(path)) {
            let file = self.tree.join(path);
            set_modified(&file, before_the_build).map_err(about(&file))?;
        }
        Ok(())
    }

    /// Copies the adopted build, so that other commands can use the tree that it came from.
    pub(crate) fn copy_kept_build(&mut self) -> Result<()> {
        let own = self.tree.with_file_name(KEPT_BUILD);
        copy_with_times(&self.kept_build, &own).map_err(about(&own))?;
        self.kept_build = own;
        Ok(())
    }

    /// Replaces the files in the directory with those of `tree`, and formats them. Files that are
    /// equal are not touched, so that Cargo does not build them again.
    pub fn make(&self, tree: &Tree) -> Result<()> {
        self.replace(tree)?;
        build::finish(&self.tree)
    }

    /// Replaces the files in the directory with those of `tree`, without formatting them.
    pub fn replace(&self, tree: &Tree) -> Result<()> {
        for stale in self.files()?.into_iter().filter(|path| !tree.contains_key(path)) {
            let file = self.tree.join(stale);
            fs::remove_file(&file).map_err(about(&file))?;
        }
        // A folder of the last tree may have the name of a file in this one.
        remove_empty_folders(&self.tree).map_err(about(&self.tree))?;
        let differs = |path: &Path, text: &[u8]| {
            fs::read(self.tree.join(path)).map_or(true, |present| present != text)
        };
        let files = tree.iter().map(|(path, text)| (path, identity::as_written(path, text)));
        let changed = files.filter(|(path, text)| differs(path, text));
        let changed = changed.map(|(path, text)| (path.clone(), text.into_owned())).collect();
        build::write(&self.tree, &changed)
    }

    pub fn read(&self) -> Result<Tree> {
        tree::read(&self.tree, self.files()?)
    }

    /// Copies a folder, such as that of a failed run, to a place where later trees leave it alone.
    pub fn copy_out(&self, folder: &Path, to: &Path) -> Result<()> {
        let parent = to.parent().expect("the copy is in a folder");
        fs::create_dir_all(parent).map_err(about(parent))?;
        copy_with_times(&self.tree.join(folder), to).map_err(about(to))
    }

    fn files(&self) -> Result<Vec<PathBuf>> {
        // Links are not followed, because they may lead out of the tree.
        let is_folder = |path: &Path| path.is_dir() && !path.is_symlink();
        files_below(&self.tree, is_folder, |_| false)
    }

    /// Checks that rustfmt would change nothing.
    pub fn check_formatting(&self) -> Result<()> {
        let output = self.output(self.command(cargo()).args(["fmt", "--all", "--check"]))?;
        if output.status.success() { Ok(()) } else { Err(Error::found(combined_output(&output))) }
    }

    /// Checks that code compiles without a warning. `what` has the options that select the code,
    /// such as `--workspace`.
    pub fn check_no_warnings(&self, what: &[&str]) -> Result<()> {
        let mut cargo = self.command(cargo());
        cargo.args(["check", "--quiet", "--message-format=json"]).args(what);
        let output = self.output(&mut cargo)?;
        match first_warning(&output.stdout) {
            Some(warning) => Err(Error::found(warning)),
            None if output.status.success() => Ok(()),
            None => Err(Error::found(combined_output(&output))),
        }
    }

    /// Runs Cargo with a fixed seed. Returns whether it succeeded, and its output.
    pub fn cargo(&self, arguments: &[&str]) -> Result<(bool, String)> {
        let output = self.output(self.command(cargo()).args(arguments).env("LAB_SEED", "0"))?;
        Ok((output.status.success(), combined_output(&output)))
    }

    /// Runs make. Returns whether it succeeded, and its output.
    pub fn run_make(&self, arguments: &[&str]) -> Result<(bool, String)> {
        let output = self.output(self.command("make").args(arguments))?;
        Ok((output.status.success(), combined_output(&output)))
    }

    /// Runs make, and keeps its standard output apart from its errors.
    pub fn make_output(&self, arguments: &[&str]) -> Result<Output> {
        self.output(self.command("make").args(arguments))
    }

    /// Compiles the runner that make starts.
    pub(crate) fn build_runner(&self) -> Result<()> {
        self.succeed(self.command("make").arg("list"))
    }

    /// Runs tests with make, as a student does. Returns the results, and the output of make.
    /// The variables are set in the environment of the tests.
    pub fn run_make_tests(
        &self,
        arguments: &[&str],
        tests: &[String],
        variables: &[(&str, OsString)],
    ) -> Result<(Results, String)> {
        let (results, output) = self.make_tests_output(arguments, tests, variables)?;
        Ok((results, combined_output(&output)))
    }

    /// Like [`run_make_tests`](WorkTree::run_make_tests), with the reports apart from the errors.
    pub fn make_tests_output(
        &self,
        arguments: &[&str],
        tests: &[String],
        variables: &[(&str, OsString)],
    ) -> Result<(Results, Output)> {
        let json = self.results_file();
        // The results of an earlier run must not count.
        let _ = fs::remove_file(&json);
        let mut make = self.command("make");
        make.args(arguments).arg(format!("TEST={}", tests.join(" ")));
        make.arg(format!("JSON={}", json.display())).envs(variables.iter().cloned());
        let output = self.output(&mut make)?;
        match fs::read(&json) {
            Ok(json) => Ok((Results::read(&json)?, output)),
            Err(_) => {
                Err(format!("make ended without results:\n{}", combined_output(&output)).into())
            }
        }
    }

    /// The file with the results of the last tests that make has run.
    pub fn results_file(&self) -> PathBuf {
        self.build.join("results.json")
    }

    /// Returns a command that runs a program in the tree, without our own settings in its
    /// environment.
    pub fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = match &self.isolation {
            None => Command::new(program),
            Some(isolation) => isolation.command(program),
        };
        command.current_dir(&self.tree).env("CARGO_TARGET_DIR", &self.build);
        // Cargo's configuration may name one folder for the intermediate files of all projects.
        command.env("CARGO_BUILD_BUILD_DIR", &self.build);
        identity::set(&mut command);
        // `make check-course SEEDS=3` must not change how a tree's own tests run.
        Make::clear(&mut command);
        command
    }

    /// Runs a program. An isolated one ends with this program, even if this program is killed.
    fn output(&self, command: &mut Command) -> Result<Output> {
        if self.isolation.is_none() {
            return build::output(command);
        }
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        match Supervisor::with_watchdog().output(command) {
            Ok(output) => Ok(output.expect(NEVER_STOPPED)),
            Err(error) => {
                Err(format!("{} cannot be started: {error}", command.get_program().display())
                    .into())
            }
        }
    }

    /// Runs a program. If it fails, its output is the error.
    fn succeed(&self, command: &mut Command) -> Result<()> {
        let output = self.output(command)?;
        if output.status.success() { Ok(()) } else { Err(combined_output(&output).into()) }
    }
}

/// Returns the name of Cargo's program, because a sandbox or a shell may have to start it.
fn cargo() -> OsString {
    course::cargo().get_program().to_owned()
}

/// Removes the folders below this one that contain no file.
fn remove_empty_folders(folder: &Path) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            remove_empty_folders(&entry.path())?;
            if fs::read_dir(entry.path())?.next().is_none() {
                fs::remove_dir(entry.path())?;
            }
        }
    }
    Ok(())
}

/// Removes a folder, if it exists.
pub fn remove(folder: &Path) -> Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(about(folder)(error)),
        _ => Ok(()),
    }
}

/// Sets the permissions of a file or a folder.
pub fn set_mode(path: &Path, mode: u32) -> Result<()> {
    fs::set_permissions(path, Permissions::from_mode(mode)).map_err(about(path))
}

/// Returns the output of a program: its standard output, then its standard error.
pub fn combined_output(output: &Output) -> String {
    let [out, err] = [&output.stdout, &output.stderr].map(|said| String::from_utf8_lossy(said));
    format!("{out}{err}").trim_end().to_owned()
}

/// Returns the first warning or error among Cargo's messages, as the compiler would print it.
fn first_warning(messages: &[u8]) -> Option<String> {
    course::cargo_messages(messages).find_map(|line| {
        let message = &line["message"];
        let rendered = message["rendered"].as_str().filter(|_| message["level"] != "note")?;
        Some(rendered.to_owned())
    })
}

#[cfg(test)]
mod tests;
