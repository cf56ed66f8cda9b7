//! The end of a check: the time of each step, and the verdict.

use super::schedule::Finished;
use course::{Error, Exit, Result, root};
use std::time::Duration;

pub(super) fn table(finished: &[Finished], wall: Duration) -> String {
    let row = |wall: Duration, cpu: Duration, result: &str, name: &str| {
        format!("{:>6.0} {:>6.0}  {result:<11}  {name}\n", wall.as_secs_f64(), cpu.as_secs_f64())
    };
    let mut text = String::from("wall s  CPU s  result       check\n");
    for Finished { job, outcome, wall, cpu } in finished {
        let result = match outcome.problem {
            Some(_) => "FAILED",
            None if outcome.not_checked.is_empty() => "passed",
            None => "incomplete",
        };
        text += &row(*wall, *cpu, result, &job.to_string());
    }
    text += &row(wall, finished.iter().map(|step| step.cpu).sum(), "", "all");
    text.extend(finished.iter().filter_map(over_budget));
    text
}

/// A budget decides no verdict, because times depend on the machine.
fn over_budget(Finished { job, cpu, .. }: &Finished) -> Option<String> {
    let used = cpu.as_secs_f64().round();
    let budget = job.step.budget?.as_secs_f64();
    (used > budget).then(|| format!("over budget: {job} took {used} CPU s of its {budget}\n"))
}

/// Prints the problem of each step that has failed. Returns the last line of the check.
pub(super) fn verdict(finished: &[Finished], wall: Duration) -> Result<String> {
    let mut failed = Vec::new();
    let mut is_tree_wrong = false;
    for Finished { job, outcome, .. } in finished {
        let Some(problem) = &outcome.problem else { continue };
        let log = job.log_file();
        let log = log.strip_prefix(root()).unwrap_or(&log).display();
        println!("{job}: {}\n  log: {log}\n", problem.message);
        failed.push(job.to_string());
        is_tree_wrong |= problem.exit == Exit::Failed;
    }
    let totals = totals(finished, finished.len() - failed.len(), wall);
    if failed.is_empty() {
        return Ok(totals);
    }
    let line = format!("{totals}; `make check STEPS=\"{}\"` repeats what failed", failed.join(" "));
    Err(if is_tree_wrong { Error::found(line) } else { Error::kit_fault(line) })
}

fn totals(finished: &[Finished], passed: usize, wall: Duration) -> String {
    let tests: usize = finished.iter().map(|step| step.outcome.passed).sum();
    let all = finished.len();
    let seconds = wall.as_secs();
    let mut text = format!("{tests} tests passed, {passed} of {all} checks passed, in {seconds} s");
    let not_checked: Vec<String> =
        finished.iter().flat_map(|step| step.outcome.not_checked.clone()).collect();
    if !not_checked.is_empty() {
        text += &format!("; not checked: {}", not_checked.join(", "));
    }
    text
}

#[test]
fn only_a_step_over_its_budget_is_named_and_it_still_passes() {
    let finished = |name: &str, extra_seconds: u64| {
        let job = super::steps::job_named(&course::Course::load(), name).expect("a known step");
        let cpu = job.step.budget.unwrap_or_default() + Duration::from_secs(extra_seconds);
        Finished { job, outcome: Default::default(), wall: Duration::ZERO, cpu }
    };
    let steps = [finished("format", 0), finished("clippy", 1), finished("bugs:votes-twice", 9999)];
    let text = table(&steps, Duration::ZERO);
    let named: Vec<&str> = text.lines().filter(|line| line.starts_with("over budget")).collect();
    assert!(matches!(named[..], [line] if line.starts_with("over budget: clippy took ")), "{text}");
    assert!(verdict(&steps, Duration::ZERO).is_ok());
}
