//! Runs steps side by side, each in its own process, and shows their output as it comes.
//!
//! A step writes to its log, and this module follows that file. Unlike a pipe, a file cannot hold
//! up the check if a stray process keeps it open.

use super::steps::{Job, Lane};
use super::{Outcome, processes};
use course::{Result, about};
use staff::parallel;
use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::Path;
use std::process::{ChildStdin, Command, Stdio};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};
use wait4::{ResUse, Wait4};

/// Cargo and the runner use all cores by themselves. A second step fills their gaps.
const MAX_STEPS_AT_ONCE: usize = 2;

/// With this, the compiler's allocator causes a tenth of the page faults. Other systems refuse it.
const HUGE_PAGES: (&str, &str) = ("MALLOC_CONF", "thp:always,metadata_thp:always");

const POLL_INTERVAL: Duration = Duration::from_millis(50);

pub(super) struct Finished {
    pub job: Job,
    pub outcome: Outcome,
    pub wall: Duration,
    /// The CPU time of the step and of its programs.
    pub cpu: Duration,
}

/// Runs the jobs, but starts none after `budget`. `words` are the command line of this program.
pub(super) fn run(
    mut waiting: Vec<Job>,
    words: &[OsString],
    budget: Option<Duration>,
    mut on_finished: impl FnMut(&Finished) -> Result<()>,
) -> Result<Vec<Finished>> {
    let checks = std::env::current_exe().map_err(|error| error.to_string())?;
    let at_once = MAX_STEPS_AT_ONCE.min(parallel::cores());
    let all = waiting.len();
    let began = Instant::now();
    let mut running: Vec<Running> = Vec::new();
    let mut finished = Vec::new();
    while !waiting.is_empty() || !running.is_empty() {
        let busy: Vec<Lane> = running.iter().map(|step| step.job.step.lane).collect();
        let lanes = waiting.iter().map(|job| job.step.lane);
        if let Some(next) = next_to_start(lanes, &busy).filter(|_| busy.len() < at_once) {
            let job = waiting.remove(next);
            let number = all - waiting.len();
            println!("[{number}/{all}] {job}, after {} s", began.elapsed().as_secs());
            running.push(Running::start(job, &checks, words)?);
        }
        thread::sleep(POLL_INTERVAL);
        running.iter_mut().for_each(Running::show_output);
        for step in running.extract_if(.., |step| step.exit.is_finished()) {
            let step = step.finish();
            on_finished(&step)?;
            finished.push(step);
        }
        if budget.is_some_and(|budget| began.elapsed() >= budget) {
            waiting.clear();
        }
    }
    Ok(finished)
}

/// Returns the position of the first job that can start. No job overtakes one that runs alone,
/// because that one would otherwise wait until the end.
fn next_to_start(waiting: impl Iterator<Item = Lane>, busy: &[Lane]) -> Option<usize> {
    if busy.contains(&Lane::Alone) {
        return None;
    }
    let mut candidates = waiting.take_while(|lane| busy.is_empty() || *lane != Lane::Alone);
    candidates.position(|lane| !busy.contains(&lane))
}

struct Running {
    job: Job,
    process_id: u32,
    began: Instant,
    exit: JoinHandle<io::Result<ResUse>>,
    /// The step ends when this pipe closes, so it cannot outlive the check.
    _input: Option<ChildStdin>,
    log: File,
    /// The output after the last line break.
    unshown: Vec<u8>,
}

impl Running {
    fn start(job: Job, checks: &Path, words: &[OsString]) -> Result<Running> {
        // The outcome of an earlier run must not count.
        let _ = fs::remove_file(job.outcome_file());
        let path = job.log_file();
        let output = File::create(&path).map_err(about(&path))?;
        let errors = output.try_clone().map_err(about(&path))?;
        let log = File::open(&path).map_err(about(&path))?;
        let mut command = Command::new(checks);
        command.args([crate::cli::IN_STEP, &job.to_string()]).args(words);
        if cfg!(target_os = "linux") && std::env::var_os(HUGE_PAGES.0).is_none() {
            command.envs([HUGE_PAGES]);
        }
        command.stdin(Stdio::piped()).stdout(output).stderr(errors);
        let mut child = command.spawn().map_err(about(checks))?;
        Ok(Running {
            job,
            process_id: child.id(),
            began: Instant::now(),
            _input: child.stdin.take(),
            exit: thread::spawn(move || child.wait4()),
            log,
            unshown: Vec::new(),
        })
    }

    /// Prints the lines that the log has gained, each after the name of the step.
    fn show_output(&mut self) {
        // The verdict does not depend on the log.
        let _ = self.log.read_to_end(&mut self.unshown);
        let Some(end) = self.unshown.iter().rposition(|byte| *byte == b'\n') else { return };
        for line in String::from_utf8_lossy(&self.unshown[..=end]).lines() {
            println!("{} | {line}", self.job.step.name);
        }
        self.unshown.drain(..=end);
    }

    fn finish(mut self) -> Finished {
        // A step that has crashed could not end its programs.
        processes::kill_started_by(self.process_id);
        self.show_output();
        let Running { job, began, exit, .. } = self;
        let used = exit.join().expect("waiting cannot panic");
        let cpu = used.map_or(Duration::ZERO, |used| used.rusage.utime + used.rusage.stime);
        let json = fs::read(job.outcome_file()).unwrap_or_default();
        let outcome = serde_json::from_slice(&json).unwrap_or_else(|_| {
            let problem = course::full_disk_message(&job.log_file());
            let problem = problem.unwrap_or("its process ended without a verdict".into());
            Outcome { problem: Some(problem.into()), ..Outcome::default() }
        });
        if let Some(problem) = &outcome.problem {
            println!("{job} failed: {}", problem.message.lines().next().unwrap_or_default());
        }
        Finished { job, outcome, wall: began.elapsed(), cpu }
    }
}

#[test]
fn steps_share_no_lane_and_nothing_runs_beside_real_time() {
    use Lane::{Alone, Handout, Tree};
    let next = |waiting: &[Lane], busy: &[Lane]| next_to_start(waiting.iter().copied(), busy);
    assert_eq!(next(&[Tree, Handout], &[]), Some(0));
    assert_eq!(next(&[Tree, Handout], &[Tree]), Some(1));
    assert_eq!(next(&[Alone, Handout], &[]), Some(0));
    assert_eq!(next(&[Alone, Handout], &[Tree]), None);
    assert_eq!(next(&[Tree, Alone], &[Alone]), None);
    assert_eq!(next(&[], &[]), None);
}
