//! `lab replay`: repeats one run of one test with its whole log. It simulates a seed again, or
//! follows the record of a run on real threads. With `BACKEND=threads`, it also prints the command
//! line that repeats the run under a debugger. If a seed fails only after other seeds in the same
//! process, `--seeds` lists them all.

mod notes;
mod recorded;

pub(crate) use recorded::replay_and_keep;

use crate::cli::requests::TestArguments;
use crate::commands::test::test;
use crate::learner::progress::Progress;
use crate::report::color::Colors;
use crate::report::console::Console;
use crate::report::diagnose::Inquiry;
use crate::report::diagnosis::draw_sections;
use crate::report::json::TestReportJson;
use crate::report::json_file::open_json;
use crate::report::text::{counted, short, without_controls};
use crate::report::{one_run, steps, terminal, unsafe_step};
use crate::run::artifacts::{CHOICES_FILE, LOG_FILE, OUTCOME_FILE, RECORD_FILE, RunFiles, RunId};
use crate::run::kept_runs;
use crate::run::process::TestProcess;
use crate::run::profile::{Profile, WHY_REPEATS_ARE_OPTIMIZED};
use crate::run::results::Results;
use crate::run::runner::Runner;
use crate::run::select::{SelectedTest, check_known, select};
use crate::run::session::Session;
use crate::run::simulate::LoggedRun;
use course::{
    ChoicesFile, ChoicesHeader, Course, Error, Exit, MAKE, Mode, RecordFile, Result, Run,
    RunVerdict, SeedLog, Seeds, TestRequest,
};
use notes::{
    dropped_choices_note, earlier_failure_note, final_summary, origin_lines, whole_report,
};
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Instant;
use viewer::PASSING_FILE;

/// Without `LOG`, a replay prints at most this many lines from the end of its log.
const MAX_LOG_LINES: usize = 500;

/// The files that are kept next to the log of a smaller run.
const SHRINK_RESULT_FILES: [&str; 2] = [SHRUNK_FILE, PASSING_FILE];
pub(crate) const SHRUNK_FILE: &str = "shrunk.json";

fn usage_error() -> Error {
    Error::usage(course::translated(&format!(
        "replay needs one test and its seed: {MAKE} replay TEST=figure_8_2c SEED=417 (without \
         them, it replays the last failure)"
    )))
}

fn no_failure_error() -> Error {
    Error::usage(format!(
        "no failure has been recorded yet: repeat this command after a test has failed, or name a \
         test and its seed, as in {MAKE} replay TEST=name SEED=417"
    ))
}

pub(crate) fn replay(course: &Course, arguments: &TestArguments) -> Result<Exit> {
    let is_last = arguments.choices.is_none()
        && arguments.request.seeds.is_none()
        && last_kept(course, &arguments.selectors, CHOICES_FILE).is_none();
    let last_record = is_last.then(|| last_kept(course, &arguments.selectors, RECORD_FILE));
    let named_record = arguments.choices.clone().filter(|file| RecordFile::is_record(file));
    if let Some(record) = named_record.or(last_record.flatten()) {
        return recorded::replay(course, arguments, &record);
    }
    if is_last && let Some((name, seed)) = last_on_real_threads(course, &arguments.selectors) {
        eprintln!(
            "{name} failed on real threads, so it runs on real threads again. Seed {seed} repeats \
             the network's faults. The order of the threads may differ, because it has no record."
        );
        let (selectors, seed, keep) = (vec![name], Some(seed), true);
        let mut arguments = TestArguments { selectors, seed, keep, ..arguments.clone() };
        arguments.request.mode = Mode::Os;
        return test(course, &arguments, &[]);
    }
    let (arguments, shrunk_from) = &with_choices(course, arguments.clone())?;
    let tests = select(course, &arguments.selectors)?;
    let (seeds, check) = (arguments.request.seeds, arguments.check_determinism);
    // A scenario file describes its run, so any seed will do.
    let seeds = seeds.or_else(|| tests.first()?.test.scenario.as_ref().map(|_| Seeds::one(0)));
    let ([selected], Some(seeds), false) = (tests.as_slice(), seeds, check) else {
        return Err(usage_error());
    };
    let selected = *selected;
    let json = open_json(arguments.json.as_deref())?;
    let session = Session::begin(arguments, tests)?;
    let mut results = Results::new(&session.tests, Mode::Sim, 1);
    let replay = Replay { session: &session, selected, seeds, shrunk_from: *shrunk_from };
    let text = replay.run(&mut results)?;
    let text = text + &steps::steps_without_effect(&results);
    let exit = results.exit(session.interrupt.signal());
    Console::open().print(&text);
    if let Some(json) = json {
        json.write(&TestReportJson::new(&results, 1, exit))?;
    }
    Ok(exit)
}

/// Simulates one seed of one test with its whole log, without a report. Returns the run's folder.
pub(crate) fn simulate_and_keep(course: &Course, arguments: &TestArguments) -> Result<PathBuf> {
    let session = Session::begin(arguments, select(course, &arguments.selectors)?)?;
    let ([selected], Some(seeds)) = (session.tests.as_slice(), arguments.request.seeds) else {
        return Err(usage_error());
    };
    let built = session.build(session.profile())?;
    let played = session.runner(&built).simulate_with_log(selected, seeds)?;
    let played = played.filter(|played| played.result.verdict != RunVerdict::Stopped);
    let files = played.ok_or_else(|| Error::stopped("the simulation was stopped"))?.files;
    Ok(built.artifacts.replace(files, &RunId::simulated(&selected.test.name, seeds.last()))?)
}

struct Replay<'r> {
    session: &'r Session<'r>,
    selected: SelectedTest<'r>,
    /// The last seed is replayed. The seeds before it run first, in the same process.
    seeds: Seeds,
    /// For a run that `lab shrink` found, the seed of the original failure.
    shrunk_from: Option<u64>,
}

impl Replay<'_> {
    /// Adds the run to the results, and returns the text to print.
    fn run(&self, results: &mut Results) -> Result<String> {
        let has_real_threads = self.session.arguments.request.simulation.has_real_threads();
        let profile = if has_real_threads { Profile::Debugger } else { self.session.profile() };
        self.run_in(profile, results)
    }

    fn run_in(&self, profile: Profile, results: &mut Results) -> Result<String> {
        let built = self.session.build(profile)?;
        results.began = Instant::now();
        let mut runner = self.session.runner(&built);
        let (name, is_smaller) = (&self.selected.test.name, self.shrunk_from.is_some());
        let seed = self.shrunk_from.unwrap_or(self.seeds.last());
        let which = RunId { shrunk: is_smaller, ..RunId::simulated(name, seed) };
        let earlier = built.artifacts.kept_files_of(&which);
        runner.request.follow = match &self.session.arguments.choices {
            None => earlier
                .as_ref()
                .and_then(|files| matching_kept_choices(files, self.session, self.seeds)),
            chosen => chosen.clone(),
        };
        let before = earlier.as_ref().and_then(|files| read_outcome(&files.file(OUTCOME_FILE)));
        let earlier_hash = before.as_ref().and_then(Run::hash);
        runner.request.ends_repeats =
            profile == Profile::Unoptimized && self.session.arguments.optimized.is_none();
        let mut played = runner.simulate_with_log(&self.selected, self.seeds)?;
        let has_passed = played.as_ref().is_some_and(|it| it.result.verdict == RunVerdict::Pass);
        let has_dropped_choices = has_passed && self.drop_choices_that_hide_failure(&mut runner)?;
        if has_dropped_choices {
            played = runner.simulate_with_log(&self.selected, self.seeds)?;
        }
        if played.as_ref().is_some_and(|played| runner.was_cut_short(&played.result)) {
            eprintln!("{WHY_REPEATS_ARE_OPTIMIZED}");
            // Both builds use the same folder for this invocation.
            drop((played, runner));
            drop(built);
            return self.run_in(Profile::Optimized, results);
        }
        let Some(LoggedRun { files, result: mut run }) = played else { return Ok(String::new()) };
        if let Some(earlier) = earlier.filter(|_| run.hash() == earlier_hash) {
            copy_shrink_results(&earlier, &files)?;
        }
        let kept = built.artifacts.replace(files, &which)?;
        (run.files, run.number, run.needs_choices) = (Some(kept), 1, is_smaller);
        let followed = runner.request.follow.as_deref().and_then(|it| ChoicesFile::read(it).ok());
        let origin = |it: ChoicesFile| origin_lines(&it.header.kit, it.header.processor.as_deref());
        let mut notes = final_summary(&run, earlier_hash);
        notes.extend(followed.map(origin).unwrap_or_default());
        notes.extend(has_dropped_choices.then(dropped_choices_note));
        let is_whole = runner.request.log_filter.is_some();
        let log = run.files.as_deref().map(|kept| log_to_print(&kept.join(LOG_FILE), is_whole));
        let text = match run.verdict {
            RunVerdict::Pass => {
                Progress::forget(&built.artifacts.root, &self.selected, &run);
                let kept =
                    run.files.as_ref().filter(|_| unsafe_step::is_sought_in(self.selected.part));
                let warning =
                    kept.and_then(|kept| unsafe_step::warning(&kept.join(trace::file::NAME)));
                notes.extend(before.and_then(|run| earlier_failure_note(name, &run)));
                let screen = terminal::screen_of_failure();
                one_run::passed_lines(&run)
                    + &draw_sections(&notes, terminal::width())
                    + &warning.map_or_else(String::new, |it| it.draw(Colors::for_stdout(), screen))
            }
            _ => {
                let inquiry =
                    Inquiry { session: self.session, built: &built, selected: &self.selected };
                whole_report(&inquiry, &mut run, notes)
            }
        };
        results.add(0, run);
        Ok(log.unwrap_or_default() + &text + &self.debugger_commands(&runner)?)
    }

    /// The kept choices of a seed may be those of older code, and pass with this code. Other
    /// commands run the seed without them, and may have printed this replay for a failure of that
    /// run. If there is such a failure, the runner stops following the choices.
    fn drop_choices_that_hide_failure(&self, runner: &mut Runner) -> io::Result<bool> {
        if self.session.arguments.choices.is_some() || runner.request.follow.is_none() {
            return Ok(false);
        }
        let kept = runner.request.follow.take();
        let has_failed = runner.fails_by_seed(&self.selected, self.seeds)?;
        runner.request.follow = kept.filter(|_| !has_failed);
        Ok(has_failed)
    }

    /// Returns the command lines for two debuggers if `BACKEND=threads` is set, or else nothing.
    fn debugger_commands(&self, runner: &Runner) -> Result<String> {
        if !self.session.arguments.request.simulation.has_real_threads() {
            return Ok(String::new());
        }
        let seeds = Some(self.seeds);
        let request = TestRequest { seeds, only_last: true, ..runner.request.clone() };
        Ok(debugger_commands(&runner.process(&self.selected, request)?))
    }
}

fn debugger_commands(process: &TestProcess) -> String {
    let with = |(name, start)| format!("under {name}:\n{}\n", process.debugger_command_line(start));
    format!("\n{}", labos::shell::DEBUGGERS.map(with).join("\nor "))
}

/// Completes the arguments from the file of choices, if there is one. If the user names neither a
/// file nor a seed, this is the file of the last failure. For a run that `lab shrink` found, also
/// returns the seed of the original failure.
pub(crate) fn with_choices(
    course: &Course,
    mut arguments: TestArguments,
) -> Result<(TestArguments, Option<u64>)> {
    if arguments.choices.is_none() && arguments.request.seeds.is_none() {
        arguments.choices = last_kept(course, &arguments.selectors, CHOICES_FILE);
    }
    let Some(file) = &arguments.choices else {
        if arguments.selectors.is_empty() {
            // A process that dies leaves no choices, but the name of its folder has the seed.
            let (test, seed) = last_simulated(&arguments)?;
            arguments.selectors = vec![test];
            arguments.request.seeds = Some(Seeds::one(seed));
        }
        return Ok((arguments, None));
    };
    let header = ChoicesFile::read(file)?.header;
    let is_other = |given: &Seeds| *given != Seeds::one(header.seed);
    if arguments.selectors.iter().any(|given| !header.test.starts_with(given.as_str()))
        || arguments.request.seeds.as_ref().is_some_and(is_other)
    {
        check_known(course, &arguments.selectors)?;
        let ChoicesHeader { test, seed, .. } = &header;
        let file = file.display();
        let message = "leave out TEST and SEED";
        return Err(Error::usage(format!(
            "{file} contains the choices of {test} with seed {seed}: {message}"
        )));
    }
    let simulation = header.simulation()?;
    arguments.request.simulation = simulation.on_backend_of(&arguments.request.simulation);
    arguments.request.mode = Mode::Sim;
    // The seed alone does not generate a scenario that a hunt has shrunk. In another release, it
    // may not even generate the original.
    let is_of_other_release =
        header.kit != course::version() && file.with_file_name(scenario::FILE_NAME).exists();
    let is_hunt = course.test(&header.test).is_some_and(|(part, _)| part.is_hunt());
    if is_hunt && (header.shrunk_from.is_some() || is_of_other_release) {
        arguments.request.scenario = Some(stored_scenario(file, &header)?);
    }
    arguments.selectors = vec![header.test];
    arguments.request.seeds = Some(Seeds::one(header.seed));
    // The path must be absolute, because the process that reads the file runs in another directory.
    arguments.choices = Some(
        labos::files::canonical(file).map_err(|error| error.to_string()).map_err(Error::usage)?,
    );
    Ok((arguments, header.shrunk_from))
}

/// Returns a file with the scenario that these choices belong to.
fn stored_scenario(choices: &Path, header: &ChoicesHeader) -> Result<PathBuf> {
    let mut file = choices.with_file_name(scenario::FILE_NAME);
    let is_in_its_folder = choices.file_name() == Some(CHOICES_FILE.as_ref()) && file.is_file();
    if let Some(text) = header.scenario.as_ref().filter(|_| !is_in_its_folder) {
        let folder = kept_runs::folder()?;
        fs::create_dir_all(&folder)?;
        file = folder.join(format!("replayed-{}-{}.txt", header.test, header.seed));
        fs::write(&file, text)?;
    }
    let advice = "this record does not contain its scenario, so copy its whole folder";
    let missing = |error| format!("cannot read {}: {error}; {advice}", file.display());
    labos::files::canonical(&file).map_err(missing).map_err(Error::usage)
}

fn last_simulated(arguments: &TestArguments) -> Result<(String, u64)> {
    if kept_runs::failed_step().is_some() {
        kept_runs::latest()?;
    }
    let last = kept_runs::latest_test_and_run().filter(|_| arguments.request.seeds.is_none());
    let seed_of = |(test, run): (_, String)| Some((test, run.strip_prefix("seed-")?.parse().ok()?));
    last.and_then(seed_of).ok_or_else(no_failure_error)
}

/// Returns the test and the seed of the last failure, if it happened on real threads. If `words`
/// name a test, the failure must belong to it.
fn last_on_real_threads(course: &Course, words: &[String]) -> Option<(String, u64)> {
    let (test, run) = kept_runs::latest_test_and_run()?;
    let is_meant = words.is_empty()
        || matches!(select(course, words).ok()?.as_slice(), [only] if only.test.name == test);
    let seed = RunId::seed_in_directory_name(&run)?;
    is_meant.then_some((test, seed))
}

/// Returns the file with this name of the run that was kept last. If `words` name a test, the run
/// must belong to it.
pub(crate) fn last_kept(course: &Course, words: &[String], name: &str) -> Option<PathBuf> {
    if words.is_empty() {
        return Some(kept_runs::latest().ok()?.join(name)).filter(|file| file.is_file());
    }
    let tests = select(course, words).ok()?;
    let [only] = tests.as_slice() else { return None };
    kept_runs::newest(&only.test.name, name)
}

/// Returns the choices that were kept with a seed's failure. They reproduce the run even after
/// small changes to the code. Returns `None` if the user asks for other settings or for several
/// seeds.
pub(crate) fn matching_kept_choices(
    files: &RunFiles,
    session: &Session,
    seeds: Seeds,
) -> Option<PathBuf> {
    let ChoicesFile { header, .. } = ChoicesFile::read(&files.file(CHOICES_FILE)).ok()?;
    let asked = &session.arguments.request.simulation;
    let simulation = header.simulation().ok()?.on_backend_of(asked);
    (seeds.count() == Some(1) && simulation == *asked).then(|| files.file(CHOICES_FILE))
}

/// Copies the files next to the log of a smaller run. Call this only if the replay behaved
/// identically.
fn copy_shrink_results(earlier: &RunFiles, files: &RunFiles) -> io::Result<()> {
    let mut there = SHRINK_RESULT_FILES.into_iter().filter(|name| earlier.file(name).exists());
    there.try_for_each(|name| fs::copy(earlier.file(name), files.file(name)).map(drop))
}

fn read_outcome(outcome: &Path) -> Option<Run> {
    SeedLog::read(outcome).ok()?.ended.pop()
}

/// Returns a log, or only its last lines if it is long and not wanted whole.
fn log_to_print(path: &Path, is_whole: bool) -> String {
    let Ok(log) = fs::read(path) else { return String::new() };
    let log = without_controls(&String::from_utf8_lossy(&log));
    let left_out = if is_whole { 0 } else { log.lines().count().saturating_sub(MAX_LOG_LINES) };
    let mut text = match left_out {
        0 => String::new(),
        _ => format!("[{} in {}]\n", counted(left_out, "earlier line"), short(path).display()),
    };
    text.extend(log.lines().skip(left_out).flat_map(|line| [line, "\n"]));
    text + "\n"
}
