//! Keeps what an appeal needs: the graded sources, and the seed of each run that failed. Only the
//! staff see these files.

use crate::grade::results::sheet::{Grade, PartResults};
use crate::grade::testing::tester::Setup;
use crate::work_tree::Profile;
use course::{Facts, Mode, Result, Run, about};
use handout::files::replace_file;
use handout::tree::Tree;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// No submission has a hidden name.
pub(crate) const FOLDER: &str = ".appeals";

const FORMAT_VERSION: u32 = 1;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Evidence {
    version: u32,
    /// A hash of the kit that graded. With another kit, a seed may give another run.
    pub kit: String,
    pub optimized: bool,
    pub lone_servers: bool,
    #[serde(default)]
    pub facts: Facts,
    pub limits: BTreeMap<String, String>,
    pub failures: Vec<FailedRun>,
    pub sources: BTreeMap<PathBuf, String>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct FailedRun {
    pub test: String,
    pub seed: u64,
    pub mode: Mode,
    pub what: Option<String>,
}

impl Evidence {
    pub(crate) fn new(
        setup: &Setup,
        sources: &Tree,
        found: &BTreeMap<String, PartResults>,
    ) -> Evidence {
        let mut failures = Vec::new();
        for results in found.values().flatten().flatten() {
            for (test, run) in results.all().filter(|(_, run)| run.verdict.is_failure()) {
                let Run { seed, what, .. } = run.clone();
                failures.push(FailedRun { test: test.to_owned(), seed, mode: results.mode, what });
            }
        }
        let pieces = setup.rules.all_pieces(setup.course);
        let limits = setup.limits.variables.iter();
        let as_text = |text| String::from_utf8_lossy(text).into_owned();
        Evidence {
            version: FORMAT_VERSION,
            kit: setup.kit_hash.to_owned(),
            optimized: setup.profile == Profile::Optimized,
            lone_servers: pieces.iter().all(|(_, rules)| rules.lone_servers),
            facts: setup.rules.facts,
            limits: limits.map(|(name, it)| (name.to_string(), it.display().to_string())).collect(),
            failures,
            sources: sources.iter().map(|(path, text)| (path.clone(), as_text(text))).collect(),
        }
    }

    /// Saves this under the key of its grade, if a run has failed.
    pub(crate) fn save(&self, out: &Path, grade: &Grade) -> Result<()> {
        if self.failures.is_empty() {
            return Ok(());
        }
        let json = serde_json::to_string_pretty(self).map_err(|error| error.to_string())?;
        replace_file(&file(out, &grade.name, &grade.key), json)
    }

    pub(crate) fn load(out: &Path, name: &str, key: &str) -> Result<Evidence> {
        let file = file(out, name, key);
        let json = fs::read(&file).map_err(about(&file))?;
        let evidence: Evidence = serde_json::from_slice(&json).map_err(about(&file))?;
        if evidence.version != FORMAT_VERSION {
            return Err(
                format!("{} has the unknown version {}", file.display(), evidence.version).into()
            );
        }
        match evidence.sources.keys().find(|path| !sources::is_source(path)) {
            Some(path) => {
                Err(format!("{}: {} is not a source", file.display(), path.display()).into())
            }
            None => Ok(evidence),
        }
    }
}

fn file(out: &Path, name: &str, key: &str) -> PathBuf {
    out.join(FOLDER).join(name).join(format!("{key}.json"))
}
