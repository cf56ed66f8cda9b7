//! Reads the history of a versioned store: a header, and then one JSON object per operation, in
//! lines or in an array.

use super::json::{ObjectReader, other_version};
use super::{Malformed, encoding};
use crate::versioned::{Action, FORMAT_NAME, FORMAT_VERSION, Operation, STATUS_NAMES, Status};
use serde::Deserialize;
use serde_json::Value;
use std::time::Duration;

#[derive(Deserialize)]
#[serde(expecting = "an object with one operation")]
struct OperationLine {
    client: u64,
    call: u64,
    #[serde(rename = "return")]
    returned: Option<u64>,
    op: String,
    key: String,
    value: Option<String>,
    version: Option<u64>,
    status: Option<String>,
}

/// Reads a file that [`to_json`](crate::versioned::to_json) has written. Returns `None` if the file
/// does not begin with the header of a versioned history.
#[inline]
pub fn read_versioned(bytes: &[u8]) -> Option<Result<Vec<Operation>, Malformed>> {
    let (text, damage) = encoding::decode(bytes).ok()?;
    let mut objects = ObjectReader::new(&text);
    let (number, header) = objects.next::<Value>().ok()??;
    if header["history"] != FORMAT_NAME {
        return None;
    }
    if let Some(version) = header.get("version").filter(|version| **version != FORMAT_VERSION) {
        return Some(Err(other_version(number, version, FORMAT_VERSION)));
    }
    Some(damage.map_or_else(|| read_operations(objects), Err))
}

#[inline]
fn read_operations(mut objects: ObjectReader<'_>) -> Result<Vec<Operation>, Malformed> {
    let mut operations = Vec::new();
    while let Some((number, line)) = objects.next()? {
        operations.push(operation(line).map_err(|problem| Malformed::at(number, problem))?);
    }
    Ok(operations)
}

#[inline]
fn operation(line: OperationLine) -> Result<Operation, String> {
    if line.returned.is_some_and(|returned| returned < line.call) {
        return Err("the operation returns before it is called".into());
    }
    let action = match (line.op.as_str(), line.value, line.version) {
        ("get", ..) if line.status.is_some() => {
            return Err("a get has no status; if it has no result, omit its return".into());
        }
        ("get", None, None) => Action::Get { read: None },
        ("get", Some(value), Some(version)) => Action::Get { read: Some((value, version)) },
        ("get", ..) => return Err("a get has both a value and a version, or neither".into()),
        ("put", Some(value), Some(version)) => {
            let status = status(line.status.as_deref(), line.returned.is_none())?;
            Action::Put { value, version, status }
        }
        ("put", ..) => return Err("a put needs a value and a version".into()),
        (other, ..) => return Err(format!("op is {other:?}; it must be get or put")),
    };
    Ok(Operation {
        client: line.client,
        key: line.key,
        action,
        call: Duration::from_nanos(line.call),
        returned: line.returned.map(Duration::from_nanos),
    })
}

#[inline]
fn status(name: Option<&str>, is_pending: bool) -> Result<Status, String> {
    const CHOICES: &str = "ok, no_key, version or maybe";
    match name {
        None if is_pending => Ok(Status::Maybe),
        None => Err(format!("a put that has returned needs a status: {CHOICES}")),
        Some(name) => {
            let found = STATUS_NAMES.iter().find(|(_, known)| *known == name);
            let status = found.map(|(status, _)| *status);
            status.ok_or_else(|| format!("status is {name:?}; it must be {CHOICES}"))
        }
    }
}
