//! The screen as data: how many rows a text takes, and how many are left for a report.

use textwrap::core::display_width;

/// The rows that follow all output: the error line of `make`, and the shell's prompt.
const ROWS_AFTER_OUTPUT: usize = 2;

/// The part of a terminal that is still visible when the command has ended.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Screen {
    pub width: usize,
    /// The number of rows that the output may use.
    pub height: usize,
    /// The width at which a terminal wraps the text, or `None` for a file or a pipe.
    pub wraps_at: Option<usize>,
}

impl Screen {
    /// Returns a screen of this size that is not known to be a terminal.
    pub(crate) fn new(width: usize, height: Option<usize>) -> Screen {
        let height = height.unwrap_or(usize::MAX).saturating_sub(ROWS_AFTER_OUTPUT);
        Screen { width, height, wraps_at: None }
    }

    /// Counts the rows that a text takes. The terminal wraps long lines. Colors take no space.
    pub(crate) fn rows(self, text: &str) -> usize {
        text.lines().map(|line| display_width(line).div_ceil(self.width).max(1)).sum()
    }

    /// Returns what is left of the screen if the output ends with this text.
    pub(crate) fn above(self, text: &str) -> Screen {
        Screen { height: self.height.saturating_sub(self.rows(text)), ..self }
    }
}

#[test]
fn wrapped_and_empty_lines_count_and_colors_do_not() {
    let screen = Screen::new(4, Some(24));
    assert_eq!(screen.rows("\x1b[1;31mFAIL\x1b[0m\n\n12345\n"), 4);
    assert_eq!(screen.above("12345\n").height, 20);
}
