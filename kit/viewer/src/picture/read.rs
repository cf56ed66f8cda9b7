//! Reads the data to draw: the folder of a saved failure, or one file.

use super::Picture;
use course::{Error, Result};
use serde_json::Value;
use std::fmt::Display;
use std::fs::{self, File};
use std::io::Read;
use std::path::Path;
use trace::file::{self, Trace};

/// The events of a run that passed and began in the same way.
pub const PASSING_FILE: &str = "passing.jsonl";
/// The clients' operations.
const HISTORY_FILE: &str = "history-view.json";

/// A test writes at most 64 MiB of events. Four times that fits in any machine's memory.
const MAX_FILE_MIB: u64 = 256;

/// The version of the history's format.
const HISTORY_VERSION: u64 = 1;

impl Picture {
    /// Reads the folder of a saved failure, an event file, or a history.
    ///
    /// # Errors
    /// A sentence that says what is wrong and what to do.
    pub fn read(path: &Path) -> Result<Picture> {
        if !path.is_dir() {
            return read_file(path);
        }
        let trace = optional(&path.join(file::NAME), read_trace)?;
        let history = optional(&path.join(HISTORY_FILE), read_history)?;
        if trace.is_none() && history.is_none() {
            if path.join("log.txt").exists() {
                let make = course::MAKE;
                return Err(Error::usage(format!(
                    "this run has no events to draw; `{make} log` shows its log"
                )));
            }
            return Err(Error::usage(format!(
                "{} contains neither {} nor {HISTORY_FILE}: name the folder of a saved failure, \
                 such as target/lab/latest",
                path.display(),
                file::NAME
            )));
        }
        // A damaged file next to the failure must not prevent the drawing.
        let passing = optional(&path.join(PASSING_FILE), read_trace).ok().flatten();
        Ok(Picture { trace, passing, history, ..Picture::default() })
    }
}

fn read_file(path: &Path) -> Result<Picture> {
    if path.extension().is_some_and(|extension| extension == "json") {
        return Ok(Picture { history: Some(read_history(path)?), ..Picture::default() });
    }
    Ok(Picture { trace: Some(read_trace(path)?), ..Picture::default() })
}

fn optional<T>(path: &Path, read: impl Fn(&Path) -> Result<T>) -> Result<Option<T>> {
    if path.exists() { read(path).map(Some) } else { Ok(None) }
}

fn read_trace(path: &Path) -> Result<Trace> {
    check_size(path, "`head -c 200M FILE >smaller.jsonl` keeps the beginning, which can be drawn")?;
    file::read(path).map_err(|error| problem_with(path, error))
}

fn read_history(path: &Path) -> Result<Value> {
    let advice = "write it again with fewer operations";
    check_size(path, advice)?;
    let problem = |error: &dyn Display| problem_with(path, error);
    // A pipe or a device does not report its size.
    let (mut text, too_large) = (Vec::new(), (MAX_FILE_MIB + 1) << 20);
    let read = File::open(path).and_then(|file| file.take(too_large).read_to_end(&mut text));
    if read.map_err(|error| problem(&error))? as u64 == too_large {
        return Err(problem(&format!("too large (limit {MAX_FILE_MIB} MiB): {advice}")));
    }
    let history: Value = serde_json::from_slice(&text)
        .map_err(|error| problem(&format!("not a history that `lab picture` can draw: {error}")))?;
    match history.get("raftlab_history").and_then(Value::as_u64) {
        Some(HISTORY_VERSION) => Ok(history),
        Some(version) => Err(problem(&format!(
            "history version {version} is not supported, only version {HISTORY_VERSION}: write the \
             history again with this kit"
        ))),
        None => Err(problem(
            &"not a history that `lab picture` can draw: \"raftlab_history\" is missing",
        )),
    }
}

fn check_size(path: &Path, what_to_do: &str) -> Result<()> {
    let size = fs::metadata(path).map_err(|error| problem_with(path, error))?.len();
    let mib = size / (1024 * 1024);
    if mib <= MAX_FILE_MIB {
        return Ok(());
    }
    let path = path.display();
    Err(Error::usage(format!(
        "{path}: {mib} MiB is too large (limit {MAX_FILE_MIB} MiB): {what_to_do}"
    )))
}

fn problem_with(path: &Path, problem: impl Display) -> Error {
    Error::usage(format!("{}: {problem}", path.display()))
}
