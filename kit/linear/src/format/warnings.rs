//! Finds fields that are probably misspelled. The readers ignore unknown fields, because other
//! programs add their own. But an operation that loses an optional field means something else.

use super::edn::{Reader, Value};
use super::{Malformed, Syntax, encoding};

/// Returns each probable mistake in a file, with the first line that has it. The file may still be
/// readable, but its verdict may be wrong.
#[inline]
pub fn warnings(bytes: &[u8]) -> Vec<Malformed> {
    let Ok((text, _)) = encoding::decode(bytes) else { return Vec::new() };
    let mut reader = match Syntax::detect(&text) {
        Ok(Syntax::Json) => Reader::for_json(&text),
        Ok(Syntax::Edn) => Reader::new(&text, 1),
        Ok(Syntax::Jepsen) | Err(_) => return Vec::new(),
    };
    let mut warnings: Vec<Malformed> = Vec::new();
    while let Ok(Some((line, object))) = reader.next_item() {
        if let Some(problem) = misspelled_field(&object).or_else(|| unchecked_result(&object))
            && warnings.iter().all(|earlier| earlier.problem != problem)
        {
            warnings.push(Malformed::at(line, problem));
        }
    }
    warnings
}

#[inline]
fn misspelled_field(object: &Value<'_>) -> Option<String> {
    let Value::Map(items) = object else { return None };
    let optional: &[&str] = match object.get("op").and_then(word) {
        Some("cas") => &["return", "key", "from", "ok"],
        Some(_) => &["return", "key", "value"],
        None => &["key", "value"],
    };
    let mut absent = optional.iter().filter(|name| object.get(name).is_none());
    absent.find_map(|meant| {
        // `op` differs from `ok` in one letter.
        let mut names = items.iter().step_by(2).filter_map(word).filter(|name| *name != "op");
        let written = names.find(|name| resembles(&name.to_lowercase(), meant))?;
        Some(format!("the field {written:?} is ignored: did you mean {meant:?}?"))
    })
}

/// Whether a name has one typing mistake, a longer ending or a shorter one.
#[inline]
fn resembles(written: &str, meant: &str) -> bool {
    let is_shortened = written.len() >= 3 && meant.starts_with(written);
    let has_similar_length = written.len().abs_diff(meant.len()) <= 1;
    let has_typo = has_similar_length && strsim::osa_distance(written, meant) <= 1;
    is_shortened || has_typo || written.starts_with(meant)
}

#[inline]
fn unchecked_result(object: &Value<'_>) -> Option<String> {
    let op = object.get("op").and_then(word)?;
    let is_pending = object.get("return").is_none();
    if op == "cas" && !is_pending && object.get("ok").is_none() {
        return Some(String::from("this cas has no \"ok\", so it counts as failed"));
    }
    let has_result = ["get", "read"].contains(&op)
        && !["", "nil"].contains(&object.get("value").and_then(word)?);
    (has_result && is_pending)
        .then(|| format!("this {op} has a value but no \"return\", so it is not checked"))
}

#[inline]
fn word<'v>(value: &'v Value<'_>) -> Option<&'v str> {
    match value {
        Value::Atom(atom) => Some(atom.trim_start_matches(':')),
        Value::Text(text) => Some(text),
        Value::List(_) | Value::Map(_) => None,
    }
}

#[test]
fn misspelled_fields_are_named_and_those_of_other_programs_are_not() {
    for (object, expected) in [
        (r#"{"op":"put","Return":9}"#, Some(r#"did you mean "return"?"#)),
        (r#"{"op":"put","retrun":9}"#, Some(r#"did you mean "return"?"#)),
        (r#"{"op":"put","returned":9}"#, Some(r#"did you mean "return"?"#)),
        (r#"{"op":"read","return":9,"val":1}"#, Some(r#"did you mean "value"?"#)),
        (r#"{"op":"cas","return":9,"OK":true}"#, Some(r#"did you mean "ok"?"#)),
        (r#"{"op":"get","end":9,"value":"x"}"#, Some("so it is not checked")),
        ("{:process 0, :f :read, :vaule 1}", Some(r#"did you mean "value"?"#)),
        ("{:process 0, :f :read, :value 1, :time 5, :index 2}", None),
        (r#"{"op":"cas","return":9,"success":true}"#, Some("so it counts as failed")),
        (r#"{"op":"cas","to":1,"session":3}"#, None),
        (r#"{"op":"get","value":""}"#, None),
        (r#"{"op":"read","value":null}"#, None),
    ] {
        let found = warnings(format!("\n{object}\n{object}").as_bytes());
        assert_eq!(found.len(), usize::from(expected.is_some()), "{object}: {found:?}");
        for (warning, end) in found.iter().zip(expected) {
            assert!(warning.line == 2 && warning.problem.ends_with(end), "{object}: {warning}");
        }
    }
}
