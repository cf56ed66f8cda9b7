//! Runs one test once on real threads: starts its process, waits for its end, finds the verdict,
//! and keeps or discards its files. `simulate` adds the simulated runs.

use crate::run::artifacts::{Artifacts, LOG_FILE, OUTCOME_FILE, RECORD_FILE, RunFiles, RunId};
use crate::run::executables::Executables;
use crate::run::process::TestProcess;
use crate::run::schedule::Job;
use crate::run::select::SelectedTest;
use crate::run::verdict::{ProcessEvidence, TestLimits};
use course::{
    MAKE, Note, NoteId, PartKey, Run, RunRecord, RunVerdict, SeedLog, Seeds, SortedMap, Supervisor,
    TestRequest,
};
use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::time::Duration;
use std::{fs, io};

/// The maximum size of a run's result file. A valid one is much smaller, because a report has only
/// a few pages.
const MAX_RESULT_BYTES: u64 = 16 << 20;

/// In these parts, the tests sleep nearly all the time, and a correct solution uses the CPU for
/// about 1/30 of it. A run gets a note if it uses the CPU for at least 1/[`SPIN_CPU_DIVISOR`] of
/// the time and for at least [`SPIN_MIN_CPU`].
const MOSTLY_IDLE_PARTS: [PartKey; 2] = [PartKey::ELECTION, PartKey::REPLICATION];
const SPIN_CPU_DIVISOR: u32 = 6;
const SPIN_MIN_CPU: Duration = Duration::from_millis(500);

/// The settings that all runs share.
#[derive(Debug)]
pub(crate) struct Runner<'r> {
    pub executables: &'r Executables,
    pub supervisor: &'r Supervisor,
    pub artifacts: &'r Artifacts,
    pub limits: TestLimits,
    pub request: TestRequest,
    /// The seed of every run on real threads. Without it, each run draws its own.
    pub seed: Option<u64>,
    /// The seeds with which each test is simulated.
    pub seeds: Vec<Seeds>,
    /// Whether to keep the files of runs that passed.
    pub keep: bool,
    /// Whether the first failed seeds of each kind are simulated again, to keep their files.
    pub logs_failures: bool,
    pub check_determinism: bool,
    /// Whether the runs belong to `lab stress`. If so, the shortest simulated failure of each kind
    /// is kept instead of the first ones, and a test is given up only after consecutive deaths.
    pub is_stress: bool,
    /// The simulated runs so far, by test and cause.
    pub cause_counts: Mutex<SortedMap<String, SortedMap<String, CauseCounts>>>,
    /// The long failures whose replay has begun, until the loop has announced them.
    pub replays: Mutex<Vec<(Job, Run)>>,
}

/// The process of a run on real threads, after its end.
pub(super) struct EndedProcess {
    pub(super) run: Run,
    /// What the process itself has reported.
    pub(super) reported: Option<Run>,
    pub(super) output: String,
}

/// Simulated runs of a test that ended in the same way.
#[derive(Debug, Default)]
pub(crate) struct CauseCounts {
    pub is_pass: bool,
    pub kept: usize,
    /// The length of the shortest run, if only that one is kept.
    pub shortest: (u64, u64),
    /// Whether they used up a budget, so that the test gets no further seeds.
    pub is_over_budget: bool,
    /// How many of them ended their process.
    pub deaths: usize,
    /// How long these ran in total until their processes died.
    pub time_until_deaths: Duration,
}

impl Runner<'_> {
    /// Runs a test on real threads. Returns `None` if all runs were stopped before it began.
    pub(crate) fn run(
        &self,
        selected: &SelectedTest,
        number: u32,
        seed: Option<u64>,
    ) -> Option<Run> {
        let seed = seed.or(self.seed).unwrap_or_else(draw_seed);
        let id = RunId { test: &selected.test.name, number: Some(number), seed, shrunk: false };
        let run =
            self.start_and_wait(selected, &id).unwrap_or_else(|error| Some(kit_fault_run(&error)));
        run.map(|run| Run { number, seed, ..run })
    }

    /// An error means that the machine is at fault: a file is missing, or there is no room for a
    /// file or a process.
    fn start_and_wait(&self, selected: &SelectedTest, id: &RunId) -> io::Result<Option<Run>> {
        let files = self.artifacts.begin(id)?;
        let request = TestRequest {
            seeds: Some(Seeds::one(id.seed)),
            log_file: Some(files.file(LOG_FILE)),
            result: Some(files.file(OUTCOME_FILE)),
            record: Some(files.file(RECORD_FILE)),
            ..self.request.clone()
        };
        let time = self.limits.time + self.limits.grace;
        let Some(ended) = self.run_on_real_threads(selected, request, &files, self.limits, time)?
        else {
            return Ok(None);
        };
        let EndedProcess { mut run, reported, output } = ended;
        let why_no_record = files.why_no_record(self.request.mode, reported);
        match self.keep_or_discard_files(files, id, &run, &output) {
            Ok(files) => run.files = files,
            // The verdict stands even if the files are lost.
            Err(error) => {
                let text = format!("could not save the run's files: {error}");
                run.notes.push(Note::new(NoteId::FilesNotSaved, text));
            }
        }
        run.record = match (why_no_record, &run.files) {
            (None, Some(folder)) => Some(self.keep_record(folder, id, run.verdict)),
            (reason, _) => {
                let reason =
                    reason.unwrap_or_else(|| String::from("this run's files are not kept"));
                run.verdict.is_failure().then_some(RunRecord::Missing { reason })
            }
        };
        // A note on the RPCs already explains the CPU time, and names the line.
        let is_explained = run.notes.iter().any(|note| note.id == NoteId::ManyRpcs);
        if run.verdict == RunVerdict::Pass && !is_explained {
            let text = high_cpu_note(selected, &run);
            run.notes.extend(text.map(|text| Note::new(NoteId::HighCpu, text)));
        }
        Ok(Some(run))
    }

    /// Kills the process after `time`. Returns `None` if all runs were stopped before it began.
    pub(super) fn run_on_real_threads(
        &self,
        selected: &SelectedTest,
        request: TestRequest,
        files: &RunFiles,
        limits: TestLimits,
        time: Duration,
    ) -> io::Result<Option<EndedProcess>> {
        let process = self.process(selected, request)?;
        let Some((ended, output)) = process.run(self.supervisor, time)? else {
            return Ok(None);
        };
        let reported = read_result(&files.file(OUTCOME_FILE)).map(|mut log| log.ended.pop());
        let reported = reported.map_err(|error| error.to_string()).transpose();
        let evidence = ProcessEvidence { ended: &ended, output: &output, limits };
        let mut run = Run { simulated: None, ..evidence.run(reported.clone()) };
        (run.cpu, run.peak_memory) = (ended.cpu, ended.peak_memory);
        Ok(Some(EndedProcess { run, reported: reported.and_then(Result::ok), output }))
    }

    /// The record of a failure outlives the other files of its run.
    fn keep_record(&self, folder: &Path, id: &RunId, verdict: RunVerdict) -> RunRecord {
        let file = folder.join(RECORD_FILE);
        let add = || self.artifacts.records().add(&file, id.test, id.seed).ok();
        RunRecord::Kept { file: verdict.is_failure().then(add).flatten().unwrap_or(file) }
    }

    pub(crate) fn process<'p>(
        &'p self,
        selected: &'p SelectedTest,
        request: TestRequest,
    ) -> io::Result<TestProcess<'p>> {
        let executable = self.executables.of(selected).ok_or(io::ErrorKind::NotFound)?;
        let scenario = selected.test.scenario.clone().or(request.scenario);
        let test = selected.test.function.clone();
        Ok(TestProcess { executable, test, request: TestRequest { scenario, ..request } })
    }

    /// Keeps the files of runs that did not pass. If `keep` is set, keeps those of passed runs as
    /// well.
    fn keep_or_discard_files(
        &self,
        files: RunFiles,
        id: &RunId,
        run: &Run,
        output: &str,
    ) -> io::Result<Option<PathBuf>> {
        if run.verdict == RunVerdict::Pass && !self.keep {
            self.artifacts.discard(files);
            return Ok(None);
        }
        files.add(output, &run.report)?;
        if run.verdict != RunVerdict::Stopped {
            self.artifacts.remove_outdated(id.test)?;
        }
        match run.verdict {
            RunVerdict::Pass => self.artifacts.keep(files, id).map(Some),
            // A run that was stopped because of a failure must not replace it as the latest
            // failure.
            RunVerdict::Stopped if self.artifacts.has_kept_failure() => {
                self.artifacts.keep(files, id).map(Some)
            }
            _ => self.artifacts.keep_failure(files, id),
        }
    }
}

/// Returns the result of a run that could not start because of an I/O error.
pub(crate) fn kit_fault_run(error: &io::Error) -> Run {
    let what = Some(format!("could not be run: {error}"));
    Run { verdict: RunVerdict::Kit, what, ..Run::default() }
}

/// Returns a note if a run used much more CPU time than its test needs. A simulation can name the
/// line of a spinning thread.
fn high_cpu_note(selected: &SelectedTest, run: &Run) -> Option<String> {
    let Run { cpu, wall, .. } = *run;
    let is_quiet = MOSTLY_IDLE_PARTS.contains(&selected.part.key) && !selected.part.is_beyond();
    (is_quiet && cpu >= SPIN_MIN_CPU && cpu * SPIN_CPU_DIVISOR >= wall).then(|| {
        format!(
            "computed for {:.1} of {:.1} s: does a thread poll without waiting? {MAKE} sim TEST={} \
             names its line",
            cpu.as_secs_f64(),
            wall.as_secs_f64(),
            selected.test.name
        )
    })
}

/// Draws a seed below 2^32 from the operating system's entropy. Such a seed is short to type, and
/// programs that read JSON numbers as floats do not round it.
pub(crate) fn draw_seed() -> u64 {
    RandomState::new().hash_one(()) >> 32
}

fn read_result(path: &Path) -> io::Result<SeedLog> {
    match fs::metadata(path).map_or(0, |file| file.len()) {
        size if size > MAX_RESULT_BYTES => Err(io::Error::other(format!("{size} bytes long"))),
        _ => SeedLog::read(path),
    }
}

#[test]
fn a_quiet_test_that_computes_much_is_told() {
    let course = crate::sample::course();
    let note = |test: usize, cpu: u64, wall: u64| {
        let [cpu, wall] = [cpu, wall].map(Duration::from_millis);
        high_cpu_note(&crate::sample::all(&course)[test], &Run { cpu, wall, ..Run::default() })
    };
    let told = "computed for 1.8 of 3.1 s: does a thread poll without waiting? make sim \
                TEST=initial_2a names its line";
    assert_eq!(note(0, 1800, 3100).as_deref(), Some(told));
    assert_eq!(note(0, 800, 5200), None, "only four times what a correct solution needs");
    assert_eq!(note(0, 400, 500), None, "a short run on a busy machine");
    assert_eq!(note(4, 15_000, 15_000), None, "Lab 3 clients send requests without a pause");
}

#[test]
fn seeds_differ_and_are_short() {
    let seeds = [draw_seed(), draw_seed(), draw_seed()];
    assert!(seeds[0] != seeds[1] && seeds[1] != seeds[2]);
    assert!(seeds.iter().all(|seed| *seed <= u64::from(u32::MAX)));
}
