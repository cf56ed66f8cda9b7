//! Reads and writes `choices.txt`, which records the scheduling choices of a run. The first line is
//! JSON and identifies the run. The choices follow, in the format of `labrt`.

use crate::version::can_replay;
use crate::{Error, Result, Simulation, TestRequest, version};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::io;
use std::path::Path;

const FORMAT_VERSION: u32 = 1;

/// The maximum size of a file, in bytes. A longer file is not written, because the seed alone is
/// enough to reproduce the run.
const MAX_BYTES: usize = 16 << 20;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct ChoicesHeader {
    pub raftlab_choices: u32,
    pub test: String,
    pub seed: u64,
    /// The version of the kit. Another version may order events differently.
    pub kit: String,
    /// Such as `x86_64`. The order of a large `HashMap` depends on it. Older files lack it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub processor: Option<String>,
    /// The simulation settings, with the names that they have in the environment.
    pub settings: BTreeMap<String, String>,
    /// The seed of the original failure, if this run is a smaller version of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shrunk_from: Option<u64>,
    /// The text of a scenario that a hunt has shrunk, which no seed generates.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scenario: Option<String>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct ChoicesFile {
    pub header: ChoicesHeader,
    pub choices: String,
}

impl ChoicesHeader {
    pub fn new(test: &str, seed: u64, request: &TestRequest) -> ChoicesHeader {
        let settings = request
            .seed_affecting_variables()
            .map(|(name, value)| (name.to_owned(), value.to_string_lossy().into_owned()));
        ChoicesHeader {
            raftlab_choices: FORMAT_VERSION,
            test: test.to_owned(),
            seed,
            kit: version(),
            processor: Some(std::env::consts::ARCH.to_owned()),
            settings: settings.collect(),
            shrunk_from: None,
            scenario: None,
        }
    }

    /// Returns the settings with which the run was simulated.
    pub fn simulation(&self) -> Result<Simulation> {
        let value = |name: &str| self.settings.get(name).map(OsString::from);
        let request = TestRequest::from_variables(value);
        request
            .map(|request| request.simulation)
            .map_err(|unreadable| Error::usage(unreadable.problem))
    }
}

impl ChoicesFile {
    /// Writes the file, unless it is too long. Returns whether the file was written.
    pub fn write(&self, path: &Path) -> io::Result<bool> {
        let mut text = serde_json::to_string(&self.header).map_err(io::Error::other)?;
        text.push('\n');
        text += &self.choices;
        if text.len() > MAX_BYTES {
            return Ok(false);
        }
        fs::write(path, text).map(|()| true)
    }

    /// Reads a file. Returns an error if the file does not contain choices or has a different
    /// format or edition.
    pub fn read(path: &Path) -> Result<ChoicesFile> {
        let problem = |what: String| Error::usage(format!("{}: {what}", path.display()));
        let text = fs::read_to_string(path).map_err(|error| problem(error.to_string()))?;
        ChoicesFile::parse(&text).map_err(problem)
    }

    fn parse(text: &str) -> Result<ChoicesFile, String> {
        #[derive(Deserialize)]
        struct Version {
            raftlab_choices: u32,
            kit: String,
        }
        let (first, choices) = text.split_once('\n').unwrap_or((text, ""));
        let no_record = |error| format!("this is not a choices file: line 1: {error}");
        let Version { raftlab_choices, kit } = serde_json::from_str(first).map_err(no_record)?;
        if raftlab_choices != FORMAT_VERSION || !can_replay(&kit) {
            return Err(format!(
                "choices of version {kit} (format {raftlab_choices}), but this kit has version \
                 {} (format {FORMAT_VERSION}) and may order events differently: replay them \
                 with version {kit}",
                version()
            ));
        }
        let header = serde_json::from_str(first).map_err(no_record)?;
        Ok(ChoicesFile { header, choices: choices.to_owned() })
    }
}

/// `replay.txt` in kit/lab/tests/command_line/cases reads files that are refused.
#[test]
fn a_file_is_read_as_it_was_written() {
    let simulation = Simulation::default().with("PREEMPT", "0").with("LATE", "off");
    let request = TestRequest { simulation: simulation.clone(), ..TestRequest::default() };
    let header = ChoicesHeader::new("figure_8_2c", 417, &request);
    assert_eq!(header.simulation(), Ok(simulation));
    let file = ChoicesFile { header, choices: String::from("thread 1 test\nlate 0 1.0 5\n") };
    let text = format!("{}\n{}", serde_json::to_string(&file.header).unwrap(), file.choices);
    assert_eq!(ChoicesFile::parse(&text), Ok(file));
}
