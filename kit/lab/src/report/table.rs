//! The table of many runs: how often each test failed, how certain that rate is, and what failed.

use crate::report::color::Colors;
use crate::report::one_run::excused_lines;
use crate::report::text::printable;
use crate::run::results::{FailureGroup, TestResults};
use course::{Mode, RunVerdict, sorted};
use std::fmt::Write;

/// On average, one confidence interval in twenty does not contain the true rate.
const SIGNIFICANCE_LEVEL: f64 = 0.05;

/// The number of standard deviations on each side of the mean that corresponds to
/// [`SIGNIFICANCE_LEVEL`].
const Z_SCORE: f64 = 1.96;

/// A table of at least this width also says how long the runs took.
const MIN_WIDTH_WITH_TIMES: usize = 100;

/// At most this many kinds of failures are listed per test.
const MAX_LISTED_KINDS: usize = 10;

/// Returns a line for each test, then the failures, grouped by cause. If `columns` is small, the
/// table leaves out how long the runs took.
pub(crate) fn table(
    tests: &[TestResults],
    has_rates: bool,
    colors: Colors,
    columns: usize,
) -> String {
    let width = tests.iter().map(|test| test.name.len()).max().unwrap_or(0);
    let is_wide = columns >= MIN_WIDTH_WITH_TIMES;
    let rate = if has_rates { "failure rate (95 % bounds)" } else { "" };
    let times = if is_wide { "  seconds, mean ± sd    max" } else { "" };
    let heading = format!("{:<width$}         runs  failed  {rate:<26}{times}", "test");
    let mut text = heading.trim_end().to_owned() + "\n";
    for test in tests {
        text += &test_row(test, has_rates, width, is_wide);
    }
    if is_wide && tests.iter().any(|test| test.mode == Mode::Sim) {
        text += "(simulated: the seconds are virtual)\n";
    }
    text += &tests.iter().map(uncounted_runs_notes).collect::<String>();
    for test in tests {
        let mut failures: Vec<&FailureGroup> = test.failures.iter().collect();
        sorted::sort_by_key(&mut failures, |failures| (u64::MAX - failures.count, failures.first));
        for failures in failures.iter().take(MAX_LISTED_KINDS) {
            text += &failures_line(test, failures, colors);
        }
        if failures.len() > MAX_LISTED_KINDS {
            let more = failures.len() - MAX_LISTED_KINDS;
            let _ = writeln!(text, "... and {more} more kinds of failures in {}", test.name);
        }
    }
    text
}

fn test_row(test: &TestResults, has_rates: bool, width: usize, is_wide: bool) -> String {
    let TestResults { name, mode, failed, .. } = test;
    let (mode, runs) = (mode.to_string(), with_thousands_separators(test.counted_runs()));
    let failure_rate_text =
        if has_rates { failure_rate_text(*failed, test.counted_runs()) } else { String::new() };
    let mut text =
        format!("{name:<width$}  {mode:<3} {runs:>7}  {failed:>6}  {failure_rate_text:<27}");
    if let Some((mean, deviation, most)) = test.seconds.summary().filter(|_| is_wide) {
        let _ = write!(text, "  {mean:>11.1} ± {deviation:<5.1}  {most:>5.1}");
    }
    text.trim_end().to_owned() + "\n"
}

/// Mentions the runs that are missing from the numbers of a test.
fn uncounted_runs_notes(test: &TestResults) -> String {
    let TestResults { name, busy, first_busy, given_up, runs, .. } = test;
    let mut text = String::new();
    if *given_up {
        let why = if runs.iter().any(course::Run::is_over_budget) {
            "a run used up its budget"
        } else {
            "its processes kept crashing"
        };
        let _ = writeln!(text, "{name}: skipped the remaining runs, because {why}");
    }
    if *busy > 0 {
        let _ =
            writeln!(text, "{name}: {busy} more runs failed on a busy machine and do not count");
        text += &excused_lines(first_busy.as_deref());
    }
    text
}

fn failures_line(test: &TestResults, failures: &FailureGroup, colors: Colors) -> String {
    let FailureGroup { word, what, count, shortest, .. } = failures;
    // The report states an open task, once for all tests that reach it.
    let what = if word == "TODO" { String::new() } else { format!("  {}", printable(what)) };
    let (word, name) = (colors.paint(RunVerdict::Fail, word), &test.name);
    let times = if *count == 1 { String::from("once") } else { format!("{count} times") };
    format!("{word}  {name}  {times}{what}\n      {}\n", shortest.again)
}

/// Returns the failure rate with its Wilson confidence interval. If no run failed, returns an upper
/// limit for the rate.
fn failure_rate_text(failed: u64, runs: u64) -> String {
    let (failed, runs) = (failed as f64, runs as f64);

    if runs == 0.0 {
        return String::from("-");
    }
    if failed == 0.0 {
        return format!("below {} %", percent(1.0 - SIGNIFICANCE_LEVEL.powf(1.0 / runs)));
    }
    let (share, square) = (failed / runs, Z_SCORE * Z_SCORE / runs);
    let middle = (share + square / 2.0) / (1.0 + square);
    let spread = share * (1.0 - share) / runs + square / (4.0 * runs);
    let reach = Z_SCORE * spread.sqrt() / (1.0 + square);
    let [least, most] = [middle - reach, middle + reach].map(|limit| percent(limit.min(1.0)));
    format!("{} % ({least} to {most})", percent(share))
}

/// Converts a fraction to per cent, with two significant digits.
fn percent(share: f64) -> String {
    let percent = share.max(0.0) * 100.0;
    let digits = if percent > 0.0 { (1.0 - percent.log10().floor()).clamp(0.0, 6.0) } else { 0.0 };
    format!("{percent:.*}", digits as usize)
}

/// `10,000`
pub(crate) fn with_thousands_separators(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

#[cfg(test)]
mod tests;
