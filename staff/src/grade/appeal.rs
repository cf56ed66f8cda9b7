//! `staff appeal`: replays a run that cost a student points, on the code that was graded. It
//! changes no grade.

use crate::grade::results::saved_grades;
use crate::grade::results::sheet::{Grade, PartGrade};
use crate::grade::rules::GradingRules;
use crate::grade::sanitize::{escape_control_characters, one_line};
use crate::grade::students::rows::{Row, RowFinder};
use crate::grade::testing::evidence::{Evidence, FailedRun};
use crate::grade::testing::limits::TestLimits;
use crate::grade::testing::records;
use crate::grade::testing::restricted_handout::{kit_hash, restricted_handout};
use crate::grade::testing::tester::{Setup, Tester, folder_of_worker};
use crate::grade::{out_folder, print_notice};
use crate::isolation::{Confinement, Sandbox};
use crate::work_tree::Profile;
use course::{Course, Error, Mode, Result};
use std::path::{Path, PathBuf};

/// How many seeds of each test the list shows.
const LISTED_SEEDS: usize = 5;

#[derive(Debug)]
pub struct Arguments {
    pub student: String,
    pub out: Option<PathBuf>,
    /// A part, or the start of a test's name.
    pub test: Option<String>,
    pub seed: Option<u64>,
    pub sandbox: Sandbox,
}

/// A part in which a student has lost points.
struct Loss<'l> {
    part: &'l PartGrade,
    /// Has only the failures of this part.
    evidence: Evidence,
}

pub fn appeal(course: &Course, arguments: &Arguments) -> Result<String> {
    let out = out_folder::find(arguments.out.as_deref()).map_err(Error::usage)?;
    let grade = find_grade(&out, &arguments.student).map_err(Error::usage)?;
    let losses: Vec<Loss> = grade.parts.iter().filter_map(|it| list(&out, &grade, it)).collect();
    if losses.is_empty() {
        return Ok(format!("{} has no failed run to replay", grade.name));
    }
    let chosen = losses.iter().find_map(|loss| {
        let run = loss.evidence.failures.iter().find(|run| arguments.selects(loss.part, run))?;
        Some((loss, run))
    });
    let unknown = "no failed run has this TEST and SEED: choose one from the list above";
    let (loss, run) = chosen.ok_or_else(|| Error::usage(unknown.to_owned()))?;
    let record = records::find(&out, &grade.name, run).filter(|_| run.mode == Mode::Os);
    let confinement = Confinement::find(&arguments.sandbox, &out)?;
    replay(course, loss, run, record.as_deref(), confinement)
}

impl Arguments {
    fn selects(&self, part: &PartGrade, run: &FailedRun) -> bool {
        let is_named = |it: &String| run.test.starts_with(it) || part.part.eq_ignore_ascii_case(it);
        self.test.as_ref().is_none_or(is_named) && self.seed.is_none_or(|seed| seed == run.seed)
    }
}

fn find_grade(out: &Path, student: &str) -> Result<Grade> {
    saved_grades::check_edition(out)?;
    let saved = saved_grades::load_all(out);
    if saved.is_empty() {
        return Err(format!("{} has no grades: set OUT as for make grade", out.display()).into());
    }
    let rows: Vec<Row> = saved.iter().map(Row::of).collect();
    let row = RowFinder::new(&rows).find(student);
    let name = &row.map_err(|why| format!("{why}. The student must have a graded upload"))?.name;
    Ok(saved_grades::load_grade(&out.join(name))
        .map_err(|why| format!("{name}/grade.json {why}"))?)
}

/// Prints what failed in a part, and returns it if it can be replayed.
fn list<'l>(out: &Path, grade: &Grade, part: &'l PartGrade) -> Option<Loss<'l>> {
    let name = &part.part;
    if let Some(reason) = &part.reason {
        println!("{name}  {reason}");
    }
    if part.reason.is_some() || part.has_passed() {
        return None;
    }
    let advice = "Grade this student again with FORCE=1";
    let explain =
        |why: &Error| println!("{name}  the failed seeds cannot be read ({why}). {advice}");
    let mut evidence = Evidence::load(out, &grade.name, &part.key).inspect_err(explain).ok()?;
    evidence.failures.retain(|run| part.tests.iter().any(|test| test.test == run.test));
    for test in &part.tests {
        let runs = evidence.failures.iter().filter(|run| run.test == test.test);
        let mut seeds: Vec<String> = runs.map(seed_with_mode).collect();
        if seeds.len() > LISTED_SEEDS {
            let rest = seeds.split_off(LISTED_SEEDS);
            seeds.push(format!("and {} more", rest.len()));
        }
        if !seeds.is_empty() {
            println!("{name}  {} failed with seed {}", test.test, seeds.join(", "));
        }
    }
    Some(Loss { part, evidence })
}

fn seed_with_mode(run: &FailedRun) -> String {
    let mode = if run.mode == Mode::Sim { "" } else { " (real threads)" };
    format!("{}{mode}", run.seed)
}

/// Prints the runner's report, and returns how the run compares with the graded one.
fn replay(
    course: &Course,
    Loss { part, evidence }: &Loss,
    run: &FailedRun,
    record: Option<&Path>,
    confinement: Confinement,
) -> Result<String> {
    // The recommended policy counts a hunt, and the tests beyond the course, in another part.
    let tested = course.test(&run.test).map_or(&part.part, |(tested, _)| &tested.name);
    let mut rules = GradingRules::mit(vec![tested.clone()]).validated(course)?;
    rules.lone_servers = evidence.lone_servers;
    rules.facts = evidence.facts;
    let handout = restricted_handout(course)?;
    let setup = Setup {
        course,
        rules: &rules,
        limits: &TestLimits::read(&rules, |name| evidence.limits.get(name).map(Into::into))?,
        handout: &handout,
        kit_hash: &kit_hash(&handout),
        profile: if evidence.optimized { Profile::Optimized } else { Profile::Unoptimized },
        confinement,
    };
    if setup.kit_hash != evidence.kit {
        print_notice("the kit has changed since this grade, so the run may differ");
    }
    if run.mode != Mode::Sim && record.is_none() {
        print_notice("this run on real threads has no record, so its threads may run differently");
    }
    println!("Replaying {} with seed {}. TEST and SEED choose another run.", run.test, run.seed);
    let tester = Tester::new(setup, &folder_of_worker(None, 0), None)?;
    let sources = evidence.sources.iter().map(|(path, text)| (path.clone(), text.clone().into()));
    let (again, report) = tester.replay(&sources.collect(), run, record)?;
    println!("{}\n", escape_control_characters(&report));
    println!("The next `make grade` or `make appeal` deletes the files of this run.");
    if again.verdict.is_failure() && again.what == run.what {
        return Ok(String::from("The run failed as it did in grading."));
    }
    let graded = escape_control_characters(&one_line(run.what.as_deref().unwrap_or_default()));
    Ok(format!("Compare this with the failure in grading: {graded}"))
}
