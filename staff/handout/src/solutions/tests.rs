//! Checks the answers against the skeleton and the table of steps. The checks of `staff` compile
//! and run them.

use super::*;
use crate::files::files_below;
use course::StepRow;
use sources::Task;
use std::collections::BTreeSet;

const MOST_LINES: usize = 100;

fn open_tasks(sources: &Sources) -> Vec<Task> {
    let in_file =
        |(file, text): (&PathBuf, &String)| tasks_in(file, text, &tokens(text.as_bytes()));
    sources.iter().flat_map(in_file).collect()
}

#[test]
fn the_steps_list_exactly_the_places_of_the_tasks() {
    let course = Course::load();
    let open = open_tasks(&handed_out(&Through::nothing(&course)).expect("a handout"));
    for part in parts_of(&course) {
        let steps = part.steps();
        let listed: BTreeSet<&String> = steps.iter().flat_map(|step| &step.tasks).collect();
        let mut found = BTreeSet::new();
        for task in open.iter().filter(|task| task.part == part.name) {
            let name = task.names.iter().find(|name| listed.contains(name));
            found.insert(name.unwrap_or_else(|| panic!("no step lists {task:?}")));
        }
        assert_eq!(listed, found, "{}", part.name);
    }
}

#[test]
fn each_step_has_a_short_answer_that_closes_its_tasks_and_no_others() {
    let course = Course::load();
    let answers = of(&course).expect("the answers are readable").answers;
    let mut sources = handed_out(&Through::nothing(&course)).expect("a handout");
    for part in parts_of(&course) {
        let steps = part.steps();
        for step in 1..=steps.len() {
            let name = format!("{}, step {step}", part.name);
            let is_meant = |answer: &&Answer| answer.part == part.name && answer.step == step;
            let answer = answers.iter().find(is_meant).expect(&name);
            let code: Vec<String> = answer.pieces.iter().map(Piece::in_block).collect();
            let code = code.join("\n");
            assert!(!answer.why.is_empty(), "{name} does not say why");
            assert!((1..=MOST_LINES).contains(&code.lines().count()), "{name}:\n{code}");
            let tasks = tasks_in(Path::new(""), &code, &tokens(code.as_bytes()));
            assert!(tasks.is_empty(), "{name} has the tasks {tasks:?}");
            for given in answer.assumes.iter().filter(|given| has_task(&given.code)) {
                let is_open = sources[Path::new(&given.file)].contains(&given.code);
                assert!(is_open, "{name} would reopen a task: {given:?}");
            }
            paste_answer(&mut sources, part, answer).expect(&name);
        }
        let mut open = open_tasks(&sources);
        open.retain(|task| task.part == part.name);
        assert!(open.is_empty(), "{open:?}");
        let has_tests = |step: &StepRow| {
            let prefix = format!("fn step_{}_", step.number);
            !step.tests.is_empty() || unit_tests_of(part, &sources).contains(&prefix)
        };
        assert!(steps.iter().all(has_tests), "a step of {} has no verdict", part.name);
    }
}

/// Returns the text of a part's module of step tests, which has its own file or not.
fn unit_tests_of(part: &Part, sources: &Sources) -> String {
    let module = format!("part_{}", part.name.to_lowercase());
    let steps = Path::new(part.student_crate()).join("src/steps");
    if let Some(text) = sources.get(&steps.join(format!("{module}.rs"))) {
        return text.clone();
    }
    let text = sources.get(&steps.with_extension("rs")).cloned().unwrap_or_default();
    let (_, rest) = text.split_once(&format!("mod {module} {{")).unwrap_or_default();
    rest.split("\n}").next().unwrap_or_default().to_owned()
}

#[test]
fn each_file_is_the_answer_to_a_step() {
    let mut files = files_below(&root().join(FOLDER), Path::is_dir, |_| false).expect("readable");
    for edition in editions::all().expect("valid tables") {
        for part in parts_of(&edition.course) {
            let steps = part.step_rows.iter().flatten();
            for file in steps.map(|step| file_in(edition, part, step.number)) {
                files.retain(|other| *other != file);
            }
        }
    }
    assert!(files.is_empty(), "{files:?}");
}

#[test]
fn a_solved_crate_has_only_the_tasks_of_a_part_that_returns_to_it() {
    let crates = of(&Course::load()).expect("the answers are readable").crates;
    assert!(crates.iter().map(|solved| &solved.name).eq(course::student_crates()));
    assert!(
        crates.iter().all(|solved| solved.sources["lib.rs"].contains("#![allow(\n    unused,"))
    );
    let sources = crates.into_iter().flat_map(|solved| solved.sources);
    let open = open_tasks(&sources.map(|(path, text)| (path.into(), text)).collect());
    assert_eq!(BTreeSet::from_iter(open.iter().map(|task| task.part.as_str())), ["5A"].into());
}
