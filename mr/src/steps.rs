//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p mr part_1a::step_1` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

mod part_1a;

use std::collections::BTreeMap;
use std::io;

use parking_lot::Mutex;

use crate::{App, Folder};

/// Runs a test in simulated time, in which pauses cost nothing.
fn simulate(test: fn()) {
    labrpc::step_test::simulate([0], test);
}

/// Lists the file of each use of a word.
struct Uses;

impl App for Uses {
    fn map(&self, name: &str, text: &str) -> Vec<(String, String)> {
        text.split_whitespace().map(|word| (word.into(), name.into())).collect()
    }

    fn reduce(&self, _key: &str, values: &[String]) -> String {
        let mut names = values.to_vec();
        names.sort();
        names.join(",")
    }
}

/// A folder in memory.
#[derive(Default)]
struct Memory {
    files: Mutex<BTreeMap<String, Vec<u8>>>,
    /// The names under which a file was incomplete or missing for a moment.
    disturbed: Mutex<Vec<String>>,
}

impl Memory {
    fn with(files: &[(&str, &str)]) -> Memory {
        let files = files.iter().map(|&(name, text)| (name.into(), text.into()));
        Memory { files: Mutex::new(files.collect()), ..Memory::default() }
    }

    fn text(&self, name: &str) -> String {
        String::from_utf8_lossy(&self.read(name).unwrap_or_default()).into_owned()
    }

    fn has_disturbed(&self, name: &str) -> bool {
        self.disturbed.lock().iter().any(|known| known == name)
    }

    fn take(&self, name: &str) -> io::Result<Vec<u8>> {
        self.files.lock().remove(name).ok_or_else(|| missing(name))
    }
}

fn missing(name: &str) -> io::Error {
    io::Error::new(io::ErrorKind::NotFound, format!("there is no file {name}"))
}

impl Folder for Memory {
    fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        self.files.lock().get(name).cloned().ok_or_else(|| missing(name))
    }

    fn write(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        self.files.lock().remove(name);
        self.append(name, bytes)
    }

    fn append(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        self.disturbed.lock().push(name.into());
        self.files.lock().entry(name.into()).or_default().extend(bytes);
        Ok(())
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        let bytes = self.take(from)?;
        self.files.lock().insert(to.into(), bytes);
        Ok(())
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        self.disturbed.lock().push(name.into());
        self.take(name).map(drop)
    }

    fn list(&self) -> io::Result<Vec<String>> {
        Ok(self.files.lock().keys().cloned().collect())
    }
}
