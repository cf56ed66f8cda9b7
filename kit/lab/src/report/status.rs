//! Lines that say what the runner is doing. A terminal shows them only until that work is done, so
//! that they never push a diagnosis off the screen.

use crate::report::text::wrapped;
use labos::terminal::{enable_escape_codes, size};
use std::collections::BTreeMap;
use std::io::{IsTerminal, Write, stderr, stdout};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

/// The columns at the end of a row that stay free, so that an echoed `^C` starts no further row.
const MARGIN: usize = 4;

/// All texts that are on the screen. They are the last rows, so nothing else may print meanwhile.
static SHOWN: Mutex<Shown> = Mutex::new(Shown { texts: BTreeMap::new(), rows: 0 });

struct Shown {
    texts: BTreeMap<u64, String>,
    rows: usize,
}

/// A place for one text, which is erased when this is dropped.
#[derive(Debug)]
pub(crate) struct Status {
    number: u64,
}

impl Status {
    /// Whether the output is a terminal that can erase lines.
    pub(crate) fn is_live() -> bool {
        stdout().is_terminal() && stderr().is_terminal() && enable_escape_codes()
    }

    pub(crate) fn empty() -> Status {
        static NEXT_NUMBER: AtomicU64 = AtomicU64::new(0);
        Status { number: NEXT_NUMBER.fetch_add(1, Ordering::Relaxed) }
    }

    /// Shows a text that only a terminal gets.
    pub(crate) fn show(text: &str) -> Status {
        let status = Status::empty();
        status.draw(Some(text));
        status
    }

    /// Shows a text that a file or a pipe gets too, as a line of standard error.
    pub(crate) fn announce(text: &str) -> Status {
        let status = Status::empty();
        status.update(text);
        status
    }

    /// Replaces the text. A file or a pipe gets another line.
    pub(crate) fn update(&self, text: &str) {
        if Status::is_live() {
            self.draw(Some(text));
        } else {
            let _ = writeln!(stderr(), "{text}");
        }
    }

    /// Prints whole lines to standard error, above the texts that are on the screen.
    pub(crate) fn print_above(lines: &str) {
        if !lines.is_empty() {
            Status::suspend(|| _ = stderr().write_all(lines.as_bytes()));
        }
    }

    /// Takes the texts off the screen while `print` writes whole lines.
    pub(crate) fn suspend(print: impl FnOnce()) {
        let mut shown = SHOWN.lock().unwrap_or_else(PoisonError::into_inner);
        let _ = stderr().write_all(shown.erase().as_bytes());
        print();
        let _ = stderr().write_all(shown.draw(screen()).as_bytes());
    }

    fn draw(&self, text: Option<&str>) {
        if Status::is_live() {
            let mut shown = SHOWN.lock().unwrap_or_else(PoisonError::into_inner);
            let codes = shown.change(self.number, text, screen());
            // A terminal that has gone must not end the command.
            let _ = stderr().write_all(codes.as_bytes());
        }
    }
}

/// Returns the columns and the rows. Some terminals do not report their size.
fn screen() -> (usize, usize) {
    size().filter(|size| size.columns * size.rows > 0).map_or((80, 24), |it| (it.columns, it.rows))
}

impl Drop for Status {
    fn drop(&mut self) {
        self.draw(None);
    }
}

impl Shown {
    /// Sets or removes a text. Returns the output that erases all rows and draws the present ones.
    fn change(&mut self, number: u64, text: Option<&str>, screen: (usize, usize)) -> String {
        let before = match text {
            Some(text) => self.texts.insert(number, text.to_owned()),
            None => self.texts.remove(&number),
        };
        if before.as_deref() == text { String::new() } else { self.erase() + &self.draw(screen) }
    }

    fn erase(&self) -> String {
        // Row by row, because tmux saves the screen in its history if one code erases all of it.
        vec!["\r\x1b[K"; self.rows].join("\x1b[A")
    }

    /// Draws only the last rows that fit, because a row above the screen could not be erased.
    fn draw(&mut self, (columns, height): (usize, usize)) -> String {
        let width = columns.saturating_sub(MARGIN).max(1);
        let lines = self.texts.values().flat_map(|text| text.lines());
        let rows = Vec::from_iter(lines.flat_map(|line| wrapped(line, width, ["", ""])));
        self.rows = rows.len().min(height);
        rows[rows.len() - self.rows..].join("\n")
    }
}

#[test]
fn each_change_erases_exactly_the_rows_that_were_drawn() {
    let mut shown = Shown { texts: BTreeMap::new(), rows: 0 };
    let mut change = |number, text| shown.change(number, text, (7 + MARGIN, 3));
    assert_eq!(change(2, None), "");
    assert_eq!(change(1, Some("one two three")), "one two\nthree");
    assert_eq!(change(2, Some("4 of 9")), "\r\x1b[K\x1b[A\r\x1b[Kone two\nthree\n4 of 9");
    assert_eq!(change(1, None), "\r\x1b[K\x1b[A\r\x1b[K\x1b[A\r\x1b[K4 of 9");
    assert_eq!(change(2, None), "\r\x1b[K");
    assert_eq!(change(3, Some("a\nb\nc\nd")), "b\nc\nd");
}
