//! Where the search for a suspicious line begins, for each kind of blame.

use super::parse::Statement;
use super::reach::Reach;
use super::suspects::{Costs, Distance, Search};
use super::writers::INCREMENTS;
use super::{At, Observed, Solution};
use course::SortedSet;
use trace::FactKind;
use trace::states::Variable;
use transitions::Blame;

const FOR_A_VALUE: Costs = Costs { value: 3, condition: 14, caller: 5, callee: 6 };

const FOR_A_DECISION: Costs = Costs { value: 4, condition: 3, caller: 8, callee: 6 };

/// What these functions call is mostly encoding, which a fault seldom points at.
const FOR_THE_DISK: Costs = Costs { value: 8, condition: 6, caller: 14, callee: 24 };

fn at_distance(
    statements: impl IntoIterator<Item = At>,
    distance: Distance,
) -> impl Iterator<Item = (At, Distance)> {
    statements.into_iter().map(move |at| (at, distance))
}

impl Solution {
    /// `reach` is what the step has run, or what handles the message if no step is known.
    pub(super) fn search(
        &self,
        blame: Blame,
        reach: Reach,
        observed: Option<Observed<'_>>,
    ) -> Search {
        let (seeds, costs) = match blame {
            Blame::Value(variable) => (self.changers(&reach, variable, observed), FOR_A_VALUE),
            Blame::Decision(variable) => {
                (self.changers(&reach, variable, observed), FOR_A_DECISION)
            }
            Blame::Missing(variable) => (self.omitters(&reach, variable, observed), FOR_A_DECISION),
            Blame::Reply(variable) => (self.readers(&reach, variable, 0), FOR_A_DECISION),
            Blame::Unsaved(variable) => return self.search_disk(variable, false, reach, observed),
            Blame::Restart(variable) => return self.search_disk(variable, true, reach, observed),
            Blame::Request(kind, variable) => return self.search_request(kind, variable),
            Blame::Call(name) => return self.search_call(name),
        };
        let reach = if reach.statements.is_empty() { self.ways_to(&seeds) } else { reach };
        Search { reach, seeds, costs }
    }

    /// If no step is known, any statement that writes the variable may be wrong.
    fn changers(
        &self,
        reach: &Reach,
        variable: Variable,
        observed: Option<Observed<'_>>,
    ) -> Vec<(At, Distance)> {
        let mut found = self.writers(reach, variable, observed);
        if found.is_empty() && observed.is_none() {
            found = self.writers(&self.everything(), variable, None);
        }
        at_distance(found, 0).chain(self.readers(reach, variable, 20)).collect()
    }

    /// A statement that is missing belongs beside the changes that ask for it. If it exists, a
    /// condition has skipped it.
    fn omitters(
        &self,
        reach: &Reach,
        variable: Variable,
        observed: Option<Observed<'_>>,
    ) -> Vec<(At, Distance)> {
        let mut changes =
            observed.map(|observed| observed.before.changes(observed.after)).unwrap_or_default();
        changes.retain(|changed| ![Variable::Timer, Variable::Commit].contains(changed));
        let changers =
            changes.into_iter().flat_map(|changed| self.writers(reach, changed, observed));
        let mut skipped = self.writers(reach, variable, None);
        if reach.statements.is_empty() {
            // Only an election is due without a step.
            skipped = self.writers(&self.everything(), variable, None);
            skipped.retain(|at| self.statement(*at).has_any(&INCREMENTS));
        }
        at_distance(skipped, 3).chain(at_distance(changers, 0)).collect()
    }

    /// Returns the conditions and comparisons that read a variable, by themselves or in a call.
    fn readers(
        &self,
        reach: &Reach,
        variable: Variable,
        distance: Distance,
    ) -> Vec<(At, Distance)> {
        let names = self.names.of_variable(variable);
        let names_it = |at: At| self.statement(at).fields().any(|field| names.contains(&field));
        let asks =
            |own: usize| self.result(own).is_some() && self.body(own).into_iter().any(names_it);
        let decides =
            |at: &At| self.statement(*at).is_condition() || self.statement(*at).has_logic();
        let reads = |at: &At| names_it(*at) || self.called(*at).into_iter().any(asks);
        let readers = reach.statements.iter().copied().filter(decides).filter(reads);
        readers.map(|at| (at, distance + 5 * reach.depth(at))).collect()
    }

    fn everything(&self) -> Reach {
        let all = self
            .functions
            .iter()
            .enumerate()
            .filter(|(_, function)| !function.name.contains("fact"));
        let statements =
            all.flat_map(|(own, function)| (0..function.statements.len()).map(move |at| (own, at)));
        Reach::only(statements.collect())
    }

    /// Returns the functions of these statements, and what calls them, up to two calls away.
    fn ways_to(&self, seeds: &[(At, Distance)]) -> Reach {
        let mut reach = Reach::only(Vec::new());
        let mut functions: SortedSet<usize> = seeds.iter().map(|(at, _)| at.0).collect();
        for _ in 0..2 {
            let wanted = std::mem::take(&mut functions);
            for at in self.everything().statements {
                for called in self.called(at).into_iter().filter(|called| wanted.contains(called)) {
                    reach.add_caller(called, at);
                    functions.insert(at.0);
                }
            }
        }
        reach
    }

    fn having(&self, reach: &Reach, has: impl Fn(&Statement) -> bool) -> Vec<At> {
        reach.statements.iter().copied().filter(|at| has(self.statement(*at))).collect()
    }

    /// Returns the statements that call this method of the persister.
    pub(super) fn disk_calls(&self, method: &str) -> Vec<At> {
        let is_disk = |token: &String| token.contains("persister") || token.contains("disk");
        self.having(&self.everything(), |statement| {
            statement.tokens.windows(3).any(|call| call == [".", method, "("])
                && statement.tokens.iter().any(is_disk)
        })
    }

    /// Looks at the code that saves, at the code that restores, and at the step that should save.
    fn search_disk(
        &self,
        variable: Variable,
        is_restart: bool,
        reach: Reach,
        observed: Option<Observed<'_>>,
    ) -> Search {
        let names = self.names.of_variable(variable);
        // Of each such function, the line about the variable tells most.
        let about = |at: &At| {
            let mut own = self.body(at.0).into_iter();
            own.rfind(|own| self.statement(*own).has_any(&names)).unwrap_or(*at)
        };
        let saves = self.disk_calls("save");
        let mut seeds: Vec<(At, Distance)> = at_distance(saves.iter().map(about), 2).collect();
        if is_restart {
            seeds.extend(at_distance(self.disk_calls("state").iter().map(about), 0));
        }
        let mut ways = self.ways_to(&seeds);
        for writer in self.writers(&reach, variable, observed) {
            let way = std::iter::once(writer).chain(reach.path(writer));
            seeds.extend(way.map(|at| (at, 6 + 3 * reach.depth(at))));
        }
        if let Some(observed) = observed {
            // The code around the lock may save, or leave that to another thread.
            let around = self.reach_with_wrappers(self.locked_statements(observed));
            let savers: Vec<usize> = saves.iter().map(|at| at.0).collect();
            let saves = |at: &At| self.called(*at).iter().any(|called| savers.contains(called));
            let near = around.statements.iter().copied().filter(saves);
            seeds.extend(at_distance(near, 3));
            seeds.extend(at_distance(self.locked_statements(observed).into_iter().take(1), 3));
            ways = around;
        }
        Search { reach: ways, seeds, costs: FOR_THE_DISK }
    }

    /// Looks at the code that gives a request this variable, changes it, and sends it.
    fn search_request(&self, kind: FactKind, variable: Variable) -> Search {
        let everything = self.everything();
        let types = self.names.of_message(kind);
        let is_about = |field: &str| match variable {
            Variable::Term => field == "term",
            Variable::Commit => field.contains("commit"),
            _ => ["prev", "last", "entries"].iter().any(|word| field.contains(word)),
        };
        let is_literal = |statement: &Statement| {
            statement.tokens.last().is_some_and(|last| types.contains(&last.as_str()))
                && !statement.has("Fact")
        };
        let literals = self.having(&everything, is_literal);
        let fields = literals
            .iter()
            .flat_map(|at| (at.1 + 1..self.end_of(at.0, at.1)).map(|field| (at.0, field)));
        let fields = fields.filter(|at| is_about(self.statement(*at).token(0)));
        let changes = |statement: &Statement| {
            ["request", "args", "req"].contains(&statement.token(0))
                && is_about(statement.token(2))
                && statement.token(3) == "="
        };
        let mut seeds: Vec<(At, Distance)> = at_distance(fields, 0).collect();
        seeds.extend(at_distance(self.having(&everything, changes), 0));
        let reach = self.ways_to(&seeds);
        // The function that sends it names its type, or calls the function that makes it.
        let is_of_kind = |at: &At| {
            let function = &self.functions[at.0];
            function.signature.iter().any(|token| types.contains(&token.as_str()))
                || function.statements.iter().any(|statement| statement.has_any(&types))
        };
        let calls =
            self.having(&everything, |statement| statement.has_any(&["call", "call_within"]));
        seeds.extend(calls.into_iter().map(|at| (at, if is_of_kind(&at) { 6 } else { 20 })));
        Search { reach, seeds, costs: FOR_A_VALUE }
    }

    fn search_call(&self, name: &str) -> Search {
        let is_it =
            |own: &usize| self.functions[*own].name == name && self.functions[*own].owner == "Raft";
        let reach =
            self.reach((0..self.functions.len()).filter(is_it).flat_map(|own| self.body(own)));
        let seeds = reach.statements.iter().map(|at| (*at, 6 * reach.depth(*at))).collect();
        Search { reach, seeds, costs: FOR_A_VALUE }
    }
}
