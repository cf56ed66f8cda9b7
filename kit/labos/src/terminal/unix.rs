//! The terminal on Linux and macOS.

use super::Size;
use crate::succeeded;
use libc::{STDERR_FILENO, STDIN_FILENO, STDOUT_FILENO, tcflag_t, termios};
use std::os::fd::RawFd;
use std::{env, fmt, mem};

/// The size of the terminal behind the standard output.
pub fn size() -> Option<Size> {
    let mut size = libc::winsize { ws_row: 0, ws_col: 0, ws_xpixel: 0, ws_ypixel: 0 };
    // SAFETY: this request writes only a `winsize`.
    succeeded(unsafe { libc::ioctl(STDOUT_FILENO, libc::TIOCGWINSZ, &raw mut size) }).ok()?;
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
    ChangedMode::without(STDERR_FILENO, libc::ECHOCTL)
}

/// Lets the standard input return keys as they are pressed, without showing them.
pub fn read_single_keys() -> Option<ChangedMode> {
    ChangedMode::without(STDIN_FILENO, libc::ICANON | libc::ECHO)
}

/// Restores the settings of a terminal when it is dropped.
pub struct ChangedMode {
    terminal: RawFd,
    before: termios,
    removed: tcflag_t,
}

impl ChangedMode {
    /// Returns `None` if there is no terminal whose settings can be changed.
    fn without(terminal: RawFd, removed: tcflag_t) -> Option<ChangedMode> {
        let mode = ChangedMode { terminal, before: settings_of(terminal)?, removed };
        mode.renew();
        Some(mode)
    }

    /// Changes the mode again if a shell has reset it, as after Ctrl-Z and `fg`. Returns whether it
    /// did.
    pub fn renew(&self) -> bool {
        let Some(mut settings) = settings_of(self.terminal) else { return false };
        let is_reset = settings.c_lflag & self.removed != 0;
        settings.c_lflag &= !self.removed;
        is_reset && apply_settings(self.terminal, &settings)
    }
}

impl fmt::Debug for ChangedMode {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("ChangedMode").finish_non_exhaustive()
    }
}

impl Drop for ChangedMode {
    fn drop(&mut self) {
        apply_settings(self.terminal, &self.before);
    }
}

fn settings_of(terminal: RawFd) -> Option<termios> {
    // SAFETY: all zeros are a valid `termios`, and the call writes only to it.
    unsafe {
        let mut settings = mem::zeroed();
        succeeded(libc::tcgetattr(terminal, &raw mut settings)).ok().map(|()| settings)
    }
}

/// Returns whether it succeeded. The system would suspend a background process that tries this.
fn apply_settings(terminal: RawFd, settings: &termios) -> bool {
    // SAFETY: the calls only read the settings.
    unsafe {
        libc::tcgetpgrp(terminal) == libc::getpgrp()
            && libc::tcsetattr(terminal, libc::TCSANOW, settings) == 0
    }
}
