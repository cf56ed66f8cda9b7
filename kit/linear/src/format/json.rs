//! The format of this crate: one JSON object per operation, in lines or in an array.
//!
//! Every object has `client` and `call`, and also `return` unless the operation is pending. Times
//! are integers in nanoseconds. The field `op` determines the other fields:
//!
//! - `get`, `put` and `append` have `key` and `value`.
//! - `read` and `write` of a register have `value`. For a read, null means that the register was
//!   empty.
//! - `cas` of a register has `from` (null for an empty register), `to` and `ok`.
//!
//! Operations on registers also have a `key` if there are several registers. A register contains
//! integers or strings.
//!
//! The first object also has the `version` of this format. A file without one has version 1.

use super::recording::{KeyedOperation, MixedHistory};
use super::{File, Malformed, Recording};
use crate::kv::{PlainAction, PlainOperation, VERSION, append_json_line};
use crate::model::Timed;
use crate::register::{self, StringTable, ValueSemantics};
use crate::report::Unit;
use crate::versioned::{self, STATUS_NAMES};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::borrow::Cow;
use std::fmt::Display;
use std::time::Duration;

#[derive(Deserialize)]
struct OperationLine<'a> {
    /// [`refuse_other_version`] checks the version in the first object. Elsewhere, any number will
    /// do.
    version: Option<u64>,
    /// Only read for [`refuse_versioned_put`].
    #[serde(default)]
    status: Value,
    client: u64,
    call: u64,
    #[serde(default, rename = "return")]
    returned: Option<u64>,
    #[serde(flatten, borrow)]
    op: Op<'a>,
}

#[derive(Serialize, Deserialize)]
#[serde(tag = "op", rename_all = "lowercase")]
enum Op<'a> {
    Get {
        key: Cow<'a, str>,
        #[serde(default)]
        value: Cow<'a, str>,
    },
    Put {
        key: Cow<'a, str>,
        value: Cow<'a, str>,
    },
    Append {
        key: Cow<'a, str>,
        value: Cow<'a, str>,
    },
    Read {
        #[serde(default, skip_serializing_if = "str::is_empty")]
        key: Cow<'a, str>,
        #[serde(default)]
        value: Option<RegisterValue<'a>>,
    },
    Write {
        #[serde(default, skip_serializing_if = "str::is_empty")]
        key: Cow<'a, str>,
        value: RegisterValue<'a>,
    },
    Cas {
        #[serde(default, skip_serializing_if = "str::is_empty")]
        key: Cow<'a, str>,
        from: Option<RegisterValue<'a>>,
        to: RegisterValue<'a>,
        #[serde(default)]
        ok: bool,
    },
}

/// The value of a register.
#[derive(Serialize, Deserialize)]
#[serde(untagged, expecting = "a register holds an integer or a string")]
enum RegisterValue<'a> {
    Number(i64),
    Text(Cow<'a, str>),
}

#[inline]
pub(super) fn read(text: &str) -> Result<File, Malformed> {
    let (mut operations, mut values) = (MixedHistory::default(), ValueSemantics::default());
    refuse_other_version(text)?;
    let mut objects = ObjectReader::new(text);
    while let Some((number, line)) = objects.next::<OperationLine>()? {
        refuse_versioned_put(number, line.version, &line.status)?;
        if line.returned.is_some_and(|returned| returned < line.call) {
            return Err(Malformed::at(number, "the operation returns before it is called"));
        }
        let (client, call) = (line.client, Duration::from_nanos(line.call));
        let returned = line.returned.map(Duration::from_nanos);
        values.texts.current_line = number;
        let operation = line.op.into_call(&mut values.texts);
        operations.record(number, Timed { client, call, returned, operation })?;
    }
    Ok(File { recording: Recording::from(operations.into_history(Unit::Time)), values })
}

/// Refuses a file whose first object names another version of the format, because everything else
/// may differ.
#[inline]
fn refuse_other_version(text: &str) -> Result<(), Malformed> {
    #[derive(Deserialize)]
    struct VersionHeader {
        version: u64,
        #[serde(default)]
        status: Value,
    }
    let begin = text.trim_start_matches(|it: char| it == '[' || it.is_whitespace());
    match serde_json::Deserializer::from_str(begin).into_iter().next() {
        Some(Ok(VersionHeader { version, status })) if version != VERSION => {
            let line = text[..text.len() - begin.len()].matches('\n').count() as u64 + 1;
            refuse_versioned_put(line, Some(version), &status)?;
            Err(other_version(line, version, VERSION))
        }
        _ => Ok(()),
    }
}

/// Refuses a put of a versioned history that has lost its header. Without its status it would count
/// as done, and the verdict could be wrong.
#[inline]
fn refuse_versioned_put(line: u64, version: Option<u64>, status: &Value) -> Result<(), Malformed> {
    let is_versioned = version.is_some() && STATUS_NAMES.iter().any(|(_, name)| status == name);
    // This format has the same version, and other programs may add such a field to it.
    let may_be_plain = version == Some(VERSION) && status == "ok";
    if !is_versioned || may_be_plain {
        return Ok(());
    }
    let header = versioned::to_json(&[]);
    let problem = format!(
        "this put has a version and a status, so the first line must be {}",
        header.trim_end()
    );
    Err(Malformed::at(line, problem))
}

#[inline]
pub(super) fn other_version(line: u64, found: impl Display, known: u64) -> Malformed {
    let problem = format!(
        "the history has version {found}, but this program reads version {known}: use the program \
         that wrote it"
    );
    Malformed::at(line, problem)
}

/// Reads the objects of a file one by one, each with its line.
pub(super) struct ObjectReader<'a> {
    rest: &'a str,
    /// The line in which the rest begins.
    line: u64,
    column: usize,
    /// Whether the objects are the items of an array.
    is_array: bool,
}

impl<'a> ObjectReader<'a> {
    #[inline]
    pub(super) fn new(text: &'a str) -> ObjectReader<'a> {
        ObjectReader { rest: text, line: 1, column: 0, is_array: false }
    }

    #[inline]
    pub(super) fn next<T: Deserialize<'a>>(&mut self) -> Result<Option<(u64, T)>, Malformed> {
        loop {
            let blanks = self.rest.len() - self.rest.trim_start().len();
            self.advance(blanks);
            match (self.rest.chars().next(), self.is_array) {
                (None, false) => return Ok(None),
                (None, true) => {
                    let problem = "the array is not closed: is the file truncated?";
                    return Err(Malformed::at(self.line, problem));
                }
                (Some('['), false) | (Some(']'), true) => self.is_array = !self.is_array,
                (Some(','), true) => {}
                (Some(_), _) => break,
            }
            self.advance(1);
        }
        let (object, length) =
            self.parse_object().map_err(|error| convert_error(&error, self.line, self.column))?;
        let line = self.line;
        self.advance(length);
        Ok(Some((line, object)))
    }

    /// Returns the next object and its length. If a line is incomplete, the error refers to that
    /// line and not to the next one.
    #[inline]
    fn parse_object<T: Deserialize<'a>>(&self) -> serde_json::Result<(T, usize)> {
        parse_first_object(self.rest).map_err(|error| {
            // Only an error may look for the line's end, because a line may hold all objects.
            let line = self.rest.split('\n').next().unwrap_or_default();
            if self.is_array || line.trim_end() == "{" {
                return error;
            }
            parse_first_object::<T>(line).err().unwrap_or(error)
        })
    }

    #[inline]
    fn advance(&mut self, length: usize) {
        let (passed, rest) = self.rest.split_at(length);
        self.line += passed.bytes().filter(|&byte| byte == b'\n').count() as u64;
        self.column = match passed.rfind('\n') {
            Some(end) => length - end - 1,
            None => self.column + length,
        };
        self.rest = rest;
    }
}

/// Converts serde's error about JSON that begins in this line and column. serde counts lines from
/// the start of the JSON.
#[inline]
fn convert_error(error: &serde_json::Error, line: u64, column: usize) -> Malformed {
    let said = error.to_string();
    let said = said.split(" at line ").next().unwrap_or(&said);
    let before = if error.line() > 1 { 0 } else { column };
    let line = line + error.line().saturating_sub(1) as u64;
    Malformed::at(line, format!("column {}: {said}", before + error.column()))
}

/// Refuses text that is not a JSON value. The text begins in this line.
#[inline]
pub(super) fn require_valid_json(text: &str, line: u64) -> Result<(), Malformed> {
    let value = serde_json::from_str::<IgnoredAny>(text);
    value.map(drop).map_err(|error| convert_error(&error, line, 0))
}

/// Reads the object at the start of the text, and returns its length.
#[inline]
fn parse_first_object<'a, T: Deserialize<'a>>(text: &'a str) -> serde_json::Result<(T, usize)> {
    let mut objects = serde_json::Deserializer::from_str(text).into_iter();
    let object = objects.next().expect("the text is not blank")?;
    Ok((object, objects.byte_offset()))
}

impl Op<'_> {
    #[inline]
    fn into_call(self, texts: &mut StringTable) -> KeyedOperation {
        let mut number = |held: RegisterValue<'_>| match held {
            RegisterValue::Number(number) => texts.encode_integer(number),
            RegisterValue::Text(text) => texts.intern(&text),
        };
        let (key, operation) = match self {
            Op::Get { key, value } => return key_call(key, PlainAction::Get(value.into())),
            Op::Put { key, value } => return key_call(key, PlainAction::Put(value.into())),
            Op::Append { key, value } => return key_call(key, PlainAction::Append(value.into())),
            Op::Read { key, value } => (key, register::Operation::Read(value.map(number))),
            Op::Write { key, value } => (key, register::Operation::Write(number(value))),
            Op::Cas { key, from, to, ok } => {
                let (from, to) = (from.map(&mut number), number(to));
                (key, register::Operation::CompareAndSet { from, to, succeeded: ok })
            }
        };
        KeyedOperation::Register(key.into(), operation)
    }
}

#[inline]
fn key_call(key: Cow<'_, str>, action: PlainAction) -> KeyedOperation {
    KeyedOperation::Key(PlainOperation { key: key.into(), action })
}

#[inline]
pub(super) fn write(history: &register::History, values: &ValueSemantics) -> String {
    let mut text = String::new();
    for (number, timed) in history.operations.iter().enumerate() {
        let Timed { client, call, returned, operation } = *timed;
        // In this format null means that the register was empty.
        let returned = returned.filter(|_| !values.is_read_without_value(timed));
        let held = |number: i64| match values.texts.text(number) {
            Some(text) => RegisterValue::Text(Cow::Borrowed(text)),
            None => RegisterValue::Number(number),
        };
        let key = Cow::Borrowed(history.key(number));
        let op = match operation {
            register::Operation::Read(value) => Op::Read { key, value: value.map(held) },
            register::Operation::Write(value) => Op::Write { key, value: held(value) },
            register::Operation::CompareAndSet { from, to, succeeded } => {
                Op::Cas { key, from: from.map(held), to: held(to), ok: succeeded }
            }
        };
        append_json_line(&mut text, client, (call, returned), op);
    }
    text
}
