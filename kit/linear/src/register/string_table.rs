//! Strings in registers. Operations contain integers, which are quick to compare, so each string is
//! replaced by an integer.

use crate::excerpt::tail;
use std::collections::BTreeMap;

/// Integers from this one up represent themselves. Smaller ones can represent strings.
const MIN_PLAIN_INTEGER: i64 = i64::MIN + (1 << 40);

/// Parses an integer that is too small to represent itself.
#[inline]
fn parse_reserved_integer(text: &str) -> Option<i64> {
    text.parse().ok().filter(|&number| number < MIN_PLAIN_INTEGER)
}

/// The strings of a history, and the integers that represent them.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub(crate) struct StringTable {
    numbers: BTreeMap<String, i64>,
    texts: Vec<String>,
    /// The line that is being read.
    pub current_line: u64,
    /// The line of the first string that is not itself a number.
    pub first_string_line: Option<u64>,
}

impl StringTable {
    /// The value for registers without strings.
    pub(crate) const EMPTY: StringTable = StringTable {
        numbers: BTreeMap::new(),
        texts: Vec::new(),
        current_line: 0,
        first_string_line: None,
    };

    /// Returns the integer that represents this string. Adds the string if necessary.
    #[inline]
    pub(crate) fn intern(&mut self, text: &str) -> i64 {
        if let Some(known) = self.lookup(text) {
            return known;
        }
        if parse_reserved_integer(text).is_none() {
            self.first_string_line.get_or_insert(self.current_line);
        }
        let number = i64::MIN + self.texts.len() as i64;
        self.numbers.insert(text.to_owned(), number);
        self.texts.push(text.to_owned());
        number
    }

    /// Returns the integer by which an operation represents `number`. This is `number` itself
    /// unless it is reserved for strings.
    #[inline]
    pub(crate) fn encode_integer(&mut self, number: i64) -> i64 {
        if number >= MIN_PLAIN_INTEGER { number } else { self.intern(&number.to_string()) }
    }

    /// Returns the integer that represents this string, if the history contains the string.
    #[inline]
    pub(crate) fn lookup(&self, text: &str) -> Option<i64> {
        self.numbers.get(text).copied()
    }

    /// Returns the integer that an operation means by `number`.
    #[inline]
    pub(crate) fn decode_integer(&self, number: i64) -> i64 {
        self.text(number).and_then(parse_reserved_integer).unwrap_or(number)
    }

    /// Returns the string that this integer represents, if any.
    #[inline]
    pub(crate) fn text(&self, number: i64) -> Option<&str> {
        let place = usize::try_from(number.wrapping_sub(i64::MIN)).ok()?;
        self.texts.get(place).map(String::as_str)
    }

    /// Formats a value for reports.
    #[inline]
    pub(crate) fn format_value(&self, value: Option<i64>) -> String {
        match value.map(|number| (number, self.text(number))) {
            None => String::from("nil"),
            Some((_, Some(text))) => format!("{:?}", tail(text)),
            Some((number, None)) => number.to_string(),
        }
    }
}
