//! Turns labrpc's description of a message back into values.

/// labrpc nests no deeper, but a file may contain anything.
const MAX_DEPTH: usize = 20;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Value<'t> {
    Number(u64),
    /// A string with its escapes. If only its start is known, `bytes` is its length.
    Text {
        start: &'t str,
        bytes: Option<&'t str>,
    },
    /// A variant without fields, or any other single word.
    Word(&'t str),
    /// Stands for the items that the description lacks, as in `.. 90 in all`.
    Rest(&'t str),
    /// Stands for a map from this many strings, in a message that is too long for a row.
    Keys(usize),
    Compound {
        name: &'t str,
        brackets: [char; 2],
        items: Vec<Item<'t>>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Item<'t> {
    /// The name of a field, or the key in a map.
    pub label: Option<Value<'t>>,
    pub value: Value<'t>,
}

/// A text of another form becomes one word.
pub(super) fn parse(description: &str) -> Value<'_> {
    let mut parser = Parser { rest: description };
    parser.value(0).filter(|_| parser.rest.is_empty()).unwrap_or(Value::Word(description))
}

struct Parser<'t> {
    rest: &'t str,
}

impl<'t> Parser<'t> {
    fn value(&mut self, depth: usize) -> Option<Value<'t>> {
        if self.skip('"') {
            return self.text();
        }
        let end = self.rest.find(|next| "()[]{},:".contains(next)).unwrap_or(self.rest.len());
        let name = self.take(end).trim();
        let pairs = [['(', ')'], ['[', ']'], ['{', '}']];
        match pairs.into_iter().find(|pair| self.skip(pair[0])) {
            Some(_) if depth == MAX_DEPTH => None,
            Some(brackets) => {
                let items = self.items(brackets[1], depth + 1)?;
                Some(Value::Compound { name, brackets, items })
            }
            None if name.is_empty() => None,
            None if name.starts_with("..") => Some(Value::Rest(name)),
            None => Some(name.parse().map_or(Value::Word(name), Value::Number)),
        }
    }

    fn items(&mut self, closing: char, depth: usize) -> Option<Vec<Item<'t>>> {
        let mut items = Vec::new();
        while !self.skip(closing) {
            let mut item = Item { label: None, value: self.value(depth)? };
            if self.skip(':') {
                item = Item { label: Some(item.value), value: self.value(depth)? };
            }
            items.push(item);
            self.skip(',');
        }
        Some(items)
    }

    fn text(&mut self) -> Option<Value<'t>> {
        let mut is_escaped = false;
        let end = self.rest.find(|character| {
            let ends = character == '"' && !is_escaped;
            is_escaped = character == '\\' && !is_escaped;
            ends
        })?;
        let start = self.take(end);
        self.skip('"');
        let Some(length) = self.rest.strip_prefix(".. (") else {
            return Some(Value::Text { start, bytes: None });
        };
        let (bytes, rest) = length.split_once(" bytes)")?;
        self.rest = rest;
        Some(Value::Text { start, bytes: Some(bytes) })
    }

    fn take(&mut self, bytes: usize) -> &'t str {
        let (taken, rest) = self.rest.split_at(bytes);
        self.rest = rest;
        taken
    }

    /// Returns whether this character was the next one.
    fn skip(&mut self, character: char) -> bool {
        let rest = self.rest.trim_start().strip_prefix(character);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }
}
