//! A handout may contain the solution up to a certain part (`THROUGH=2B`). These parts are filled
//! in, and the others are open. A part on request stands outside this order: it is filled in only
//! if it is named, together with the parts that it is built on.

use course::{Course, Part, Result};
use std::fmt;

/// The parts whose solutions are filled in: none, or all parts up to a certain one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Through {
    /// The filled-in parts come first.
    parts: Vec<String>,
    filled: usize,
    pub style: Style,
    /// Whether the tree is for a learner who may see our solution, and not for a class.
    pub(crate) is_for_self_study: bool,
}

/// What the students' crates contain, besides the solutions that are filled in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Style {
    /// The reference's design, with unit tests for the steps of the guide.
    Guided,
    /// Like `Guided`, without the unit tests, which would reveal the bug of an exercise.
    Exercise,
    /// Only what the tests call. A crate in which a part is filled in is guided.
    Bare,
}

impl Through {
    /// Fills in nothing. This is the tree that a student begins with.
    pub fn nothing(course: &Course) -> Through {
        Through::filling(course, &[])
    }

    fn filling(course: &Course, filled: &[&String]) -> Through {
        let mut parts: Vec<&Part> = parts_of(course).collect();
        parts.sort_by_key(|part| (!filled.contains(&&part.name), part.on_request));
        let parts = parts.iter().map(|part| part.name.clone()).collect();
        Through { parts, filled: filled.len(), style: Style::Guided, is_for_self_study: false }
    }

    fn up_to(course: &Course, last: &Part) -> Through {
        let is_filled = |part: &&Part| {
            let is_needed = last.student_crates().contains(&part.student_crate());
            is_needed || !(last.on_request || part.on_request)
        };
        let earlier = parts_of(course).take_while(|part| part.name != last.name).filter(is_filled);
        let filled: Vec<&String> = earlier.chain([last]).map(|part| &part.name).collect();
        Through::filling(course, &filled)
    }

    pub fn in_style(self, style: Style) -> Through {
        Through { style, ..self }
    }

    /// Fills in all parts up to `word`, or `none`. The error says what is wrong with the word.
    pub fn part(course: &Course, word: &str) -> Result<Through> {
        if word.eq_ignore_ascii_case("none") {
            return Ok(Through::nothing(course));
        }
        let word = course::our_part(word).unwrap_or(word);
        let named = parts_of(course).find(|part| part.name.eq_ignore_ascii_case(word));
        let last = named.ok_or_else(|| Through::nothing(course).unknown_part(word))?;
        Ok(Through::up_to(course, last))
    }

    /// Returns every state that can be handed out: with nothing filled in, then up to the first
    /// part, up to the second, and so on.
    pub fn all(course: &Course) -> Vec<Through> {
        let filled = parts_of(course).map(|last| Through::up_to(course, last));
        [Through::nothing(course)].into_iter().chain(filled).collect()
    }

    /// Fills in the parts before the first of these, which may also be hunts or parts beyond the
    /// course.
    pub fn before(course: &Course, parts: &[&Part]) -> Through {
        let in_order = parts_of(course).filter(|part| !part.on_request);
        let earlier =
            in_order.take_while(|part| parts.iter().all(|it| it.in_course() != part.name));
        earlier.last().map_or_else(|| Through::nothing(course), |last| Through::up_to(course, last))
    }

    pub fn everything(&self) -> Through {
        Through { filled: self.parts.len(), ..self.clone() }
    }

    pub fn filled(&self) -> &[String] {
        &self.parts[..self.filled]
    }

    pub fn open(&self) -> &[String] {
        &self.parts[self.filled..]
    }

    /// Returns the index of a part, counting the filled-in ones first. The error says what is wrong
    /// with its name.
    pub fn position(&self, part: &str) -> Result<usize> {
        let position = self.parts.iter().position(|known| known == part);
        Ok(position.ok_or_else(|| self.unknown_part(part))?)
    }

    fn unknown_part(&self, name: &str) -> String {
        format!("there is no part {name:?}; the parts are {}", self.parts.join(", "))
    }
}

pub(crate) fn parts_of(course: &Course) -> impl Iterator<Item = &Part> {
    course.parts.iter().filter(|part| !part.is_beyond())
}

impl fmt::Display for Through {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.style == Style::Bare {
            write!(formatter, "bare, ")?;
        }
        match self.filled().last() {
            None => write!(formatter, "nothing filled in"),
            Some(last) => write!(formatter, "filled in through {last}"),
        }
    }
}

#[cfg(test)]
mod tests;
