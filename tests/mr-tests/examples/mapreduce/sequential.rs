//! Runs an application without the student's coordinator and workers.

use crate::app::{try_map, try_reduce};
use crate::inputs::Input;
use crate::progress::Progress;
use mr::App;
use mr_tests::quoted;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

/// The screen shows this many lines of the output, and this many characters of each.
const SHOWN_LINES: usize = 10;
const SHOWN_CHARACTERS: usize = 90;

/// The line of output for each key.
pub type Lines = BTreeMap<String, String>;

/// The values of each key, one per line. A `String` for each value would need many times the
/// memory.
#[allow(clippy::disallowed_types, reason = "the keys are sorted before they are used")]
type Groups = std::collections::HashMap<String, String>;

pub fn run(app: &dyn App, inputs: Vec<Input>) -> Result<Lines, String> {
    let progress = Progress::start();
    let mut groups = Groups::new();
    let count = inputs.len();
    for (number, input) in (1..).zip(inputs) {
        progress.set(format!("the sequential run maps {} ({number} of {count})", input.original));
        map(app, &input, &mut groups)?;
    }
    progress.set(format!("the sequential run reduces {} keys", groups.len()));
    // In sorted order, the same key panics first in every run.
    let groups = BTreeMap::from_iter(groups).into_iter();
    groups.map(|(key, values)| reduce(app, &key, &values).map(|line| (key, line))).collect()
}

fn map(app: &dyn App, input: &Input, groups: &mut Groups) -> Result<(), String> {
    for (key, value) in try_map(app, &input.name, &input.text, &input.original)? {
        if let Some(text) = [&key, &value].into_iter().find(|text| has_line_break(text)) {
            return Err(line_break_error("map", text, &format!("the input {}", input.original)));
        }
        let values = groups.entry(key).or_default();
        values.push_str(&value);
        values.push('\n');
    }
    Ok(())
}

fn reduce(app: &dyn App, key: &str, values: &str) -> Result<String, String> {
    let values = Vec::from_iter(values.lines().map(String::from));
    let result = try_reduce(app, key, &values)?;
    if has_line_break(&result) {
        return Err(line_break_error("reduce", &result, &format!("the key {}", quoted(key))));
    }
    Ok(format!("{key} {result}"))
}

fn has_line_break(text: &str) -> bool {
    text.bytes().any(|byte| byte == b'\n' || byte == b'\r')
}

fn line_break_error(function: &str, text: &str, argument: &str) -> String {
    format!(
        "the application's {function} returned a line break for {argument}, in {}; remove it, \
         because the output has one line per key",
        quoted(text)
    )
}

pub fn show(lines: &Lines) {
    println!("the output of the sequential run:");
    for line in lines.values().take(SHOWN_LINES) {
        match line.char_indices().nth(SHOWN_CHARACTERS) {
            Some((end, _)) => println!("  {}..", &line[..end]),
            None => println!("  {line}"),
        }
    }
    if lines.is_empty() || lines.len() > SHOWN_LINES {
        println!("  ({} lines in all)", lines.len());
    }
}

pub fn save(lines: &Lines, folder: &Path) -> Result<(), String> {
    let file = folder.join("sequential.txt");
    let text: String = lines.values().flat_map(|line| [line, "\n"]).collect();
    fs::write(&file, text).map_err(|error| format!("cannot write {}: {error}", file.display()))?;
    println!("the output of the sequential run is in {}", file.display());
    Ok(())
}
