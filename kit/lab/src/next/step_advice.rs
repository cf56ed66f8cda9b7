//! Runs the unit tests of a part's steps, and describes the first step that needs work.

use super::format_advice;
use crate::exit::{CommandError, Exit};
use crate::guide::Page;
use crate::report::terminal;
use crate::run::interrupt::Interrupt;
use crate::run::unit_tests::UnitTests;
use crate::steps::{Step, Verdict, judge, test_prefix, with_tasks};
use crate::tasks::{Task, workspace};
use crate::text::{counted, printable, short, wrapped};
use course::Part;

/// The most lines of a unit test's failure that are shown.
const FAILURE_LINES: usize = 6;

/// Returns a line for each step of a part, and the advice for the first step that needs work, if
/// one does. Returns `None` if the part has no steps.
pub fn advise(
    part: &Part,
    open: &[Task],
) -> Result<Option<(String, Option<String>)>, CommandError> {
    let Some(page) = Page::of(part) else { return Ok(None) };
    let (steps, _) = with_tasks(&page, open);
    if steps.is_empty() {
        return Ok(None);
    }
    let interrupt = Interrupt::watch().map_err(|it| CommandError::kit_fault(it.to_string()))?;
    let tests = unit_tests(part.student_crate(), &interrupt)?;
    let run = |step: &Step| {
        let prefix = test_prefix(&part.name, step.number);
        tests.as_ref().map(|tests| tests.run(&prefix)).unwrap_or_default()
    };
    let verdicts = judge(&steps, run);
    if let Some(signal) = interrupt.signal() {
        return Err(CommandError { exit: Exit::Interrupted(signal), message: "stopped".into() });
    }
    Ok(Some((table(part, &steps, &verdicts), advice(part, &page, &steps, &verdicts))))
}

/// Builds the unit tests of a crate, if it has those of the steps and they compile.
fn unit_tests<'i>(
    name: &str,
    interrupt: &'i Interrupt,
) -> Result<Option<UnitTests<'i>>, CommandError> {
    if !workspace().join(name).join("src/steps.rs").exists() {
        return Ok(None);
    }
    match UnitTests::build(name, interrupt) {
        Err(CommandError { exit: Exit::NotBuilt, .. }) => {
            eprintln!("The unit tests of {name} do not compile: see above. If the errors are in");
            eprintln!("src/steps, adapt these tests to your design, or delete them.\n");
            Ok(None)
        }
        built => built.map(Some),
    }
}

fn table(part: &Part, steps: &[Step], verdicts: &[Verdict]) -> String {
    let mut text = format!("{}  {}\n", part.name, part.title);
    for (at, step) in steps.iter().enumerate() {
        let verdict = match verdicts.get(at) {
            Some(Verdict::Passes(tests)) => format!("ok, {}", counted(tests, "test")),
            Some(Verdict::Untested) => String::from("no unit test"),
            Some(Verdict::WaitsFor(later)) => format!("needs step {later}"),
            Some(Verdict::Open) => String::from("open"),
            Some(Verdict::Fails(_)) => String::from("FAILS"),
            None => String::new(),
        };
        let title: String = step.title().chars().take(56).collect();
        text += &format!("  {verdict:<12}  {:>2}. {title}\n", step.number);
    }
    text
}

fn advice(part: &Part, page: &Page, steps: &[Step], verdicts: &[Verdict]) -> Option<String> {
    let (verdict, step) = (verdicts.last()?, &steps[verdicts.len() - 1]);
    let what = format!("{}, step {} of {}", part.name, step.number, steps.len());
    let paragraph = |text: &str| {
        wrapped(&printable(text), terminal::width().min(100), ["      ", "      "]).join("\n")
            + "\n"
    };
    let (details, command): (Vec<String>, _) = match verdict {
        Verdict::Open => {
            let place = |task: &Task| format!("{}:{}", short(&task.file).display(), task.line);
            let places: Vec<String> = step.tasks.iter().map(place).collect();
            let details = [step.text.clone(), places.join(", ")];
            (
                details.into_iter().filter(|it| !it.is_empty()).collect(),
                ("make next".into(), "checks it"),
            )
        }
        Verdict::Fails(failure) => {
            let name = failure.test.trim_start_matches("steps::");
            let output = failure.output.lines().take(FAILURE_LINES).map(String::from);
            let command = format!(
                "cargo test -p {} {}",
                part.student_crate(),
                test_prefix(&part.name, step.number)
            );
            ([format!("{name} fails at")].into_iter().chain(output).collect(), (command, ""))
        }
        _ => return None,
    };
    let ways = format_advice(&what, &[(&command.0, command.1), (&page.path, "")]);
    let (headline, ways) = ways.split_once('\n')?;
    Some(format!(
        "{headline}\n{}{ways}",
        details.iter().map(|it| paragraph(it)).collect::<String>()
    ))
}
