//! The result of a sequential run, and how a job's output differs from it.

use crate::apps::Workload;
use crate::files::Files;
use mr::{App, Folder};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub(crate) const OUTPUT_PREFIX: &str = "mr-out-";

/// A message shows at most this many characters of a line.
const SHOWN_CHARACTERS: usize = 110;

pub struct Expected {
    keys: BTreeMap<String, Group>,
    reduces: usize,
    inputs: BTreeSet<String>,
}

/// What belongs to one key.
#[derive(Default)]
struct Group {
    values: Vec<String>,
    /// The input of each value.
    inputs: Vec<Arc<str>>,
    line: String,
}

#[derive(Clone, Default)]
pub struct WrongOutput {
    pub what: String,
    /// The file with a wrong line, or `None` if lines are only missing.
    pub file: Option<String>,
    pub key: Option<String>,
    /// An input that has this key.
    pub input: Option<Arc<str>>,
    /// Whether all missing lines are in files that are named like output, but do not count.
    pub is_misnamed: bool,
}

/// Files that do not count, and the number of missing lines in them.
struct Strays {
    names: Vec<String>,
    lines: usize,
}

/// The values of a key differ from those of a sequential run.
#[derive(Clone, PartialEq)]
pub struct WrongValues {
    pub count: usize,
    pub expected: usize,
    /// The number of inputs that have the key.
    pub inputs: usize,
    /// The input of a missing or repeated value, if only one input has that value.
    pub input: Option<Arc<str>>,
}

/// Compares the output in a folder with `lines`, which has the line of each key.
pub fn check_output(
    lines: &BTreeMap<String, String>,
    inputs: &[String],
    reduces: usize,
    folder: &dyn Folder,
) -> Result<(), String> {
    let group = |line: &String| Group { line: line.clone(), ..Group::default() };
    let keys = lines.iter().map(|(key, line)| (key.clone(), group(line))).collect();
    let expected = Expected { keys, reduces, inputs: inputs.iter().cloned().collect() };
    let mut files = Files::default();
    let names = folder.list().map_err(|error| format!("cannot list the folder: {error}"))?;
    let outputs = names.iter().filter(|name| expected.counts(name));
    let read = |name: &String| folder.read(name).unwrap_or_default();
    let texts =
        Vec::from_iter(outputs.map(|name| String::from_utf8_lossy(&read(name)).into_owned()));
    if has_same_lines(&texts, lines) {
        return Ok(());
    }
    // The other files may be large, and matter only for this message.
    for name in &names {
        files.add(name, &read(name));
    }
    let shared_line =
        || String::from("several keys have the same line, but the output has it once");
    Err(expected.compare(&files).map_or_else(shared_line, |wrong| wrong.what))
}

/// In a student's own application, two keys may have the same line.
fn has_same_lines(texts: &[String], lines: &BTreeMap<String, String>) -> bool {
    let found = texts.iter().flat_map(|text| text.lines()).filter(|line| !line.is_empty());
    let mut found = Vec::from_iter(found);
    let mut expected = Vec::from_iter(lines.values());
    found.sort_unstable();
    expected.sort_unstable();
    found == expected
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
        let inputs = workload.inputs.iter().map(|(name, _)| name.clone()).collect();
        Expected { keys, reduces: workload.reduces, inputs }
    }

    fn counts(&self, name: &str) -> bool {
        (0..self.reduces).any(|number| name == format!("{OUTPUT_PREFIX}{number}"))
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
        let key = *missing.values().next()?;
        let count = format!("{} of {} lines", missing.len(), self.keys.len());
        let strays = self.strays(files, &missing);
        let remark = match &absent[..] {
            _ if !strays.names.is_empty() => self.describe(&strays, missing.len()),
            [_] | [_, _] => format!(". There is no {}", absent.join(" and no ")),
            all if all.len() == self.reduces => format!(". There is no file {OUTPUT_PREFIX}N"),
            [] => String::new(),
            all => format!(". These files are absent: {}", listed(all)),
        };
        // Beside files that count, `mr-out-3.tmp` is only waiting to be renamed.
        let is_meant_as_output = |name: &String| {
            is_output(name) || is_named_like_output(name) && absent.len() == self.reduces
        };
        Some(WrongOutput {
            what: format!("the output lacks {count}, such as that of the key {key:?}{remark}"),
            file: None,
            key: Some(key.clone()),
            input: self.keys[key].inputs.first().cloned(),
            is_misnamed: strays.lines == missing.len()
                && strays.names.iter().all(is_meant_as_output),
        })
    }

    /// Finds the files that do not count, but contain missing lines and nothing else.
    fn strays(&self, files: &Files, missing: &BTreeMap<&str, &String>) -> Strays {
        let mut found: BTreeMap<&String, BTreeSet<&str>> = BTreeMap::new();
        for (name, position) in &files.names {
            let text = String::from_utf8_lossy(&files.all[*position].bytes);
            let lines = text.lines().filter(|line| !line.is_empty());
            let lines = lines.map(|line| missing.get_key_value(line).map(|(line, _)| *line));
            let lines: BTreeSet<&str> = lines.collect::<Option<_>>().unwrap_or_default();
            if !lines.is_empty() && !self.counts(name) && !self.inputs.contains(name) {
                found.insert(name, lines);
            }
        }
        let count = |found: &BTreeMap<_, BTreeSet<&str>>| {
            found.values().flatten().collect::<BTreeSet<_>>().len()
        };
        // The pair of a word that occurs once may look like its line of output.
        let like_output = found.iter().filter(|(name, _)| is_named_like_output(name));
        if like_output.count() > 0 || count(&found) < missing.len() {
            found.retain(|name, _| is_named_like_output(name));
        }
        let mut names: Vec<String> = found.keys().map(|name| name.to_string()).collect();
        names.sort_by_key(String::len);
        Strays { names, lines: count(&found) }
    }

    fn describe(&self, strays: &Strays, missing: usize) -> String {
        let which = match strays.lines {
            1 if missing == 1 => String::from("It is"),
            all if all == missing => String::from("They are"),
            1 => String::from("One of them is"),
            some => format!("{some} of them are"),
        };
        let counted = match self.reduces {
            1 => format!("{OUTPUT_PREFIX}0 counts"),
            all => format!("{OUTPUT_PREFIX}0 to {OUTPUT_PREFIX}{} count", all.saturating_sub(1)),
        };
        format!(". {which} in {}, but only {counted}", listed(&strays.names))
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
            ..WrongOutput::default()
        }
    }

    /// Compares what the application gets for a key. Only stories use this.
    pub(crate) fn compare_values(&self, key: &str, values: &[String]) -> Option<WrongValues> {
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
        let inputs = BTreeSet::from_iter(&group.inputs).len();
        Some(WrongValues { count: values.len(), expected: group.values.len(), inputs, input })
    }
}

/// The course's script reads all files whose names begin like this.
fn is_named_like_output(name: &str) -> bool {
    name.starts_with(OUTPUT_PREFIX.trim_end_matches('-'))
}

pub fn is_output(name: &str) -> bool {
    name.strip_prefix(OUTPUT_PREFIX).is_some_and(|number| number.parse::<usize>().is_ok())
}

pub fn listed(names: &[String]) -> String {
    match names {
        [first, second, _, .., last] => {
            format!("{first}, {second}, .., {last} ({} files)", names.len())
        }
        _ => names.join(", "),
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
        assert!(beside_a("draft", "b 1").ends_with("key \"b\". There is no mr-out-1"));
        assert!(beside_a("mr-out-1", "a 1 text-0").ends_with("which the output has twice"));
        assert!(beside_a("mr-out-1", "b\t1").ends_with("instead of \"b 1 text-0\""));
        assert!(beside_a("mr-out-1", "bc 1").ends_with("which begins with no key"));
    }

    #[test]
    fn missing_lines_are_found_in_files_that_do_not_count() {
        for name in ["mr-out-2", "mr-out-1.txt", "mr-out-01", "ready-1"] {
            let problem = problem(&[("mr-out-0", "a 1 text-0\n"), (name, "b 1 text-0")]).unwrap();
            let end = format!("It is in {name}, but only mr-out-0 to mr-out-1 count");
            assert!(problem.ends_with(&end), "{problem}");
        }
        let some = problem(&[("mr-out-7", "b 1 text-0")]).unwrap();
        assert!(some.contains("One of them is in mr-out-7"), "{some}");
    }

    #[test]
    fn a_draft_beside_files_that_count_is_not_misnamed_output() {
        let is_misnamed = |names: [&str; 2]| {
            let mut files = Files::default();
            files.add(names[0], b"a 1 text-0");
            files.add(names[1], b"b 1 text-0");
            Expected::of(&Workload::keys(&["a", "b"], 1, 2)).compare(&files).unwrap().is_misnamed
        };
        assert!(is_misnamed(["mr-out-1", "mr-out-2"]));
        assert!(is_misnamed(["mr-out-0.txt", "mr-out-1.txt"]));
        assert!(!is_misnamed(["mr-out-0", "mr-out-1.tmp"]));
        assert!(!is_misnamed(["ready-0", "ready-1"]));
    }

    #[test]
    fn an_intermediate_file_that_looks_like_some_of_the_output_is_not_named() {
        let problem = problem(&[("mr-0-1", "b 1 text-0")]).unwrap();
        assert!(problem.ends_with("There is no mr-out-0 and no mr-out-1"), "{problem}");
    }
}

#[test]
fn a_line_of_two_keys_must_be_there_twice() {
    let lines = BTreeMap::from(["a", "a b"].map(|key| (key.into(), String::from("a b c"))));
    let fits = |count| has_same_lines(&vec![String::from("a b c\n"); count], &lines);
    assert_eq!([1, 2, 3].map(fits), [false, true, false]);
}
