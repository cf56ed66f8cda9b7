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
    pub is_built: bool,
}

/// Why the unit tests of some parts' steps do not pass, with the advice for it.
pub enum StepProblem {
    NotBuilt(String),
    Fails(String),
}

/// Returns `None` if the part has no steps.
pub fn advise(part: &Part, open: &[Task]) -> Result<Option<StepAdvice>, CommandError> {
    let Some(page) = Page::of(part) else { return Ok(None) };
    let (steps, _) = with_tasks(&page, open);
    if steps.is_empty() {
        return Ok(None);
    }
    let interrupt = Interrupt::watch().map_err(|it| CommandError::kit_fault(it.to_string()))?;
    let tests = match build(part, &interrupt) {
        Err(CommandError { exit: Exit::NotBuilt, .. }) => {
            let advice = Some(advice_to_compile(part));
            return Ok(Some(StepAdvice { table: String::from("\n"), advice, is_built: false }));
        }
        built => built?,
    };
    let verdicts = run(part, &steps, tests.as_ref(), &interrupt)?;
    let table = table(part, &steps, &verdicts);
    Ok(Some(StepAdvice { table, advice: advice(part, &page, &steps, &verdicts), is_built: true }))
}

/// Runs the steps of parts whose tasks are done. A test that reaches an open task does not count.
pub fn first_problem(parts: &[&Part], open: &[Task]) -> Result<Option<StepProblem>, CommandError> {
    let interrupt = Interrupt::watch().map_err(|it| CommandError::kit_fault(it.to_string()))?;
    for of_crate in parts.chunk_by(|one, other| one.student_crate() == other.student_crate()) {
        let tests = match build(of_crate[0], &interrupt) {
            Err(CommandError { exit: Exit::NotBuilt, .. }) => {
                return Ok(Some(StepProblem::NotBuilt(advice_to_compile(of_crate[0]))));
            }
            built => built?,
        };
        for part in of_crate {
            let Some(page) = Page::of(part) else { continue };
            let (steps, _) = with_tasks(&page, open);
            let verdicts = run(part, &steps, tests.as_ref(), &interrupt)?;
            if let Some(Verdict::Fails(failure)) = verdicts.last()
                && !open.iter().any(|task| failure.has_reached(task))
            {
                return Ok(advice(part, &page, &steps, &verdicts).map(StepProblem::Fails));
            }
        }
    }
    Ok(None)
}

/// Returns `None` if the part's crate has no tests for its steps.
fn build<'i>(part: &Part, interrupt: &'i Interrupt) -> Result<Option<UnitTests<'i>>, CommandError> {
    let name = part.student_crate();
    let has_tests = workspace().join(name).join("src/steps.rs").exists();
    has_tests.then(|| UnitTests::build(name, interrupt)).transpose()
}

fn run(
    part: &Part,
    steps: &[Step],
    tests: Option<&UnitTests>,
    interrupt: &Interrupt,
) -> Result<Vec<Verdict>, CommandError> {
    let verdicts = judge(steps, |step| {
        let prefix = test_prefix(course::edition().name_in_files(part), step.number);
        tests.map(|tests| tests.run(&prefix)).unwrap_or_default()
    });
    if let Some(signal) = interrupt.signal() {
        return Err(CommandError { exit: Exit::Interrupted(signal), message: "stopped".into() });
    }
    Ok(verdicts)
}

fn advice_to_compile(part: &Part) -> String {
    let name = part.student_crate();
    let what = format!(
        "fix the compiler's errors above. If you have changed the given design and all errors are \
         in {name}/src/steps, adapt those tests or delete them"
    );
    format_advice(&what, &[("make next", "tries again")])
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
