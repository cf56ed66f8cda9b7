//! Finds the learner's position: the part, the step, and what they need to do next. `next`,
//! `watch` and `finish` compile the code to find it. `hint` and `solution` take it from
//! [`current_step()`], which remembers what they have found.

mod current_step;
mod own_threads;

pub(crate) use current_step::{KEY_OF_WATCH, current_step, failure_in_step};
pub(crate) use own_threads::note_on_own_threads;

use crate::cli::requests::SEEDS;
use crate::learner::look::Look;
use crate::learner::own_code::{code_of, has_answers, save_times};
use crate::learner::progress::{Last, Passes, Progress};
use crate::learner::steps::{Step, Verdict, judge, test_prefix, with_tasks};
use crate::learner::tasks::{Task, invalid_files, open};
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use crate::run::kept_runs;
use crate::run::select::{parts_of, played_for, usual_parts, with_earlier_parts};
use crate::run::unit_tests::{UnitFailure, UnitTests};
use course::{Course, Error, Exit, GIVEN_PARTS_FILE, Part, Result, edition, root, student_crates};
use std::fs;

pub(crate) struct Position<'c> {
    pub part: &'c Part,
    pub need: Need<'c>,
    /// The part's steps, or those of an earlier part if one of them fails.
    pub steps: Steps<'c>,
    /// Whether the crate compiles, but its unit tests do not. They then decide nothing, because a
    /// correct solution may have left the design that they assume.
    pub lacks_unit_tests: bool,
    /// The second look at the present code, if its graded tests have passed.
    pub look: Option<Look>,
}

pub(crate) struct Steps<'c> {
    pub part: &'c Part,
    pub all: Vec<Step>,
    /// The verdicts up to the first step that needs work.
    pub verdicts: Vec<Verdict>,
}

#[derive(Debug, PartialEq)]
pub(crate) enum Need<'c> {
    /// The code does not compile. The learner was last seen at this step.
    Compile(Option<usize>),
    /// The step with this number is open, or its tests have not passed.
    Step(usize),
    /// These tasks belong to no step, as in a bare handout.
    Tasks(Vec<Task>),
    /// This test failed last time.
    Fix(&'c str),
    /// The graded tests have not all run.
    Tests,
    /// The graded tests have passed, perhaps on older code, but `finish` has not.
    Finish,
    Nothing,
}

impl<'c> Position<'c> {
    /// Like [`Position::in_own_crate`]. But if the last save has broken a step in the crate of an
    /// earlier part, the position is at that step.
    pub(crate) fn find(course: &'c Course, part: &'c Part) -> Result<Position<'c>> {
        let code = code_of(part);
        let mut position = Position::in_own_crate(course, part)?;
        if !matches!(position.need, Need::Compile(_))
            && let Some(steps) = broken_by_last_save(course, part)?
        {
            position.need = Need::Step(steps.verdicts.len());
            position.steps = steps;
        }
        if matches!(position.need, Need::Finish | Need::Nothing) {
            position.look = Look::current(part);
        }
        position.remember(code)?;
        Ok(position)
    }

    /// Compiles the learner's code, and runs the unit tests of the steps in the part's crate.
    pub(crate) fn in_own_crate(course: &'c Course, part: &'c Part) -> Result<Position<'c>> {
        let open = open(root());
        let folder = kept_runs::folder()?;
        let progress = Progress::read(&folder);
        let mut position = Position::stored(course, part, &progress, &open);
        let interrupt = Interrupt::watch()?;
        let name = part.student_crate();
        let tests = match UnitTests::build(name, &interrupt) {
            Err(Error { exit: Exit::NotBuilt, message }) => {
                if !Cargo::new(&interrupt).compiles(name)? {
                    eprintln!("error: {message}");
                    // The tasks in such a file have no names, and thus no steps.
                    let open_step =
                        position.steps.current().filter(|_| invalid_files(root()).is_empty());
                    position.need = Need::Compile(progress.step_in(part).unwrap_or(open_step));
                    return Ok(position);
                }
                None
            }
            built => Some(built?),
        };
        position.lacks_unit_tests = tests.is_none();
        let graded = Some(&progress).filter(|_| position.need != Need::Nothing);
        position.steps = Steps::judged(part, &open, tests.as_ref(), graded);
        let step = position.steps.current();
        for earlier in with_earlier_parts(course, part) {
            let is_free = position.steps.current().is_none() || position.graded_test().is_some();
            // A broken rule of an earlier part may trip an invariant here. Its own test says more.
            let is_unexplained = position.steps.failure().is_some_and(|it| !it.is_explained());
            if (is_free || is_unexplained) && earlier.name != part.name {
                let steps = Steps::judged(earlier, &open, tests.as_ref(), None);
                if steps.failure().is_some_and(|it| is_free || it.is_explained()) {
                    position.steps = steps;
                }
            }
        }
        end_if_interrupted(&interrupt)?;
        Progress::set_step(&folder, part, step);
        position.need = position.steps.current().map_or(position.need, Need::Step);
        Ok(position)
    }

    /// The position as far as the tasks and the stored results show it.
    pub(crate) fn stored(
        course: &'c Course,
        part: &'c Part,
        progress: &Progress,
        open: &[Task],
    ) -> Self {
        let need = need_in(course, part, progress, open);
        let steps = Steps::judged(part, open, None, None);
        Position { part, need, steps, lacks_unit_tests: false, look: None }
    }

    /// The graded test that the current step waits for.
    pub(crate) fn graded_test(&self) -> Option<&str> {
        match self.steps.verdicts.last() {
            Some(Verdict::NeedsGraded(test)) => Some(test),
            _ => None,
        }
    }

    /// The step that the learner works on.
    pub(crate) fn step(&self) -> Option<&Step> {
        let (Need::Step(number) | Need::Compile(Some(number))) = self.need else { return None };
        self.steps.all.iter().find(|step| step.row.number == number)
    }
}

impl<'c> Steps<'c> {
    fn judged(
        part: &'c Part,
        open: &[Task],
        tests: Option<&UnitTests>,
        graded: Option<&Progress>,
    ) -> Steps<'c> {
        let all = with_tasks(part, open).0;
        let others: Vec<&Task> = open.iter().filter(|task| task.part != part.name).collect();
        let verdicts = judge(&all, graded, |step| {
            let prefix = test_prefix(edition().name_in_files(part), step.row.number);
            let mut results = tests.map(|tests| tests.run(&prefix)).unwrap_or_default();
            // A test that stops at a task of another part says nothing about this step.
            results.retain(|result| {
                result.as_ref().is_none_or(|it| !others.iter().any(|task| it.has_reached(task)))
            });
            results
        });
        Steps { part, all, verdicts }
    }

    pub(crate) fn current(&self) -> Option<usize> {
        self.verdicts.last()?.needs_work().then_some(self.verdicts.len())
    }

    fn failure(&self) -> Option<&UnitFailure> {
        match self.verdicts.last() {
            Some(Verdict::Fails(failure)) => Some(failure),
            _ => None,
        }
    }
}

/// Runs the step tests of the crate that was saved last, if it belongs to earlier parts. Returns
/// the steps of the first part in which one fails.
fn broken_by_last_save<'c>(course: &'c Course, part: &Part) -> Result<Option<Steps<'c>>> {
    let Some(name) = crate_saved_last(course).filter(|name| *name != part.student_crate()) else {
        return Ok(None);
    };
    let earlier = parts_of(course).take_while(|earlier| earlier.name != part.name);
    let earlier: Vec<&Part> = earlier.filter(|earlier| earlier.student_crate() == name).collect();
    if earlier.iter().all(|earlier| earlier.steps().is_empty()) {
        return Ok(None);
    }
    let interrupt = Interrupt::watch()?;
    let tests = match UnitTests::build(name, &interrupt) {
        Err(Error { exit: Exit::NotBuilt, .. }) => return Ok(None),
        built => built?,
    };
    let open = open(root());
    let mut judged = earlier.into_iter().map(|it| Steps::judged(it, &open, Some(&tests), None));
    let broken = judged.find(|steps| steps.failure().is_some());
    end_if_interrupted(&interrupt)?;
    Ok(broken)
}

/// An optional crate does not count: no other part needs it, and an upgrade may have added it.
fn crate_saved_last(course: &Course) -> Option<&'static str> {
    let usual = || student_crates().iter().copied().filter(|name| !course.is_optional_crate(name));
    let saves = save_times(root()).into_iter().filter_map(|(time, file)| {
        Some((time, usual().find(|name| file.starts_with(root().join(name)))?))
    });
    saves.max().map(|(_, name)| name)
}

/// A test that was stopped looks like one that has failed.
fn end_if_interrupted(interrupt: &Interrupt) -> Result<()> {
    let Some(signal) = interrupt.signal() else { return Ok(()) };
    Err(Error { exit: Exit::Interrupted(signal), message: "stopped".into() })
}

/// The part that the learner works on, unless they name one.
pub(crate) fn current_part(course: &Course) -> &Part {
    first_not_done(course, &Progress::kept(), &open(root()))
}

/// Begins at the part that the learner has chosen, and takes skipped parts last. If all parts are
/// done, returns the last one of the crate that was saved last. A part on request counts only
/// while it is chosen.
pub(crate) fn first_not_done<'c>(
    course: &'c Course,
    progress: &Progress,
    open: &[Task],
) -> &'c Part {
    let is_open = |part: &&Part| need_in(course, part, progress, open) != Need::Nothing;
    let edited = || {
        let name = crate_saved_last(course)?;
        usual_parts(course).filter(|part| part.student_crate() == name).last()
    };
    let is_skipped = |part: &&Part| progress.tracked.at.as_ref().is_some_and(|at| *at != part.name);
    let detour = parts_of(course).filter(|part| progress.tracked.is_detour(part));
    let usual = usual_parts(course).skip_while(is_skipped).chain(usual_parts(course));
    detour.chain(usual).find(is_open).or_else(edited).unwrap_or(course.first_part())
}

/// What a part needs, apart from its steps.
pub(crate) fn need_in<'c>(
    course: &'c Course,
    part: &'c Part,
    progress: &Progress,
    open: &[Task],
) -> Need<'c> {
    let tasks: Vec<Task> = open.iter().filter(|task| task.part == part.name).cloned().collect();
    if !tasks.is_empty() {
        return Need::Tasks(tasks);
    }
    // For a student who has never used `finish`, many seeds and a run on real threads are enough.
    let is_enough = |passes: Passes| passes.seeds >= SEEDS && passes.on_real_threads;
    let mut passes = part.tests.iter().filter_map(|test| progress.passes_of(&test.name));
    let finish = progress.finish_of(part);
    let is_done = progress.tracked.is_done(part);
    let is_confirmed = match finish {
        _ if is_done => true,
        Some(finish) => finish.why_not_done.is_none(),
        None => passes.all(is_enough),
    };
    let has_passed = part.tests.iter().all(|test| progress.of(&test.name) == Some(&Last::Passed));
    match failed_test(course, part, progress) {
        _ if has_passed && is_confirmed => Need::Nothing,
        Some(test) => Need::Fix(test),
        None if is_done || is_given(part, progress) => Need::Nothing,
        None if has_passed => Need::Finish,
        None => Need::Tests,
    }
}

/// Whether the part was filled in or has its answers, and the learner has not tried to finish it.
pub(crate) fn is_given(part: &Part, progress: &Progress) -> bool {
    let filled = fs::read_to_string(root().join(GIVEN_PARTS_FILE)).unwrap_or_default();
    let is_given = has_answers(part) || filled.lines().any(|name| name == part.name);
    is_given && progress.finish_of(part).is_none() && !progress.tracked.is_done(part)
}

/// The first test, scenario or hunt of a part that failed last time.
pub(crate) fn failed_test<'c>(
    course: &'c Course,
    part: &'c Part,
    progress: &Progress,
) -> Option<&'c str> {
    let tests = played_for(course, part).flat_map(|part| &part.tests);
    let mut names = tests.map(|test| test.name.as_str());
    names.find(|name| matches!(progress.of(name), Some(Last::Failed { .. })))
}
