//! Which statements a step may have run: those that follow the line where it took its lock, and
//! those of the functions that they call.

use super::parse::{Function, Statement, is_name};
use super::{At, Observed, Solution};
use crate::Place;
use course::SortedMap;
use std::collections::VecDeque;
use std::ops::Range;
use trace::FactKind;

/// Calls are followed to this depth.
const MAX_DEPTH: usize = 7;

const MESSAGES: [FactKind; 6] = {
    use FactKind::*;
    [RequestVote, Vote, AppendEntries, Appended, InstallSnapshot, Installed]
};

const CONDVAR_WAITS: [&str; 6] =
    ["wait", "wait_for", "wait_until", "wait_while", "wait_timeout", "wait_timeout_while"];

/// Statements, each with the call that leads to it first.
#[derive(Debug, Default)]
pub(super) struct Reach {
    pub(super) statements: Vec<At>,
    /// For each function that is called: the statements that call it, the nearest first.
    callers: SortedMap<usize, Vec<At>>,
}

impl Reach {
    /// These statements, without the functions that they call.
    pub(super) fn only(statements: Vec<At>) -> Reach {
        Reach { statements, callers: SortedMap::new() }
    }

    pub(super) fn add_caller(&mut self, function: usize, call: At) {
        self.callers.entry(function).or_default().push(call);
    }

    /// Returns the number of calls that lead to a statement.
    pub(super) fn depth(&self, at: At) -> i32 {
        self.path(at).count() as i32
    }

    pub(super) fn callers(&self, function: usize) -> &[At] {
        self.callers.get(&function).map_or(&[], Vec::as_slice)
    }

    /// Returns the calls that lead to a statement, the innermost first.
    pub(super) fn path(&self, at: At) -> impl Iterator<Item = At> {
        let caller = |at: &At| self.callers(at.0).first().copied();
        std::iter::successors(Some(at), caller).skip(1).take(MAX_DEPTH)
    }
}

impl Solution {
    /// Returns what a step may have run.
    pub(super) fn reach_of_step(&self, observed: Observed<'_>) -> Reach {
        let starts = self.starts(observed);
        let starts = starts.filter(|start| !self.is_opaque(*start));
        let roots: Vec<At> = starts.flat_map(|start| self.locked_from(start)).collect();
        if !roots.is_empty() {
            return self.reach(roots);
        }
        // Behind a wrapper around a lock, only a message shows which function has run.
        let is_of_owner = self.starts(observed).any(|start| self.statement(start).has("show"));
        let is_known = is_of_owner || observed.message.is_some();
        let handler = self.handler(observed.message, Some(observed)).filter(|_| is_known);
        self.reach(handler.into_iter().flat_map(|own| self.body(own)))
    }

    /// Returns the line that has taken a step's lock, unless all steps pass that line.
    pub(crate) fn beginning_of(&self, observed: Observed<'_>) -> Option<Place> {
        let place = Place::parse(observed.step.places.first()?)?;
        self.statement_at(&place).is_none_or(|start| !self.is_opaque(start)).then_some(place)
    }

    /// Returns the statements that have taken the locks of a step.
    fn starts(&self, observed: Observed<'_>) -> impl Iterator<Item = At> {
        let places = observed.step.places.iter().filter_map(|place| Place::parse(place));
        places.filter_map(|place| self.statement_at(&place))
    }

    /// Returns the statements that a step runs in the functions that take its locks.
    pub(super) fn locked_statements(&self, observed: Observed<'_>) -> Vec<At> {
        self.starts(observed).flat_map(|start| self.locked_from(start)).collect()
    }

    /// Returns the function that most likely handles a message, and makes a step's changes.
    pub(super) fn handler(
        &self,
        message: Option<FactKind>,
        observed: Option<Observed<'_>>,
    ) -> Option<usize> {
        let changes =
            observed.map(|observed| observed.before.changes(observed.after)).unwrap_or_default();
        let fit = |function: usize| {
            let reach = self.reach(self.body(function));
            let writes = |variable: &&_| !self.writers(&reach, **variable, None).is_empty();
            let message = message.map_or(0, |kind| self.fit_to_message(function, kind));
            let fit = (message.min(1), changes.iter().filter(writes).count(), message);
            (fit, std::cmp::Reverse(reach.statements.len()))
        };
        // The handler of another message has not run.
        let handles_other = |function: usize| {
            let takes = |kind: &FactKind| self.fit_to_message(function, *kind) == 2;
            MESSAGES.iter().any(takes)
                && !message.iter().any(|it| self.fit_to_message(function, *it) > 0)
        };
        let is_code =
            |own: &usize| !self.functions[*own].name.contains("fact") && !handles_other(*own);
        let best = (0..self.functions.len())
            .filter(is_code)
            .map(|function| (fit(function), function))
            .max()?;
        (best.0.0 != (0, 0, 0)).then_some(best.1)
    }

    /// Returns 2 if a function takes this kind of message, 1 if it may get one, and otherwise 0.
    fn fit_to_message(&self, function: usize, kind: FactKind) -> usize {
        let Function { signature, statements, name, .. } = &self.functions[function];
        let types = self.names.of_message(kind);
        let parameters = || signature.iter().take_while(|token| *token != "->");
        if parameters().any(|token| types.contains(&token.as_str())) {
            return 2;
        }
        let (request, word) = match kind {
            FactKind::Vote => (FactKind::RequestVote, "vote"),
            FactKind::Appended => (FactKind::AppendEntries, "append"),
            FactKind::Installed => (FactKind::InstallSnapshot, "snapshot"),
            _ => return 0,
        };
        let requests = self.names.of_message(request);
        let has_request = statements.iter().any(|statement| statement.has_any(&requests))
            || parameters().any(|token| requests.contains(&token.as_str()));
        let calls = statements.iter().any(|statement| statement.has_any(&["call", "call_within"]));
        let is_named = name.contains(word)
            && ["reply", "response", "result"].iter().any(|end| name.contains(end));
        usize::from(has_request && calls || is_named)
    }

    pub(super) fn body(&self, function: usize) -> Vec<At> {
        self.without_other_threads(function, 0..self.functions[function].statements.len())
    }

    fn statement_at(&self, place: &Place) -> Option<At> {
        let in_file =
            self.functions.iter().enumerate().filter(|(_, function)| function.file == place.file);
        let covers =
            |statement: &Statement| (statement.line..=statement.last_line).contains(&place.line);
        in_file
            .filter_map(|(number, function)| {
                Some((number, function.statements.iter().position(covers)?))
            })
            .next()
    }

    /// Whether the code that runs from this statement is not in its function: the statement shows
    /// an owner's state, or its function returns the guard or runs a closure with it.
    fn is_opaque(&self, start: At) -> bool {
        let signature = &self.functions[start.0].signature;
        let passes_on = |token: &String| token.ends_with("Guard") || token.starts_with("Fn");
        self.statement(start).has_any(&["show"]) || signature.iter().any(passes_on)
    }

    /// Returns the statements that may run with the lock that this one takes.
    fn locked_from(&self, (function, start): At) -> Vec<At> {
        let statements = &self.functions[function].statements;
        let statement = &statements[start];
        let is_wait = statement.has_any(&CONDVAR_WAITS);
        let keeps_guard = statement.has_any(&["let", "="]) && !statement.has_any(&["|", "while"]);
        let range = match statement.parent {
            _ if is_wait && !statement.has_any(&["let", "while"]) => {
                self.thread_around(function, start)
            }
            _ if !keeps_guard => {
                self.definitions_before(function, start)..self.end_of(function, start)
            }
            Some(parent) => start..self.end_of(function, parent),
            None => start..statements.len(),
        };
        let guard = statement
            .tokens
            .iter()
            .skip(1)
            .find(|token| *token != "mut")
            .map_or("", String::as_str);
        let drops = |at: &usize| {
            statements[*at].parent == statement.parent
                && statements[*at].tokens == ["drop", "(", guard, ")"]
        };
        let end = range.clone().filter(|at| *at > start).find(drops).unwrap_or(range.end);
        self.without_other_threads(function, range.start..end)
    }

    /// Returns the first of the statements that define a closure that this one passes on.
    fn definitions_before(&self, function: usize, start: usize) -> usize {
        let statements = &self.functions[function].statements;
        let defines = |earlier: &Statement| {
            earlier.has("|") && statements[start].locals().any(|local| earlier.binds(local))
        };
        statements[..start].iter().position(defines).unwrap_or(start)
    }

    /// Returns the statements of the closure of the thread that runs this one, or all.
    fn thread_around(&self, function: usize, position: usize) -> Range<usize> {
        let statements = &self.functions[function].statements;
        let spawn = self.ancestors((function, position)).find(|at| statements[at.1].has("spawn"));
        spawn.map_or(0..statements.len(), |(_, spawn)| spawn + 1..self.end_of(function, spawn))
    }

    /// Returns the position after the last statement in the braces of this one.
    pub(super) fn end_of(&self, function: usize, position: usize) -> usize {
        let statements = &self.functions[function].statements;
        let is_outside =
            |later: &usize| statements[*later].parent.is_none_or(|parent| parent < position);
        (position + 1..statements.len()).find(is_outside).unwrap_or(statements.len())
    }

    /// Returns the statements whose braces a statement is in, the innermost first.
    pub(super) fn ancestors(&self, at: At) -> impl Iterator<Item = At> {
        let parent = |at: &At| Some((at.0, self.statement(*at).parent?));
        std::iter::successors(parent(&at), parent)
    }

    fn without_other_threads(&self, function: usize, range: Range<usize>) -> Vec<At> {
        let spawns = |at: At| at.1 >= range.start && self.statement(at).has("spawn");
        let is_own = |at: &At| !spawns(*at) && !self.ancestors(*at).any(spawns);
        range.clone().map(|position| (function, position)).filter(is_own).collect()
    }

    /// Returns these statements, and those of the functions that they call. Leaves out a function
    /// that only runs a closure, and the function that saves: every step calls them.
    pub(super) fn reach(&self, roots: impl IntoIterator<Item = At>) -> Reach {
        let runs_closure =
            |own: usize| self.functions[own].signature.iter().any(|token| token.starts_with("Fn"));
        self.reach_without(roots, |own| runs_closure(own) || self.savers.contains(&own))
    }

    pub(super) fn reach_with_wrappers(&self, roots: impl IntoIterator<Item = At>) -> Reach {
        self.reach_without(roots, |_| false)
    }

    fn reach_without(
        &self,
        roots: impl IntoIterator<Item = At>,
        is_left_out: impl Fn(usize) -> bool,
    ) -> Reach {
        let mut reach = Reach::default();
        let mut open: VecDeque<(At, usize)> = roots.into_iter().map(|root| (root, 0)).collect();
        let first: Vec<usize> = open.iter().map(|(root, _)| root.0).collect();
        while let Some((at, depth)) = open.pop_front() {
            reach.statements.push(at);
            for called in self.called(at).into_iter().filter(|called| {
                depth < MAX_DEPTH && !first.contains(called) && !is_left_out(*called)
            }) {
                let callers = reach.callers.entry(called).or_default();
                if callers.is_empty() {
                    open.extend(self.body(called).into_iter().map(|inner| (inner, depth + 1)));
                }
                callers.push(at);
            }
        }
        reach
    }

    /// Returns the functions that a statement calls or passes on.
    pub(super) fn called(&self, at: At) -> Vec<usize> {
        let statement = self.statement(at);
        let mut called = Vec::new();
        for (position, name) in
            statement.tokens.iter().enumerate().filter(|(_, name)| is_name(name))
        {
            let is_call =
                statement.token(position + 1) == "(" || statement.before(position) == "::";
            if !is_call {
                continue;
            }
            let named = (0..self.functions.len())
                .filter(|own| self.functions[*own].name == *name && *own != at.0);
            let named: Vec<usize> = named.collect();
            let receiver = statement.before(position.saturating_sub(1));
            let is_method = |own: &usize| {
                self.functions[*own].signature.iter().take(5).any(|token| token == "self")
            };
            let owner = |own: &usize| self.functions[*own].owner.as_str();
            let fits = |own: &usize| match (statement.before(position), receiver) {
                (".", "self") | ("::", "Self") => owner(own) == owner(&at.0),
                (".", _) => is_method(own) && (named.len() == 1 || owner(own) != owner(&at.0)),
                ("::", _) => {
                    owner(own) == receiver
                        || receiver.starts_with(char::is_lowercase) && owner(own).is_empty()
                }
                _ => owner(own).is_empty(),
            };
            let mut fitting: Vec<usize> = named.iter().copied().filter(fits).collect();
            // `persister.snapshot()` is not `Raft::snapshot`.
            if statement.token(position + 1) == "(" && statement.token(position + 2) == ")" {
                fitting.retain(|own| !self.functions[*own].needs_arguments());
            }
            // `self.log.append(..)` is probably a method of `Log`.
            let is_named = |own: &&usize| owner(own).eq_ignore_ascii_case(receiver);
            match fitting.iter().find(is_named) {
                Some(own) => called.push(*own),
                None => called.extend(fitting),
            }
        }
        called
    }
}
