//! The parts of a report that come from the files of a run. Reading a long run takes seconds, so
//! Ctrl-C does not wait for it.

use super::scene::{self, Scene};
use crate::report::findings::{KeptRun, is_long};
use crate::report::text::with_short_numbers;
use crate::run::interrupt::was_interrupted;
use course::Run;
use explain::{Finding, Kind};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::Duration;
use trace::file;
use trace::paths::ThreadPath;

/// How long the runner waits for an explanation before it looks for Ctrl-C.
const PATIENCE: Duration = Duration::from_millis(500);

pub(crate) struct Explanation {
    /// The run, with the cause that its process has reported even if the runner has ended it.
    pub run: Run,
    pub findings: Vec<Finding>,
    pub paths: Vec<ThreadPath>,
    /// `None` without events.
    pub scene: Option<Scene>,
    /// Whether Ctrl-C has skipped a part of the search for the cause.
    pub is_interrupted: bool,
    /// A grade keeps long numbers whole, so that the grader can find and hide a seed.
    pub is_for_grade: bool,
}

impl Explanation {
    pub(crate) fn of(run: &Run) -> Explanation {
        if !run.files.as_ref().is_some_and(|kept| is_long(&kept.join(file::NAME))) {
            return Explanation::read(run.clone());
        }
        let (sender, receiver) = channel();
        let own = run.clone();
        thread::spawn(move || sender.send(Explanation::read(own)).is_ok());
        loop {
            match receiver.recv_timeout(PATIENCE) {
                Ok(explanation) => return explanation,
                Err(RecvTimeoutError::Timeout) if !was_interrupted() => {}
                Err(_) => break,
            }
        }
        Explanation::read(Run { files: None, ..run.clone() })
    }

    /// Returns a text of the kit with short numbers, unless it is for a grade.
    pub(crate) fn brief(&self, text: &str) -> String {
        if self.is_for_grade { text.to_owned() } else { with_short_numbers(text) }
    }

    pub(crate) fn first(&self, kind: Kind) -> Option<&Finding> {
        self.findings.iter().find(|finding| finding.kind == kind)
    }

    pub(crate) fn without_code(run: Run) -> Explanation {
        // No source is found below a file.
        let sources = run.files.clone().unwrap_or_default().join(file::NAME);
        Explanation::of_kept(KeptRun { sources, ..KeptRun::of(run) })
    }

    fn read(run: Run) -> Explanation {
        Explanation::of_kept(KeptRun::of(run))
    }

    fn of_kept(kept: KeptRun) -> Explanation {
        let findings = explain::explain(&kept.evidence());
        let kept = kept.with_last_states();
        let scene = scene::describe(&kept, &findings);
        Explanation {
            run: kept.run,
            findings,
            paths: kept.paths,
            scene,
            is_interrupted: was_interrupted(),
            is_for_grade: false,
        }
    }
}
