//! Reads what Cargo has built from its JSON messages (`--message-format=json`).

use serde_json::Value;
use std::path::{Path, PathBuf};

/// A library or a program that Cargo has built.
#[derive(Debug, Clone)]
pub struct CargoArtifact {
    /// The name of the target, such as `labrt` or `part_2a`.
    pub name: String,
    /// The directory of the package, in which Cargo would run the program.
    pub directory: PathBuf,
    pub files: Vec<PathBuf>,
    /// The program, if it is not a library.
    pub program: Option<PathBuf>,
    /// The program, if it is a test program.
    pub test_program: Option<PathBuf>,
    /// Whether the source is in the package's `tests` folder.
    pub is_integration_test: bool,
}

impl CargoArtifact {
    /// Returns the artifacts that Cargo's standard output names. Other lines are ignored.
    pub fn all_in(output: &[u8]) -> Vec<CargoArtifact> {
        cargo_messages(output).filter_map(|message| CargoArtifact::from_message(&message)).collect()
    }

    /// Returns the file with this extension, such as `rlib`.
    pub fn file(&self, extension: &str) -> Option<&PathBuf> {
        self.files.iter().find(|file| file.extension().is_some_and(|found| found == extension))
    }

    fn from_message(message: &Value) -> Option<CargoArtifact> {
        let path = |value: &Value| value.as_str().map(PathBuf::from);
        let is_test = message["profile"]["test"] == true;
        Some(CargoArtifact {
            name: message["target"]["name"].as_str()?.to_owned(),
            directory: Path::new(message["manifest_path"].as_str()?).parent()?.to_owned(),
            files: message["filenames"].as_array()?.iter().filter_map(path).collect(),
            program: path(&message["executable"]),
            test_program: path(&message["executable"]).filter(|_| is_test),
            is_integration_test: message["target"]["kind"][0] == "test",
        })
    }
}

/// Returns the JSON messages in Cargo's standard output.
pub fn cargo_messages(output: &[u8]) -> impl Iterator<Item = Value> {
    output.split(|byte| *byte == b'\n').filter_map(|line| serde_json::from_slice(line).ok())
}

#[test]
fn only_messages_about_artifacts_count() {
    let common = r#""target":{"name":"a","kind":["test"]},"manifest_path":"/p/Cargo.toml""#;
    let built = r#""filenames":["/t/a"],"executable":"/t/a","profile":{"test":true}"#;
    let output = format!("text\n{{{common},\"message\":{{}}}}\n{{{common},{built}}}\n");
    let [artifact] = &CargoArtifact::all_in(output.as_bytes())[..] else { panic!("{output}") };
    assert_eq!((&*artifact.name, &*artifact.directory), ("a", Path::new("/p")));
    assert!(artifact.is_integration_test && artifact.test_program == Some("/t/a".into()));
}
