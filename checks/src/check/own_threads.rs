//! The check `own-threads`, which follows `docs/your-own-threads.md`. A patch replaces the lock
//! and the threads of a solution in `checks/learners` with an event loop.

use super::CheckRun;
use super::learner_tree::{LearnerTree, Stop, edition_named, parts_of};
use super::learners::{after_step, patched};
use super::second_look::require;
use crate::tested_part::TestedPart;
use checks::tree::{read_text, root};
use course::{Edition, Part, Result, about};
use handout::solutions::Sources;
use std::path::Path;

const PATCH_FILE: &str = "checks/learners/own-threads.diff";
const LEARNER: &str = "second";
const PAGE: &str = "docs/your-own-threads.md";

struct Bug {
    file: &'static str,
    old: &'static str,
    new: &'static str,
}

const WRONG_RULE: Bug = Bug {
    file: "raft/src/replication.rs",
    old: "request.leader_commit.min(last_new)",
    new: "last_new",
};

const NOTHING_APPLIED: Bug =
    Bug { file: "raft/src/event_loop.rs", old: "self.fetch_for_service();", new: "" };

/// The lesson's race: `start` checks its role in one event, and appends in the next.
const RACE: [Bug; 2] = [
    Bug {
        file: "raft/src/raft.rs",
        old: "self.ask(|to| Event::Start(command, to))?",
        new: "self.state().1.then_some(())?;\nself.ask(|to| Event::Start(command, to))?",
    },
    Bug {
        file: "raft/src/event_loop.rs",
        old: "state.propose(command)",
        new: "{ let entry = crate::log::Entry { term: state.term, command };\n\
              Some((state.log.append(entry), state.term)) }",
    },
];

impl Bug {
    fn planted_in(&self, solution: &Sources) -> Result<Sources> {
        let mut sources = solution.clone();
        let text = sources.get_mut(Path::new(self.file)).filter(|text| text.contains(self.old));
        let text = text.ok_or_else(|| format!("{} lacks `{}`", self.file, self.old))?;
        *text = text.replacen(self.old, self.new, 1);
        Ok(sources)
    }
}

/// Checks that the patch and the bugs still apply, without compiling anything.
pub fn check_patch(skeleton: &Sources, edition: &Edition) -> Result<()> {
    let solution = with_own_threads(skeleton, edition)?;
    WRONG_RULE.planted_in(&solution)?;
    NOTHING_APPLIED.planted_in(&solution)?;
    with_race(&solution)?;
    Ok(())
}

fn with_race(solution: &Sources) -> Result<Sources> {
    RACE.iter().try_fold(solution.clone(), |sources, bug| bug.planted_in(&sources))
}

pub fn follow_page(_: &CheckRun) -> Result<()> {
    let edition = edition_named("2023")?;
    let mut tree = LearnerTree::new(edition, "")?;
    let solution = with_own_threads(&tree.sources, edition)?;
    tree.sources = solution.clone();
    pass_tests(&tree, edition)?;
    tree.sources = WRONG_RULE.planted_in(&solution)?;
    name_the_transition(&tree, edition)?;
    tree.sources = with_race(&solution)?;
    show_the_race(&tree)?;
    tree.sources = NOTHING_APPLIED.planted_in(&solution)?;
    point_to_the_page(&tree)?;
    tree.sources = solution;
    go_on_with_members(&mut tree, edition.course.parts_named("5A")[0])
}

fn pass_tests(tree: &LearnerTree, edition: &Edition) -> Result<()> {
    tree.forget_progress()?;
    tree.save()?;
    let (has_passed, output) = tree.work_tree.cargo(&["test", "-p", "raft", "--lib", "part_2"])?;
    require(has_passed, "the steps' tests pass without a change", &output)?;
    for part in parts_before_page(edition) {
        let result = TestedPart::run(&tree.work_tree, edition, part, &["LC_ALL=C"])?;
        println!("{}", result.output);
        require(result.has_passed, "a correct design passes", &result.output)?;
    }
    expect_stop(tree, edition.course.parts_named("2D")[0], &Stop::Passes)
}

fn name_the_transition(tree: &LearnerTree, edition: &Edition) -> Result<()> {
    tree.save()?;
    let part = edition.course.parts_named("2B")[0];
    let report = TestedPart::run(&tree.work_tree, edition, part, &["LC_ALL=C"])?.output;
    println!("{report}");
    let is_named = report.contains(" guess, in `") && report.contains("commitIndex: ");
    require(is_named, "the report names the transition", &report)
}

fn show_the_race(tree: &LearnerTree) -> Result<()> {
    tree.save()?;
    let command = ["sim", "TEST=lesson-paused-start", "SEEDS=200", "OPTIMIZED=0", "LC_ALL=C"];
    let (_, report) = tree.work_tree.run_make(&command)?;
    println!("{report}");
    let facts = ["two lines of `start`", "1. sent on a channel", "2. sent on a", "-> follower"];
    let is_shown = facts.iter().all(|fact| report.contains(fact));
    require(is_shown, "the report shows the two events, and the change between them", &report)?;
    // Without the kept diagnosis, the picture must find the race by itself.
    let kept = tree.work_tree.build.join("lab/latest/diagnosis.json");
    std::fs::remove_file(&kept).map_err(about(&kept))?;
    let page = tree.work_tree.make_output(&["picture", "OPTIMIZED=0", "LC_ALL=C"])?.stdout;
    let page = tree.work_tree.tree.join(String::from_utf8_lossy(&page).trim());
    let page = std::fs::read_to_string(page).unwrap_or_default();
    let is_drawn = page.contains("1. start sent on a channel, and paused for");
    require(is_drawn, "the picture has the pause in its timeline", &report)
}

/// The words of the failing step name functions that this solution lacks.
fn point_to_the_page(tree: &LearnerTree) -> Result<()> {
    for command in ["watch --once --part 2D", "hint --part 2D", "solution --part 2B --step=7"] {
        let (_, screen) = tree.lab(&Vec::from_iter(command.split(' ')))?;
        println!("{screen}");
        let is_helpful = screen.contains("2B, step 7") && screen.contains(PAGE);
        require(is_helpful, &format!("`{command}` names the step and the page"), &screen)?;
    }
    Ok(())
}

fn go_on_with_members(tree: &mut LearnerTree, part: &Part) -> Result<()> {
    tree.forget_progress()?;
    expect_stop(tree, part, &Stop::Step(1))?;
    tree.sources = after_part(tree.sources.clone(), part)?;
    expect_stop(tree, part, &Stop::Passes)
}

fn expect_stop(tree: &LearnerTree, part: &Part, expected: &Stop) -> Result<()> {
    let stop = tree.watch(part)?;
    let claim = format!("the watch of {} ends with {expected:?}", part.name);
    require(stop == *expected, &claim, &format!("{stop:?}"))
}

/// Returns the solution with the event loop, after all parts except optional ones.
pub fn whole_solution(skeleton: &Sources, edition: &Edition) -> Result<Sources> {
    let is_later = |part: &&Part| !part.name.starts_with('2') && !part.on_request;
    parts_of(edition).filter(is_later).try_fold(with_own_threads(skeleton, edition)?, after_part)
}

fn with_own_threads(skeleton: &Sources, edition: &Edition) -> Result<Sources> {
    let sources = parts_before_page(edition).try_fold(skeleton.clone(), after_part)?;
    let diff = read_text(&root().join(PATCH_FILE))?;
    patched(&sources, &diff).map_err(|problem| problem.at(PATCH_FILE))
}

fn parts_before_page(edition: &Edition) -> impl Iterator<Item = &Part> {
    parts_of(edition).filter(|part| part.name.starts_with('2'))
}

fn after_part(before: Sources, part: &Part) -> Result<Sources> {
    let mut steps = 1..=part.steps().len();
    steps.try_fold(before, |sources, step| after_step(&sources, LEARNER, part, step))
}
