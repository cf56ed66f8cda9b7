//! The program `linear`: it checks recorded histories from files, or prints one in another format.
//!
//! `lab linear` and `make linear FILE=...` start this program. It is separate from the runner, so
//! that a student of Lab 2 need not wait for the checker to compile.

#![forbid(unsafe_code)]

mod arguments;
mod folder;
mod progress;
mod versioned;

use arguments::Arguments;
use folder::{files_at, may_be_non_history};
use linear::format::{self, Format};
use linear::{Checked, Limits, Verdict, Violation};
use progress::with_progress_notices;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

/// The largest file. That is room for about five million operations.
const MAX_BYTES: u64 = 512 << 20;

const NO_OPERATIONS: &str = "it contains no operations, so there is nothing to check";
const NO_ANSWERS: &str = "no operation succeeded with a known result, so there is nothing to check";
const OVER_LIMITS: &str = "WARNING: no verdict within the limits; --steps N allows more steps";
const SUSPECT_FIELD: &str = "WARNING: no verdict, because a field is suspect; correct what the \
    warning names\nif the file is meant as it is, run: cargo lab linear --accept-warnings FILE";
const SUSPECT_CONVERSION: &str =
    "converting it would hide a suspect field: correct that first, or add --accept-warnings";

/// The result of checking some histories. For several histories, the worst result counts. The exit
/// codes are the same as those of `lab`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum ExitStatus {
    Linearizable,
    /// No history is known to be illegal, but at least one could not be decided.
    Undecided,
    Illegal,
    Usage,
    /// The output could not be written.
    CannotWrite,
}

fn main() -> ExitCode {
    let exit = match arguments::parse() {
        Ok(arguments) => check_all(&arguments),
        Err(problem) => {
            eprintln!("error: {problem}");
            ExitStatus::Usage
        }
    };
    ExitCode::from(match exit {
        ExitStatus::Linearizable => 0,
        ExitStatus::Illegal => 1,
        ExitStatus::Undecided => 2,
        ExitStatus::CannotWrite => 4,
        ExitStatus::Usage => 64,
    })
}

/// Checks every file, or prints a single file in another format. It reports and skips a file that
/// it cannot read. The exit code then shows the error, because the other files alone prove nothing.
fn check_all(arguments: &Arguments) -> ExitStatus {
    if let Some(view) = arguments.view_file.as_ref().filter(|view| !is_replaceable(view)) {
        let problem = "--view would overwrite this file, which is not a view: name another file";
        return report_file_error(view, problem);
    }
    let mut exits = Vec::new();
    for path in &arguments.files {
        match files_at(path) {
            Err(problem) => exits.push(report_file_error(path, &problem.to_string())),
            Ok(files) if files.is_empty() => {
                exits.push(report_file_error(path, "this directory contains no files"));
            }
            Ok(files) if files.len() > 1 && arguments.output_format.is_some() => {
                exits.push(report_file_error(
                    path,
                    "--as prints one history: name a file in this directory",
                ));
            }
            Ok(files) => {
                exits.extend(files.iter().map(|file| check_or_print(file, &files, arguments)));
            }
        }
    }
    exits.into_iter().max().unwrap_or(ExitStatus::Linearizable)
}

/// Whether a view may be written to this path: it is new, empty, a pipe or an earlier view.
fn is_replaceable(path: &Path) -> bool {
    const START: &[u8] = b"{\"raftlab_history\":";
    if !path.is_file() {
        return true;
    }
    let mut start = Vec::new();
    let read =
        File::open(path).and_then(|file| file.take(START.len() as u64).read_to_end(&mut start));
    read.is_ok() && (start.is_empty() || start == START)
}

/// Handles `file`, which is one of `files`.
fn check_or_print(file: &Path, files: &[PathBuf], arguments: &Arguments) -> ExitStatus {
    with_progress_notices(&file.display().to_string(), || {
        let bytes = read_bytes(file).map_err(|error| error.to_string());
        let warnings = bytes.as_deref().map(format::warnings).unwrap_or_default();
        let is_suspect = !warnings.is_empty() && !arguments.accepts_warnings;
        for warning in warnings {
            eprintln!("warning: {}: {warning}", file.display());
        }
        if is_suspect && arguments.output_format.is_some() {
            return report_file_error(file, SUSPECT_CONVERSION);
        }
        if let Some(read) = bytes.as_deref().ok().and_then(format::read_versioned) {
            return versioned::check_or_print(file, read, is_suspect, arguments);
        }
        let read = bytes.and_then(|bytes| read_history(&bytes, arguments));
        match (read, arguments.output_format) {
            (Err(_), _) if may_be_non_history(file, files) => {
                eprintln!("note: skipped {}, which cannot be read as a history", file.display());
                ExitStatus::Linearizable
            }
            (Err(problem), _) => report_file_error(file, &problem),
            (Ok(read), Some(format)) => print_as(file, &read, format),
            // Such a history would be linearizable whatever the service did.
            (Ok(read), None) if !read.has_answers() => report_file_error(file, NO_ANSWERS),
            (Ok(read), None) => check(file, &read, is_suspect, arguments),
        }
    })
}

/// Reads a history. Refuses a history without operations: it would count as linearizable, but most
/// likely the program that recorded it failed.
fn read_history(bytes: &[u8], arguments: &Arguments) -> Result<format::File, String> {
    let mut read =
        format::File::read(bytes, arguments.failed_cas).map_err(|error| error.to_string())?;
    let recording = read.recording();
    if recording.history.is_empty() {
        return Err(match recording.failed.len() {
            0 => NO_OPERATIONS.into(),
            failed => format!("all its writes ({failed}) failed, so there is nothing to check"),
        });
    }
    if arguments.nil_is_unknown {
        read.treat_nil_as_unknown();
    }
    if let Some(initial) = &arguments.initial {
        read.begin_with(initial).map_err(|error| error.to_string())?;
    }
    Ok(read)
}

/// Reads a file, or the standard input for `-`.
fn read_bytes(file: &Path) -> io::Result<Vec<u8>> {
    let too_large = || {
        let limit = MAX_BYTES >> 20;
        io::Error::other(format!("it has more than {limit} MiB: check one key or run at a time"))
    };
    let source: Box<dyn Read> = match file.to_str() {
        Some("-") => Box::new(io::stdin()),
        _ if fs::metadata(file)?.len() > MAX_BYTES => return Err(too_large()),
        _ => Box::new(File::open(file)?),
    };
    // A pipe has no length.
    let mut bytes = Vec::new();
    source.take(MAX_BYTES + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > MAX_BYTES { Err(too_large()) } else { Ok(bytes) }
}

fn report_file_error(file: &Path, problem: &str) -> ExitStatus {
    eprintln!("error: {}: {problem}", file.display());
    ExitStatus::Usage
}

fn print_as(file: &Path, read: &format::File, format: Format) -> ExitStatus {
    match read.write(format) {
        Ok(text) if print(&text) => ExitStatus::Linearizable,
        Ok(_) => ExitStatus::CannotWrite,
        Err(problem) => report_file_error(file, &problem.to_string()),
    }
}

fn check(file: &Path, read: &format::File, is_suspect: bool, arguments: &Arguments) -> ExitStatus {
    let began = Instant::now();
    let is_time_up = || arguments.time_limit.is_some_and(|limit| began.elapsed() >= limit);
    let default = Limits::default();
    let steps = arguments.step_limit.unwrap_or(default.steps);
    let report_steps = if arguments.is_verdict_only { 0 } else { default.report_steps };
    let limits = Limits { steps, report_steps, is_time_up: Some(&is_time_up), ..default };
    let mut checked = read.check(&limits);
    let mut why_unknown = OVER_LIMITS;
    if is_suspect && matches!(checked.verdict, Verdict::Ok) {
        checked.verdict = Verdict::Unknown;
        why_unknown = SUSPECT_FIELD;
    }
    let mut text = verdict_lines(file, read, &checked, began.elapsed(), why_unknown);
    if let Some(violation) = checked.verdict.violation().filter(|_| !arguments.is_verdict_only) {
        text += &explanation(read, violation);
    }
    if !print(&text) {
        return ExitStatus::CannotWrite;
    }
    if let Some(view) = &arguments.view_file
        && let Err(error) = fs::write(view, read.view(&checked))
    {
        return report_file_error(view, &error.to_string());
    }
    match checked.verdict {
        Verdict::Ok => ExitStatus::Linearizable,
        Verdict::Illegal(_) => ExitStatus::Illegal,
        Verdict::Unknown => ExitStatus::Undecided,
    }
}

/// Returns a line about the file, and notes on what its verdict rests on.
fn verdict_lines(
    file: &Path,
    read: &format::File,
    checked: &Checked,
    time: Duration,
    why_unknown: &str,
) -> String {
    let Checked { verdict, steps, .. } = checked;
    let (operations, milliseconds) = (read.recording().history.len(), time.as_secs_f64() * 1e3);
    let mut line = format!(
        "{:<8} {}  {operations} operations, {milliseconds:.1} ms, {steps} steps\n",
        verdict.name(),
        file.display()
    );
    if let Some(initial) = read.initial() {
        line += &format!("  initial value of the registers: {initial}\n");
    }
    match read.silent_reads() {
        0 => {}
        1 => line += "  1 read returned nil instead of its value, so it was not checked\n",
        reads => {
            line += &format!(
                "  {reads} reads returned nil instead of their values, so they were not checked\n"
            );
        }
    }
    match verdict {
        Verdict::Ok => line + &indented(&pending_remark(read.pending())),
        Verdict::Illegal(_) => line,
        Verdict::Unknown => line + &indented(why_unknown),
    }
}

/// Returns the report of a violation, and the remarks on it.
fn explanation(read: &format::File, violation: &Violation) -> String {
    let remarks = read.remarks(violation).into_iter().map(|remark| format!("    {remark}\n"));
    indented(&violation.to_string()) + &remarks.collect::<String>()
}

/// Says how much of an `ok` rests on operations whose results are unknown.
fn pending_remark(pending: usize) -> String {
    match pending {
        0 => String::new(),
        1 => String::from("1 operation is pending, so its result was not checked"),
        _ => format!("{pending} operations are pending, so their results were not checked"),
    }
}

fn indented(text: &str) -> String {
    text.lines().flat_map(|line| ["  ", line, "\n"]).collect()
}

/// Prints text, or else reports why it cannot and returns `false`. A closed pipe (`linear ... |
/// head`) is not an error, because the reader has all that it wants.
fn print(text: &str) -> bool {
    let mut stdout = io::stdout().lock();
    match stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => {
            // Standard error may be on the same disk, and `eprintln!` panics if it cannot write.
            let _ = writeln!(io::stderr(), "error: cannot write the output: {error}");
            false
        }
        _ => true,
    }
}
