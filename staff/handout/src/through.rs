//! A handout may contain the solution up to a certain part (`THROUGH=2B`). These parts are filled
//! in, and the others are open.

use course::Course;
use std::fmt;

/// The parts whose solutions are filled in: none, or all parts up to a certain one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Through {
    parts: Vec<String>,
    filled: usize,
    pub style: Style,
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
        let parts = course.parts.iter().filter(|part| !part.is_beyond());
        let parts = parts.map(|part| part.name.clone()).collect();
        Through { parts, filled: 0, style: Style::Guided }
    }

    pub fn in_style(self, style: Style) -> Through {
        Through { style, ..self }
    }

    /// Fills in all parts up to `word`. The error says what is wrong with the word.
    pub fn part(course: &Course, word: &str) -> Result<Through, String> {
        let nothing = Through::nothing(course);
        let word = course::our_part(word).unwrap_or(word);
        let named = nothing.parts.iter().find(|part| part.eq_ignore_ascii_case(word));
        let position = nothing.position(named.map_or(word, String::as_str))?;
        Ok(Through { filled: position + 1, ..nothing })
    }

    /// Returns every state that can be handed out: with nothing filled in, then up to the first
    /// part, up to the second, and so on.
    pub fn all(course: &Course) -> Vec<Through> {
        let nothing = Through::nothing(course);
        (0..=nothing.parts.len()).map(|filled| Through { filled, ..nothing.clone() }).collect()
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

    /// Returns the index of a part in the course. The error says what is wrong with its name.
    pub fn position(&self, part: &str) -> Result<usize, String> {
        let position = self.parts.iter().position(|known| known == part);
        position.ok_or_else(|| {
            format!("there is no part {part:?}; the parts are {}", self.parts.join(", "))
        })
    }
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
