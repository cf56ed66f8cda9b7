//! Reads from a screen which source lines its diagnosis underlines.

use checks::reports::excerpt::has_label;

#[derive(Debug, PartialEq)]
pub struct MarkedLine<'s> {
    pub file: &'s str,
    pub number: usize,
}

/// Whether the headline of a failure begins with `race:`.
pub fn claims_race(screen: &str) -> bool {
    let is_headline = |row: &&str| has_label(row, "error");
    let mut headlines = screen.lines().filter(is_headline).filter_map(|row| row.split_once(": "));
    headlines.any(|(_, headline)| headline.starts_with("race:"))
}

/// Returns the quoted lines that are underlined. The lines around them are only context.
pub fn marked_lines(screen: &str) -> Vec<MarkedLine<'_>> {
    let mut marked = Vec::new();
    let mut file = None;
    let mut quoted = None;
    for row in screen.lines().map(str::trim_start) {
        if let Some(place) = row.strip_prefix("--> ").or(row.strip_prefix("::: ")) {
            file = place.split(':').next();
        } else if let Some((margin, text)) = row.split_once('|') {
            if let Ok(number) = margin.trim().parse() {
                quoted = file.map(|file| MarkedLine { file, number });
            } else if margin.is_empty() && text.trim_start().starts_with(['^', '-']) {
                marked.extend(quoted.take());
            }
        }
    }
    marked
}

#[test]
fn only_underlined_lines_are_marked() {
    let screen = "\
error: race: `b` ran between two lines of `a`
  --> a.rs:9:1
   |
 8 | let is_due = run(|state| state.is_due());
 9 | if is_due {
   | ^^ cause
  ::: b.rs:30:1
30 | wake();
   | ---- cause
   = between 1 and 2, `c` took the lock at c.rs:5
";
    let first = MarkedLine { file: "a.rs", number: 9 };
    let second = MarkedLine { file: "b.rs", number: 30 };
    assert_eq!(marked_lines(screen), [first, second]);
    assert!(claims_race(screen));
    assert!(!claims_race("error: deadlock: no race: two threads wait\n"));
}
