//! Says why a build failed. Only an error that the compiler reports in the student's code, or in
//! code that uses it, counts against the student.

use crate::report::text::short;
use crate::run::contract::unmet_lines;
use crate::run::imports;
use course::{Error, Exit, cargo_messages, student_crates};
use serde_json::Value;
use std::path::Path;
use std::process::Output;

/// The compiler's codes for a library on the disk that is damaged or comes from another compiler.
const DAMAGED_BUILD_CODES: [&str; 3] = ["E0460", "E0514", "E0786"];

/// Explains a failed run of Cargo, whose standard output has the compiler's messages as JSON.
pub(crate) fn explain(output: &Output, target: &Path) -> Error {
    let errors: Vec<Value> = cargo_messages(&output.stdout).filter(is_error_in_source).collect();
    let mut packages = errors.iter().filter_map(package_folder);
    if packages.clone().any(uses_students_code) {
        let message = students_error(&output.stdout) + &imports::advice(&errors);
        return Error { exit: Exit::NotBuilt, message };
    }
    Error::kit_fault(match packages.next() {
        Some(package) => format!(
            "{} does not compile, but it is not your code: undo any change to it, or get the \
             handout again",
            short(package).display()
        ),
        None => course::full_disk_message(target)
            .unwrap_or_else(|| machines_error(&String::from_utf8_lossy(&output.stderr))),
    })
}

/// A failure of the linker or of the disk is an error too, but it has no place in a source.
fn is_error_in_source(line: &Value) -> bool {
    let message = &line["message"];
    let code = message["code"]["code"].as_str();
    let notes = message["children"].as_array().into_iter().flatten();
    let has_place = notes.chain([message]).any(|part| part["spans"][0].is_object());
    let is_damaged = code.is_some_and(|code| DAMAGED_BUILD_CODES.contains(&code));
    message["level"] == "error" && (has_place || code.is_some()) && !is_damaged
}

fn package_folder(line: &Value) -> Option<&Path> {
    Path::new(line["manifest_path"].as_str()?).parent()
}

/// The tests and `raftlab` do not compile if the student's crates lack something.
fn uses_students_code(package: &Path) -> bool {
    let name = package.file_name().unwrap_or_default().to_string_lossy();
    name == "raftlab" || student_crates().contains(&name.trim_end_matches("-tests"))
}

fn students_error(messages: &[u8]) -> String {
    let lines = unmet_lines(messages);
    if lines.is_empty() {
        return String::from("your code does not compile: see above");
    }
    let what = "your code lacks something that the tests use";
    format!("{what}, which causes the errors above:\n  {}", lines.join("\n  "))
}

fn machines_error(printed: &str) -> String {
    let no_error = "the compiler reported no error in your code";
    // Cargo names a signal only in its text: "(signal: 9, SIGKILL: kill)".
    let signal =
        printed.rsplit_once("(signal: ").and_then(|(_, rest)| rest.split([':', ')']).next());
    match signal {
        Some(signal) => format!(
            "{no_error}, but was ended by signal {signal}: if memory is short, close other \
             programs, or set CARGO_BUILD_JOBS=1"
        ),
        None => format!(
            "the build failed, but {no_error}: see above, and check the network, the disk and the \
             memory (CARGO_BUILD_JOBS=1 needs less)"
        ),
    }
}
