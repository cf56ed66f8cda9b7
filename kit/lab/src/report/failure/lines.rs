//! The lines of a report: a column of labels, and wrapped text next to it.

use crate::text::{padded, printable, printable_up_to, wrapped};

/// The width of the column of labels.
pub(super) const LABEL_WIDTH: usize = 11;

/// The maximum number of characters in a sentence.
const MAX_SENTENCE_CHARS: usize = 900;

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

    pub fn text(&self) -> String {
        self.lines.concat()
    }

    pub(super) fn len(&self) -> usize {
        self.lines.len()
    }

    pub(super) fn followed_by(mut self, other: Lines) -> Lines {
        self.lines.extend(other.lines);
        self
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

    /// Adds lines that keep their layout. If they take more than `most` lines, the last line says
    /// how many are left out.
    pub(super) fn add_preformatted<'l>(
        &mut self,
        lines: impl Iterator<Item = &'l str>,
        most: usize,
    ) {
        let mut left: Vec<&str> = lines.collect();
        left.reverse();
        let end = self.lines.len() + most;
        while let Some(line) = left.pop() {
            let before = self.lines.len();
            let line = printable(line);
            let text = line.trim_start();
            // A line keeps its own indentation.
            let indent = 4 + line.len() - text.len();
            self.wrap(text, [indent, indent + 4].map(|indent| " ".repeat(indent)));
            if self.lines.len() + usize::from(!left.is_empty()) > end {
                self.lines.truncate(before);
                let more = left.len() + 1;
                self.lines.push(format!("    ... and {more} more lines in report.txt\n"));
                return;
            }
        }
    }

    /// Adds wrapped text. `first` begins the first line, and `others` begins all other lines.
    fn wrap(&mut self, text: &str, [first, others]: [String; 2]) {
        let lines = wrapped(text, self.width, [&first, &others]).into_iter();
        self.lines.extend(lines.map(|line| line + "\n"));
    }
}
