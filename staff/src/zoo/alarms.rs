//! `staff zoo alarms`: plays scenarios of the hunt on each correct variation of Raft. A run fails
//! if the rules call one of its steps wrong, which is a false alarm.

use super::correct::{tested, views_required};
use super::patch::Kind;
use super::plant::shorten_builds;
use super::run::{Specimen, ZooRunner, kept, run};
use crate::cli::Arguments;
use crate::problem::Problem;
use crate::results::has_passed;
use crate::work_tree::remove;
use std::num::NonZeroU32;

/// The number of scenarios for each variation in Lab 2, whose hunts share them equally. The hunt of
/// Lab 5 gets as many as each of those.
const SCENARIOS: u32 = 1000;

/// For so few scenarios, the optimized build takes longer than it saves.
const MAX_UNOPTIMIZED_SCENARIOS: u32 = 200;

pub fn alarms(runner: &ZooRunner, arguments: &Arguments) -> Result<String, Problem> {
    let scenarios = arguments.seeds.map_or(SCENARIOS, NonZeroU32::get);
    let mut specimens = runner.chosen(Kind::Correct, &arguments.names)?;
    specimens.retain(|specimen| !hunts(runner, specimen).is_empty());
    let mut accused = Vec::new();
    for specimen in &specimens {
        let name = specimen.patch.name.as_str();
        if failures(runner, specimen, scenarios).map_err(|problem| problem.at(name))? > 0 {
            accused.push(name);
        }
    }
    let all = specimens.len();
    match accused.len() {
        0 if all == 0 => Err(Problem::Usage("none of these variations changes Raft".to_owned())),
        0 => Ok(format!("no false alarm in {all} correct variations of Raft")),
        some => {
            let names = accused.join(", ");
            Err(Problem::Found(format!("scenarios fail on {some} of {all} variations: {names}")))
        }
    }
}

/// Returns the hunts of Raft itself, as far as the variation concerns them.
fn hunts(runner: &ZooRunner, specimen: &Specimen) -> Vec<String> {
    let parts = tested(runner, specimen).into_iter().map(|(part, _)| part);
    parts.filter(|part| part.starts_with(['2', '5'])).map(|part| format!("hunt-{part}")).collect()
}

/// Returns the number of scenarios that fail. Prints those whose files are kept.
fn failures(runner: &ZooRunner, specimen: &Specimen, scenarios: u32) -> Result<usize, Problem> {
    let name = &specimen.patch.name;
    let mut tree = runner.tree(specimen)?;
    shorten_builds(&mut tree);
    let work_tree = runner.planter.make(&tree)?;
    let hunts_of_lab_2 = runner.course.parts_named("hunt-2").len() as u32;
    let seeds = format!("SEEDS={}", scenarios.div_ceil(hunts_of_lab_2));
    let build = format!("OPTIMIZED={}", u8::from(scenarios > MAX_UNOPTIMIZED_SCENARIOS));
    let arguments = ["sim", &seeds, &build];
    let results = run(&work_tree, &arguments, &hunts(runner, specimen), &[views_required()])?;

    let folder = kept().join("alarms").join(name);
    remove(&folder)?;
    let failed: Vec<_> = results.all().filter(|(_, run)| !has_passed(run)).collect();
    for (hunt, run) in &failed {
        let Some(files) = &run.files else { continue };
        let copy = folder.join(format!("{hunt}-seed-{}", run.seed));
        work_tree.copy_out(files, &copy)?;
        println!("{name}: {hunt}: {}\n  {}", run.summary(), copy.display());
    }
    println!("{name}: {} of {} scenarios fail", failed.len(), results.all().count());
    Ok(failed.len())
}
