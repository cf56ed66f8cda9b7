//! `lab replay` for a run on real threads: follows its record.

use super::notes::{log_note, origin_lines, whole_report};
use super::{debugger_commands, log_to_print};
use crate::cli::requests::TestArguments;
use crate::report::console::Console;
use crate::report::diagnose::Inquiry;
use crate::report::diagnosis::{Section, draw_sections};
use crate::report::json::TestReportJson;
use crate::report::json_file::open_json;
use crate::report::{one_run, terminal};
use crate::run::artifacts::{LOG_FILE, RECORD_FILE};
use crate::run::profile::Profile;
use crate::run::results::Results;
use crate::run::select::{SelectedTest, check_known, select};
use crate::run::session::{BuildOutput, Session};
use crate::run::simulate::LoggedRun;
use course::{
    Course, Error, Exit, Mode, RecordFile, RecordHeader, Result, Run, RunRecord, RunVerdict, Seeds,
};
use std::fs;
use std::path::{Path, PathBuf};

/// The replay of a record that this kit can follow.
struct Replay<'r> {
    session: Session<'r>,
    record: &'r Path,
    header: RecordHeader,
}

pub(crate) fn replay(course: &Course, given: &TestArguments, record: &Path) -> Result<Exit> {
    let (arguments, header) = arguments_for(course, given, record)?;
    let json = open_json(arguments.json.as_deref())?;
    let session = Session::begin(&arguments, select(course, &arguments.selectors)?)?;
    let replay = Replay { session, record, header };
    let mut results = Results::new(&replay.session.tests, Mode::Os, 1);
    let text = replay.run(&mut results)?;
    let exit = results.exit(replay.session.interrupt.signal());
    Console::open().print(&text);
    if let Some(json) = json {
        json.write(&TestReportJson::new(&results, 1, exit))?;
    }
    Ok(exit)
}

/// Replays a record without a report, and returns the folder with its whole log.
pub(crate) fn replay_and_keep(
    course: &Course,
    given: &TestArguments,
    record: &Path,
) -> Result<PathBuf> {
    let (arguments, header) = arguments_for(course, given, record)?;
    let session = Session::begin(&arguments, select(course, &arguments.selectors)?)?;
    let built = session.build(session.profile())?;
    let versions = origin_lines(&header.kit, header.processor.as_deref());
    let versions = draw_sections(&versions, terminal::width());
    let replayed = Replay { session, record, header }.follow(&built)?;
    let (run, _) = replayed.ok_or_else(|| Error::stopped("the replay was stopped"))?;
    let problem = format!("{}\n{versions}", run.what.unwrap_or_default());
    run.files.ok_or_else(|| Error::usage(problem.trim_end().to_owned()))
}

/// Returns the arguments with the test and the settings of the record.
fn arguments_for(
    course: &Course,
    given: &TestArguments,
    record: &Path,
) -> Result<(TestArguments, RecordHeader)> {
    let header = RecordFile::read(record)?.header;
    let RecordHeader { test, seed, .. } = &header;
    let file = record.display();
    if course.test(test).is_none() {
        let test = test.escape_debug();
        return Err(Error::usage(format!(
            "{file} is a record of {test}, a test that this workspace lacks"
        )));
    }
    check_known(course, &given.selectors)?;
    let is_other_test = |words: &[String]| {
        !select(course, words).is_ok_and(|tests| tests.iter().any(|it| it.test.name == *test))
    };
    let is_other_seed = |given: Seeds| given != Seeds::one(*seed);
    if !given.selectors.is_empty() && is_other_test(&given.selectors)
        || given.request.seeds.is_some_and(is_other_seed)
    {
        let advice = "leave out TEST and SEED";
        return Err(Error::usage(format!(
            "{file} is a record of {test} with seed {seed}: {advice}"
        )));
    }
    let recorded =
        header.request().map_err(|problem| format!("{file}: {problem}")).map_err(Error::usage)?;
    let mut arguments = TestArguments { selectors: vec![test.clone()], ..given.clone() };
    let request = &mut arguments.request;
    request.mode = Mode::Os;
    request.time_limit_seconds = recorded.time_limit_seconds;
    request.memory_mib = recorded.memory_mib;
    request.facts = recorded.facts;
    request.scenario = recorded.scenario;
    Ok((arguments, header))
}

impl Replay<'_> {
    fn selected(&self) -> &SelectedTest<'_> {
        &self.session.tests[0]
    }

    /// Adds the run to the results, and returns the text to print.
    fn run(&self, results: &mut Results) -> Result<String> {
        let is_for_debugger = self.session.arguments.request.simulation.has_real_threads();
        let profile = if is_for_debugger { Profile::Debugger } else { self.session.profile() };
        let built = self.session.build(profile)?;
        let Some((mut run, log)) = self.follow(&built)? else { return Ok(String::new()) };
        let mut notes = match run.verdict.is_telling() {
            true => vec![Section::new("the record was followed to its end: this is the same run")],
            false => origin_lines(&self.header.kit, self.header.processor.as_deref()),
        };
        notes.extend(log_note(&run));
        let mut text = if run.verdict == RunVerdict::Pass {
            one_run::passed_lines(&run) + &draw_sections(&notes, terminal::width())
        } else {
            let inquiry =
                Inquiry { session: &self.session, built: &built, selected: self.selected() };
            whole_report(&inquiry, &mut run, notes)
        };
        if is_for_debugger {
            let runner = self.session.runner(&built);
            let request = runner.request_to_follow(self.record, &self.header)?;
            text += &debugger_commands(&runner.process(self.selected(), request)?);
        }
        results.add(0, run);
        Ok(log + &text)
    }

    /// Replays the record, and keeps the files unless the replay departs. Also returns the log to
    /// print.
    fn follow(&self, built: &BuildOutput) -> Result<Option<(Run, String)>> {
        let runner = self.session.runner(built);
        let replayed = runner.replay_record(self.selected(), self.record, &self.header)?;
        let Some(LoggedRun { files, result: mut run }) = replayed else { return Ok(None) };
        let log = log_to_print(&files.file(LOG_FILE), runner.request.log_filter.is_some());
        if !run.has_departed() && run.verdict != RunVerdict::Stopped {
            fs::copy(self.record, files.file(RECORD_FILE))?;
            let RecordHeader { test, seed, .. } = &self.header;
            let file = built.artifacts.records().add(&files.file(RECORD_FILE), test, *seed)?;
            run.record = Some(RunRecord::Kept { file });
            run.files = Some(built.artifacts.keep_replay(files, test, *seed)?);
        }
        Ok(Some((run, log)))
    }
}
