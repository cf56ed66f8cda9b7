//! Decides whether a failed build is the submission's fault, and explains it in one line.

use crate::grade::sanitize::one_line;
use crate::work_tree::{BuildFailure, CompileLimits};
use course::{added_dependencies, dependencies, real_dependencies, student_crates};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

/// The limits for compiling a submission. A normal one takes a few seconds and half a GiB.
pub(crate) const SUBMISSION_COMPILE_LIMITS: CompileLimits = CompileLimits {
    time: Duration::from_secs(600),
    cpu_time: Duration::from_secs(60),
    memory_mib: 4096,
};

/// The errors about a crate that was built earlier. They point at the line that uses the crate.
const DAMAGED_BUILD_CODES: [&str; 3] = ["E0460", "E0514", "E0786"];

/// The errors in a source that the compiler may report without a place or a code.
const ERRORS_WITHOUT_PLACE: [&str; 4] = [
    "stream did not contain valid UTF-8",
    "are too big for the target architecture",
    "queries overflow the depth limit",
    "reached the recursion limit",
];

/// What Cargo and the compiler print if the compiler reaches one of the limits that we set. The
/// signals are SIGXCPU and SIGXFSZ. A submission cannot print these, because the errors in its code
/// are on another stream.
const LIMIT_SIGNS: [&str; 5] = [
    "(signal: 24",
    "(signal: 25",
    "memory allocation of",
    "LLVM ERROR: out of memory",
    "std::bad_alloc",
];

const STACK_OVERFLOW_SIGNS: [&str; 2] = ["overflowed its stack", "rustc interrupted by SIGSEGV"];

/// How a submission has caused a build to fail.
#[derive(Debug, PartialEq)]
pub(super) enum Blame {
    /// The compiler's first error, with its place. It is in the student's code, or in tests that
    /// need something which that code lacks.
    Error(String),
    /// The compiler reached a limit. The text is the reason for the student.
    TooExpensive(String),
}

/// Returns `None` if nothing shows that the submission is at fault.
pub(super) fn blame(failure: &BuildFailure) -> Option<Blame> {
    if let Some(error) = failure.errors.iter().find(|error| is_in_submission(error)) {
        return Some(Blame::Error(headline(error)));
    }
    let shows = |signs: &[&str]| signs.iter().any(|sign| failure.said.contains(sign));
    let CompileLimits { cpu_time, memory_mib, .. } = SUBMISSION_COMPILE_LIMITS;
    let reason = if shows(&LIMIT_SIGNS) {
        let seconds = cpu_time.as_secs();
        format!("it takes more than {seconds} s of CPU time or {memory_mib} MiB to compile")
    } else if shows(&STACK_OVERFLOW_SIGNS) {
        String::from("it does not compile: the code overflows the compiler's stack")
    } else {
        return None;
    };
    Some(Blame::TooExpensive(reason))
}

/// Whether an error is about a source of a student's crate or its tests. Errors of the linker and
/// the disk have neither a place nor a code.
pub(crate) fn is_in_submission(error: &Value) -> bool {
    let manifest = Path::new(error["manifest_path"].as_str().unwrap_or_default());
    let package = manifest.parent().and_then(Path::file_name).unwrap_or_default().to_string_lossy();
    let message = &error["message"];
    let code = message["code"]["code"].as_str();
    let text = message["message"].as_str().unwrap_or_default();
    let is_about_source = !message["spans"][0].is_null()
        || code.is_some()
        || ERRORS_WITHOUT_PLACE.iter().any(|known| text.contains(known));
    student_crates().contains(&package.trim_end_matches("-tests"))
        && is_about_source
        && !code.is_some_and(|code| DAMAGED_BUILD_CODES.contains(&code))
}

/// Says in one line why a build failed, whoever is at fault.
pub(super) fn describe(failure: &BuildFailure) -> String {
    let Some(error) = failure.errors.first() else { return one_line(&failure.said) };
    // The last note of a failed link is the linker's own output.
    let notes = error["message"]["children"].as_array();
    let note = notes.and_then(|notes| notes.last()?["message"].as_str()?.lines().next());
    headline(error) + &note.map(|note| format!(": {note}")).unwrap_or_default()
}

/// Returns the first line of an error as the compiler prints it, and its place.
pub(super) fn headline(error: &Value) -> String {
    let mut lines = error["message"]["rendered"].as_str().unwrap_or_default().lines();
    let first = lines.next().unwrap_or("the compiler gave no reason");
    let place = lines.next().and_then(|line| line.trim_start().strip_prefix("--> "));
    place.map_or_else(|| first.to_owned(), |place| format!("{first} ({place})"))
}

/// Returns the explanation of an error for the student. `manifests` contains the submitted
/// manifests, by crate name.
pub(crate) fn explain_compile_error(error: &str, manifests: &BTreeMap<String, String>) -> String {
    if let Some(why) =
        manifests.iter().find_map(|(name, text)| explain_missing_crate(name, text, error))
    {
        return format!("it does not compile: {error}; {why}");
    }
    // This code may compile on the student's own machine, so the message explains the restriction.
    let is_of_ours = ["`std", "`labdisk", "`labrpc", "`labrt", "`log"];
    let is_name = error.starts_with("error[E04") && is_of_ours.iter().any(|it| error.contains(it));
    let is_refused = is_name || ["cannot find macro", "unsafe"].iter().any(|it| error.contains(it));
    let why =
        "; submissions may not use files, the network, processes, the environment or unsafe code";
    format!("it does not compile: {error}{}", if is_refused { why } else { "" })
}

/// Explains why a crate in the student's manifest is missing, if the error is about such a crate.
fn explain_missing_crate(name: &str, manifest: &str, error: &str) -> Option<String> {
    let words: Vec<&str> = error.split(|it: char| !it.is_alphanumeric() && it != '_').collect();
    let is_in_error = |name: &str| words.contains(&name.replace('-', "_").as_str());
    let real = real_dependencies(manifest);
    if let Some((real, what)) = real.iter().find(|(real, _)| is_in_error(real)) {
        return Some(format!("{name}/Cargo.toml names the real {real}, and {what}"));
    }
    let added = added_dependencies(name, manifest);
    let missing = added.iter().find(|added| is_in_error(added))?;
    let allowed = dependencies(name).join(", ");
    Some(format!("{name}/Cargo.toml adds {missing}, but {name} can use only {allowed}"))
}

#[cfg(test)]
mod tests;
