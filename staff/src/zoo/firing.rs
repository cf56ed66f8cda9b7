//! Counts how often a planted bug took effect. If a bug never fires, the tests cannot catch it.
//!
//! A patch marks the place with one statement, `crate::planted::fired(CONDITION);`. The function
//! behind it is added to the crate together with the patch ([`add_counter`]). These statements are
//! removed from exercises, because they would reveal the bug ([`without_calls`]).

use course::student_crates;
use handout::tree::Tree;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};

const COUNTER_CALL: &str = "crate::planted::fired(";

/// The module that counts. It writes to a file, because a process may end at any moment. It opens
/// the file each time, because a lock would be a wait that the simulation does not see.
pub const COUNTER_SOURCE: &str = r#"//! Counts how often the planted bug took effect.

// The atomics of the labs' `std` are scheduling points, which would change the run.
use core::sync::atomic::{AtomicU64, Ordering};
use std::fs::OpenOptions;
use std::io::Write;
use std::path::Path;

/// The maximum number of firings that a process writes.
const AT_MOST: u64 = 1000;

/// The maximum number of firings whose time and thread a simulation writes beside its log.
const AT_MOST_TIMES: u64 = 20_000;

static FIRED: AtomicU64 = AtomicU64::new(0);

/// Counts a firing of the bug if the condition holds.
pub(crate) fn fired(condition: bool) {
    if !condition {
        return;
    }
    let earlier = FIRED.fetch_add(1, Ordering::Relaxed);
    if let Some(file) = std::env::var_os("ZOO_FIRED").filter(|_| earlier < AT_MOST) {
        append(file.as_ref(), ".");
    }
    let log = std::env::var_os("LAB_LOG_FILE").filter(|_| earlier < AT_MOST_TIMES);
    if let Some(log) = log.filter(|_| labrt::world::simulated()) {
        let at = labrt::world::elapsed().as_secs_f64();
        let thread = labrt::thread::current();
        let server = thread.server().map_or_else(String::new, |server| format!("{server}/"));
        let line = format!("{at} {server}{}\n", thread.name());
        append(&Path::new(&log).with_file_name("fired.txt"), &line);
    }
}

fn append(file: &Path, text: &str) {
    let opened = OpenOptions::new().append(true).create(true).open(file);
    // If this fails, the bug is reported as one that never fired.
    let _ = opened.and_then(|mut file| file.write_all(text.as_bytes()));
}
"#;

/// The variable that names the file. The file contains one byte for each firing.
const FILE_VARIABLE: &str = "ZOO_FIRED";

/// The file whose size is the number of firings.
pub struct Firings(PathBuf);

impl Firings {
    /// Starts counting from zero, in this file.
    pub fn in_file(file: PathBuf) -> Firings {
        // The file does not exist if nothing has fired.
        let _ = fs::remove_file(&file);
        Firings(file)
    }

    /// Returns the environment variable that a process needs to count.
    pub fn variable(&self) -> (&'static str, OsString) {
        (FILE_VARIABLE, self.0.clone().into())
    }

    /// Returns how often the bug took effect. A process counts at most 1,000 times.
    pub fn count(&self) -> u64 {
        fs::metadata(&self.0).map_or(0, |file| file.len())
    }
}

/// A moment at which the bug took effect, in a simulated run that has a log.
#[derive(Debug, PartialEq)]
pub struct Firing {
    /// In seconds.
    pub at: f64,
    /// The thread's name, after that of its server: `S1/ticker`.
    pub thread: String,
}

impl Firing {
    /// Reads the firings from the folder of a run. If the bug has not fired, there is no file.
    pub fn of_run(folder: &Path) -> Vec<Firing> {
        Firing::parse_all(&fs::read_to_string(folder.join("fired.txt")).unwrap_or_default())
    }

    /// Reads the firings of one switch of a design in `checks/zoo/several`.
    pub fn of_switch(folder: &Path, name: &str) -> Vec<Firing> {
        let file = folder.join(format!("fired-{name}.txt"));
        Firing::parse_all(&fs::read_to_string(file).unwrap_or_default())
    }

    pub fn parse_all(text: &str) -> Vec<Firing> {
        let parse = |line: &str| {
            let (at, thread) = line.split_once(' ')?;
            Some(Firing { at: at.parse().ok()?, thread: thread.to_owned() })
        };
        text.lines().filter_map(parse).collect()
    }
}

/// Whether a patch marks where its bug takes effect.
pub fn is_marked(patch: &str) -> bool {
    patch.lines().any(|line| line.starts_with('+') && line.contains(COUNTER_CALL))
}

pub fn add_counter(sources: &mut Tree) {
    for &name in student_crates() {
        let calls = |(path, text): (&PathBuf, &Vec<u8>)| {
            path.starts_with(name) && String::from_utf8_lossy(text).contains(COUNTER_CALL)
        };
        if !sources.iter().any(calls) {
            continue;
        }
        let folder = Path::new(name).join("src");
        sources.insert(folder.join("planted.rs"), COUNTER_SOURCE.into());
        if let Some(root) = sources.get_mut(&folder.join("lib.rs")) {
            root.extend_from_slice(b"\nmod planted;\n");
        }
    }
}

/// Removes the calls to the counter from source code.
pub fn without_calls(text: &str) -> String {
    with_calls_replaced(text, "")
}

/// Replaces the calls to the counter with empty lines, so that all other lines keep their numbers.
pub fn with_calls_blanked(text: &str) -> String {
    with_calls_replaced(text, "\n")
}

fn with_calls_replaced(text: &str, each_line_with: &str) -> String {
    let mut result = String::new();
    let mut is_call = false;
    for line in text.split_inclusive('\n') {
        is_call |= line.trim_start().starts_with(COUNTER_CALL);
        result += if is_call { each_line_with } else { line };
        is_call &= !line.trim_end().ends_with(");");
    }
    result
}

#[cfg(test)]
mod tests;
