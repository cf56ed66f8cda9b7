//! Histories with one map per event. In EDN, Jepsen, Maelstrom and Knossos write them, and
//! Porcupine in its logs of a key/value service. In JSON, elle-cli reads them.
//!
//! An event looks like `{:process 0, :type :invoke, :f :write, :value 1}`. The events come in lines
//! or in one vector, with or without a tag (`#jepsen.history.Op{..}`). A key is either a field, as
//! in `:key "k"`, or part of the value, as in `["k" 1]`. Other fields are ignored, because the
//! events are in chronological order.

use super::Malformed;
use super::edn::{NIL, Reader, Value, escaped};
use super::events::chronological_events;
use super::log::LogEvent;
use crate::kv::{Action, History};
use std::borrow::Cow;
use std::fmt::Write;

#[inline]
pub(super) fn read(text: &str) -> Result<Vec<LogEvent<'_>>, Malformed> {
    read_events(Reader::new(text, 1), "{:process 0, :type :invoke, :f :write, :value 1}")
}

/// Reads events in JSON, such as `{"process": 0, "type": "invoke", "f": "write", "value": 1}`.
#[inline]
pub(super) fn read_json(text: &str) -> Result<Vec<LogEvent<'_>>, Malformed> {
    read_events(Reader::for_json(text), r#"{"process":0,"type":"invoke","f":"write","value":1}"#)
}

/// Whether JSON text begins with an event and not with an operation.
#[inline]
pub(super) fn is_json_event(text: &str) -> bool {
    let first = Reader::for_json(text).next_item();
    matches!(first, Ok(Some((_, map))) if map.get("process").is_some())
}

#[inline]
fn read_events<'a>(mut reader: Reader<'a>, form: &str) -> Result<Vec<LogEvent<'a>>, Malformed> {
    let mut entries = Vec::new();
    while let Some((line, map)) = reader.next_item()? {
        let word = |name: &str| match map.get(name) {
            Some(Value::Atom(atom)) => Ok(Cow::Borrowed(*atom)),
            Some(Value::Text(text)) => Ok(text.clone()),
            _ => {
                let problem = format!("expected the form {form}, but {name:?} is missing");
                Err(Malformed::at(line, problem))
            }
        };
        entries.push(LogEvent {
            line,
            process: word("process")?,
            outcome: word("type")?,
            verb: match word("f")? {
                Cow::Borrowed(verb) => Cow::Borrowed(verb.trim_start_matches(':')),
                owned => owned,
            },
            key: map.get("key").cloned(),
            value: map.get("value").cloned().unwrap_or(NIL),
        });
    }
    Ok(entries)
}

/// Writes Porcupine's log of a key/value service, with one line per event.
#[inline]
pub(super) fn write(history: &History) -> String {
    let mut times = Vec::new();
    let mut lines = Vec::new();
    history.for_each(|operation| {
        let (verb, text) = match operation.action {
            // A checker that does not support pending operations would treat it as a read with a
            // value.
            Action::Get(_) if operation.returned.is_none() => return,
            Action::Get(text) => ("get", text),
            Action::Put(text) => ("put", text),
            Action::Append(text) => ("append", text),
        };
        let (key, text) = (escaped(operation.key), escaped(text));
        let asked = if verb == "get" { String::from("nil") } else { format!("\"{text}\"") };
        times.push((operation.client, operation.call, operation.returned));
        lines.push([
            format!(":invoke, :f :{verb}, :key \"{key}\", :value {asked}"),
            format!(":ok, :f :{verb}, :key \"{key}\", :value \"{text}\""),
        ]);
    });
    let mut text = String::new();
    for entry in chronological_events(&times) {
        let line = &lines[entry.operation][usize::from(entry.is_return)];
        let _ = writeln!(text, "{{:process {}, :type {line}}}", entry.process);
    }
    text
}
