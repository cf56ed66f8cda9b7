//! Takes the steps that a learner would take after a failure, before its diagnosis is printed: it
//! runs the step tests, repeats a failure from real threads in simulation, and looks for a race.
//!
//! The simulations are limited by their work, so that a simulated failure gets the same diagnosis
//! on every machine. They take a few seconds. Ctrl-C skips what is left, and changes no verdict.

use crate::learner::steps::test_steps;
use crate::report::console::Console;
use crate::report::diagnosis::{Label, Quote, Reason};
use crate::report::failure::{Failure, Report, leads_of};
use crate::report::failures;
use crate::report::language::say;
use crate::report::status::Status;
use crate::run::artifacts::RunId;
use crate::run::interrupt::{Interrupt, was_interrupted};
use crate::run::profile::{is_appeal, is_grading};
use crate::run::results::Results;
use crate::run::select::SelectedTest;
use crate::run::session::{BuildOutput, Session, hides_cause};
use crate::run::simulate::is_slow_to_log;
use crate::run::unit_tests::FailedStep;
use course::{RaceSearch, Run, Seeds, Views, edition};
use std::thread;

/// One failure that is reported in full.
pub(crate) struct Inquiry<'i> {
    pub session: &'i Session<'i>,
    pub built: &'i BuildOutput,
    pub selected: &'i SelectedTest<'i>,
}

/// Prints the diagnoses of an invocation that has failed. The first failure is the one to fix, so
/// it comes last, and gets the screen. Its verdict is printed before the kit looks for its cause.
pub(crate) fn print_failures(
    session: &Session,
    built: &BuildOutput,
    results: &mut Results,
    console: &Console,
    [summary, last]: [&str; 2],
) {
    let screen = session.screen().above(last);
    console.print(&failures::others(&results.tests, console.colors, screen));
    console.print(summary);
    let Some((selected, failed)) = failures::first_with_test(&results.tests) else { return };
    let selected = *selected;
    let selected = &selected;
    let failed = failed.clone();
    let mut run = failed.clone();
    let heading = Failure::new(selected, &run).heading(console.colors, screen.width);
    console.print(&heading);
    let also = failures::tests_like_first(&results.tests);
    let inquiry = Inquiry { session, built, selected };
    let (Report { mut diagnosis, .. }, _) = inquiry.report(&mut run, &also);
    if let Some(text) = failures::note_on_others(&results.tests) {
        diagnosis.remark(Label::Note, text);
    }
    console.print(&(diagnosis.draw(console.colors, screen.above(&heading)) + last));
    // The JSON contains the similar seed and the race.
    let mut runs = results.tests.iter_mut().flat_map(|test| &mut test.runs);
    if let Some(stored) = runs.find(|stored| **stored == failed) {
        *stored = run;
    }
}

impl Inquiry<'_> {
    /// Examines a run that has just failed. From now on, commands show the run that the report
    /// describes by default. If that is a simulated run which fails alike, it is returned.
    pub(crate) fn report(&self, run: &mut Run, also: &[&str]) -> (Report, Option<Run>) {
        let Inquiry { session, built, selected } = *self;
        let runner = session.runner(built);
        // The first failure may have stopped the similar run that was getting a log.
        if session.arguments.first
            && run.simulated.is_some()
            && run.files.is_none()
            && self.may_run()
        {
            runner.keep_full_log(selected, run);
        }
        let (step, similar) = thread::scope(|scope| {
            let recorded = run.clone();
            if run.simulated.is_none() && self.may_examine(run) {
                // Without the replay, the report has the last events.
                let runner = &runner;
                scope.spawn(move || {
                    let _ = runner.complete_files(selected, &recorded);
                    self.follow(&recorded);
                });
            }
            self.examine(run)
        });
        let describe = |run: &Run| {
            // If this fails, the link still points to another failure.
            let _ = run.files.as_ref().map(|kept| built.artifacts.point_latest_at(kept));
            Failure { selected, run, also, step: step.as_ref() }.report(session.screen().width)
        };
        let own = describe(run);
        // Only a simulation knows who has called a wrapper in which a thread waits.
        let is_in_wrapper =
            |quote: &Quote| quote.reason == Reason::Cause && quote.line.is_in_wrapper;
        let is_clear =
            own.diagnosis.has_suspect() && !own.diagnosis.quotes.iter().any(is_in_wrapper);
        if is_clear && !run.race.as_ref().is_some_and(RaceSearch::is_cause) {
            return (own, None);
        }
        let Some(similar) = similar.and_then(|similar| self.keep(similar, run)) else {
            return (own, None);
        };
        if similar.race.is_none() {
            self.follow(&similar);
        }
        let mut simulated = describe(&similar);
        let has_first_path = simulated.diagnosis.has_path && !own.diagnosis.has_path;
        if !simulated.diagnosis.has_suspect() && !has_first_path {
            let _ = run.files.as_ref().map(|kept| built.artifacts.point_latest_at(kept));
            return (own, None);
        }
        let seed = similar.seed;
        let text = say!(
            "this shows simulated seed {seed}, which fails in the same way",
            "这里显示的是模拟的种子 {seed}，它以同样的方式失败"
        );
        simulated.diagnosis.remarks.insert(0, vec![(Label::Note, text)]);
        (simulated, Some(similar))
    }

    /// Adds its race to a run. Returns the earliest step whose test fails too and, for a run on
    /// real threads, a simulated run that fails like it.
    pub(crate) fn examine(&self, run: &mut Run) -> (Option<FailedStep>, Option<Run>) {
        let is_bug = run.verdict.is_failure() && run.open_task().is_none();
        if !is_bug || !self.may_run() {
            return (None, None);
        }
        let _status = Status::show(&say!(
            "looking for the cause; Ctrl-C skips that",
            "正在查找原因；按 Ctrl-C 可以跳过"
        ));
        thread::scope(|scope| {
            let step = scope.spawn(|| self.failed_step());
            let similar = self.simulate(run);
            (step.join().unwrap_or_default(), similar)
        })
    }

    /// The part of [`Inquiry::examine`] that needs no compiler.
    pub(crate) fn simulate(&self, run: &mut Run) -> Option<Run> {
        let Inquiry { session, built, selected } = *self;
        if !self.may_examine(run) {
            return None;
        }
        let runner = session.runner(built);
        if run.simulated.is_some() {
            run.race = thread::scope(|scope| {
                scope.spawn(|| self.follow(run));
                runner.find_race(selected, run, built.profile)
            });
            return None;
        }
        let (search, similar) = runner.search_seed(selected, run, built.profile);
        run.seed_search = search;
        // A record cannot say what would have happened without a pause. `lab shrink` tries harder.
        run.race = match &similar {
            Some(similar) => runner.find_race(selected, similar, built.profile),
            None => run.record_file().map(|_| RaceSearch::Unfinished),
        };
        similar
    }

    /// Adds the paths of the failure to the files of a run. Without them, the report says less.
    pub(crate) fn follow(&self, run: &Run) {
        let has_path =
            !run.is_over_budget() && !run.needs_earlier_seeds && !run.failure_cause().is_panic();
        if has_path && !hides_cause() {
            let _ = self.session.runner(self.built).keep_paths(self.selected, run, leads_of(run));
        }
    }

    fn may_run(&self) -> bool {
        if !was_interrupted() {
            // The first failure, or the end of a search, has stopped all processes.
            self.session.interrupt.supervisor.resume();
        }
        !was_interrupted()
    }

    fn may_examine(&self, run: &Run) -> bool {
        let is_bug = run.verdict.is_failure() && run.open_task().is_none();
        is_bug && self.session.views() != Views::Off && self.may_run()
    }

    /// Returns the earliest step of the test's crate whose unit test fails. If there is none, it
    /// tries the crates below.
    pub(crate) fn failed_step(&self) -> Option<FailedStep> {
        // The watch and a finish run the step tests before the graded ones.
        if self.session.arguments.is_stage || is_grading() || is_appeal() || was_interrupted() {
            return None;
        }
        // The Ctrl-C that has ended a stress run must not end these tests too.
        let interrupt = match self.session.interrupt.signal() {
            Some(_) => Interrupt::watch().ok()?,
            None => self.session.interrupt.clone(),
        };
        let part = *edition().course.parts_named(self.selected.part.in_course()).first()?;
        let crates = part.student_crates().into_iter().rev();
        let mut crates = crates.take_while(|_| interrupt.signal().is_none());
        let artifacts = &self.built.artifacts;
        crates
            .find_map(|it| test_steps(it, part, &interrupt, artifacts).ok()?.any_failed().cloned())
    }

    /// Simulates the seed that fails like a run on real threads again, and keeps it with its log.
    fn keep(&self, similar: Run, real: &Run) -> Option<Run> {
        let race = real.race.clone().filter(RaceSearch::is_cause);
        if race.is_none() && is_slow_to_log(&similar) {
            return None;
        }
        let seed = similar.seed;
        let runner = self.session.runner(self.built);
        let logged = runner.simulate_with_log(self.selected, Seeds::one(seed)).ok()??;
        let is_alike = logged.result.failure_cause().id == similar.failure_cause().id;
        let id = RunId::simulated(&self.selected.test.name, seed);
        let files = is_alike.then(|| self.built.artifacts.replace(logged.files, &id).ok())??;
        Some(Run { files: Some(files), race, ..logged.result })
    }
}
