//! The rows of a report that explain its failure, in reading order. Each has a rank, by which a
//! screen chooses among them. A row is shown whole, or not at all.

use super::Lines;
use crate::report::screen::Screen;
use course::sorted;

/// How much a screen needs a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    /// Even a screen that is too small has it.
    Always,
    Deciding,
    Helpful,
    IfRoom,
    /// Only the whole report has it.
    Never,
}

#[derive(Debug, Default)]
pub struct Conclusion {
    rows: Vec<Row>,
    sections: usize,
}

#[derive(Debug)]
struct Row {
    text: String,
    need: Need,
    section: usize,
    /// Among the rows of a section with the same need, a lower rank is chosen first.
    rank: usize,
}

impl Conclusion {
    /// Adds a row that stands alone.
    pub fn add(&mut self, need: Need, lines: &Lines) {
        self.add_section([(need, 0, lines.text())]);
    }

    /// Adds rows with their needs and ranks. If one of them does not fit, none is shown that is
    /// needed less. So no row appears without its heading.
    pub fn add_section(&mut self, rows: impl IntoIterator<Item = (Need, usize, String)>) {
        let section = self.sections;
        self.sections += 1;
        let row = |(need, rank, text)| Row { text, need, section, rank };
        self.rows.extend(rows.into_iter().map(row));
    }

    pub fn whole(&self) -> String {
        self.rows.iter().map(|row| row.text.as_str()).collect()
    }

    /// Returns the most needed rows that fit.
    pub fn fitted(&self, mut screen: Screen) -> String {
        let mut candidates: Vec<usize> = (0..self.rows.len()).collect();
        sorted::sort_by_key(&mut candidates, |it| (self.rows[*it].need, self.rows[*it].rank));
        let mut is_shown = vec![false; self.rows.len()];
        let mut is_closed = vec![false; self.sections];
        for position in candidates {
            let Row { text, need, section, .. } = &self.rows[position];
            is_closed[*section] |= *need == Need::Never || screen.rows(text) > screen.height;
            if *need == Need::Always || !is_closed[*section] {
                is_shown[position] = true;
                screen = screen.above(text);
            }
        }
        let shown = self.rows.iter().zip(is_shown).filter(|(_, is_shown)| *is_shown);
        shown.map(|(row, _)| row.text.as_str()).collect()
    }
}

#[test]
fn the_most_needed_rows_keep_their_order_and_their_headings() {
    let mut conclusion = Conclusion::default();
    let row = |need, rank, text: &str| (need, rank, format!("{text}\n"));
    conclusion.add_section([row(Need::Helpful, 0, "long\nheading"), row(Need::Helpful, 1, "row")]);
    conclusion.add_section([row(Need::Deciding, 1, "early"), row(Need::Deciding, 0, "late")]);
    conclusion.add_section([row(Need::Always, 0, "again"), row(Need::Never, 0, "seed")]);
    let fitted = |height| conclusion.fitted(Screen { width: 80, height });
    assert_eq!(fitted(0), "again\n");
    assert_eq!(fitted(2), "late\nagain\n");
    assert_eq!(fitted(4), "early\nlate\nagain\n");
    assert_eq!(fitted(99), "long\nheading\nrow\nearly\nlate\nagain\n");
}
