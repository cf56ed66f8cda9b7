//! Remembers the step tests that a program has passed, until it is built again. They are
//! deterministic, and `make next` would spend most of its time on repeating them.

use crate::run::executables::Executable;
use crate::run::reproduce::seed_settings;
use std::fs::{self, File};
use std::io::Write;
use std::path::PathBuf;

/// The file lies beside the program. Each line names a build and a test.
pub(super) struct Passes {
    file: PathBuf,
    /// `None` if the system does not know when the program was built.
    build: Option<String>,
    lines: String,
}

impl Passes {
    pub(super) fn of(program: &Executable) -> Passes {
        // Another Cargo may have replaced the original since.
        let built = program.file.metadata().and_then(|it| Ok((it.modified()?, it.len())));
        let build = built.ok().map(|built| format!("{built:?}{}", seed_settings()));
        let file = program.original.with_extension("passes");
        let lines = fs::read_to_string(&file).unwrap_or_default();
        if !build.as_ref().is_some_and(|build| lines.starts_with(build)) {
            let _ = fs::remove_file(&file);
        }
        Passes { file, build, lines }
    }

    pub(super) fn contains(&self, test: &str) -> bool {
        self.line(test).is_some_and(|line| self.lines.contains(&line))
    }

    /// If the file cannot be written, the test only runs again.
    pub(super) fn add(&self, test: &str) {
        let Some(line) = self.line(test) else { return };
        let file = File::options().create(true).append(true).open(&self.file);
        let _ = file.and_then(|mut file| file.write_all(line.as_bytes()));
    }

    fn line(&self, test: &str) -> Option<String> {
        Some(format!("{} {test}\n", self.build.as_ref()?))
    }
}

#[test]
fn a_pass_counts_only_for_the_same_build() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("raft-1f");
    let program = Executable { original: file.clone(), file, directory: PathBuf::new() };
    fs::write(&program.file, "first").unwrap();
    Passes::of(&program).add("steps::one_more");
    let passes = Passes::of(&program);
    assert!(passes.contains("steps::one_more") && !passes.contains("steps::one"));
    fs::write(&program.file, "the second").unwrap();
    assert!(!Passes::of(&program).contains("steps::one_more"));
}
