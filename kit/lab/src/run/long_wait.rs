//! Says why a build takes long.

use crate::run::marks::is_built_in_background;
use crate::run::profile::Profile;
use std::mem;
use std::path::PathBuf;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::thread;
use std::time::Duration;

const LONG_WAIT: Duration = Duration::from_secs(3);

pub struct Build {
    /// The file that gets Cargo's messages. As soon as Cargo has its lock, it reports each crate
    /// that is up to date.
    pub messages: PathBuf,
    pub target: PathBuf,
    pub profile: Profile,
    /// Otherwise, Cargo itself says what it does, except for whom it waits.
    pub is_quiet: bool,
}

impl Build {
    /// Prints the reason for a long wait whenever it changes, until the result is dropped.
    pub fn explain_wait(self) -> Sender<()> {
        let (sender, receiver) = channel();
        // Without the thread, the wait is only silent.
        let _ = thread::Builder::new().spawn(move || {
            let mut said = None;
            while receiver.recv_timeout(LONG_WAIT) == Err(RecvTimeoutError::Timeout) {
                let reason = self.reason();
                if mem::replace(&mut said, reason) != reason {
                    reason.inspect(|reason| eprintln!("{reason}"));
                }
            }
        });
        sender
    }

    fn reason(&self) -> Option<&'static str> {
        if self.messages.metadata().is_ok_and(|file| file.len() > 0) {
            self.is_quiet.then_some("Cargo is compiling.")
        } else if self.profile == Profile::Optimized && is_built_in_background(&self.target) {
            Some("This needs the optimized build. Waiting for the watch, which is compiling it.")
        } else {
            self.is_quiet.then_some(
                "Cargo has compiled nothing yet. Another Cargo may have its lock, such as your \
                 editor's.",
            )
        }
    }
}
