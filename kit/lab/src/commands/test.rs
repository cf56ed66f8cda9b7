//! `lab test`: builds and runs the selected tests, on real threads or simulated, takes the second
//! look at each part that has passed, and ends with one verdict.

use crate::cli::requests::TestArguments;
use crate::commands::second_look::{self, DueLook, TakenLook};
use crate::learner::progress::Progress;
use crate::learner::{grading, next};
use crate::report::console::Console;
use crate::report::diagnose::print_failures;
use crate::report::findings::run_in;
use crate::report::json::TestReportJson;
use crate::report::json_file::open_json;
use crate::report::text::counted;
use crate::report::{facts, failures, reached, steps, summary, table, terminal};
use crate::run::artifacts::Artifacts;
use crate::run::profile::{is_appeal, is_grading};
use crate::run::results::Results;
use crate::run::scenario_files::InvalidFile;
use crate::run::select::parts_of;
use crate::run::session::{BuildOutput, RunLoop, Session, parts_with_scenarios, selected};
use course::{Course, Exit, MAKE, Mode, Part, ReferenceCoverage, Result, RunVerdict};
use sources::Finding;

mod for_grader;

/// With fewer runs, a failure rate and its bounds say too little to be shown.
const MIN_RUNS_FOR_RATES: u32 = 100;

/// One invocation.
struct Test<'t> {
    course: &'t Course,
    session: &'t Session<'t>,
    results: Results<'t>,
    /// What grading would refuse or ignore.
    restricted: Vec<Finding>,
    looks: Vec<TakenLook<'t>>,
    /// The reports for the grader.
    reports: Vec<Option<(String, usize)>>,
}

pub(crate) fn test(
    course: &Course,
    arguments: &TestArguments,
    invalid: &[InvalidFile],
) -> Result<Exit> {
    let tests = selected(course, arguments)?;
    let json = open_json(arguments.json.as_deref())?;
    let session = &Session::begin(arguments, tests)?;
    let mode = arguments.request.mode;
    let mut test = Test {
        course,
        session,
        results: Results::new(&session.tests, mode, arguments.runs()),
        restricted: grading::findings(),
        looks: Vec::new(),
        reports: Vec::new(),
    };
    let ended = test.run(invalid);
    if let Some(json) = json {
        let exit = ended.as_ref().map_or_else(|error| error.exit, |exit| *exit);
        let document = TestReportJson::new(&test.results, session.jobs(mode), exit);
        let document = document.with_warnings(&test.restricted).with_looks(&test.looks);
        json.write(&document.with_reports(test.reports))?;
    }
    ended
}

impl<'t> Test<'t> {
    fn run(&mut self, invalid: &[InvalidFile]) -> Result<Exit> {
        let Test { course, session, .. } = *self;
        let arguments = session.arguments;
        let console = Console::open_plain();
        let parts = session.tests.iter().map(|selected| selected.part);
        if let Some(text) = grading::refusal(&self.restricted, parts, console.colors) {
            console.print(&text);
            return Ok(Exit::Failed);
        }
        let parts = self.parts_for_look().into_iter().filter(|_| !arguments.skips_look);
        let due_looks = Vec::from_iter(parts.map(DueLook::at));
        let (errors, warnings) = invalid_files_of(course, arguments, invalid);
        let built = session.build(session.profile())?;
        if arguments.request.log_filter.is_some() {
            eprintln!("NOTICE: to see the log of a run, use `{MAKE} replay TEST=name SEED=0`.");
        }
        let exit = self.run_graded_tests(&built)?;
        warnings.iter().for_each(|problem| eprintln!("warning: {problem}"));
        errors.iter().for_each(|problem| eprintln!("error: {problem}"));
        if exit != Exit::Passed || !errors.is_empty() {
            self.print_other_verdict(&built, errors.len(), &console);
            self.remember(&built);
            return Ok(if exit == Exit::Passed { Exit::Usage } else { exit });
        }
        self.remember(&built);
        // The look opens the runner's folder again.
        drop(built);
        for due in due_looks {
            let taken = due.take(course, arguments, &session.tests, &session.interrupt);
            let exit = taken.exit();
            self.looks.push(taken);
            // The later parts would mostly show the same bug.
            if exit != Exit::Passed {
                return Ok(exit);
            }
        }
        console.print(&self.summary_of_pass(&console));
        Ok(Exit::Passed)
    }

    /// Returns the parts that run completely. The user of `make sim` has chosen a search already,
    /// and the watch and a finish take their own next steps.
    fn parts_for_look(&self) -> Vec<&'t Part> {
        let Session { arguments, tests, .. } = self.session;
        if arguments.with_scenarios || arguments.is_stage || is_grading() || is_appeal() {
            return Vec::new();
        }
        let selected_of = |part: &Part| tests.iter().filter(|it| it.part.name == part.name).count();
        parts_of(self.course).filter(|part| selected_of(part) == part.tests.len()).collect()
    }

    /// Runs the selected tests, and prints the line of each as it ends.
    fn run_graded_tests(&mut self, built: &BuildOutput) -> Result<Exit> {
        let Test { session, results, .. } = self;
        session.mark_runs_as_outdated(built);
        let mut console = Console::open().within(session.arguments.outlook);
        if !session.arguments.is_stage {
            console.print(&heading(session));
        }
        RunLoop::new(session, built, None).run(results, &mut |event, it| console.show(event, it));
        console.close_live_display();
        if let Some(files) = failures::first(&results.tests).and_then(|run| run.files.as_ref())
            && files.exists()
        {
            // If this fails, the link still points to another failure.
            let _ = built.artifacts.point_latest_at(files);
        }
        console.print(&crate::report::printed::lines_or_advice(results, session.arguments));
        for test in &results.tests {
            if test.verdict(results.runs_per_test()) == RunVerdict::Pass {
                built.artifacts.remove_outdated(&test.name)?;
            }
        }
        Ok(results.exit(session.interrupt.signal()))
    }

    /// Keeps what later commands and the grader need to know about the runs.
    fn remember(&mut self, built: &BuildOutput) {
        // Otherwise, `lab picture` would show an earlier run that passed, and not this one.
        let latest = run_in(&Artifacts::latest_in(&built.artifacts.root));
        if !self.session.arguments.keep && latest.is_some_and(|run| run.verdict == RunVerdict::Pass)
        {
            built.artifacts.forget_latest();
        }
        Progress::note(&built.artifacts.root, &self.results);
        if is_grading() {
            self.reports = for_grader::reports(self.session, built, &self.results);
        }
    }

    fn summary_of_pass(&self, console: &Console) -> String {
        let Test { course, session, results, .. } = self;
        if session.arguments.is_stage {
            // Once is enough, and each part has one stage on real threads.
            let is_simulated = session.arguments.request.mode == Mode::Sim;
            return if is_simulated { String::new() } else { facts::describe_missing(results) };
        }
        let mut text = self.tables(console) + &self.costs() + &self.warnings();
        let looks = self.looks.iter().filter_map(|it| Some((it.part, it.result.as_ref().ok()?)));
        if !self.looks.is_empty() {
            text += &next::after_test(course, &Vec::from_iter(looks));
        } else {
            text.extend((!self.parts_for_look().is_empty()).then(second_look::turned_off));
            text += &summary::finish(results, course);
        }
        text + &summary::verdict_line(results, None, 0, console.colors)
    }

    /// Prints the end of an invocation that has not passed.
    fn print_other_verdict(&mut self, built: &BuildOutput, invalid: usize, console: &Console) {
        let session = self.session;
        let signal = session.interrupt.signal();
        let verdict = summary::verdict_line(&self.results, signal, invalid, console.colors);
        let summary = self.tables(console) + &self.warnings();
        let prints_reports = !session.arguments.skips_reports && !is_grading();
        if prints_reports && failures::first(&self.results.tests).is_some() {
            // The last screen belongs to the diagnosis.
            print_failures(
                session,
                built,
                &mut self.results,
                console,
                [&(summary + "\n"), &verdict],
            );
        } else {
            console.print(&(summary + &self.costs() + &verdict));
        }
    }

    /// Prints the table of many runs, and returns the rest of the summary, up to the points.
    fn tables(&self, console: &Console) -> String {
        let results = &self.results;
        let mut text = String::from("\n");
        if results.runs_per_test() > 1 {
            let has_rates = results.runs_per_test() >= MIN_RUNS_FOR_RATES;
            text += &table::table(&results.tests, has_rates, console.colors, terminal::width());
            text += &summary::notes_of_passed_runs(results);
            text += "\n";
        }
        console.print(&std::mem::take(&mut text));
        if results.has_many_seeds() && reached::has_enough_passes(results) {
            let reached = reached::never_reached(results, &ReferenceCoverage::load());
            if !reached.is_empty() {
                text += &format!("{reached}\n");
            }
        }
        // `ADVICE=0` asks for MIT's tests alone, which then have all the points.
        let is_mits = self.session.arguments.skips_look;
        let worth =
            |part: &Part| if is_mits { part.points().into() } else { self.course.worth(part) };
        text + &steps::steps_without_effect(results) + &summary::points_table(results, worth)
    }

    fn costs(&self) -> String {
        summary::costs_line(&self.results, self.session.cpu())
    }

    fn warnings(&self) -> String {
        grading::first_warnings(&self.restricted) + &facts::describe_missing(&self.results)
    }
}

/// Returns the problems of the scenario files that cannot run with the selected parts: first of
/// those that certainly belong to these parts, then of those that may.
fn invalid_files_of<'f>(
    course: &Course,
    arguments: &TestArguments,
    files: &'f [InvalidFile],
) -> (Vec<&'f str>, Vec<&'f str>) {
    let parts: Vec<&str> =
        parts_with_scenarios(course, arguments).map(|part| &*part.name).collect();
    let mut certain = Vec::new();
    let mut possible = Vec::new();
    for InvalidFile { part, problem, .. } in files {
        match part {
            Some(part) if parts.contains(part) => certain.push(problem.as_str()),
            None if !parts.is_empty() => possible.push(problem.as_str()),
            _ => {}
        }
    }
    (certain, possible)
}

fn heading(session: &Session) -> String {
    let (runs, jobs) = (session.arguments.runs(), session.jobs(session.arguments.request.mode));
    let tests = counted(session.tests.len(), "test");
    let twice = if session.arguments.check_determinism { " twice" } else { "" };
    let mode = session.arguments.request.mode;
    let how = match mode {
        Mode::Sim => format!(", simulated{twice}"),
        Mode::Process if runs == 1 => String::from(", each server in its own process"),
        Mode::Process | Mode::Os => String::new(),
    };
    let (times, figures) = match (runs, session.arguments.request.seeds) {
        (1, _) => (String::new(), format!(" {}", summary::figures_legend(&session.tests))),
        (_, Some(seeds)) => (format!(", {runs} seeds each ({seeds})"), String::new()),
        _ => (format!(", {runs} runs each"), String::new()),
    };
    let virtual_time = if runs == 1 && mode == Mode::Sim { " Seconds are virtual." } else { "" };
    format!("{tests}{times}{how}, {jobs} at a time.{figures}{virtual_time}\n")
}
