//! The example and the experiments of a part, from its page and its file in `checks/experiments`.
//!
//! The file is named after the edition that defines the part, as in `2023-2A.toml`. The page on
//! threads has the file `threads.toml`, without an example. Its experiments follow those of 2B.
//!
//! ```toml
//! # The body of a test in the crate's `steps.rs`. EXAMPLE stands for the page's Rust.
//! example = "let now = Instant::now(); EXAMPLE"
//!
//! [[experiment]]
//! command = "make picture TEST=paper-one-vote SEED=0"   # as on the page
//! harm = ["harm", "both lead term 1"]                   # on the screen, in this order
//!
//! [[experiment.edit]]
//! solutions = ["answers", "first"]
//! file = "raft/src/election.rs"
//! old = "self.voted_for.is_none()"                      # occurs exactly once
//! new = "true"
//!
//! [[experiment.then]]                                   # optional, and may have edits too
//! command = "make replay"                               # runs after the failure
//! harm = ["both lead term 1"]
//! ```

use checks::tree::{read_text, root};
use course::{DEFAULT_EDITION, Edition, Part, PartKey, Result};
use handout::solutions::Sources;
use serde::Deserialize;
use std::iter;
use std::path::{Path, PathBuf};

const EXAMPLE: &str = "EXAMPLE";

const THREADS_FILE: &str = "checks/experiments/threads.toml";
const THREADS_PAGE: &str = "locking-and-threads.md";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    #[serde(default)]
    pub example: String,
    #[serde(rename = "experiment")]
    pub experiments: Vec<Experiment>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Experiment {
    pub command: String,
    pub harm: Vec<String>,
    #[serde(default, rename = "edit")]
    edits: Vec<Edit>,
    /// The commands with which the page examines the failure.
    #[serde(default)]
    then: Vec<Experiment>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Edit {
    solutions: Vec<String>,
    file: PathBuf,
    old: String,
    new: String,
}

impl Lesson {
    /// Fails unless the pages in both languages name exactly the commands of the file.
    pub fn of(edition: &Edition, part: &Part) -> Result<Lesson> {
        let owner = if edition.shares(part) { DEFAULT_EDITION } else { edition.name() };
        let file = format!("checks/experiments/{owner}-{}.toml", edition.name_in_files(part));
        let mut lesson = Lesson::read(&file, edition, part)?;
        let read = |folder| {
            let path = edition.page_of(part, folder).ok_or(format!("{folder} lacks the page"))?;
            lesson.read_page(edition, &path)
        };
        read("docs/zh")?;
        let code = rust_in(&read("docs")?, "example").concat();
        if code.is_empty() || !lesson.example.contains(EXAMPLE) {
            return Err(
                format!("the page needs an example in Rust, and {file} its {EXAMPLE}").into()
            );
        }
        lesson.example = lesson.example.replace(EXAMPLE, &code);
        if part.key == PartKey::REPLICATION {
            lesson.experiments.extend(Lesson::on_threads(edition, part)?.experiments);
        }
        Ok(lesson)
    }

    /// Also fails unless the page's Rust is the code that the edits insert.
    fn on_threads(edition: &Edition, part: &Part) -> Result<Lesson> {
        let lesson = Lesson::read(THREADS_FILE, edition, part)?;
        let edits = lesson.commands().flat_map(|experiment| &experiment.edits);
        let inserted = Vec::from_iter(edits.map(|edit| on_one_line(&edit.new)));
        for folder in ["docs", "docs/zh"] {
            let page = lesson.read_page(edition, &Path::new(folder).join(THREADS_PAGE))?;
            for code in rust_in(&page, "experiments") {
                if !inserted.iter().any(|new| new.contains(&on_one_line(&code))) {
                    return Err(
                        format!("{THREADS_FILE} lacks this code of its page:\n{code}").into()
                    );
                }
            }
        }
        Ok(lesson)
    }

    fn read(file: &str, edition: &Edition, part: &Part) -> Result<Lesson> {
        let text = read_text(&root().join(file))?;
        let mut lesson: Lesson =
            toml::from_str(&text).map_err(|error| format!("{file}: {error}"))?;
        for experiment in lesson.experiments.iter_mut().filter(|_| edition.shares(part)) {
            experiment.translate(edition);
        }
        Ok(lesson)
    }

    fn read_page(&self, edition: &Edition, path: &Path) -> Result<String> {
        let commands = Vec::from_iter(self.commands().map(|one| one.command.as_str()));
        let page = edition.read_page(path)?;
        if commands_on(&page) != commands {
            return Err(format!("{} must name the commands {commands:?}", path.display()).into());
        }
        Ok(page)
    }

    fn commands(&self) -> impl Iterator<Item = &Experiment> {
        self.experiments.iter().flat_map(|first| iter::once(first).chain(&first.then))
    }
}

impl Experiment {
    fn translate(&mut self, edition: &Edition) {
        self.command = edition.names.translate(&self.command);
        for next in &mut self.then {
            next.translate(edition);
        }
    }

    /// Takes the experiment's rule out of a solution. Returns each command with its sources.
    pub fn break_rule(
        &self,
        intact: &Sources,
        solution: &str,
    ) -> Result<Vec<(&Experiment, Sources)>> {
        let mut sources = self.edit(intact, solution)?;
        if sources == *intact {
            return Err(format!("`{}` has no edit for {solution}", self.command).into());
        }
        let mut runs = vec![(self, sources.clone())];
        for next in &self.then {
            sources = next.edit(&sources, solution)?;
            runs.push((next, sources.clone()));
        }
        Ok(runs)
    }

    fn edit(&self, before: &Sources, solution: &str) -> Result<Sources> {
        let mut sources = before.clone();
        let is_for_solution = |edit: &&Edit| edit.solutions.iter().any(|name| name == solution);
        for Edit { file, old, new, .. } in self.edits.iter().filter(is_for_solution) {
            let text = sources.entry(file.clone()).or_default();
            let count = text.matches(old).count();
            if count != 1 {
                return Err(
                    format!("{} of {solution} has {old:?} {count} times", file.display()).into()
                );
            }
            *text = text.replace(old, new);
        }
        Ok(sources)
    }

    pub fn is_harm_on(&self, screen: &str) -> bool {
        let unwrapped = on_one_line(screen);
        let rest = self.harm.iter().try_fold(unwrapped.as_str(), |rest, words| {
            rest.split_once(words).map(|(_, after)| after)
        });
        rest.is_some() && !self.harm.is_empty()
    }
}

/// Returns the commands that stand alone on a line of the section on experiments.
fn commands_on(page: &str) -> Vec<&str> {
    let lines = course::section(page, "experiments").into_iter();
    let spans = lines.filter_map(|line| line.trim().strip_prefix('`')?.strip_suffix('`'));
    spans.filter(|span| span.starts_with("make ")).collect()
}

/// Returns the blocks of Rust in a section.
fn rust_in(page: &str, id: &str) -> Vec<String> {
    let section = course::section(page, id).join("\n");
    let blocks = section.split("```").filter_map(|block| block.strip_prefix("rust\n"));
    blocks.map(String::from).collect()
}

fn on_one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[test]
fn the_harm_must_be_on_the_screen_in_its_order() {
    let harm = vec![String::from("harm"), String::from("two leaders")];
    let experiment = Experiment { harm, ..Experiment::default() };
    assert!(experiment.is_harm_on("  what  a vote\n  harm  two\n        leaders"));
    assert!(!experiment.is_harm_on("  what  two leaders\n  harm  none"));
    assert!(experiment.break_rule(&Sources::new(), "first").is_err());
}
