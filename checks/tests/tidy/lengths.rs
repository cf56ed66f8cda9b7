//! No line has more than 100 columns, no function more than 70 lines, no file more than 400.
//! The tests of a part may have 800 lines.
//! (rustfmt does not break comments and strings. Clippy's limit would apply to students as well.)

use checks::tree::{Source, assert_tidy, sources};
use std::path::PathBuf;

const COLUMNS: usize = 100;
const FUNCTION_LINES: usize = 70;
const FILE_LINES: usize = 400;

/// The graded tests of a part share one file, and so do its step tests. Each test is read alone.
const PART_TEST_LINES: usize = 800;

#[test]
fn lines_functions_and_files_are_short() {
    assert_tidy(sources().iter().flat_map(too_long).collect());
}

fn too_long(source: &Source) -> Vec<String> {
    let lines: Vec<&str> = source.text.lines().collect();
    let code = ["rs", "toml", "sh", "mk", "yml", "js", "css", "html"];
    let is_code = source.path.ends_with("Makefile") || code.iter().any(|it| source.is(it));
    // These contain passages of pages.
    let is_code = is_code && !source.path.to_string_lossy().contains("/edits/guide");
    let is_rust = source.is("rs");
    let mut findings = Vec::new();
    let mut add = |at: usize, length: usize, limit: usize, unit: &str, advice: &str| {
        if length > limit {
            let what = format!("{length} {unit} (limit {limit}): {advice}");
            findings.push(source.finding(at + 1, what));
        }
    };
    for (at, line) in lines.iter().enumerate().filter(|_| is_code) {
        // An inline table of TOML must stay whole, and so must a line that `make help` prints.
        if !["{", "@echo "].iter().any(|it| line.trim_start().starts_with(it)) {
            add(at, line.chars().count(), COLUMNS, "columns", "break the line");
        }
        if is_rust && is_function(line) {
            add(at, function_lines(&lines[at..]), FUNCTION_LINES, "lines", "divide the function");
        }
    }
    // This solution is one file on purpose, like those of many students.
    if is_rust && !source.path.starts_with("staff/zoo/correct/plain-mutex") {
        let in_crate: PathBuf = source.path.with_extension("").iter().skip(1).collect();
        let is_graded = source.path.starts_with("tests") && in_crate.iter().any(|it| it == "tests");
        let is_of_part = is_graded || in_crate.starts_with("src/steps");
        let limit = if is_of_part { PART_TEST_LINES } else { FILE_LINES };
        add(limit, lines.len(), limit, "lines", "divide the file");
    }
    findings
}

/// Whether a line is the first of a function.
fn is_function(line: &str) -> bool {
    let is_qualifier =
        |word: &str| word.starts_with("pub") || ["const", "unsafe", "extern"].contains(&word);
    let before = line.split_once("fn ").map(|(before, _)| before);
    before.is_some_and(|before| before.split_whitespace().all(is_qualifier))
}

/// Returns the length of the function that starts at the first of these lines. The code is
/// formatted, so the function ends with the first closing brace or semicolon that is not indented
/// more than its first line.
fn function_lines(lines: &[&str]) -> usize {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let is_end = |line: &&str| {
        !line.is_empty() && indent(line) <= indent(lines[0]) && line.ends_with(['}', ';'])
    };
    lines.iter().position(is_end).map_or(lines.len(), |end| end + 1)
}

#[test]
fn what_is_longer_than_its_limit_is_found() {
    let found = |path: &str, text: String| too_long(&Source::new(path, &text));
    let wide = |columns: usize| format!("//{}\n", "–".repeat(columns - 2));
    let columns = "a.rs:2: 101 columns (limit 100): break the line";
    assert_eq!(found("a.rs", wide(100) + &wide(101)), [columns]);
    assert_tidy(found("a.md", wide(101)));
    let function = |lines| {
        format!("impl A {{\n    pub fn a(\n    ) {{\n{}    }}\n}}\n", "        b;\n".repeat(lines))
    };
    assert_tidy(found("a.rs", function(67)));
    let lines = "a.rs:2: 71 lines (limit 70): divide the function";
    assert_eq!(found("a.rs", function(68)), [lines]);
    assert_tidy(found("a.rs", "fn a();\n".repeat(400)));
    assert_eq!(found("a.rs", "fn a();\n".repeat(401)).len(), 1);
    assert_tidy(found("raft/src/steps/a.rs", "fn a();\n".repeat(800)));
    assert_eq!(found("raft/src/steps/a.rs", "fn a();\n".repeat(801)).len(), 1);
    assert_tidy(found("tests/a-tests/tests/part_2b.rs", "fn a();\n".repeat(800)));
    assert_eq!(found("tests/a-tests/src/lib.rs", "fn a();\n".repeat(401)).len(), 1);
    assert_eq!(found("kit/lab/src/learner/steps.rs", "fn a();\n".repeat(401)).len(), 1);
}
