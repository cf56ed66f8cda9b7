//! Runs the tests on planted bugs, as [`Plan`] decides, saves the results, and writes the pages.
//! Each bug should cause a failure that names it correctly.

use super::hunt;
use super::page::{self, Row};
use super::plan::{Plan, ZooStep, real_tests, seed_counts};
use super::record::{Detections, Record, Stage, Suite};
use super::run::{Specimen, ZooRunner, kept, run};
use super::selftest::judge;
use crate::cli::Arguments;
use crate::gate_sample;
use checks::tree::root;
use course::{Error, Result, about};
use handout::tree::Tree;
use staff::results::{Results, has_passed};
use staff::work_tree::WorkTree;
use staff::zoo::firing::Firings;
use staff::zoo::patch::{Kind, Patch};
use std::ffi::OsString;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::num::NonZeroU32;
use std::path::{Path, PathBuf};

/// The number of seeds for each bug of the sample.
const SAMPLE_SEEDS: u32 = 2;

/// A bug may have a scenario here, which must fail with one of these seeds.
const SCENARIOS_FOLDER: &str = "staff/zoo/scenarios";
const SCENARIO_SEEDS: &str = "SEEDS=30";

/// The time limit of a test on real threads, in seconds. The tests report a stuck Lab 4 clerk
/// earlier.
const REAL_THREADS_TIME_LIMIT: &str = "90";

/// Runs the tests on the selected bugs. If they include all bugs of a lab, its page is written.
pub fn bugs(runner: &ZooRunner, arguments: &Arguments) -> Result<String> {
    if arguments.sample {
        return check_sample(runner);
    }
    let specimens = runner.chosen(Kind::Bug, &arguments.names)?;
    fs::create_dir_all(kept()).map_err(about(&kept()))?;
    println!("{}", page::heading());
    let mut rows = Vec::new();
    for specimen in specimens {
        let earlier = arguments.kept.then(|| outdated_record(runner, &specimen)).flatten();
        let is_earlier = earlier.is_some();
        let record = earlier.map_or_else(|| examine(runner, &specimen, arguments.seeds), Ok);
        let record = record.map_err(|problem| problem.at(&specimen.to_string()))?;
        let row = Row { specimen, record, is_earlier };
        println!("{}", row.line());
        rows.push(row);
        // While the bug is compiled, the sweep measures it for the hunt's page too.
        if arguments.full {
            hunt::measure_for_page(runner, &specimen)?;
            check_scenario(runner, &specimen)?;
        }
    }
    if !arguments.full && arguments.seeds.is_none() {
        write_pages(runner, &rows)?;
    }
    page::verdict(&rows)
}

/// Writes the page of each lab whose bugs all have a row here.
fn write_pages(runner: &ZooRunner, rows: &[Row]) -> Result<()> {
    let all = runner.chosen(Kind::Bug, &[])?;
    // `rows` and `all` are sorted by lab.
    for rows in rows.chunk_by(|one, next| one.specimen.patch.lab == next.specimen.patch.lab) {
        let lab = &rows[0].specimen.patch.lab;
        if rows.len() < all.iter().filter(|specimen| specimen.patch.lab == *lab).count() {
            continue;
        }
        page::write_page(&page::path(lab), &page::page(runner.course, lab, rows))?;
    }
    Ok(())
}

/// Runs one test on each bug of the sample.
fn check_sample(runner: &ZooRunner) -> Result<String> {
    let seeds = format!("SEEDS={SAMPLE_SEEDS}");
    let arguments = ["sim", &seeds, "JOBS=1", "REPORTS=0", gate_sample::BUILD];
    for (name, test) in gate_sample::BUGS {
        let specimen = runner.chosen(Kind::Bug, &[name.to_owned()])?[0];
        let results = run(&runner.plant(&specimen)?, &arguments, &[test.to_owned()], &[])?;
        let stage = Stage::of(Suite::Graded, 0..SAMPLE_SEEDS, &results, 0);
        let caught = judge(&stage, &specimen.patch.rules).map_err(|problem| problem.at(name))?;
        if results.all().filter(|(_, run)| run.is_over_budget()).count() > 1 {
            return Err(Error::found(format!("{name}: {test} went on after endless messages")));
        }
        println!("{name}: {test} names it in {caught}");
    }
    Ok(format!("{} planted bugs are caught, and named correctly", gate_sample::BUGS.len()))
}

/// Checks that the bug's own scenario shows its harm, if it has one.
fn check_scenario(runner: &ZooRunner, specimen: &Specimen) -> Result<()> {
    let name = &specimen.patch.name;
    let file = root().join(SCENARIOS_FOLDER).join(format!("{name}.txt"));
    if !file.exists() {
        return Ok(());
    }
    let mut tree = runner.tree(specimen)?;
    tree.insert(format!("scenarios/{name}.txt").into(), fs::read(&file).map_err(about(&file))?);
    let arguments = ["sim", SCENARIO_SEEDS, "FIRST=1", "REPORTS=0", "OPTIMIZED=1"];
    let results = run(&runner.planter.make(&tree)?, &arguments, &[name.to_owned()], &[])?;
    let Some((_, failed)) = results.all().find(|(_, run)| !has_passed(run)) else {
        return Err(Error::found(format!("{} passes with its bug", file.display())));
    };
    println!("its scenario: {}", failed.summary());
    Ok(())
}

fn plan<'s>(specimen: &Specimen<'s>) -> Plan<'s> {
    let patch = specimen.patch;
    let (lab, on_real_threads) = (&patch.lab, specimen.is_on_first_base());
    Plan { lab, seed_counts: seed_counts(lab), rules: &patch.rules, on_real_threads }
}

/// Returns the file that keeps the record of a bug.
fn record_file(specimen: &Specimen) -> PathBuf {
    kept().join(specimen.file_name())
}

/// Returns the complete record of a bug from another state of the kit, if there is one.
fn outdated_record(runner: &ZooRunner, specimen: &Specimen) -> Option<Record> {
    let record = Record::kept(&record_file(specimen))?;
    let is_of_now = record.fingerprint == fingerprint(&runner.tree(specimen).ok()?);
    (!is_of_now && plan(specimen).next(&record).is_none()).then_some(record)
}

/// Runs the tests on a bug, with this many seeds or as the plan says. In the second case, tests
/// with a kept result for the same tree are not repeated.
fn examine(runner: &ZooRunner, specimen: &Specimen, seeds: Option<NonZeroU32>) -> Result<Record> {
    let bug = TreeUnderTest::bug(runner, specimen)?;
    let Some(seeds) = seeds else {
        return bug.record(Some(&record_file(specimen)), |record| plan(specimen).next(record));
    };
    let steps = [Suite::Graded, Suite::Beyond];
    bug.record(None, |record| first_missing(record, steps.map(|suite| (suite, seeds.get()))))
}

/// Returns the first suite without a result in a record, as a step with its number of seeds.
fn first_missing<const N: usize>(record: &Record, suites: [(Suite, u32); N]) -> Option<ZooStep> {
    let missing = suites.into_iter().find(|(suite, _)| record.of(*suite).next().is_none());
    missing.map(|(suite, seeds)| ZooStep { suite, seeds: 0..seeds })
}

/// A tree, and the bug that is planted in it.
pub struct TreeUnderTest<'k> {
    runner: &'k ZooRunner<'k>,
    tree: Tree,
    bug: &'k Patch,
}

impl<'k> TreeUnderTest<'k> {
    pub fn bug(runner: &'k ZooRunner, specimen: &Specimen<'k>) -> Result<TreeUnderTest<'k>> {
        Ok(TreeUnderTest { runner, tree: runner.tree(specimen)?, bug: specimen.patch })
    }

    /// Runs one step after another. If there is a file, it stores the record, and steps that the
    /// file already contains for the same tree are not repeated.
    pub fn record(
        &self,
        file: Option<&Path>,
        next: impl Fn(&Record) -> Option<ZooStep>,
    ) -> Result<Record> {
        let kept = file.map(|file| Record::read(file, &fingerprint(&self.tree)));
        let mut record = kept.unwrap_or_default();
        let mut made = None;
        while let Some(step) = next(&record) {
            let work_tree = match &made {
                Some(work_tree) => work_tree,
                None => made.insert(self.runner.planter.make(&self.tree)?),
            };
            let stage = self.run_step(work_tree, &step, &record)?;
            record.stages.push(stage);
            if let Some(file) = file {
                record.write(file)?;
            }
        }
        Ok(record)
    }

    fn run_step(&self, work_tree: &WorkTree, step: &ZooStep, record: &Record) -> Result<Stage> {
        let firings = Firings::in_file(work_tree.build.join("fired"));
        let mut variables: Vec<(&str, OsString)> = vec![firings.variable()];
        variables.push(("OPTIMIZED", "1".into()));
        variables.push(("LAB_EVERY_SEED", "1".into()));
        variables.push(("REPORTS", "0".into()));
        let seeds = format!("SEEDS={}..{}", step.seeds.start, step.seeds.end);
        let bug = self.bug;
        let beyond = format!("beyond-{}", bug.lab);
        if step.suite == Suite::Beyond && self.runner.course.parts_named(&beyond).is_empty() {
            return Ok(Stage::of(step.suite, step.seeds.clone(), &Results::default(), 0));
        }
        let (target, tests) = match step.suite {
            Suite::Graded => (&["sim", &*seeds][..], vec![bug.lab.clone()]),
            Suite::Beyond => (&["sim", &*seeds][..], vec![beyond]),
            Suite::Hunt => {
                let part = self.runner.course.parts_named(&bug.part)[0];
                let hunt = format!("hunt-{}", part.in_course());
                // If the first failure has not named the bug, many more may follow.
                let is_first = record.of(Suite::Hunt).all(|stage| stage.failures.is_empty());
                let first = if is_first { "FIRST=1" } else { "FIRST=0" };
                (&["sim", &*seeds, first, "JOBS=1"][..], vec![hunt])
            }
            Suite::RealThreads => {
                variables.push(("LAB_TIME_LIMIT", REAL_THREADS_TIME_LIMIT.into()));
                let course = self.runner.course;
                let part = course.parts.iter().find(|part| part.name == bug.part);
                let kills = Detections::of(record, Suite::Graded, &bug.rules);
                let part = part.expect("the header was checked");
                (&["test"][..], real_tests(course, part, &kills.seeds_per_test))
            }
        };
        let results = run(work_tree, target, &tests, &variables)?;
        Ok(Stage::of(step.suite, step.seeds.clone(), &results, firings.count()))
    }
}

/// Returns a hash of everything that decides what the tests find in a tree. It leaves out the rules
/// that name the bug, which are applied afterwards.
pub fn fingerprint(tree: &Tree) -> String {
    let mut hasher = DefaultHasher::new();
    let is_page = |path: &Path| path.extension().is_some_and(|extension| extension == "md");
    for file in tree.iter().filter(|(path, _)| !is_page(path)) {
        file.hash(&mut hasher);
    }
    format!("{:016x}", hasher.finish())
}
