//! A sentence as data: the id of a template in the catalogue, and the values for its gaps.

use crate::catalogue::Catalogue;
use serde::Serialize;
use std::collections::BTreeMap;
use std::time::Duration;

/// Creates a [`Sentence`]: `sentence!("nobody-leads", since = event.at)`. A test compares
/// the id and the names with the catalogue.
#[macro_export]
macro_rules! sentence {
    (@value $name:ident) => { $name };
    (@value $name:ident $value:expr) => { $value };
    ($id:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {
        $crate::Sentence {
            id: $id,
            values: ::std::collections::BTreeMap::from([$(
                (stringify!($name), $crate::Value::from($crate::sentence!(@value $name $($value)?)))
            ),*]),
        }
    };
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Language {
    English,
    Chinese,
}

impl Language {
    pub const ALL: [Language; 2] = [Language::English, Language::Chinese];

    pub fn choose<'t>(self, english: &'t str, chinese: &'t str) -> &'t str {
        match self {
            Language::English => english,
            Language::Chinese => chinese,
        }
    }
}

/// A template of the catalogue, and a value for each `{name}` in it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Sentence {
    pub id: &'static str,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub values: BTreeMap<&'static str, Value>,
}

/// What fills a gap of a template.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Value {
    Number(u64),
    /// Text that is the same in every language, such as a server's name or a time.
    Text(String),
    Sentence(Sentence),
    /// Values with commas between them.
    List(Vec<Value>),
}

impl Sentence {
    /// Fills in the template. Braces in a value stay as they are.
    pub fn text(&self, language: Language) -> String {
        let template = Catalogue::get().template(self.id);
        let mut rest = template.map_or(self.id, |words| words.text(language));
        let mut text = String::new();
        while let Some((before, name, after)) = first_gap(rest) {
            text += before;
            text.extend(self.values.get(name).map(|value| value.text(language)));
            rest = after;
        }
        text + rest
    }
}

/// Splits a template into the text before its first `{name}`, the name, and the rest.
pub(crate) fn first_gap(template: &str) -> Option<(&str, &str, &str)> {
    let (before, rest) = template.split_once('{')?;
    let (name, after) = rest.split_once('}')?;
    Some((before, name, after))
}

impl Value {
    fn text(&self, language: Language) -> String {
        match self {
            Value::Number(number) => number.to_string(),
            Value::Text(text) => text.clone(),
            Value::Sentence(sentence) => sentence.text(language),
            Value::List(values) => {
                let texts: Vec<String> = values.iter().map(|value| value.text(language)).collect();
                texts.join(language.choose(", ", "，"))
            }
        }
    }
}

impl From<u64> for Value {
    fn from(number: u64) -> Value {
        Value::Number(number)
    }
}

impl From<usize> for Value {
    fn from(number: usize) -> Value {
        Value::Number(number as u64)
    }
}

impl From<String> for Value {
    fn from(text: String) -> Value {
        Value::Text(text)
    }
}

impl From<&String> for Value {
    fn from(text: &String) -> Value {
        Value::Text(text.clone())
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Value {
        Value::Text(text.to_owned())
    }
}

impl From<Duration> for Value {
    fn from(time: Duration) -> Value {
        Value::Text(viewer::words::seconds(time))
    }
}

impl From<Sentence> for Value {
    fn from(sentence: Sentence) -> Value {
        Value::Sentence(sentence)
    }
}

impl<T: Into<Value>> From<Vec<T>> for Value {
    fn from(values: Vec<T>) -> Value {
        Value::List(values.into_iter().map(Into::into).collect())
    }
}

/// An absent value leaves its gap empty.
impl<T: Into<Value>> From<Option<T>> for Value {
    fn from(value: Option<T>) -> Value {
        value.map_or(Value::List(Vec::new()), Into::into)
    }
}
