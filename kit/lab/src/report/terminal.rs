//! The terminal: its size and its keys. While the live display is drawn, the terminal must not
//! write `^C` into it. That would move the cursor, and the display would erase the wrong lines.

use crate::report::screen::Screen;
use rustix::process::getpgrp;
use rustix::termios::{
    LocalModes, OptionalActions, Termios, tcgetattr, tcgetpgrp, tcgetwinsize, tcsetattr,
};
use std::env;
use std::io::{IsTerminal, Read, Stderr, Stdin, stderr, stdin, stdout};
use std::os::fd::AsFd;
use std::sync::mpsc::{Receiver, channel};
use std::thread;

/// The width if the output is not a terminal.
const DEFAULT_WIDTH: usize = 100;

/// The number of characters per line of the standard output, from `COLUMNS` or the terminal.
pub fn width() -> usize {
    let asked = env::var("COLUMNS").ok().and_then(|width| width.parse().ok());
    let terminal = || tcgetwinsize(stdout()).ok().map(|size| usize::from(size.ws_col));
    asked.or_else(terminal).filter(|width| *width > 0).unwrap_or(DEFAULT_WIDTH)
}

/// The screen of the standard output. Its height comes from `LINES` or the terminal.
pub fn screen() -> Screen {
    let asked = env::var("LINES").ok().and_then(|height| height.parse().ok());
    let terminal = || tcgetwinsize(stdout()).ok().map(|size| usize::from(size.ws_row));
    Screen::new(width(), asked.or_else(terminal).filter(|height| *height > 0))
}

/// Turns off some modes of a terminal until this value is dropped.
#[derive(Debug)]
pub struct DisabledTerminalModes<T: AsFd> {
    terminal: T,
    before: Termios,
}

impl<T: AsFd> DisabledTerminalModes<T> {
    /// Returns `None` if there is no terminal whose settings can be changed.
    fn begin(terminal: T, modes: LocalModes) -> Option<DisabledTerminalModes<T>> {
        let before = tcgetattr(&terminal).ok()?;
        let mut settings = before.clone();
        settings.local_modes.remove(modes);
        apply_settings(&terminal, &settings);
        Some(DisabledTerminalModes { terminal, before })
    }
}

impl<T: AsFd> Drop for DisabledTerminalModes<T> {
    fn drop(&mut self) {
        apply_settings(&self.terminal, &self.before);
    }
}

/// Keeps the terminal from showing typed control characters until the result is dropped.
pub fn hide_control_characters() -> Option<DisabledTerminalModes<Stderr>> {
    DisabledTerminalModes::begin(stderr(), LocalModes::ECHOCTL)
}

/// Reads keys as they are pressed, without showing them, until this value is dropped.
#[derive(Debug)]
pub struct KeyReader {
    _terminal: DisabledTerminalModes<Stdin>,
    pressed: Receiver<u8>,
}

impl KeyReader {
    /// Returns `None` if standard input or standard output is not a terminal.
    pub fn begin() -> Option<KeyReader> {
        let modes = LocalModes::ICANON | LocalModes::ECHO;
        let _terminal =
            stdout().is_terminal().then(|| DisabledTerminalModes::begin(stdin(), modes))??;
        let (sender, pressed) = channel();
        // This thread waits for the next key until the process ends.
        thread::spawn(move || {
            let keys = stdin().lock().bytes().map_while(Result::ok);
            keys.map_while(|key| sender.send(key).ok()).for_each(drop);
        });
        Some(KeyReader { _terminal, pressed })
    }

    /// Returns the next key if one was pressed. Does not wait for it.
    pub fn pressed(&self) -> Option<u8> {
        self.pressed.try_recv().ok()
    }
}

/// Changes the settings of the terminal behind a stream.
fn apply_settings(terminal: impl AsFd, settings: &Termios) {
    // The system would suspend a background process that tries this.
    if tcgetpgrp(&terminal).is_ok_and(|foreground| foreground == getpgrp()) {
        // If this fails, the output only looks worse.
        let _ = tcsetattr(&terminal, OptionalActions::Now, settings);
    }
}
