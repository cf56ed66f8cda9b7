//! The solution's own names for the variables of figure 2, read from its view, and for Raft's
//! messages, read from their facts.

use super::parse::{Function, Statement, is_name};
use course::SortedMap;
use trace::FactKind;
use trace::states::Variable;

/// The fields of `labrpc::view::View`.
const VIEW_FIELDS: [&str; 13] = [
    "current_term",
    "voted_for",
    "role",
    "election_timer",
    "commit_index",
    "last_applied",
    "snapshot_index",
    "snapshot_term",
    "snapshot",
    "next_index",
    "match_index",
    "log_terms",
    "members",
];

/// A view may call a function that calls another to get a field.
const CALL_DEPTH: usize = 4;

#[derive(Debug, Default)]
pub(super) struct Names {
    /// For each field of the view: the solution's fields behind it, the innermost first.
    fields: SortedMap<&'static str, Vec<String>>,
    /// The type of each kind of request.
    requests: SortedMap<FactKind, String>,
    /// The names in the type of each kind of reply.
    replies: SortedMap<FactKind, Vec<String>>,
}

impl Names {
    pub(super) fn of(functions: &[Function]) -> Names {
        let mut names = Names::default();
        for function in functions {
            names.read_view(function, functions);
            names.read_fact(function);
        }
        // The terms of a log are `entry.term`, and currentTerm may be `self.term`.
        let term = names.fields.get("current_term").cloned().unwrap_or_default();
        for field in ["log_terms", "snapshot_term", "voted_for", "members"] {
            let own = names.fields.entry(field).or_default();
            own.retain(|name| name != "term" && !term.contains(name));
        }
        names
    }

    /// Returns the solution's fields for a variable, the innermost first.
    pub(super) fn of_variable(&self, variable: Variable) -> Vec<&str> {
        let fields: &[&str] = match variable {
            Variable::Term => &["current_term"],
            Variable::Vote => &["voted_for"],
            Variable::Role => &["role"],
            Variable::Log => &["log_terms"],
            Variable::SnapshotIndex => &["snapshot_index", "snapshot_term"],
            Variable::Snapshot => &["snapshot"],
            Variable::Members => &["members"],
            Variable::Match(_) => &["match_index"],
            Variable::Next(_) => &["next_index"],
            Variable::Commit => &["commit_index"],
            Variable::Applied => &["last_applied"],
            Variable::Timer => &["election_timer"],
        };
        let names = fields.iter().filter_map(|field| self.fields.get(field)).flatten();
        names.map(String::as_str).collect()
    }

    /// Whether a field of the solution stands behind any variable.
    pub(super) fn is_in_view(&self, field: &str) -> bool {
        self.fields.values().flatten().any(|name| name == field)
    }

    /// Returns the names of a message's type.
    pub(super) fn of_message(&self, kind: FactKind) -> Vec<&str> {
        let names = self
            .requests
            .get(&kind)
            .into_iter()
            .chain(self.replies.get(&kind).into_iter().flatten());
        names.map(String::as_str).collect()
    }

    fn read_view(&mut self, function: &Function, all: &[Function]) {
        let statements = &function.statements;
        let is_view =
            |statement: &Statement| statement.tokens.last().is_some_and(|last| last == "View");
        if !statements.iter().any(is_view) {
            return;
        }
        for (position, statement) in statements.iter().enumerate() {
            let in_literal = statement.parent.is_some_and(|parent| is_view(&statements[parent]));
            let start = if in_literal { 0 } else { 2 };
            let is_filled =
                in_literal || statement.token(1) == "." && statement.token(0).contains("view");
            let field =
                VIEW_FIELDS.into_iter().find(|field| is_filled && *field == statement.token(start));
            let Some(field) = field else { continue };
            let mut found = Vec::new();
            collect(function, position, all, CALL_DEPTH, &mut found);
            let names = self.fields.entry(field).or_default();
            for name in
                found.into_iter().skip(usize::from(!in_literal && statement.token(3) != "(")).rev()
            {
                if !names.contains(&name) {
                    names.push(name);
                }
            }
        }
    }

    /// `impl Rpc for Name` has a function `fact` that says which request `Name` is.
    fn read_fact(&mut self, function: &Function) {
        let mentions = |name| function.statements.iter().any(|statement| statement.has(name));
        let requests = [
            ("RequestVote", FactKind::RequestVote),
            ("AppendEntries", FactKind::AppendEntries),
            ("InstallSnapshot", FactKind::InstallSnapshot),
        ];
        let replies = [
            ("Vote", FactKind::Vote),
            ("Appended", FactKind::Appended),
            ("Installed", FactKind::Installed),
        ];
        if function.name == "fact" && !function.owner.is_empty() {
            let kinds = requests.into_iter().filter(|(fact, _)| mentions(fact));
            self.requests.extend(kinds.map(|(_, kind)| (kind, function.owner.clone())));
        } else if function.name.starts_with("reply_fact") {
            let is_type = |name: &&String| {
                name.starts_with(char::is_uppercase)
                    && !["Option", "Fact", "Self", "Reply"].contains(&name.as_str())
            };
            let types: Vec<String> = function.signature.iter().filter(is_type).cloned().collect();
            let kinds = replies.into_iter().filter(|(fact, _)| mentions(fact));
            self.replies.extend(kinds.map(|(_, kind)| (kind, types.clone())));
        }
    }
}

/// Adds the fields that a statement reads: by itself, in its braces, through its local variables,
/// and through the functions that it calls.
fn collect(
    function: &Function,
    position: usize,
    all: &[Function],
    depth: usize,
    found: &mut Vec<String>,
) {
    let statements = &function.statements;
    let statement = &statements[position];
    found.extend(statement.fields().map(String::from));
    for (child, _) in
        statements.iter().enumerate().filter(|(_, child)| child.parent == Some(position))
    {
        collect(function, child, all, depth, found);
    }
    let Some(depth) = depth.checked_sub(1) else { return };
    for local in statement.locals().filter(|local| !local.contains("view")) {
        if let Some(earlier) = definition(statements, position, local) {
            collect(function, earlier, all, depth, found);
        }
    }
    let is_call = |at: &usize| statement.token(at + 1) == "(" && is_name(statement.token(*at));
    for name in (0..statement.tokens.len()).filter(is_call).map(|at| statement.token(at)) {
        let is_getter = |called: &&Function| {
            let is_reading = called.signature.starts_with(&["(", "&", "self"].map(String::from));
            let has_result = called.signature.iter().any(|token| token == "->");
            called.name == name && called.statements.len() <= 5 && is_reading && has_result
        };
        for called in all.iter().filter(is_getter) {
            let outer =
                (0..called.statements.len()).filter(|at| called.statements[*at].parent.is_none());
            outer.for_each(|at| collect(called, at, all, depth, found));
        }
    }
}

/// Returns the `let` that a local variable at this position comes from. Returns `None` if the
/// variable stands for a whole state: a guard, a closure's parameter or a struct's literal.
fn definition(statements: &[Statement], position: usize, local: &str) -> Option<usize> {
    let blocks: Vec<usize> =
        std::iter::successors(statements[position].parent, |at| statements[*at].parent).collect();
    let nearest = (0..=position).rfind(|at| {
        let statement = &statements[*at];
        if *at == position || blocks.contains(at) {
            return statement.has_parameter(local);
        }
        let is_in_scope = statement.parent.is_none_or(|parent| blocks.contains(&parent));
        is_in_scope && statement.token(0) == "let" && statement.binds(local)
    })?;
    let statement = &statements[nearest];
    let ends_with_type = statement.tokens.last()?.starts_with(char::is_uppercase);
    let is_literal = ends_with_type && !statement.is_condition() && !statement.has_logic();
    let is_whole =
        is_literal || statement.has_parameter(local) || statement.has_any(&["lock", "read"]);
    (!is_whole).then_some(nearest)
}
