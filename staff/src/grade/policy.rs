//! Chooses the policy of a command, and keeps a class from being graded in two ways.

use super::results::sheet::{Grade, PartGrade};
use super::rules::GradingRules;
use super::rules::seeds::first_seeds;
use super::students::rows::Work;
use super::{Arguments, print_notice};
use course::{Course, Part, Result};
use flate2::Crc;
use serde::{Deserialize, Serialize};
use std::path::Path;

/// How a part was graded.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(super) struct Policy {
    name: Kind,
    /// Tells seeds and other settings apart, but is too short to reveal a drawn seed.
    checksum: u16,
}

#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Kind {
    Recommended,
    Mit,
    /// The staff's own.
    File,
}

impl Kind {
    /// Reads a value of `RULES`.
    pub(crate) fn named(word: &Path) -> Option<Kind> {
        match word.to_str()? {
            "recommended" => Some(Kind::Recommended),
            "mit" => Some(Kind::Mit),
            _ => None,
        }
    }

    /// Returns the kind of a saved part's policy, unless no tests have decided its points.
    fn of_saved(grade: &PartGrade, course: &Course) -> Option<Kind> {
        grade.tests.first()?;
        Some(grade.policy.map_or_else(|| super::stored::policy_of(grade, course), |it| it.name))
    }

    fn describe(self) -> &'static str {
        match self {
            Kind::Recommended => "RULES=recommended",
            Kind::Mit => "RULES=mit",
            Kind::File => "a file of rules",
        }
    }
}

impl Policy {
    pub(super) fn of(rules: &GradingRules, part: &Part) -> Policy {
        let (name, settings) = match &rules.recommended {
            Some(seeds) => (Kind::Recommended, format!("{:?}", seeds.get(&part.name))),
            None if rules.is_of_file => (Kind::File, rules.describe_for(part)),
            None => (Kind::Mit, String::new()),
        };
        let mut crc = Crc::new();
        crc.update(settings.as_bytes());
        Policy { name, checksum: crc.sum() as u16 }
    }
}

/// A part for which a student has a saved result.
struct Saved<'s> {
    row: &'s str,
    grade: &'s PartGrade,
    kind: Kind,
}

impl Saved<'_> {
    fn fits(&self, policy: Policy) -> bool {
        match self.grade.policy {
            Some(own) => own == policy,
            // A file of rules may ask for a single run too.
            None => self.kind == policy.name || (self.kind, policy.name) == (Kind::Mit, Kind::File),
        }
    }
}

/// Turns MIT's rules into the recommended ones, with their seeds, unless the staff or the saved
/// grades ask for others. Refuses a command that would leave a part graded in two ways.
pub(super) fn settle(
    rules: &mut GradingRules,
    course: &Course,
    arguments: &Arguments,
    (grades, works): (&[Grade], &[Work]),
    out: &Path,
) -> Result<()> {
    let parts = rules.graded_parts(course);
    let all = Vec::from_iter(grades.iter().flat_map(|grade| saved_parts(grade, course)));
    let is_of_command = |saved: &&Saved| parts.iter().any(|part| part.name == saved.grade.part);
    let own = Vec::from_iter(all.iter().filter(is_of_command));
    if works.is_empty() {
        return refuse_mixture(&own);
    }
    let chosen = match arguments.named_policy() {
        Some(kind) => kind,
        None if rules.is_of_file => Kind::File,
        None if own.is_empty() => continued(&Vec::from_iter(&all))?,
        None => continued(&own)?,
    };
    if chosen == Kind::Recommended {
        refuse_extras(&parts)?;
        let seeded = own.iter().filter(|saved| saved.kind == chosen);
        let seeded = seeded.filter(|_| !arguments.is_forced || arguments.student.is_some());
        let seeded = Vec::from_iter(seeded.map(|saved| saved.grade.part.as_str()));
        rules.recommended = Some(first_seeds(course, &parts, &seeded, out)?);
    }
    let is_tested = |name| works.iter().flat_map(|work| &work.rows).any(|row| row.name == name);
    for part in &parts {
        let policy = Policy::of(rules, part);
        for saved in own.iter().filter(|it| it.grade.part == part.name && !it.fits(policy)) {
            let is_meant = arguments.rules.is_some() || saved.kind == chosen;
            if !is_meant || !is_tested(saved.row) {
                return Err(refusal(saved, chosen).into());
            }
        }
    }
    Ok(())
}

fn saved_parts<'g>(grade: &'g Grade, course: &'g Course) -> impl Iterator<Item = Saved<'g>> {
    grade.parts.iter().filter_map(|part| {
        Some(Saved { row: &grade.name, grade: part, kind: Kind::of_saved(part, course)? })
    })
}

/// Returns the policy for a command that names none.
fn continued(saved: &[&Saved]) -> Result<Kind> {
    if saved.is_empty() || saved.iter().any(|it| it.kind == Kind::Recommended) {
        return Ok(Kind::Recommended);
    }
    if saved.iter().all(|it| it.kind == Kind::File) {
        return Err(String::from(
            "the saved grades come from a file of rules: set RULES to a file, or to recommended",
        )
        .into());
    }
    print_notice("this command uses RULES=mit, to match the saved grades");
    Ok(Kind::Mit)
}

fn refuse_extras(parts: &[&Part]) -> Result<()> {
    let Some(extra) = parts.iter().find(|part| part.is_beyond()) else { return Ok(()) };
    let (name, part) = (&extra.name, extra.in_course());
    Err(format!("the recommended policy includes {name} in {part}: name only {part}").into())
}

/// A change of the policy may have been interrupted, or folders may have been copied together.
fn refuse_mixture(saved: &[&Saved]) -> Result<()> {
    for one in saved {
        let of_part = saved.iter().filter(|other| other.grade.part == one.grade.part);
        let recorded = of_part.filter_map(|other| Some((other, other.grade.policy?))).next();
        if let Some((other, _)) = recorded.filter(|(_, policy)| !one.fits(*policy)) {
            return Err(format!(
                "{} and {} were graded in {} with different seeds or policies: repeat this command \
                 with the whole class in DIRS",
                other.row, one.row, one.grade.part
            )
            .into());
        }
    }
    Ok(())
}

fn refusal(Saved { row, grade, kind }: &Saved, chosen: Kind) -> String {
    let how = match kind {
        _ if *kind != chosen => format!("by {}", kind.describe()),
        Kind::File => String::from("by other rules"),
        _ => String::from("with other seeds"),
    };
    format!(
        "{row} was graded in {} {how}. Grade in that way again. Or set RULES, and put the whole \
         class into DIRS; if a student has left, remove their folder from OUT",
        grade.part
    )
}
