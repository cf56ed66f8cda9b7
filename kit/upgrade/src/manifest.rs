//! A manifest or a configuration of Cargo, as a list of statements that keep their text. `toml`
//! parses each statement. toml_edit would be a further crate, which a vendored tree lacks.

use crate::old_tree::parse;
use serde_json::Value;
use std::fmt;

#[derive(Clone)]
pub(crate) struct Manifest(pub Vec<Section>);

/// A header with the entries below it. The first section of a file has no header.
#[derive(Clone)]
pub(crate) struct Section {
    pub name: Name,
    /// The header's line, with the comments above it.
    pub header: String,
    pub entries: Vec<Entry>,
}

/// A key with its value. The comments at the end of a file are an entry without a key.
#[derive(Clone, PartialEq)]
pub(crate) struct Entry {
    pub name: Name,
    pub comments: String,
    pub statement: String,
    pub value: Value,
}

/// A dotted name, and how often it has occurred before, as `[[bin]]` may.
pub(crate) type Name = (String, usize);

impl Manifest {
    /// Returns `None` if the text is not TOML.
    pub(crate) fn parse(text: &[u8]) -> Option<Manifest> {
        parse(text)?;
        let text = str::from_utf8(text).ok()?.trim_start_matches('\u{feff}');
        let first = Section { name: Name::default(), header: String::new(), entries: Vec::new() };
        let mut manifest = Manifest(vec![first]);
        let mut comments = String::new();
        let mut statement = String::new();
        for line in text.lines() {
            let is_comment = line.trim().is_empty() || line.trim().starts_with('#');
            if statement.is_empty() && is_comment {
                comments += &format!("{line}\n");
                continue;
            }
            statement += &format!("{line}\n");
            if let Some(value) = parse(statement.as_bytes()) {
                manifest.push(std::mem::take(&mut comments), std::mem::take(&mut statement), value);
            }
        }
        if !comments.is_empty() {
            manifest.push(comments, statement, Value::Null);
        }
        Some(manifest)
    }

    fn push(&mut self, comments: String, statement: String, value: Value) {
        if statement.trim_start().starts_with('[') {
            let keys = std::iter::successors(first_key(&value), |(_, inner)| first_key(inner));
            let path = keys.map(|(key, _)| key).collect::<Vec<_>>().join(".");
            let before = self.0.iter().filter(|section| section.name.0 == path).count();
            let header = comments + &statement;
            self.0.push(Section { name: (path, before), header, entries: Vec::new() });
            return;
        }
        let entries = &mut self.0.last_mut().expect("the first section has no header").entries;
        let (key, value) = first_key(&value).unwrap_or(("", &Value::Null));
        let before = entries.iter().filter(|entry| entry.name.0 == key).count();
        let name = (key.to_owned(), before);
        entries.push(Entry { name, comments, statement, value: value.clone() });
    }

    pub(crate) fn section(&self, name: &Name) -> Option<&Section> {
        self.0.iter().find(|section| section.name == *name)
    }

    pub(crate) fn entry(&self, section: &str, key: &str) -> Option<&Entry> {
        self.section(&(section.into(), 0))?.entry(&(key.into(), 0))
    }

    /// Returns the strings of a list in `[workspace]`.
    pub(crate) fn list(&self, key: &str) -> Option<Vec<String>> {
        self.entry("workspace", key)?.strings()
    }

    /// Changes a list in `[workspace]`, if it is there.
    pub(crate) fn edit_list(&mut self, key: &str, edit: impl FnOnce(&mut Vec<String>)) {
        let Some(mut strings) = self.list(key) else { return };
        edit(&mut strings);
        let entry = self.entry("workspace", key).map(|entry| entry.with_strings(&strings));
        entry.into_iter().for_each(|entry| self.set("workspace", entry));
    }

    /// Replaces or adds an entry, if its section is there.
    pub(crate) fn set(&mut self, section: &str, entry: Entry) {
        let Some(section) = self.0.iter_mut().find(|own| own.name.0 == section) else { return };
        match section.entries.iter_mut().find(|own| own.name == entry.name) {
            Some(own) => *own = entry,
            None => section.entries.push(entry),
        }
    }
}

fn first_key(table: &Value) -> Option<(&str, &Value)> {
    table.as_object()?.iter().next().map(|(key, value)| (key.as_str(), value))
}

impl Section {
    pub(crate) fn entry(&self, name: &Name) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.name == *name)
    }
}

impl Entry {
    /// Returns `None` unless the value is a list of strings.
    pub(crate) fn strings(&self) -> Option<Vec<String>> {
        self.value.as_array()?.iter().map(|item| item.as_str().map(String::from)).collect()
    }

    /// Returns the entry with this list as its value. It stays on one line if it was on one, and
    /// otherwise keeps the comments inside the list.
    pub(crate) fn with_strings(&self, strings: &[String]) -> Entry {
        let value = Value::from(strings);
        if value == self.value {
            return self.clone();
        }
        let key = self.statement.split('=').next().unwrap_or_default();
        // A string of JSON is a string of TOML.
        let item = |string: &String| Value::from(string.as_str()).to_string();
        let lines: Vec<&str> = self.statement.lines().collect();
        let [_, inner @ .., _] = &lines[..] else {
            let list = strings.iter().map(item).collect::<Vec<_>>().join(", ");
            return Entry { statement: format!("{key}= [{list}]\n"), value, ..self.clone() };
        };
        let mut list = String::from("\n");
        let mut comments = Vec::new();
        let mut kept = Vec::new();
        for line in inner {
            let items = parse(format!("list = [{line}\n]").as_bytes()).unwrap_or_default();
            match items["list"].as_array().map(Vec::as_slice) {
                Some([]) => comments.push(*line),
                Some([only]) if line.split('#').next().is_some_and(|it| it.contains(',')) => {
                    kept.push((only.clone(), *line))
                }
                _ => {}
            }
        }
        for string in strings {
            match kept.iter().find(|(only, _)| only == string) {
                Some((_, line)) => list += &format!("{line}\n"),
                None => list += &format!("    {},\n", item(string)),
            }
        }
        list.extend(comments.iter().map(|line| format!("{line}\n")));
        Entry { statement: format!("{key}= [{list}]\n"), value, ..self.clone() }
    }
}

impl fmt::Display for Manifest {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for section in &self.0 {
            formatter.write_str(&section.header)?;
            for entry in &section.entries {
                write!(formatter, "{}{}", entry.comments, entry.statement)?;
            }
        }
        Ok(())
    }
}
