//! The sentences for faults, variables and their values.

use crate::{Sentence, Value, sentence};
use std::time::Duration;
use trace::file::Header;
use trace::states::{State, StateLog, Variable};
use trace::{Entries as _, Event, EventKind, Role};
use transitions::Departure;

/// A log shows at most this many of its last runs of equal terms.
const RUNS_SHOWN: usize = 4;

/// A view may list any number of servers.
pub(super) const MAX_SERVERS: usize = 16;

/// Names the servers of one group.
pub(super) struct Words<'w> {
    header: &'w Header,
    first_of_group: usize,
}

pub(super) fn time(seconds: f64) -> Value {
    Duration::try_from_secs_f64(seconds).unwrap_or_default().into()
}

impl<'w> Words<'w> {
    pub(super) fn new(header: &'w Header, first_of_group: usize) -> Words<'w> {
        Words { header, first_of_group }
    }

    pub(super) fn departure(&self, departure: &Departure) -> Sentence {
        let values = departure.fault.values.iter().map(|(name, value)| (*name, self.value(value)));
        let fault = Sentence { id: departure.fault.id, values: values.collect() };
        let server = self.header.server_name(departure.server);
        sentence!("wrong-step", server, at = time(departure.at), fault)
    }

    /// Describes the request or the reply that arrives in an event.
    pub(super) fn message(&self, event: &Event) -> Option<Sentence> {
        let call = event.what.call()?;
        let request = viewer::words::request(call);
        Some(match &event.what {
            EventKind::Delivered { fact, .. } => {
                let peer = viewer::words::receiver(call, self.header);
                sentence!(
                    "handling-reply",
                    peer,
                    reply = viewer::words::reply(call, fact),
                    term = call.fact.as_ref()?.term()
                )
            }
            _ => sentence!(
                "handling-request",
                peer = viewer::words::sender(call, self.header),
                request
            ),
        })
    }

    pub(super) fn change(&self, variable: Variable, before: &State, after: &State) -> Sentence {
        let name = self.variable(variable);
        match variable {
            Variable::Timer => sentence!("timer-reset"),
            _ => sentence!(
                "change",
                name,
                before = self.of(variable, before),
                after = self.of(variable, after)
            ),
        }
    }

    /// Lists the variables that an index may be computed from.
    pub(super) fn state(&self, state: &State) -> Vec<Sentence> {
        let own =
            [Variable::Role, Variable::Term, Variable::Log, Variable::Commit, Variable::Applied];
        let next = state.next.iter().take(MAX_SERVERS).map(|(peer, _)| Variable::Next(*peer));
        self.values(own.into_iter().chain(next).collect(), state)
    }

    /// Lists these variables with their values.
    pub(super) fn values(&self, variables: Vec<Variable>, state: &State) -> Vec<Sentence> {
        let named = |variable| {
            sentence!(
                "variable-is",
                name = self.variable(variable),
                value = self.of(variable, state)
            )
        };
        variables.into_iter().map(named).collect()
    }

    fn value(&self, value: &transitions::Value) -> Value {
        match value {
            transitions::Value::Number(number) => Value::Number(*number),
            transitions::Value::Server(server) => self.server(*server).into(),
            transitions::Value::Servers(servers) => self.servers(servers),
            transitions::Value::Log(log) => log_text(log).into(),
            transitions::Value::Variable(variable) => self.variable(*variable),
            transitions::Value::Of(variable, state) => self.of(*variable, state),
        }
    }

    /// A view may contain any number as a server.
    fn server(&self, server: usize) -> String {
        self.header.server_name(server.saturating_add(self.first_of_group))
    }

    fn servers(&self, servers: &[usize]) -> Value {
        let names: Vec<String> =
            servers.iter().take(MAX_SERVERS).map(|server| self.server(*server)).collect();
        format!("{{{}}}", names.join(" ")).into()
    }

    fn variable(&self, variable: Variable) -> Value {
        match variable {
            Variable::Term => "currentTerm".into(),
            Variable::Vote => "votedFor".into(),
            Variable::Role => sentence!("variable-role").into(),
            Variable::Log => "log".into(),
            Variable::SnapshotIndex => "lastIncludedIndex".into(),
            Variable::Snapshot => sentence!("variable-snapshot").into(),
            Variable::Members => sentence!("variable-members").into(),
            Variable::Match(peer) => format!("matchIndex[{}]", self.server(peer)).into(),
            Variable::Next(peer) => format!("nextIndex[{}]", self.server(peer)).into(),
            Variable::Commit => "commitIndex".into(),
            Variable::Applied => "lastApplied".into(),
            Variable::Timer => sentence!("variable-timer").into(),
        }
    }

    /// Returns the value of a variable in a state.
    fn of(&self, variable: Variable, state: &State) -> Value {
        let value: Option<Value> = match variable {
            Variable::Term => Some(state.term.into()),
            Variable::Vote => state.vote.map(|vote| self.server(vote).into()),
            Variable::Role => Some(role(state.role).into()),
            Variable::Log => Some(log_text(&state.log).into()),
            Variable::SnapshotIndex => {
                Some(format!("{} (t{})", state.log.snapshot_index, state.log.snapshot_term).into())
            }
            Variable::Snapshot => {
                state.snapshot.map(|digest| sentence!("value-bytes", bytes = digest.bytes()).into())
            }
            Variable::Members => state.members.as_deref().map(|members| self.servers(members)),
            Variable::Match(peer) => state.match_of(peer).map(Value::from),
            Variable::Next(peer) => state.next_of(peer).map(Value::from),
            Variable::Commit => Some(state.commit.into()),
            Variable::Applied => Some(state.applied.into()),
            Variable::Timer => None,
        };
        value.unwrap_or_else(|| sentence!("value-none").into())
    }
}

fn role(role: Role) -> Sentence {
    match role {
        Role::Follower => sentence!("value-follower"),
        Role::Candidate => sentence!("value-candidate"),
        Role::Leader => sentence!("value-leader"),
    }
}

/// Returns `[1-3:t1 4:t2]` for entries 1 to 3 of term 1 and entry 4 of term 2. A snapshot up to
/// entry 7 of term 1 is `..7:t1`.
fn log_text(log: &StateLog) -> String {
    let runs: Vec<_> = log.runs_from(0).skip(usize::from(log.start() == (0, 0))).collect();
    let hidden = runs.len().saturating_sub(RUNS_SHOWN);
    let texts = runs[hidden..].iter().map(|run| match run.first {
        first if first == log.snapshot_index => format!("..{first}:t{}", run.term),
        first if first == run.last => format!("{first}:t{}", run.term),
        first => format!("{first}-{}:t{}", run.last, run.term),
    });
    let dots = if hidden > 0 { "... " } else { "" };
    format!("[{dots}{}]", texts.collect::<Vec<String>>().join(" "))
}

/// Says what to check in a view that no message agrees with.
pub(super) fn advice_on_view(variable: Variable) -> Sentence {
    match variable {
        Variable::Term | Variable::Timer => sentence!("doubt-term"),
        Variable::Vote => sentence!("doubt-vote"),
        Variable::Role => sentence!("doubt-role"),
        Variable::Log => sentence!("doubt-log"),
        Variable::SnapshotIndex | Variable::Snapshot | Variable::Members => {
            sentence!("doubt-snapshot")
        }
        Variable::Match(_) | Variable::Next(_) => sentence!("doubt-peers"),
        Variable::Commit | Variable::Applied => sentence!("doubt-commit"),
    }
}
