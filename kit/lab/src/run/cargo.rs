//! Calls Cargo to find its target directory and to build the test binaries.
//!
//! Cargo's own output goes straight to the student's terminal, as with any `cargo test`. This
//! module reads only its JSON messages.

use crate::exit::{CommandError, Exit};
use crate::run::artifacts::cannot_write;
use crate::run::contract::unmet_lines;
use crate::run::interrupt::Interrupt;
use crate::run::profile::Profile;
use crate::select::SelectedTest;
use course::CargoArtifact;
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

/// The format in which Cargo prints the compiler's messages for people, and the rest as JSON.
const RENDERED: &str = "json-render-diagnostics";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Executable {
    pub file: PathBuf,
    /// The directory of the package, in which Cargo would run the binary.
    pub directory: PathBuf,
}

#[derive(Debug, Default)]
pub struct Executables {
    built: BTreeMap<(String, String), Executable>,
}

impl Executables {
    /// Copies the binaries to a folder, so that later builds do not change them.
    pub fn copy_to(&mut self, folder: &Path) -> io::Result<()> {
        for ((_, binary), executable) in &mut self.built {
            let copy = folder.join(binary);
            fs::copy(&executable.file, &copy).map_err(|error| cannot_write(&copy, &error))?;
            executable.file = copy;
        }
        Ok(())
    }

    pub fn of(&self, selected: &SelectedTest) -> Option<&Executable> {
        self.built.get(&(selected.part.package.clone(), selected.part.binary.clone()))
    }
}

#[derive(Debug)]
pub struct Cargo<'c> {
    interrupt: &'c Interrupt,
}

impl Cargo<'_> {
    pub fn new(interrupt: &Interrupt) -> Cargo<'_> {
        Cargo { interrupt }
    }

    /// Returns the target directory. Asks Cargo, because it can be configured in several places.
    pub fn target_directory(&self) -> Result<PathBuf, CommandError> {
        let mut command = self.command();
        command.args(["metadata", "--no-deps", "--format-version", "1"]);
        let json = self.output_of(command)?;
        let metadata: Metadata = serde_json::from_slice(&json).map_err(unreadable_output)?;
        Ok(metadata.target_directory)
    }

    /// Builds every test binary that the selected tests need, into the target directory.
    pub fn build(
        &self,
        tests: &[SelectedTest],
        profile: Profile,
        target: &Path,
    ) -> Result<Executables, CommandError> {
        let mut executables = Executables::default();
        for (package, binaries) in binaries_by_package(tests) {
            if !was_built(package, &target.join(profile.name_and_folder().1)) {
                let how = if profile == Profile::Optimized { "optimized " } else { "" };
                eprintln!("First {how}build of {package}. This may take a few minutes.");
                if profile == Profile::Optimized {
                    eprintln!("With OPTIMIZED=0, the build is faster, but the tests run slower.");
                }
            }
            let command = |format| self.build_command(package, &binaries, profile, format);
            let output = self.run(command(RENDERED))?;
            if !output.status.success() {
                let error = self.build_error(package, &output.stdout, command("json"));
                return Err(blame_full_disk(error, target));
            }
            let built = executables_in(&output.stdout);
            for binary in binaries {
                let executable =
                    built.get(binary).ok_or_else(|| missing_binary_error(package, binary))?;
                executables.built.insert((package.into(), binary.into()), executable.clone());
            }
        }
        Ok(executables)
    }

    /// Builds the program with the unit tests of a student's crate.
    pub fn build_unit_tests(&self, package: &str) -> Result<Executable, CommandError> {
        if !was_built("labrpc", &self.target_directory()?.join("debug")) {
            eprintln!("First build of {package}. This may take a few minutes.");
        }
        let mut command = self.command();
        command.args(["test", "--quiet", "--no-run", "--lib", "--package", package]);
        command.args(["--message-format", RENDERED]);
        let mut built = CargoArtifact::all_in(&self.output_of(command)?).into_iter();
        let program = built.find_map(|it| Some((it.test_program?, it.directory)));
        let (file, directory) = program.ok_or_else(|| unreadable_output("no test program"))?;
        Ok(Executable { file, directory })
    }

    /// If the student's crate compiled and only its tests did not, compiles them again to name the
    /// lines of `signatures.rs` that the crate does not satisfy.
    fn build_error(&self, package: &str, messages: &[u8], mut again: Command) -> CommandError {
        let is_students = |it: &CargoArtifact| package.strip_suffix("-tests") == Some(&it.name);
        let has_compiled = CargoArtifact::all_in(messages).iter().any(is_students);
        again.stderr(Stdio::null());
        let output = has_compiled.then(|| self.run(again).ok()).flatten();
        match output.map(|output| unmet_lines(&output.stdout)).unwrap_or_default().as_slice() {
            [] => not_built(),
            lines => {
                let (what, lines) =
                    ("your code lacks something that the tests use", lines.join("\n  "));
                let message = format!("{what}, which causes the errors above:\n  {lines}");
                CommandError { exit: Exit::NotBuilt, message }
            }
        }
    }

    fn build_command(
        &self,
        package: &str,
        binaries: &BTreeSet<&str>,
        profile: Profile,
        format: &str,
    ) -> Command {
        let mut command = self.command();
        command.args([
            "test",
            "--no-run",
            "--profile",
            profile.name_and_folder().0,
            "--package",
            package,
        ]);
        command.args(binaries.iter().flat_map(|binary| ["--test", binary]));
        command.args(["--message-format", format]);
        command
    }

    fn command(&self) -> Command {
        let mut command = course::cargo();
        command.stdout(Stdio::piped());
        command
    }

    fn run(&self, mut command: Command) -> Result<Output, CommandError> {
        let output = self.interrupt.supervisor.output(&mut command);
        let output = output.map_err(|error| cannot_start(&command, &error))?;
        output.ok_or_else(|| self.interrupted_error())
    }

    fn output_of(&self, command: Command) -> Result<Vec<u8>, CommandError> {
        let output = self.run(command)?;
        if output.status.success() { Ok(output.stdout) } else { Err(not_built()) }
    }

    fn interrupted_error(&self) -> CommandError {
        let exit = Exit::Interrupted(self.interrupt.signal().unwrap_or_default());
        CommandError { exit, message: String::from("stopped while building") }
    }
}

/// Cargo or the compiler has already printed the reason.
fn not_built() -> CommandError {
    CommandError { exit: Exit::NotBuilt, message: "your code does not compile: see above".into() }
}

/// Blames a failed build on the disk if it is full, because then even correct code fails to build.
fn blame_full_disk(error: CommandError, target: &Path) -> CommandError {
    let full = course::full_disk_message(target);
    full.filter(|_| error.exit == Exit::NotBuilt).map_or(error, CommandError::kit_fault)
}

pub fn cannot_start(cargo: &Command, error: &io::Error) -> CommandError {
    let program = cargo.get_program().display();
    CommandError::kit_fault(format!("cannot start {program}: {error}; is Rust installed?"))
}

fn unreadable_output(error: impl Display) -> CommandError {
    CommandError::kit_fault(format!("cannot read cargo's output: {error}"))
}

fn missing_binary_error(package: &str, binary: &str) -> CommandError {
    let binary = format!("test binary {binary} of package {package}");
    CommandError::kit_fault(format!("course.toml names the {binary}, which cargo did not build"))
}

/// Whether this folder contains any build of a package's library, even an old one. (`cargo check`
/// leaves only metadata.)
fn was_built(package: &str, folder: &Path) -> bool {
    let library = format!("lib{}-", package.replace('-', "_"));
    let mut built = fs::read_dir(folder.join("deps")).into_iter().flatten().flatten();
    built.any(|file| {
        let name = file.file_name();
        let name = name.to_string_lossy();
        name.starts_with(&library) && name.ends_with(".rlib")
    })
}

fn binaries_by_package<'c>(tests: &[SelectedTest<'c>]) -> BTreeMap<&'c str, BTreeSet<&'c str>> {
    let mut needed: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for SelectedTest { part, .. } in tests {
        needed.entry(&part.package).or_default().insert(&part.binary);
    }
    needed
}

#[derive(Deserialize)]
struct Metadata {
    target_directory: PathBuf,
}

/// Returns the test binaries that cargo's messages name.
fn executables_in(messages: &[u8]) -> BTreeMap<String, Executable> {
    let tests = CargoArtifact::all_in(messages).into_iter().filter(|it| it.is_integration_test);
    let executable = |CargoArtifact { name, directory, test_program, .. }| {
        Some((name, Executable { file: test_program?, directory }))
    };
    tests.filter_map(executable).collect()
}
