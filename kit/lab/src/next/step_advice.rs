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

pub struct StepAdvice {
    /// A line for each step, with its verdict.
    pub table: String,
    /// The advice for the first step that needs work, if one does.
    pub advice: Option<String>,
}

/// Returns `None` if the part has no steps.
pub fn advise(part: &Part, open: &[Task]) -> Result<Option<StepAdvice>, CommandError> {
    let Some(page) = Page::of(part) else { return Ok(None) };
    let (steps, _) = with_tasks(&page, open);
    if steps.is_empty() {
        return Ok(None);
    }
    let interrupt = Interrupt::watch().map_err(|it| CommandError::kit_fault(it.to_string()))?;
    let name = part.student_crate();
    let has_tests = workspace().join(name).join("src/steps.rs").exists();
    let tests = match has_tests.then(|| UnitTests::build(name, &interrupt)).transpose() {
        Err(CommandError { exit: Exit::NotBuilt, .. }) => {
            let what = format!(
                "fix the compiler's errors above. If you have changed the given design and all \
                 errors are in {name}/src/steps, adapt those tests or delete them"
            );
            let advice = Some(format_advice(&what, &[("make next", "tries again")]));
            return Ok(Some(StepAdvice { table: String::from("\n"), advice }));
        }
        built => built?,
    };
    let run = |step: &Step| {
        let prefix = test_prefix(course::edition().name_in_files(part), step.number);
        tests.as_ref().map(|tests| tests.run(&prefix)).unwrap_or_default()
    };
    let verdicts = judge(&steps, run);
    if let Some(signal) = interrupt.signal() {
        return Err(CommandError { exit: Exit::Interrupted(signal), message: "stopped".into() });
    }
    let (table, advice) = (table(part, &steps, &verdicts), advice(part, &page, &steps, &verdicts));
    Ok(Some(StepAdvice { table, advice }))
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
    text + "\n"
}

fn advice(part: &Part, page: &Page, steps: &[Step], verdicts: &[Verdict]) -> Option<String> {
    let (verdict, step) = (verdicts.last()?, &steps[verdicts.len() - 1]);
    let what = format!("{}, step {} of {} in {}", part.name, step.number, steps.len(), page.path);
    let paragraph = |text: &str| {
        wrapped(&printable(text), terminal::width().min(100), ["      ", "      "]).join("\n")
            + "\n"
    };
    let (details, command, does) = match verdict {
        Verdict::Open => {
            let place = |task: &Task| format!("{}:{}", short(&task.file).display(), task.line);
            let places: Vec<String> = step.tasks.iter().map(place).collect();
            let does = "tests it once its `todo!`s and TODO comments are gone";
            (vec![places.join(", ")], String::from("make next"), does)
        }
        Verdict::Fails(failure) => {
            let name = format!("{} fails:", failure.test.trim_start_matches("steps::"));
            let output = failure.output.lines().take(FAILURE_LINES).map(String::from);
            let tests = test_prefix(course::edition().name_in_files(part), step.number);
            let command = format!("cargo test -p {} {tests}", part.student_crate());
            ([name].into_iter().chain(output).collect(), command, "")
        }
        _ => return None,
    };
    let details: String =
        [&step.text].into_iter().chain(&details).map(|it| paragraph(it)).collect();
    let ways = format_advice(&what, &[(&command, does)]);
    let (headline, ways) = ways.split_once('\n')?;
    Some(format!("{headline}\n{details}{ways}"))
}
