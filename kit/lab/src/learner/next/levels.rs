//! The one verdict on a part, which has three levels: the steps pass, the graded tests and the
//! second look pass, and the part is finished. Every command shows them in the same line. A level
//! counts only if the present code has reached it.

use super::{INDENT, line, paragraph, ways};
use crate::learner::look::{Finding, Look};
use crate::learner::position::{Need, is_given, need_in};
use crate::learner::progress::Progress;
use crate::learner::tasks::{Task, open};
use crate::report::language::say;
use crate::report::text::{padded, printable, short};
use course::{Course, MAKE, Part, edition, root};

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Level {
    Reached,
    Open,
    /// No step tests have run.
    Absent,
}

impl Level {
    fn reached_if(is_reached: bool) -> Level {
        if is_reached { Level::Reached } else { Level::Open }
    }

    /// The level of steps in which nothing is open or fails.
    pub(crate) fn of_steps(part: &Part, has_unit_tests: bool) -> Level {
        if has_unit_tests && !part.steps().is_empty() { Level::Reached } else { Level::Absent }
    }

    fn mark(self) -> &'static str {
        match self {
            Level::Reached => "[x]",
            Level::Open => "[ ]",
            Level::Absent => "[-]",
        }
    }
}

/// Returns the line with the levels of a part.
pub(crate) fn levels(
    part: &Part,
    steps: Level,
    look: Option<&Look>,
    progress: &Progress,
) -> String {
    let is_finished = progress.is_finished_now(part);
    let is_tested = look.map_or(is_finished, Look::has_passed);
    let steps = steps.mark();
    let tests = Level::reached_if(is_tested).mark();
    let finish = Level::reached_if(is_finished).mark();
    let when = match !is_finished && progress.tracked.is_done(part) {
        true => say!(" (only earlier)", "（只是以前完成过）"),
        false => String::new(),
    };
    let text = say!(
        "{steps} steps  {tests} graded tests and second look  {finish} finished{when}",
        "{steps} 步骤  {tests} 计分的测试和复查  {finish} 已完成{when}"
    );
    format!("{}{text}\n", padded(&part.name, INDENT.len()))
}

/// Says what to do with a part whose graded tests passed when they ran last, perhaps on older code.
pub(super) fn after_graded_tests(part: &Part, look: Option<&Look>) -> String {
    let name = &part.name;
    let (what, command, effect) = match look.map(|look| &look.finding) {
        Some(Some(found)) => return finding("next", part, found),
        Some(None) => {
            let what = say!(
                "{name} passes, but a few runs find few bugs",
                "{name} 通过了，但是几次运行找不到多少错误"
            );
            (what, command("finish", part), finishes())
        }
        None => {
            let what = say!(
                "test your present code with the graded tests and the second look of {name}",
                "用 {name} 计分的测试和复查检验你现在的代码"
            );
            (what, command("test", part), say!("runs both", "运行这两项检查"))
        }
    };
    paragraph("next", &what) + &ways(&[(&command, &effect)])
}

/// Reminds the learner of what the second look has found.
pub(super) fn finding(label: &str, part: &Part, Finding { what, again, .. }: &Finding) -> String {
    let name = &part.name;
    let found = printable(what);
    let what = say!(
        "fix what the second look at {name} has found: {found}",
        "修正 {name} 的复查发现的问题：{found}"
    );
    paragraph(label, &what) + &line("", again)
}

/// Returns the levels of the parts that have passed `lab test`, and one command.
pub(crate) fn after_test(course: &Course, looks: &[(&Part, &Look)]) -> String {
    let progress = Progress::kept();
    let open = open(root());
    let mut text = String::new();
    for (part, look) in looks {
        let mut steps = Level::of_steps(part, look.steps.passed > 0);
        if look.steps.failed_strict.is_some() {
            steps = Level::Open;
        }
        if let Some(task) = open.iter().find(|task| task.part == part.name) {
            text += &paragraph("note", &open_task(task));
            steps = Level::Open;
        }
        text += &levels(part, steps, Some(look), &progress);
    }
    let is_finished = |part: &Part| progress.tracked.is_done(part) || is_given(part, &progress);
    let is_ready =
        |part| matches!(need_in(course, part, &progress, &open), Need::Finish | Need::Nothing);
    let unfinished = looks.iter().map(|(part, _)| *part).find(|part| !is_finished(part));
    text + &match unfinished.filter(|part| is_ready(part)) {
        Some(part) => line("next", &format!("{}  {}", command("finish", part), finishes())),
        None => what_is_left(),
    }
}

fn open_task(task: &Task) -> String {
    let place = format!("{}:{}", short(&task.file).display(), task.line);
    match task.is_comment {
        true => say!(
            "the TODO comment at {place} counts as an open task until you delete it",
            "{place} 的 TODO 注释没有删掉，所以它仍然算是未完成的任务"
        ),
        false => say!("the task at {place} is still open", "{place} 的任务还没有完成"),
    }
}

/// Returns the last line of a command that has nothing more to do in its part.
pub(crate) fn what_is_left() -> String {
    let effect = say!("shows what is left to do", "显示还要做什么");
    line("next", &format!("{MAKE} next{}  {effect}", edition().setting()))
}

/// Returns the last line of a finish that was interrupted.
pub(crate) fn rest_of_finish(part: &Part) -> String {
    let effect = say!("continues the finish", "继续 finish");
    line("next", &format!("{}  {effect}", command("finish", part)))
}

fn command(verb: &str, part: &Part) -> String {
    format!("{MAKE} {verb}-{}{}", part.name, edition().setting())
}

fn finishes() -> String {
    say!("looks for rare bugs, and finishes the part", "查找少见的错误，并完成这一部分")
}

#[test]
fn a_pass_without_a_look_at_the_present_code_must_be_repeated() {
    let advice = after_graded_tests(course::Course::load().parts_named("2A")[0], None);
    let expected = "next  test your present code with the graded tests and the second look of 2A";
    assert!(advice.starts_with(expected) && advice.contains("make test-2A"), "{advice}");
}
