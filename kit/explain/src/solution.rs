//! Finds lines in the sources of a solution. A run shows only where a step took its lock. What the
//! step did below that line is read from the text, without types, so each result is a guess.
//!
//! The kit cannot observe assignments through the lock's guard. That guard must stay the type of
//! `lock_api`, because programs that use `parking_lot` may name it.

use crate::Place;
use names::Names;
use parse::Function;
use sources::{Scope, library};
use std::path::Path;
use trace::states::{State, Step, Variable};
use trace::{Event, EventKind, Fact, FactKind};

mod names;
mod parse;
mod reach;
mod seeds;
mod suspects;
#[cfg(test)]
mod tests;
mod writers;

/// A larger file is not written by hand.
const MAX_FILE_BYTES: usize = 1 << 20;

/// A crate with more files is not a Raft.
const MAX_FILES: usize = 200;

/// The functions of the crate that has the view.
#[derive(Debug, Default)]
pub struct Solution {
    functions: Vec<Function>,
    names: Names,
    /// The functions that do nothing but save the state.
    savers: Vec<usize>,
}

/// What is known about one step.
#[derive(Debug, Clone, Copy)]
pub struct Observed<'o> {
    pub(crate) step: &'o Step,
    pub(crate) before: &'o State,
    pub(crate) after: &'o State,
    /// The kind of the request or the reply that it handles.
    message: Option<FactKind>,
    /// If it handles a reply: whether that says yes.
    is_accepted: Option<bool>,
}

/// A line of the solution.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    pub place: Place,
    pub function: String,
    pub text: String,
}

/// A statement: the position of its function, and its position in that function.
type At = (usize, usize);

impl Solution {
    /// Reads the crate of the view at `view`, which is a `file:line` below `root`. What cannot be
    /// read is left out.
    pub fn read(root: &Path, view: &str) -> Solution {
        let Some(view) = Place::parse(view) else { return Solution::default() };
        let name = view.file.split('/').next().unwrap_or_default();
        let files = library(root, name, Scope::Graded).into_iter().take(MAX_FILES);
        let files = files.filter(|(_, source)| source.text.len() <= MAX_FILE_BYTES);
        // The places in a run have slashes on every system.
        Solution::of(
            files.map(|(file, it)| (file.display().to_string().replace('\\', "/"), it.text)),
        )
    }

    /// Takes the name and the text of each file.
    fn of(files: impl Iterator<Item = (String, String)>) -> Solution {
        let functions: Vec<Function> =
            files.flat_map(|(name, text)| parse::functions(&name, &text)).collect();
        let names = Names::of(&functions);
        let mut solution = Solution { functions, names, savers: Vec::new() };
        let is_saver = |own: &usize| {
            ["persist", "save"].iter().any(|word| solution.functions[*own].name.contains(word))
        };
        solution.savers =
            solution.disk_calls("save").into_iter().map(|at| at.0).filter(is_saver).collect();
        solution
    }

    /// Guesses the line with which a step has changed a variable.
    pub fn line_of(&self, observed: Observed<'_>, variable: Variable) -> Option<Line> {
        let reach = self.reach_of_step(observed);
        let writers = self.writers(&reach, variable, Some(observed));
        Some(self.line(*writers.first()?))
    }

    fn statement(&self, (function, statement): At) -> &parse::Statement {
        &self.functions[function].statements[statement]
    }

    fn line(&self, at: At) -> Line {
        let function = &self.functions[at.0];
        let statement = self.statement(at);
        Line {
            place: Place { file: function.file.clone(), line: statement.line },
            function: function.name.clone(),
            text: statement.text.clone(),
        }
    }
}

impl<'o> Observed<'o> {
    /// `handles` is the event that the step names.
    pub fn new(
        step: &'o Step,
        before: &'o State,
        after: &'o State,
        handles: Option<&Event>,
    ) -> Observed<'o> {
        let (message, is_accepted) = handles.and_then(message_of).unzip();
        Observed { step, before, after, message, is_accepted: is_accepted.flatten() }
    }
}

/// Returns the kind of the message that arrives in an event, and whether a reply says yes.
pub(crate) fn message_of(event: &Event) -> Option<(FactKind, Option<bool>)> {
    match &event.what {
        EventKind::Arrived { call, .. } => Some((call.fact.as_ref()?.kind(), None)),
        EventKind::Delivered { fact: Some(fact), .. } => {
            let is_refused = matches!(
                fact,
                Fact::Vote { granted: false, .. } | Fact::Appended { matched: false, .. }
            );
            Some((fact.kind(), Some(!is_refused)))
        }
        _ => None,
    }
}

impl Place {
    /// Reads `file:line`, as the file of states has it.
    pub fn parse(place: &str) -> Option<Place> {
        let (file, line) = place.rsplit_once(':')?;
        Some(Place { file: file.to_owned(), line: line.parse().ok()? })
    }
}
