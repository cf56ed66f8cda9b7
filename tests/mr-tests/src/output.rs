//! The result of a sequential run, and how a job's output differs from it.

use crate::apps::Workload;
use crate::files::Files;
use mr::{App, Folder};
use std::collections::BTreeMap;
use std::sync::Arc;

pub const OUTPUT_PREFIX: &str = "mr-out-";

/// A message shows at most this many characters of a line.
const SHOWN_CHARACTERS: usize = 110;

pub struct Expected {
    keys: BTreeMap<String, Group>,
    reduces: usize,
}

/// What belongs to one key.
#[derive(Default)]
struct Group {
    values: Vec<String>,
    /// The input of each value.
    inputs: Vec<Arc<str>>,
    line: String,
}

#[derive(Clone)]
pub struct WrongOutput {
    pub what: String,
    /// The file with a wrong line, or `None` if lines are only missing.
    pub file: Option<String>,
    pub key: Option<String>,
    /// An input that has this key.
    pub input: Option<Arc<str>>,
}

/// The values of a key differ from those of a sequential run.
#[derive(Clone, PartialEq)]
pub struct WrongValues {
    pub count: usize,
    pub expected: usize,
    /// The input of a missing or repeated value, if only one input has that value.
    pub input: Option<Arc<str>>,
}

/// Compares the output in a folder with a sequential run.
pub fn check_output(workload: &Workload, folder: &dyn Folder) -> Result<(), String> {
    let mut files = Files::default();
    for number in 0..workload.reduces {
        let name = format!("{OUTPUT_PREFIX}{number}");
        files.add(&name, &folder.read(&name).unwrap_or_default());
    }
    Expected::of(workload).compare(&files).map_or(Ok(()), |wrong| Err(wrong.what))
}

impl Expected {
    pub fn of(workload: &Workload) -> Expected {
        let mut keys: BTreeMap<String, Group> = BTreeMap::new();
        for (name, text) in &workload.inputs {
            let input = Arc::<str>::from(name.as_str());
            for (key, value) in workload.app.map(name, text) {
                let group = keys.entry(key).or_default();
                group.values.push(value);
                group.inputs.push(input.clone());
            }
        }
        for (key, group) in &mut keys {
            group.line = format!("{key} {}", workload.app.reduce(key, &group.values));
        }
        Expected { keys, reduces: workload.reduces }
    }

    pub fn key_count(&self) -> usize {
        self.keys.len()
    }

    /// Finds the first difference. Lines may be in any order, and in any output file.
    pub fn compare(&self, files: &Files) -> Option<WrongOutput> {
        let lines = self.keys.iter().map(|(key, group)| (group.line.as_str(), key));
        let mut missing = BTreeMap::from_iter(lines);
        let mut absent = Vec::new();
        for number in 0..self.reduces {
            let name = format!("{OUTPUT_PREFIX}{number}");
            let Some(file) = files.get(&name) else {
                absent.push(name);
                continue;
            };
            for line in String::from_utf8_lossy(&file.bytes).lines() {
                if !line.is_empty() && missing.remove(line).is_none() {
                    return Some(self.wrong_line(name, line));
                }
            }
        }
        let (line, &key) = missing.first_key_value()?;
        let count = format!("{} of {} lines", missing.len(), self.keys.len());
        let absent = match &absent[..] {
            [_] | [_, _] => format!(". There is no {}", absent.join(" and no ")),
            all if all.len() == self.reduces => format!(". There is no file {OUTPUT_PREFIX}N"),
            _ => String::new(),
        };
        Some(WrongOutput {
            what: format!("the output lacks {count}, such as {}{absent}", quoted(line)),
            file: None,
            key: Some(key.clone()),
            input: self.keys[key].inputs.first().cloned(),
        })
    }

    fn wrong_line(&self, file: String, line: &str) -> WrongOutput {
        let begins_line = |key: &str| {
            line.strip_prefix(key).is_some_and(|rest| !rest.starts_with(char::is_alphabetic))
        };
        let meant = self.keys.iter().rfind(|(key, _)| begins_line(key));
        let problem = match meant {
            Some((_, group)) if group.line == line => String::from(", which the output has twice"),
            Some((_, group)) => format!(" instead of {}", quoted(&group.line)),
            None => String::from(", which begins with no key"),
        };
        WrongOutput {
            what: format!("the file {file} has {}{problem}", quoted(line)),
            file: Some(file),
            key: meant.map(|(key, _)| key.clone()),
            input: None,
        }
    }

    /// Compares what the application gets for a key. Only stories use this.
    pub fn compare_values(&self, key: &str, values: &[String]) -> Option<WrongValues> {
        let unknown = Group::default();
        let group = self.keys.get(key).unwrap_or(&unknown);
        let copies = |all: &[String], value| all.iter().filter(|other| *other == value).count();
        let differs = |value| copies(values, value) != copies(&group.values, value);
        let position = group.values.iter().position(differs);
        if position.is_none() && values.len() == group.values.len() {
            return None;
        }
        let unique = position.filter(|&at| copies(&group.values, &group.values[at]) == 1);
        let input = unique.map(|position| group.inputs[position].clone());
        Some(WrongValues { count: values.len(), expected: group.values.len(), input })
    }
}

pub fn quoted(line: &str) -> String {
    match line.char_indices().nth(SHOWN_CHARACTERS) {
        Some((end, _)) => format!("{:?}..", &line[..end]),
        None => format!("{line:?}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn problem(output: &[(&str, &str)]) -> Option<String> {
        let mut files = Files::default();
        for (name, text) in output {
            files.add(name, text.as_bytes());
        }
        Some(Expected::of(&Workload::keys(&["a", "b"], 1, 2)).compare(&files)?.what)
    }

    #[test]
    fn order_line_ends_and_other_files_do_not_matter() {
        let output = [("mr-out-1", "b 1 text-0\r\n\na 1 text-0"), ("mr-out-1.tmp", "b 1")];
        assert_eq!(problem(&output), None);
    }

    #[test]
    fn a_missing_repeated_or_wrong_line_is_named() {
        let beside_a = |name, text| problem(&[("mr-out-0", "a 1 text-0\n"), (name, text)]).unwrap();
        assert!(
            beside_a("mr-out-2", "b 1 text-0").ends_with("\"b 1 text-0\". There is no mr-out-1")
        );
        assert!(beside_a("mr-out-1", "a 1 text-0").ends_with("which the output has twice"));
        assert!(beside_a("mr-out-1", "b\t1").ends_with("instead of \"b 1 text-0\""));
        assert!(beside_a("mr-out-1", "bc 1").ends_with("which begins with no key"));
    }
}
