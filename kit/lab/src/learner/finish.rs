//! `lab finish`: runs everything that the guide asks of a part, and says whether the part is done.

mod estimate;
mod play;
pub(crate) mod stages;

use crate::cli::requests::TestArguments;
use crate::learner::next::Level;
use crate::learner::own_code::code_of;
use crate::learner::position::{KEY_OF_WATCH, Need, Position, current_part};
use crate::learner::progress::{Finish, Last, Progress, tracked};
use crate::learner::steps::Verdict;
use crate::learner::tasks::open;
use crate::learner::{grading, next, solution};
use crate::report::console::Console;
use crate::report::text::counted;
use crate::run::kept_runs;
use crate::run::reproduce::command_to_simulate;
use crate::run::scenario_files::InvalidFile;
use crate::run::select::{SelectedTest, part_named, played_for};
use course::{Course, Exit, Part, Result, RunVerdict, root};
use play::{Play, Stop};
use stages::Stage;
use std::env;

pub(crate) fn finish(
    course: &Course,
    arguments: &TestArguments,
    invalid: &[InvalidFile],
) -> Result<Exit> {
    for part in parts(course, &arguments.selectors)? {
        let exit = finish_part(course, part, arguments, invalid)?;
        if exit != Exit::Passed {
            return Ok(exit);
        }
    }
    print_outside_watch(&next::what_is_left());
    Ok(Exit::Passed)
}

/// Without words, this is the part that `lab next` is at.
fn parts<'c>(course: &'c Course, words: &[String]) -> Result<Vec<&'c Part>> {
    if words.is_empty() {
        return Ok(vec![current_part(course)]);
    }
    let mut parts = Vec::new();
    for word in words {
        match course.parts_named(word) {
            lab if lab.len() > 1 && !lab[0].is_beyond() => parts.extend(lab),
            _ => parts.push(part_named(course, word)?),
        }
    }
    Ok(parts)
}

fn finish_part(
    course: &Course,
    part: &Part,
    arguments: &TestArguments,
    invalid: &[InvalidFile],
) -> Result<Exit> {
    let code = code_of(part);
    let position = Position::in_own_crate(course, part)?;
    if let Some(exit) = stop_at_unfinished_step(&position, &code)? {
        return Ok(exit);
    }
    let colors = Console::open_plain().colors;
    if let Some(text) = grading::refusal(&grading::findings(), [part].into_iter(), colors) {
        print(&text);
        return Ok(Exit::Failed);
    }
    let stages = stages::of(course, part, arguments)?;
    let reminders = failures_out_of_reach(course, part, &stages);
    if let Some(stop) = (Play { course, part, code: &code, stages: &stages, invalid }).run()? {
        let why = why_not_done(&stop);
        print_verdict(part, Some(&why));
        if stop.exit == Exit::Failed {
            Progress::set_finish(&kept_runs::folder()?, part, Finish::new(code, Some(why)));
        } else if matches!(stop.exit, Exit::Interrupted(_)) {
            print_outside_watch(&next::rest_of_finish(part));
        }
        return Ok(stop.exit);
    }
    if code_of(part) != code {
        print_verdict(part, Some("all passed, but the code has changed meanwhile; run this again"));
        return Ok(Exit::Undecided);
    }
    Progress::set_finish(&kept_runs::folder()?, part, Finish::new(code, None));
    print(&grading::all_warnings());
    print(&reminders);
    if let Some(command) = stages::further_search(&stages) {
        print(&format!("more  {command} tries scenarios that were not tried now\n"));
    }
    print(&solution::where_to_compare(part));
    if tracked::is_in_tree() && root().ancestors().any(|folder| folder.join(".git").exists()) {
        print(&format!(
            "note  commit your code and {} (docs/setup.md#commit-your-work)\n",
            tracked::FILE
        ));
    }
    print(&next::lessons(course, part));
    if let Some(run) = next::real_run(course, part) {
        print(&run.offer());
    }
    print_verdict(part, None);
    let steps = Level::of_steps(part, !position.lacks_unit_tests);
    print(&next::levels(part, steps, None, &Progress::kept()));
    Ok(Exit::Passed)
}

/// Prints what keeps the part from being tested, if anything does.
fn stop_at_unfinished_step(position: &Position, code: &str) -> Result<Option<Exit>> {
    let part = position.part;
    position.remember(code.to_owned())?;
    if position.lacks_unit_tests {
        print(&next::without_unit_tests());
    }
    let tasks = open(root()).iter().filter(|task| task.part == part.name).count();
    let (why, exit) = match position.need {
        _ if tasks > 0 => (format!("it has {}", counted(tasks, "open task")), Exit::Failed),
        Need::Compile(_) => (String::from("the code does not compile"), Exit::NotBuilt),
        Need::Step(_) if matches!(position.steps.verdicts.last(), Some(Verdict::Stopped(_))) => {
            (String::from("the unit test of a step has no result"), Exit::Undecided)
        }
        // The stages run the graded tests of the steps.
        Need::Step(_) if position.graded_test().is_none() => {
            let why = String::from("the unit test of a step fails");
            let finish = Finish::new(code.to_owned(), Some(why.clone()));
            Progress::set_finish(&kept_runs::folder()?, part, finish);
            (why, Exit::Failed)
        }
        _ => return Ok(None),
    };
    print(&next::advice(position, &Progress::kept()));
    print_verdict(part, Some(&why));
    Ok(Some(exit))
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

fn why_not_done(Stop { exit, during }: &Stop) -> String {
    match exit {
        Exit::Passed | Exit::Failed => format!("{during} failed"),
        Exit::NotBuilt => String::from("the code does not compile"),
        Exit::Undecided => format!("{during} was undecided"),
        Exit::Interrupted(_) => format!("{during} was stopped"),
        Exit::KitFault | Exit::Usage => format!("{during} could not run"),
    }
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

/// Prints a command. The watch names its own keys instead.
fn print_outside_watch(text: &str) {
    if env::var_os(KEY_OF_WATCH).is_none() {
        print(text);
    }
}

fn print(text: &str) {
    Console::open_plain().print(text);
}
