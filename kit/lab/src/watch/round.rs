//! What the watch does after a save: it shows the current step, or runs the tests that come after
//! the steps.

use crate::cli::TestArguments;
use crate::exit::{CommandError, Exit};
use crate::finish::played_for;
use crate::next::next;
use crate::position::{Need, Position, need_in, part_named};
use crate::progress::{Last, Progress};
use crate::report::console::Console;
use crate::tasks::{open, workspace};
use crate::test::test;
use course::{Course, Mode, Seeds};

pub fn round(course: &Course, part: Option<&str>) -> Result<Exit, CommandError> {
    let part = part.map(|word| part_named(course, word)).transpose()?;
    let mut position = Position::find(course, part)?;
    let is_ready = match &position.need {
        Need::Compile(_) | Need::Step(_) => false,
        Need::Tasks(tasks) => tasks.iter().all(|task| task.is_comment),
        Need::Fix(_) | Need::Tests | Need::Finish(_) | Need::Nothing => true,
    };
    if is_ready {
        let exit = run_tests(course, &position)?;
        if exit != Exit::Passed {
            return Ok(exit);
        }
        position.need = need_in(course, position.part, &Progress::kept(), &open(&workspace()));
        print("\n");
    }
    print(&next(course, &position));
    Ok(match position.need {
        Need::Finish(_) => {
            print("\nPress f to finish the part. That may take a few minutes.\n");
            Exit::Passed
        }
        Need::Nothing => Exit::Passed,
        Need::Compile(_) => Exit::NotBuilt,
        _ => Exit::Undecided,
    })
}

/// Repeats the seeds that have failed, because new ones would hide a rare bug. Then simulates the
/// graded tests.
fn run_tests(course: &Course, position: &Position) -> Result<Exit, CommandError> {
    let progress = Progress::kept();
    for test in played_for(course, position.part).flat_map(|part| &part.tests) {
        if let Some(Last::Failed { seed, .. }) = progress.of(&test.name) {
            let exit = simulate(course, &test.name, *seed)?;
            if exit != Exit::Passed {
                return Ok(exit);
            }
        }
    }
    simulate(course, &position.part.name, None)
}

fn simulate(course: &Course, name: &str, seed: Option<u64>) -> Result<Exit, CommandError> {
    let mut arguments = TestArguments::from_environment(&["MODE"]).map_err(|it| it.to_string())?;
    arguments.selectors = vec![name.to_owned()];
    arguments.request.mode = Mode::Sim;
    arguments.request.seeds = seed.or(arguments.seed).map(Seeds::one);
    test(course, &TestArguments { first: true, is_stage: true, ..arguments }, &[])
}

fn print(text: &str) {
    Console::open_plain().print(text);
}
