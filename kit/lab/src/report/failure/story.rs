//! Fits the story of a service's failure on the screen.

use super::Lines;
use crate::report::screen::Screen;
use explain::{Finding, Language};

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
            Some(rows) => (self.text("excerpt", rows), self.text(self.label, all)),
            None => (String::new(), self.text(self.label, all)),
        }
    }

    fn text(&self, label: &str, rows: usize) -> String {
        let mut lines = Lines::new(self.width);
        lines.add(label, &self.finding.seen.text(Language::English));
        for row in self.finding.details.iter().filter(|row| row.rank < rows) {
            lines.add(&row.label.text(Language::English), &row.text.text(Language::English));
        }
        lines.text()
    }
}
