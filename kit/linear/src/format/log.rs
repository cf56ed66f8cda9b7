//! Builds a history from the events of a log, in which calls and returns are separate.
//!
//! All formats with one line per event use this module. The outcomes have Jepsen's meaning: `:ok`
//! took effect, `:fail` did not, and `:info` is unknown. An operation with an unknown outcome may
//! take effect at any time after its call, or never.

use super::edn::Value;
use super::recording::{KeyedOperation, MixedHistory};
use super::{Event, FailedCas, FailedWrite, File, Malformed, Recording, Written};
use crate::kv::{PlainAction, PlainOperation};
use crate::model::Timed;
use crate::register::{self, StringTable, ValueSemantics};
use crate::report::Unit;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::Duration;

/// An event as its line describes it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct LogEvent<'a> {
    pub line: u64,
    /// The number of a client, or the name of another process.
    pub process: Cow<'a, str>,
    /// One of `:invoke`, `:ok`, `:fail` and `:info`, with or without the colon.
    pub outcome: Cow<'a, str>,
    /// The name of the operation, without its colon.
    pub verb: Cow<'a, str>,
    /// The key, if it is separate from the value.
    pub key: Option<Value<'a>>,
    pub value: Value<'a>,
}

/// Builds the history of these events, which must be in chronological order.
#[inline]
pub(super) fn build_history(entries: &[LogEvent<'_>], cas: FailedCas) -> Result<File, Malformed> {
    // If several events share a line, line numbers cannot serve as times.
    let has_lines = entries.is_sorted_by(|one, next| one.line < next.line);
    let unit = if has_lines { Unit::Line } else { Unit::Event };
    let mut log =
        HistoryBuilder { open_calls: BTreeMap::new(), cas, unit, ..HistoryBuilder::default() };
    for (entry, number) in entries.iter().zip(1..) {
        log.add(entry, if has_lines { entry.line } else { number })?;
    }
    log.finish()
}

#[derive(Default)]
struct HistoryBuilder<'a> {
    /// The calls that have not returned, with their times, by process.
    open_calls: BTreeMap<u64, (u64, &'a LogEvent<'a>)>,
    operations: MixedHistory,
    values: ValueSemantics,
    failed: Vec<FailedWrite>,
    events: Vec<Event>,
    cas: FailedCas,
    unit: Unit,
}

impl<'a> HistoryBuilder<'a> {
    #[inline]
    fn add(&mut self, entry: &'a LogEvent<'a>, time: u64) -> Result<(), Malformed> {
        let Ok(process) = entry.process.parse::<u64>() else {
            let name = entry.process.trim_start_matches(':');
            // Without this, a client with another kind of name would go unchecked.
            if name != "nemesis" && entry.outcome.trim_start_matches(':') == "ok" {
                let problem = format!("the process {name} is a client, so it must be a number");
                return Err(Malformed::at(entry.line, problem));
            }
            let says = format!("{name}: {} {}", entry.verb, entry.value);
            self.events.push(Event { at: Duration::from_nanos(time), says });
            return Ok(());
        };
        match entry.outcome.trim_start_matches(':') {
            "invoke" => self.add_call(process, entry, time),
            outcome @ ("ok" | "fail" | "info") => self.add_return(process, entry, time, outcome),
            _ => {
                let other = &entry.outcome;
                let problem =
                    format!("unknown event {other:?} (must be :invoke, :ok, :fail or :info)");
                Err(Malformed::at(entry.line, problem))
            }
        }
    }

    #[inline]
    fn add_call(
        &mut self,
        process: u64,
        entry: &'a LogEvent<'a>,
        time: u64,
    ) -> Result<(), Malformed> {
        let Some((_, earlier)) = self.open_calls.insert(process, (time, entry)) else {
            return Ok(());
        };
        let earlier = earlier.line;
        let problem = format!(
            "process {process} makes a call before its call in line {earlier} has returned"
        );
        Err(Malformed::at(entry.line, problem))
    }

    #[inline]
    fn add_return(
        &mut self,
        process: u64,
        entry: &LogEvent<'_>,
        time: u64,
        outcome: &str,
    ) -> Result<(), Malformed> {
        let (called, call) = self.open_calls.remove(&process).ok_or_else(|| {
            Malformed::at(entry.line, format!("process {process} returns without a call"))
        })?;
        if call.verb != entry.verb || call.key != entry.key {
            let problem = "this is not the return of the operation that the process called";
            return Err(Malformed::at(entry.line, problem));
        }
        let is_read = matches!(&*entry.verb, "read" | "get");
        let was_compared =
            call.verb == "cas" && call.value == entry.value && self.cas == FailedCas::Compared;
        // Only the return of a read contains its value.
        let telling = if outcome == "ok" && is_read { entry } else { call };
        let done = telling.parse_call(outcome == "ok", &mut self.values.texts)?;
        if outcome == "fail" && !was_compared {
            let called = Duration::from_nanos(called);
            self.failed.extend(done.into_failed_write(called, &self.values.texts));
            return Ok(());
        }
        let returned = Some(time).filter(|_| outcome != "info");
        self.record(entry.line, process, done, (called, returned))
    }

    #[inline]
    fn record(
        &mut self,
        line: u64,
        client: u64,
        operation: KeyedOperation,
        (called, returned): (u64, Option<u64>),
    ) -> Result<(), Malformed> {
        let (call, returned) = (Duration::from_nanos(called), returned.map(Duration::from_nanos));
        self.operations.record(line, Timed { client, call, returned, operation })
    }

    /// Adds the calls that never returned as pending operations.
    #[inline]
    fn finish(mut self) -> Result<File, Malformed> {
        for (process, (called, entry)) in std::mem::take(&mut self.open_calls) {
            let call = entry.parse_call(false, &mut self.values.texts)?;
            self.record(entry.line, process, call, (called, None))?;
        }
        let history = self.operations.into_history(self.unit);
        let recording = Recording { history, failed: self.failed, events: self.events };
        Ok(File { recording, values: self.values })
    }
}

impl LogEvent<'_> {
    /// Parses the operation in this line.
    #[inline]
    fn parse_call(
        &self,
        succeeded: bool,
        texts: &mut StringTable,
    ) -> Result<KeyedOperation, Malformed> {
        texts.current_line = self.line;
        let on_key: Option<fn(String) -> PlainAction> = match &*self.verb {
            "get" => Some(PlainAction::Get),
            "put" => Some(PlainAction::Put),
            "append" => Some(PlainAction::Append),
            "read" | "write" | "cas" => None,
            other => {
                let problem = format!(
                    "unknown operation {other:?} (must be read, write or cas of a register, or \
                     get, put or append of a key)"
                );
                return Err(Malformed::at(self.line, problem));
            }
        };
        let call = match on_key {
            Some(action) => self.parse_key_call(action),
            None => self.parse_register_call(succeeded, texts),
        };
        call.ok_or_else(|| {
            let mut problem =
                format!("invalid value {:?} of a {}", self.value.to_string(), self.verb);
            if on_key.is_none() {
                problem += ": a register holds an integer or a string";
            }
            Malformed::at(self.line, problem)
        })
    }

    #[inline]
    fn parse_key_call(&self, action: fn(String) -> PlainAction) -> Option<KeyedOperation> {
        let (key, value) = match (&self.key, &self.value) {
            (Some(key), value) => (key, value),
            (None, Value::List(pair)) => (pair.first()?, pair.get(1)?),
            (None, _) => return None,
        };
        let text = match value {
            Value::Text(text) => text.to_string(),
            Value::Atom("nil") if self.verb == "get" => String::new(),
            _ => return None,
        };
        Some(KeyedOperation::Key(PlainOperation { key: key_name(key), action: action(text) }))
    }

    /// Parses an operation on a register. Jepsen's independent keys are part of the value: `[key
    /// value]` or `[key [from to]]`. Some logs have `[key from to]`.
    #[inline]
    fn parse_register_call(
        &self,
        succeeded: bool,
        texts: &mut StringTable,
    ) -> Option<KeyedOperation> {
        let items = match &self.value {
            Value::List(items) => items.as_slice(),
            _ => &[],
        };
        let whole = std::slice::from_ref(&self.value);
        let (key, values) = match (&self.key, items, self.verb == "cas") {
            (Some(key), _, false) => (Some(key), whole),
            (Some(key), pair, true) => (Some(key), pair),
            (None, [key, Value::List(pair)], true) => (Some(key), pair.as_slice()),
            (None, [key, pair @ ..], true) if pair.len() == 2 => (Some(key), pair),
            (None, pair, true) => (None, pair),
            (None, [key, value], false) => (Some(key), std::slice::from_ref(value)),
            (None, _, false) => (None, whole),
        };
        let operation = match (&*self.verb, values) {
            ("read", [value]) => register::Operation::Read(parse_register_value(value, texts)?),
            ("write", [value]) => register::Operation::Write(parse_register_value(value, texts)??),
            ("cas", [from, to]) => {
                let (from, to) =
                    (parse_register_value(from, texts)?, parse_register_value(to, texts)??);
                register::Operation::CompareAndSet { from, to, succeeded }
            }
            _ => return None,
        };
        Some(KeyedOperation::Register(key.map(key_name).unwrap_or_default(), operation))
    }
}

#[inline]
fn key_name(key: &Value<'_>) -> String {
    match key {
        Value::Text(text) => text.to_string(),
        other => other.to_string(),
    }
}

/// Parses the value of a register: nothing for `nil`, an integer, or a string. Any other word
/// counts as a string.
#[inline]
fn parse_register_value(value: &Value<'_>, texts: &mut StringTable) -> Option<Option<i64>> {
    match value {
        Value::Atom("nil") => Some(None),
        // A large integer may end with N, which does not change its value.
        Value::Atom(word) => Some(Some(match word.strip_suffix('N').unwrap_or(word).parse() {
            Ok(number) => texts.encode_integer(number),
            Err(_) => texts.intern(word),
        })),
        Value::Text(text) => Some(Some(texts.intern(text))),
        Value::List(_) | Value::Map(_) => None,
    }
}

impl KeyedOperation {
    /// Returns this operation as a failed write, or `None` if it only reads.
    #[inline]
    fn into_failed_write(self, call: Duration, texts: &StringTable) -> Option<FailedWrite> {
        let (key, says, written) = match self {
            KeyedOperation::Register(key, operation) => match operation {
                register::Operation::Read(_) => return None,
                register::Operation::Write(to) | register::Operation::CompareAndSet { to, .. } => {
                    (key, operation.describe(false, texts), Written::Number(to))
                }
            },
            KeyedOperation::Key(PlainOperation { key, action }) => {
                let (verb, text) = match action {
                    PlainAction::Get(_) => return None,
                    PlainAction::Put(text) => ("put", text),
                    PlainAction::Append(text) => ("append", text),
                };
                (key, format!("{verb} {text:?}"), Written::Text(text))
            }
        };
        Some(FailedWrite { key, says, call, written })
    }
}
