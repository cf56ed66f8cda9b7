//! Finds the steps at which servers depart from figures 2 and 13, in the states that a solution's
//! view has shown. The result explains a failure or warns of one, and never decides a verdict.
//!
//! # Why a correct Raft is not accused
//!
//! - A change is accepted if *any* message that the server could be handling justifies it. Which
//!   message a step handles is known only approximately, so that never makes a change wrong, apart
//!   from the timer and the role, whose rules say so.
//! - A message is accepted if *any* state that the server had in the meantime fits it.
//! - A value that no message justifies is accepted if it is true, such as a matchIndex that the
//!   peer's log really has. Correct designs know more than figure 2 uses.
//! - A refusal of entries may have any reason, unless it denies the previous entry.
//! - Something that is left undone counts only after several chances to do it (`duties`).
//! - A step that a panic has ended is judged only by what it has done (`cut_short`).
//! - If the view never agrees with the messages about a variable, it is the view that is doubted.
//!
//! These rules judge a run after its end. Unlike `invariants`, this crate is therefore never
//! optimized.

#![cfg_attr(clippy, warn(unreachable_pub))]
#![forbid(unsafe_code)]

use course::sorted;
use group::Group;
use std::ops::RangeInclusive;
use trace::file::Header;
use trace::states::{Record, State, StateLog, Step, Variable, ViewProblem};
use trace::{Event, FactKind};

mod answers;
mod commits;
mod cut_short;
mod doubts;
mod duties;
mod elections;
mod ground_truth;
mod group;
mod harm;
mod incarnation;
mod logs;
mod members;
mod outputs;
mod restarts;
mod server;
#[cfg(test)]
mod tests;
mod waits;

pub use harm::Harm;

/// What the states of a run show.
#[derive(Debug, Clone, PartialEq)]
pub enum Judgement {
    NoView,
    /// Some of Raft's messages have no facts, so no step can be judged.
    MissingFacts,
    /// The view at this place could not be used.
    BadView {
        place: String,
        problem: ViewProblem,
    },
    /// The view at this place may be filled wrongly: no message agrees with this variable.
    DoubtedView {
        place: String,
        variable: Variable,
        departure: Box<Departure>,
    },
    /// `departures` is never empty, and in the order in which they showed. After the first one, a
    /// departure may just follow from an earlier one. `until` is as for `Follows`.
    Departs {
        view: String,
        departures: Vec<Departure>,
        until: Option<f64>,
    },
    /// No step departs. If only the beginning of the run could be judged, `until` is its end.
    Follows {
        until: Option<f64>,
    },
}

/// A step, a message or a restart that departs from the paper.
#[derive(Debug, Clone, PartialEq)]
pub struct Departure {
    /// The server's number in the events.
    pub server: usize,
    /// The number in the events of its group's first server. Peers are counted from there.
    pub first_of_group: usize,
    /// When it happened, in seconds.
    pub at: f64,
    pub fault: Fault,
    /// The step, with the states before and after it. `None` if no step is to blame.
    pub step: Option<(Step, State, State)>,
    /// Whether a panic has ended that step.
    pub is_cut_short: bool,
    /// The event of the request or the reply that the server was handling.
    pub handles: Option<u64>,
    /// The first and the last event at which it showed.
    pub shown: RangeInclusive<u64>,
    /// The server's state when it first showed.
    pub state: State,
    /// The server's state at the end of the records, unless it has restarted in between.
    pub last_state: Option<State>,
}

/// What is wrong.
#[derive(Debug, Clone, PartialEq)]
pub struct Fault {
    /// The id of its sentence in the catalogue.
    pub id: &'static str,
    pub values: Vec<(&'static str, Value)>,
    pub blame: Blame,
}

/// A value in the sentence of a fault.
#[derive(Debug, Clone, PartialEq)]
pub enum Value {
    Number(u64),
    /// A server, by its number in the group.
    Server(usize),
    Servers(Vec<usize>),
    Log(StateLog),
    /// The name of a variable.
    Variable(Variable),
    /// The value of a variable in a state.
    Of(Variable, Box<State>),
}

/// Which code is probably wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Blame {
    /// The code that computes the new value of this variable.
    Value(Variable),
    /// The code that decides to change this variable.
    Decision(Variable),
    /// The code that should change this variable.
    Missing(Variable),
    /// The code that decides on the reply, and reads this variable for that.
    Reply(Variable),
    /// The code that puts this variable into this kind of request.
    Request(FactKind, Variable),
    /// The code that should save after the step has changed this variable.
    Unsaved(Variable),
    /// The code that saves this variable, or restores it.
    Restart(Variable),
    /// The function of the solution that the test has called.
    Call(&'static str),
}

impl Blame {
    /// Returns the variable that the fault is about.
    pub fn variable(self) -> Option<Variable> {
        match self {
            Blame::Value(variable)
            | Blame::Decision(variable)
            | Blame::Missing(variable)
            | Blame::Reply(variable)
            | Blame::Unsaved(variable)
            | Blame::Restart(variable) => Some(variable),
            Blame::Request(..) | Blame::Call(_) => None,
        }
    }
}

impl Fault {
    fn new(id: &'static str, blame: Blame) -> Fault {
        Fault { id, values: Vec::new(), blame }
    }

    /// Returns the number with this name in its sentence.
    pub fn number_called(&self, name: &str) -> Option<u64> {
        self.values.iter().find_map(|(own, value)| match value {
            Value::Number(number) if *own == name => Some(*number),
            _ => None,
        })
    }

    fn with(mut self, name: &'static str, value: Value) -> Fault {
        self.values.push((name, value));
        self
    }

    fn number(self, name: &'static str, number: u64) -> Fault {
        self.with(name, Value::Number(number))
    }

    fn peer(self, peer: usize) -> Fault {
        self.with("peer", Value::Server(peer))
    }

    fn log(self, name: &'static str, log: &StateLog) -> Fault {
        self.with(name, Value::Log(log.clone()))
    }
}

impl Departure {
    /// Whether it may lead to a wrong result, and not only to a delay.
    pub fn is_unsafe(&self) -> bool {
        Harm::of(&self.fault).is_some()
    }
}

impl Judgement {
    /// Returns an id for the kit's own checks.
    pub fn name(&self) -> &'static str {
        match self {
            Judgement::NoView => "no-view",
            Judgement::MissingFacts => "missing-facts",
            Judgement::BadView { .. } => "bad-view",
            Judgement::DoubtedView { .. } => "doubted-view",
            Judgement::Departs { departures, .. } => departures[0].fault.id,
            Judgement::Follows { .. } => "follows",
        }
    }
}

/// Judges a run. Either list may be incomplete; then only the part that both have is judged.
pub fn judge(header: &Header, events: &[Event], records: &[Record]) -> Judgement {
    if let Some(Record::Problem { place, problem }) = records.last() {
        return Judgement::BadView { place: place.clone(), problem: problem.clone() };
    }
    let view = records.iter().find_map(|record| match record {
        Record::First { place, .. } => Some(place.clone()),
        _ => None,
    });
    let Some(view) = view else { return Judgement::NoView };
    let (events, is_early) = recorded_part(events, records);
    let groups = header.all_groups().into_iter();
    let groups: Vec<Group> = groups
        .map(|(_, numbers)| Group::new(numbers, header.persistence, events, records))
        .collect();
    if groups.iter().any(Group::lacks_facts) {
        return Judgement::MissingFacts;
    }
    let mut agreement = doubts::Agreement::default();
    let departures = groups.iter().flat_map(|group| group.judge(&mut agreement));
    let mut departures: Vec<Departure> = departures.collect();
    sorted::sort_by_key(&mut departures, |departure| *departure.shown.start());
    let until = events.last().filter(|_| is_early).map(|event| event.at.as_secs_f64());
    if departures.is_empty() {
        return Judgement::Follows { until };
    }
    match agreement.doubt(&departures, events, records) {
        Some((variable, departure)) => {
            let departure = Box::new(departure.clone());
            Judgement::DoubtedView { place: view, variable, departure }
        }
        None => Judgement::Departs { view, departures, until },
    }
}

/// Returns the events up to a gap, or to the end of the records, and whether the run went on.
fn recorded_part<'e>(events: &'e [Event], records: &[Record]) -> (&'e [Event], bool) {
    let (last, is_early) = match records.last() {
        Some(Record::End { after, is_early, .. }) => (*after, *is_early),
        Some(Record::Step(step)) => (step.after, true),
        _ => (0, true),
    };
    let is_recorded = |(event, number): &(&Event, u64)| event.number == *number && *number <= last;
    let length = events.iter().zip(1..).take_while(is_recorded).count();
    (&events[..length], is_early || (length as u64) < last)
}
