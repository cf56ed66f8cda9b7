//! In a class's handout, finds the code that grading would refuse, which fails the tests, and the
//! changes that it would ignore, which get a warning. Nobody grades any other tree.

use crate::report::color::Colors;
use crate::report::text::printable;
use course::{MAKE, Part, RunVerdict, root};
use labos::files::with_slashes;
use serde::Serialize;
use sources::{Finding, MAX_SOURCE_BYTES, MAX_SOURCE_FILES, Originals, Problem};

/// How many lines follow the heading in a summary, which has to fit on a small screen.
const SUMMARY_LINES: usize = 3;

pub(crate) fn findings() -> Vec<Finding> {
    if Originals::read(root()).is_of_class() { sources::check(root()) } else { Vec::new() }
}

/// Returns the errors and the verdict, if grading would refuse a crate that these parts use.
pub(crate) fn refusal<'p>(
    findings: &[Finding],
    parts: impl Iterator<Item = &'p Part>,
    colors: Colors,
) -> Option<String> {
    let crates = Vec::from_iter(parts.flat_map(Part::student_crates));
    let is_used = |finding: &Finding| crates.iter().any(|name| finding.file.starts_with(name));
    let mut refused = findings.to_vec();
    refused
        .retain(|it| it.problem.is_refused() && (is_used(it) || it.problem == Problem::TooLarge));
    if refused.is_empty() {
        return None;
    }
    let lines: String = refused.iter().map(line).collect();
    Some(format!(
        "error: a class does not allow this (docs/start-here.md#what-you-may-change):\n{lines}{}\
         {}  grading would give this code no points\n",
        remedy(&refused),
        colors.paint(RunVerdict::Fail, RunVerdict::Fail)
    ))
}

/// Lists all warnings after an empty line. The text is empty if there are none.
pub(crate) fn all_warnings() -> String {
    let findings = findings();
    if findings.is_empty() {
        return String::new();
    }
    let lines: String = findings.iter().map(line).collect();
    format!("\n{}{lines}{}", heading(&findings), remedy(&findings))
}

/// Lists the first warnings, and counts the others. The text is empty if there are none.
pub(crate) fn first_warnings(findings: &[Finding]) -> String {
    let mut lines: Vec<String> = findings.iter().map(line).collect();
    if lines.len() > SUMMARY_LINES {
        let more = lines.split_off(SUMMARY_LINES - 1).len();
        lines.push(format!("  ... and {more} more; `{MAKE} next` lists all\n"));
    }
    if lines.is_empty() {
        return String::new();
    }
    heading(findings).to_owned() + &lines.concat() + remedy(findings)
}

fn heading(findings: &[Finding]) -> &'static str {
    match findings.iter().any(|finding| finding.problem.is_refused()) {
        true => "warning grading would give this code no points (docs/start-here.md):\n",
        false => "warning grading would ignore these changes (docs/start-here.md):\n",
    }
}

fn line(Finding { file, line, problem }: &Finding) -> String {
    let line = line.map(|line| format!(":{line}")).unwrap_or_default();
    let file = with_slashes(file);
    format!("  {}\n", printable(&format!("{}{line}: {}", file.display(), describe(problem).1)))
}

/// Returns further lines for a habit from Go that also fails the tests.
fn remedy(findings: &[Finding]) -> &'static str {
    let is_process_of_worker = |finding: &Finding| {
        let Problem::Hidden(path) = &finding.problem else { return false };
        path.starts_with("std::process") && finding.file.starts_with("mr")
    };
    if !findings.iter().any(is_process_of_worker) {
        return "";
    }
    "  All workers are threads of one process, so std::process can also fail a test.\n  \
     To end a worker, return from `worker`. For an id, use a random number.\n"
}

/// Returns the stable id of a problem, and a sentence about it.
fn describe(problem: &Problem) -> (&'static str, String) {
    match problem {
        Problem::Static => ("static", "this static can change; use a field instead".into()),
        Problem::Unsafe => ("unsafe", "unsafe is not allowed".into()),
        Problem::Hidden(path) => ("hidden", format!("{path} is not allowed outside unit tests")),
        Problem::AddedCrate(name) => {
            ("crate", format!("grading does not provide the crate {name}"))
        }
        Problem::UnusedCrate(name) => {
            ("unused-crate", format!("remove {name}, or move it to [dev-dependencies]"))
        }
        Problem::Includes(path) => ("include", format!("grading leaves out {}", path.display())),
        Problem::Script => ("script", "a source may not begin with #!".into()),
        Problem::Link => ("link", "links are not allowed; copy the file".into()),
        Problem::TooLarge => {
            let mib = MAX_SOURCE_BYTES >> 20;
            ("size", format!("the sources exceed {MAX_SOURCE_FILES} files or {mib} MiB"))
        }
        Problem::Changed => ("changed", "grading uses the original of this file".into()),
        Problem::BuildScript => ("build-script", "grading does not run build scripts".into()),
    }
}

/// A warning in the results for other programs.
#[derive(Debug, Serialize)]
pub(crate) struct WarningJson {
    id: &'static str,
    file: String,
    line: Option<usize>,
    /// Whether grading refuses the code. Otherwise, it ignores a change.
    refused: bool,
    what: String,
}

impl From<&Finding> for WarningJson {
    fn from(Finding { file, line, problem }: &Finding) -> WarningJson {
        let ((id, what), file) = (describe(problem), with_slashes(file).display().to_string());
        WarningJson { id, file, line: *line, refused: problem.is_refused(), what }
    }
}

#[test]
fn a_summary_has_at_most_four_lines_of_warnings() {
    let at = |line| Finding { file: "a.rs".into(), line: Some(line), problem: Problem::Unsafe };
    let of = |count| first_warnings(&(1..=count).map(at).collect::<Vec<_>>());
    assert_eq!(of(0), "");
    assert!(of(3).ends_with("\n  a.rs:3: unsafe is not allowed\n"), "{}", of(3));
    assert_eq!(
        of(4),
        "warning grading would give this code no points (docs/start-here.md):\n  \
         a.rs:1: unsafe is not allowed\n  a.rs:2: unsafe is not allowed\n  \
         ... and 2 more; `make next` lists all\n"
    );
}

#[test]
fn a_worker_that_uses_its_process_gets_the_remedy() {
    let has_remedy = |file: &str, path: &'static str| {
        let finding =
            Finding { file: file.into(), line: None, problem: Problem::Hidden(path.into()) };
        first_warnings(&[finding]).contains("return from `worker`")
    };
    assert!(has_remedy("mr/src/worker.rs", "std::process"));
    assert!(!has_remedy("mr/src/worker.rs", "std::fs"));
    assert!(!has_remedy("raft/src/lib.rs", "std::process"));
}
