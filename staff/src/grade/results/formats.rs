//! Formats a grade for its student and for other programs: a Markdown page, JUnit XML, and the
//! results that Gradescope expects.

use crate::grade::results::sheet::{Grade, PartGrade, TestGrade};
use course::{Result, format_points};
use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};
use serde_json::{Value, json};
use std::fmt::Write;

pub(crate) fn to_markdown(grade: &Grade) -> String {
    let mut text = format!(
        "# {}: {}\n",
        escape_markdown(&grade.name),
        format_score(grade.score, grade.possible)
    );
    if let Some(reason) = grade.reason.as_ref().filter(|_| !grade.is_corrected()) {
        text += &format!("\n{}", reason_line(grade.score, reason));
        return text;
    }
    let mut last_output = None;
    for part in &grade.parts {
        let (name, title) = (&part.part, &part.title);
        let _ =
            write!(text, "\n## {name}, {title}: {}\n\n", format_score(part.score, part.possible));
        text.extend(upload_line(part).filter(|_| grade.student.is_some()));
        text.extend(correction_line(part).map(|line| line + "\n\n"));
        if let Some(reason) = &part.reason {
            text += &reason_line(part.score, reason);
            // The parts of a lab share their build.
            if part.compiler_output.as_deref() != last_output {
                last_output = part.compiler_output.as_deref();
                text.extend(last_output.map(code_block));
            }
            continue;
        }
        text += "| test | points | runs that passed | what went wrong |\n|---|---:|---:|---|\n";
        for test in &part.tests {
            let TestGrade { title, passed, runs, what, .. } = test;
            let what = escape_table_cell(what.as_deref().unwrap_or_default());
            let score = format_points(test.score);
            let _ = writeln!(
                text,
                "| {} | {score} | {passed} of {runs} | {what} |",
                escape_table_cell(title)
            );
        }
        for record in part.tests.iter().filter_map(|test| test.record.as_ref()) {
            let advice = "With the code that you handed in, this repeats a failed run";
            let _ = writeln!(text, "\n{advice}: `make replay RECORD={record}`");
        }
        text.extend(part.tests.iter().filter_map(report_section));
    }
    text
}

fn upload_line(part: &PartGrade) -> Option<String> {
    let upload = part.upload.as_ref()?;
    let late = if upload.is_late() { ", which was late" } else { "" };
    Some(format!("Graded from {}{late}.\n\n", escape_markdown(&upload.list())))
}

fn correction_line(part: &PartGrade) -> Option<String> {
    Some(match part.corrected.filter(|it| it.from != part.score)?.from {
        Some(from) => format!("The staff have changed these points from {}.", format_points(from)),
        None => String::from("The staff have set these points."),
    })
}

fn report_section(test: &TestGrade) -> Option<String> {
    let report = code_block(test.report.as_ref()?);
    Some(format!("\n### {}\n{report}", escape_markdown(&test.title)))
}

/// Returns a block of Markdown that no line of the text can end.
fn code_block(text: &str) -> String {
    let fence = "`".repeat(most_backticks(text).max(2) + 1);
    format!("\n{fence}text\n{text}\n{fence}\n")
}

/// Returns the length of the longest run of backticks.
fn most_backticks(text: &str) -> usize {
    text.split(|character| character != '`').map(str::len).max().unwrap_or_default()
}

fn reason_line(score: Option<f64>, reason: &str) -> String {
    let label = if score.is_some() { "No test was run" } else { "The points are not known" };
    format!("{label}: {}\n", escape_markdown(reason))
}

/// JUnit XML, with a suite for each part.
pub(crate) fn to_junit(grade: &Grade) -> Result<String> {
    let mut report = Report::new(grade.name.clone());
    for part in &grade.parts {
        let mut suite = TestSuite::new(part.part.clone());
        if part.score.is_none() {
            let mut status = TestCaseStatus::non_success(NonSuccessKind::Error);
            status.set_message(explain_part(part)).set_description(explain_part(part));
            suite.add_test_case(TestCase::new(part.title.clone(), status));
        }
        for test in &part.tests {
            let mut status = TestCaseStatus::success();
            if !test.has_passed() {
                status = TestCaseStatus::non_success(NonSuccessKind::Failure);
                // GitLab shows the text of the element, and other programs show its `message`
                // attribute.
                status.set_message(explain_test(part, test));
                status.set_description(explain_in_full(part, test));
            }
            let mut case = TestCase::new(test.test.clone(), status);
            case.set_classname(part.part.clone());
            suite.add_test_case(case);
        }
        report.add_test_suite(suite);
    }
    Ok(report.to_string().map_err(|error| error.to_string())?)
}

/// `results.json` of a Gradescope autograder. If the points are unknown, it has no score. The
/// exception is an upload that the student can correct, because Gradescope needs a score to show
/// the reason.
pub(crate) fn to_gradescope(grade: &Grade) -> Value {
    if grade.score.is_none() {
        let mut results = json!({ "output": grade.why_not_run(), "output_format": "text" });
        if grade.needs_review {
            results["score"] = 0.0.into();
        }
        return results;
    }
    let test = |entry: ScoreEntry| {
        json!({
            "name": entry.name,
            "score": entry.score,
            "max_score": entry.possible,
            "status": if entry.passed { "passed" } else { "failed" },
            "output": entry.explanation,
            "output_format": "text",
        })
    };
    json!({
        "score": grade.score,
        "output": grade.reason.as_deref().unwrap_or_default(),
        // Otherwise, text in angle brackets would disappear like an HTML tag.
        "output_format": "text",
        "test_output_format": "text",
        "tests": score_entries(grade).map(test).collect::<Vec<_>>(),
    })
}

/// A test, or a part that counts as a whole.
struct ScoreEntry {
    name: String,
    score: Option<f64>,
    possible: f64,
    passed: bool,
    explanation: String,
}

/// Returns an entry for each test. A part that counts as a whole has a single entry.
fn score_entries(grade: &Grade) -> impl Iterator<Item = ScoreEntry> {
    grade.parts.iter().flat_map(|part| {
        let whole = ScoreEntry {
            name: format!("{}: {}", part.part, part.title),
            score: part.score,
            possible: part.possible,
            passed: part.has_passed(),
            explanation: explain_part(part),
        };
        let entry = |test: &TestGrade| ScoreEntry {
            name: test.title.clone(),
            score: Some(test.score),
            possible: test.possible,
            passed: test.has_passed(),
            explanation: explain_in_full(part, test),
        };
        match part.tests.iter().all(|test| test.possible == 0.0) {
            true => vec![whole],
            false => part.tests.iter().map(entry).chain(correction_entry(part)).collect(),
        }
    })
}

/// With this entry, the tests of a corrected part add up to its points.
fn correction_entry(part: &PartGrade) -> Option<ScoreEntry> {
    Some(ScoreEntry {
        name: format!("{}: correction", part.part),
        score: Some(part.score? - part.corrected?.from?),
        possible: 0.0,
        passed: true,
        explanation: correction_line(part)?,
    })
}

/// Explains why a part did not pass, using its first test that failed.
fn explain_part(part: &PartGrade) -> String {
    let first = part.tests.iter().find(|test| !test.has_passed());
    let of_test = first.map(|test| format!("{}: {}", test.title, explain_in_full(part, test)));
    of_test.or_else(|| part.reason.clone()).unwrap_or_default()
}

/// Adds the test's report to its line. The first test of a part has the compiler's errors.
fn explain_in_full(part: &PartGrade, test: &TestGrade) -> String {
    let line = explain_test(part, test);
    let errors = part.compiler_output.as_ref().filter(|_| part.tests.first() == Some(test));
    match test.report.as_ref().or(errors) {
        Some(details) => format!("{line}\n\n{details}"),
        None => line,
    }
}

/// Explains in one line why some runs of a test did not pass.
fn explain_test(part: &PartGrade, test: &TestGrade) -> String {
    let TestGrade { passed, runs, what, .. } = test;
    match (&part.reason, what) {
        (Some(reason), _) => reason.clone(),
        (None, None) => format!("{passed} of {runs} runs passed"),
        (None, Some(what)) => format!("{passed} of {runs} runs passed: {what}"),
    }
}

fn format_score(score: Option<f64>, possible: f64) -> String {
    let Some(score) = score else { return String::from("not graded") };
    format!("{} of {} points", format_points(score), format_points(possible))
}

fn escape_table_cell(text: &str) -> String {
    escape_markdown(text).replace('|', "\\|")
}

/// Escapes text for a line of Markdown. Text that could be taken for HTML or Markdown syntax, such
/// as a generic type in a compiler error, becomes code, where every character is literal.
fn escape_markdown(text: &str) -> String {
    let text = text.replace(['\n', '\r'], " ");
    if !["<", "&", "*", "](", "\\"].iter().any(|sign| text.contains(sign)) {
        return text;
    }
    // The fence must be longer than any run of backticks in the text.
    let fence = "`".repeat(most_backticks(&text) + 1);
    let blank = if text.starts_with('`') || text.ends_with('`') { " " } else { "" };
    format!("{fence}{blank}{text}{blank}{fence}")
}

#[cfg(test)]
mod tests;
