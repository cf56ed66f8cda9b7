//! Compiles the tests in a work tree within limits, and collects the evidence if that fails.

use super::{NEVER_STOPPED, WorkTree, cargo};
use course::{
    CargoArtifact, CrateCount, OPTIMIZED_BUILD, Part, Result, Supervisor, about, cargo_messages,
    limit_resources, report_during, student_crates,
};
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Profile {
    Unoptimized,
    Optimized,
    /// Optimizes only the kit, because the students' crates are stubs.
    OptimizedKit,
}

impl Profile {
    fn cargo_options(self) -> Vec<String> {
        let optimized = OPTIMIZED_BUILD.map(String::from).into_iter();
        let stubs =
            student_crates().iter().flat_map(|name| [name.to_string(), format!("{name}-tests")]);
        let stubs =
            stubs.map(|name| format!("--config=profile.optimized.package.{name}.opt-level=0"));
        match self {
            Profile::Unoptimized => Vec::new(),
            Profile::Optimized => optimized.collect(),
            Profile::OptimizedKit => optimized.chain(stubs).collect(),
        }
    }
}

pub struct CompileLimits {
    /// The time limit for the whole build.
    pub time: Duration,
    /// The limit on the CPU time of each process. CPU time does not depend on what else the machine
    /// is doing.
    pub cpu_time: Duration,
    pub memory_mib: u32,
}

#[derive(Debug, Default, PartialEq)]
pub struct BuildFailure {
    /// The compiler's errors, as Cargo's JSON messages.
    pub errors: Vec<Value>,
    /// Everything else that Cargo, the compiler and the sandbox printed.
    pub said: String,
}

/// The file with Cargo's messages about the last build.
const MESSAGES_FILE: &str = "messages.json";

/// The size of the largest file that a compiler may write.
const MAX_FILE_MIB: u64 = 1024;

/// Runs a command with a soft limit on CPU time, and its standard output in a file. A soft limit
/// ends a process with SIGXCPU. A hard limit uses SIGKILL, as a machine without free memory does.
const SCRIPT: &str = r#"ulimit -c 0; ulimit -S -t "$1"; file=$2; shift 2; exec "$@" > "$file""#;

/// How far the hard limit on CPU time is above the soft one.
const HARD_LIMIT_MARGIN: Duration = Duration::from_secs(10);

impl WorkTree {
    /// Compiles the tests of these parts, which must belong to one package. The outer error means
    /// that the build did not start.
    pub fn compile_tests(
        &self,
        parts: &[&Part],
        profile: Profile,
        limits: &CompileLimits,
    ) -> Result<Result<(), BuildFailure>> {
        let mut arguments = Vec::from(["test", "--no-run"].map(String::from));
        arguments.extend(profile.cargo_options());
        arguments.extend([String::from("--package"), parts[0].package.clone()]);
        for part in parts {
            arguments.push(String::from("--test"));
            arguments.push(course::edition().binary_in_handout(part));
        }
        self.compile(&arguments, limits)
    }

    /// Compiles the runner. Unlike make, this leaves Cargo's messages for
    /// [`with_progress`](WorkTree::with_progress).
    pub(crate) fn compile_runner(
        &self,
        limits: &CompileLimits,
    ) -> Result<Result<(), BuildFailure>> {
        self.compile(&["build", "--package", "lab"].map(String::from), limits)
    }

    /// Runs `compile`, and shows how far it is. It compiles this package, and some test programs.
    /// The compiler's own output stays in the sandbox.
    pub fn with_progress<T>(
        &self,
        package: &str,
        programs: usize,
        compile: impl FnOnce() -> T,
    ) -> T {
        let messages = self.build.join(MESSAGES_FILE);
        let mut crates = CrateCount::new(self.command(cargo()), package, programs);
        report_during(compile, |elapsed| eprintln!("{}", crates.describe(&messages, elapsed)))
    }

    fn compile(
        &self,
        arguments: &[String],
        limits: &CompileLimits,
    ) -> Result<Result<(), BuildFailure>> {
        let CompileLimits { time, cpu_time, memory_mib } = *limits;
        let messages = self.build.join(MESSAGES_FILE);
        // The errors of an earlier build must not count.
        let _ = fs::remove_file(&messages);
        let mut command = self.command("sh");
        command.args(["-c", SCRIPT, "sh", &cpu_time.as_secs().to_string()]).arg(&messages);
        command.arg(cargo()).args(arguments).args(["--quiet", "--message-format=json"]);
        limit_resources(
            &mut command,
            cpu_time + HARD_LIMIT_MARGIN,
            memory_mib.into(),
            MAX_FILE_MIB,
        );
        let ran = Supervisor::with_watchdog().run(command, time);
        let ran = ran.map_err(|error| format!("cargo cannot be started: {error}"))?;
        let (exit, mut said) = ran.expect(NEVER_STOPPED);
        if exit.status.success() {
            return Ok(Ok(()));
        }
        if exit.killed.is_some() {
            said = format!("the build took longer than {} s", time.as_secs());
        } else if said.trim().is_empty() {
            said = format!("cargo ended with {}", exit.status);
        }
        let messages = fs::read(&messages).unwrap_or_default();
        let errors = cargo_messages(&messages).filter(|line| line["message"]["level"] == "error");
        Ok(Err(BuildFailure { errors: errors.collect(), said }))
    }

    /// Returns the files that the compiler read for a student's crate in the last call of
    /// [`compile_tests`](WorkTree::compile_tests). Grading refuses `include_str!` and `#[path]` by
    /// this list, so it is an error if the list is missing or lacks the crate's root.
    pub(crate) fn files_compiled_for(&self, name: &str) -> Result<BTreeSet<PathBuf>> {
        let messages = self.build.join(MESSAGES_FILE);
        let built = CargoArtifact::all_in(&fs::read(&messages).map_err(about(&messages))?);
        let mut read = BTreeSet::new();
        for library in built.iter().filter(|artifact| artifact.name == name) {
            let file = dependency_list_of(library);
            let file = file.ok_or_else(|| format!("Cargo names no metadata of {name}"))?;
            let list = fs::read(&file).map_err(about(&file))?;
            read.extend(files_in_dependency_list(&String::from_utf8_lossy(&list)));
        }
        if !read.contains(&Path::new(name).join("src/lib.rs")) {
            return Err(format!("the compiler has not listed the files of {name}").into());
        }
        Ok(read)
    }
}

/// The compiler writes `NAME.d` beside `libNAME.rmeta`. Cargo's own list would not do, because it
/// includes the files of the crate's dependencies.
fn dependency_list_of(library: &CargoArtifact) -> Option<PathBuf> {
    let metadata = library.file("rmeta")?;
    let name = metadata.file_stem()?.to_str()?.strip_prefix("lib")?;
    Some(metadata.with_file_name(format!("{name}.d")))
}

/// Returns the files in a dependency list that the compiler writes for make. Each file has its own
/// line, which ends with a colon.
fn files_in_dependency_list(list: &str) -> impl Iterator<Item = PathBuf> {
    let files = list.lines().filter(|line| !line.starts_with('#'));
    files.filter_map(|line| Some(PathBuf::from(line.strip_suffix(':')?.replace("\\ ", " "))))
}
