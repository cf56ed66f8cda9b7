//! Checks or prints the history of a versioned store.

use crate::arguments::Arguments;
use crate::{
    ExitStatus, NO_ANSWERS, NO_OPERATIONS, SUSPECT_FIELD, indented, pending_remark, print,
    report_file_error,
};
use linear::format::{Format, Malformed};
use linear::versioned::{self, Action, Operation, Status};
use std::fs;
use std::path::Path;
use std::time::Instant;

/// Handles a file that begins with the header of a versioned history.
pub fn check_or_print(
    file: &Path,
    read: Result<Vec<Operation>, Malformed>,
    is_suspect: bool,
    arguments: &Arguments,
) -> ExitStatus {
    let history = match read {
        Ok(history) => history,
        Err(malformed) => return report_file_error(file, &malformed.to_string()),
    };
    if let Some(problem) = problem(&history, arguments) {
        return report_file_error(file, problem);
    }
    let (text, exit) = match arguments.output_format {
        Some(_) => (versioned::to_json(&history), ExitStatus::Linearizable),
        None => check(file, &history, is_suspect, arguments),
    };
    if !print(&text) {
        return ExitStatus::CannotWrite;
    }
    // A view has its own verdict, which knows no suspect field.
    let Some(view) = &arguments.view_file else { return exit };
    if exit == ExitStatus::Undecided {
        eprintln!("{}: not written, because the history has a suspect field", view.display());
    } else if let Err(error) = fs::write(view, versioned::view(&history)) {
        return report_file_error(view, &error.to_string());
    }
    exit
}

/// Returns the reason why the command cannot be applied to this history, if there is one.
fn problem(history: &[Operation], arguments: &Arguments) -> Option<&'static str> {
    match arguments.output_format {
        _ if history.is_empty() => Some(NO_OPERATIONS),
        _ if arguments.initial.is_some() => {
            Some("only registers can have an initial value; versioned keys start out absent")
        }
        Some(Format::Porcupine | Format::Jepsen) => {
            Some("only json can represent a versioned history")
        }
        None if !history.iter().any(has_answer) => Some(NO_ANSWERS),
        Some(Format::Json) | None => None,
    }
}

fn has_answer(operation: &Operation) -> bool {
    let is_uncertain = matches!(operation.action, Action::Put { status: Status::Maybe, .. });
    operation.returned.is_some() && !is_uncertain
}

/// Returns a line about the file, with the report if its history is not linearizable.
fn check(
    file: &Path,
    history: &[Operation],
    is_suspect: bool,
    arguments: &Arguments,
) -> (String, ExitStatus) {
    let began = Instant::now();
    let result = versioned::check(history);
    let milliseconds = began.elapsed().as_secs_f64() * 1e3;
    let pending = history.iter().filter(|operation| operation.returned.is_none()).count();
    let (verdict, report, exit) = match result {
        Ok(()) if is_suspect => ("unknown", SUSPECT_FIELD.into(), ExitStatus::Undecided),
        Ok(()) => ("ok", pending_remark(pending), ExitStatus::Linearizable),
        Err(_) if arguments.is_verdict_only => ("illegal", String::new(), ExitStatus::Illegal),
        Err(violation) => ("illegal", violation.report(history), ExitStatus::Illegal),
    };
    let mut text = format!(
        "{verdict:<8} {}  {} operations, {milliseconds:.1} ms\n",
        file.display(),
        history.len()
    );
    text += &indented(&report);
    (text, exit)
}
