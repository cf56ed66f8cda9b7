//! Lets Cargo try a plan in a copy of the tree, so that an interruption cannot harm the tree.

use crate::files::{LOCK_FILE, Scratch, remove_file, write_file};
use crate::plan::{Changes, Plan};
use crate::{OldTree, Tree, Vendor};
use course::{CrateCount, Error, Result, about, cargo, cargo_messages, report_during};
use labos::files::{canonical, with_slashes};
use serde_json::Value;
use std::collections::BTreeSet;
use std::fmt;
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Command, Output};

/// The file in the copy that gets Cargo's messages.
const MESSAGES_FILE: &str = ".cargo-messages.jsonl";

pub(crate) struct Trial {
    scratch: Scratch,
    /// The files in the copy.
    written: Tree,
    /// The tree's own target directory, if it has one, because some dependencies are built there.
    target: PathBuf,
    vendor: Vendor,
    has_compiled: bool,
}

/// Why a crate does not compile.
pub(crate) struct Errors {
    /// The files with an error, by their paths in the tree.
    pub files: BTreeSet<PathBuf>,
    first: String,
}

impl fmt::Display for Errors {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.first)
    }
}

impl Trial {
    pub(crate) fn new(old: &OldTree) -> Result<Trial> {
        let scratch = Scratch::beside(&old.root)?;
        let target = canonical(&old.root.join("target"));
        let target = target.unwrap_or_else(|_| scratch.path().join("target"));
        let vendor = Vendor::of(&old.root);
        Ok(Trial { scratch, written: Tree::new(), target, vendor, has_compiled: false })
    }

    pub(crate) fn scratch(&self) -> &Scratch {
        &self.scratch
    }

    /// Refuses a plan after which Cargo cannot load the tree. Returns the lock file for that tree.
    pub(crate) fn load(&mut self, plan: &Plan, further: &Changes) -> Result<Vec<u8>> {
        self.write(plan, further)?;
        let output = run(&mut self.command(&["update", "--workspace", "--quiet"]))?;
        if output.status.success() {
            let lock = self.scratch.path().join(LOCK_FILE);
            return fs::read(&lock).map_err(about(&lock));
        }
        let name = plan.old.root.display().to_string();
        let said = String::from_utf8_lossy(&output.stderr);
        let said = said.trim_end().replace(&*self.scratch.path().to_string_lossy(), &name);
        let mut why =
            format!("Cargo would not be able to load {name} after the upgrade:\n{said}\n");
        for path in plan.changes.keys().filter(|path| path.ends_with("Cargo.toml")) {
            if plan.old.is_untouched(path) == Some(false) {
                let path = path.display();
                why += &format!("Check {path}, which both you and the newer version changed.\n");
            }
        }
        if !self.vendor.folders.is_empty() {
            why += "If Cargo cannot find a dependency, run `cargo vendor` in the newer handout or \
                    clone, and copy that dependency into your own vendor folder.\n";
        }
        let advice = "Fix the problem that Cargo reports, and run the upgrade again.";
        Err(Error::usage(why + advice))
    }

    /// Compiles a crate as it would be with further changes.
    pub(crate) fn check_library(
        &mut self,
        plan: &Plan,
        further: &Changes,
        name: &str,
    ) -> Result<Option<Errors>> {
        self.check(plan, further, name, "--profile=dev")
    }

    /// Like [`Trial::check_library`], with the crate's unit tests.
    pub(crate) fn check_tests(
        &mut self,
        plan: &Plan,
        further: &Changes,
        name: &str,
    ) -> Result<Option<Errors>> {
        self.check(plan, further, name, "--profile=test")
    }

    fn check(
        &mut self,
        plan: &Plan,
        further: &Changes,
        name: &str,
        profile: &str,
    ) -> Result<Option<Errors>> {
        self.write(plan, further)?;
        if !self.has_compiled {
            eprintln!(
                "Compiling a copy of your crates, to check that your code compiles with the newer \
                 files. This may take a few minutes."
            );
            self.has_compiled = true;
        }
        let target = format!("--target-dir={}", self.target.display());
        let options = ["check", "--lib", "--message-format=json", "--package", name];
        let output = self.compile(&[&options[..], &[profile, &target]].concat(), name)?;
        if output.status.success() {
            return Ok(None);
        }
        if let Some(errors) = errors_in(&output) {
            return Ok(Some(errors));
        }
        // Without an error in a source, the failure says nothing about the owner's code.
        self.load(plan, further)?;
        let said = String::from_utf8_lossy(&output.stderr);
        let said = said.find("error").map_or(&*said, |start| &said[start..]).trim_end();
        Err(Error::kit_fault(format!(
            "Cargo failed, but not because of your code:\n{said}\n\
             Fix the problem that Cargo reports, and run the upgrade again."
        )))
    }

    /// Runs Cargo on a package, and shows how far it is.
    fn compile(&self, arguments: &[&str], package: &str) -> Result<Output> {
        let messages = self.scratch.path().join(MESSAGES_FILE);
        let mut cargo = self.command(arguments);
        cargo.stdout(File::create(&messages).map_err(about(&messages))?);
        let mut crates = CrateCount::new(self.command(&[]), package, 0);
        let report = |elapsed| eprintln!("{}", crates.describe(&messages, elapsed));
        let output = report_during(|| run(&mut cargo), report)?;
        Ok(Output { stdout: fs::read(&messages).map_err(about(&messages))?, ..output })
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut cargo = cargo();
        cargo.args(self.vendor.cargo_options());
        cargo.arg("--color=never").args(arguments).current_dir(self.scratch.path());
        cargo
    }

    /// Writes only what differs, so that Cargo compiles nothing else again.
    fn write(&mut self, plan: &Plan, further: &Changes) -> Result<()> {
        let planned = plan.old.files.keys().chain(plan.changes.keys()).chain(further.keys());
        let paths: BTreeSet<PathBuf> = planned.chain(self.written.keys()).cloned().collect();
        for path in paths {
            let text = further.get(&path).map_or(plan.file(&path), |change| change.text.as_deref());
            let file = self.scratch.path().join(&path);
            match text {
                _ if text == self.written.get(&path).map(Vec::as_slice) => {}
                Some(text) => {
                    write_file(&file, text)?;
                    self.written.insert(path, text.to_vec());
                }
                None => {
                    remove_file(&file)?;
                    self.written.remove(&path);
                }
            }
        }
        Ok(())
    }
}

fn run(cargo: &mut Command) -> Result<Output> {
    Ok(cargo
        .output()
        .map_err(|error| format!("cannot start Cargo: {error}; check that Rust is installed"))?)
}

fn errors_in(output: &Output) -> Option<Errors> {
    let mut files = BTreeSet::new();
    let mut first = None;
    for message in cargo_messages(&output.stdout) {
        let diagnostic = &message["message"];
        if diagnostic["level"] == "error"
            && let Some(file) = file_of(diagnostic)
            // A dependency outside the tree has an absolute path.
            && file.is_relative()
        {
            let what = diagnostic["message"].as_str().unwrap_or_default();
            first.get_or_insert_with(|| format!("{what} ({})", file.display()));
            files.insert(file);
        }
    }
    Some(Errors { files, first: first? })
}

fn file_of(diagnostic: &Value) -> Option<PathBuf> {
    let mut span =
        diagnostic["spans"].as_array()?.iter().find(|span| span["is_primary"] == true)?;
    // An error inside a macro belongs to the file that calls the macro.
    while span["expansion"].is_object() {
        span = &span["expansion"]["span"];
    }
    Some(with_slashes(span["file_name"].as_str()?.as_ref()))
}
