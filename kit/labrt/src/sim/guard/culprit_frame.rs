//! The innermost frame of student code in a backtrace: the line a report points to.
//!
//! Std provides a backtrace only as text. Its frames alternate between lines with a function and
//! lines with a position (`at file:line:column`), the innermost first.

use std::fmt::Display;
use std::path::PathBuf;

use crate::source::{
    Owner, frames_in_coroutine, from_workspace_root, is_absolute, library_of, owner_of,
    place_in_backtrace,
};

/// The frame found in a backtrace, and the part of the backtrace worth printing.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Culprit {
    /// The innermost line outside std, other crates and the kit's own runtime: `file:line`.
    pub(crate) place: Option<String>,
    /// The part of the backtrace that begins there and ends with the thread's first function; all
    /// of it if there is no such line.
    pub(super) backtrace: String,
    /// Did labrt make the call? Then the student's code is not to blame.
    pub(super) through_labrt: bool,
    /// The library that the student's code called, and that caused the misuse.
    pub(super) library: Option<String>,
}

impl Culprit {
    /// What to change so that the simulation can see the operation.
    pub(super) fn advice(&self) -> String {
        let ours = match self.library.as_deref() {
            None => "std",
            Some("lock_api" | "parking_lot" | "parking_lot_core") => "parking_lot",
            Some("crossbeam-channel") => "crossbeam-channel",
            Some(library) => return format!("avoid {library}: it uses the real std"),
        };
        // Paths in the workspace start at its root.
        let is_elsewhere = self.place.as_ref().is_some_and(|place| is_absolute(place));
        let package = ours.replace('_', "-");
        let line = match is_elsewhere {
            true => format!("{ours} = {{ package = \"plain-{package}\", ... }}"),
            false => format!("{ours}.workspace = true"),
        };
        format!("add {line} to Cargo.toml")
    }
}

struct Frame<'a> {
    /// The frame's lines, unchanged.
    lines: Vec<&'a str>,
    /// The file, without the crate's build directory, and the line.
    place: Option<(PathBuf, &'a str)>,
}

/// Takes a `Backtrace`, or its text.
pub(crate) fn culprit_frame(backtrace: &impl Display) -> Culprit {
    culprit_in(&backtrace.to_string())
}

fn culprit_in(text: &str) -> Culprit {
    let frames = parse_frames(frames_in_coroutine(text));
    let is_user = |frame: &Frame<'_>| matches!(frame.owner(), Owner::User | Owner::Framework);
    let Some(first) = frames.iter().position(is_user) else {
        let through_labrt = frames.iter().any(|frame| frame.owner() == Owner::Runtime);
        return Culprit { backtrace: text.into(), through_labrt, ..Culprit::default() };
    };
    let last = frames.iter().rposition(is_user).unwrap_or(first);
    let lines: Vec<_> = frames[first..=last].iter().flat_map(|frame| &frame.lines).collect();
    Culprit {
        place: frames[first]
            .place
            .as_ref()
            .map(|(file, line)| format!("{}:{line}", file.display())),
        backtrace: lines.into_iter().map(|line| format!("{line}\n")).collect(),
        through_labrt: frames[..first].iter().any(|frame| frame.owner() == Owner::Runtime),
        library: frames[..first].iter().rev().find_map(Frame::library),
    }
}

fn parse_frames(text: &str) -> Vec<Frame<'_>> {
    let mut frames: Vec<Frame<'_>> = Vec::new();
    for line in text.lines() {
        match (place_in_backtrace(line), frames.last_mut()) {
            (Some(at), Some(frame)) => {
                frame.lines.push(line);
                frame.place = parse_place(at);
            }
            _ => frames.push(Frame { lines: vec![line], place: None }),
        }
    }
    frames
}

/// Splits `file:line`.
fn parse_place(at: &str) -> Option<(PathBuf, &str)> {
    let (file, line) = at.rsplit_once(':')?;
    Some((from_workspace_root(file), line))
}

impl Frame<'_> {
    fn owner(&self) -> Owner {
        self.place.as_ref().map_or(Owner::Library, |(file, _)| owner_of(file))
    }

    /// The library that this file belongs to, such as `rayon`.
    fn library(&self) -> Option<String> {
        let (file, _) = self.place.as_ref()?;
        // `log` only passes a line on to a logger, which is the library to name.
        library_of(file).filter(|name| name != "log")
    }
}

#[cfg(test)]
mod tests {
    use super::culprit_in;
    use crate::source::{Owner, declare};

    /// The advice for a std lock that these frames took, called from `file`.
    fn advice(frames: &[(&str, &str)], file: &str) -> String {
        let lock = ("std::sync::Mutex::lock", "/rustc/1f/library/std/src/sync/poison/mutex.rs");
        let run = ("raft::election::run", file);
        let coroutine =
            ("corosensei::init", "/cargo/registry/src/index/corosensei-0.3.4/src/lib.rs");
        let resumes = ("harness::main", "harness/src/lib.rs");
        let frames = [&[lock], frames, &[run, coroutine, resumes]].concat();
        let text =
            |(name, file): (&str, &str)| format!("   0: {name}\n             at {file}:7:3\n");
        let culprit = culprit_in(&frames.into_iter().map(text).collect::<String>());
        assert_eq!(culprit.place, Some(format!("{file}:7")));
        assert_eq!(culprit.backtrace, text(run), "neither what it called nor who resumed it");
        culprit.advice()
    }

    #[test]
    fn frames_of_windows_have_backslashes_and_no_column() {
        let culprit = culprit_in(
            r"0: std::sync::Mutex::lock
                 at C:\Users\李\.rustup\toolchains\stable\lib\rustlib\src\rust\library\std\mutex.rs:5
              1: rayon::collect
                 at C:\Users\李\.cargo\registry\src\index\rayon-1.11.0\src\iter\mod.rs:6
              2: raft::election::run
                 at raft\src\election.rs:7",
        );
        assert_eq!(culprit.place.as_deref(), Some("raft/src/election.rs:7"));
        assert_eq!(culprit.library.as_deref(), Some("rayon"));
    }

    #[test]
    fn the_advice_is_about_what_the_line_called() {
        let here = "raft/src/election.rs";
        let elsewhere = "/pool/src/lib.rs";
        // This package is not on the machine, so it would count as a library.
        declare("/pool", Owner::User);
        let registry = "/cargo/registry/src/index";
        let core = format!("{registry}/rayon-core-1.13.0/src/registry.rs");
        let rayon = format!("{registry}/rayon-1.11.0/src/iter/mod.rs");
        let rayon = [("rayon_core::spawn", &*core), ("rayon::collect", &*rayon)];
        let lock_api = format!("{registry}/lock_api-0.4.14/src/mutex.rs");
        let parking_lot = [("lock_api::Mutex::lock", &*lock_api)];
        assert_eq!(advice(&rayon, here), "avoid rayon: it uses the real std");
        let logger = format!("{registry}/simplelog-0.12.2/src/logging.rs");
        let log = format!("{registry}/log-0.4.28/src/__private_api.rs");
        let logging = [("simplelog::write_time", &*logger), ("log::log", &*log)];
        assert_eq!(advice(&logging, here), "avoid simplelog: it uses the real std");
        for (frames, file, line) in [
            (&[][..], here, "std.workspace = true"),
            (&[], elsewhere, "std = { package = \"plain-std\", ... }"),
            (&parking_lot, here, "parking_lot.workspace = true"),
            (&parking_lot, elsewhere, "parking_lot = { package = \"plain-parking-lot\", ... }"),
        ] {
            assert_eq!(advice(frames, file), format!("add {line} to Cargo.toml"));
        }
    }
}
