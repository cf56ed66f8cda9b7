//! `lab finish`: runs everything that the guide asks of a part, and says whether the part is done.

mod stages;

use crate::cli::TestArguments;
use crate::exit::{CommandError, Exit};
use crate::guide::Page;
use crate::next::step_advice::{self, StepProblem};
use crate::progress::{Finish, Last, Progress};
use crate::report::console::Console;
use crate::run::interrupt::Interrupt;
use crate::run::reproduce::command_to_simulate;
use crate::scenario_files::InvalidFile;
use crate::select::SelectedTest;
use crate::steps::with_tasks;
use crate::stress::code_version;
use crate::tasks::{Task, open, workspace};
use crate::text::{counted, printable, short};
use crate::{grading, hunt, kept_runs, next, test};
use course::{Course, Part, RunVerdict, version};
use stages::{Stage, Work};

pub fn finish(
    course: &Course,
    arguments: &TestArguments,
    invalid: &[InvalidFile],
) -> Result<Exit, CommandError> {
    for part in parts(course, &arguments.selectors)? {
        let exit = finish_part(course, part, arguments, invalid)?;
        if exit != Exit::Passed {
            return Ok(exit);
        }
    }
    Ok(Exit::Passed)
}

/// Identifies the code that a part runs: its own crate, and those that it is built on.
pub fn code_of(part: &Part) -> String {
    let crates = part.student_crates().into_iter();
    let hashes = crates.map(|name| code_version::hash(&workspace().join(name)).unwrap_or_default());
    format!("{} {}", version(), hashes.collect::<Vec<_>>().join(" "))
}

/// The part itself, and the other tests and scenarios that finishing it plays.
pub fn played_for<'c>(course: &'c Course, part: &'c Part) -> impl Iterator<Item = &'c Part> {
    let others =
        [course.scenarios(part), course.examples(part), course.beyond(part), course.hunt(part)];
    [part].into_iter().chain(others.into_iter().flatten())
}

/// Without words, this is the part that `lab next` is at.
fn parts<'c>(course: &'c Course, words: &[String]) -> Result<Vec<&'c Part>, CommandError> {
    if words.is_empty() {
        return Ok(course.parts_named(&next::current_part(course)));
    }
    let mut parts = Vec::new();
    for word in words {
        let named = course.parts_named(word);
        if named.is_empty() || named[0].is_beyond() {
            let of_course = course.parts.iter().filter(|part| !part.is_beyond());
            let names: Vec<&str> = of_course.map(|part| part.name.as_str()).collect();
            return Err(format!("no part is called {word:?}\nparts  {}", names.join(" ")).into());
        }
        parts.extend(named);
    }
    Ok(parts)
}

fn finish_part(
    course: &Course,
    part: &Part,
    arguments: &TestArguments,
    invalid: &[InvalidFile],
) -> Result<Exit, CommandError> {
    let mut tasks = open(&workspace());
    tasks.retain(|task| task.part == part.name);
    if let Some(task) = first_task(part, &tasks) {
        print(&describe_task(&task));
        print_verdict(part, Some(&format!("it has {}", counted(tasks.len(), "open task"))));
        return Ok(Exit::Failed);
    }
    let code = code_of(part);
    if has_failing_step(course, part)? {
        let why = String::from("the unit test of a step fails");
        print_verdict(part, Some(&why));
        Progress::set_finish(&kept_runs::folder()?, part, Finish::new(code, Some(why)));
        return Ok(Exit::Failed);
    }
    let stages = stages::of(course, part, arguments)?;
    let reminders = failures_out_of_reach(course, part, &stages);
    // A stage overlooks a signal that comes after its last run.
    let interrupt = Interrupt::watch()?;
    for (stage, number) in stages.iter().zip(1..) {
        print(&format!("[{number}/{}] {}\n", stages.len(), stage.command));
        let exit = run(course, stage, invalid).unwrap_or_else(|error| {
            eprintln!("error: {}", error.message);
            error.exit
        });
        let exit = match (exit, interrupt.signal()) {
            (Exit::Passed, Some(signal)) => Exit::Interrupted(signal),
            _ => exit,
        };
        if exit != Exit::Passed {
            let why = why_not_done(stage, exit);
            print_verdict(part, Some(&why));
            if exit == Exit::Failed {
                Progress::set_finish(&kept_runs::folder()?, part, Finish::new(code, Some(why)));
            }
            return Ok(exit);
        }
    }
    if code_of(part) != code {
        print_verdict(part, Some("all passed, but the code has changed meanwhile; run this again"));
        return Ok(Exit::Undecided);
    }
    Progress::set_finish(&kept_runs::folder()?, part, Finish::new(code, None));
    print(&grading::all_warnings(&workspace()));
    print(&reminders);
    if let Some(command) = stages::further_search(&stages) {
        print(&format!("more  {command} tries scenarios that were not tried now\n"));
    }
    print_verdict(part, None);
    Ok(Exit::Passed)
}

/// Runs the unit tests of the steps, and prints the first failure. Tests that do not compile decide
/// nothing, because a correct solution may have left the design that they assume.
fn has_failing_step(course: &Course, part: &Part) -> Result<bool, CommandError> {
    let parts = stages::with_earlier_parts(course, part);
    let problem = step_advice::first_problem(&parts, &open(&workspace()))?;
    match &problem {
        Some(StepProblem::Fails(advice)) => {
            print(advice);
            print(
                "note  if your design differs from the given one here, adapt or delete the test\n",
            );
        }
        Some(StepProblem::NotBuilt(_)) => {
            print("note  the unit tests of the steps do not compile, so they are left out\n");
        }
        None => {}
    }
    Ok(matches!(problem, Some(StepProblem::Fails(_))))
}

/// Names the earlier failures whose seeds no stage plays, because the stages replace their results.
/// They do not decide the verdict: the code may have been fixed since.
fn failures_out_of_reach(course: &Course, part: &Part, stages: &[Stage]) -> String {
    let progress = Progress::kept();
    let mut text = String::new();
    for part in played_for(course, part) {
        for test in &part.tests {
            let Some(Last::Failed { seed: Some(seed), .. }) = progress.of(&test.name) else {
                continue;
            };
            if !stages.iter().any(|stage| stage.plays(part, *seed)) {
                let name = &test.name;
                let again = command_to_simulate(&SelectedTest { part, test }, *seed);
                text +=
                    &format!("note  {name} failed earlier, with a seed that was not tried now\n");
                text += &format!("check {again}\n");
            }
        }
    }
    text
}

fn run(course: &Course, stage: &Stage, invalid: &[InvalidFile]) -> Result<Exit, CommandError> {
    match &stage.work {
        Work::Test(arguments) => test::test(course, arguments, invalid),
        Work::Hunt(arguments) => hunt::hunt(course, arguments),
    }
}

fn why_not_done(stage: &Stage, exit: Exit) -> String {
    let command = &stage.command;
    match exit {
        Exit::Passed | Exit::Failed => format!("{command} failed"),
        Exit::NotBuilt => String::from("the code does not compile"),
        Exit::Undecided => format!("{command} was undecided"),
        Exit::Interrupted(_) => format!("{command} was stopped"),
        Exit::KitFault | Exit::Usage => format!("{command} could not run"),
    }
}

/// The task that comes first in the guide's steps, as in `lab next`.
fn first_task(part: &Part, open: &[Task]) -> Option<Task> {
    let steps = Page::of(part).map(|page| with_tasks(&page, open).0).unwrap_or_default();
    steps.into_iter().flat_map(|step| step.tasks).next().or_else(|| open.first().cloned())
}

fn describe_task(task: &Task) -> String {
    let file = short(&task.file);
    format!("next  {}:{}  {}\n", file.display(), task.line, printable(&task.what))
}

fn print_verdict(part: &Part, why_not: Option<&str>) {
    let colors = Console::open_plain().colors;
    print(&match why_not {
        None => {
            format!("{}  {}, {}\n", colors.paint(RunVerdict::Pass, "DONE"), part.name, part.title)
        }
        Some(why) => {
            format!("{}  {}: {why}\n", colors.paint(RunVerdict::Fail, "NOT DONE"), part.name)
        }
    });
}

fn print(text: &str) {
    Console::open_plain().print(text);
}
