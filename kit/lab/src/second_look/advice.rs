//! Puts a second look into words, which must not read like a verdict.

use super::look::Look;
use super::search::Skipped;
use crate::report::color::Colors;
use crate::report::diagnosis::Diagnosis;
use crate::report::{failed_step, terminal};
use crate::text::{counted, printable, wrapped};
use course::{MAKE, Part};

/// Scripts search the output for these words, and a solution's own message may contain them.
const VERDICTS: [&str; 5] = ["FAILED", "FAIL", "PASSED", "PASS", "Passed"];

pub fn of(part: &Part, look: &Look) -> String {
    let diagnosis = match (&look.failed_run, &look.steps.failed) {
        (Some(run), _) => run.diagnosis.clone(),
        (None, Some(step)) => failed_step::diagnose(&step.part, step.number, &step.failure),
        (None, None) => return without_findings(part, look),
    };
    let name = &part.name;
    let heading = format!("a second look at {name} found a problem; the result above stays");
    let heading = paragraph("advice  ", &heading);
    let screen = terminal::screen_of_failure().above(&heading);
    let text = Diagnosis { is_warning: true, ..diagnosis }.draw(Colors::for_stdout(), screen);
    without_verdicts(format!("\n{heading}{text}"))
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

fn paragraph(label: &str, text: &str) -> String {
    wrapped(text, terminal::width(), [label, "        "]).join("\n") + "\n"
}

fn without_verdicts(text: String) -> String {
    VERDICTS.iter().fold(text, |text, word| text.replace(word, &word.to_lowercase()))
}
