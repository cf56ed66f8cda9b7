//! `checks zoo`: runs the tests on correct variations of the reference, which must pass every test,
//! and on planted bugs, each of which should be caught. `checks selftest` runs a selection.
//!
//! Each of them is a patch in `staff/zoo` ([`staff::zoo`]). The zoo makes a tree with the patch
//! and runs the tests there with make ([`run`](mod@run)). All trees are made in the
//! same directory, one after another ([`WorkTree`](staff::work_tree::WorkTree)), so that Cargo
//! rebuilds only the students' crates and the packages that depend on them.

mod alarms;
pub mod bugs;
mod correct;
mod explain;
mod grades;
mod hunt;
mod page;
mod plan;
mod record;
pub mod run;
#[cfg(test)]
mod sample;
pub mod selftest;
mod several;
mod verdicts;

use crate::cli::{Arguments, Command};
use crate::places;
use ::explain::catalogue::Catalogue;
use course::{Course, Error, Result};
use run::ZooRunner;
use staff::work_tree::target_directory;
use staff::zoo::patch::{Kind, Patch, Zoo};
use staff::zoo::plant::Planter;
use std::time::Instant;

const MISTAKES_FOLDER: &str = "kit/explain/catalogue/mistakes";

pub fn zoo(course: &Course, arguments: &Arguments) -> Result<String> {
    let began = Instant::now();
    let mut zoo = Zoo::read(course)?;
    if let Some(folder) =
        arguments.dir.as_ref().filter(|_| arguments.command == Command::ZooExplain)
    {
        zoo = zoo.with_bugs_from(folder, course).map_err(Error::usage)?;
    }
    zoo.of(Kind::Bug).try_for_each(check_mistake)?;
    let planter = match arguments.command {
        // This command builds nothing.
        Command::ZooCheck => Planter::new(course, &target_directory())?,
        _ => places::planter(course)?,
    };
    let runner = ZooRunner { course, zoo: &zoo, planter: &planter };
    let done = match arguments.command {
        Command::ZooCheck => check(&runner)?,
        Command::ZooCorrect => correct::correct(&runner, arguments)?,
        Command::ZooAlarms => alarms::alarms(&runner, arguments)?,
        Command::ZooBugs => bugs::bugs(&runner, arguments)?,
        Command::ZooExplain => explain::explain(&runner, arguments)?,
        Command::ZooHunt => hunt::hunt(&runner, arguments)?,
        Command::ZooGrades => grades::grades(&runner, arguments)?,
        Command::ZooVerdicts => verdicts::verdicts(&runner, arguments)?,
        Command::ZooSeveral => several::several(&runner, arguments)?,
        _ => selftest::selftest(&runner, arguments)?,
    };
    Ok(format!("{done}, {:.1} s", began.elapsed().as_secs_f64()))
}

fn check(runner: &ZooRunner) -> Result<String> {
    let kinds =
        [(Kind::Correct, "correct variations"), (Kind::Bug, "bugs"), (Kind::Cheat, "cheats")];
    let mut done = Vec::new();
    for (kind, what) in kinds {
        let specimens = runner.chosen(kind, &[])?;
        for specimen in &specimens {
            let stack = runner.zoo.stack(specimen.patch, specimen.base);
            let sources = runner.planter.sources(&stack)?;
            if kind == Kind::Correct {
                correct::check_marks(runner.course, sources)
                    .map_err(|problem| problem.at(&specimen.patch.name))?;
            }
        }
        done.push(format!("{} {what}", specimens.len()));
    }
    Ok(format!("every patch applies: {}", done.join(", ")))
}

/// Checks that the catalogue has the mistake that a bug's header names.
fn check_mistake(bug: &Patch) -> Result<()> {
    match &bug.mistake {
        Some(id) if Catalogue::get().mistake(id).is_none() => {
            let file = bug.file.display();
            Err(format!("{file}: no mistake has the id {id:?}; {MISTAKES_FOLDER} lists all").into())
        }
        _ => Ok(()),
    }
}

#[test]
fn a_bug_names_a_mistake_of_the_catalogue() {
    let bug = sample::bug("votes-twice", 1);
    assert_eq!(check_mistake(&bug), Ok(()));
    let problem = check_mistake(&Patch { mistake: Some("votes".into()), ..bug }).unwrap_err();
    assert!(
        problem.message.starts_with("votes-twice.patch: no mistake has the id \"votes\"; kit/")
    );
}
