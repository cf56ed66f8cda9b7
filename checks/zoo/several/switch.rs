//! The switches of a design. `ZOO_SWITCHES=one,two` turns bugs and habits on.
// All designs share this file, and a design need not call every function.
#![allow(dead_code)]

use std::fs::OpenOptions;
use std::io::Write;
use std::path::Path;

/// Whether a switch is on. If so, it counts as having fired, so ask only where the answer matters.
pub fn on(name: &str) -> bool {
    let all = std::env::var("ZOO_SWITCHES").unwrap_or_default();
    let is_on = all.split(',').any(|switch| switch == name);
    if is_on {
        record(name);
    }
    is_on
}

/// Returns `other` if a switch is on. It fires only if the two values differ.
pub fn pick<T: PartialEq>(name: &str, usual: T, other: T) -> T {
    if usual != other && on(name) { other } else { usual }
}

/// Writes the time and the thread beside the log of a simulated run.
fn record(name: &str) {
    let log = std::env::var_os("LAB_LOG_FILE");
    let Some(log) = log.filter(|_| labrt::world::simulated()) else { return };
    let at = labrt::world::elapsed().as_secs_f64();
    let thread = labrt::thread::current();
    let server = thread.server().map_or_else(String::new, |server| format!("{server}/"));
    let line = format!("{at} {server}{}\n", thread.name());
    let file = Path::new(&log).with_file_name(format!("fired-{name}.txt"));
    let opened = OpenOptions::new().append(true).create(true).open(file);
    // If this fails, the switch counts as one that never fired.
    let _ = opened.and_then(|mut file| file.write_all(line.as_bytes()));
}
