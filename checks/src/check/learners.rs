//! The step `learners`: tries each answer in solutions that have their own fields and functions.
//!
//! A solution is a folder in `checks/learners` with one file per crate. The file contains the diff
//! of each step, below a line such as `# 2A step 1`. An answer is pasted into the solution as it
//! stood before that step, and the watch must then get past the step.

use super::learner_tree::{LearnerTree, Stop, parts_of};
use super::programs::{empty_folder, run};
use super::{CheckRun, own_threads, races};
use checks::tree::{files_below, read_text, root, write_file};
use course::{Course, Edition, Error, Part, Result};
use handout::editions;
use handout::solutions::Sources;
use handout::through::Through;
use staff::grade::public_code::PublicCode;
use std::path::{Path, PathBuf};
use std::process::Command;

const FOLDER: &str = "checks/learners";

/// Returns a case for each crate of each solution, such as `first-raft`.
pub fn all_crates(_: &Course) -> Result<Vec<String>> {
    Ok(all_files()?.into_iter().map(|(learner, name)| format!("{learner}-{name}")).collect())
}

/// Returns the names of each solution and of its crates.
fn all_files() -> Result<Vec<(String, String)>> {
    let names = |file: PathBuf| {
        let learner = file.parent()?.to_str()?.to_owned();
        Some((learner, file.file_name()?.to_str()?.strip_suffix(".patch")?.to_owned()))
    };
    let mut files = files_below(&root().join(FOLDER), Path::is_dir, |_| false)?;
    files.sort();
    Ok(files.into_iter().filter_map(names).collect())
}

pub fn try_answers(check: &CheckRun) -> Result<()> {
    let usage = || Error::usage(format!("unknown case {}", check.case));
    let (learner, name) = check.case.rsplit_once('-').ok_or_else(usage)?;
    let has_crate = |edition: &&Edition| parts_of(edition).any(|part| part.student_crate() == name);
    let edition = editions::all()?.iter().find(has_crate).ok_or_else(usage)?;
    let mut tree = LearnerTree::new(edition, "")?;
    let mut misfits = Vec::new();
    for part in parts_of(edition).filter(|part| !part.on_request) {
        if edition.shares(part) {
            tree.solve(part)?;
            continue;
        }
        for step in 1..=part.steps().len() {
            let before = tree.sources.clone();
            if part.student_crate() == name {
                misfits.extend(try_answer(&mut tree, part, step)?);
            }
            tree.sources = after_step(&before, learner, part, step)?;
        }
    }
    Error::of(&misfits)
}

/// Returns a line about the answer, if it does not fit.
fn try_answer(tree: &mut LearnerTree, part: &Part, step: usize) -> Result<Option<String>> {
    tree.forget_progress()?;
    let lines = tree.take_answer(part, step)?;
    let (fits, result) = match tree.watch(part)? {
        Stop::Passes => (true, "passes, with the graded tests"),
        Stop::Step(next) if next > step => (true, "passes"),
        Stop::NotCompiled => (false, "does not compile"),
        Stop::Step(_) | Stop::Elsewhere => (false, "compiles, but fails"),
    };
    let row = format!("the answer to {}, step {step} ({lines} lines) {result}", part.name);
    println!("{row}");
    Ok((!fits).then_some(row))
}

/// Checks that the diffs still apply to the skeleton, and the bugs of [`races`] to the result.
pub fn check_patches(_: &CheckRun) -> Result<()> {
    editions::all()?.iter().try_for_each(check_patches_of)
}

fn check_patches_of(edition: &Edition) -> Result<()> {
    let tree = LearnerTree::new(edition, "")?;
    let mut learners: Vec<String> = all_files()?.into_iter().map(|(learner, _)| learner).collect();
    learners.dedup();
    let mut own = vec![(String::from("the skeleton"), tree.sources.clone())];
    for learner in learners {
        let sources = solution(&tree.sources, &learner, edition)?;
        own.push((learner, sources));
    }
    if !edition.is_main() {
        return Ok(());
    }
    own_threads::check_patch(&tree.sources, edition)?;
    races::check_patches(&tree, edition)?;
    // The grader knows only the edition that this program has loaded.
    check_notices_of_copies(tree, &own)
}

/// The grader must find the answers in each crate, and nothing in a learner's own work.
fn check_notices_of_copies(mut tree: LearnerTree, own: &[(String, Sources)]) -> Result<()> {
    let edition = course::edition();
    let mut public = PublicCode::collect(&edition.course, &Through::nothing(&edition.course))?;
    let mut find_in = |sources: &Sources| {
        let files = sources.iter().map(|(path, text)| (path.clone(), text.clone().into_bytes()));
        public.find_in(&files.collect())
    };
    let mut wrong = Vec::new();
    for (name, sources) in own {
        wrong.extend(
            find_in(sources).map(|found| format!("the grader says that {name} has {found}")),
        );
    }
    for part in parts_of(edition) {
        tree.solve(part)?;
        let folder = format!(" {}/src/", part.student_crate());
        if !find_in(&tree.sources).is_some_and(|found| found.contains(&folder)) {
            wrong.push(format!("the grader misses the answers of {}", part.name));
        }
    }
    Error::of(&wrong)
}

/// Returns the sources after the learner's work on the edition's own parts, except optional ones.
pub fn solution(skeleton: &Sources, learner: &str, edition: &Edition) -> Result<Sources> {
    let mut sources = skeleton.clone();
    for part in parts_of(edition).filter(|part| !edition.shares(part) && !part.on_request) {
        for step in 1..=part.steps().len() {
            sources = after_step(&sources, learner, part, step)?;
        }
    }
    Ok(sources)
}

/// Returns the sources after the learner's own work on a step.
pub fn after_step(before: &Sources, learner: &str, part: &Part, step: usize) -> Result<Sources> {
    let file = Path::new(FOLDER).join(learner).join(format!("{}.patch", part.student_crate()));
    let heading = format!("# {} step {step}\n", part.name);
    let place = format!("{}, {}", file.display(), heading.trim_end());
    let text = read_text(&root().join(&file))?;
    let (_, rest) = text.split_once(&heading).ok_or(format!("{place} is missing"))?;
    let diff: String =
        rest.split_inclusive('\n').take_while(|line| !line.starts_with('#')).collect();
    patched(before, &diff).map_err(|problem| problem.at(&place))
}

/// Whether a source fits both editions. The steps' tests are named after one edition's parts.
pub fn is_shared(path: &Path) -> bool {
    (path.starts_with("raft") || path.starts_with("rsm")) && !is_of_step_tests(path)
}

pub fn is_of_step_tests(path: &Path) -> bool {
    path.with_extension("").iter().any(|name| name == "steps")
}

pub fn patched(before: &Sources, diff: &str) -> Result<Sources> {
    let folder = empty_folder("tmp/learner-step")?;
    let sources = folder.join("sources");
    for (path, text) in before {
        write_file(&sources.join(path), text)?;
    }
    write_file(&folder.join("step.patch"), diff)?;
    let mut git = Command::new("git");
    git.args(["apply", "--allow-empty", "--whitespace=nowarn", "../step.patch"]);
    // The paths are relative to this directory, not to a repository that contains it.
    git.current_dir(&sources).env("GIT_CEILING_DIRECTORIES", &folder);
    run(&mut git)?;
    let mut after = Sources::new();
    for path in files_below(&sources, Path::is_dir, |_| false)? {
        after.insert(path.clone(), read_text(&sources.join(path))?);
    }
    Ok(after)
}
