//! The patches of `staff/zoo`, and the header of each: what it does, and for a bug, which rule must
//! name it.
//!
//! A patch is the output of `git diff` with a header before it, which `git apply` skips. A field
//! may continue on indented lines. An empty line ends the header:
//!
//! ```text
//! What: a vote for one candidate does not keep the server from voting for another
//! Number: 17
//! Level: 1
//! Part: 2A
//! Rule: one-vote-per-term
//! Mistake: vote-not-checked
//! Paper: figure 2, RequestVote, receiver 2: "if votedFor is null or candidateId"
//! Base: reference, naive
//! ```
//!
//! `Number` identifies the bug as an exercise (`BUG=17`). `Level` says how hard the bug is to find
//! from a failure, from 1 to 3. If nothing finds a bug, `Survives` says why, and what was tried.
//!
//! `Mistake` is the entry of the catalogue that a report should name.
//!
//! A correct variation may be a whole solution instead of a diff. Its crates are in a folder with
//! the name of the patch, which has only a header. `Labs` lists the labs that it solves.

mod fields;

pub use fields::Fields;

use super::firing;
use course::{CauseId, Course, Part, Result, about, edition, student_crates};
use handout::files::{files_below, root};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

/// The name of the base that is not a patch.
pub const REFERENCE: &str = "reference";

const FOLDER: &str = "staff/zoo";

/// The fields that a bug from outside the zoo must have.
const NEEDED_OUTSIDE: [&str; 2] = ["What", "Part"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// In `correct/`: must pass every test.
    Correct,
    /// In `bugs/`: should be caught.
    Bug,
    /// In `cheats/`: must be caught when each server has its own process.
    Cheat,
}

impl Kind {
    pub fn folder(self) -> PathBuf {
        Path::new(FOLDER).join(match self {
            Kind::Correct => "correct",
            Kind::Bug => "bugs",
            Kind::Cheat => "cheats",
        })
    }

    fn needed_fields(self) -> &'static [&'static str] {
        match self {
            Kind::Correct => &["What"],
            Kind::Bug => &["What", "Number", "Level", "Part", "Rule", "Paper"],
            Kind::Cheat => &["What", "Rule"],
        }
    }
}

#[derive(Debug, PartialEq)]
pub struct Patch {
    pub name: String,
    pub kind: Kind,
    /// The bug that the patch plants, or how the patch differs from the reference.
    pub what: String,
    pub file: PathBuf,
    pub crates: BTreeSet<String>,
    /// The labs that a whole solution solves. Empty for a diff.
    pub solved_labs: Vec<String>,
    /// The bases that the patch is applied to, each in turn: another patch, or `None` for the
    /// reference.
    pub bases: Vec<Option<String>>,
    /// The part of the course that a bug belongs to. Most correct variations have no part. A
    /// variation with a part is correct only for the tests of that part, which may be a whole lab.
    pub part: String,
    /// The number of the part's lab, or an empty string if there is no part.
    pub lab: String,
    /// The ids of the causes that name a bug or a cheat. The failure must have one of them.
    pub rules: Vec<String>,
    /// The id of the catalogue's mistake that describes a bug.
    pub mistake: Option<String>,
    /// The number of a bug, which no other bug has, or 0 for a correct variation.
    pub number: u32,
    /// How hard a bug is to find, from 1 to 3, or 0 for a correct variation.
    pub level: u32,
    pub survives: Option<String>,
    /// Why a bug breaks neither safety nor progress, which are all that the hunt checks.
    pub harmless: Option<String>,
    /// A test in which a correct variation may miss the time for an agreement, or `""`.
    pub too_slow_for: String,
}

const LEVELS: RangeInclusive<u32> = 1..=3;

pub struct Zoo(Vec<Patch>);

impl Zoo {
    pub fn read(course: &Course) -> Result<Zoo> {
        let mut patches = Vec::new();
        for kind in [Kind::Correct, Kind::Bug, Kind::Cheat] {
            let folder = root().join(kind.folder());
            patches.extend(Patch::read_all(kind, kind.needed_fields(), &folder, course)?);
            let own = root().join(edition().own(kind.folder()));
            if !edition().is_main() && own.exists() {
                patches.extend(Patch::read_all(kind, kind.needed_fields(), &own, course)?);
            }
        }
        let zoo = Zoo(patches);
        zoo.0.iter().try_for_each(|patch| zoo.check_bases(patch))?;
        zoo.check_unique_numbers()?;
        Ok(zoo)
    }

    /// Replaces the bugs with the patches in a folder.
    pub fn with_bugs_from(mut self, folder: &Path, course: &Course) -> Result<Zoo> {
        let folder = folder.canonicalize().map_err(about(folder))?;
        let bugs = Patch::read_all(Kind::Bug, &NEEDED_OUTSIDE, &folder, course)?;
        if bugs.is_empty() {
            return Err(format!("{} contains no file that ends in .patch", folder.display()).into());
        }
        bugs.iter().try_for_each(|bug| self.check_bases(bug))?;
        self.0.retain(|patch| patch.kind != Kind::Bug);
        self.0.extend(bugs);
        Ok(self)
    }

    fn check_unique_numbers(&self) -> Result<()> {
        let mut bugs: BTreeMap<u32, &Patch> = BTreeMap::new();
        for bug in self.of(Kind::Bug) {
            if let Some(other) = bugs.insert(bug.number, bug) {
                let [one, two] = [other, bug].map(|bug| bug.file.display());
                let free = (1..).find(|number| self.of(Kind::Bug).all(|it| it.number != *number));
                let (number, free) = (bug.number, free.expect("a number is always free"));
                return Err(
                    format!("{one} and {two} both have number {number}; {free} is free").into()
                );
            }
        }
        Ok(())
    }

    fn check_bases(&self, patch: &Patch) -> Result<()> {
        let known = |base: &&String| {
            let base = self.find(Kind::Correct, base);
            base.is_some_and(|base| *base != *patch && self.reaches_the_reference(base))
        };
        match patch.bases.iter().flatten().find(|base| !known(base)) {
            None => Ok(()),
            Some(base) => Err(format!(
                "{}: the base {base:?} is neither {REFERENCE} nor a correct variation of it",
                patch.file.display()
            )
            .into()),
        }
    }

    /// Whether the chain of bases that a variation builds on ends at the reference.
    fn reaches_the_reference(&self, patch: &Patch) -> bool {
        let mut here = Some(patch);
        for _ in 0..self.0.len() {
            let Some(base) = here.and_then(Patch::base) else { return here.is_some() };
            here = self.find(Kind::Correct, base);
        }
        false
    }

    pub fn of(&self, kind: Kind) -> impl Iterator<Item = &Patch> {
        self.0.iter().filter(move |patch| patch.kind == kind)
    }

    pub fn find(&self, kind: Kind, name: &str) -> Option<&Patch> {
        self.of(kind).find(|patch| patch.name == name)
    }

    /// Returns the patches to apply, in order: what the base builds on, the base, then the patch.
    pub fn stack<'z>(&'z self, patch: &'z Patch, base: Option<&str>) -> Vec<&'z Patch> {
        let base = base.and_then(|base| self.find(Kind::Correct, base));
        let mut stack = base.map_or(Vec::new(), |base| self.stack(base, base.base()));
        stack.push(patch);
        stack
    }
}

impl Patch {
    /// Returns the folder with the crates of a whole solution.
    pub fn solution(&self) -> Option<PathBuf> {
        (!self.solved_labs.is_empty()).then(|| self.file.with_extension(""))
    }

    /// Returns the patch that a variation builds on, or `None` if it builds on the reference.
    fn base(&self) -> Option<&str> {
        self.bases.first()?.as_deref()
    }

    /// Reads all patches in a folder, in the order of their names. Of the main zoo, another edition
    /// gets those for its parts and crates.
    fn read_all(kind: Kind, needed: &[&str], folder: &Path, course: &Course) -> Result<Vec<Patch>> {
        let is_other = |path: &Path| path.extension().is_none_or(|extension| extension != "patch");
        let mut files = files_below(folder, Path::is_dir, is_other)?;
        files.sort();
        let is_shared = !edition().is_main() && folder == root().join(kind.folder());
        let foreign = handout::editions::foreign_paths()?;
        let mut patches = Vec::new();
        for file in files.iter().map(|file| folder.join(file)) {
            let text = fs::read_to_string(&file).map_err(about(&file))?;
            let mut fields = Fields::read(&text).map_err(about(&file))?;
            if changed_crates(&text).iter().any(|name| foreign.contains(name)) {
                continue;
            }
            if is_shared {
                let is_ours = |name: &String| student_crates().contains(&name.as_str());
                match fields.with_names(&edition().names) {
                    Some(ours) if changed_crates(&text).iter().all(is_ours) => fields = ours,
                    _ => continue,
                }
            }
            let patch = Patch::read(kind, needed, &file, &text, &fields, course);
            patches.push(patch.map_err(about(&file))?);
        }
        Ok(patches)
    }

    /// Reads a header, which must have the `needed` fields. The parts and the causes in it must
    /// exist.
    fn read(
        kind: Kind,
        needed: &[&str],
        file: &Path,
        text: &str,
        fields: &Fields,
        course: &Course,
    ) -> Result<Patch> {
        if let Some(missing) = needed.iter().find(|field| fields.value(field).is_empty()) {
            return Err(format!("the header has no field {missing:?}").into());
        }
        let name = fields.value("Part");
        let part = course
            .parts
            .iter()
            .find(|it| it.name == name || kind == Kind::Correct && it.lab() == name);
        if !name.is_empty() && part.is_none() {
            let parts: Vec<&str> = course.parts.iter().map(|it| it.name.as_str()).collect();
            return Err(
                format!("there is no part {name:?}; the parts are {}", parts.join(", ")).into()
            );
        }
        if kind == Kind::Bug && !firing::is_marked(text) {
            return Err("the patch does not mark where its bug takes effect: add \
                        `crate::planted::fired(CONDITION);` at that point"
                .to_owned()
                .into());
        }
        let rules: Vec<&str> = list(fields.value("Rule"), ";").collect();
        rules.iter().try_for_each(|rule| check_cause_id(rule))?;
        let bases = match fields.value("Base") {
            "" => vec![None],
            bases => list(bases, ",").map(|it| (it != REFERENCE).then(|| it.to_owned())).collect(),
        };
        let optional = |field| Some(fields.value(field).to_owned()).filter(|it| !it.is_empty());
        Ok(Patch {
            name: file.file_stem().unwrap_or_default().to_string_lossy().into_owned(),
            kind,
            what: fields.value("What").to_owned(),
            file: file.to_owned(),
            crates: changed_crates(text),
            solved_labs: list(fields.value("Labs"), ",").map(str::to_owned).collect(),
            bases,
            part: name.to_owned(),
            lab: part.map_or("", Part::lab).to_owned(),
            rules: rules.into_iter().map(str::to_owned).collect(),
            number: fields.number("Number", 1..=u32::MAX)?,
            level: fields.number("Level", LEVELS)?,
            too_slow_for: fields.value("TooSlowFor").to_owned(),
            mistake: optional("Mistake"),
            survives: optional("Survives"),
            harmless: optional("Harmless"),
        })
    }
}

/// Checks that a cause has this id. The error names the most similar one.
fn check_cause_id(id: &str) -> Result<()> {
    let known = CauseId::ALL.iter().map(|cause| cause.as_str());
    if known.clone().any(|known| known == id) {
        return Ok(());
    }
    let nearest = known.min_by_key(|known| strsim::levenshtein(id, known)).unwrap_or_default();
    Err(format!(
        "no cause has the id {id:?}; did you mean {nearest}? kit/course/src/ids.rs lists all"
    )
    .into())
}

fn changed_crates(diff: &str) -> BTreeSet<String> {
    let files = diff.lines().filter_map(|line| line.strip_prefix("diff --git a/"));
    files.filter_map(|file| Some(file.split_once('/')?.0.to_owned())).collect()
}

fn list<'v>(value: &'v str, separator: &'static str) -> impl Iterator<Item = &'v str> {
    value.split(separator).map(str::trim).filter(|item| !item.is_empty())
}

#[cfg(test)]
mod tests;
