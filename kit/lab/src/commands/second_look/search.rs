//! Runs the checks of a second look, and decides which of their failures prove a bug.

use super::{stages, words};
use crate::cli::requests::TestArguments;
use crate::learner::look::{Doubt, Finding, Look, UnclearRun};
use crate::learner::own_code::is_unedited_reference;
use crate::learner::steps::test_steps;
use crate::report::color::Colors;
use crate::report::diagnose::Inquiry;
use crate::report::diagnosis::Diagnosis;
use crate::report::failed_step;
use crate::report::failure::Failure;
use crate::report::language::say;
use crate::report::status::Status;
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use crate::run::kept_runs;
use crate::run::reproduce::command_to_simulate;
use crate::run::results::Results;
use crate::run::runner::Runner;
use crate::run::select::SelectedTest;
use crate::run::session::{BuildOutput, RunLoop, Session, selected};
use crate::run::unit_tests::FailedStep;
use course::{
    CauseId, Course, Error, Exit, Mode, NoteId, Part, Result, Run, RunVerdict, Seeds, TestRequest,
};

pub(crate) struct Search<'s> {
    pub course: &'s Course,
    pub part: &'s Part,
    /// The settings of the graded tests, with the build of the look.
    pub common: &'s TestArguments,
    pub interrupt: &'s Interrupt,
}

/// What the screen says about a finding.
pub(crate) struct Shown {
    /// The line with the test and its seed. A step test has none.
    pub heading: String,
    pub diagnosis: Diagnosis,
}

/// What a failed run says about the solution.
enum Judgement {
    /// This run, which is the only one of its process, proves a bug.
    Bug(Box<Run>),
    /// The run has failed only because an earlier seed of its process had changed a `static`.
    PassesAlone,
    Unclear(Doubt),
}

impl Search<'_> {
    /// Runs the checks up to the first finding, and adds their results to the look.
    pub(crate) fn run(&self, look: &mut Look) -> Result<Option<Shown>> {
        let name = &self.part.name;
        let _status = Status::announce(&say!(
            "Taking a second look at {name}. The argument ADVICE=0 leaves it out.",
            "正在复查 {name}。加上参数 ADVICE=0 可以不做复查。"
        ));
        let searched = self.check_interrupt().and_then(|()| self.run_checks(look));
        // A check that was cut off may look like a failure or like a fault.
        if !matches!(&searched, Ok(Some(_))) {
            self.check_interrupt()?;
        }
        searched
    }

    fn run_checks(&self, look: &mut Look) -> Result<Option<Shown>> {
        let Search { course, part, common, interrupt } = *self;
        let cargo = Cargo::new(interrupt).silent();
        // A newcomer's first command tests our own solution, which is not worth a longer build.
        look.is_of_reference = is_unedited_reference(part);
        if !look.is_of_reference {
            let artifacts = cargo.open_artifacts()?;
            look.steps = test_steps(part.student_crate(), part, interrupt, &artifacts)?;
        }
        // A failed run shows the harm of a failed step, so the simulations run in any case.
        for arguments in stages::of(course, part, common, look.is_long) {
            let mut tests = selected(course, &arguments)?;
            tests.retain(|selected| !look.is_of_reference || selected.part.binary == part.binary);
            if tests.is_empty() {
                continue;
            }
            let session = Session::within(interrupt.clone(), &arguments, tests);
            let built = session.build_with(&cargo, session.profile())?;
            if let Some((test, run)) = self.simulate(&session, &built, look)? {
                let inquiry = Inquiry { session: &session, built: &built, selected: &test };
                return Ok(Some(explain_run(&inquiry, run, look)));
            }
        }
        self.check_interrupt()?;
        if let Some(step) = look.steps.failed.clone() {
            // If this fails, commands without arguments take an earlier failure.
            let _ = kept_runs::set_failed_step(&cargo.open_artifacts()?, &step);
            return Ok(Some(explain_step(&step, look)));
        }
        let stopped = look.steps.stopped.as_ref();
        let stopped = stopped.map(|it| failed_step::stopped(&it.part, it.number, &it.failure));
        let slow = look.without_result.iter().find(|run| run.why == Doubt::TooSlow);
        match stopped.or(slow.map(|run| format!("{}: {}", words::doubt(run), run.again))) {
            Some(message) => Err(Error { exit: Exit::Undecided, message }),
            None => Ok(None),
        }
    }

    /// Plays the seeds of a stage. Returns the run with the lowest seed that proves a bug, so that
    /// the finding does not depend on which worker was fastest.
    fn simulate<'c>(
        &self,
        session: &Session<'c>,
        built: &BuildOutput,
        look: &mut Look,
    ) -> Result<Option<(SelectedTest<'c>, Run)>> {
        let seeds = session.arguments.runs();
        let mut results = Results::new(&session.tests, Mode::Sim, seeds);
        // The failures that prove nothing, each as its seed and the index of its test.
        let mut dismissed = Vec::new();
        loop {
            let known = failures(&results, &dismissed);
            let end = known.first().map_or(u64::MAX, |(seed, _)| seed + 1);
            RunLoop::new(session, built, None).before(end).run(&mut results, &mut |_, _| {});
            self.check_interrupt()?;
            self.interrupt.supervisor.resume();
            let mut runs = results.tests.iter().flat_map(|test| &test.runs);
            if let Some(fault) = runs.find(|run| run.verdict == RunVerdict::Kit) {
                return Err(Error::kit_fault(fault.in_brief()));
            }
            // A new failure has stopped the other workers, which may have had lower seeds.
            if failures(&results, &dismissed) != known {
                continue;
            }
            let Some(&(seed, index)) = known.first() else { break };
            let test = &mut results.tests[index];
            let selected = *test.selected();
            let is_it = |run: &&mut Run| run.seed == seed && run.verdict.is_failure();
            let run = test.runs.iter_mut().find(is_it).expect("the failure is among the runs");
            let judgement = judge(&session.runner(built), &selected, run);
            self.check_interrupt()?;
            match judgement? {
                Judgement::Bug(run) => return Ok(Some((selected, *run))),
                Judgement::PassesAlone => run.verdict = RunVerdict::Pass,
                Judgement::Unclear(why) => {
                    add_doubt(look, &selected, seed, why);
                    // Each further seed may take as long as this one.
                    if why == Doubt::TooSlow {
                        test.done.add(0..seeds.into());
                    }
                }
            }
            dismissed.push((seed, index));
        }
        if results.first_missing_run() < seeds.into() {
            let why = say!("a simulation ended early", "一次模拟提前结束了");
            return Err(Error::kit_fault(why));
        }
        count_passes(&results, look);
        Ok(None)
    }

    fn check_interrupt(&self) -> Result<()> {
        let Some(signal) = self.interrupt.signal() else { return Ok(()) };
        let message = say!("it was interrupted", "它被中断了");
        Err(Error { exit: Exit::Interrupted(signal), message })
    }
}

/// Returns the seed and the index of the test for each failure that is not dismissed, in order.
fn failures(results: &Results, dismissed: &[(u64, usize)]) -> Vec<(u64, usize)> {
    let mut found = Vec::new();
    for (index, test) in results.tests.iter().enumerate() {
        let failed = test.runs.iter().filter(|run| run.verdict.is_failure());
        found.extend(failed.map(|run| (run.seed, index)).filter(|it| !dismissed.contains(it)));
    }
    course::sorted::sort(&mut found);
    found
}

fn judge(runner: &Runner, selected: &SelectedTest, run: &Run) -> Result<Judgement> {
    let simulate = |seed, request: &TestRequest| {
        let outcome = runner.simulate_batch(selected, Seeds::one(seed), request)?;
        let run = outcome.results.into_iter().next().unwrap_or_default();
        match run.verdict.is_telling() {
            true => Ok(run),
            false => Err(Error::kit_fault(run.in_brief())),
        }
    };
    let request = &runner.request;
    let has_run_alone = run.after_seeds == Some(Seeds::one(run.seed));
    let is_final = has_run_alone || !is_certain(run);
    let run = if is_final { run.clone() } else { simulate(run.seed, request)? };
    if run.verdict == RunVerdict::Pass {
        return Ok(Judgement::PassesAlone);
    }
    if run.verdict == RunVerdict::Undecided {
        return Ok(Judgement::Unclear(Doubt::Undecided));
    }
    if !is_certain(&run) {
        return Ok(Judgement::Unclear(Doubt::TooSlow));
    }
    // A correct solution fails such a check with two given seeds once in a million times.
    let is_statistical =
        |run: &Run| CauseId::from_id(&run.failure_cause().id).is_some_and(CauseId::is_statistical);
    if is_statistical(&run) {
        let next = simulate(run.seed + 1, request)?;
        if !is_certain(&next) {
            return Ok(Judgement::Unclear(Doubt::Chance));
        }
        if !is_statistical(&next) {
            return Ok(Judgement::Bug(Box::new(next)));
        }
    }
    // This setting changes only the scenarios that have a single server.
    if selected.part.is_hunt() {
        let simulation = request.simulation.clone().with("ALONE", "off");
        if !is_certain(&simulate(run.seed, &TestRequest { simulation, ..request.clone() })?) {
            return Ok(Judgement::Unclear(Doubt::LoneServer));
        }
    }
    Ok(Judgement::Bug(Box::new(run)))
}

/// Whether a run would fail on every machine and in both builds. A run at the time limit has a hash
/// only if that was the limit in virtual time.
fn is_certain(run: &Run) -> bool {
    run.verdict.is_failure() && (run.verdict != RunVerdict::Timeout || run.hash().is_some())
}

/// Counts the runs that have checked something and passed, and notes the tests that have none.
fn count_passes(results: &Results, look: &mut Look) {
    let is_idle = |run: &Run| run.notes.iter().any(|note| note.id == NoteId::NothingMeasured);
    for test in &results.tests {
        let selected = test.selected();
        let with = |verdict| test.runs.iter().filter(move |run| run.verdict == verdict);
        let passed = with(RunVerdict::Pass).filter(|run| !is_idle(run)).count();
        if selected.part.is_hunt() {
            look.scenarios += passed;
        } else {
            look.runs_beyond += passed;
        }
        if let Some(seed) = with(RunVerdict::Undecided).map(|run| run.seed).min() {
            add_doubt(look, selected, seed, Doubt::Undecided);
        }
        if let Some(seed) = with(RunVerdict::Pass).map(|run| run.seed).min().filter(|_| passed == 0)
        {
            add_doubt(look, selected, seed, Doubt::NothingMeasured);
        }
    }
}

fn add_doubt(look: &mut Look, selected: &SelectedTest, seed: u64, why: Doubt) {
    let test = selected.test.name.clone();
    if look.without_result.iter().all(|known| known.test != test || known.why != why) {
        let again = command_to_simulate(selected, seed);
        look.without_result.push(UnclearRun { test, seed, why, again });
    }
}

/// Makes a run the look's finding, and the run that commands without arguments take.
fn explain_run(inquiry: &Inquiry, mut run: Run, look: &mut Look) -> Shown {
    let Inquiry { session, built, selected } = *inquiry;
    session.runner(built).keep_full_log(selected, &mut run);
    inquiry.simulate(&mut run);
    // If this fails, they take an earlier failure.
    let _ = run.files.as_ref().map(|kept| built.artifacts.point_latest_at(kept));
    let failure = Failure { step: look.steps.any_failed(), ..Failure::new(selected, &run) };
    let width = session.screen().width;
    let diagnosis = failure.report(width).diagnosis;
    let heading = failure.heading(Colors::for_stdout(), width);
    look.finding = Some(Finding {
        test: selected.test.name.clone(),
        seed: Some(run.seed),
        cause: Some(run.failure_cause().id),
        what: diagnosis.headline.clone(),
        again: command_to_simulate(selected, run.seed),
    });
    Shown { heading, diagnosis }
}

fn explain_step(FailedStep { part, number, failure, .. }: &FailedStep, look: &mut Look) -> Shown {
    let diagnosis = failed_step::diagnose(part, *number, failure);
    look.finding = Some(Finding {
        test: failure.test.clone(),
        seed: None,
        cause: None,
        what: diagnosis.headline.clone(),
        again: failed_step::command(*number, failure),
    });
    Shown { heading: String::new(), diagnosis }
}
