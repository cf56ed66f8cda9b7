//! What the watch does after a save: it runs the tests of the steps and shows the first step that
//! needs work. After the last step, it runs all graded tests, and takes the second look.

use crate::cli::requests::TestArguments;
use crate::commands::second_look::{self, DueLook};
use crate::commands::test::test;
use crate::learner::next::{next, step_of_test};
use crate::learner::position::{Need, Position, current_part, failed_test, need_in};
use crate::learner::progress::{Last, Progress};
use crate::learner::tasks::open;
use crate::report::console::Console;
use crate::report::language::say;
use crate::run::interrupt::Interrupt;
use crate::run::select::{part_named, played_for};
use crate::run::session::selected;
use course::{CauseId, Course, Exit, Mode, Part, Result, Seeds, Simulation, root};

pub(crate) fn round(course: &Course, common: &TestArguments) -> Result<Exit> {
    crate::report::terminal::IS_WATCHING.store(true, std::sync::atomic::Ordering::Relaxed);
    let named = common.part.as_deref();
    let part = match named {
        Some(word) => part_named(course, word)?,
        None => current_part(course),
    };
    let mut position = Position::find(course, part)?;
    while let Some(test) = position.graded_test().map(String::from) {
        if Progress::kept().has_rare_failure(&test, part) {
            break;
        }
        let exit = run_test_of_step(course, part, &test, common)?;
        position = Position::find(course, part)?;
        if position.graded_test() == Some(&test) {
            print(&step_of_test(part, &test));
            return Ok(exit);
        }
        print("\n");
    }
    if is_ready_for_tests(&position) {
        let due = DueLook::at(part);
        let exit = run_tests(course, part, common)?;
        if let (Exit::Failed, Some(test)) = (exit, failed_test(course, part, &Progress::kept())) {
            print(&step_of_test(part, test));
        }
        if exit != Exit::Passed {
            return Ok(exit);
        }
        print("\n");
        if common.skips_look {
            print(&second_look::turned_off());
        } else {
            let graded = arguments_for(common, &part.name, Mode::Sim, None);
            let tests = selected(course, &graded)?;
            let taken = due.take(course, &graded, &tests, &Interrupt::watch()?);
            if taken.exit() != Exit::Passed {
                return Ok(taken.exit());
            }
            position.look = taken.result.ok();
        }
        position.need = need_in(course, part, &Progress::kept(), &open(root()));
        if named.is_none() && current_part(course).name != part.name {
            position = Position::find(course, current_part(course))?;
        }
    }
    print(&next(course, &position));
    Ok(match position.need {
        Need::Finish => {
            print(&say!(
                "\nPress f to finish the part, which may take minutes.\n",
                "\n按 f 完成这一部分（可能需要几分钟）。\n"
            ));
            Exit::Passed
        }
        Need::Fix(_) => Exit::Failed,
        Need::Step(_) if position.graded_test().is_some() => Exit::Failed,
        Need::Nothing => Exit::Passed,
        Need::Compile(_) => Exit::NotBuilt,
        _ => Exit::Undecided,
    })
}

fn is_ready_for_tests(position: &Position) -> bool {
    let progress = Progress::kept();
    match position.need {
        Need::Compile(_) | Need::Step(_) => false,
        // Without steps, the learner decides when to begin testing.
        Need::Tasks(_) => position.part.tests.iter().any(|test| progress.of(&test.name).is_some()),
        Need::Fix(test) => !progress.has_rare_failure(test, position.part),
        Need::Tests | Need::Finish | Need::Nothing => true,
    }
}

/// Repeats the runs that have failed, because new seeds would hide a rare bug. Then simulates the
/// graded tests and the learner's scenarios.
fn run_tests(course: &Course, part: &Part, common: &TestArguments) -> Result<Exit> {
    let progress = Progress::kept();
    let Part { name, title, .. } = part;
    print(&say!("{name}  {title}: testing\n", "{name}  {title}：正在测试\n"));
    for test in played_for(course, part).flat_map(|part| &part.tests) {
        if let Some(Last::Failed { seed, cause, .. }) = progress.of(&test.name) {
            // A hunt waits long for an agreement, and two servers may repeat an exchange meanwhile.
            let is_hunt = course.test(&test.name).is_some_and(|(part, _)| part.is_hunt());
            let is_long = is_hunt && cause.as_ref().is_some_and(|it| it.is(CauseId::NoAgreement));
            let optimized = common.optimized.or(is_long.then_some(true));
            let arguments = TestArguments { optimized, ..common.clone() };
            let exit = repeat(course, &arguments, &test.name, *seed)?;
            if exit != Exit::Passed {
                return Ok(exit);
            }
        }
    }
    run(course, common, &part.name, Mode::Sim, None)
}

fn run_test_of_step(
    course: &Course,
    part: &Part,
    test: &str,
    common: &TestArguments,
) -> Result<Exit> {
    let Part { name, title, .. } = part;
    print(&say!(
        "{name}  {title}: testing a step with {test}\n",
        "{name}  {title}：正在用 {test} 检验一个步骤\n"
    ));
    match Progress::kept().of(test) {
        Some(Last::Failed { seed, .. }) => repeat(course, common, test, *seed),
        _ => run(course, common, test, Mode::Sim, None),
    }
}

/// Repeats a failed run. One without a seed has run on real threads.
fn repeat(course: &Course, common: &TestArguments, test: &str, seed: Option<u64>) -> Result<Exit> {
    let mode = if seed.is_some() { Mode::Sim } else { Mode::Os };
    run(course, common, test, mode, seed)
}

fn run(
    course: &Course,
    common: &TestArguments,
    name: &str,
    mode: Mode,
    seed: Option<u64>,
) -> Result<Exit> {
    test(course, &arguments_for(common, name, mode, seed), &[])
}

fn arguments_for(
    common: &TestArguments,
    name: &str,
    mode: Mode,
    seed: Option<u64>,
) -> TestArguments {
    let mut arguments = TestArguments { part: None, ..common.clone() };
    arguments.selectors = vec![name.to_owned()];
    arguments.request.mode = mode;
    match mode {
        Mode::Sim => arguments.request.seeds = seed.or(arguments.seed).map(Seeds::one),
        Mode::Os | Mode::Process => arguments.request.simulation = Simulation::default(),
    }
    arguments.with_scenarios = true;
    TestArguments { first: true, is_stage: true, ..arguments }
}

fn print(text: &str) {
    Console::open_plain().print(text);
}
