//! Divides the reference's code among the steps of the guide, for `make solution`.
//!
//! A step's solution consists of the items that the step names, and of the helpers that they need.
//! Both are found by their names, so the step `loop` of the checks compiles and tests each result.

mod needs;

use crate::files::{about, root};
use crate::items::{Item, items};
use crate::through::Through;
use crate::{editions, tree};
use course::{Course, Part, Piece, Solutions, StepRow};
use needs::Needs;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// The sources of the students' crates at one point of the course.
type Sources = BTreeMap<PathBuf, Source>;

#[derive(Clone)]
struct Source {
    text: String,
    items: Vec<Item>,
}

/// An item at the end of a part, with its earlier versions.
struct Versions<'s> {
    file: &'s Path,
    item: &'s Item,
    /// As it is at the start of the part.
    before: Option<&'s Item>,
    /// As it is handed out.
    given: Option<&'s Item>,
    /// The steps that ask for it.
    steps: Vec<usize>,
}

impl Versions<'_> {
    fn is_written(&self) -> bool {
        self.given.is_none_or(|given| given.code != self.item.code)
    }

    fn is_changed(&self) -> bool {
        self.before.is_none_or(|before| before.code != self.item.code)
    }
}

pub fn of(course: &Course) -> Result<Solutions, String> {
    let mut files = tree::files(&root())?;
    files.retain(|path, _| tree::in_student_crate(path));
    let marked = tree::take_sources(&mut editions::with_names(files)?);
    let mut stages: Vec<Sources> = Vec::new();
    for through in Through::all(course) {
        stages.push(sources(&marked, &through, stages.last())?);
    }
    let mut solutions = Solutions::default();
    let parts = course.parts.iter().filter(|part| !part.is_beyond());
    for (part, pair) in parts.zip(stages.windows(2)) {
        let steps = part.steps();
        let all = versions(part, &steps, [&stages[0], &pair[0], &pair[1]]);
        solutions.pieces.extend(pieces(part, steps.len().max(1), &all));
    }
    Ok(solutions)
}

fn sources(
    marked: &BTreeMap<PathBuf, String>,
    through: &Through,
    earlier: Option<&Sources>,
) -> Result<Sources, String> {
    let mut files = tree::strip_open_solutions(marked, through)?;
    editions::add_provided(&mut files)?;
    let mut sources = Sources::new();
    for (path, text) in tree::take_sources(&mut files) {
        let source = match earlier.and_then(|earlier| earlier.get(&path)) {
            Some(source) if source.text == text => source.clone(),
            _ => Source { items: items(&text).map_err(about(&path))?, text },
        };
        sources.insert(path, source);
    }
    Ok(sources)
}

/// Returns all items of the crates that a part changes.
fn versions<'s>(part: &Part, steps: &[StepRow], stages: [&'s Sources; 3]) -> Vec<Versions<'s>> {
    let [given, before, after] = stages;
    let differs = |file: &&PathBuf| before.get(*file).is_none_or(|it| it.text != after[*file].text);
    let crates: Vec<_> = after.keys().filter(differs).map(|file| file.iter().next()).collect();
    let task = format!("{}: ", part.name);
    let mut all = Vec::new();
    for (file, source) in after.iter().filter(|(file, _)| crates.contains(&file.iter().next())) {
        let has_loose_task = before.get(file).is_some_and(|it| has_loose_task(it, part));
        for item in &source.items {
            let find = |stage: &'s Sources| {
                stage.get(file)?.items.iter().find(|other| other.is_version_of(item))
            };
            let mut versions =
                Versions { file, item, before: find(before), given: find(given), steps: vec![] };
            let mut names = vec![format!("{}::{}", item.owner(), item.name), item.name.clone()];
            if versions.before.map_or(has_loose_task, |before| before.code.contains(&task)) {
                names.extend(file.file_name().map(|name| name.to_string_lossy().into_owned()));
            }
            if !versions.is_changed() {
                // A step may ask for something that the reference has done in an earlier part.
                names.truncate(usize::from(versions.is_written()));
            }
            if item.kind != "use" {
                let mut named = names.iter().map(|name| steps_that_name(name, steps));
                versions.steps = named.find(|steps| !steps.is_empty()).unwrap_or_default();
            }
            all.push(versions);
        }
    }
    all
}

/// Whether a comment between the items of a source asks for new items.
fn has_loose_task(source: &Source, part: &Part) -> bool {
    let task = format!("// TODO {}: ", part.name);
    let mut tasks = source.text.lines().enumerate().filter(|(_, line)| line.contains(&task));
    tasks.any(|(at, _)| !source.items.iter().any(|item| item.lines.contains(&at)))
}

fn steps_that_name(name: &str, steps: &[StepRow]) -> Vec<usize> {
    steps.iter().filter(|step| step.has_place(name)).map(|step| step.number).collect()
}

fn pieces(part: &Part, steps: usize, all: &[Versions]) -> Vec<Piece> {
    let needs = Needs::of(all);
    let places = || 0..all.len();
    let of_step = |step| needs.closure(places().filter(|at| all[*at].steps.contains(&step)));
    let mut shown: Vec<BTreeSet<usize>> = (1..=steps).map(of_step).collect();
    // A change that no step leads to goes with the last of the changes that it needs.
    for at in places().filter(|at| all[*at].is_changed()) {
        let first_step = |item: &usize| shown.iter().position(|items| items.contains(item));
        if first_step(&at).is_none() {
            let needed = needs.closure([at]);
            let changes = needed.iter().filter(|it| all[**it].is_changed());
            let step = changes.filter_map(first_step).max().unwrap_or(steps - 1);
            shown[step].extend(needed);
        }
    }
    let piece = |(at, versions): (usize, &Versions)| Piece {
        part: part.name.clone(),
        file: versions.file.display().to_string(),
        block: versions.item.block.clone(),
        code: versions.item.code.clone(),
        solves: versions.steps.clone(),
        helps: (1..=steps).filter(|step| shown[step - 1].contains(&at)).collect(),
    };
    all.iter().enumerate().map(piece).filter(|piece| !piece.helps.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_steps_list_exactly_the_places_of_the_tasks() {
        let course = Course::load();
        let mut tree = tree::tree(&root(), &Through::nothing(&course)).expect("a handout");
        let mut open = Vec::new();
        for (file, text) in tree::take_sources(&mut tree) {
            open.extend(restrictions::tasks_in(
                &file,
                &text,
                &restrictions::tokens(text.as_bytes()),
            ));
        }
        let mut listed = BTreeSet::new();
        let mut found = BTreeSet::new();
        for part in course.parts.iter().filter(|part| !part.is_beyond()) {
            let steps = part.steps();
            let row = |step: usize, name: &str| format!("{} {step} {name}", part.name);
            for step in &steps {
                listed.extend(step.tasks.iter().map(|name| row(step.number, name)));
            }
            let place = |name: &String| Some(row(*steps_that_name(name, &steps).first()?, name));
            for task in open.iter().filter(|task| task.part == part.name) {
                found.insert(task.names.iter().find_map(place).unwrap_or(format!("{task:?}")));
            }
        }
        let differences: Vec<&String> = listed.symmetric_difference(&found).collect();
        assert!(differences.is_empty(), "{differences:?}");
    }

    #[test]
    fn a_step_has_its_own_code_as_of_its_part_and_the_helpers_of_earlier_parts() {
        let solutions = of(&Course::load()).expect("the reference is readable");
        let code = |part: &str, step| -> String {
            let pieces = solutions.pieces.iter();
            let pieces = pieces.filter(|it| it.part == part && it.helps.contains(&step));
            pieces.map(|piece| piece.code.as_str()).collect()
        };
        assert!(code("2A", 1).contains("const SHORTEST_ELECTION_TIMEOUT"));
        assert!(code("2A", 3).contains("fn start_election"));
        assert!(!code("2A", 3).contains("fn lead_if_elected"), "that is a later step");
        assert!(code("2A", 8).contains("// TODO 2B: "));
        assert!(!code("2A", 8).contains("entries_from"), "that is a later part");
        assert!(code("2B", 6).contains("fn on_majority"), "the learner's own 2A lacks it");
        for part in ["2A", "2B", "2C", "2D"] {
            let file = root().join(format!("raft/src/steps/part_{}.rs", part.to_lowercase()));
            let tests = crate::files::read_text(&file).expect("readable");
            for step in (1..20).filter(|step| tests.contains(&format!("fn step_{step}_"))) {
                assert!(!code(part, step).is_empty(), "a learner can be stuck at {part} {step}");
            }
        }
    }
}
