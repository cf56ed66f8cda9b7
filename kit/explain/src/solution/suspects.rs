//! Ranks the lines that may have caused a wrong step. It begins at the statements that the fault is
//! about, and spreads to what they depend on: their values, their conditions and their callers.

use super::parse::Statement;
use super::reach::Reach;
use super::{At, Line, Observed, Solution};
use rules::steps::Blame;
use std::collections::{BTreeMap, BTreeSet};
use trace::FactKind;
use trace::states::Variable;

/// How far a statement is from the fault. The weights were chosen on the zoo's bugs.
type Distance = i32;

/// The costs of following each kind of dependency.
#[derive(Debug, Clone, Copy)]
struct Costs {
    value: Distance,
    condition: Distance,
    caller: Distance,
    callee: Distance,
}

const FOR_A_VALUE: Costs = Costs { value: 4, condition: 14, caller: 6, callee: 8 };

const FOR_A_DECISION: Costs = Costs { value: 4, condition: 3, caller: 6, callee: 7 };

/// A statement that the step may have run, but that nothing leads to.
const UNRELATED: Distance = 45;

/// A second line of a function tells less than the first line of another.
const SAME_FUNCTION: Distance = 22;

/// The statements that may have run, and those to begin with.
struct Search {
    reach: Reach,
    seeds: Vec<(At, Distance)>,
    costs: Costs,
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
        let reach = match observed {
            Some(observed) => self.reach_of_step(observed),
            None => self.reach(
                message
                    .and_then(|kind| self.handler(Some(kind), None))
                    .into_iter()
                    .flat_map(|own| self.body(own)),
            ),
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

    fn search(&self, blame: Blame, reach: Reach, observed: Option<Observed<'_>>) -> Search {
        let near = |found: Vec<At>, distance| found.into_iter().map(move |at| (at, distance));
        let changed = |reach: &Reach| {
            let changes = observed
                .map(|observed| observed.before.changes(observed.after))
                .unwrap_or_default();
            let changes = changes.into_iter().filter(|variable| *variable != Variable::Timer);
            changes
                .flat_map(|variable| self.writers(reach, variable, observed))
                .collect::<Vec<At>>()
        };
        let (seeds, costs): (Vec<_>, _) = match blame {
            Blame::Value(variable) => {
                (near(self.writers_anywhere(&reach, variable, observed), 0).collect(), FOR_A_VALUE)
            }
            Blame::Decision(variable) => (
                near(self.writers_anywhere(&reach, variable, observed), 0).collect(),
                FOR_A_DECISION,
            ),
            Blame::Missing(variable) => {
                let seeds =
                    near(self.writers(&reach, variable, None), 4).chain(near(changed(&reach), 0));
                (seeds.collect(), FOR_A_DECISION)
            }
            Blame::Reply(variable) => {
                (near(self.readers(&reach, variable), 0).collect(), FOR_A_DECISION)
            }
            Blame::Unsaved(variable) | Blame::Restart(variable) => {
                let is_restart = matches!(blame, Blame::Restart(_));
                return self.search_disk(variable, is_restart, reach, observed);
            }
            Blame::Request(kind) => return self.search_request(kind),
            Blame::Call(name) => return self.search_call(name),
        };
        Search { reach, seeds, costs }
    }

    /// If no step is known, any statement that writes the variable may be wrong.
    fn writers_anywhere(
        &self,
        reach: &Reach,
        variable: Variable,
        observed: Option<Observed<'_>>,
    ) -> Vec<At> {
        let found = self.writers(reach, variable, observed);
        if found.is_empty() && observed.is_none() {
            self.writers(&self.everything(), variable, None)
        } else {
            found
        }
    }

    fn everything(&self) -> Reach {
        let all = self
            .functions
            .iter()
            .enumerate()
            .filter(|(_, function)| !function.name.contains("fact"));
        self.reach(all.flat_map(|(number, function)| {
            (0..function.statements.len()).map(move |at| (number, at))
        }))
    }

    fn having(&self, reach: &Reach, has: impl Fn(&Statement) -> bool) -> Vec<At> {
        reach.statements.iter().copied().filter(|at| has(self.statement(*at))).collect()
    }

    /// Returns the conditions and comparisons that read a variable, by themselves or in a call.
    fn readers(&self, reach: &Reach, variable: Variable) -> Vec<At> {
        let names = self.names.of_variable(variable);
        let names_it = |at: At| self.statement(at).fields().any(|field| names.contains(&field));
        let asks = |own: usize| {
            self.functions[own].signature.contains(&String::from("->"))
                && self.body(own).into_iter().any(names_it)
        };
        let decides =
            |at: &At| self.statement(*at).is_condition() || self.statement(*at).has_logic();
        let reads = |at: &At| names_it(*at) || self.called(*at).into_iter().any(asks);
        reach.statements.iter().copied().filter(decides).filter(reads).collect()
    }

    /// Looks at the code that saves, at the code that restores, and at the step that should save.
    fn search_disk(
        &self,
        variable: Variable,
        is_restart: bool,
        reach: Reach,
        observed: Option<Observed<'_>>,
    ) -> Search {
        let everything = self.everything();
        let is_call = |statement: &Statement, name: &str| {
            statement.tokens.windows(3).any(|call| call == [".", name, "("])
        };
        let is_disk = |statement: &Statement| {
            statement
                .tokens
                .iter()
                .any(|token| token.contains("persister") || token.contains("disk"))
        };
        let saves =
            self.having(&everything, |statement| is_call(statement, "save") && is_disk(statement));
        let loads =
            self.having(&everything, |statement| is_call(statement, "state") && is_disk(statement));
        let names = self.names.of_variable(variable);
        // Of each such function, the line about the variable tells most.
        let about = |at: At| {
            let own = self.body(at.0).into_iter();
            own.rev().find(|own| self.statement(*own).has_any(&names)).unwrap_or(at)
        };
        let mut seeds: Vec<(At, Distance)> = saves.iter().map(|at| (*at, 2)).collect();
        if is_restart {
            seeds.extend(loads.iter().map(|at| (about(*at), 0)));
            seeds.extend(saves.iter().map(|at| (about(*at), 3)));
        }
        let writers = self.writers(&reach, variable, observed);
        for writer in writers.iter().filter(|_| observed.is_some()) {
            seeds.extend(std::iter::once(*writer).chain(reach.path(*writer)).map(|at| (at, 8)));
        }
        let saving = self.having(&reach, |statement| {
            statement.tokens.iter().any(|token| token.contains("persist") || token.contains("save"))
        });
        seeds
            .extend(saving.into_iter().filter(|at| !self.called(*at).is_empty()).map(|at| (at, 4)));
        let roots = reach.statements.iter().copied().filter(|at| reach.callers(at.0).is_empty());
        let disk =
            saves.iter().chain(loads.iter().filter(|_| is_restart)).flat_map(|at| self.body(at.0));
        let reach = self.reach(roots.chain(disk).collect::<BTreeSet<At>>());
        Search { reach, seeds, costs: Costs { value: 8, condition: 6, caller: 14, callee: 14 } }
    }

    /// Looks at the code that makes a request, changes it, and sends it.
    fn search_request(&self, kind: FactKind) -> Search {
        let reach = self.everything();
        let types = self.names.of_message(kind);
        let is_literal = |statement: &Statement| {
            statement.tokens.last().is_some_and(|last| types.contains(&last.as_str()))
                && statement.token(0) != "Fact"
        };
        let literals = self.having(&reach, is_literal);
        let fields = literals
            .iter()
            .flat_map(|at| (at.1 + 1..self.end_of(at.0, at.1)).map(|field| (at.0, field)));
        let names: Vec<&str> = fields.clone().map(|at| self.statement(at).token(0)).collect();
        let changes = |statement: &Statement| {
            ["request", "args", "req"].contains(&statement.token(0))
                && names.contains(&statement.token(2))
                && statement.token(3) == "="
        };
        let calls = |statement: &Statement| statement.has_any(&["call", "call_within"]);
        let is_of_kind = |at: &At| {
            let function = &self.functions[at.0];
            function.signature.iter().any(|token| types.contains(&token.as_str()))
                || function.statements.iter().any(|statement| statement.has_any(&types))
        };
        let mut seeds: Vec<(At, Distance)> = fields.map(|at| (at, 0)).collect();
        seeds.extend(self.having(&reach, changes).into_iter().map(|at| (at, 3)));
        seeds.extend(
            self.having(&reach, calls)
                .into_iter()
                .map(|at| (at, if is_of_kind(&at) { 6 } else { 16 })),
        );
        let callers = |function: usize| {
            self.having(&reach, |statement| statement.has(&self.functions[function].name))
        };
        seeds.extend(literals.iter().flat_map(|at| callers(at.0)).map(|at| (at, 10)));
        let reach = Reach::only(seeds.iter().flat_map(|(at, _)| self.body(at.0)).collect());
        Search { reach, seeds, costs: FOR_A_VALUE }
    }

    fn search_call(&self, name: &str) -> Search {
        let is_it = |own: &usize| {
            self.functions[*own].name == name && self.functions[*own].owner == ["Raft"]
        };
        let reach =
            self.reach((0..self.functions.len()).filter(is_it).flat_map(|own| self.body(own)));
        let seeds = reach
            .statements
            .iter()
            .map(|at| (*at, 10 * reach.path(*at).count() as Distance))
            .collect();
        Search { reach, seeds, costs: FOR_A_VALUE }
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
            distances
                .entry(*at)
                .or_insert(UNRELATED + 6 * search.reach.path(*at).count() as Distance);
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
    fn result(&self, function: usize) -> Option<At> {
        let own = &self.functions[function];
        let last = own.statements.iter().rposition(|statement| statement.parent.is_none())?;
        own.signature.iter().any(|token| token == "->").then_some((function, last))
    }

    /// A copy, a getter or a call that only passes things on is seldom wrong.
    fn dullness(&self, at: At) -> Distance {
        let statement = self.statement(at);
        let statements = &self.functions[at.0].statements;
        let is_active = |statement: &&Statement| statement.tokens.len() > 2;
        let is_short = statements.iter().filter(is_active).count() <= 1;
        let is_in_type = !self.functions[at.0].file.ends_with("types.rs");
        match (statement.has_logic() || statement.is_condition(), is_short) {
            _ if statement.tokens.len() <= 2 && !statement.has_any(&["if"]) || !is_in_type => 30,
            (true, false) => 0,
            (true, true) => 5,
            (false, false) => 6,
            (false, true) => 22,
        }
    }
}
