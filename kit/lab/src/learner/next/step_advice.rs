//! Describes the progress through the steps of a part, and the step that needs work.

use super::{line, paragraph, ways};
use crate::learner::guide::{Page, title_of_step, words_of_step};
use crate::learner::position::{Need, Position, Steps, note_on_own_threads};
use crate::learner::steps::{Verdict, judged_by};
use crate::learner::tasks::Task;
use crate::report::color::Colors;
use crate::report::diagnosis::Diagnosis;
use crate::report::language::{language_of_user, say};
use crate::report::text::{counted, padded, printable, short};
use crate::report::{failed_step, terminal};
use crate::run::unit_tests::UnitFailure;
use course::{Part, StepRow};

/// Returns a bar, and the verdicts on the current step and the one before it.
pub(crate) fn progress(position: &Position) -> String {
    let Steps { part, all, verdicts } = &position.steps;
    let mut text = format!("{}  {}", part.name, part.title);
    if all.is_empty() {
        return text + "\n";
    }
    let failed = match position.need {
        Need::Fix(test) => judged_by(part, test).map(|step| step.number),
        _ => None,
    };
    let passed = verdicts.iter().filter(|verdict| !verdict.needs_work()).count();
    let done = failed.map_or(passed, |number| number - 1);
    let page = Page::translated(part, language_of_user());
    let bar = "#".repeat(done) + &"-".repeat(all.len() - done);
    let count = all.len();
    text += &say!("  [{bar}]  {done} of {count} steps\n", "  [{bar}]  已完成 {done}/{count} 步\n");
    for (step, verdict) in all.iter().zip(verdicts).take(done + 1).skip(done.saturating_sub(1)) {
        let verdict = match verdict {
            _ if failed == Some(step.row.number) => say!("FAILS", "失败"),
            Verdict::Passes(count) => {
                let tests = counted(count, "test");
                say!("ok, {tests}", "{count} 个通过")
            }
            Verdict::Untested => say!("no unit test", "没有单元测试"),
            Verdict::NeedsGraded(_) => say!("not passed", "还没有通过"),
            Verdict::WaitsFor(later) => say!("needs step {later}", "需要第 {later} 步"),
            Verdict::Open | Verdict::Commented(_) => say!("open", "未完成"),
            Verdict::Stopped(_) => say!("no result", "没有结果"),
            Verdict::Fails(_) => say!("FAILS", "失败"),
        };
        let title = title_of_step(page.as_ref(), &step.row);
        text += &format!("  {}  {:>2}. {title}\n", padded(&verdict, 12), step.row.number);
    }
    text
}

pub(crate) fn describe(steps: &Steps, number: usize) -> String {
    let Steps { part, all, verdicts } = steps;
    let page = Page::translated(part, language_of_user());
    let page = page.as_ref();
    let mut text = paragraph("next", &headline(part, number, page));
    let step = &all[number - 1];
    // In an older tree, a first step may have neither a task nor a test.
    let is_first = !step.tasks.is_empty() && matches!(verdicts[..], [_] | [Verdict::Untested, _]);
    if is_first && let Some(introduction) = page.and_then(|page| page.introduction("steps")) {
        text += &(paragraph("", &introduction) + "\n");
    }
    for earlier in unchecked_before(steps, number) {
        text += &paragraph("first", &words_of_step(page, earlier));
    }
    text += &paragraph("", &words_of_step(page, &step.row));
    let failed_test = match &verdicts[number - 1] {
        Verdict::Fails(failure) => Some(failure.test.as_str()),
        _ => None,
    };
    text += &reading(page, &step.row, failed_test);
    text + &match &verdicts[number - 1] {
        Verdict::Fails(failure) => {
            let note = note_on_own_threads(part, language_of_user());
            note.map_or(String::new(), |note| paragraph("note", note))
                + &describe_failure(part, number, failure)
        }
        Verdict::Stopped(test) => {
            let runs = say!("runs its tests again", "重新运行它的测试");
            paragraph("test", &failed_step::stopped(&part.name, number, test))
                + &ways(&[(&failed_step::command(number, test), &runs)])
        }
        Verdict::Commented(failure) => tasks(&step.tasks) + &tests_beside_comments(number, failure),
        _ => tasks(&step.tasks),
    }
}

/// The learner may not have begun such a step, so a test that fails gets no diagnosis yet.
fn tests_beside_comments(number: usize, failure: &Option<UnitFailure>) -> String {
    let text = match failure.as_ref().map(|failure| failed_step::command(number, failure)) {
        None => say!("the unit tests of this step pass", "这一步的单元测试已经通过"),
        Some(command) => say!("not passed yet: {command}", "还没有通过：{command}"),
    };
    line("test", &text)
}

/// Names the sections of the guide that explain a step, or the rule of its failed test.
fn reading(page: Option<&Page>, step: &StepRow, test: Option<&str>) -> String {
    let sections = page.map(|page| page.sections_for(step, test)).unwrap_or_default();
    sections.iter().map(|section| line("read", section)).collect()
}

fn headline(part: &Part, number: usize, page: Option<&Page>) -> String {
    let name = &part.name;
    let count = part.steps().len();
    let place = page.map(|page| &page.path).map(|path| say!(" in {path}", "，见 {path}"));
    say!("{name}, step {number} of {count}", "{name} 第 {number} 步（共 {count} 步）")
        + &place.unwrap_or_default()
}

/// Returns the steps directly before this one that have neither a task nor a test, as in an older
/// tree. Nothing shows whether the learner has done them.
fn unchecked_before<'s>(steps: &'s Steps, number: usize) -> Vec<&'s StepRow> {
    let mut unchecked = Vec::new();
    for (step, verdict) in steps.all.iter().zip(&steps.verdicts).take(number - 1) {
        if step.row.tasks.is_empty() && !matches!(verdict, Verdict::Passes(_)) {
            unchecked.push(&step.row);
        } else {
            unchecked.clear();
        }
    }
    unchecked
}

/// Describes the last steps of a part, if no test has judged them yet.
pub(crate) fn left_over(Position { steps, need, .. }: &Position) -> String {
    let page = Page::translated(steps.part, language_of_user());
    let last = unchecked_before(steps, steps.all.len() + 1).into_iter();
    let last = last.filter(|step| step.tests.is_empty() || *need == Need::Tests);
    last.map(|step| paragraph("also", &words_of_step(page.as_ref(), step))).collect()
}

/// Describes the step that a failed graded test judges, if there is one.
pub(crate) fn step_of_test(part: &Part, test: &str) -> String {
    let Some(step) = judged_by(part, test) else { return String::new() };
    let page = Page::translated(part, language_of_user());
    let headline = headline(part, step.number, page.as_ref());
    paragraph("step", &say!("{test} needs {headline}", "{test} 需要 {headline}"))
        + &paragraph("", &words_of_step(page.as_ref(), &step))
        + &reading(page.as_ref(), &step, Some(test))
        + &paragraph(
            "note",
            &say!("The cause may also be in another step.", "原因也可能在别的步骤里。"),
        )
}

/// Lists the places of tasks. If only comments are left, it quotes them, because the compiler does
/// not miss anything there.
pub(crate) fn tasks(tasks: &[Task]) -> String {
    let has_only_comments = tasks.iter().all(|task| task.is_comment);
    let mut text = String::new();
    for task in tasks {
        let what = match task.is_comment {
            true if has_only_comments => format!("// TODO {}: {}", task.part, task.what),
            true => say!("a TODO comment", "一条 TODO 注释"),
            false => task.names.first().cloned().unwrap_or_default(),
        };
        let place = format!("{}:{}", short(&task.file).display(), task.line);
        text += &paragraph("edit", &format!("{place}  {}", printable(&what)));
    }
    if tasks.iter().any(|task| task.is_comment) {
        let advice = say!(
            "Delete each TODO comment when you have done what it says.",
            "按每条 TODO 注释做完之后，请删掉它。"
        );
        text += &paragraph("", &advice);
    }
    text
}

/// Returns the diagnosis of a step test. A learner who sees it is offered the hints anyway.
pub(crate) fn describe_failure(part: &Part, number: usize, failure: &UnitFailure) -> String {
    let diagnosis = Diagnosis { next: None, ..failed_step::diagnose(&part.name, number, failure) };
    diagnosis.draw(Colors::for_stdout(), terminal::screen_up_to(100))
}
