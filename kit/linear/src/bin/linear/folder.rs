//! The files in a directory. The folder of a run contains results, logs and pictures next to its
//! history.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

/// The names under which Jepsen, Maelstrom and the kit keep the history of a run.
const HISTORY_FILE_NAMES: [&str; 4] =
    ["history.edn", "history.txt", "history.json", "history.jsonl"];

/// Returns the file itself, or the files in a directory, sorted by name.
pub fn files_at(path: &Path) -> io::Result<Vec<PathBuf>> {
    if !path.is_dir() {
        return Ok(vec![path.to_owned()]);
    }
    let entries: io::Result<Vec<_>> = fs::read_dir(path)?.collect();
    let mut files: Vec<PathBuf> =
        entries?.into_iter().map(|entry| entry.path()).filter(|path| path.is_file()).collect();
    files.sort();
    Ok(files)
}

/// Whether `file`, which is one of `files`, may be something other than a history. This holds only
/// in the folder of a run. A damaged history is an error even there.
pub fn may_be_non_history(file: &Path, files: &[PathBuf]) -> bool {
    let is_history = |file: &Path| HISTORY_FILE_NAMES.iter().any(|name| file.ends_with(name));
    // The results of a failed run quote operations.
    let is_other = || file.ends_with("results.edn") || !begins_like_history(file);
    !is_history(file) && files.iter().any(|file| is_history(file)) && is_other()
}

/// Whether the first line of a file mentions an operation, in any of the formats, or begins like
/// the header of a versioned history.
fn begins_like_history(file: &Path) -> bool {
    let mut beginning = Vec::new();
    // A file that cannot be opened may be a history.
    if File::open(file).and_then(|file| file.take(1024).read_to_end(&mut beginning)).is_err() {
        return true;
    }
    let beginning = String::from_utf8_lossy(&beginning);
    let first = beginning.lines().find(|line| line.contains(char::is_alphanumeric));
    let marks = [":invoke", "\"invoke\"", "\"op\"", "{\"history\""];
    first.is_some_and(|line| marks.iter().any(|mark| line.contains(mark)))
}
