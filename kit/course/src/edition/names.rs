//! Gives parts, labs and tests their names in an edition, in a text that has the default edition's.
//! It replaces only what the table declares, and each name once.

use super::DEFAULT_EDITION;
use crate::table::without_letter;
use crate::{Course, Part, PartKey, SortedMap};

/// The targets of make that the number of a lab may follow.
const TARGETS: &str = "beyond- examples- finish- hunt- sim- stress- tasks- test- watch-";

#[derive(Debug, Default)]
pub struct Names {
    /// The new name of each part, lab and renamed test. It is empty if the edition lacks the thing.
    new_names: SortedMap<String, String>,
}

impl Names {
    /// Without the main course, no name is known to be missing.
    pub(super) fn new(parts: &[Part], main: Option<&Course>) -> Names {
        let mut new_names = SortedMap::new();
        let mut add = |old: &str, new: &str| drop(new_names.insert(old.to_owned(), new.to_owned()));
        // The shared pages name this part, even if the main table is older and lacks it.
        if main.is_some() {
            add(PartKey::MAPREDUCE.as_str(), "");
        }
        for part in main.map_or(&[][..], |main| &main.parts) {
            add(part.in_course(), "");
            add(part.lab(), "");
        }
        // If a lab is divided, its first part decides.
        for part in parts.iter().rev().filter(|part| part.key.is_of_default_edition()) {
            add(part.key.as_str(), part.in_course());
            add(without_letter(part.key.as_str()), part.lab());
            for (old, new) in part.renamed.iter() {
                add(old, new);
            }
            for test in part.tests.iter().filter(|_| main.is_some()) {
                add(&test.function, &test.name);
            }
        }
        Names { new_names }
    }

    /// Returns the new name of a part, a lab or a test, or `None` if the edition lacks it.
    pub fn counterpart(&self, name: &str) -> Option<String> {
        let mut missing = Vec::new();
        let text = self.translate_noting(&format!("Lab {name}"), &mut missing);
        missing.is_empty().then(|| text["Lab ".len()..].to_owned())
    }

    /// A part or a lab that the edition lacks gets a name such as `2023/4B`, so that it cannot be
    /// taken for another one.
    pub fn translate(&self, text: &str) -> String {
        self.translate_noting(text, &mut Vec::new())
    }

    /// Adds each name that the edition lacks to `missing`, with its position in the text.
    pub(super) fn translate_noting(
        &self,
        text: &str,
        missing: &mut Vec<(usize, String)>,
    ) -> String {
        if self.new_names.is_empty() {
            return text.to_owned();
        }
        let bytes = text.as_bytes();
        let mut translated = String::new();
        let mut copied = 0;
        let mut end = 0;
        while end < bytes.len() {
            // Every name has a digit.
            if !bytes[end].is_ascii_digit() {
                end += 1;
                continue;
            }
            let start = text[..end].trim_end_matches(is_in_word).len();
            end = text.len() - text[end..].trim_start_matches(is_in_word).len();
            let word = &text[start..end];
            let Some(mut new) = self.new_word(&text[..start], word, &text[end..]) else { continue };
            if new.is_empty() {
                missing.push((start, word.to_owned()));
                // Files and functions must keep valid names.
                if word.contains(char::is_lowercase) {
                    continue;
                }
                new = format!("{DEFAULT_EDITION}/{word}");
            }
            translated += &text[copied..start];
            translated += &new;
            copied = end;
        }
        translated + &text[copied..]
    }

    /// Returns `None` if the word is no name.
    fn new_word(&self, before: &str, word: &str, after: &str) -> Option<String> {
        if let Some(new) = self.new_names.get(word) {
            let is_number = word.bytes().all(|byte| byte.is_ascii_digit());
            return (!is_number || introduces_lab(before)).then(|| new.clone());
        }
        // In lower case, a part ends the name of a test, or stands in that of a page or an anchor.
        let start = word.rfind('_').map_or(0, |underscore| underscore + 1);
        let (subject, part) = word.split_at(start);
        let is_joined = start > 0 || before.ends_with('-') || after.starts_with('-');
        if !is_joined || !part.ends_with(char::is_lowercase) || word.starts_with("0x") {
            return None;
        }
        let new = self.new_names.get(&part.to_uppercase())?;
        Some(if new.is_empty() { String::new() } else { subject.to_owned() + &new.to_lowercase() })
    }
}

pub(super) fn is_in_word(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

/// Whether a number after this text is that of a lab: `Lab `, `Labs 2, 3 and `, `make sim-`.
fn introduces_lab(before: &str) -> bool {
    let ends_with_word = |text: &str, word: &str| {
        text.strip_suffix(word).is_some_and(|rest| !rest.ends_with(is_in_word))
    };
    let is_in_list = |next: char| next.is_ascii_digit() || next.is_whitespace() || next == ',';
    let list = before.trim_end().trim_end_matches("and").trim_end_matches("to");
    TARGETS.split(' ').any(|target| ends_with_word(before, target))
        || ends_with_word(before.trim_end(), "Lab")
        || ends_with_word(list.trim_end_matches(is_in_list), "Labs")
}
