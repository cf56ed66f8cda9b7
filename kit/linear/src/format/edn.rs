//! Reads the parts of EDN (the notation of Clojure's data) and of JSON that histories need. Any
//! input gives values or an error. Numbers, names and the like remain strings (*atoms*). Tags are
//! dropped, because the tagged value is enough.

use super::{Malformed, json};
use std::borrow::Cow;
use std::fmt::{self, Display};
use std::str::Chars;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Value<'a> {
    /// Any single word, such as `nil`, `12` or `:invoke`.
    Atom(&'a str),
    /// A string in quotes: `"text"`.
    Text(Cow<'a, str>),
    /// A list, a vector or a set: `[..]`, `(..)` or `#{..}`.
    List(Vec<Value<'a>>),
    /// A map `{..}`, as keys and values in turn.
    Map(Vec<Value<'a>>),
}

pub(super) const NIL: Value<'static> = Value::Atom("nil");

impl<'a> Value<'a> {
    /// Returns the value of the key `:name` in a map, or of `"name"` in JSON.
    #[inline]
    pub(super) fn get(&self, name: &str) -> Option<&Value<'a>> {
        let Value::Map(items) = self else { return None };
        let is_name = |key: &Value<'_>| match key {
            Value::Atom(key) => key.strip_prefix(':') == Some(name),
            Value::Text(key) => key == name,
            _ => false,
        };
        items.chunks_exact(2).find(|pair| is_name(&pair[0])).map(|pair| &pair[1])
    }
}

impl Display for Value<'_> {
    #[inline]
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (open, items, close) = match self {
            Value::Atom(atom) => return formatter.write_str(atom),
            Value::Text(text) => return write!(formatter, "\"{}\"", escaped(text)),
            Value::List(items) => ('[', items, ']'),
            Value::Map(items) => ('{', items, '}'),
        };
        let items: Vec<String> = items.iter().map(Value::to_string).collect();
        write!(formatter, "{open}{}{close}", items.join(" "))
    }
}

/// Escapes a string for use between quotes.
#[inline]
pub(super) fn escaped(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '"' | '\\' => escaped.extend(['\\', character]),
            '\n' => escaped += "\\n",
            '\r' => escaped += "\\r",
            _ => escaped.push(character),
        }
    }
    escaped
}

/// The maximum depth of nested lists and maps.
const MAX_DEPTH: usize = 64;

#[derive(Clone)]
pub(super) struct Reader<'a> {
    text: &'a str,
    offset: usize,
    /// The last line number that was computed, and the offset to which it belongs.
    line: (u64, usize),
    /// The number of open lists at the top level. Their items count as values at the top level.
    open_lists: usize,
    /// Whether the text is JSON, where a colon separates a key from its value and `null` is nil.
    /// Otherwise it is EDN.
    is_json: bool,
}

impl<'a> Reader<'a> {
    /// Creates a reader for EDN that begins in this line of its file.
    #[inline]
    pub(super) fn new(text: &'a str, line: u64) -> Reader<'a> {
        Reader { text, offset: 0, line: (line, 0), open_lists: 0, is_json: false }
    }

    /// Creates a reader for a file in JSON.
    #[inline]
    pub(super) fn for_json(text: &'a str) -> Reader<'a> {
        Reader { is_json: true, ..Reader::new(text, 1) }
    }

    /// Returns the next value and its line. If the top level contains a list, returns its items one
    /// by one.
    #[inline]
    pub(super) fn next_item(&mut self) -> Result<Option<(u64, Value<'a>)>, Malformed> {
        loop {
            self.skip_blanks();
            let line = self.current_line();
            match self.peek() {
                None if self.open_lists == 0 => return Ok(None),
                None => return Err(truncation_error(line, "a list is not closed")),
                Some('[' | '(') => {
                    self.offset += 1;
                    self.open_lists += 1;
                }
                Some(']' | ')') if self.open_lists > 0 => {
                    self.offset += 1;
                    self.open_lists -= 1;
                }
                Some('#') if self.skip_tag(0)? => {}
                Some(_) => {
                    let from = self.offset;
                    let value = self.read_value(0)?;
                    if self.is_json {
                        json::require_valid_json(&self.text[from..self.offset], line)?;
                    }
                    return Ok(Some((line, value)));
                }
            }
        }
    }

    #[inline]
    pub(super) fn read_value(&mut self, depth: usize) -> Result<Value<'a>, Malformed> {
        self.skip_blanks();
        let line = self.current_line();
        if depth > MAX_DEPTH {
            return Err(Malformed::at(line, format!("nested too deeply (limit {MAX_DEPTH})")));
        }
        match self.peek() {
            None => Err(truncation_error(line, "a value is missing")),
            Some('"') => self.read_string(line),
            Some('[') => self.read_items(']', depth, line).map(Value::List),
            Some('(') => self.read_items(')', depth, line).map(Value::List),
            Some('{') => match self.read_items('}', depth, line)? {
                items if items.len() % 2 == 0 => Ok(Value::Map(items)),
                _ => Err(Malformed::at(line, "a map has a key without a value")),
            },
            Some('#') if self.text[self.offset..].starts_with("#{") => {
                self.offset += 1;
                self.read_items('}', depth, line).map(Value::List)
            }
            Some('#') if self.skip_tag(depth)? => self.read_value(depth + 1),
            Some(closer @ (']' | ')' | '}')) => {
                Err(Malformed::at(line, format!("unexpected {closer:?}")))
            }
            Some(_) => match self.read_word() {
                "null" if self.is_json => Ok(NIL),
                word => Ok(Value::Atom(word)),
            },
        }
    }

    /// Returns the text that has not been read.
    #[inline]
    pub(super) fn rest(&self) -> &'a str {
        &self.text[self.offset..]
    }

    /// Reads the items up to the closing bracket.
    #[inline]
    fn read_items(
        &mut self,
        close: char,
        depth: usize,
        line: u64,
    ) -> Result<Vec<Value<'a>>, Malformed> {
        self.offset += 1;
        let mut items = Vec::new();
        loop {
            self.skip_blanks();
            match self.peek() {
                None => return Err(truncation_error(line, &format!("{close:?} is missing"))),
                Some(character) if character == close => {
                    self.offset += 1;
                    return Ok(items);
                }
                Some('#') if self.skip_tag(depth)? => {}
                Some(_) => items.push(self.read_value(depth + 1)?),
            }
        }
    }

    #[inline]
    fn read_string(&mut self, line: u64) -> Result<Value<'a>, Malformed> {
        self.offset += 1;
        let rest = &self.text[self.offset..];
        let mut is_escaped = false;
        let end = rest.bytes().position(|byte| {
            let ends = byte == b'"' && !is_escaped;
            is_escaped = byte == b'\\' && !is_escaped;
            ends
        });
        let end = end.ok_or_else(|| truncation_error(line, "a string has no closing quote"))?;
        self.offset += end + 1;
        Ok(Value::Text(unescaped(&rest[..end])))
    }

    /// Skips a tag or a discarded value. Returns `false` if there is neither.
    #[inline]
    fn skip_tag(&mut self, depth: usize) -> Result<bool, Malformed> {
        let rest = &self.text[self.offset + 1..];
        if rest.starts_with('_') {
            self.offset += 2;
            self.read_value(depth + 1)?;
            return Ok(true);
        }
        let is_tag = rest.starts_with(|next: char| next.is_alphabetic() || next == ':');
        if is_tag {
            self.read_word();
        }
        Ok(is_tag)
    }

    #[inline]
    fn read_word(&mut self) -> &'a str {
        let rest = &self.text[self.offset..];
        let ends = |next: char| self.is_blank(next) || "()[]{}\";".contains(next);
        // Take at least one character, so that the reader always advances.
        let first = rest.chars().next().map_or(0, char::len_utf8);
        let end = rest[first..].find(ends).map_or(rest.len(), |end| first + end);
        self.offset += end;
        &rest[..end]
    }

    #[inline]
    fn skip_blanks(&mut self) {
        loop {
            let rest = &self.text[self.offset..];
            let blanks = rest.len() - rest.trim_start_matches(|next| self.is_blank(next)).len();
            self.offset += blanks;
            if !rest[blanks..].starts_with(';') {
                return;
            }
            self.offset += rest[blanks..].find('\n').unwrap_or(rest.len() - blanks);
        }
    }

    #[inline]
    fn is_blank(&self, character: char) -> bool {
        character.is_whitespace() || character == ',' || character == ':' && self.is_json
    }

    #[inline]
    fn peek(&self) -> Option<char> {
        self.text[self.offset..].chars().next()
    }

    #[inline]
    fn current_line(&mut self) -> u64 {
        let (line, from) = self.line;
        let passed = self.text[from..self.offset].bytes().filter(|&byte| byte == b'\n').count();
        self.line = (line + passed as u64, self.offset);
        self.line.0
    }
}

#[inline]
fn truncation_error(line: u64, problem: &str) -> Malformed {
    Malformed::at(line, format!("{problem}: is the file truncated?"))
}

#[inline]
fn unescaped(text: &str) -> Cow<'_, str> {
    if !text.contains('\\') {
        return Cow::Borrowed(text);
    }
    let mut plain = String::with_capacity(text.len());
    let mut characters = text.chars();
    while let Some(character) = characters.next() {
        plain.push(match character {
            '\\' => match characters.next() {
                Some('n') => '\n',
                Some('r') => '\r',
                Some('t') => '\t',
                Some('b') => '\u{8}',
                Some('f') => '\u{c}',
                Some('u') => read_unicode_escape(&mut characters).unwrap_or('u'),
                Some(other) => other,
                None => '\\',
            },
            _ => character,
        });
    }
    Cow::Owned(plain)
}

/// Decodes the next four hexadecimal digits as a character. Beyond 16 bits, JSON writes a character
/// as two such codes.
#[inline]
fn read_unicode_escape(characters: &mut Chars<'_>) -> Option<char> {
    let text = characters.as_str();
    let code = |from: usize| u16::from_str_radix(text.get(from..from + 4)?, 16).ok();
    let second = (text.get(4..6) == Some("\\u")).then(|| code(6)).flatten();
    let codes = [Some(code(0)?), second].into_iter().flatten();
    let decoded = char::decode_utf16(codes).next()?.ok()?;
    let length = if decoded.len_utf16() == 2 { 10 } else { 4 };
    characters.nth(length - 1);
    Some(decoded)
}
