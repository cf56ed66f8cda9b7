//! What one step of a server changes, in words: `matchIndex[S1]: 0 -> 4  progress.rs:213`.

use super::{StepNotes, group_of};
use std::time::Duration;
use trace::file::Header;
use trace::states::{State, StateLog, Step, Variable};
use trace::{Entries as _, Event, Role};

/// A step that changes the state of a server.
pub(crate) struct Change<'t> {
    pub step: &'t Step,
    /// Whether it is the first step that departs from figure 2.
    pub is_wrong: bool,
    header: &'t Header,
    notes: Option<&'t dyn StepNotes>,
    before: &'t State,
    after: &'t State,
    variables: Vec<Variable>,
}

/// The change of a variable, or the same change for several peers.
struct Phrase {
    name: &'static str,
    peers: Vec<String>,
    values: String,
    place: String,
}

impl<'t> Change<'t> {
    /// Returns `None` if only the timer changes, which it does with every heartbeat, unless the
    /// step is wrong.
    pub(super) fn new(
        header: &'t Header,
        notes: Option<&'t dyn StepNotes>,
        step: &'t Step,
        before: &'t State,
        after: &'t State,
    ) -> Option<Change<'t>> {
        let mut variables = before.changes(after);
        // A leader's own entries in these lists only repeat the end of its log.
        let own = step.server.server - group_of(header, step.server.server).start;
        let omitted = [Variable::Timer, Variable::Match(own), Variable::Next(own)];
        let is_wrong = notes.is_some_and(|notes| notes.is_wrong(step));
        variables.retain(|variable| is_wrong || !omitted.contains(variable));
        let is_shown = is_wrong || !variables.is_empty();
        is_shown.then_some(Change { step, is_wrong, header, notes, before, after, variables })
    }

    /// Returns the time of the step, which comes before this event.
    pub(crate) fn time_before(&self, event: &Event) -> Duration {
        Duration::try_from_secs_f64(self.step.at).map_or(event.at, |at| at.min(event.at))
    }

    /// Whether the step only follows the progress of the peers or of the service.
    pub(crate) fn is_bookkeeping(&self) -> bool {
        let follows = |variable: &Variable| {
            matches!(variable, Variable::Match(_) | Variable::Next(_) | Variable::Applied)
        };
        !self.is_wrong && self.variables.iter().all(follows)
    }

    /// Returns the index and the term of the entry that a leader appends, if there is exactly one.
    pub(crate) fn own_entry(&self) -> Option<(u64, u64)> {
        let index = self.after.log.last();
        let is_own = self.before.role == Role::Leader
            && self.after.log.term_at(index) == Some(self.before.term)
            && index.checked_sub(1) == Some(self.before.log.last());
        (is_own && !self.step.is_mixed).then_some((index, self.before.term))
    }

    pub(crate) fn only_applies(&self) -> bool {
        self.variables == [Variable::Applied]
    }

    pub(crate) fn text(&self) -> String {
        let changes = self.lines().join("; ");
        if !self.is_wrong {
            return changes;
        }
        if !changes.is_empty() {
            return format!("WRONG TRANSITION: {changes}");
        }
        let place = self.step.places.first().map_or("", |place| without_folders(place));
        format!("WRONG TRANSITION: nothing changes  {place}")
    }

    /// Returns a text for each line of code, with the changes that it makes.
    fn lines(&self) -> Vec<String> {
        let phrases = self.phrases();
        let line = |phrases: &[Phrase]| {
            let texts: Vec<String> = phrases.iter().map(Phrase::text).collect();
            format!("{}  {}", texts.join(", "), phrases[0].place).trim_end().to_owned()
        };
        phrases.chunk_by(|one, next| one.place == next.place).map(line).collect()
    }

    fn phrases(&self) -> Vec<Phrase> {
        let mut phrases: Vec<Phrase> = Vec::new();
        for variable in &self.variables {
            let phrase = self.phrase(*variable);
            match phrases.last_mut() {
                Some(last) if last.is_like(&phrase) => last.peers.extend(phrase.peers),
                _ => phrases.push(phrase),
            }
        }
        phrases
    }

    fn phrase(&self, variable: Variable) -> Phrase {
        let (name, peer) = match variable {
            Variable::Term => ("currentTerm", None),
            Variable::Vote => ("votedFor", None),
            Variable::Role => ("role", None),
            Variable::Log => ("log", None),
            Variable::SnapshotIndex => ("lastIncludedIndex", None),
            Variable::Snapshot => ("snapshot", None),
            Variable::Members => ("members", None),
            Variable::Match(peer) => ("matchIndex", Some(peer)),
            Variable::Next(peer) => ("nextIndex", Some(peer)),
            Variable::Commit => ("commitIndex", None),
            Variable::Applied => ("lastApplied", None),
            Variable::Timer => ("election timer", None),
        };
        let now = self.value(variable, self.after).unwrap_or_else(|| String::from("none"));
        let mut values = match self.value(variable, self.before) {
            Some(before) => format!("{before} -> {now}"),
            None => now,
        };
        if variable == Variable::Timer {
            values = String::from("reset");
        }
        if variable == Variable::Log
            && let Some(index) = self.before.log.first_difference(&self.after.log)
        {
            values += &format!(" (replaced from {index})");
        }
        let peers = peer.map(|peer| self.name(peer)).into_iter().collect();
        Phrase { name, peers, values, place: self.place_of(variable) }
    }

    /// Returns the line that changes a variable, or else the line that takes the step's lock.
    fn place_of(&self, variable: Variable) -> String {
        let states = [self.before, self.after];
        let line = self.notes.and_then(|notes| notes.line_of(self.step, states, variable));
        line.as_ref()
            .or(self.step.places.first())
            .map_or("", |place| without_folders(place))
            .to_owned()
    }

    /// Returns `None` if the server does not have the variable in this state.
    fn value(&self, variable: Variable, state: &State) -> Option<String> {
        let none = || String::from("none");
        Some(match variable {
            Variable::Term => state.term.to_string(),
            Variable::Vote => state.vote.map_or_else(none, |peer| self.name(peer)),
            Variable::Role => state.role.to_string(),
            Variable::Log => log_end(&state.log),
            Variable::SnapshotIndex => entry(state.log.snapshot_index, state.log.snapshot_term),
            Variable::Snapshot => {
                state.snapshot.map_or_else(none, |digest| format!("{} bytes", digest.bytes()))
            }
            Variable::Members => {
                let names = state.members.as_ref()?.iter().map(|member| self.name(*member));
                names.collect::<Vec<_>>().join(" ")
            }
            Variable::Match(peer) => state.match_of(peer)?.to_string(),
            Variable::Next(peer) => state.next_of(peer)?.to_string(),
            Variable::Commit => state.commit.to_string(),
            Variable::Applied => state.applied.to_string(),
            Variable::Timer => String::new(),
        })
    }

    /// Returns the name of a server of the same group, or its number if the group has no such one.
    fn name(&self, peer: usize) -> String {
        let server = group_of(self.header, self.step.server.server).nth(peer);
        server.map_or_else(|| peer.to_string(), |server| self.header.server_name(server))
    }
}

impl Phrase {
    fn is_like(&self, other: &Phrase) -> bool {
        self.name == other.name && self.values == other.values && self.place == other.place
    }

    fn text(&self) -> String {
        let Phrase { name, peers, values, .. } = self;
        if peers.is_empty() {
            format!("{name}: {values}")
        } else {
            format!("{name}[{}]: {values}", peers.join(" "))
        }
    }
}

fn without_folders(place: &str) -> &str {
    place.rsplit('/').next().unwrap_or(place)
}

fn log_end(log: &StateLog) -> String {
    match log.last() {
        0 => String::from("empty"),
        last => format!("to {}", entry(last, log.last_term())),
    }
}

fn entry(index: u64, term: u64) -> String {
    if index == 0 { String::from("0") } else { format!("{index} (t{term})") }
}
