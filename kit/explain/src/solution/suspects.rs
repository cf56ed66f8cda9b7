//! Ranks the lines that may have caused a wrong step. It begins at the statements that the fault is
//! about, and spreads to what they depend on: their values, their conditions and their callers.

use super::parse::Statement;
use super::reach::Reach;
use super::{At, Line, Observed, Solution};
use rules::steps::Blame;
use std::collections::{BTreeMap, BTreeSet};
use trace::FactKind;

/// How far a statement is from the fault. The weights were chosen on the zoo's bugs.
pub(super) type Distance = i32;

/// The costs of following each kind of dependency.
#[derive(Debug, Clone, Copy)]
pub(super) struct Costs {
    pub(super) value: Distance,
    pub(super) condition: Distance,
    pub(super) caller: Distance,
    pub(super) callee: Distance,
}

/// A statement that the step may have run, but that nothing leads to.
const UNRELATED: Distance = 45;

/// A second line of a function tells less than the first line of another.
const SAME_FUNCTION: Distance = 22;

/// The statements that may have run, and those to begin with.
pub(super) struct Search {
    pub(super) reach: Reach,
    pub(super) seeds: Vec<(At, Distance)>,
    pub(super) costs: Costs,
}

impl Solution {
    /// Returns at most `count` lines, the most suspicious first. `message` is the request that was
    /// handled, which matters if no step is known.
    pub fn suspects(
        &self,
        blame: Blame,
        observed: Option<Observed<'_>>,
        message: Option<FactKind>,
        count: usize,
    ) -> Vec<Line> {
        let handler = || message.and_then(|kind| self.handler(Some(kind), None));
        let reach = match observed {
            Some(observed) => self.reach_of_step(observed),
            None => self.reach(handler().into_iter().flat_map(|own| self.body(own))),
        };
        let search = self.search(blame, reach, observed);
        let mut scores: Vec<(Distance, At)> = self
            .distances(&search)
            .into_iter()
            .map(|(at, distance)| (distance + self.dullness(at), at))
            .collect();
        let mut lines: Vec<Line> = Vec::new();
        while lines.len() < count
            && let Some((_, best)) = scores.iter().min().copied()
        {
            let line = self.line(best);
            scores.retain(|(_, at)| at.0 != best.0 || self.statement(*at).line != line.place.line);
            scores
                .iter_mut()
                .filter(|(_, at)| at.0 == best.0)
                .for_each(|(score, _)| *score += SAME_FUNCTION);
            lines.push(line);
        }
        lines
    }

    fn distances(&self, search: &Search) -> BTreeMap<At, Distance> {
        let mut distances = BTreeMap::new();
        // The callers are taken only on the way out, or every helper would lead to all its users.
        let mut open: BTreeSet<(Distance, bool, At)> =
            search.seeds.iter().map(|(at, distance)| (*distance, false, *at)).collect();
        while let Some((distance, is_inside, at)) = open.pop_first() {
            if distances.contains_key(&at) {
                continue;
            }
            distances.insert(at, distance);
            let Costs { value, condition, caller, callee } = search.costs;
            open.extend(self.values(at).map(|next| (distance + value, is_inside, next)));
            open.extend(
                self.conditions(at)
                    .into_iter()
                    .zip(0..)
                    .map(|(next, far)| (distance + condition + far, is_inside, next)),
            );
            let results = self.called(at).into_iter().filter_map(|own| self.result(own));
            open.extend(results.map(|next| (distance + callee, true, next)));
            let callers = search.reach.callers(at.0).iter().filter(|_| !is_inside);
            open.extend(
                callers.zip(0..).map(|(next, far)| (distance + caller + 3 * far, false, *next)),
            );
        }
        for at in &search.reach.statements {
            distances.entry(*at).or_insert(UNRELATED + 6 * search.reach.depth(*at));
        }
        distances
    }

    /// Returns the statements that give the values of this one: its braces, and its variables.
    fn values(&self, at: At) -> impl Iterator<Item = At> {
        let statements = &self.functions[at.0].statements;
        let statement = &statements[at.1];
        let binds = move |earlier: &usize| {
            !statements[*earlier].has_any(&["lock", "clone"])
                && statement.locals().any(|local| statements[*earlier].binds(local))
        };
        let is_value = statement.has_any(&["let", "="]) && statement.token(0) != "if";
        let inner = (at.1 + 1..self.end_of(at.0, at.1)).filter(move |_| is_value);
        (0..at.1).filter(binds).chain(inner).map(move |position| (at.0, position))
    }

    /// Returns the conditions under which a statement runs, the nearest first: those around it, and
    /// those before it that leave early.
    fn conditions(&self, at: At) -> Vec<At> {
        let statements = &self.functions[at.0].statements;
        let around: Vec<At> = self.ancestors(at).collect();
        let leaves = |earlier: usize| {
            statements[earlier..self.end_of(at.0, earlier)]
                .iter()
                .any(|inner| inner.has_any(&["return", "continue", "break"]))
        };
        let guards = |earlier: &At| {
            let parent = statements[earlier.1].parent;
            let is_on_the_way = parent.is_none_or(|parent| around.contains(&(at.0, parent)));
            statements[earlier.1].is_condition()
                && (around.contains(earlier) || is_on_the_way && leaves(earlier.1))
        };
        (0..at.1).rev().map(|earlier| (at.0, earlier)).filter(guards).collect()
    }

    /// Returns the statement that gives a function's result, if it has one.
    pub(super) fn result(&self, function: usize) -> Option<At> {
        let own = &self.functions[function];
        let last = own.statements.iter().rposition(|statement| statement.parent.is_none())?;
        own.signature.iter().any(|token| token == "->").then_some((function, last))
    }

    /// A copy, a getter or a call that only passes things on is seldom wrong.
    fn dullness(&self, at: At) -> Distance {
        let statement = self.statement(at);
        let function = &self.functions[at.0];
        let is_active = |statement: &&Statement| statement.tokens.len() > 2;
        let is_short = function.statements.iter().filter(is_active).count() <= 1;
        let is_getter = function.signature.starts_with(&["(", "&", "self", ")"].map(String::from));
        // `if let Some(..) = ..` only unpacks a value.
        let decides = statement.has_logic() || statement.has("if") && !statement.has("let");
        let stores_argument = statement.before(statement.tokens.len() - 1) == "="
            && statement.tokens.last().is_some_and(|last| function.signature.contains(last));
        let is_empty = statement.tokens.len() <= 2 && !statement.has("if") && !statement.has("=");
        match (decides, is_short) {
            // The handout gives this file.
            _ if is_empty || function.file.ends_with("/types.rs") => 30,
            (true, false) => 0,
            (true, true) if is_getter => 12,
            (true, true) => 3,
            (false, true) => 22,
            (false, false) if stores_argument || statement.has("=>") => 14,
            (false, false) if statement.token(0) == "let" => 3,
            (false, false) => 8,
        }
    }
}
