//! The process of one step. It ends when the step does, at the step's deadline, or when the check
//! that started it ends. In each case, it takes all the step's programs with it.

use super::steps::Job;
use super::{CheckRun, Outcome, processes};
use crate::capture;
use crate::cli::Arguments;
use checks::tree::replace_file;
use course::{Course, Error, Exit};
use rustix::process::{Signal, getpid, kill_process_group, setsid};
use staff::work_tree::target_directory;
use std::sync::Mutex;
use std::time::Duration;
use std::{env, fs, io, process, thread};

/// How much the report of a hang shows of each output, and of each command.
const LAST_LINES: usize = 15;
const COMMAND_CHARACTERS: usize = 200;

pub fn run(course: &Course, arguments: &Arguments, job: &Job) -> ! {
    // This fails only for the leader of a group, which a check's child is not.
    let _ = setsid();
    let deadline = job.deadline(arguments);
    let overdue = job.clone();
    thread::spawn(move || {
        thread::sleep(deadline);
        let problem = Some(Error::found(describe_hang(&overdue, deadline)));
        end(Some((&overdue, Outcome { problem, ..Outcome::default() })));
    });
    // Only the check holds this pipe open.
    thread::spawn(|| {
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        end(None);
    });
    end(Some((job, outcome_of(course, arguments, job))))
}

fn outcome_of(course: &Course, arguments: &Arguments, job: &Job) -> Outcome {
    let check = CheckRun { course, arguments, case: &job.case, outcome: Default::default() };
    let result = (job.step.run)(&check);
    let mut outcome = check.outcome.into_inner();
    let full_disk = || course::full_disk_message(&target_directory());
    outcome.problem = result.err().map(|problem| full_disk().map_or(problem, Error::from));
    if outcome.lacks_tool && is_in_ci() {
        let things = outcome.not_checked.join(", ");
        let problem = format!("CI must check {things}, but a tool is missing (see above)");
        outcome.problem.get_or_insert(problem.into());
    }
    outcome
}

fn is_in_ci() -> bool {
    env::var("CI").is_ok_and(|value| !["", "0", "false"].contains(&value.as_str()))
}

fn describe_hang(job: &Job, deadline: Duration) -> String {
    let seconds = deadline.as_secs();
    let mut text = format!("it did not end within {seconds} s (DEADLINE sets this limit)");
    for program in processes::started_by(process::id()) {
        text += &format!("\n  running: {:.COMMAND_CHARACTERS$}", program.command_line());
    }
    let log = fs::read(job.log_file()).unwrap_or_default();
    let log = String::from_utf8_lossy(&log).into_owned();
    for output in [log].into_iter().chain(capture::unfinished_streams()) {
        let lines: Vec<&str> = output.trim_end().lines().collect();
        for line in &lines[lines.len().saturating_sub(LAST_LINES)..] {
            text += &format!("\n  printed: {line}");
        }
    }
    text
}

/// Writes the outcome for the check, if there is one, and ends all processes of the step.
fn end(outcome: Option<(&Job, Outcome)>) -> ! {
    // Killing its programs makes the step fail, which must not replace the first outcome.
    static ENDING: Mutex<()> = Mutex::new(());
    let _first = ENDING.lock();
    if let Some((job, outcome)) = outcome {
        let json = serde_json::to_vec(&outcome).expect("an outcome is plain data");
        replace_file(&job.outcome_file(), json).unwrap_or_else(|error| eprintln!("error: {error}"));
    }
    processes::kill_started_by(process::id());
    // The group includes this process, and any program that the step has just started.
    let _ = kill_process_group(getpid(), Signal::KILL);
    process::exit(Exit::KitFault.code().into())
}
