//! The arguments of `lab hint` and `lab solution`, which concern a place in the course.

use super::{Command, selection};
use crate::cli::requests::Place;
use course::{Call, Error, Result, settings};

fn place(call: &Call) -> Place {
    Place {
        part: call.get(settings::PART),
        step: call.get(settings::STEP),
        unit_test: None,
        is_whole_part: false,
    }
}

pub(crate) fn hint(call: &Call) -> Result<Command> {
    let level = call.get(settings::LEVEL).unwrap_or(1);
    let mut place = place(call);
    let mut words = call.texts()?;
    if let [word] = &words[..] {
        if place.step.is_some() {
            place.part = words.pop();
        } else if let Some((part, step)) = step_of_unit_test(word) {
            place = Place { part: part.or(place.part), step: Some(step), ..place };
            place.unit_test = words.pop().filter(|name| !name.ends_with(&format!("step_{step}")));
        }
    }
    Ok(Command::Hint(words, place, level))
}

/// Reads `step_3`, or the name of a unit test such as `part_2a::step_3_votes`.
pub(crate) fn step_of_unit_test(name: &str) -> Option<(Option<String>, usize)> {
    let mut path = name.rsplit("::");
    let number = path.next()?.strip_prefix("step_")?.split('_').next()?.parse().ok()?;
    let part = path.next().and_then(|module| module.strip_prefix("part_"));
    Some((part.map(str::to_uppercase), number))
}

pub(crate) fn solution(call: &Call) -> Result<Place> {
    let place = place(call);
    let (words, _) = selection(call)?;
    match &words[..] {
        [] => Ok(place),
        [part] => Ok(Place { part: Some(part.clone()), is_whole_part: true, ..place }),
        _ => Err(Error::usage("solution takes one part")),
    }
}
