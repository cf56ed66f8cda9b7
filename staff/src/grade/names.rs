//! Compares names. Unicode can write `é` as one character, or as `e` and an accent, as file names
//! from a Mac do. Every function here treats the two as equal.

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// Returns the form of a text in which equal texts have equal bytes (NFC).
pub(crate) fn composed(text: &str) -> String {
    text.nfc().collect()
}

pub(crate) fn are_identical(one: &str, other: &str) -> bool {
    one.nfc().eq(other.nfc())
}

/// Whether two names differ at most in case, in blanks, and as `Ames, Alice` and `Alice Ames` do.
pub(crate) fn are_equivalent(one: &str, other: &str) -> bool {
    let as_spoken = |name: &str| {
        let name = lowercase(name);
        let (family, given) = name.split_once(',').unwrap_or((&name, ""));
        let words = given.split_whitespace().chain(family.split_whitespace());
        Vec::from_iter(words).join(" ")
    };
    as_spoken(one) == as_spoken(other)
}

pub(super) fn lowercase(text: &str) -> String {
    text.nfc().flat_map(char::to_lowercase).collect()
}

/// Splits a text at its blanks and its punctuation.
pub(super) fn words(text: &str) -> Vec<String> {
    let text = composed(text);
    let words = text.split(|it: char| !it.is_alphanumeric() && !is_combining_mark(it));
    words.filter(|word| !word.is_empty()).map(String::from).collect()
}

/// Returns the letters and digits of a text, in lower case.
pub(super) fn letters(text: &str) -> String {
    lowercase(&words(text).concat())
}

/// The marks of other scripts stay, because they may be vowels.
pub(crate) fn without_accents(text: &str) -> String {
    let is_accent = |it: &char| ('\u{300}'..='\u{36f}').contains(it);
    text.nfd().filter(|it| !is_accent(it)).nfc().collect()
}

#[test]
fn both_forms_of_an_accent_are_equal_and_differ_from_none() {
    let decomposed = "Le\u{302} Hu\u{300}ng";
    assert!(are_identical(decomposed, "Lê Hùng"));
    assert!(are_equivalent(decomposed, "HÙNG,  Lê"));
    assert!(!are_equivalent(decomposed, "Le Hung"));
    assert_eq!(words(decomposed), ["Lê", "Hùng"]);
    assert_eq!(letters(decomposed), "lêhùng");
    assert_eq!(without_accents(decomposed), "Le Hung");
    // No single character has both of these marks.
    assert_ne!(letters("Ẹ\u{301}"), letters("Ẹ\u{300}"));
}
