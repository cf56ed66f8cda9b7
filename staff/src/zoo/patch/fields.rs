//! The header of a patch, as text.

use super::list;
use course::{Names, Result};
use std::ops::RangeInclusive;

const FIELDS: [&str; 12] = [
    "What",
    "Number",
    "Level",
    "Part",
    "Rule",
    "Mistake",
    "Paper",
    "Base",
    "Survives",
    "Harmless",
    "TooSlowFor",
    "Labs",
];

/// The fields of a header and their values, without line breaks.
#[derive(Debug)]
pub struct Fields(Vec<(String, String)>);

impl Fields {
    pub fn read(text: &str) -> Result<Fields> {
        Fields::read_with(text, &FIELDS)
    }

    /// Reads a header that may have only the `known` fields.
    pub fn read_with(text: &str, known: &[&str]) -> Result<Fields> {
        let mut fields: Vec<(String, String)> = Vec::new();
        for line in text.lines().take_while(|line| !line.is_empty()) {
            match (line.starts_with(' '), line.split_once(": "), fields.last_mut()) {
                (true, _, Some((_, value))) => *value += &format!(" {}", line.trim()),
                (false, Some((field, value)), _) => fields.push((field.into(), value.into())),
                _ => {
                    let why = "an empty line must end the header";
                    return Err(format!("{line:?} is not a field: {why}").into());
                }
            }
        }
        if let Some((field, _)) = fields.iter().find(|(field, _)| !known.contains(&&**field)) {
            let known = known.join(", ");
            return Err(format!("there is no field {field:?}; the fields are {known}").into());
        }
        Ok(Fields(fields))
    }

    /// Returns the value of a field, or an empty string if the field is missing.
    pub fn value(&self, wanted: &str) -> &str {
        let found = self.0.iter().find(|(field, _)| field == wanted);
        found.map_or("", |(_, value)| value.as_str())
    }

    /// Returns the number in a field, or 0 if the field is missing.
    pub fn number(&self, field: &str, range: RangeInclusive<u32>) -> Result<u32> {
        let value = self.value(field);
        if value.is_empty() {
            return Ok(0);
        }
        Ok(value.parse().ok().filter(|number| range.contains(number)).ok_or_else(|| {
            let (first, last) = (range.start(), range.end());
            format!("{field} is {value:?}, but must be a number from {first} to {last}")
        })?)
    }

    /// Returns the header with the names of another edition, or `None` if that lacks its part.
    pub fn with_names(mut self, names: &Names) -> Option<Fields> {
        for (field, value) in &mut self.0 {
            *value = match field.as_str() {
                "Part" => names.counterpart(value)?,
                "Labs" => {
                    let labs = list(value, ",").filter_map(|lab| names.counterpart(lab));
                    labs.reduce(|all, next| format!("{all}, {next}"))?
                }
                _ => names.translate(value),
            };
        }
        Some(self)
    }
}
