//! The parts of a report that come from the files of a run. Reading a long run takes seconds, so
//! that is announced, and Ctrl-C does not wait for it.

use super::scene::{self, Scene};
use crate::findings::{KeptRun, is_long};
use crate::run::interrupt::was_interrupted;
use course::Run;
use explain::Finding;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::Duration;
use trace::file;

/// How long the runner waits for an explanation before it looks for Ctrl-C.
const PATIENCE: Duration = Duration::from_millis(500);

pub struct Explanation {
    pub findings: Vec<Finding>,
    /// `None` without events.
    pub scene: Option<Scene>,
    pub is_interrupted: bool,
}

impl Explanation {
    pub fn of(run: &Run, width: usize) -> Explanation {
        if !run.files.as_ref().is_some_and(|kept| is_long(&kept.join(file::NAME))) {
            return Explanation::read(run.clone(), width);
        }
        eprintln!("reading the events of a long run, to explain it");
        let (sender, receiver) = channel();
        let own = run.clone();
        thread::spawn(move || sender.send(Explanation::read(own, width)).is_ok());
        loop {
            match receiver.recv_timeout(PATIENCE) {
                Ok(explanation) => return explanation,
                Err(RecvTimeoutError::Timeout) if !was_interrupted() => {}
                Err(_) => break,
            }
        }
        let without_files = Explanation::read(Run { files: None, ..run.clone() }, width);
        Explanation { is_interrupted: was_interrupted(), ..without_files }
    }

    fn read(run: Run, width: usize) -> Explanation {
        let kept = KeptRun::of(run);
        let findings = explain::explain(&kept.evidence());
        let scene = scene::describe(&kept.with_last_states(), &findings, width);
        Explanation { findings, scene, is_interrupted: false }
    }
}
