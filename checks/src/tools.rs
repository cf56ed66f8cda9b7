//! Finds the optional tools that some tests need.

use std::path::Path;
use std::process::Command;

/// The names of Chromium on Linux and macOS. Chrome comes first, because Ubuntu lets it use a
/// sandbox, but not the Chromium on GitHub's runners.
const BROWSER_PROGRAMS: [&str; 5] = [
    "google-chrome",
    "google-chrome-stable",
    "chromium",
    "chromium-browser",
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
];

/// Returns the program of a browser that can show the picture, if one is installed.
pub fn find_browser() -> Option<&'static str> {
    BROWSER_PROGRAMS.into_iter().find(|name| answer(Command::new(name).arg("--version")).is_some())
}

/// Whether rust-analyzer is installed, with std's sources. Without them, it knows none of the names
/// in std.
pub fn has_rust_analyzer() -> bool {
    let sysroot = answer(Command::new("rustc").args(["--print", "sysroot"]));
    let sources = sysroot.map(|root| Path::new(&root).join("lib/rustlib/src/rust/library"));
    let version = answer(Command::new("rust-analyzer").arg("--version"));
    version.is_some() && sources.is_some_and(|sources| sources.exists())
}

/// Returns what a program prints, or `None` if it is missing or fails.
pub fn answer(command: &mut Command) -> Option<String> {
    let output = command.output().ok().filter(|output| output.status.success())?;
    Some(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}
