//! `lab test`: builds and runs the selected tests, on real threads or simulated, and prints the
//! results. `lab replay` shares the [`Session`].

use crate::cli::TestArguments;
use crate::dependencies;
use crate::exit::{Exit, Refusal};
use crate::log_topics;
use crate::progress::Progress;
use crate::report::console::Console;
use crate::report::json::{Document, JsonFile};
use crate::report::{failures, reached, summary, table, terminal};
use crate::run::artifacts::Artifacts;
use crate::run::cargo::{Cargo, Executables};
use crate::run::interrupt::Interrupt;
use crate::run::profile::Profile;
use crate::run::ranges::Ranges;
use crate::run::results::Results;
use crate::run::runner::{Runner, draw_seed};
use crate::run::schedule::{Job, JobEvent, Jobs, chunks, default_jobs, work_off};
use crate::run::verdict::Limits;
use crate::run::work::{End, Work};
use crate::select::{SelectedTest, all_of, in_processes, select};
use crate::tasks::workspace;
use crate::text::counted;
use course::{Course, MEMORY_MIB, Mode, Reference, Seeds, TIME_LIMIT_SECONDS, TestRequest};
use std::iter;
use std::ops::Range;
use std::path::Path;
use std::sync::Mutex;
use std::thread::available_parallelism;
use std::time::{Duration, Instant};

/// How much longer than its time limit a test's process may run. At the limit, the process reports
/// a failure by itself. If it is still running after this additional time, the runner kills it.
const GRACE: Duration = Duration::from_secs(15);

pub fn test(course: &Course, arguments: &TestArguments) -> Result<Exit, Refusal> {
    let tests = selected(course, arguments)?;
    dependencies::warn(&workspace());
    let json = arguments.json.as_deref().map(open_json).transpose()?;
    let session = Session::begin(course, arguments, tests)?;
    let mut results = Results::new(&session.tests, arguments.request.mode, arguments.runs());
    let run = session.build(session.profile()).and_then(|built| {
        session.clear(&built)?;
        let exit = session.run(&built, &mut results)?;
        Progress::note(&built.artifacts.root, &results);
        Ok(exit)
    });
    let exit = match &run {
        Ok(exit) => *exit,
        Err(refusal) => refusal.exit,
    };
    if let Some(json) = json {
        let document = Document::new(&results, session.jobs(), exit);
        json.write(&document)?;
    }
    run
}

pub fn selected<'c>(
    course: &'c Course,
    arguments: &TestArguments,
) -> Result<Vec<SelectedTest<'c>>, Refusal> {
    let tests = select(course, &arguments.selectors)?;
    if let Some(part) = &arguments.part {
        all_of(course, part, &tests)?;
    }
    match arguments.request.mode {
        Mode::Process => in_processes(tests),
        Mode::Os | Mode::Sim => Ok(tests),
    }
}

/// Checks that the results can be written. This is called before any test runs.
pub fn open_json(path: &Path) -> Result<JsonFile, Refusal> {
    let problem = |error| format!("cannot write the results to {}: {error}", path.display());
    Ok(JsonFile::create(path).map_err(problem)?)
}

/// One invocation of a command that runs tests.
pub struct Session<'s> {
    pub course: &'s Course,
    pub arguments: &'s TestArguments,
    pub tests: Vec<SelectedTest<'s>>,
    pub interrupt: Interrupt,
}

pub struct Built {
    pub executables: Executables,
    pub artifacts: Artifacts,
}

impl<'s> Session<'s> {
    /// Begins a session. From now on, Ctrl-C stops the runs, and the runner still prints the
    /// results.
    pub fn begin(
        course: &'s Course,
        arguments: &'s TestArguments,
        tests: Vec<SelectedTest<'s>>,
    ) -> Result<Session<'s>, Refusal> {
        let interrupt = Interrupt::watch()?;
        Ok(Session { course, arguments, tests, interrupt })
    }

    /// Returns how many tests run at a time, which is at most the number of runs. A simulated test
    /// keeps a core busy. Tests on real threads mostly sleep.
    pub fn jobs(&self) -> usize {
        let cores = available_parallelism().map_or(1, usize::from);
        let by_default = match self.arguments.request.mode {
            Mode::Os | Mode::Process => default_jobs(&self.tests, cores),
            Mode::Sim => cores,
        };
        let jobs = self.arguments.jobs.map_or(by_default, |jobs| jobs.get() as usize);
        jobs.min(self.tests.len().saturating_mul(self.arguments.runs() as usize))
    }

    pub fn profile(&self) -> Profile {
        Profile::of(self.arguments, &self.tests)
    }

    /// Checks the topics in `LOG`, then builds the test binaries.
    pub fn build(&self, profile: Profile) -> Result<Built, Refusal> {
        if let Some(filter) = &self.arguments.request.log_filter {
            log_topics::check(filter, &workspace())?;
        }
        let cargo = Cargo::new(&self.interrupt);
        let target = cargo.target_directory()?;
        let executables = cargo.build(&self.tests, profile, &target)?;
        let artifacts = Artifacts::open(&target).map_err(|error| Refusal {
            exit: Exit::KitFault,
            message: format!("cannot write to {}: {error}", target.join("lab").display()),
        })?;
        Ok(Built { executables, artifacts })
    }

    /// Removes the files that earlier invocations kept of these tests. Called only after a
    /// successful build.
    pub fn clear(&self, built: &Built) -> Result<(), Refusal> {
        let mut names = self.tests.iter().map(|selected| &selected.test.name);
        Ok(names.try_for_each(|name| built.artifacts.clear(name))?)
    }

    fn run(&self, built: &Built, results: &mut Results) -> Result<Exit, Refusal> {
        let mut console = Console::open();
        console.print(&self.heading());
        results.began = Instant::now();
        self.run_all(built, results, &mut console);
        console.close_live();
        if let Some(files) = failures::first(&results.tests).and_then(|run| run.files.as_ref())
            && files.exists()
        {
            // If this fails, the link still points to another failure.
            let _ = built.artifacts.point_latest_at(files);
        }
        let signal = self.interrupt.signal();
        console.print(&closing(results, signal, &console));
        console.print(&summary::beyond(results, self.course));
        Ok(results.exit(signal))
    }

    fn run_all(&self, built: &Built, results: &mut Results, console: &mut Console) {
        let nothing = Ranges::default();
        let work = self.work(built, &(0..self.arguments.runs().into()), |_| &nothing, false);
        let end = End::new(&self.interrupt, None);
        work.run(usize::MAX, None, &end, |event| match event {
            JobEvent::Started(job) => console.started(job, &self.tests[job.test], results),
            JobEvent::Tick => console.tick(results),
            JobEvent::Done(job, runs) => {
                for run in runs {
                    // A failure on a busy machine may not be the solution's fault.
                    let failed = run.verdict.is_failure() && run.why_again().is_none();
                    results.add(job.test, run);
                    console.done(job, results);
                    if failed && self.arguments.first {
                        end.come();
                    }
                }
                console.tick(results);
            }
        });
        while !end.has_come()
            && let Some((test, place)) = results.to_run_again()
        {
            self.run_again(&work.runner, test, place, results, console);
        }
        for test in &mut results.tests {
            test.given_up = work.runner.is_given_up(&test.selected.test.name);
        }
    }

    /// Repeats a run that failed on a busy machine, this time with nothing else running and with
    /// the same seed.
    fn run_again(
        &self,
        runner: &Runner,
        test: usize,
        place: usize,
        results: &mut Results,
        console: &mut Console,
    ) {
        let run = &results.tests[test].runs[place];
        let (number, seed, why) = (run.number, run.seed, run.why_again().unwrap_or_default());
        let job = Job { test, first: number, count: 1 };
        let work = |_| runner.run(&self.tests[test], number, Some(seed));
        work_off(iter::once(job), 1, work, |event| match event {
            JobEvent::Started(job) => console.started_again(job, &why, results),
            JobEvent::Tick => console.tick(results),
            JobEvent::Done(job, again) => {
                console.done_again(job, &again, results);
                results.add_again(test, place, again);
            }
        });
    }

    /// Returns the remaining runs in `part`. `done` returns the finished runs of a test.
    pub fn work<'w>(
        &'w self,
        built: &'w Built,
        part: &Range<u64>,
        done: impl Fn(usize) -> &'w Ranges,
        is_stress: bool,
    ) -> Work<'w> {
        let (mode, workers) = (self.arguments.request.mode, self.jobs());
        let runs = u32::try_from(part.end - part.start).unwrap_or(u32::MAX);
        let chunks = chunks(&self.tests, mode, runs, workers).into_iter();
        let jobs = Jobs::left(part, chunks.map(|(test, chunk)| (test, chunk, done(test))));
        let runner = Runner { is_stress, ..self.runner(built) };
        Work { tests: &self.tests, runner, workers, jobs: Mutex::new(jobs) }
    }

    /// Returns what runs these tests. Without seeds, each simulated test draws one.
    pub fn runner<'r>(&'r self, built: &'r Built) -> Runner<'r> {
        let seeds = || self.arguments.request.seeds.unwrap_or_else(|| Seeds::one(draw_seed()));
        Runner {
            executables: &built.executables,
            supervisor: &self.interrupt.supervisor,
            artifacts: &built.artifacts,
            limits: self.limits(),
            request: self.arguments.request.clone(),
            seed: self.arguments.seed,
            seeds: self.tests.iter().map(|_| seeds()).collect(),
            keep: self.arguments.keep,
            check_determinism: self.arguments.check_determinism,
            is_stress: false,
            kinds: Mutex::default(),
        }
    }

    fn limits(&self) -> Limits {
        let TestRequest { time_limit_seconds, memory_mib, .. } = self.arguments.request;
        let time = time_limit_seconds.unwrap_or(TIME_LIMIT_SECONDS).get();
        let memory_mib = memory_mib.unwrap_or(MEMORY_MIB).get().into();
        Limits { time: Duration::from_secs(time.into()), grace: GRACE, memory_mib }
    }

    fn heading(&self) -> String {
        let (runs, jobs) = (self.arguments.runs(), self.jobs());
        let tests = counted(self.tests.len(), "test");
        let twice = if self.arguments.check_determinism { " twice" } else { "" };
        let mode = self.arguments.request.mode;
        let how = match mode {
            Mode::Sim => format!(", simulated{twice}"),
            Mode::Process if runs == 1 => String::from(", each server in its own process"),
            Mode::Process | Mode::Os => String::new(),
        };
        let (times, figures) = match (runs, self.arguments.request.seeds) {
            (1, _) => (String::new(), format!(" {}", summary::figures(&self.tests))),
            (_, Some(seeds)) => (format!(", {runs} seeds each ({seeds})"), String::new()),
            _ => (format!(", {runs} runs each"), String::new()),
        };
        let virtual_time =
            if runs == 1 && mode == Mode::Sim { " Seconds are virtual." } else { "" };
        format!("{tests}{times}{how}, {jobs} at a time.{figures}{virtual_time}\n")
    }
}

fn closing(results: &Results, signal: Option<i32>, console: &Console) -> String {
    let mut text = String::from("\n");
    let width = terminal::width();
    if results.runs > 1 {
        text += &table::table(&table::records(results), console.colors, width);
        text += &summary::notes(results);
        text += "\n";
    }
    text += &failures::reports(results, console.colors, width);
    if results.many_seeds() {
        let reached = reached::lines(results, &Reference::load());
        if !reached.is_empty() {
            text += &format!("{reached}\n");
        }
    }
    text += &summary::points(results);
    text + &summary::closing(results, signal, console.colors)
}
