//! `lab shrink`: makes a simulated failure smaller. A test process looks for the smaller run
//! (`kit/harness/src/graded/shrink.rs`). The runner then simulates that run again, with its log,
//! and keeps it with the nearest run that passes.

mod target;

use crate::cli::requests::TestArguments;
use crate::commands::replay::{SHRUNK_FILE, matching_kept_choices};
use crate::report::console::Console;
use crate::report::diagnose::Inquiry;
use crate::report::diagnosis::{Section, draw_sections};
use crate::report::failure::Failure;
use crate::run::artifacts::{CHOICES_FILE, RunFiles, RunId};
use crate::run::profile::Profile;
use crate::run::reproduce::command_to_reproduce;
use crate::run::runner::Runner;
use crate::run::select::{SelectedTest, select};
use crate::run::session::{BuildOutput, Session};
use crate::run::simulate::LoggedRun;
use course::{
    ChoicesFile, Course, Divergence, Error, Exit, MAKE, RaceSearch, Result, Run, RunSize,
    RunVerdict, Seeds, ShrinkResult, TestRequest,
};
use std::fs;
use std::io;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};
use trace::file;
use viewer::PASSING_FILE;

/// How often a long search reports its progress.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// How much longer the search may take than a test. The process itself stops searching before that.
const SEARCH_TIME: Duration = Duration::from_secs(120);

/// At most this many choices of a schedule are printed. `shrunk.json` contains the others.
const MAX_PRINTED_CHOICES: usize = 10;

/// Looks for a smaller run that fails like the one that the arguments name, or the last one.
pub(crate) fn shrink(course: &Course, arguments: &TestArguments) -> Result<Exit> {
    let arguments = &target::complete(course, arguments)?;
    let tests = select(course, &arguments.selectors)?;
    let seed = arguments.request.seeds.filter(|seeds| seeds.count() == Some(1)).map(Seeds::last);
    let plain = !arguments.check_determinism;
    let ([selected], Some(seed), true) = (tests.as_slice(), seed, plain) else {
        let needed = course::translated(&format!(
            "shrink needs one test and its seed: {MAKE} shrink TEST=figure_8_2c SEED=417"
        ));
        return Err(Error::usage(needed));
    };
    let selected = *selected;
    let session = Session::begin(arguments, tests)?;
    let built = session.build(Profile::for_search(session.arguments))?;
    let search = ShrinkSearch { session: &session, built: &built, selected, seed };
    match search.run()? {
        Some(text) => Console::open().print(&text),
        None => return Ok(Exit::Interrupted(session.interrupt.signal().unwrap_or_default())),
    }
    // The command succeeded, because it found what the user asked for.
    Ok(Exit::Passed)
}

struct ShrinkSearch<'s> {
    session: &'s Session<'s>,
    built: &'s BuildOutput,
    selected: SelectedTest<'s>,
    seed: u64,
}

impl ShrinkSearch<'_> {
    /// Returns the text to print, or `None` if all runs were stopped.
    fn run(&self) -> Result<Option<String>> {
        let run = RunId { shrunk: true, ..RunId::simulated(&self.selected.test.name, self.seed) };
        let found = self.built.artifacts.begin(&run)?;
        let Some(given) = self.search(&found)? else { return Ok(None) };
        if self.session.interrupt.signal().is_some() {
            return Ok(None);
        }
        let (name, seed) = (&self.selected.test.name, self.seed);
        if given.verdict == RunVerdict::Pass {
            return Err(Error::usage(format!(
                "{name} passes with seed {seed}: there is nothing to shrink. {MAKE} sim \
                 TEST={name} SEEDS=1000 looks for seeds that fail"
            )));
        }
        let Ok(shrunk) = ShrinkResult::read(&found.file(SHRUNK_FILE)) else {
            let (word, what) = (given.verdict, given.what.unwrap_or_default());
            return Err(Error::usage(format!(
                "cannot shrink {name} with seed {seed}: {word} {what}"
            )));
        };
        let kept = self.keep(&run, &found, shrunk)?;
        let Some((mut smaller, shrunk)) = kept else { return Ok(None) };
        let on_race = self.find_race(&mut smaller, &shrunk.to);
        Ok(Some(self.report(&smaller, &shrunk, on_race)))
    }

    /// Adds its race to a run. Without one, returns how the search has ended.
    fn find_race(&self, run: &mut Run, size: &RunSize) -> Option<&'static str> {
        const UNFINISHED: &str = "the search for a race has proved nothing";
        eprintln!("checking whether the failure needs a paused thread");
        let runner = self.session.runner(self.built);
        match runner.find_race_thoroughly(&self.selected, run, self.built.profile) {
            Some(RaceSearch::Unfinished) => Some(UNFINISHED),
            None if self.session.interrupt.signal().is_some() => Some(UNFINISHED),
            // The list of the remaining choices shows that pause, which is evidence of its own.
            None if size.late + size.preemptions == 1 => None,
            None => Some("the kit found no evidence of a race, which does not rule one out"),
            found => {
                run.race = found;
                None
            }
        }
    }

    /// Starts a test process that searches for a smaller run, and prints its progress.
    fn search(&self, found: &RunFiles) -> io::Result<Option<Run>> {
        let mut runner = self.session.runner(self.built);
        runner.limits.grace += SEARCH_TIME;
        let earlier = RunId::simulated(&self.selected.test.name, self.seed);
        let earlier = self.built.artifacts.kept_files_of(&earlier);
        let seeds = Seeds::one(self.seed);
        let kept = earlier.and_then(|it| matching_kept_choices(&it, self.session, seeds));
        runner.request.follow = self.session.arguments.choices.clone().or(kept);
        runner.request.shrink = Some(found.file(""));
        let done = AtomicBool::new(false);
        thread::scope(|scope| {
            scope.spawn(|| print_progress(&found.file("progress.txt"), &done));
            let result = runner.shrink(&self.selected, self.seed, found);
            done.store(true, Ordering::Relaxed);
            result
        })
    }

    /// Simulates the smaller run again, and the nearest run that passes, and keeps both.
    fn keep(
        &self,
        run: &RunId,
        found: &RunFiles,
        mut shrunk: ShrinkResult,
    ) -> io::Result<Option<(Run, ShrinkResult)>> {
        let passing = found.file("passing.txt");
        let passing = if passing.exists() { self.simulate_with_log(&passing)? } else { None };
        // The next run may replace these files, so they are read first.
        let events = passing.and_then(|passing| fs::read(passing.files.file(file::NAME)).ok());
        let Some(LoggedRun { files, mut result }) =
            self.simulate_with_log(&found.file(CHOICES_FILE))?
        else {
            return Ok(None);
        };
        if let Some(events) = events {
            fs::write(files.file(PASSING_FILE), events)?;
            shrunk.parting = find_divergence(&files.file(file::NAME), &files.file(PASSING_FILE));
        }
        shrunk.write(&files.file(SHRUNK_FILE))?;
        result.needs_choices = true;
        result.files = Some(self.built.artifacts.replace(files, run)?);
        Ok(Some((result, shrunk)))
    }

    /// Simulates the run with these choices, and keeps its log.
    fn simulate_with_log(&self, choices: &Path) -> io::Result<Option<LoggedRun>> {
        let header = ChoicesFile::read(choices).map_err(io::Error::other)?.header;
        let simulation = header.simulation().map_err(io::Error::other)?;
        let runner = self.session.runner(self.built);
        let follow = Some(choices.to_owned());
        let request = TestRequest { simulation, follow, ..runner.request.clone() };
        let runner = Runner { request, ..runner };
        runner.simulate_with_log(&self.selected, Seeds::one(header.seed))
    }

    /// Reports the failure of the smaller run, then how that run differs from the original.
    fn report(&self, smaller: &Run, shrunk: &ShrinkResult, on_race: Option<&str>) -> String {
        let ShrinkSearch { session, built, selected, seed } = self;
        let mut reduction = describe_reduction(&shrunk.from, &shrunk.to);
        if shrunk.to.seed != *seed {
            reduction += &format!(", with seed {} instead of {seed}", shrunk.to.seed);
        }
        let mut notes = vec![Section::new(reduction)];
        if !shrunk.schedule.is_empty() {
            let mut choices = Section::new("these choices of the scheduler remain:")
                .with_lines(shrunk.schedule.iter().take(MAX_PRINTED_CHOICES));
            if shrunk.schedule.len() > MAX_PRINTED_CHOICES {
                choices.add("", format!("... and more, in {SHRUNK_FILE}"));
            }
            notes.push(choices);
        }
        notes.extend(passing_run_line(shrunk).map(Section::new));
        notes.extend(on_race.map(Section::new));
        let again = command_to_reproduce(selected, smaller);
        notes.push(Section::new("this repeats the smaller run:").with_text_to_copy(again));
        let inquiry = Inquiry { session, built, selected };
        inquiry.follow(smaller);
        let step = inquiry.failed_step();
        let failure = Failure { step: step.as_ref(), ..Failure::new(selected, smaller) };
        let screen = session.screen();
        let diagnosis = failure.report(screen.width).diagnosis;
        // The schedule may be long, so it comes first.
        let notes = draw_sections(&notes, screen.width);
        format!("{notes}\n{}", failure.screen(&diagnosis, Console::open().colors, screen))
    }
}

fn find_divergence(failing: &Path, passing: &Path) -> Option<Divergence> {
    let (failing, passing) = (file::read(failing).ok()?, file::read(passing).ok()?);
    let (event, other) = viewer::parting(&failing, &passing)?;
    let (parts_at, event, passing_event) = (event.at.as_secs_f64(), event.number, other.number);
    Some(Divergence { parts_at, event, passing_event })
}

/// Prints the progress that the process writes to a file, every two seconds.
fn print_progress(file: &Path, done: &AtomicBool) {
    let (mut told, mut last) = (Instant::now(), String::new());
    while !done.load(Ordering::Relaxed) {
        thread::sleep(PROGRESS_INTERVAL / 40);
        if told.elapsed() < PROGRESS_INTERVAL {
            continue;
        }
        told = Instant::now();
        if let Ok(progress) = fs::read_to_string(file)
            && progress != last
        {
            eprintln!("{progress}");
            last = progress;
        }
    }
}

/// Describes how a run is smaller: "also on a reliable network, without late threads, with 14 of
/// 3812 preemptions, after 2.1 s of virtual time instead of 9.8 s".
fn describe_reduction(from: &RunSize, to: &RunSize) -> String {
    let mut parts = Vec::new();
    if to.reliable_network && !from.reliable_network {
        parts.push(String::from("also on a reliable network"));
    }
    if to.none_slow && !from.none_slow {
        parts.push(String::from("without slow services and disks"));
    }
    parts.extend(reduction_phrase("late threads", from.late, to.late));
    parts.extend(reduction_phrase("preemptions", from.preemptions, to.preemptions));
    parts.extend(reduction_phrase("other choices", from.other_choices, to.other_choices));
    let [before, after] = [from, to].map(|size| format!("{:.1} s", size.virtual_seconds));
    if before != after {
        parts.push(format!("after {after} of virtual time instead of {before}"));
    }
    if parts.is_empty() {
        return String::from("no smaller run was found");
    }
    format!("the test fails {}", parts.join(", "))
}

fn reduction_phrase(what: &str, from: usize, to: usize) -> Option<String> {
    match to {
        0 => (from > 0).then(|| format!("without {what} (there were {from})")),
        _ => Some(format!("with {to} of {from} {what}")),
    }
}

/// Describes where the nearest run that passes diverges from the smaller run.
fn passing_run_line(shrunk: &ShrinkResult) -> Option<String> {
    let (seed, parting) = (shrunk.passing_seed?, shrunk.parting?);
    let which = match seed == shrunk.to.seed {
        true => String::from("without the last choice that matters"),
        false => format!("with seed {seed}, the most similar run"),
    };
    let event = parting.event;
    let at = parting.parts_at;
    Some(format!(
        "it passes {which}: the runs differ from {at:.6} s on, event {event} ({PASSING_FILE})"
    ))
}
