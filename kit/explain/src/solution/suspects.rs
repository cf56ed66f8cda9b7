//! Ranks the lines that may have caused a wrong step. It begins at the statements that the fault is
//! about, and spreads to what they depend on: their values, their conditions and their callers.

use super::parse::Statement;
use super::reach::Reach;
use super::{At, Line, Observed, Solution};
use course::sorted;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use trace::FactKind;
use transitions::Blame;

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

/// A line that is this much further from the fault than the nearest one would only fill the list.
const MAX_LAG: Distance = 30;

/// A statement that the step may have run, but that nothing leads to.
const UNRELATED: Distance = 45;

/// Another line of a function tells less than the first line of another, unless it gives a value.
const SAME_FUNCTION: Distance = 15;

/// The statements that may have run, and those to begin with.
pub(super) struct Search {
    pub(super) reach: Reach,
    pub(super) seeds: Vec<(At, Distance)>,
    pub(super) costs: Costs,
}

impl Solution {
    /// Returns at most `count` lines: an assignment, its guard, and what they depend on. `message`
    /// is the request that was handled, which matters if no step is known.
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
        let distances = self.distances(&search).into_iter();
        let scores = distances.filter_map(|(at, far)| Some((far + self.dullness(at)?, at)));
        let scores: Vec<(Distance, At)> = scores.collect();
        let limit = scores.iter().min().map_or(0, |(nearest, _)| nearest + MAX_LAG);
        let mut chosen = self.assignment_and_guard(blame, &search);
        let assignment = chosen.first().copied();
        while chosen.len() < count {
            let left = scores.iter().filter_map(|(score, at)| {
                Some((score + self.sameness(*at, &chosen)?, Reverse(*at)))
            });
            let Some((_, best)) = left.min().filter(|(score, _)| *score <= limit) else { break };
            chosen.push(best.0);
        }
        chosen.dedup_by_key(|at| self.line(*at).place);
        if let Some(assignment) = assignment {
            sorted::sort_by_key(&mut chosen, |at| self.only_carries_out(*at, assignment, blame));
        }
        chosen.into_iter().map(|at| self.line(at)).collect()
    }

    /// Whether a statement only does what another one has decided or computed. A wrong decision is
    /// made in a condition, and a setter gets its wrong value from its caller.
    fn only_carries_out(&self, at: At, assignment: At, blame: Blame) -> bool {
        match blame {
            Blame::Decision(_) => at == assignment,
            _ => at.0 == assignment.0 && self.stores_argument(assignment),
        }
    }

    fn stores_argument(&self, at: At) -> bool {
        let statement = self.statement(at);
        let signature = &self.functions[at.0].signature;
        statement.before(statement.tokens.len() - 1) == "="
            && statement.tokens.last().is_some_and(|last| signature.contains(last))
    }

    /// Returns how much less a statement tells beside these, or `None` if its line is among them.
    fn sameness(&self, at: At, chosen: &[At]) -> Option<Distance> {
        let mut beside = chosen.iter().filter(|other| other.0 == at.0);
        if beside.clone().any(|other| self.statement(*other).line == self.statement(at).line) {
            return None;
        }
        let count = beside.clone().count() as Distance;
        let is_used = beside.any(|other| self.values(*other).any(|value| value == at));
        Some(if is_used && self.statement(at).has_logic() { 0 } else { count * SAME_FUNCTION })
    }

    /// Returns the statement that has written a wrong value, and the condition that let it run.
    fn assignment_and_guard(&self, blame: Blame, search: &Search) -> Vec<At> {
        let (Blame::Value(_) | Blame::Decision(_), Some(&(assignment, 0))) =
            (blame, search.seeds.first())
        else {
            return Vec::new();
        };
        // The caller of a helper may decide that it runs, but that has no part in a wrong value.
        let callers = search.reach.path(assignment).filter(|_| matches!(blame, Blame::Decision(_)));
        let mut guards = [assignment].into_iter().chain(callers).flat_map(|at| self.conditions(at));
        // `if granted` says less than the line that computes `granted`.
        let in_full = |guard: At| {
            let is_name = self.statement(guard).tokens.len() <= 3;
            self.values(guard).last().filter(|_| is_name).unwrap_or(guard)
        };
        let guard = guards.find(|at| self.dullness(*at).is_some()).map(in_full);
        [assignment].into_iter().chain(guard).collect()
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

    /// A copy or a call that only passes things on is seldom wrong. Returns `None` for a line that
    /// is never worth showing, such as a getter.
    fn dullness(&self, at: At) -> Option<Distance> {
        let statement = self.statement(at);
        let function = &self.functions[at.0];
        let is_active = |statement: &&Statement| statement.tokens.len() > 2;
        let is_short = function.statements.iter().filter(is_active).count() <= 1;
        let is_getter = function.signature.starts_with(&["(", "&", "self", ")"].map(String::from));
        // `if let Some(..) = ..` only unpacks a value.
        let decides = statement.has_logic() || statement.has("if") && !statement.has("let");
        let is_empty = statement.tokens.len() <= 2 && !statement.has("if") && !statement.has("=");
        let is_of_view = statement.has("view")
            || [at].into_iter().chain(self.ancestors(at)).any(|at| self.statement(at).has("View"));
        Some(match (decides, is_short) {
            // The handout gives this file.
            _ if is_empty || function.file.ends_with("/types.rs") => return None,
            _ if statement.token(0) == "for" || is_of_view => return None,
            // A getter that divides computes a majority.
            (_, true) if is_getter && !statement.has("/") => return None,
            (true, false) => 0,
            (true, true) => 3,
            (false, true) => 22,
            (false, false) if self.stores_argument(at) || statement.has("=>") => 14,
            (false, false) if statement.token(0) == "let" => 3,
            (false, false) => 8,
        })
    }
}
