//! The one verdict on a part, which has three levels: the steps pass, the graded tests and the
//! second look pass, and the part is finished. Every command shows them in the same line. A level
//! counts only if the present code has reached it.

use super::{INDENT, line, paragraph, ways};
use crate::language::say;
use crate::look::{Look, why_incomplete};
use crate::position::{Need, need_in};
use crate::progress::Progress;
use crate::tasks::open;
use crate::text::{padded, printable};
use course::{Course, MAKE, Part, edition, root};

#[derive(Clone, Copy, PartialEq)]
pub enum Level {
    Reached,
    Open,
    /// The part has no step tests that could run.
    Absent,
}

impl Level {
    fn reached_if(is_reached: bool) -> Level {
        if is_reached { Level::Reached } else { Level::Open }
    }

    /// The level of steps in which nothing is open or fails.
    pub fn of_steps(part: &Part, has_unit_tests: bool) -> Level {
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
pub fn levels(part: &Part, steps: Level, look: Option<&Look>, progress: &Progress) -> String {
    let is_finished = progress.is_finished_now(part);
    let is_tested = is_finished || look.is_some_and(Look::has_passed);
    let was_finished = progress.tracked.is_done(part);
    let steps = steps.mark();
    let tests = Level::reached_if(is_tested).mark();
    let finish = Level::reached_if(is_finished || was_finished).mark();
    let when =
        if was_finished && !is_finished { say!(" earlier", "（较早）") } else { String::new() };
    let text = say!(
        "{steps} steps  {tests} graded tests and second look  {finish} finished{when}",
        "{steps} 步骤  {tests} 计分的测试和复查  {finish} 已完成{when}"
    );
    format!("{}{text}\n", padded(&part.name, INDENT.len()))
}

/// Says what to do with a part whose graded tests passed when they ran last, perhaps on older code.
pub fn after_graded_tests(part: &Part, look: Option<&Look>) -> String {
    let name = &part.name;
    let (what, command, effect) = match (look, look.and_then(|look| look.failed_run.as_ref())) {
        (_, Some(run)) => {
            let found = printable(&run.diagnosis.headline);
            let what = say!(
                "fix what the second look at {name} has found ({found})",
                "修正 {name} 的复查发现的问题（{found}）"
            );
            (what, run.again.clone(), say!("reproduces the failure", "重现这次失败"))
        }
        (Some(look), _) if look.leaves_only_finish() => {
            let what = say!(
                "{name} passes, but a few runs find few bugs",
                "{name} 通过了，但是几次运行找不到多少错误"
            );
            (what, command("finish", part), finishes())
        }
        (Some(look), _) if !look.has_findings() => {
            (why_incomplete(part, look), command("test", part), continues())
        }
        _ => {
            let what = say!(
                "test your present code with the graded tests and the second look of {name}",
                "用 {name} 计分的测试和复查检验你现在的代码"
            );
            (what, command("test", part), say!("runs both", "运行这两项检查"))
        }
    };
    paragraph("next", &what) + &ways(&[(&command, &effect)])
}

/// Returns the end of `lab test` for the parts that have passed without advice: their levels, and
/// one command. A part has no look if its code has changed meanwhile.
pub fn after_test(course: &Course, looks: &[(&Part, Option<Look>)]) -> String {
    let progress = Progress::kept();
    let open = open(root());
    let mut text = String::new();
    for (part, look) in looks {
        let steps = match look {
            _ if open.iter().any(|task| task.part == part.name) => Level::Open,
            Some(look) if look.is_of_reference || look.steps.are_not_built => Level::Absent,
            Some(look) if look.is_complete || look.steps.has_passed() => {
                Level::of_steps(part, look.steps.passed > 0)
            }
            _ if part.steps().is_empty() => Level::Absent,
            _ => Level::Open,
        };
        text += &levels(part, steps, look.as_ref(), &progress);
    }
    let needs_work = |part: &&Part| need_in(course, part, &progress, &open) != Need::Nothing;
    let (command, effect) = match looks.last() {
        None => return text,
        Some((part, None)) => (command("test", part), say!("tests the new code", "测试新的代码")),
        Some((part, Some(look))) if !look.is_complete => (command("test", part), continues()),
        Some(_) => match looks.iter().map(|(part, _)| *part).find(needs_work) {
            Some(part) if need_in(course, part, &progress, &open) == Need::Finish => {
                (command("finish", part), finishes())
            }
            _ => return text + &what_is_left(),
        },
    };
    text + &line("next", &format!("{command}  {effect}"))
}

/// Returns the last line of a command that has nothing more to do in its part.
pub fn what_is_left() -> String {
    let effect = say!("shows what is left to do", "显示还要做什么");
    line("next", &format!("{MAKE} next{}  {effect}", edition().setting()))
}

fn command(verb: &str, part: &Part) -> String {
    format!("{MAKE} {verb}-{}{}", part.name, edition().setting())
}

fn finishes() -> String {
    say!("looks for rare bugs, and finishes the part", "查找少见的错误，并完成这一部分")
}

fn continues() -> String {
    say!("continues the second look", "继续做复查")
}
