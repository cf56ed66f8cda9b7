//! The lines of a report: a column of labels, and wrapped text next to it.

use crate::text::{padded, printable, printable_up_to, with_short_numbers, wrapped};

/// The width of the column of labels.
pub(super) const LABEL_WIDTH: usize = 11;

/// The maximum number of characters in a sentence.
const MAX_SENTENCE_CHARS: usize = 900;

/// How the rows of a report are written.
#[derive(Debug, Clone, Copy)]
pub struct Form {
    pub width: usize,
    /// A screen shows only the last digits of long numbers. The whole report shows all.
    pub is_screen: bool,
}

impl Form {
    pub fn labelled(self, label: &str, text: &str) -> Lines {
        let mut lines = Lines::new(self.width);
        lines.add(label, &self.shortened(text));
        lines
    }

    pub fn command(self, label: &str, command: &str) -> Lines {
        let mut lines = Lines::new(self.width);
        lines.command(label, command);
        lines
    }

    /// Returns a row of a list. Its further lines are indented, to tell them from the next row.
    pub fn row(self, label: &str, text: &str) -> Lines {
        let mut lines = Lines::new(self.width);
        let first = padded(&format!("  {label}"), LABEL_WIDTH);
        let text = self.shortened(text);
        lines.wrap(
            &printable_up_to(&text, MAX_SENTENCE_CHARS),
            [first, padded("", LABEL_WIDTH + 2)],
        );
        lines
    }

    /// Returns lines that keep their layout.
    pub fn preformatted<'l>(self, texts: impl Iterator<Item = &'l str>) -> Lines {
        let mut lines = Lines::new(self.width);
        for line in texts {
            let line = self.shortened(&printable(line));
            let text = line.trim_start();
            // A line keeps its own indentation.
            let indent = 4 + line.len() - text.len();
            lines.wrap(text, [indent, indent + 4].map(|indent| " ".repeat(indent)));
        }
        lines
    }

    fn shortened(self, text: &str) -> String {
        if self.is_screen { with_short_numbers(text) } else { text.to_owned() }
    }
}

/// The lines of a report, wrapped as they are added.
#[derive(Debug, Clone)]
pub struct Lines {
    width: usize,
    lines: Vec<String>,
}

impl Lines {
    pub fn new(width: usize) -> Lines {
        Lines { width, lines: Vec::new() }
    }

    /// Adds text after a label, such as `  what     one vote a term: ...`. Long text is wrapped.
    pub fn add(&mut self, label: &str, text: &str) {
        self.add_after(&format!("  {label}"), text);
    }

    /// The number of columns after a label.
    pub fn text_width(&self) -> usize {
        self.width.saturating_sub(LABEL_WIDTH)
    }

    pub fn text(&self) -> String {
        self.lines.concat()
    }

    /// Keeps only the first lines, and marks the cut.
    pub(super) fn truncate(&mut self, count: usize) {
        if self.lines.len() > count {
            self.lines.truncate(count);
            if let Some(last) = self.lines.last_mut() {
                let kept: String = last.chars().take(self.width.saturating_sub(4)).collect();
                *last = format!("{} ...\n", kept.trim_end());
            }
        }
    }

    /// Adds text that the user may copy. It stays on one line, however long it is.
    pub fn command(&mut self, label: &str, text: &str) {
        self.lines.push(format!("{:<LABEL_WIDTH$}{}\n", format!("  {label}"), printable(text)));
    }

    /// Adds text after `before`, which need not be a label.
    pub(super) fn add_after(&mut self, before: &str, text: &str) {
        let indents = [before, ""].map(|before| padded(before, LABEL_WIDTH));
        self.wrap(&printable_up_to(text, MAX_SENTENCE_CHARS), indents);
    }

    /// Adds wrapped text. `first` begins the first line, and `others` begins all other lines.
    fn wrap(&mut self, text: &str, [first, others]: [String; 2]) {
        let lines = wrapped(text, self.width, [&first, &others]).into_iter();
        self.lines.extend(lines.map(|line| line + "\n"));
    }
}
