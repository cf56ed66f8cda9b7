//! The arguments of `lab hint` and `lab solution`, which concern a place in the course.

use super::{Command, ParsedArgs, UsageError, options, usage_error};
use crate::position::part_named;
use course::{Course, Part};

/// The learner's position supplies what is not given here.
#[derive(Debug, PartialEq)]
pub struct Place {
    pub part: Option<String>,
    pub step: Option<usize>,
    /// Whether the part is meant, and not its current step.
    pub is_whole_part: bool,
}

impl Place {
    fn read(parsed: &ParsedArgs) -> Result<Place, UsageError> {
        let part = parsed.get(options::PART)?;
        Ok(Place { part, step: parsed.get(options::STEP)?, is_whole_part: false })
    }

    pub fn part_in<'c>(&self, course: &'c Course) -> Result<Option<&'c Part>, String> {
        self.part.as_ref().map(|word| part_named(course, word)).transpose()
    }
}

pub fn hint(parsed: ParsedArgs) -> Result<Command, UsageError> {
    let level = parsed.get(options::LEVEL)?.unwrap_or(1);
    let mut place = Place::read(&parsed)?;
    let mut words = parsed.words()?;
    if let [word] = &words[..] {
        if place.step.is_some() {
            place.part = words.pop();
        } else if let Some((part, step)) = step_of_unit_test(word) {
            place = Place { part: part.or(place.part), step: Some(step), ..place };
            words.clear();
        }
    }
    Ok(Command::Hint(words, place, level))
}

/// Reads `step_3`, or the name of a unit test such as `part_2a::step_3_votes`.
fn step_of_unit_test(name: &str) -> Option<(Option<String>, usize)> {
    let mut path = name.rsplit("::");
    let number = path.next()?.strip_prefix("step_")?.split('_').next()?.parse().ok()?;
    let part = path.next().and_then(|module| module.strip_prefix("part_"));
    Some((part.map(str::to_uppercase), number))
}

pub fn solution(parsed: ParsedArgs) -> Result<Place, UsageError> {
    let place = Place::read(&parsed)?;
    match &parsed.words()?[..] {
        [] => Ok(place),
        [part] => Ok(Place { part: Some(part.clone()), is_whole_part: true, ..place }),
        _ => usage_error("solution takes one part"),
    }
}
