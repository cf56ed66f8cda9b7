//! `checks zoo alarms`: plays scenarios of the hunt on each correct variation. Every failure is a
//! false alarm, and a run also fails if the rules call one of its steps wrong.

use super::correct::{tested, views_required};
use super::run::{Specimen, ZooRunner, kept, run};
use crate::cli::Arguments;
use course::{Error, Part, Result, student_crates};
use staff::results::has_passed;
use staff::work_tree::remove;
use staff::zoo::patch::Kind;
use std::num::NonZeroU32;

/// The number of scenarios for each variation in Lab 2, whose hunts share them equally. The hunt of
/// Lab 5 gets as many as each of those. The hunts of the services share as many again.
const SCENARIOS: u32 = 1000;

/// For so few scenarios, the optimized build takes longer than it saves.
const MAX_UNOPTIMIZED_SCENARIOS: u32 = 200;

pub fn alarms(runner: &ZooRunner, arguments: &Arguments) -> Result<String> {
    let scenarios = arguments.seeds.map_or(SCENARIOS, NonZeroU32::get);
    let mut specimens = runner.chosen(Kind::Correct, &arguments.names)?;
    if arguments.names.is_empty() {
        specimens.retain(|specimen| !hunts(runner, specimen, scenarios).is_empty());
    }
    let mut accused = Vec::new();
    for specimen in &specimens {
        let name = specimen.patch.name.as_str();
        if failures(runner, specimen, scenarios, true).map_err(|problem| problem.at(name))? > 0 {
            accused.push(name);
        }
    }
    let all = specimens.len();
    match accused.len() {
        0 => Ok(format!("no false alarm in {all} correct variations")),
        some => {
            let names = accused.join(", ");
            Err(Error::found(format!("scenarios fail on {some} of {all} variations: {names}")))
        }
    }
}

/// Whether a variation passes the usual number of scenarios. One without a hunt does.
pub fn raises_none(runner: &ZooRunner, specimen: &Specimen) -> Result<bool> {
    let has_no_hunt = hunts(runner, specimen, SCENARIOS).is_empty();
    // Judging steps takes three times as long, and the graded tests have judged the reference's.
    let stack = runner.zoo.stack(specimen.patch, specimen.base);
    let has_own_raft = stack.iter().any(|it| it.solution().is_some() || it.crates.contains("raft"));
    Ok(has_no_hunt || failures(runner, specimen, SCENARIOS, has_own_raft)? == 0)
}

/// Hunts that play the same number of scenarios.
struct Hunts {
    names: Vec<String>,
    scenarios: u32,
}

/// Returns the hunts of Raft, and those of the services from the first one that the variation
/// changes. A variation of Raft alone is not played under a service.
fn hunts(runner: &ZooRunner, specimen: &Specimen, scenarios: u32) -> Vec<Hunts> {
    let course = runner.course;
    let stack = runner.zoo.stack(specimen.patch, specimen.base);
    let is_changed = |name: &str| {
        stack.iter().any(|patch| patch.solution().is_some() || patch.crates.contains(name))
    };
    let services = student_crates().iter().copied().filter(|name| *name != "raft");
    let services: Vec<&str> = services.skip_while(|name| !is_changed(name)).collect();
    let parts = tested(runner, specimen).into_iter().flat_map(|(name, _)| course.parts_named(name));
    let hunts: Vec<&Part> = parts.filter_map(|part| course.hunt(part)).collect();
    let names_in = |crates: &[&str]| {
        let hunts = hunts.iter().filter(|hunt| crates.contains(&hunt.student_crate()));
        hunts.map(|hunt| hunt.name.clone()).collect::<Vec<_>>()
    };
    let of_raft =
        (names_in(&["raft"]), course.parts_named(&course::translated("hunt-2")).len().max(1));
    let of_services = names_in(&services);
    let shares = of_services.len();
    let groups = [of_raft, (of_services, shares)].into_iter();
    groups
        .filter(|(names, _)| !names.is_empty())
        .map(|(names, shares)| Hunts { names, scenarios: scenarios.div_ceil(shares as u32) })
        .collect()
}

/// Returns the number of scenarios that fail. Prints those whose files are kept.
fn failures(
    runner: &ZooRunner,
    specimen: &Specimen,
    scenarios: u32,
    judges_steps: bool,
) -> Result<usize> {
    let name = &specimen.patch.name;
    let work_tree = runner.plant(specimen)?;
    let build = format!("OPTIMIZED={}", u8::from(scenarios > MAX_UNOPTIMIZED_SCENARIOS));
    let folder = kept().join("alarms").join(name);
    remove(&folder)?;
    let mut played = 0;
    let mut failed = 0;
    for Hunts { names, scenarios } in hunts(runner, specimen, scenarios) {
        let arguments = ["sim", &format!("SEEDS={scenarios}"), &build];
        let variables = Vec::from_iter(judges_steps.then(views_required));
        let results = run(&work_tree, &arguments, &names, &variables)?;
        played += results.all().count();
        for (hunt, run) in results.all().filter(|(_, run)| !has_passed(run)) {
            failed += 1;
            let Some(files) = &run.files else { continue };
            let copy = folder.join(format!("{hunt}-seed-{}", run.seed));
            work_tree.copy_out(files, &copy)?;
            println!("{name}: {hunt}: {}\n  {}", run.summary(), copy.display());
        }
    }
    if played == 0 {
        return Err(Error::usage("no hunt of its part runs the crates that it changes"));
    }
    println!("{name}: {failed} of {played} scenarios fail");
    Ok(failed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::Folder;
    use course::Course;
    use staff::zoo::patch::Zoo;
    use staff::zoo::plant::Planter;

    #[test]
    fn a_variation_meets_the_hunts_of_what_it_changes() {
        let course = Course::load();
        let zoo = Zoo::read(&course).expect("valid headers");
        let target = Folder::with(&[]);
        let planter = Planter::new(&course, &target.at("")).expect("the tree is readable");
        let runner = ZooRunner { course: &course, zoo: &zoo, planter: &planter };
        let played = |name: &str| {
            let specimens = runner.chosen(Kind::Correct, &[name.to_owned()]).expect("it exists");
            let groups = hunts(&runner, &specimens[0], 1200).into_iter();
            let line = |it: Hunts| format!("{} {}", it.scenarios, it.names.join(" "));
            groups.map(line).collect::<Vec<_>>()
        };
        let lab_2 = "300 hunt-2A hunt-2B hunt-2C hunt-2D";
        assert_eq!(played("naive"), [format!("{lab_2} hunt-5A")]);
        assert_eq!(played("copies-kept"), ["1200 hunt-4B"]);
        assert_eq!(played("rendezvous"), ["240 hunt-3R hunt-3A hunt-3B hunt-4A hunt-4B"]);
        assert_eq!(played("owner-thread"), [lab_2, "400 hunt-3R hunt-3A hunt-3B"]);
    }
}
