//! Says why a build takes long, and how far it is.

use crate::report::language::say;
use crate::report::status::Status;
use crate::run::marks::{is_built_in_background, messages_of_background_build};
use crate::run::profile::Profile;
use course::{CrateCount, report_during};
use std::path::PathBuf;

pub(crate) struct Build {
    /// The file that gets Cargo's messages. As soon as Cargo has its lock, it reports each crate
    /// that is up to date.
    pub messages: PathBuf,
    pub target: PathBuf,
    pub profile: Profile,
    /// Otherwise, Cargo itself says when it downloads, or waits for a lock.
    pub is_quiet: bool,
    /// Whether the user has already been told that Cargo compiles.
    pub is_silent: bool,
    pub crates: CrateCount,
}

#[derive(Clone, Copy, PartialEq)]
enum Wait {
    Compiler,
    /// The watch has the lock, and compiles the same crates.
    Watch,
    Unknown,
}

impl Build {
    /// Runs Cargo, and prints its progress. Prints the reason for a long wait whenever it changes.
    pub(crate) fn explain_wait<T>(mut self, cargo: impl FnOnce() -> T) -> T {
        let mut last = None;
        let reason = match self.is_silent {
            true => Status::empty(),
            false => Status::show(&say!("compiling", "正在编译")),
        };
        let count = Status::empty();
        report_during(cargo, |elapsed| {
            let wait = self.wait();
            let before = last.replace(wait);
            if before != Some(wait) {
                self.reason(wait, before.is_none()).inspect(|text| reason.update(text));
            }
            let messages = match wait {
                Wait::Watch => messages_of_background_build(&self.target),
                Wait::Compiler | Wait::Unknown => self.messages.clone(),
            };
            count.update(&self.crates.describe(&messages, elapsed));
        })
    }

    fn wait(&self) -> Wait {
        if self.messages.metadata().is_ok_and(|file| file.len() > 0) {
            Wait::Compiler
        } else if self.profile == Profile::Optimized && is_built_in_background(&self.target) {
            Wait::Watch
        } else {
            Wait::Unknown
        }
    }

    fn reason(&self, wait: Wait, is_first: bool) -> Option<&'static str> {
        match wait {
            Wait::Compiler if self.is_silent => None,
            Wait::Compiler => {
                Some("Cargo is compiling. This happens only once for code that you do not edit.")
            }
            Wait::Watch => Some(
                "This needs the optimized build. Waiting for the watch, which compiles it only \
                 once.",
            ),
            // The lines above may have counted the watch's crates.
            Wait::Unknown if !is_first => {
                self.is_quiet.then_some("Another Cargo may have the lock, such as your editor's.")
            }
            Wait::Unknown => self.is_quiet.then_some(
                "Cargo has compiled nothing yet. It may be downloading crates.\n\
                 Or another Cargo may have its lock, such as your editor's.",
            ),
        }
    }
}

#[test]
fn only_the_first_reason_says_that_nothing_is_compiled() {
    let build = Build {
        messages: PathBuf::new(),
        target: PathBuf::new(),
        profile: Profile::Optimized,
        is_quiet: true,
        is_silent: false,
        crates: CrateCount::new(course::cargo(), "raft", 0),
    };
    for is_first in [true, false] {
        let reason = build.reason(Wait::Unknown, is_first).expect("a quiet build gives a reason");
        assert_eq!(reason.starts_with("Cargo has compiled nothing yet"), is_first);
    }
}
