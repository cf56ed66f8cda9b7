//! Writes versioned histories as lines of JSON, which `format::read_versioned` reads.

use super::{Action, Operation, Status};
use crate::kv::append_json_line;
use serde::Serialize;

/// The field `history` of the header.
pub(crate) const FORMAT_NAME: &str = "versioned";

/// The field `version` of the header. Increase it when the meaning of a field changes.
pub(crate) const FORMAT_VERSION: u64 = 1;

/// How files spell each status.
pub(crate) const STATUS_NAMES: [(Status, &str); 4] = [
    (Status::Ok, "ok"),
    (Status::NoKey, "no_key"),
    (Status::Version, "version"),
    (Status::Maybe, "maybe"),
];

/// The fields of an operation, except for the client and the times.
#[derive(Serialize)]
struct Fields<'a> {
    op: &'static str,
    key: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    status: Option<&'static str>,
}

/// Returns the history as lines of JSON: a header, and then one line per operation. The program
/// `linear` checks such a file.
pub fn to_json(history: &[Operation]) -> String {
    let mut text = format!("{{\"history\":\"{FORMAT_NAME}\",\"version\":{FORMAT_VERSION}}}\n");
    for operation in history {
        let times = (operation.call, operation.returned);
        append_json_line(&mut text, operation.client, times, fields(operation));
    }
    text
}

fn fields(operation: &Operation) -> Fields<'_> {
    let key = &operation.key;
    match &operation.action {
        Action::Get { read } => Fields {
            op: "get",
            key,
            value: read.as_ref().map(|(value, _)| value.as_str()),
            version: read.as_ref().map(|(_, version)| *version),
            status: None,
        },
        Action::Put { value, version, status } => Fields {
            op: "put",
            key,
            value: Some(value),
            version: Some(*version),
            status: STATUS_NAMES.iter().find(|(known, _)| known == status).map(|(_, name)| *name),
        },
    }
}
