//! Runs the checks of a second look, and gives way to tests on real threads.

use super::stages;
use crate::arguments::TestArguments;
use crate::diagnose::Inquiry;
use crate::exit::CommandError;
use crate::language::say;
use crate::look::{FailedRun, Look, MAX_TIME_OF_STAGE, Stop};
use crate::report::failure::Failure;
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use crate::run::load::is_machine_busy;
use crate::run::reproduce::command_to_simulate;
use crate::run::results::{Results, TestResults};
use crate::run::runner::Runner;
use crate::run::simulate::is_at_limit;
use crate::run::turns::{are_real_threads_running, claim_second_look};
use crate::select::SelectedTest;
use crate::session::{RunLoop, Session, selected};
use crate::sources::is_unedited_reference;
use crate::status::Status;
use crate::steps::test_steps;
use course::{CauseId, Course, Mode, Part, Run, RunVerdict, Seeds};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

/// How often to check whether another command has started tests on real threads.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Why a second look has no result.
pub enum Skipped {
    Interrupted,
    Edited,
    /// Another command runs tests on real threads, or takes a second look.
    OtherTests,
    Error(String),
}

impl From<CommandError> for Skipped {
    fn from(error: CommandError) -> Skipped {
        Skipped::Error(error.message)
    }
}

/// Runs the checks that a look lacks, and repeats its finding.
pub fn search(
    course: &Course,
    part: &Part,
    common: &TestArguments,
    look: &mut Look,
) -> Result<(), Skipped> {
    let target = &Cargo::new(&Interrupt::default()).target_directory()?;
    let _claim = claim_second_look(target).ok_or(Skipped::OtherTests)?;
    if are_real_threads_running(target) {
        return Err(Skipped::OtherTests);
    }
    let search = &Search {
        interrupt: Interrupt::watch().map_err(CommandError::from)?,
        has_given_way: AtomicBool::new(false),
        has_deadline: !look.stop.as_ref().is_some_and(Stop::is_by_clock),
    };
    let name = &part.name;
    let _status = Status::announce(&say!(
        "Taking a second look at {name}. Ctrl-C or the argument ADVICE=0 skips it.",
        "正在复查 {name}。按 Ctrl-C 或者加上参数 ADVICE=0 可以跳过。"
    ));
    thread::scope(|scope| {
        let (sender, receiver) = channel();
        scope.spawn(move || sender.send(search.run_checks(course, part, common, look)).is_ok());
        loop {
            match receiver.recv_timeout(POLL_INTERVAL) {
                Ok(_) if search.interrupt.signal().is_some() => return Err(Skipped::Interrupted),
                Ok(_) if search.is_cancelled() => return Err(Skipped::OtherTests),
                Ok(ended) => return Ok(ended?),
                Err(RecvTimeoutError::Timeout) => {}
                Err(error) => return Err(Skipped::Error(error.to_string())),
            }
            search.has_given_way.fetch_or(are_real_threads_running(target), Ordering::SeqCst);
            // A stage may have resumed the supervisor since the last time.
            if search.is_cancelled() {
                search.interrupt.supervisor.kill();
            }
        }
    })
}

struct Search {
    interrupt: Interrupt,
    /// Whether another command has started tests on real threads.
    has_given_way: AtomicBool,
    has_deadline: bool,
}

impl Search {
    fn is_cancelled(&self) -> bool {
        self.interrupt.signal().is_some() || self.has_given_way.load(Ordering::SeqCst)
    }

    fn run_checks(
        &self,
        course: &Course,
        part: &Part,
        common: &TestArguments,
        look: &mut Look,
    ) -> Result<(), CommandError> {
        let cargo = Cargo::new(&self.interrupt).silent();
        // A newcomer's first command tests our own solution, which is not worth a longer build.
        let may_compile = !is_unedited_reference(part);
        look.is_of_reference = !may_compile;
        if may_compile {
            let artifacts = cargo.open_artifacts()?;
            look.steps = test_steps(part.student_crate(), part, &self.interrupt, &artifacts);
        }
        let mut stops = Vec::new();
        for arguments in stages::of(course, part, common, look.is_long) {
            let mut tests = selected(course, &arguments)?;
            tests.retain(|selected| may_compile || selected.part.binary == part.binary);
            let mut deadline = None;
            while look.failed_run.is_none() && !self.is_cancelled() {
                tests.retain(|selected| look.lacks_seeds(&selected.test.name, arguments.runs()));
                if tests.is_empty() {
                    break;
                }
                let session = Session::within(self.interrupt.clone(), &arguments, tests.clone());
                let stop = self.simulate(&session, &cargo, &mut deadline, look)?;
                match &stop {
                    Some(Stop::Unclear(name)) => tests.retain(|it| it.test.name != *name),
                    Some(_) => tests.clear(),
                    None => {}
                }
                stops.extend(stop);
            }
        }
        look.is_complete = stops.is_empty() && look.steps.stopped.is_none();
        if !self.is_cancelled() {
            // The next command needs the reason that it can do something about.
            let rank = |stop: &Stop| (!stop.is_by_clock(), matches!(stop, Stop::Unclear(_)));
            look.stop = stops.into_iter().min_by_key(rank);
        }
        Ok(())
    }

    /// Plays the missing seeds of a stage until its first failure, and adds the result to the look.
    /// Unless it returns a reason to stop, it has found a failure, or more seeds have passed.
    fn simulate(
        &self,
        session: &Session,
        cargo: &Cargo,
        deadline: &mut Option<Instant>,
        look: &mut Look,
    ) -> Result<Option<Stop>, CommandError> {
        let supervisor = &self.interrupt.supervisor;
        let built = session.build_with(cargo, session.profile())?;
        let mut results = Results::new(&session.tests, Mode::Sim, session.arguments.runs());
        for test in &mut results.tests {
            test.done = look.passed.get(&test.name).cloned().unwrap_or_default();
        }
        // The time of a stage begins after its first build.
        let deadline = *deadline.get_or_insert_with(|| Instant::now() + MAX_TIME_OF_STAGE);
        let deadline = self.has_deadline.then_some(deadline);
        let is_overdue = || deadline.is_some_and(|deadline| Instant::now() > deadline);
        // A failure stops the other workers, which may have had lower seeds. Those are played
        // afterwards, so that the finding does not depend on which worker was fastest.
        let mut end = u64::MAX;
        loop {
            let known = count_failures(&results);
            RunLoop::new(session, &built, deadline).before(end).run(&mut results, &mut |_, _| {
                if is_overdue() {
                    supervisor.stop();
                }
            });
            supervisor.resume();
            let has_new_failure = count_failures(&results) > known;
            match first_reported(&results) {
                Some((_, run)) if has_new_failure && !self.is_cancelled() => end = run.seed + 1,
                _ => break,
            }
        }
        let was_overdue = is_overdue();
        for test in &results.tests {
            let passed = look.passed.entry(test.name.clone()).or_default();
            for run in test.runs.iter().filter(|run| run.verdict == RunVerdict::Pass) {
                passed.add(run.seed..run.seed + 1);
            }
        }
        if let Some((test, run)) = first_reported(&results) {
            let selected = test.selected();
            return Ok(self.examine(&Inquiry { session, built: &built, selected }, run, look));
        }
        let lacks_seeds =
            |test: &TestResults| look.lacks_seeds(&test.name, session.arguments.runs());
        Ok(match results.tests.iter().any(lacks_seeds) && !self.is_cancelled() {
            false => None,
            true if !was_overdue => {
                Some(Stop::Fault(say!("a simulation ended early", "一次模拟提前结束了")))
            }
            true if is_machine_busy() => Some(Stop::BusyMachine),
            true => Some(Stop::Time),
        })
    }

    /// Decides about a run that has not passed. It becomes the look's finding, or is dismissed as
    /// chance, or is a reason to stop.
    fn examine(&self, inquiry: &Inquiry, run: &Run, look: &mut Look) -> Option<Stop> {
        let Inquiry { session, built, selected } = *inquiry;
        if run.verdict == RunVerdict::Kit {
            return Some(Stop::Fault(run.in_brief()));
        }
        // A run has a hash if it has reached its limit in virtual time, and not on the clock.
        if run.verdict == RunVerdict::Timeout && run.hash().is_none() && is_machine_busy() {
            return Some(Stop::BusyMachine);
        }
        let test = selected.test.name.clone();
        if !run.verdict.is_failure() || is_at_limit(run) {
            return Some(Stop::Unclear(test));
        }
        let runner = session.runner(built);
        let Some(is_confirmed) = is_confirmed(&runner, selected, run) else {
            return Some(Stop::Unclear(test));
        };
        if !is_confirmed {
            look.passed.entry(test).or_default().add(run.seed..run.seed + 1);
            return None;
        }
        let mut run = run.clone();
        runner.keep_full_log(selected, &mut run);
        inquiry.simulate(&mut run);
        let failure = Failure { step: look.steps.failed.as_ref(), ..Failure::new(selected, &run) };
        let diagnosis = failure.report(session.screen().width).diagnosis;
        let again = command_to_simulate(selected, run.seed);
        look.failed_run = Some(FailedRun { diagnosis, again, files: run.files });
        None
    }
}

/// Returns the runs that have not passed, each with its test, in the order of the tests.
fn reported<'r, 'c>(
    results: &'r Results<'c>,
) -> impl Iterator<Item = (&'r TestResults<'c>, &'r Run)> {
    let runs = results.tests.iter().flat_map(|test| test.runs.iter().map(move |run| (test, run)));
    runs.filter(|(_, run)| run.is_reported())
}

/// Counts the reported runs, except faults of the machine. Each round replays the seed of such a
/// fault, so counting it could keep the loop running for ever.
fn count_failures(results: &Results) -> usize {
    reported(results).filter(|(_, run)| run.verdict.is_telling()).count()
}

/// Returns the reported run with the lowest seed. If several tests have one, the first test wins.
fn first_reported<'r, 'c>(results: &'r Results<'c>) -> Option<(&'r TestResults<'c>, &'r Run)> {
    reported(results).min_by_key(|(_, run)| run.seed)
}

/// Whether a failure is due neither to chance, nor to a `static` that an earlier seed has changed.
/// Returns `None` if a run that should show this neither passes nor fails in the same way.
fn is_confirmed(runner: &Runner, selected: &SelectedTest, run: &Run) -> Option<bool> {
    let cause = run.failure_cause();
    let fails_alone = |seed| {
        let outcome = runner.simulate_batch(selected, Seeds::one(seed), &runner.request).ok()?;
        let other = outcome.results.first()?;
        let is_alike = other.verdict.is_failure() && other.failure_cause().id == cause.id;
        (is_alike || other.verdict == RunVerdict::Pass).then_some(is_alike)
    };
    let ran_alone = run.after_seeds == Some(Seeds::one(run.seed));
    // Two given seeds fail such a check by chance once in a million times.
    let is_statistical = CauseId::from_id(&cause.id).is_some_and(CauseId::is_statistical);
    Some((ran_alone || fails_alone(run.seed)?) && (!is_statistical || fails_alone(run.seed + 1)?))
}
