//! The console of Windows.

use super::Size;
use crate::succeeded;
use std::io::{self, stdin, stdout};
use std::os::windows::io::AsRawHandle;
use windows_sys::Win32::System::Console::{
    CONSOLE_SCREEN_BUFFER_INFO, ENABLE_ECHO_INPUT, ENABLE_LINE_INPUT,
    ENABLE_VIRTUAL_TERMINAL_PROCESSING, GetConsoleMode, GetConsoleScreenBufferInfo, SetConsoleMode,
};

#[link(name = "kernel32")]
unsafe extern "system" {
    /// The module of windows-sys that has this function takes long to compile.
    safe fn GetUserDefaultUILanguage() -> u16;
}

pub fn size() -> Option<Size> {
    let mut screen = CONSOLE_SCREEN_BUFFER_INFO::default();
    // SAFETY: the call checks the handle, and the result has a valid place.
    succeeded(unsafe { GetConsoleScreenBufferInfo(stdout().as_raw_handle(), &mut screen) }).ok()?;
    let window = screen.srWindow;
    Some(Size {
        columns: (window.Right - window.Left + 1).try_into().ok()?,
        rows: (window.Bottom - window.Top + 1).try_into().ok()?,
    })
}

pub fn enable_escape_codes() -> bool {
    change_mode(stdout(), |mode| mode | ENABLE_VIRTUAL_TERMINAL_PROCESSING).is_ok()
}

pub fn is_chinese_by_default() -> bool {
    const WITHOUT_REGION: u16 = 0x3ff;
    const CHINESE: u16 = 4;
    GetUserDefaultUILanguage() & WITHOUT_REGION == CHINESE
}

/// The console shows no key until a program reads it.
pub fn hide_control_characters() -> Option<ChangedMode> {
    None
}

pub fn read_single_keys() -> Option<ChangedMode> {
    let before = change_mode(stdin(), |mode| mode & !(ENABLE_LINE_INPUT | ENABLE_ECHO_INPUT));
    Some(ChangedMode { before: before.ok()? })
}

#[derive(Debug)]
pub struct ChangedMode {
    before: u32,
}

impl ChangedMode {
    /// No shell takes the console from a running program.
    pub fn renew(&self) -> bool {
        false
    }
}

impl Drop for ChangedMode {
    fn drop(&mut self) {
        let _ = change_mode(stdin(), |_| self.before);
    }
}

/// Returns the earlier mode.
fn change_mode(stream: impl AsRawHandle, change: impl Fn(u32) -> u32) -> io::Result<u32> {
    let mut mode = 0;
    // SAFETY: the calls check the handle, and the result has a valid place.
    unsafe {
        succeeded(GetConsoleMode(stream.as_raw_handle(), &mut mode))?;
        succeeded(SetConsoleMode(stream.as_raw_handle(), change(mode)))?;
    }
    Ok(mode)
}
