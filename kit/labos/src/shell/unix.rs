//! sh, and the shells that are like it.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;
use std::process::Command;

/// Whether a machine that can build Rust usually has make and sh.
pub const HAS_MAKE: bool = true;

/// The usual debuggers, each with the words that go before a program and its arguments.
pub const DEBUGGERS: [(&str, &str); 2] = [("gdb", "rust-gdb --args"), ("lldb", "rust-lldb --")];

/// Returns a text as one word.
pub fn quoted(word: &str) -> String {
    match super::is_plain(word) {
        true => word.to_owned(),
        false => format!("'{}'", word.replace('\'', r"'\''")),
    }
}

/// Returns a line that sets variables for only one command.
pub fn with_variables(variables: &[(&str, String)], command: &str) -> String {
    let settings = variables.iter().map(|(name, value)| format!("{name}={} ", quoted(value)));
    settings.collect::<String>() + command
}

/// Returns the words that the shell makes of a text, or `None` if the shell cannot read it.
pub fn expanded(text: &OsStr) -> Option<Vec<OsString>> {
    let script = OsString::from_iter([OsStr::new("printf '%s\\0' "), text]);
    let output = Command::new("sh").arg("-c").arg(script).output().ok()?;
    let words = output.stdout.strip_suffix(b"\0").filter(|_| output.status.success())?;
    Some(words.split(|byte| *byte == 0).map(|word| OsStr::from_bytes(word).to_owned()).collect())
}

/// The files that an argument stands for. The shell has already expanded any pattern.
pub fn files_in_argument(argument: OsString) -> Vec<OsString> {
    vec![argument]
}
