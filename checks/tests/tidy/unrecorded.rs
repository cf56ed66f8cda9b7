//! The code that runs in a test's world synchronizes only through labrt, so that a record has every
//! race. An exception says above its line why no run depends on it.

use checks::tree::{Source, assert_tidy, sources};

/// The code that runs in a test's world, apart from labrt and the students' crates.
const CHECKED: [&str; 11] = [
    "kit/clients/src",
    "kit/harness/src",
    "kit/hunt/src",
    "kit/labdisk/src",
    "kit/linear/src/stamps.rs",
    "kit/plain/std/src/sync/",
    "kit/invariants/src",
    "kit/trace/src",
    "labgob/src",
    "labrpc/src",
    "tests",
];

/// The starts of the paths whose code never runs in a recorded world.
const NEVER_RECORDED: [&str; 5] = [
    "kit/harness/src/graded/shrink",
    "kit/harness/src/graded/simulated.rs",
    "kit/harness/src/process",
    "labrpc/src/tcp",
    "labrpc/src/connection",
];

const EXCEPTION: &str = "// Off the record: ";

/// The start of a path, and the names after it that synchronize or read a clock. Without names,
/// all of them do. `Once` and `OnceLock` are allowed, because all threads get the same value.
const UNRECORDED: [(&str, &[&str]); 6] = [
    ("std::sync::", &["atomic", "Barrier", "Condvar", "mpsc", "Mutex", "RwLock"]),
    ("core::sync::", &[]),
    ("std::thread::", &["Builder", "park", "scope", "sleep", "spawn"]),
    ("std::time::", &["Instant", "SystemTime"]),
    ("parking_lot::", &[]),
    ("crossbeam_channel::", &[]),
];

#[test]
fn a_record_misses_no_synchronization_of_the_kit() {
    assert_tidy(sources().iter().flat_map(unrecorded).collect());
}

fn unrecorded(source: &Source) -> Vec<String> {
    let path = source.path.to_string_lossy();
    let is_test =
        path.ends_with("tests.rs") || path.contains("/tests/") && !path.starts_with("tests");
    let is_checked = CHECKED.iter().any(|start| path.starts_with(start))
        && !NEVER_RECORDED.iter().any(|start| path.starts_with(start));
    if !source.is("rs") || is_test || !is_checked {
        return Vec::new();
    }
    let what = format!(
        "a record would miss this: use labrt or `labrt::record`, or explain it with `{EXCEPTION}`"
    );
    let lines: Vec<&str> = source.text.lines().take_while(|line| *line != "mod tests {").collect();
    let is_excused = |at: usize| at > 0 && lines[at - 1].trim_start().starts_with(EXCEPTION);
    let found = (0..lines.len()).filter(|at| synchronizes(&lines[*at..]) && !is_excused(*at));
    found.map(|at| source.finding(at + 1, &what)).collect()
}

/// Whether a path that begins in the first of these lines is one that a record would miss.
fn synchronizes(lines: &[&str]) -> bool {
    let code = lines[0].split("//").next().unwrap_or_default();
    let is_import = code.trim_start().starts_with("use ");
    if is_import && code.trim() == "use std::thread;" {
        return true;
    }
    UNRECORDED.iter().any(|(start, names)| {
        let Some((_, rest)) = code.split_once(start) else { return false };
        // An import may go on in the next lines.
        let end = lines.iter().position(|line| line.ends_with(';')).filter(|_| is_import);
        let more = &lines[1..=end.unwrap_or(0)];
        let is_in_name = |character: char| character.is_alphanumeric() || character == '_';
        let mut words = [rest]
            .into_iter()
            .chain(more.iter().copied())
            .flat_map(|it| it.split(|it| !is_in_name(it)));
        names.is_empty() || words.any(|word| names.contains(&word))
    })
}

#[test]
fn only_unexplained_synchronization_in_a_world_is_found() {
    let count = |path, text| unrecorded(&Source::new(path, text)).len();
    for text in [
        "use std::sync::{Arc, Mutex};",
        "use std::sync::{\n    Arc,\n    RwLock,\n};",
        "use std::sync::atomic::AtomicU64;",
        "use std::thread;",
        "let now = std::time::Instant::now();",
        "// A reason.\nuse parking_lot::Mutex;",
    ] {
        assert_eq!(count("labrpc/src/a.rs", text), 1, "{text}");
        assert_eq!(count("kit/lab/src/a.rs", text) + count("labrpc/src/a/tests.rs", text), 0);
    }
    for text in [
        "use std::sync::{Arc, OnceLock};\nuse labrt::sync::Mutex;",
        "use std::time::Duration;",
        "// Off the record: only a report reads it.\nuse std::sync::Mutex;",
        "// Not std::sync::Mutex.",
        "#[cfg(test)]\nmod tests {\n    use std::sync::Mutex;\n}",
    ] {
        assert_eq!(count("labrpc/src/a.rs", text), 0, "{text}");
    }
}
