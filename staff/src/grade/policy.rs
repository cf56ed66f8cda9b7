//! Chooses the policy of a command, and keeps a class from being graded in two ways.

use super::copies::fingerprint::hash_of;
use super::results::sheet::{Grade, PartGrade};
use super::rules::GradingRules;
use super::rules::seeds::first_seeds;
use super::students::rows::Work;
use super::{Arguments, print_notice};
use course::{Course, Part};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;

/// How a part was graded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(tag = "name", rename_all = "lowercase")]
pub enum Policy {
    /// The checksum tells seeds apart, but is too short to reveal one.
    Recommended {
        checksum: Option<u16>,
    },
    Mit,
    /// The staff's own.
    File,
}

impl Policy {
    const RECOMMENDED: Policy = Policy::Recommended { checksum: None };

    /// Reads a value of `RULES`.
    pub fn named(word: &Path) -> Option<Policy> {
        match word.to_str()? {
            "recommended" => Some(Policy::RECOMMENDED),
            "mit" => Some(Policy::Mit),
            _ => None,
        }
    }

    pub fn of(rules: &GradingRules, part: &Part) -> Policy {
        match &rules.recommended {
            Some(seeds) => {
                Policy::Recommended { checksum: Some(hash_of(seeds.get(&part.name)) as u16) }
            }
            None if rules.is_of_file => Policy::File,
            None => Policy::Mit,
        }
    }

    /// Returns the policy of a saved part, unless no tests have decided its points.
    fn of_saved(grade: &PartGrade, course: &Course) -> Option<Policy> {
        grade.tests.first()?;
        // The grades of 2027.1 and earlier do not name their policy, but their tests show it.
        let mut owners = grade.tests.iter().filter_map(|test| course.test(&test.test));
        Some(match grade.policy {
            Some(policy) => policy,
            None if owners
                .any(|(owner, _)| owner.name != grade.part && owner.in_course() == grade.part) =>
            {
                Policy::RECOMMENDED
            }
            None if grade.tests.iter().any(|test| test.runs > 1) => Policy::File,
            None => Policy::Mit,
        })
    }

    fn kind(self) -> Policy {
        if let Policy::Recommended { .. } = self { Policy::RECOMMENDED } else { self }
    }

    fn describe(self) -> &'static str {
        match self {
            Policy::Recommended { .. } => "RULES=recommended",
            Policy::Mit => "RULES=mit",
            Policy::File => "a file of rules",
        }
    }
}

/// A part for which a student has a saved result.
struct Saved<'s> {
    row: &'s str,
    grade: &'s PartGrade,
    policy: Policy,
}

impl Saved<'_> {
    fn fits(&self, policy: Policy) -> bool {
        let is_unrecorded = self.grade.policy.is_none();
        // A file of rules may ask for a single run too.
        self.policy == policy
            || is_unrecorded && self.policy == policy.kind()
            || is_unrecorded && (self.policy, policy) == (Policy::Mit, Policy::File)
    }
}

/// Turns MIT's rules into the recommended ones, with their seeds, unless the staff or the saved
/// grades ask for others. Refuses a command that would leave a part graded in two ways.
pub fn settle(
    rules: &mut GradingRules,
    course: &Course,
    arguments: &Arguments,
    (grades, works): (&[Grade], &[Work]),
    out: &Path,
) -> Result<(), String> {
    let parts = rules.graded_parts(course);
    let all = Vec::from_iter(grades.iter().flat_map(|grade| saved_parts(grade, course)));
    let is_of_command = |saved: &&Saved| parts.iter().any(|part| part.name == saved.grade.part);
    let own = Vec::from_iter(all.iter().filter(is_of_command));
    if works.is_empty() {
        return refuse_mixed_seeds(&own);
    }
    let chosen = match arguments.named_policy() {
        Some(policy) => policy,
        None if rules.is_of_file => Policy::File,
        None if own.is_empty() => continued(all.iter()),
        None => continued(own.iter().copied()),
    };
    let replaces_all = arguments.is_forced && arguments.student.is_none();
    if chosen == Policy::RECOMMENDED {
        refuse_extras(&parts)?;
        let seeded = own.iter().filter(|saved| saved.policy.kind() == chosen && !replaces_all);
        let seeded = Vec::from_iter(seeded.map(|saved| saved.grade.part.as_str()));
        rules.recommended = Some(first_seeds(course, &parts, &seeded, out)?);
    }
    let is_tested = |name| works.iter().flat_map(|work| &work.rows).any(|row| row.name == name);
    for part in &parts {
        let policy = Policy::of(rules, part);
        for saved in own.iter().filter(|it| it.grade.part == part.name && !it.fits(policy)) {
            let is_named = arguments.rules.is_some() || saved.policy.kind() == chosen;
            if !is_named || !(replaces_all || is_tested(saved.row)) {
                return Err(refusal(saved, chosen));
            }
        }
    }
    Ok(())
}

fn saved_parts<'g>(grade: &'g Grade, course: &'g Course) -> impl Iterator<Item = Saved<'g>> {
    grade.parts.iter().filter_map(|part| {
        Some(Saved { row: &grade.name, grade: part, policy: Policy::of_saved(part, course)? })
    })
}

/// Returns the policy for a command that names none.
fn continued<'s>(saved: impl Iterator<Item = &'s Saved<'s>>) -> Policy {
    let kinds = Vec::from_iter(saved.map(|saved| saved.policy.kind()));
    if kinds.contains(&Policy::RECOMMENDED) || !kinds.contains(&Policy::Mit) {
        return Policy::RECOMMENDED;
    }
    print_notice("the saved grades come from one run of each test, so this command uses RULES=mit");
    Policy::Mit
}

fn refuse_extras(parts: &[&Part]) -> Result<(), String> {
    let Some(extra) = parts.iter().find(|part| part.is_beyond()) else { return Ok(()) };
    let (name, part) = (&extra.name, extra.in_course());
    Err(format!("the recommended policy includes {name} in {part}: name only {part}"))
}

/// Folders that were copied together may come from jobs that have each drawn their own seeds.
fn refuse_mixed_seeds(saved: &[&Saved]) -> Result<(), String> {
    let mut first = BTreeMap::new();
    for one in saved.iter().filter(|it| it.policy != it.policy.kind()) {
        let other = first.entry(&one.grade.part).or_insert(one);
        if other.policy != one.policy {
            return Err(format!(
                "{} and {} were graded in {} with different seeds: repeat this command with the \
                 whole class in DIRS",
                other.row, one.row, one.grade.part
            ));
        }
    }
    Ok(())
}

fn refusal(Saved { row, grade, policy }: &Saved, chosen: Policy) -> String {
    let part = &grade.part;
    if policy.kind() == chosen {
        return format!(
            "{row} was graded in {part} with other seeds than those in .seeds.toml: add that upload \
             to DIRS, or remove the folder {row} from OUT"
        );
    }
    format!(
        "{row} was graded in {part} by {}. Use that policy again, or grade the whole class with {} \
         and FORCE=1",
        policy.describe(),
        chosen.describe()
    )
}
