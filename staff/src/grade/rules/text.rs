//! Reads the rules as people save and type them: in any encoding that Windows offers, and with
//! numbers or a single name where TOML would need quotes or a list.

use chrono::{DateTime, FixedOffset};
use encoding_rs::UTF_8;
use serde::de::Error;
use serde::{Deserialize, Deserializer};
use toml::Value;

/// Decodes UTF-8, or UTF-16 with a byte order mark. Only comments can contain anything but ASCII,
/// so those in another encoding, such as GBK, do no harm.
pub(super) fn decode(bytes: &[u8]) -> String {
    let (text, ..) = UTF_8.decode(bytes);
    text.replace("\r\n", "\n").replace('\r', "\n")
}

/// Returns the message of an error. If its line has a character that only looks right, such as a
/// curly quote or a full-width sign, the message names it.
pub(super) fn explain(text: &str, error: &toml::de::Error) -> String {
    let before = error.span().and_then(|span| text.get(..span.start));
    let line = before.and_then(|before| text.lines().nth(before.matches('\n').count()));
    let code = line.and_then(|line| line.split('#').next()).unwrap_or_default();
    match code.chars().find(|character| !character.is_ascii()) {
        Some(odd) => format!("{error}{odd:?} is not ASCII: type it again as a plain character"),
        None => error.to_string().trim_end().to_owned(),
    }
}

/// Reads `["2A", 3]`, `"2A 2B"` or `2`.
pub(super) fn names<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<String>, D::Error> {
    let names = match Value::deserialize(from)? {
        Value::Array(values) => values.into_iter().map(as_text).collect(),
        value => as_text(value).map(|text| {
            text.split([' ', ',']).filter(|word| !word.is_empty()).map(String::from).collect()
        }),
    };
    names.ok_or_else(|| D::Error::custom("expected names of parts, such as [\"2A\", \"2B\"]"))
}

/// Reads `"7000..8000"`, `"100"` or `100`.
pub(super) fn seeds<'de, D: Deserializer<'de>>(from: D) -> Result<Option<String>, D::Error> {
    let expected = || D::Error::custom("expected a count or a range, such as \"7000..8000\"");
    as_text(Value::deserialize(from)?).map(Some).ok_or_else(expected)
}

/// Reads a time with its zone, in quotes or without them.
pub(super) fn time<'de, D: Deserializer<'de>>(
    from: D,
) -> Result<Option<DateTime<FixedOffset>>, D::Error> {
    let time = as_text(Value::deserialize(from)?).and_then(|text| text.parse().ok());
    let expected = "expected a time with its zone, such as 2027-02-01T23:59:59-05:00";
    time.map(Some).ok_or_else(|| D::Error::custom(expected))
}

fn as_text(value: Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text),
        Value::Integer(number) => Some(number.to_string()),
        Value::Datetime(time) => Some(time.to_string()),
        _ => None,
    }
}
