//! The result of a second look. It is kept beside the build, so that a loop of tests looks only
//! once. If the file is lost or unreadable, the next pass looks again.

use crate::report::diagnosis::Diagnosis;
use crate::run::reproduce::seed_settings;
use crate::sources::code_of;
use crate::steps::TestedSteps;
use course::{Part, edition};
use serde::{Deserialize, Serialize};
use std::fs;
use std::path::{Path, PathBuf};

#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Look {
    pub inputs: String,
    /// Whether only the checks that need no compiler have run.
    pub is_of_reference: bool,
    pub steps: TestedSteps,
    /// How many scenarios of the hunt have passed.
    pub scenarios: usize,
    /// How many runs of the tests beyond the course have passed.
    pub runs_beyond: usize,
    pub failed_run: Option<FailedRun>,
    /// Whether some simulations have not run, or have ended without a certain result.
    pub is_incomplete: bool,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct FailedRun {
    pub diagnosis: Diagnosis,
    /// The command that replays it.
    pub again: String,
    /// The folder of its files.
    pub files: Option<PathBuf>,
}

/// Identifies the code and the settings on which a look depends.
pub fn inputs_of(part: &Part) -> String {
    code_of(part) + &seed_settings()
}

impl Look {
    pub fn has_findings(&self) -> bool {
        self.steps.failed.is_some() || self.failed_run.is_some()
    }

    /// Whether commands can still show the run that this look has found, if it has found one.
    pub fn has_its_files(&self) -> bool {
        self.failed_run.iter().flat_map(|run| &run.files).all(|folder| folder.is_dir())
    }

    pub fn read(target: &Path, part: &Part) -> Option<Look> {
        serde_json::from_slice(&fs::read(file(target, part)).ok()?).ok()
    }

    pub fn write(&self, target: &Path, part: &Part) {
        let text = serde_json::to_vec(self).expect("a look has only texts and numbers");
        let _ = fs::write(file(target, part), text);
    }
}

fn file(target: &Path, part: &Part) -> PathBuf {
    target.join(format!("debug/second-look-{}-{}.json", edition().name(), part.name))
}
