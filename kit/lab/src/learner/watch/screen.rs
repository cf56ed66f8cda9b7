//! The watch's terminal: its keys, its signals, and its text.

use crate::report::terminal::{self, KeyReader};
use course::{Error, MAKE, Result};
use labos::signal::{self, SIGHUP, SIGINT, SIGTERM};
use std::io::{self, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicI32, Ordering};
use std::thread::sleep;
use std::time::Duration;

/// How often to check the keys, the sources and the running program.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Clears the screen and the scrollback buffer, and moves the cursor to the top.
const CLEAR: &str = "\x1b[2J\x1b[3J\x1b[H";

const ESCAPE: u8 = 0x1b;
const BACKSPACE: u8 = 0x08;
const DELETE: u8 = 0x7f;

pub(crate) enum Input {
    Key(u8),
    CtrlC,
    /// The watch has the terminal again, after Ctrl-Z and `fg`.
    Resumed,
    /// Another program asks the watch to end, or the terminal is gone.
    End,
}

pub(crate) struct Screen {
    keys: KeyReader,
    /// The highest signal that has arrived, or 0. Only Ctrl-C is ever taken back.
    signal: Arc<AtomicI32>,
}

impl Screen {
    pub(crate) fn open() -> Result<Screen> {
        let no_keys = course::translated(&format!(
            "lab watch needs a terminal; {MAKE} test-2A MODE=sim runs the tests once"
        ));
        let keys = KeyReader::begin().ok_or(no_keys).map_err(Error::usage)?;
        let signal = Arc::new(AtomicI32::new(0));
        let noted = Arc::clone(&signal);
        signal::watch(&[SIGINT, SIGTERM, SIGHUP], move |signal| {
            noted.fetch_max(if signal == SIGINT { SIGINT } else { SIGTERM }, Ordering::SeqCst);
        })?;
        Ok(Screen { keys, signal })
    }

    /// Does not wait.
    pub(crate) fn input(&self) -> Option<Input> {
        if self.forget_ctrl_c() {
            Some(Input::CtrlC)
        } else if self.signal.load(Ordering::SeqCst) == SIGTERM {
            Some(Input::End)
        } else if self.keys.resume() {
            Some(Input::Resumed)
        } else {
            self.keys.pressed().map(Input::Key)
        }
    }

    /// Returns whether Ctrl-C was pressed.
    pub(crate) fn forget_ctrl_c(&self) -> bool {
        self.signal.compare_exchange(SIGINT, 0, Ordering::SeqCst, Ordering::SeqCst).is_ok()
    }

    /// Waits for a word and Enter. The word is empty if the learner gives up.
    pub(crate) fn read_word(&self) -> io::Result<String> {
        let mut word = String::new();
        loop {
            match self.input() {
                Some(Input::Key(b'\n' | b'\r')) => return Ok(word),
                Some(Input::Key(BACKSPACE | DELETE)) => {
                    add(if word.pop().is_some() { "\x08 \x08" } else { "" })?;
                }
                Some(Input::Key(key)) if key.is_ascii_alphanumeric() => {
                    word.push(key.into());
                    add(&word[word.len() - 1..])?;
                }
                Some(Input::Key(ESCAPE) | Input::CtrlC | Input::End | Input::Resumed) => {
                    // An arrow key sends Escape and then letters, which must not count as keys.
                    while self.keys.pressed().is_some() {}
                    return Ok(String::new());
                }
                Some(Input::Key(_)) => {}
                None => sleep(POLL_INTERVAL),
            }
        }
    }
}

pub(crate) fn replace(text: &str) -> io::Result<()> {
    add(&format!("{CLEAR}{text}"))
}

/// Replaces the text with which the screen ends. The cursor is in its last row.
pub(crate) fn replace_end(old: &str, new: &str) -> io::Result<()> {
    let up = "\x1b[A".repeat(terminal::screen().rows(old).saturating_sub(1));
    add(&format!("\r{up}\x1b[J{new}"))
}

pub(crate) fn add(text: &str) -> io::Result<()> {
    let mut output = io::stdout();
    output.write_all(text.as_bytes())?;
    output.flush()
}
