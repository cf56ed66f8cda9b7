//! The terminal on Linux and macOS.

use super::Size;
use rustix::process::getpgrp;
use rustix::stdio::{stderr, stdin, stdout};
use rustix::termios::{
    LocalModes, OptionalActions, Termios, tcgetattr, tcgetpgrp, tcgetwinsize, tcsetattr,
};
use std::env;
use std::os::fd::BorrowedFd;

/// The size of the terminal behind the standard output.
pub fn size() -> Option<Size> {
    let size = tcgetwinsize(stdout()).ok()?;
    Some(Size { columns: size.ws_col.into(), rows: size.ws_row.into() })
}

/// Lets the terminal obey the codes for colours and for the cursor. Returns whether it can.
pub fn enable_escape_codes() -> bool {
    env::var_os("TERM").is_some_and(|terminal| terminal != "dumb")
}

/// Whether the system speaks Chinese, without saying so in the environment.
pub fn is_chinese_by_default() -> bool {
    false
}

/// Keeps the terminal from showing typed control characters, such as `^C`.
pub fn hide_control_characters() -> Option<ChangedMode> {
    ChangedMode::without(stderr(), LocalModes::ECHOCTL)
}

/// Lets the standard input return keys as they are pressed, without showing them.
pub fn read_single_keys() -> Option<ChangedMode> {
    ChangedMode::without(stdin(), LocalModes::ICANON | LocalModes::ECHO)
}

/// Restores the settings of a terminal when it is dropped.
#[derive(Debug)]
pub struct ChangedMode {
    terminal: BorrowedFd<'static>,
    before: Termios,
    removed: LocalModes,
}

impl ChangedMode {
    /// Returns `None` if there is no terminal whose settings can be changed.
    fn without(terminal: BorrowedFd<'static>, modes: LocalModes) -> Option<ChangedMode> {
        let before = tcgetattr(terminal).ok()?;
        let mut settings = before.clone();
        settings.local_modes.remove(modes);
        apply_settings(terminal, &settings);
        Some(ChangedMode { terminal, before, removed: modes })
    }

    /// Changes the mode again if a shell has reset it, as after Ctrl-Z and `fg`. Returns whether it
    /// did.
    pub fn renew(&self) -> bool {
        let Ok(mut settings) = tcgetattr(self.terminal) else { return false };
        let is_reset = settings.local_modes.intersects(self.removed);
        settings.local_modes.remove(self.removed);
        is_reset && apply_settings(self.terminal, &settings)
    }
}

impl Drop for ChangedMode {
    fn drop(&mut self) {
        apply_settings(self.terminal, &self.before);
    }
}

/// Returns whether it succeeded.
fn apply_settings(terminal: BorrowedFd, settings: &Termios) -> bool {
    // The system would suspend a background process that tries this.
    tcgetpgrp(terminal).is_ok_and(|foreground| foreground == getpgrp())
        && tcsetattr(terminal, OptionalActions::Now, settings).is_ok()
}
