//! Puts a second look into words, which must not read like a verdict.

use super::look::{FailedRun, Look};
use super::search::Skipped;
use crate::report::failure::Lines;
use crate::report::{failed_step, terminal};
use crate::text::{counted, printable, printable_up_to, with_short_numbers, wrapped};
use course::{MAKE, Part};

/// Scripts search the output for these words, and a solution's own message may contain them.
const VERDICTS: [&str; 5] = ["FAILED", "FAIL", "PASSED", "PASS", "Passed"];

const MAX_WHAT_CHARS: usize = 300;

pub fn of(part: &Part, look: &Look) -> String {
    if !look.has_findings() {
        return without_findings(part, look);
    }
    let width = terminal::width();
    let name = &part.name;
    let heading = format!(
        "the graded tests of {name} passed, but a second look found a problem. This does not \
         change the result above."
    );
    let mut text = format!("\n{}", paragraph("advice  ", &heading));
    if let Some(step) = &look.steps.failed {
        text += &failed_step::in_full(step, width).text();
    }
    if let Some(run) = &look.failed_run {
        text += &describe_run(run, width).text();
    }
    without_verdicts(text)
}

pub fn skipped(part: &Part, why: &Skipped) -> String {
    let reason = match why {
        Skipped::Interrupted => "you interrupted it",
        Skipped::Edited => "the code has changed since the tests began",
        Skipped::OtherTests => "another command is running tests",
        Skipped::Error(message) => &format!("of an error: {}", printable(message)),
    };
    let text = format!("skipped the second look at {}, because {reason}", part.name);
    // The terminal has echoed Ctrl-C at the start of this line.
    let gap = if matches!(why, Skipped::Interrupted) { "\n" } else { "" };
    gap.to_owned() + &without_verdicts(paragraph("extra   ", &text))
}

fn without_findings(part: &Part, look: &Look) -> String {
    let checks = [
        (look.steps.passed, "step test", ""),
        (look.scenarios, "scenario", ""),
        (look.runs_beyond, "run", " of tests beyond the course"),
    ];
    let mut tried = Vec::new();
    for (count, noun, rest) in checks {
        if count > 0 {
            tried.push(counted(count, noun) + rest);
        }
    }
    let name = &part.name;
    let mut text = if look.is_incomplete {
        format!(
            "the second look at {name} is incomplete, because some runs took too long or had no \
             clear result; {MAKE} finish-{name} runs them all"
        )
    } else if tried.is_empty() {
        format!("a second look at {name} had no checks to run")
    } else {
        format!("a second look at {name} found no problems ({})", tried.join(", "))
    };
    if look.is_of_reference {
        text += "; in a clone, its other checks run only on uncommitted edits";
    }
    if look.steps.are_not_built {
        text += "; the step tests could not be built";
    }
    paragraph("extra   ", &text)
}

fn describe_run(run: &FailedRun, width: usize) -> Lines {
    let mut lines = Lines::new(width);
    if run.is_scenario {
        lines.add("hunt", "a scenario with random faults fails");
    } else {
        lines.add("beyond", "a test beyond the course fails");
    }
    lines.add("what", &printable_up_to(&with_short_numbers(&run.what), MAX_WHAT_CHARS));
    lines.command("again", &run.again);
    lines
}

fn paragraph(label: &str, text: &str) -> String {
    wrapped(text, terminal::width(), [label, "        "]).join("\n") + "\n"
}

fn without_verdicts(text: String) -> String {
    VERDICTS.iter().fold(text, |text, word| text.replace(word, &word.to_lowercase()))
}
