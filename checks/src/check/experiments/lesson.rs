//! The example and the experiments of a part, from its page and its file in `checks/experiments`.
//!
//! The file is named after the edition that defines the part, as in `2023-2A.toml`.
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
//! ```

use checks::tree::{read_text, root};
use course::{DEFAULT_EDITION, Edition, Part};
use handout::solutions::Sources;
use serde::Deserialize;
use std::path::PathBuf;

const EXAMPLE: &str = "EXAMPLE";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lesson {
    pub example: String,
    #[serde(rename = "experiment")]
    pub experiments: Vec<Experiment>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Experiment {
    pub command: String,
    pub harm: Vec<String>,
    #[serde(rename = "edit")]
    edits: Vec<Edit>,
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
    pub fn of(edition: &Edition, part: &Part) -> Result<Lesson, String> {
        let owner = if edition.shares(part) { DEFAULT_EDITION } else { edition.name() };
        let file = format!("checks/experiments/{owner}-{}.toml", edition.name_in_files(part));
        let text = read_text(&root().join(&file))?;
        let mut lesson: Lesson =
            toml::from_str(&text).map_err(|error| format!("{file}: {error}"))?;
        for experiment in lesson.experiments.iter_mut().filter(|_| edition.shares(part)) {
            experiment.command = edition.names.translate(&experiment.command);
        }
        let commands = Vec::from_iter(lesson.experiments.iter().map(|one| one.command.as_str()));
        let read = |folder| {
            let path = edition.page_of(part, folder).ok_or(format!("{folder} lacks the page"))?;
            let page = edition.read_page(&path)?;
            if commands_on(&page) != commands {
                return Err(format!("{} must name the commands {commands:?}", path.display()));
            }
            Ok(page)
        };
        read("docs/zh")?;
        let code = example_on(&read("docs")?);
        if code.is_empty() || !lesson.example.contains(EXAMPLE) {
            return Err(format!("the page needs an example in Rust, and {file} its {EXAMPLE}"));
        }
        lesson.example = lesson.example.replace(EXAMPLE, &code);
        Ok(lesson)
    }
}

impl Experiment {
    /// Returns the sources of a solution without the experiment's rule.
    pub fn break_rule(&self, intact: &Sources, solution: &str) -> Result<Sources, String> {
        let mut sources = intact.clone();
        let is_for_solution = |edit: &&Edit| edit.solutions.iter().any(|name| name == solution);
        for Edit { file, old, new, .. } in self.edits.iter().filter(is_for_solution) {
            let text = sources.entry(file.clone()).or_default();
            let count = text.matches(old).count();
            if count != 1 {
                return Err(format!("{} of {solution} has {old:?} {count} times", file.display()));
            }
            *text = text.replace(old, new);
        }
        if sources == *intact {
            return Err(format!("`{}` has no edit for {solution}", self.command));
        }
        Ok(sources)
    }

    pub fn is_harm_on(&self, screen: &str) -> bool {
        let unwrapped = Vec::from_iter(screen.split_whitespace()).join(" ");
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

/// Returns all Rust in the section with the example.
fn example_on(page: &str) -> String {
    let section = course::section(page, "example").join("\n");
    section.split("```").filter_map(|block| block.strip_prefix("rust\n")).collect()
}

#[test]
fn the_harm_must_be_on_the_screen_in_its_order() {
    let harm = vec![String::from("harm"), String::from("two leaders")];
    let experiment = Experiment { command: String::new(), harm, edits: Vec::new() };
    assert!(experiment.is_harm_on("  what  a vote\n  harm  two\n        leaders"));
    assert!(!experiment.is_harm_on("  what  two leaders\n  harm  none"));
    assert!(experiment.break_rule(&Sources::new(), "first").is_err());
}
