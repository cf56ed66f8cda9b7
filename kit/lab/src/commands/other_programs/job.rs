//! Builds and starts a job of MapReduce, with the application that `APP` names.

use super::Program;
use crate::cli::requests::JobArguments;
use crate::report::text::short;
use crate::run::artifacts::cannot_write;
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use crate::run::profile::Profile;
use course::{Error, Exit, Result, SortedSet, root};
use serde_json::Value;
use sources::{Scope, library, tasks_in};
use std::ffi::OsString;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, io};

/// Each file here is an application. Grading takes only `mr/src`.
const OWN_APPS: &str = "mr/examples";

/// The tests supply these applications, unless the student has a file of that name.
const GIVEN_APPS: [&str; 2] = ["index", "wc"];

/// A smaller job ends long before the optimized build would.
const LARGE_INPUT_BYTES: u64 = 2_000_000;

/// Replaces this process with the coordinator of a job. Each job gets a new folder.
pub(crate) fn mapreduce(job: JobArguments) -> Result<Exit> {
    if !course::student_crates().contains(&"mr") {
        return Err(Error::usage("this course has no part on MapReduce"));
    }
    let source = source_of(&job.app, root())?;
    let mut program = build(source.as_deref(), profile_for(&job.inputs))?;
    let jobs = short(&program.artifacts.target().join("mapreduce"));
    let mut numbered = (1_u32..).map(|number| jobs.join(number.to_string()));
    let folder = job.folder.or_else(|| numbered.find(|folder| !folder.exists()));
    let pause_ms = job.pause.as_millis().to_string();
    program.command.args([announce_role(), &job.app, &pause_ms]).args(folder).args(job.inputs);
    let error = labos::process::replace_with(&mut program.command);
    Err(program.cannot_start(&error))
}

/// Returns the student's file with this application, or `None` if the tests supply it.
fn source_of(app: &str, tree: &Path) -> Result<Option<PathBuf>> {
    let mut known = SortedSet::from_iter(GIVEN_APPS.map(String::from));
    for entry in fs::read_dir(tree.join(OWN_APPS)).into_iter().flatten().flatten() {
        match entry.file_name().to_string_lossy().strip_suffix(".rs") {
            Some(name) if name == app => return Ok(Some(entry.path())),
            Some(name) if !name.starts_with('.') => _ = known.insert(name.to_owned()),
            _ => {}
        }
    }
    if GIVEN_APPS.contains(&app) {
        return Ok(None);
    }
    let known = Vec::from_iter(known).join(", ");
    Err(Error::usage(format!(
        "APP is {app:?}, but must be one of {known}; your own is {OWN_APPS}/NAME.rs"
    )))
}

fn profile_for(inputs: &[OsString]) -> Profile {
    let bytes: u64 = inputs.iter().flat_map(fs::metadata).map(|file| file.len()).sum();
    Profile::optimized_if(bytes >= LARGE_INPUT_BYTES)
}

/// A coordinator or a worker would only panic at an open task.
fn announce_role() -> &'static str {
    let files = library(root(), "mr", Scope::Graded).into_iter();
    let mut open = files.flat_map(|(file, source)| tasks_in(&file, &source.text, &source.tokens));
    let Some(task) = open.find(|task| !task.is_comment) else { return "coordinator" };
    let place = format!("{}:{}", short(&task.file).display(), task.line);
    println!("this job runs only sequentially, because {} has an open task: {place}", task.part);
    "sequential"
}

fn build(source: Option<&Path>, profile: Profile) -> Result<Program> {
    let interrupt = Interrupt::unwatched();
    let cargo = Cargo::new(&interrupt);
    let artifacts = cargo.open_artifacts()?;
    let setting;
    let mut options = Vec::new();
    if let Some(source) = source {
        let declaration = declare_module(source, artifacts.target())?;
        // A string of JSON is also one of TOML.
        setting = format!("env.RAFTLAB_APP={}", Value::from(declaration.to_string_lossy()));
        options.extend(["--config", &setting, "--", "--cfg", "own_app"]);
    }
    if profile == Profile::Optimized {
        println!("large inputs use the optimized build, which takes minutes the first time");
    }
    let executable = cargo.build_example("mr-tests", "mapreduce", &options, profile, &artifacts)?;
    Ok(Program { command: Command::new(executable.file), artifacts })
}

/// Returns a file that declares the source as a module, because `#[path]` takes only a literal.
/// The file is written once, so that Cargo does not compile an unchanged application again.
fn declare_module(source: &Path, target: &Path) -> io::Result<PathBuf> {
    // An application is also a Cargo example, whose `main` a job never calls.
    let text = format!("#[allow(dead_code)]\n#[path = {source:?}]\nmod own;\n");
    let mut hasher = DefaultHasher::new();
    text.hash(&mut hasher);
    let folder = target.join("mapreduce/apps");
    let file = folder.join(format!("{:x}.rs", hasher.finish()));
    if !fs::read_to_string(&file).is_ok_and(|present| present == text) {
        let written = fs::create_dir_all(&folder).and_then(|()| fs::write(&file, text));
        written.map_err(|error| cannot_write(&file, &error))?;
    }
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_students_files_replace_and_add_to_the_given_applications() {
        let tree = tempfile::tempdir().unwrap();
        let tree = tree.path();
        assert_eq!(source_of("wc", tree), Ok(None));
        let folder = tree.join(OWN_APPS);
        fs::create_dir_all(&folder).expect("writable");
        for name in ["wc.rs", "my-grep.rs", ".#wc.rs", "notes.txt"] {
            fs::write(folder.join(name), "").expect("writable");
        }
        assert_eq!(source_of("wc", tree), Ok(Some(folder.join("wc.rs"))));
        assert_eq!(source_of("index", tree), Ok(None));
        let unknown = source_of("notes", tree).expect_err("only Rust counts");
        assert!(unknown.message.contains("one of index, my-grep, wc;"), "{unknown}");
    }

    #[test]
    fn the_size_of_all_inputs_chooses_the_build() {
        let tree = tempfile::tempdir().unwrap();
        let tree = tree.path();
        let half = OsString::from(tree.join("half.txt"));
        fs::write(&half, vec![b'a'; LARGE_INPUT_BYTES as usize / 2]).expect("writable");
        assert_eq!(profile_for(&[half.clone(), "missing.txt".into()]), Profile::Unoptimized);
        assert_eq!(profile_for(&[half.clone(), half]), Profile::Optimized);
    }
}
