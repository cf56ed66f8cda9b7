//! Fits the story of a service's failure on the screen.

use super::Lines;
use crate::language::{language_of_user, say};
use crate::report::screen::Screen;
use explain::Finding;

/// With fewer rows, a story is not worth its heading.
const MIN_ROWS: usize = 2;

pub struct Story {
    label: &'static str,
    finding: Finding,
    width: usize,
}

impl Story {
    pub fn new(label: &'static str, finding: &Finding, width: usize) -> Story {
        Story { label, finding: finding.clone(), width }
    }

    /// Returns the most important rows that fit. If some are missing, also returns the whole.
    pub fn fitted(&self, screen: Screen) -> (String, String) {
        let all = self.finding.details.len();
        let fits = |rows: &usize| screen.rows(&self.text(self.label, *rows)) <= screen.height;
        match (MIN_ROWS.min(all)..=all).rev().find(fits) {
            Some(rows) if rows == all => (self.text(self.label, all), String::new()),
            // The label says that rows are missing, and takes no line of its own.
            Some(rows) => (self.text(&say!("excerpt", "节选"), rows), self.text(self.label, all)),
            None => (String::new(), self.text(self.label, all)),
        }
    }

    fn text(&self, label: &str, rows: usize) -> String {
        let language = language_of_user();
        let mut lines = Lines::new(self.width);
        lines.add(label, &self.finding.seen.text(language));
        for row in self.finding.details.iter().filter(|row| row.rank < rows) {
            lines.add(&row.label.text(language), &row.text.text(language));
        }
        lines.text()
    }
}
