//! Writes histories as lines of JSON, which `linear::format` reads.

use super::history::{Action, History};
use serde::Serialize;
use std::time::Duration;

/// The version of the format, which the first line contains. Increase it when the meaning of a
/// field changes. A file without a version has version 1.
pub(crate) const VERSION: u64 = 1;

#[derive(Serialize)]
struct OperationLine<Fields> {
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<u64>,
    client: u64,
    call: u64,
    #[serde(rename = "return", skip_serializing_if = "Option::is_none")]
    returned: Option<u64>,
    #[serde(flatten)]
    fields: Fields,
}

/// The fields of an operation on a key.
#[derive(Serialize)]
struct KeyFields<'a> {
    op: &'static str,
    key: &'a str,
    value: &'a str,
}

/// Adds the line of an operation. `fields` contains everything except the client and the times. If
/// it is the first line of the text, it also gets the version of the format.
pub(crate) fn append_json_line(
    text: &mut String,
    client: u64,
    (call, returned): (Duration, Option<Duration>),
    fields: impl Serialize,
) {
    let nanoseconds = |time: Duration| u64::try_from(time.as_nanos()).unwrap_or(u64::MAX);
    let (call, returned) = (nanoseconds(call), returned.map(nanoseconds));
    let version = text.is_empty().then_some(VERSION);
    let line = serde_json::to_string(&OperationLine { version, client, call, returned, fields });
    *text += &line.expect("numbers and texts can be written as JSON");
    text.push('\n');
}

impl History {
    /// Returns the history as JSON, with one line per operation.
    pub fn to_json(&self) -> String {
        let mut text = String::new();
        self.for_each(|operation| {
            let (op, value) = match operation.action {
                Action::Get(value) => ("get", value),
                Action::Put(value) => ("put", value),
                Action::Append(value) => ("append", value),
            };
            let times = (operation.call, operation.returned);
            append_json_line(
                &mut text,
                operation.client,
                times,
                KeyFields { op, key: operation.key, value },
            );
        });
        text
    }
}
