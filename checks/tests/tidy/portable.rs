//! What a student runs reaches the operating system only through std and `labos`, and advises only
//! commands that every system has.

use checks::tree::{Source, assert_tidy, sources};

const PORTABLE_CRATES: [&str; 6] =
    ["kit/course", "kit/harness", "kit/lab", "kit/labdisk", "kit/upgrade", "staff/handout"];

const OF_ONE_SYSTEM: [&str; 16] = [
    "\"/dev/null",
    "\"/dev/stdin",
    "\"/proc",
    "\"/tmp",
    "(unix",
    "(windows",
    ".canonicalize(",
    "consts::OS",
    "libc::",
    "rlimit::",
    "rustix::",
    "signal_hook::",
    "std::os::",
    "target_os",
    "wait4::",
    "windows_sys::",
];

const TARGETS: &str = "beyond clean finish help hint hunt keep learn list log merge next picture \
    replay shrink sim solution stress tasks test upgrade watch {command {}";

/// The one file that knows how a command begins.
const ADVICE: &str = "kit/course/src/advice.rs";

#[test]
fn the_students_programs_are_portable() {
    assert_tidy(sources().iter().flat_map(not_portable).collect());
}

fn not_portable(source: &Source) -> Vec<String> {
    let path = &source.path;
    let is_checked = source.is("rs") && PORTABLE_CRATES.iter().any(|it| path.starts_with(it));
    let is_test = path.iter().any(|part| part == "tests" || part == "tests.rs");
    if !is_checked || is_test || path.ends_with(ADVICE) {
        return Vec::new();
    }
    let code = source.lines().take_while(|(_, line)| !["#[test]", "mod tests {"].contains(line));
    let mut findings = Vec::new();
    for (number, line) in code.filter(|(_, line)| !line.trim_start().starts_with("//")) {
        if OF_ONE_SYSTEM.iter().any(|words| line.contains(words)) {
            findings.push(source.finding(number, "this differs between systems: use labos"));
        }
        if TARGETS.split(' ').any(|target| line.contains(&format!("make {target}"))) {
            findings.push(source.finding(number, "Windows has no make: use course::MAKE"));
        }
    }
    findings
}

#[test]
fn only_the_code_of_these_crates_is_checked() {
    let count = |path, text: &str| not_portable(&Source::new(path, text)).len();
    for line in ["use std::os::unix::fs;", "#[cfg(not(windows))]", "\"run make sim-2A\""] {
        assert_eq!(count("kit/lab/src/a.rs", line), 1, "{line}");
        assert_eq!(count("kit/lab/src/a.rs", &format!("// {line}\n#[test]\n{line}")), 0);
        assert_eq!(count("kit/labos/src/a.rs", line), 0);
    }
    assert_eq!(count("kit/lab/src/a.rs", "\"make room, and run {MAKE} sim\""), 0);
}
