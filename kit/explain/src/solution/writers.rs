//! Which statements change a variable, and which of them fits the change that was seen.

use super::parse::Statement;
use super::reach::Reach;
use super::{At, Observed, Solution};
use trace::states::Variable;
use trace::{Entries as _, Role};

/// The methods of std that change a field.
pub(super) const CHANGING_METHODS: [&str; 24] = [
    "push",
    "push_back",
    "insert",
    "extend",
    "extend_from_slice",
    "append",
    "truncate",
    "drain",
    "clear",
    "pop",
    "pop_front",
    "pop_back",
    "split_off",
    "remove",
    "retain",
    "resize",
    "fill",
    "take",
    "replace",
    "store",
    "swap",
    "fetch_add",
    "fetch_max",
    "entry",
];

pub(super) const INCREMENTS: [&str; 4] = ["+=", "+", "next", "fetch_add"];

const GROWING: [&str; 6] = ["push", "push_back", "insert", "extend", "extend_from_slice", "append"];

const SHRINKING: [&str; 5] = ["truncate", "pop", "pop_back", "split_off", "drain"];

/// Parts of the names in the code that handles a refusal.
const REFUSAL_WORDS: [&str; 4] = ["onflict", "refus", "eject", "back"];

impl Solution {
    /// Returns the statements that change a variable. If a step is given, returns only those that
    /// fit its change best.
    pub(super) fn writers(
        &self,
        reach: &Reach,
        variable: Variable,
        observed: Option<Observed<'_>>,
    ) -> Vec<At> {
        let names = self.names.of_variable(variable);
        let is_foreign = |field: &str| !names.contains(&field) && self.names.is_in_view(field);
        let writing = |names: &[&str]| -> Vec<At> {
            let writes = |at: &At| names.iter().any(|name| self.writes(*at, name, &is_foreign));
            reach.statements.iter().copied().filter(writes).collect()
        };
        // A log may be a type that the state's field `log` holds, or that field itself.
        let mut writers = match variable {
            Variable::Log => writing(&names),
            _ => names
                .iter()
                .map(|name| writing(&[name]))
                .find(|found| !found.is_empty())
                .unwrap_or_default(),
        };
        if let Some(observed) = observed {
            let fit = |at: &At| self.fit(reach, *at, variable, observed);
            let best = writers.iter().map(fit).max();
            writers.retain(|at| Some(fit(at)) == best);
        }
        writers
    }

    /// `is_foreign` accepts other variables' fields: `hard.vote = ..` leaves `hard.term` alone.
    fn writes(&self, at: At, field: &str, is_foreign: &dyn Fn(&str) -> bool) -> bool {
        let statement = self.statement(at);
        let is_literal = |parent: At| {
            let name = self.statement(parent).tokens.last().map_or("", String::as_str);
            let is_message =
                ["Reply", "Args", "Request", "View"].iter().any(|end| name.ends_with(end));
            let builds_own_type =
                name == "Self" || self.functions[at.0].owner == name && !name.is_empty();
            !is_message
                && (builds_own_type
                    || ["Progress", "Peer", "Follower"].iter().any(|end| name.contains(end)))
        };
        if statement.token(0) == field && ["", ":"].contains(&statement.token(1)) {
            return self.ancestors(at).next().is_some_and(is_literal);
        }
        // `self.log.append(..)` changes nothing by itself if the solution has such a function.
        let is_own_method =
            |method: &str| self.called(at).iter().any(|own| self.functions[*own].name == method);
        let is_field = |position: &usize| {
            statement.token(*position) == field && statement.before(*position) == "."
        };
        (0..statement.tokens.len()).filter(is_field).any(|position| {
            match change_after(statement, position, is_foreign) {
                Some("=") => true,
                Some(method) => !is_own_method(method),
                None => false,
            }
        })
    }

    /// Returns how well a statement that writes a variable fits the step.
    fn fit(&self, reach: &Reach, at: At, variable: Variable, observed: Observed<'_>) -> i32 {
        let Observed { before, after, .. } = observed;
        let statement = self.statement(at);
        let is_literal = ["", ":"].contains(&statement.token(1));
        let is_elected = before.role != Role::Leader && after.role == Role::Leader;
        let has = |words: &[&str]| i32::from(statement.has_any(words));
        let value = match variable {
            Variable::Role => match after.role {
                Role::Follower => has(&["Follower", "FOLLOWER", "false"]),
                Role::Candidate => has(&["Candidate", "CANDIDATE"]),
                Role::Leader => has(&["Leader", "LEADER", "true"]),
            },
            Variable::Vote if after.vote.is_none() => has(&["None", "take"]),
            Variable::Vote => has(&["Some"]),
            Variable::Term if after.role == Role::Follower => -has(&INCREMENTS),
            Variable::Term => has(&INCREMENTS),
            Variable::Log if after.log.last() < before.log.last() => has(&SHRINKING),
            Variable::Log => has(&GROWING),
            Variable::Next(_) | Variable::Match(_) => i32::from(is_literal == is_elected),
            Variable::Applied if after.applied == after.log.snapshot_index => {
                has(&self.names.of_variable(Variable::SnapshotIndex))
            }
            Variable::Applied => -has(&self.names.of_variable(Variable::SnapshotIndex)),
            _ => -i32::from(is_literal),
        };
        let way = std::iter::once(at).chain(reach.path(at));
        let is_refusal = way
            .flat_map(|at| std::iter::once(at).chain(self.ancestors(at)))
            .any(|at| self.is_about_refusal(at));
        2 * value
            + i32::from(observed.is_accepted.is_some_and(|is_accepted| is_accepted != is_refusal))
    }

    fn is_about_refusal(&self, at: At) -> bool {
        let statement = self.statement(at);
        let statements = &self.functions[at.0].statements;
        let says_yes = |statement: &Statement| {
            statement.has("if") && statement.has_any(&["success", "ok", "accepted"])
        };
        let previous =
            statements[..at.1].iter().rfind(|earlier| earlier.parent == statement.parent);
        let is_other_way = statement.token(0) == "else"
            && previous.is_some_and(|test| says_yes(test) && !test.has("!"));
        is_other_way
            || says_yes(statement) && statement.token(1) == "!"
            || statement
                .tokens
                .iter()
                .any(|token| REFUSAL_WORDS.iter().any(|word| token.contains(word)))
    }
}

/// Returns how the field at a position is changed: with `=`, or with a method.
fn change_after<'s>(
    statement: &'s Statement,
    field: usize,
    is_foreign: &dyn Fn(&str) -> bool,
) -> Option<&'s str> {
    let mut depth = 0_usize;
    for position in field + 1..statement.tokens.len() {
        match statement.token(position) {
            "(" | "[" => depth += 1,
            ")" | "]" => depth = depth.checked_sub(1)?,
            _ if depth > 0 => {}
            "=" | "+=" | "-=" => return Some("="),
            method
                if statement.token(position + 1) == "(" && CHANGING_METHODS.contains(&method) =>
            {
                return Some(method);
            }
            "." | "?" | "0" => {}
            inner if statement.token(position + 1) != "(" && is_foreign(inner) => return None,
            _ if statement.before(position) == "." => {}
            _ => return None,
        }
    }
    None
}
