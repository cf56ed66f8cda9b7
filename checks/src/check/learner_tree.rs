//! A tree of `make learn`, in which a check reads the watch's screen and takes answers.

use super::trees;
use crate::places;
use course::{Edition, Part, Result, Solutions};
use handout::paste::{delete_comments_of_step, paste_answer, with_items};
use handout::solutions::Sources;
use handout::tree::Tree;
use handout::{build, editions};
use staff::work_tree::{WorkTree, remove};
use std::mem;
use std::path::Path;

pub struct LearnerTree {
    pub work_tree: WorkTree,
    /// The students' crates. They reach the disk with the next command.
    pub sources: Sources,
    others: Tree,
    solutions: Solutions,
}

/// Where the watch stops.
#[derive(Debug, PartialEq)]
pub enum Stop {
    /// The code or its unit tests do not compile.
    NotCompiled,
    /// This step of the part is open, or its test fails.
    Step(usize),
    /// A step has no verdict, or another test fails.
    Elsewhere,
    /// The steps and the graded tests pass.
    Passes,
}

pub fn edition_named(name: &str) -> Result<&'static Edition> {
    let edition = editions::all()?.iter().find(|edition| edition.name() == name);
    edition.ok_or(format!("unknown edition {name}").into())
}

pub fn parts_of(edition: &Edition) -> impl Iterator<Item = &Part> {
    edition.course.parts.iter().filter(|part| !part.is_beyond())
}

impl LearnerTree {
    /// `through` is the last part that the reference fills in, or empty.
    pub fn new(edition: &Edition, through: &str) -> Result<LearnerTree> {
        let mut sources = Sources::new();
        let mut others = trees::learners_files(edition.name(), through)?;
        let is_source = |path: &Path| {
            let is_of_part = |part: &Part| path.starts_with(part.student_crate());
            parts_of(edition).any(is_of_part) && path.extension().is_some_and(|end| end == "rs")
        };
        for (path, text) in mem::take(&mut others) {
            if is_source(&path) {
                sources.insert(path, String::from_utf8_lossy(&text).into_owned());
            } else {
                others.insert(path, text);
            }
        }
        let solutions = Solutions::decode(&others[Path::new(Solutions::FILE)]);
        let solutions = solutions.ok_or(format!("{} is damaged", Solutions::FILE))?;
        Ok(LearnerTree { work_tree: places::for_handout()?, sources, others, solutions })
    }

    /// Pastes all answers of a part, without asking the runner.
    pub fn solve(&mut self, part: &Part) -> Result<()> {
        let mut answers = self.solutions.answers.iter().filter(|answer| answer.part == part.name);
        answers.try_for_each(|answer| paste_answer(&mut self.sources, part, answer))
    }

    /// Pastes what `make solution` prints, and returns the number of its lines.
    pub fn take_answer(&mut self, part: &Part, step: usize) -> Result<usize> {
        let (_, shown) =
            self.lab(&["solution", "--part", &part.name, &format!("--step={step}")])?;
        let sections = shown.split("// ---- ").skip(1);
        for (file, code) in sections.filter_map(|section| section.split_once('\n')) {
            let source = self.sources.entry(file.into()).or_default();
            *source = with_items(source, code)?;
        }
        delete_comments_of_step(&mut self.sources, part, step);
        Ok(shown.lines().count())
    }

    pub fn forget_progress(&self) -> Result<()> {
        remove(&self.work_tree.build.join("lab"))
    }

    /// Plays one round of the watch, and prints its screen.
    pub fn watch(&self, part: &Part) -> Result<Stop> {
        let (has_passed, screen) = self.lab(&["watch", "--once", "--part", &part.name])?;
        println!("{screen}");
        let says = |words: &[&str]| words.iter().any(|words| screen.contains(words));
        let step = screen.lines().find_map(|line| {
            let is_headline = line.starts_with("next  ") || line.starts_with("step  ");
            let (_, rest) = line.split_once(&format!(" {}, step ", part.name))?;
            rest.split(' ').next()?.parse().ok().filter(|_| is_headline)
        });
        if says(&["fix the compiler's errors", "the unit tests do not compile"]) {
            return Ok(Stop::NotCompiled);
        }
        if says(&["  no unit test  ", "  needs step "]) {
            return Ok(Stop::Elsewhere);
        }
        let at_end = if has_passed { Stop::Passes } else { Stop::Elsewhere };
        Ok(step.map_or(at_end, Stop::Step))
    }

    /// Runs the runner. Returns whether it succeeded, and its standard output.
    pub fn lab(&self, words: &[&str]) -> Result<(bool, String)> {
        self.save()?;
        let mut cargo = self.work_tree.command(course::cargo().get_program());
        cargo.arg("lab").args(words).env("LAB_SEED", "0").env("LC_ALL", "C");
        let output = build::output(&mut cargo)?;
        eprint!("{}", String::from_utf8_lossy(&output.stderr));
        Ok((output.status.success(), String::from_utf8_lossy(&output.stdout).into_owned()))
    }

    pub fn save(&self) -> Result<()> {
        self.work_tree.replace(&self.files())
    }

    pub fn files(&self) -> Tree {
        let mut files = self.others.clone();
        files.extend(self.sources.iter().map(|(path, text)| (path.clone(), text.clone().into())));
        files
    }
}
