//! Turns a file into lines of plain words, however it was typed and saved.

use std::borrow::Cow;

/// A line that is not empty, without its comment.
#[derive(Debug)]
pub(super) struct Line {
    /// The number of the line, from 1.
    pub(super) number: usize,
    pub(super) text: String,
}

impl Line {
    fn words(&self) -> Vec<&str> {
        self.text.split_whitespace().collect()
    }

    /// Returns the number before a step, as in `2 elect A` or `2. elect A`, and the step's words.
    pub(super) fn numbered_words(&self) -> (Option<usize>, Vec<&str>) {
        let rest = self.text.trim_start_matches(|next: char| next.is_ascii_digit());
        let step = rest.strip_prefix(['.', ')', ':', '、', '。', ' ', '\t']).unwrap_or_default();
        match self.text[..self.text.len() - rest.len()].parse() {
            Ok(number) if !step.is_empty() => (Some(number), step.split_whitespace().collect()),
            _ => (None, self.words()),
        }
    }
}

/// Returns the lines that have content, and the number of the line after the last one.
pub(super) fn split(text: &str) -> (Vec<Line>, usize) {
    let text = without_colors(text).replace("\r\n", "\n");
    let text: String = text.chars().filter_map(plain_character).collect();
    let line = |(line, number): (&str, usize)| {
        let content = line.split('#').next().unwrap_or_default().trim();
        // Markdown puts these marks around code.
        let has_content = !content.is_empty() && !content.starts_with("```");
        has_content.then(|| Line { number, text: content.to_owned() })
    };
    (text.lines().zip(1..).filter_map(line).collect(), text.lines().count() + 1)
}

/// Removes the codes for colours, which a report has if it was saved from a terminal.
fn without_colors(text: &str) -> String {
    let mut pieces = text.split("\x1b[");
    let mut plain = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let rest = piece.trim_start_matches(|next: char| next.is_ascii_digit() || next == ';');
        plain += rest.strip_prefix('m').unwrap_or(piece);
    }
    plain
}

/// Replaces the full-width characters of East Asian keyboards, and drops invisible characters.
fn plain_character(character: char) -> Option<char> {
    match character {
        '！'..='～' => char::from_u32(u32::from(character) - u32::from('！') + u32::from('!')),
        '\r' => Some('\n'),
        '\u{1a}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}' => None,
        '\n' => Some(character),
        _ if character.is_whitespace() => Some(' '),
        _ => Some(character),
    }
}

/// Decodes UTF-8, or UTF-16 with a byte order mark. Other bytes become U+FFFD, which does no harm
/// in a comment.
pub fn decode(bytes: &[u8]) -> Cow<'_, str> {
    encoding_rs::UTF_8.decode(bytes).0
}
