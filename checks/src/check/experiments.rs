//! The step `experiments`: does what "Break it" on each page tells a learner to do.
//!
//! The code is a learner's at the end of that part, so later parts are still open. It must pass the
//! page's command, and show the harm once the rule is taken out. The step also runs the page's
//! example. [`lesson`] describes the files in `checks/experiments`.

mod lesson;
mod solutions;

use super::CheckRun;
use super::learner_tree::LearnerTree;
use super::programs::empty_folder;
use checks::tree::write_file;
use course::{Course, Edition, Error, Part, Result, root};
use handout::solutions::Sources;
use handout::{build, editions};
use lesson::{Experiment, Lesson};
use solutions::{ANSWERS, LEARNERS, after_each_part};
use std::path::Path;

/// Returns a case for each edition and each solution in `checks/learners`, such as `2023-first`.
pub fn all_learners(_: &Course) -> Result<Vec<String>> {
    let cases = |edition: &Edition| LEARNERS.map(|name| format!("{}-{name}", edition.name()));
    Ok(editions::all()?.iter().flat_map(cases).collect())
}

/// Without a case, runs the experiments of all editions on the answers.
pub fn run_experiments(check: &CheckRun) -> Result<()> {
    let (only, solution) = check.case.rsplit_once('-').unwrap_or(("", ANSWERS));
    let mut editions = Edition::all(root())?;
    editions.retain(|edition| only.is_empty() || edition.name() == only);
    let mut problems = Vec::new();
    for edition in &editions {
        let stages = after_each_part(edition, &[solution])?;
        let mut tree = LearnerTree::new(edition, "")?;
        for stage in stages {
            let lesson = Lesson::of(edition, stage.part)?;
            let mut results = Vec::new();
            if stage.solution == ANSWERS && !edition.shares(stage.part) {
                results.push(run_example(&mut tree, stage.part, &stage.sources, &lesson));
            }
            tree.sources = stage.sources.clone();
            results
                .extend(lesson.experiments.iter().map(|experiment| run_intact(&tree, experiment)));
            for experiment in &lesson.experiments {
                for (run, sources) in experiment.break_rule(&stage.sources, stage.solution)? {
                    tree.sources = sources;
                    results.push(run_broken(&tree, run));
                }
            }
            for result in results {
                match result {
                    Ok(()) => check.add_passed(1),
                    Err(problem) => problems.push(format!("{}: {problem}", stage.name)),
                }
            }
        }
    }
    Error::of(&problems)
}

/// Checks without a compiler that each page agrees with its file, and that all edits apply.
pub fn check_edits(_: &CheckRun) -> Result<()> {
    let folder = empty_folder("tmp/experiments")?;
    println!("the sources that the edits apply to are in {}", folder.display());
    let mut problems = Vec::new();
    for edition in &Edition::all(root())? {
        for stage in after_each_part(edition, &[&[ANSWERS], &LEARNERS[..]].concat())? {
            for (path, text) in &stage.sources {
                write_file(&folder.join(&stage.name).join(path), text)?;
            }
            let apply = |experiment: &Experiment| {
                experiment.break_rule(&stage.sources, stage.solution).map(drop)
            };
            let applied = Lesson::of(edition, stage.part)
                .and_then(|lesson| lesson.experiments.iter().try_for_each(apply));
            problems.extend(applied.err().map(|problem| format!("{}: {problem}", stage.name)));
        }
    }
    Error::of(&problems)
}

fn run_example(
    tree: &mut LearnerTree,
    part: &Part,
    sources: &Sources,
    lesson: &Lesson,
) -> Result<()> {
    let name = part.student_crate();
    tree.sources = sources.clone();
    let steps = tree.sources.entry(Path::new(name).join("src/steps.rs")).or_default();
    *steps += &format!("#[test]\nfn example_of_page() {{\n{}\n}}\n", lesson.example);
    tree.save()?;
    let (has_passed, said) =
        tree.work_tree.cargo(&["test", "--lib", "--package", name, "example_of_page"])?;
    if has_passed && said.contains("1 passed") {
        return Ok(());
    }
    Err(format!("the page's example fails:\n{said}").into())
}

fn run_intact(tree: &LearnerTree, experiment: &Experiment) -> Result<()> {
    let (has_succeeded, screen) = run_command(tree, experiment)?;
    // `make picture` also succeeds if it draws a failure.
    let is_picture = experiment.command.starts_with("make picture");
    if has_succeeded
        && (!is_picture || has_verdict(&screen, "PASS"))
        && !experiment.is_harm_on(&screen)
    {
        return Ok(());
    }
    Err(format!("intact code does not pass `{}`", experiment.command).into())
}

fn run_broken(tree: &LearnerTree, experiment: &Experiment) -> Result<()> {
    let (_, screen) = run_command(tree, experiment)?;
    // The given invariants may panic before the harm.
    let has_failed = has_verdict(&screen, "FAIL") || has_verdict(&screen, "PANIC");
    if has_failed && experiment.is_harm_on(&screen) {
        return Ok(());
    }
    Err(format!("without the rule, `{}` does not show {:?}", experiment.command, experiment.harm)
        .into())
}

fn has_verdict(screen: &str, verdict: &str) -> bool {
    screen.lines().any(|line| line.starts_with(verdict))
}

/// Returns whether the page's command has succeeded, and all that it has printed.
fn run_command(tree: &LearnerTree, experiment: &Experiment) -> Result<(bool, String)> {
    tree.save()?;
    let mut make = tree.work_tree.command("make");
    make.args(experiment.command.split(' ').skip(1)).env("LC_ALL", "C").env("NO_COLOR", "1");
    let output = build::output(&mut make)?;
    let screen = String::from_utf8_lossy(&[output.stderr, output.stdout].concat()).into_owned();
    println!("$ {}\n{screen}", experiment.command);
    Ok((output.status.success(), screen))
}
