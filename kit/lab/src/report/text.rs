//! Formats text for a terminal: labelled lines, shortened paths, and the output of a solution or a
//! test, which may contain anything.

use course::Simulated;
use std::borrow::Cow;
use std::env;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use textwrap::core::{Word, display_width};
use textwrap::{Options, WordSeparator, WordSplitter, wrap};

/// A line that the solution or the test printed is truncated after this many characters.
const LINE_WIDTH: usize = 400;

/// Returns a line with a label: `  seed     417`.
pub(crate) fn labelled(label: &str, value: &str) -> String {
    format!("  {label:<9}{}\n", printable(value))
}

/// Whether a line belongs to a backtrace: `  12: core::ops::function` or `     at src/lib.rs:7`.
pub(crate) fn is_backtrace_line(line: &str) -> bool {
    let indented = line.trim_start();
    let number = indented.split_once(": ").map(|(number, _)| number.parse::<u32>().is_ok());
    line.starts_with("  ") && (number == Some(true) || indented.starts_with("at "))
}

/// Removes the control characters from a line, and truncates it.
pub(crate) fn printable(line: &str) -> Cow<'_, str> {
    printable_up_to(line, LINE_WIDTH)
}

/// Removes the control characters from a line, and truncates it at `limit` characters.
pub(crate) fn printable_up_to(line: &str, limit: usize) -> Cow<'_, str> {
    let fits = line.chars().nth(limit).is_none();
    if fits && !line.contains(char::is_control) {
        return Cow::Borrowed(line);
    }
    let mut text: String = line.replace('\t', "    ");
    text.retain(|character| !character.is_control());
    if text.chars().nth(limit).is_some() {
        text = text.chars().take(limit).chain("...".chars()).collect();
    }
    Cow::Owned(text)
}

/// Removes the control characters from a text, except line breaks and tabs. A solution's output
/// could otherwise move the cursor, clear the screen or set the terminal's title.
pub(crate) fn without_controls(text: &str) -> String {
    text.replace(|character: char| character.is_control() && !"\n\t".contains(character), "")
}

/// Breaks text between words into lines of at most `width` columns. `first` begins the first line,
/// and `others` begins all other lines. A longer word gets its own line, because a path or a
/// command that is broken in two is useless.
pub(crate) fn wrapped(text: &str, width: usize, [first, others]: [&str; 2]) -> Vec<String> {
    let options = Options::new(width)
        .initial_indent(first)
        .subsequent_indent(others)
        .word_separator(WordSeparator::Custom(words))
        .word_splitter(WordSplitter::NoHyphenation)
        .break_words(false);
    wrap(text, options).into_iter().map(Cow::into_owned).collect()
}

/// Chinese has no spaces, so each of its characters begins a word, except in a path or a setting.
fn words(line: &str) -> Box<dyn Iterator<Item = Word<'_>> + '_> {
    let mut words = Vec::new();
    let mut offset = 0;
    for word in WordSeparator::AsciiSpace.find_words(line) {
        let mut rest = &line[offset..offset + word.word.len() + word.whitespace.len()];
        offset += rest.len();
        let is_ideograph = |character: char| ('\u{4e00}'..='\u{9fff}').contains(&character);
        while let Some((start, _)) = rest.char_indices().skip(1).find(|it| is_ideograph(it.1))
            && !word.word.contains(['/', '='])
        {
            words.push(Word::from(&rest[..start]));
            rest = &rest[start..];
        }
        words.push(Word::from(rest));
    }
    Box::new(words.into_iter())
}

/// Keeps only the last digits of each very long number, such as a random command. A number just
/// below 2^64 stays, because it shows a subtraction that has wrapped around.
pub(crate) fn with_short_numbers(text: &str) -> String {
    const MIN_DIGITS: usize = 15;
    const KEPT_DIGITS: usize = 4;
    let is_in_word = |character: char| character.is_alphanumeric() || "_-/=.\"".contains(character);
    let shorten = |piece: &str| {
        let word = piece.trim_end_matches(|last| last == '.' || !is_in_word(last));
        match word.parse::<u64>() {
            Ok(number) if word.len() >= MIN_DIGITS && number < u64::MAX - u64::from(u32::MAX) => {
                format!("..{}", &piece[word.len() - KEPT_DIGITS..])
            }
            _ => piece.to_owned(),
        }
    };
    text.split_inclusive(|character| !is_in_word(character)).map(shorten).collect()
}

/// Appends spaces up to a width in columns. A Chinese character takes two.
pub(crate) fn padded(text: &str, width: usize) -> String {
    format!("{text}{}", " ".repeat(width.saturating_sub(display_width(text))))
}

/// `1 test`, `3 tests`.
pub(crate) fn counted(count: impl Display, noun: &str) -> String {
    let count = count.to_string();
    let plural = if count == "1" { "" } else { "s" };
    format!("{count} {noun}{plural}")
}

/// Returns a path as the user would type it in the current directory.
pub(crate) fn short(path: &Path) -> PathBuf {
    let here = env::current_dir().unwrap_or_default();
    labos::files::with_slashes(path.strip_prefix(here).unwrap_or(path))
}

/// Returns a short path for a command.
pub(crate) fn typed(path: &Path) -> String {
    course::path_in_command(&short(path))
}

/// Describes when in virtual time a run ended, and its scheduling policy, if they are known.
pub(crate) fn after(simulated: &Simulated) -> Option<String> {
    let policy = simulated.policy.as_ref().map(|policy| format!(" ({policy})"));
    let seconds = simulated.virtual_seconds?;
    Some(format!("{seconds:.3} s of virtual time{}", policy.unwrap_or_default()))
}

#[test]
fn chinese_is_wrapped_between_characters_but_not_in_a_path_or_before_a_comma() {
    let lines = |text| wrapped(text, 8, ["", ""]);
    assert_eq!(lines("领导者说，你好 ab"), ["领导者", "说，你好", "ab"]);
    assert_eq!(lines("见 场景/很长的名字.txt"), ["见", "场景/很长的名字.txt"]);
    assert_eq!(lines("one two  three"), ["one two", "three"]);
}

#[test]
fn only_long_numbers_that_stand_alone_are_shortened() {
    let short = with_short_numbers("on 7128620591569072039, [5435318765696229128] 在");
    assert_eq!(short, "on ..2039, [..9128] 在");
    let kept = "index 18446744073709551615 of seed-7128620591569072039/ SEED=7128620591569072039";
    assert_eq!(with_short_numbers(kept), kept);
    let own = "0.123456789012345678 tmp.1234567890123456789 \"1234567890123456789\"";
    assert_eq!(with_short_numbers(own), own);
}
