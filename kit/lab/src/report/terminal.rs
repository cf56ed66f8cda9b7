//! The size of the screen, and the keys.

use crate::report::screen::Screen;
use labos::terminal::{ChangedMode, enable_escape_codes, read_single_keys, size};
use std::env;
use std::io::{IsTerminal, Read, stdin, stdout};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::Duration;

/// The width if the output is not a terminal.
const DEFAULT_WIDTH: usize = 100;

const FAILURE_COLUMNS: usize = 80;
const FAILURE_ROWS: usize = 30;
const MIN_FAILURE_ROWS: usize = 24;

/// The watch draws each screen over the last one, so nothing scrolls.
pub(crate) static IS_WATCHING: AtomicBool = AtomicBool::new(false);

/// The number of characters per line of the standard output, from `COLUMNS` or the terminal.
pub(crate) fn width() -> usize {
    known_width().unwrap_or(DEFAULT_WIDTH)
}

fn known_width() -> Option<usize> {
    let asked = env::var("COLUMNS").ok().and_then(|width| width.parse().ok());
    let terminal = || size().map(|size| size.columns);
    asked.or_else(terminal).filter(|width| *width > 0)
}

/// The screen for a failure and its summary. A large terminal or a file gets no more rows. A small
/// one gets no fewer than a classic terminal, because it scrolls.
pub(crate) fn screen_of_failure() -> Screen {
    let usual = Screen::new(known_width().unwrap_or(FAILURE_COLUMNS), Some(FAILURE_ROWS));
    let rows = if IS_WATCHING.load(Relaxed) { 0 } else { MIN_FAILURE_ROWS };
    let least = Screen::new(usual.width, Some(rows));
    let screen = screen();
    Screen { width: usual.width, height: screen.height.clamp(least.height, usual.height), ..screen }
}

/// The screen for a text that may scroll, and that should not be wider than this.
pub(crate) fn screen_up_to(most: usize) -> Screen {
    Screen { wraps_at: screen().wraps_at, ..Screen::new(width().min(most), None) }
}

/// The screen of the standard output. Its height comes from `LINES` or the terminal.
pub(crate) fn screen() -> Screen {
    let asked = env::var("LINES").ok().and_then(|height| height.parse().ok());
    let terminal = || size().map(|size| size.rows);
    let height = asked.or_else(terminal).filter(|height| *height > 0);
    let wraps_at = known_width().filter(|_| stdout().is_terminal() && enable_escape_codes());
    Screen { wraps_at, ..Screen::new(width(), height) }
}

/// Reads keys as they are pressed, without showing them, until this value is dropped.
#[derive(Debug)]
pub(crate) struct KeyReader {
    terminal: ChangedMode,
    pressed: Receiver<u8>,
}

impl KeyReader {
    /// Returns `None` if standard input or standard output is not a terminal.
    pub(crate) fn begin() -> Option<KeyReader> {
        let terminal = stdout().is_terminal().then(read_single_keys)??;
        enable_escape_codes();
        let (sender, pressed) = channel();
        // This thread waits for the next key until the process ends.
        thread::spawn(move || {
            loop {
                let keys = stdin().lock().bytes().map_while(Result::ok);
                keys.map_while(|key| sender.send(key).ok()).for_each(drop);
                // Ctrl-Z on Windows looks like the end of the input.
                thread::sleep(Duration::from_millis(100));
            }
        });
        Some(KeyReader { terminal, pressed })
    }

    /// Takes the terminal back from a shell, as after Ctrl-Z and `fg`. Returns whether it had to.
    pub(crate) fn resume(&self) -> bool {
        self.terminal.renew()
    }

    /// Returns the next key if one was pressed. Does not wait for it.
    pub(crate) fn pressed(&self) -> Option<u8> {
        self.pressed.try_recv().ok()
    }
}
