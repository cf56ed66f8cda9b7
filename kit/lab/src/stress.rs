//! `lab stress`: runs tests repeatedly until it is stopped, and reports how often they fail. Its
//! memory does not grow with the number of runs: it holds a [`record::Record`], and the shortest
//! failure of each kind.

pub mod code;
mod found;
pub mod record;
pub mod share;

use crate::cli::{StressArguments, TestArguments};
use crate::exit::{Exit, Refusal};
use crate::report::console::Console;
use crate::report::stress as report;
use crate::run::interrupt::Interrupt;
use crate::run::profile::Profile;
use crate::run::schedule::JobEvent;
use crate::run::work::{End, Work};
use crate::select::SelectedTest;
use crate::test::{Built, Session, open_json, selected};
use course::{Course, Mode, Run};
use found::Found;
use rustix::fs::{FlockOperation, flock};
use rustix::io::Errno;
use share::Share;
use std::fs::File;
use std::path::Path;
use std::time::Instant;

pub fn stress(course: &Course, arguments: &StressArguments) -> Result<Exit, Refusal> {
    let tests = selected(course, &arguments.tests)?;
    let json = arguments.tests.json.as_deref().map(open_json).transpose()?;
    let interrupt = Interrupt::watch()?;
    let in_modes: Vec<TestArguments> =
        arguments.modes.iter().map(|mode| arguments.in_mode(*mode)).collect();
    let session = |arguments| {
        let (tests, interrupt) = (tests.clone(), interrupt.clone());
        Session { course, arguments, tests, interrupt }
    };
    let sessions: Vec<Session> = in_modes.iter().map(session).collect();
    let mut built = sessions[0].build(Profile::of_search(&arguments.tests))?;
    // The student may rebuild the tests in the meantime, so the runs use copies of the binaries.
    built.executables = built.executables.copied_to(&built.artifacts.running)?;
    let _locked = locked(&built.artifacts.root, arguments.share)?;
    // Several shares may use the same folder, so a share does not remove any files.
    if !arguments.resume && arguments.share == Share::WHOLE {
        sessions[0].clear(&built)?;
    }
    let found = Found::begin(arguments, &tests, &built.artifacts)?;
    let mut stress = Stress { arguments, found, console: Console::open() };
    stress.console.print(&report::heading(&stress.found.record, arguments));
    let end = End::new(&interrupt, arguments.time);
    stress.run(&sessions, &built, &end);
    stress.console.close_live();
    let exit = stress.exit(&end);
    stress.console.print(&stress.found.closing(&tests, exit, &stress.console));
    if let Some(json) = json {
        json.write(&stress.found.record)?;
    }
    stress.found.write()?;
    Ok(exit)
}

/// Locks the folder until the result is dropped. Several shares may use the folder at the same
/// time. Other invocations would write to the same files.
fn locked(folder: &Path, share: Share) -> Result<File, Refusal> {
    let file = File::open(folder)?;
    let lock = match share {
        Share::WHOLE => FlockOperation::NonBlockingLockExclusive,
        _ => FlockOperation::NonBlockingLockShared,
    };
    match flock(&file, lock) {
        Err(Errno::WOULDBLOCK) => Err(Refusal::from(format!(
            "another make stress is using {}: stop it, give each run its own SHARD (--shard), or \
             set a different CARGO_TARGET_DIR",
            folder.display()
        ))),
        // Some file systems do not support locks.
        _ => Ok(file),
    }
}

struct Stress<'s> {
    arguments: &'s StressArguments,
    found: Found<'s>,
    console: Console,
}

impl Stress<'_> {
    /// Runs tests until there is a reason to stop or nothing is left. Two modes take turns: all
    /// tests run once on real threads, then simulations run for as long as that took.
    fn run(&mut self, sessions: &[Session], built: &Built, end: &End) {
        let record = self.found.record.clone();
        let mut modes: Vec<Work> = Vec::new();
        for session in sessions {
            let name = |test: usize| &session.tests[test].test.name;
            let done = |test| &record.test(name(test), session.arguments.request.mode).done;
            modes.push(session.work(built, &record.part(), done, true));
        }
        while !end.has_come() && !modes.is_empty() {
            let (began, take_turns) = (Instant::now(), modes.len() > 1);
            for work in &modes {
                let mode = work.runner.request.mode;
                let (runs, until) = match mode {
                    _ if !take_turns => (usize::MAX, None),
                    Mode::Os | Mode::Process => (work.tests.len(), None),
                    Mode::Sim => (usize::MAX, Some(Instant::now() + began.elapsed())),
                };
                work.run(runs, until, end, |event| {
                    if let JobEvent::Done(job, runs) = event {
                        let selected = &work.tests[job.test];
                        runs.into_iter().for_each(|run| self.add(selected, mode, run, end));
                    }
                    self.show_progress(end);
                });
                let name = |selected: &&SelectedTest| work.runner.is_given_up(&selected.test.name);
                work.tests.iter().filter(name).for_each(|it| self.found.give_up(it, mode));
            }
            modes.retain(|work| !work.left().is_empty());
        }
    }

    fn add(&mut self, selected: &SelectedTest, mode: Mode, run: Run, end: &End) {
        // A process with many seeds may return results after the runs were stopped.
        if end.is_over() {
            return self.found.leave_out(selected, &run);
        }
        let has_failed = run.verdict.is_failure() && run.why_again().is_none();
        let line = self.found.add(selected, mode, run, self.console.colors);
        if let Some(line) = line {
            self.console.print(&line);
        }
        if has_failed && self.arguments.tests.first || self.found.is_hopeless() {
            end.come();
        }
    }

    fn show_progress(&mut self, end: &End) {
        let left = end.deadline.map(|it| it.saturating_duration_since(Instant::now()));
        let time = self.arguments.time.zip(left);
        let (done, of, text) = report::progress(&self.found.record, time);
        self.console.progress(done, of, || text);
        self.found.write_now_and_then();
    }

    /// Returns the exit code. If the user set no limit, Ctrl-C is the normal way to stop.
    fn exit(&self, end: &End) -> Exit {
        let has_end = self.arguments.time.is_some() || self.arguments.runs.is_some();
        match end.interrupt.signal() {
            Some(signal) if has_end => Exit::Interrupted(signal),
            _ => self.found.exit(),
        }
    }
}
